#include "harness/drivers/emulated/networked_cluster.hpp"

#include <utility>

#include <fmt/format.h>

#include "harness/drivers/process/node_exits.hpp"
#include "harness/support/failure.hpp"

namespace squall::harness::emulated {

void NetworkedCluster::conclude(RunRecord& record, std::span<const NodeId> without) {
    LoggingCluster::conclude(record, without);
    // These nodes have no protocol to follow, so this check only reports limits.
    std::erase_if(record.wiring_checks, [](const checker::Check& check) {
        return check.name == "protocol" && check.verdict == checker::Verdict::valid;
    });
}

void NetworkedCluster::node_ended(NodeId id) {
    LoggingCluster::node_ended(id);
    links_.node_ended(id);
}

void NetworkedCluster::exited(Member& owner, lockstep::CaughtPanic&& end) {
    if (!started_ && !process::is_crash_at_start(end.how, end.message)) {
        throw Failure(fmt::format("node n{} ended at the start with {}\n  last output:\n{}",
                                  owner.node.id(),
                                  end.how,
                                  end.message));
    }
    LoggingCluster::exited(owner, std::move(end));
    if (!started_) {
        inputs_.emplace_back(ViolationFound{});
    }
}

std::string NetworkedCluster::about(NodeId id, std::string_view what) {
    return fmt::format("node n{} {}; see nodes/{}/log", id, what, id);
}

std::string NetworkedCluster::not_ready(bool needs_leader,
                                        const std::function<std::string(NodeId)>& why_silent,
                                        const std::string& doubt) {
    const double bound = history::to_seconds(plan_.start_bound);
    bool led = !needs_leader;
    for (NodeId id = 1; id <= plan_.nodes; ++id) {
        const auto found = latest_.find(id);
        const bool up = found != latest_.end() && found->second.up;
        if (!up && !away_.contains(id)) {
            return about(id, fmt::format("was not ready within {} s{}", bound, why_silent(id)));
        }
        led = led || (up && found->second.role == "leader");
    }
    return led ? "" : fmt::format("the nodes elected no leader within {} s{}", bound, doubt);
}

void NetworkedCluster::begin_run() {
    session_.transcript.set_origin(now_);
    started_ = true;
    for (const auto& [id, observed] : latest_) {
        inputs_.emplace_back(observed);
    }
}

void NetworkedCluster::hear_status(Observed observed) {
    latest_[observed.node] = observed;
    if (started_) {
        inputs_.emplace_back(std::move(observed));
    }
}

process::MembersOperator::Events NetworkedCluster::member_events() {
    return {.gone = [this](NodeId id) { take_away(id); },
            .back = [this](NodeId id) { bring_back(id); },
            .ended = [this](const FaultEnded& ended) { inputs_.emplace_back(ended); },
            .restart =
                [this](NodeId id, bool wipe) {
                    if (wipe) {
                        empty_.insert(id);
                    }
                    kill(member(id));
                    restart(member(id));
                }};
}

void NetworkedCluster::respond(const Member& /*owner*/, const lockstep::ClientResponse& response) {
    links_.node_sent(response.envelope.type, response.line);
}

}  // namespace squall::harness::emulated
