#include "harness/jobs/experiment/election_time.hpp"

#include <algorithm>
#include <filesystem>
#include <map>
#include <string>
#include <system_error>
#include <unistd.h>

#include <fmt/format.h>

#include "harness/drivers/process/run_processes.hpp"
#include "harness/jobs/experiment/cause.hpp"
#include "harness/jobs/experiment/hosts.hpp"
#include "harness/jobs/experiment/partial_run.hpp"
#include "harness/jobs/experiment/program_model.hpp"
#include "harness/jobs/experiment/this_machine.hpp"
#include "harness/support/failure.hpp"
#include "harness/support/os/files.hpp"
#include "harness/support/remark.hpp"
#include "workloads/workload.hpp"

namespace squall::harness::experiment {
namespace {

using std::chrono::milliseconds;

/// A cluster of one or two nodes is not expected to fail over.
Duration longest_pause(const Plan& plan) {
    return std::chrono::seconds(plan.nodes < 3 ? 1 : 20);
}

}  // namespace

Plan election_time_plan(const Plan& plan) {
    Plan trial = plan;
    trial.faults.clear();
    trial.upgrade_from.clear();
    trial.fault_classes.clear();
    trial.heal_quorum_only = false;
    trial.faults_wait = trial.probes_failover = true;
    trial.mix_period = {};
    trial.clients_back_off = false;
    trial.min_ok = 0;
    trial.audit = false;
    trial.full_recovery = false;
    trial.late_bound = std::chrono::seconds(1);  // Some programs replicate only with heartbeats.
    trial.write_once_rate = 0;
    trial.operations.reset();
    trial.deleted_operations.clear();
    trial.keys = 1;
    // A client waits at each node for the moment in which it serves.
    trial.concurrency = 2 * plan.nodes;
    trial.pinned_clients = plan.nodes;
    trial.leader_by_writes = true;
    trial.rate = 40.0 * trial.concurrency;
    // Who asks the paused node should soon ask the others again.
    trial.operation_timeout = std::max<Duration>(milliseconds(200), 10 * plan.latency);
    // The node that serves a write may have forwarded it, so every node also gets a turn.
    constexpr NodeId aimed = 1;
    for (NodeId number = 1; number <= aimed + plan.nodes; ++number) {
        trial.faults.push_back(
            {.id = number,
             .name = "pause",
             .shape = number > aimed ? "one" : "leader",
             .duration = longest_pause(plan),
             .nodes = number > aimed ? std::vector{number - aimed} : std::vector<NodeId>()});
    }
    trial.time_limit = longest_pause(plan) + std::chrono::seconds(10);
    return trial;
}

std::optional<Duration> election_time(std::span<const history::Event> events) {
    struct Pause {
        Time since{};
        NodeId node = 0;
        std::size_t index = 0;  ///< Of the event: what was asked earlier does not count.
    };

    std::optional<Pause> open;
    std::map<ClientId, std::size_t> asked;
    std::optional<Duration> longest;
    for (std::size_t i = 0; i < events.size(); ++i) {
        const history::Event& event = events[i];
        if (event.fault) {
            const bool begins = event.fault->phase == history::FaultPhase::begin;
            if (open) {
                return std::nullopt;
            }
            if (begins && !event.fault->targets.empty()) {
                open = Pause{event.time, event.fault->targets.front().node, i};
            }
        } else if (event.type == history::EventType::invoke) {
            asked[event.client] = i;
        } else if (open && event.type == history::EventType::ok &&
                   workloads::is_mutation(event.function) && event.node != open->node &&
                   asked[event.client] > open->index) {
            longest = std::max(longest.value_or(Duration{}), event.time - open->since);
            open.reset();
        }
    }
    return open ? std::nullopt : longest;
}

namespace {

std::optional<FailedCalibration> judge_calibration(const RunRecord& record,
                                                   const std::string& directory,
                                                   os::ScratchDirectory scratch) {
    Results results = judge_safety(record, partial_run_budget);
    if (results.verdict != RunVerdict::invalid) {
        return std::nullopt;
    }
    remark("squall: the measuring run has found a violation: {}\n",
           results.reasons.front().substr(0, results.reasons.front().find('\n')));
    results.plan_given = true;
    results.remarks.emplace_back("this is the run that measured how long elections take");
    NodeTraces traces = load_node_traces(directory, NodeNames(record.plan));
    name_cause(results, record.events, traces.records);
    write_file(directory + "/plan.json", to_json(record.plan));
    return FailedCalibration{
        {record, std::move(results), {}, std::move(traces)}, directory, std::move(scratch)};
}

RunRecord run_calibration(const Plan& plan,
                          const ProcessRunOptions& options,
                          std::optional<FailedCalibration>& failed) {
    os::ScratchDirectory scratch("");
    const std::string directory = make_output_directory("", scratch.path() + "/run");
    RunRecord record =
        process::run_processes(election_time_plan(plan),
                               {.run_directory = directory,
                                .node_binary = node_command(plan, options.node_binary).front(),
                                .on_progress = options.on_progress,
                                .stop_requests = options.stop_requests,
                                .deadlines = options.deadlines,
                                .until_violation = options.until_violation});
    record.plan = record.realised;  // Only that has the times of the pauses, for a replay.
    if (!failed) {
        run_model_program(partial_run_budget, record);
        failed = judge_calibration(record, directory, std::move(scratch));
    }
    return record;
}

RunRecord simulate_calibration(const Plan& plan) {
    RunRecord record =
        Hosts()
            .run(election_time_plan(plan), {.budget = partial_run_budget}, SelfCheck::never)
            .simulation.record;
    if (const Results results = judge_safety(record, partial_run_budget);
        results.verdict == RunVerdict::invalid) {
        remark(
            "squall: warning: the measuring run, which is not stored, has found a violation: {}\n",
            results.reasons.front().substr(0, results.reasons.front().find('\n')));
    }
    return record;
}

std::string why_unmeasured(const RunRecord& record) {
    if (!record.void_reason.empty()) {
        return "the program could not be run";
    }
    if (!record.live_findings.empty()) {
        return "a violation ended it";
    }
    if (record.realised.faults.empty()) {
        return "no write succeeded";
    }
    const auto& pause =
        *std::ranges::max_element(record.realised.faults, {}, &nemesis::PlannedFault::duration);
    return fmt::format("no failover happened in {:.0f} s of \"{}\"",
                       history::to_seconds(pause.duration),
                       pause.detail);
}

}  // namespace

std::string measure_election_timeout(const Plan& plan,
                                     const ProcessRunOptions& run,
                                     std::optional<FailedCalibration>& failed,
                                     Tier tier) {
    remark(
        "squall: measuring how long elections take; --election-timeout makes this unnecessary\n");
    const RunRecord record =
        tier == Tier::processes ? run_calibration(plan, run, failed) : simulate_calibration(plan);
    const std::optional<Duration> measured =
        record.void_reason.empty() ? election_time(record.events) : std::nullopt;
    if (!measured) {
        remark(
            "squall: warning: the measurement failed, because {}; faults are timed for elections "
            "of {:g} s and may cause none; set --election-timeout\n",
            std::chrono::steady_clock::now() >= run.deadlines.heal ? "--for left too little time"
                                                                   : why_unmeasured(record),
            history::to_seconds(plan.timing.election_max));
        return fmt::format("{}", history::to_seconds(plan.timing.election_max));
    }
    constexpr Duration unit = milliseconds(10);
    constexpr Duration shortest = milliseconds(50);
    const Duration timeout = std::max(shortest, (*measured / unit + 1) * unit);
    remark("squall: failover took at most {:g} s, and faults are timed accordingly\n",
           history::to_seconds(timeout));
    return fmt::format("{}", history::to_seconds(timeout));
}

request::Request calibrate(request::Planner& planner,
                           const ProcessRunOptions& run,
                           std::optional<FailedCalibration>& failed) {
    request::Request asked = planner.request();
    if (!request::lacks_election_timeout(asked, planner.common())) {
        return {};
    }
    request::Request measured = request::measured_options(
        asked,
        planner.common(),
        measure_election_timeout(planner.common(), run, failed, asked.tier));
    planner = {asked.add(measured), this_machine()};
    return measured;
}

}  // namespace squall::harness::experiment
