#include "harness/run/lost_nodes.hpp"

#include <algorithm>

#include "history/random.hpp"
#include "nemesis/targets.hpp"

namespace squall::harness {

void LostNodes::exited_by_itself(const NodeExited& exited) {
    bool stopped = false;
    if (!exited.by_fault) {
        stopped = exits_.add(output_.now(), exited).stopped;
    } else if (exited.for_ever) {
        refused_.insert(exited.node);
        judge_budget();
    }
    if (exited.awaited) {
        watch_.forget(exited.node);
    } else {
        watch_.exited(exited.node);
    }
    output_.note(history::NodeEnded{exited.node, exited.how});
    if (stopped) {
        note_stopped({exited.node});
    }
}

void LostNodes::note_stopped(const std::vector<NodeId>& nodes) {
    if (!nodes.empty()) {
        output_.note(history::StoppedWithTheRun{nemesis::to_text(nodes)});
    }
}

void LostNodes::judge_budget() {
    std::size_t whole = 0;
    for (NodeId node = 1; node <= plan_.nodes; ++node) {
        whole += refused_.contains(node) || watch_.written_off(node) ? 0U : 1U;
    }
    if (whole < nemesis::majority_of(plan_.nodes) && !over_budget_) {
        over_budget_ = true;
        output_.note(history::BeyondFaultBudget{});
    }
}

void LostNodes::give_up_the_rest() {
    // A host's deposed leader may hold the abandoned configuration and the longest log. It then
    // needs a quorum of that configuration, and no other node gets its vote.
    if (plan_.host_survives("member") && faults_.change_abandoned()) {
        return;
    }
    std::vector<NodeId> rest;
    for (NodeId node = 1; node <= plan_.nodes; ++node) {
        rest.push_back(node);
    }
    rest = nemesis::shuffled(rest, history::Stream(plan_.seed, "quorum").bits(0, 0));
    // A node that has lost its log can rejoin only through a quorum of the others.
    std::ranges::stable_partition(
        rest, [&](NodeId node) { return !faults_.rotten(node) && !faults_.lost_log(node); });
    rest.erase(rest.begin(),
               rest.begin() + static_cast<std::ptrdiff_t>(nemesis::majority_of(rest.size())));
    std::ranges::sort(rest);
    if (rest.empty()) {
        return;
    }
    output_.note(history::QuorumHealed{nemesis::to_text(rest)});
    given_up_ = rest;
    for (const NodeId node : rest) {
        watch_.write_off(node);
    }
    faults_.break_for_ever(rest);
    judge_budget();
}

}  // namespace squall::harness
