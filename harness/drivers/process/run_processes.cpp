#include "harness/drivers/process/run_processes.hpp"

#include <algorithm>
#include <chrono>
#include <filesystem>
#include <iterator>
#include <optional>
#include <system_error>
#include <unistd.h>
#include <utility>

#include <boost/asio/io_context.hpp>
#include <fmt/format.h>

#include "checker/progress.hpp"
#include "checker/rules/rules.hpp"
#include "checker/trace/trace.hpp"
#include "harness/drivers/process/netns/node_network.hpp"
#include "harness/drivers/process/node/clock_support.hpp"
#include "harness/drivers/process/process_cluster.hpp"
#include "harness/drivers/process/real_time_driver.hpp"
#include "harness/drivers/process/run_follower.hpp"
#include "harness/drivers/process/trace_numbers.hpp"
#include "harness/drivers/process/volume/file_io.hpp"
#include "harness/run/audit.hpp"
#include "harness/run/convergence.hpp"
#include "harness/run/early_end.hpp"
#include "harness/run/fault_retries.hpp"
#include "harness/run/trace_setup.hpp"
#include "harness/support/failure.hpp"
#include "harness/support/os/user_namespace.hpp"
#include "harness/systems/system.hpp"
#include "history/recorder.hpp"

namespace squall::harness::process {

namespace {

const systems::System& system_of(const Plan& plan) {
    const systems::System* system = systems::find_system(plan.system);
    if (system == nullptr) {
        throw Failure(fmt::format("there is no system '{}'; see `squall list`", plan.system));
    }
    return *system;
}

void require_program(const std::string& path) {
    if (std::error_code ignored; std::filesystem::is_directory(path, ignored)) {
        throw Failure(path + " is not a file; name the node's program");
    }
    if (::access(path.c_str(), X_OK) != 0) {
        throw Failure(
            fmt::format("{}: {}; build it or name another with --bin, --system (a service) or "
                        "--node-binary (raft-node)",
                        path,
                        std::generic_category().message(errno)));
    }
}

/// Far beyond what a healthy run takes: the phases after the main one are bounded by Run, this
/// bounds our own mistakes.
Duration duration_max(const Plan& plan) {
    constexpr auto slack = std::chrono::seconds(60);
    constexpr int bounds = 6;  // Settling takes half of one, the final reads five.
    return plan.time_limit + retry_time_max(plan) + audit_time_max(plan) +
           convergence_time_max(plan) + bounds * plan.recovery_bound + 2 * plan.operation_timeout +
           plan.hook_time + slack;
}

/// A start and an end for each operation, and some more.
std::size_t events_expected(const Plan& plan) {
    constexpr double events = 2.1;
    constexpr std::size_t others = 10'000;
    return static_cast<std::size_t>(events * plan.rate * history::to_seconds(plan.time_limit)) +
           others;
}

std::vector<checker::Check> check_traces(const Plan& plan,
                                         const systems::System& system,
                                         const std::string& run_directory,
                                         std::vector<std::string>& remarks) {
    checker::TraceChecker checker;
    set_up_for(plan, checker);
    const TraceNumbers numbers(run_directory, NodeNames(plan));
    std::vector<checker::Check> unreadable;
    for (NodeId node = 1; node <= plan.nodes; ++node) {
        const checker::LoadedTrace trace =
            checker::load_traces(node_directory(run_directory, NodeNames(plan), node) + "/trace");
        if (!trace.warnings.empty()) {
            remarks.push_back(fmt::format("part of a trace was not checked: {} (1 of {})",
                                          trace.warnings.front(),
                                          trace.warnings.size()));
        }
        if (trace.error) {
            checker::Check check;
            check.name = fmt::format("trace of n{}", node);
            check.detector = "trace";
            check.verdict = checker::Verdict::unknown;
            check.reason = *trace.error;
            unreadable.push_back(std::move(check));
        }
        // Also what stands before a line that cannot be read: it may hold a conviction.
        for (const checker::TraceRecord& record : trace.records) {
            checker.add(numbers.translated(record));
        }
    }
    std::vector<checker::Check> checks = checker.results();
    if (!system.abilities().has(Ability::traces)) {
        // What such nodes do not tell, nobody misses.
        std::erase_if(checks, [](const checker::Check& check) {
            return check.verdict == checker::Verdict::unknown;
        });
    }
    checks.insert(checks.end(), unreadable.begin(), unreadable.end());
    return checks;
}

bool is_stuck(const Plan& plan,
              const RecoveryFacts& recovery,
              std::span<const history::Event> events) {
    const checker::ProgressLimits limits{.recovery_bound = plan.recovery_bound,
                                         .election_timeout = plan.timing.election_max,
                                         .withheld = recovery.idle.withheld};
    return checker::progress_check(events, limits, {}).verdict == checker::Verdict::invalid ||
           (recovery.observed &&
            convergence_check(plan, recovery, false).verdict == checker::Verdict::invalid);
}

/// Adds the crashes that came too late for Run.
void add_late_crashes(const RealTimeDriver& driver,
                      std::vector<NodeExited> crashes,
                      RunRecord& record) {
    for (const Input& input : driver.undelivered()) {
        const auto* exited = std::get_if<NodeExited>(&input);
        // Whoever interrupted the run may have stopped its nodes, too.
        if (exited != nullptr && !exited->by_fault && !checker::ended_on_request(exited->how)) {
            crashes.push_back(*exited);
        }
    }
    for (NodeExited& crash : crashes) {
        if (ended_at_violation(record.events)) {
            // The node may have been in the middle of its recovery, which the run did not await.
            record.remarks.push_back(fmt::format("n{} ended with {}", crash.node, crash.how));
        } else {
            record.unplanned_exits.push_back(std::move(crash));
        }
    }
}

/// Lets the follower know what stands in the file already.
class FollowedRecorder final : public history::FileRecorder {
  public:
    FollowedRecorder(const std::string& path, RunFollower& follower)
        : FileRecorder(path), follower_(follower) {}

    void append(const history::Event& event) override {
        FileRecorder::append(event);
        follower_.add(event);
    }

  private:
    RunFollower& follower_;
};

}  // namespace

RunRecord run_processes(const Plan& plan, const ProcessOptions& options) {
    const systems::System& system = system_of(plan);
    require_program(node_program(plan, options.node_binary));
    if (!plan.upgrade_from.empty()) {
        require_program(plan.upgrade_from.front());
    }
    if (plan.needs_namespaces()) {
        os::gain_network_rights();  // No thread exists yet.
        if (const std::string& obstacle = obstacle_to_node_networks(); !obstacle.empty()) {
            throw MissingCapability(obstacle);
        }
    }
    Run run(plan);
    RunFollower follower(plan, options);
    FollowedRecorder recorder(options.run_directory + "/history.jsonl", follower);
    recorder.expect(events_expected(plan));
    std::optional<history::FileRecorder> audit;
    if (plan.audit || plan.idle_from > Time{}) {
        audit.emplace(options.run_directory + "/audit.jsonl");
    }
    boost::asio::io_context io(1);
    ProcessCluster* links = nullptr;  // Set before the driver runs.
    RealTimeDriver driver(io,
                          run,
                          recorder,
                          {.duration_max = duration_max(plan),
                           .on_progress = options.on_progress,
                           .stop_requests = options.stop_requests,
                           .deadlines = options.deadlines,
                           .other_lag = [&links] { return links->take_lag(); },
                           .on_tick =
                               [&](Time now) {
                                   return follower.look(now, [&] {
                                       return RunFollower::Nodes{run.unplanned_exits(),
                                                                 links->checks(),
                                                                 links->rule_checks()};
                                   });
                               },
                           .on_begin = [&links](Time origin) { links->begin(origin); },
                           .audit = audit ? &*audit : nullptr,
                           .stall_min = plan.timing.election_max / 2});
    RunRecord record;
    record.plan = plan;
    ProcessCluster::Teardown teardown;
    {
        const auto cluster = make_process_cluster(
            io,
            plan,
            system,
            {.run_directory = options.run_directory,
             .node_binary = options.node_binary,
             .clock_shim = options.clock_shim.empty() ? default_clock_shim() : options.clock_shim,
             .show_logs = options.show_logs,
             .stop_requests = options.stop_requests,
             .on_remark = options.on_remark,
             .environment = options.environment},
            [&driver](const Input& input) { driver.enqueue(input); });
        // The run boundary: whatever the harness could not do makes the run void.
        try {
            cluster->start();
            links = cluster.get();
            driver.drive(*cluster);
            record.elapsed = driver.now();
            record.remarks = cluster->remarks(driver.origin());
            if (is_stuck(plan, run.recovery(), recorder.events())) {
                record.stacks = cluster->end_with_stacks();
            }
            // What a void run's nodes do when they are stopped is not looked at.
            teardown = cluster->stop();
            record.void_reason = teardown.broken_hook.reason;
            record.void_after_run = !teardown.broken_hook.hinders_recovery;
        } catch (const std::exception& failure) {
            record.void_reason = failure.what();
            record.remarks = cluster->remarks(driver.origin());
        }
        cluster->conclude(record);
        if (options.on_messages) {
            options.on_messages(cluster->messages(driver.origin()));
        }
        record.lag = driver.lag();
        record.monotonic_origin = driver.origin();
        record.wiring_checks = cluster->checks();
        record.unplanned_exits = cluster->crashed_at_start();
    }
    volume::free_trailing_zeros(options.run_directory + "/nodes");
    record.realised = run.realised();
    record.events = recorder.take_events();
    record.audit_events = audit ? audit->take_events() : std::vector<history::Event>();
    record.replicas = run.replicas();
    record.recovery = run.recovery();
    record.error_responses = run.error_responses();
    record.leader_changes = run.leader_changes();
    follower.end(record);
    std::ranges::copy(run.unplanned_exits(), std::back_inserter(record.unplanned_exits));
    add_late_crashes(driver, std::move(teardown.crashes), record);
    if (plan.loopback) {
        record.remarks.emplace_back(loopback_remark);
    }
    std::ranges::move(teardown.remarks, std::back_inserter(record.remarks));
    std::vector<checker::Check> of_messages = std::move(record.trace_checks);
    record.trace_checks = check_traces(plan, system, options.run_directory, record.remarks);
    checker::rules::merge_checks(record.trace_checks, std::move(of_messages));
    return record;
}

const std::string& obstacle_to_node_networks() {
    static const std::string obstacle =
        os::obstacle_to_networks([] { const NodeNetwork only_clients(0); });
    return obstacle;
}

}  // namespace squall::harness::process
