#include "harness/drivers/process/teardown.hpp"

#include <algorithm>
#include <chrono>

#include <fmt/format.h>

#include "checker/progress.hpp"

namespace squall::harness::process {

ProcessCluster::Teardown end_nodes(const RunningNodes& nodes) {
    using std::chrono::milliseconds;
    using std::chrono::steady_clock;
    const auto interrupted = [&] {
        return nodes.stop_requests != nullptr && *nodes.stop_requests > 0;
    };
    const Wiring::Stop method = interrupted() ? Wiring::Stop{} : nodes.wiring.stop_method();
    const Duration grace = method.timeout.value_or(std::chrono::seconds(1));
    ProcessCluster::Teardown teardown;
    nodes.disks.release();
    for (const auto& [node, process] : nodes.processes) {
        process->ask_to_end(method.signal);
        const std::string problem =
            method.signal == 0 ? nodes.wiring.run_stop_hook(node, true) : "";
        if (!problem.empty()) {
            teardown.remarks.push_back(
                fmt::format("the hook node.stop failed for n{}: {}", node, problem));
        }
    }
    const steady_clock::time_point deadline = steady_clock::now() + grace;
    for (const auto& [node, process] : nodes.processes) {
        const auto left = std::chrono::ceil<milliseconds>(deadline - steady_clock::now());
        const NodeProcess::Ending ending = process->finish(std::max(left, milliseconds(0)));
        if (ending.with_code && nodes.wiring.any_exit_code()) {
            // What it means is the service's own affair: some end so whenever they are asked.
            teardown.remarks.push_back(
                fmt::format("n{} ended with {} during shutdown", node, ending.crash));
        } else if (!ending.crash.empty() &&
                   nodes.disks.excuse(node, ending.crash) == NodeDisks::Excuse::none) {
            teardown.crashes.push_back(
                {.node = node,
                 .how = ending.crash + " during teardown",
                 .last_words = nodes.logs.last_words_of(node),
                 .stopped = interrupted() && checker::ended_on_request(ending.crash)});
        }
        if (ending.had_to_die) {
            teardown.remarks.push_back(
                fmt::format("n{} did not end within {:g} s of {} and was killed",
                            node,
                            history::to_seconds(grace),
                            method.signal == SIGTERM ? "SIGTERM" : "the request to stop"));
        }
        remark_on_restarts(
            node, process->excused_exit(), process->stops_overdue(), teardown.remarks);
    }
    return teardown;
}

void remark_on_restarts(NodeId node,
                        const std::string& excused_exit,
                        int overdue,
                        std::vector<std::string>& remarks) {
    if (!excused_exit.empty()) {
        remarks.push_back(
            fmt::format("n{} ended with {} when it was stopped for a restart", node, excused_exit));
    }
    if (overdue > 0) {
        remarks.push_back(fmt::format(
            "n{} was killed in {} of its graceful restarts, because it did not end in time",
            node,
            overdue));
    }
}

}  // namespace squall::harness::process
