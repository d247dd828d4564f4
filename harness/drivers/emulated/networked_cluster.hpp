// What the clusters share whose nodes listen on addresses. As on real processes, clients reach them
// through connections, only status requests say which are up, and a run begins when one leads.
#pragma once

#include <functional>
#include <map>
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
    void node_ended(NodeId id) override;
    void exited(Member& owner, lockstep::CaughtPanic&& end) override;

    /// Returns why the run cannot begin, or nothing. `why_silent` and `doubt` extend the sentence.
    [[nodiscard]] std::string not_ready(bool needs_leader,
                                        const std::function<std::string(NodeId)>& why_silent,
                                        const std::string& doubt);
    void begin_run();
    void hear_status(Observed observed);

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

  private:
    void respond(const Member& owner, const lockstep::ClientResponse& response) final;

    void report(Observed /*observed*/) final {}

    std::uint64_t segments_ = 0;
    std::map<NodeId, Observed> latest_;
    bool started_ = false;
};

}  // namespace squall::harness::emulated
