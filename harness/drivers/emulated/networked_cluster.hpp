// What the clusters share whose nodes listen on addresses. As on real processes, clients reach them
// through connections, only status requests say which are up, and a run begins when one leads.
#pragma once

#include <functional>
#include <map>
#include <set>
#include <string>

#include "harness/drivers/emulated/client_links.hpp"
#include "harness/drivers/emulated/logging_cluster.hpp"
#include "harness/drivers/process/link/members_operator.hpp"

namespace squall::harness::emulated {

class NetworkedCluster : public LoggingCluster {
  public:
    using LoggingCluster::LoggingCluster;

    void conclude(RunRecord& record, std::span<const NodeId> without) override;

  protected:
    void start_node(NodeId id) override;
    void node_ended(NodeId id) override;
    void exited(Member& owner, lockstep::CaughtPanic&& end) override;

    /// Returns the files with which a node starts that has no disk yet.
    [[nodiscard]] virtual lockstep::FileContents first_files(NodeId id) = 0;

    /// Lets time pass during the start-up while `why` returns what is still missing. Throws Failure
    /// at the deadline. A crash or a limit ends the start-up with its finding.
    void await(Time deadline, const std::function<std::string()>& why);

    /// Returns why the run cannot begin, or nothing. `why_silent` and `doubt` extend the sentence.
    [[nodiscard]] std::string not_ready(bool needs_leader,
                                        const std::function<std::string(NodeId)>& why_silent,
                                        const std::string& doubt);
    void begin_run();
    void hear_status(Observed observed);

    /// Stops the node until `bring_back`, which starts it with a new disk.
    void take_away(NodeId id);
    void bring_back(NodeId id);
    [[nodiscard]] process::MembersOperator::Events member_events();

    [[nodiscard]] static std::string about(NodeId id, std::string_view what);

    Surroundings world_{
        .now = now_,
        .call_at = [this](Time time,
                          std::function<void()> callback) { call_at(time, std::move(callback)); },
        .latency = [this] { return client_latency(++segments_, false); },
        .life_of =
            [this](NodeId id) { return member(id).node.up() ? member(id).node.incarnation() : 0; },
        .deliver =
            [this](NodeId id, std::string line) {
                member(id).node.deliver(std::move(line));
                advance(member(id));
            }};
    ClientLinks links_{world_};
    std::set<NodeId> away_;  ///< They must not start.

  private:
    void respond(const Member& owner, const lockstep::ClientResponse& response) final;

    void report(Observed /*observed*/) final {}

    std::uint64_t segments_ = 0;
    std::set<NodeId> with_disk_;
    std::map<NodeId, Observed> latest_;
    bool started_ = false;
    bool crashed_ = false;
};

}  // namespace squall::harness::emulated
