// Somebody who operates a cluster of real nodes: watches what its leader says, asks it for the
// members that faults want, and tells when everybody is back. What is missing is MembersBook's
// decision; this one sends the requests.
#pragma once

#include <functional>
#include <set>

#include "harness/run/members.hpp"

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

    /// Nobody waits for a response: the leader's next status shows the result.
    using Send = std::function<void(NodeId leader, const MembersRequest&)>;

    MembersOperator(const Plan& plan, MembersBook::AddressOf address_of, Send send, Events events);

    void begin(FaultId id, const nemesis::Fault& fault) { book_.begin(id, fault); }

    void heal(FaultId id);

    /// What a node said of itself.
    void see(const Observed& observed);

    [[nodiscard]] const MembersBook& book() const { return book_; }

    [[nodiscard]] Mistakes& mistakes() { return book_.mistakes(); }

  private:
    void bring_back();
    void settle(const LeaderView& leader);
    void ask(const LeaderView& leader);

    std::size_t nodes_;
    Send send_;
    Events events_;
    MembersBook book_;
    std::set<NodeId> informed_;  ///< Those that know by which disk each member goes.
    std::set<NodeId> gone_;
};

}  // namespace squall::harness::process
