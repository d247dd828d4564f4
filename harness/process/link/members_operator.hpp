// Somebody who operates a cluster of real nodes: watches what its leader says, asks it for the
// members that faults want, and tells when everybody is back. What is missing is MembersBook's
// decision; this one sends the requests.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <set>

#include <boost/asio/io_context.hpp>

#include "harness/process/link/client_connection.hpp"
#include "harness/run/members.hpp"
#include "harness/systems/system.hpp"

namespace squall::harness::process {

class MembersOperator {
  public:
    struct Events {
        /// They are no members any more: they go, and come back with empty disks when `back` says
        /// so.
        std::function<void(NodeId)> gone;
        std::function<void(NodeId)> back;
        std::function<void(const FaultEnded&)> ended;
        /// The node restarts at once with its new identity, and without its data if `wipe`.
        std::function<void(NodeId, bool wipe)> restart{};
    };

    /// All references outlive it.
    MembersOperator(boost::asio::io_context& io,
                    const Plan& plan,
                    const systems::SocketSystem& system,
                    std::map<NodeId, Endpoint> nodes,
                    MembersBook::AddressOf address_of,
                    Events events);
    ~MembersOperator();
    MembersOperator(const MembersOperator&) = delete;
    MembersOperator& operator=(const MembersOperator&) = delete;

    void begin(FaultId id, const nemesis::Fault& fault) { book_.begin(id, fault); }

    void heal(FaultId id);

    /// What a node said of itself.
    void see(const Observed& observed);

    [[nodiscard]] const MembersBook& book() const { return book_; }

  private:
    void bring_back();
    void settle(const LeaderView& leader);
    void ask(const LeaderView& leader);
    void send(NodeId node, const std::string& bytes);

    boost::asio::io_context& io_;
    const systems::SocketSystem& system_;
    std::map<NodeId, Endpoint> nodes_;
    Events events_;
    MembersBook book_;
    std::set<NodeId> informed_;  ///< Those that know by which disk each member goes.
    std::set<NodeId> gone_;
    std::map<NodeId, std::shared_ptr<ClientConnection>> connections_;
    std::uint64_t next_request_ = 1;
};

}  // namespace squall::harness::process
