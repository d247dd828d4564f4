#include "harness/jobs/experiment/hosts.hpp"

#include <algorithm>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "harness/drivers/lockstep/hosted_cluster.hpp"
#include "harness/jobs/experiment/guessed_mapping.hpp"
#include "harness/jobs/experiment/host_process.hpp"
#include "harness/jobs/experiment/program_model.hpp"
#include "harness/jobs/experiment/violation_watch.hpp"
#include "harness/support/failure.hpp"

namespace squall::harness::experiment {

namespace {

constexpr std::string_view determinism = "determinism";
constexpr std::uint64_t checked_every = 100;
/// Two processes often agree by chance on the hash order of a few peers. So a thorough check also
/// gives the beginning of the run to further processes.
constexpr int thorough_repeats = 5;
constexpr std::size_t beginning_steps = 500;

checker::Check check_determinism(const Plan& plan,
                                 const lockstep::Transcript& transcript,
                                 int repeats) {
    checker::Check check{.name = std::string(determinism), .detector = "protocol"};
    for (int repeat = 0; repeat < repeats && check.details.empty(); ++repeat) {
        HostProcess host(plan.program, plan.start_bound);
        const auto processor = host.share_processor();
        check.details = transcript.first_difference(host, repeat == 0 ? SIZE_MAX : beginning_steps);
    }
    if (!check.details.empty()) {
        check.verdict = checker::Verdict::unknown;
        check.reason = fmt::format(
            "the host is not deterministic: given the same input, a new process differs at {}",
            check.details.front());
        check.details.front() = check.reason;
        check.details.emplace_back(
            "look for an unseeded generator, a real clock, the iteration order of a hash table, or "
            "state that outlives a run");
    }
    return check;
}

/// Adds the settings that are newer than the plan. Returns those that may change its behaviour.
std::vector<std::string> complete_settings(const HostOffer& offer, Plan& plan) {
    if (offer.settings_if_absent) {
        plan.host_settings.insert(offer.settings_if_absent->begin(),
                                  offer.settings_if_absent->end());
    }
    std::vector<std::string> guessed;
    for (const auto& [name, values] : offer.settings) {
        if (plan.host_settings.try_emplace(name, values.front()).second &&
            !offer.settings_if_absent) {
            guessed.push_back(name + "=" + values.front());
        }
    }
    return guessed;
}

sim::Simulation simulate_host(const Plan& plan,
                              lockstep::HostSession& session,
                              const Cutoff& cutoff) {
    ViolationWatch watch(plan, cutoff.check);
    const lockstep::HostedCluster* cluster = nullptr;
    const auto ends_early = [&](RunRecord& record) {
        if (cutoff.cancelled()) {
            throw Failure("the simulation was cancelled");
        }
        const std::uint64_t bytes = cluster->traffic().payload_bytes;
        if (!watch.due(bytes) || !watch.ends_run(bytes, cluster->safety_checks(), record.events)) {
            return false;
        }
        record.remarks.emplace_back(
            "the run ended early because of heavy traffic after a violation; to complete it, "
            "remove heavy_traffic_bytes from plan.json");
        return true;
    };
    const auto make_cluster = [&](sim::TraceFeed& traces, sim::MessageLog& messages) {
        auto made = std::make_unique<lockstep::HostedCluster>(plan, session, traces, messages);
        cluster = made.get();
        return made;
    };
    return sim::simulate(plan, {.keep_traces = true, .ends_early = ends_early}, make_cluster);
}

}  // namespace

Hosts::Hosts() = default;
Hosts::~Hosts() = default;

std::unique_ptr<HostProcess> Hosts::take(const Plan& plan) {
    {
        const std::scoped_lock lock(mutex_);
        const auto found = std::ranges::find(idle_, plan.program, &HostProcess::command);
        if (found != idle_.end()) {
            std::unique_ptr<HostProcess> host = std::move(*found);
            idle_.erase(found);
            return host;
        }
    }
    return std::make_unique<HostProcess>(plan.program, plan.start_bound);
}

bool Hosts::repeats(const Plan& plan, const lockstep::Transcript& transcript) {
    if (transcript.cut()) {
        return false;
    }
    std::unique_ptr<HostProcess> host = take(plan);
    if (const auto processor = host->share_processor();
        !transcript.first_difference(*host, SIZE_MAX).empty() || !host->unread().empty()) {
        host->kill();  // It is in the middle of a batch.
        return false;
    }
    static_cast<void>(host->take_errors());
    const std::scoped_lock lock(mutex_);
    idle_.push_back(std::move(host));
    return true;
}

void Hosts::end_idle() {
    const std::scoped_lock lock(mutex_);
    idle_.clear();
}

SimulatedRun Hosts::run(const Plan& plan,
                        const JudgeOptions& options,
                        SelfCheck when,
                        const std::map<std::string, std::string>& environment,
                        const Cutoff& cutoff) {
    SimulatedRun done = run_once(plan, options, when, environment, cutoff);
    if (when != SelfCheck::sampled || done.results.verdict != RunVerdict::invalid ||
        is_unrepeatable(done.results) || cutoff.cancelled()) {
        return done;
    }
    // This failure may be reported, and only an unbatched run attributes logs and crashes exactly.
    SimulatedRun exact = Hosts().run_once(plan, options, SelfCheck::always, {}, cutoff);
    if (exact.results.verdict == RunVerdict::invalid) {
        return exact;
    }
    std::vector<checker::Check>& checks = done.simulation.record.wiring_checks;
    std::erase_if(checks, [](const checker::Check& check) { return check.name == determinism; });
    checks.push_back({.name = std::string(determinism),
                      .detector = "protocol",
                      .verdict = checker::Verdict::unknown,
                      .reason = "the failure did not repeat in a new process; it may come from an "
                                "earlier run on the host, or from a stalled machine"});
    done.results = judge(done.simulation.record, options);
    return done;
}

SimulatedRun Hosts::run_once(Plan plan,
                             const JudgeOptions& options,
                             SelfCheck when,
                             const std::map<std::string, std::string>& environment,
                             const Cutoff& cutoff) {
    std::unique_ptr<HostProcess> host =
        environment.empty()
            ? take(plan)
            : std::make_unique<HostProcess>(plan.program, plan.start_bound, environment);
    if (std::ranges::count(host->offer().workloads, plan.workload) == 0) {
        throw Failure(fmt::format("{} does not offer the workload {}, but only {}",
                                  plan.program.front(),
                                  plan.workload,
                                  fmt::join(host->offer().workloads, ", ")));
    }
    for (const nemesis::PlannedFault& fault : plan.faults) {
        const std::string needed = fault.name == "catch-up" ? "member" : fault.name;
        if ((needed == "member" || needed == "transfer") &&
            std::ranges::count(host->offer().faults, needed) == 0) {
            throw Failure(fmt::format(
                "{} does not declare the fault {} of the plan", plan.program.front(), needed));
        }
    }
    const std::vector<std::string> added = complete_settings(host->offer(), plan);
    lockstep::HostSession session{
        .host = *host, .offer = host->offer(), .unbatched = when == SelfCheck::always};
    SimulatedRun done;
    {
        const auto processor = host->share_processor();
        done.simulation = simulate_host(plan, session, cutoff);
    }
    done.simulation.digest = session.transcript.digest();
    RunRecord& record = done.simulation.record;
    show_mapping(record);
    if (!added.empty()) {
        record.remarks.push_back(fmt::format(
            "the plan lacks settings of this host, so the run used {}, and may differ from the "
            "recorded one; to choose other values, add them to host_settings in the plan, or "
            "declare settings_if_absent in hello_ok",
            fmt::join(added, ", ")));
    }
    if (const auto cut = session.transcript.cut()) {
        record.remarks.push_back(*cut);
    }
    run_model_program(options.budget, record);
    done.results = judge(record, options);
    const bool skipped = when == SelfCheck::never || cutoff.cancelled();
    const bool thorough = !skipped && (!checked_.exchange(true) || when == SelfCheck::always);
    const bool sampled =
        (when == SelfCheck::sampled && done.results.verdict == RunVerdict::invalid) ||
        (when != SelfCheck::first_run && plan.seed % checked_every == 0);
    if (!session.failed && !skipped && (thorough || sampled)) {
        record.wiring_checks.push_back(
            check_determinism(plan, session.transcript, thorough ? thorough_repeats : 1));
        done.results = judge(record, options);
    }
    if (when == SelfCheck::always || done.results.verdict != RunVerdict::valid) {
        done.simulation.files = session.transcript.files(host->hello_ok());
    }
    done.transcript = std::make_shared<const lockstep::Transcript>(std::move(session.transcript));
    if (!session.failed && !environment.empty()) {
        host->finish(plan.start_bound);
    } else if (!session.failed && record.unplanned_exits.empty()) {
        // After a panic, the state that the nodes share may be damaged.
        const std::scoped_lock lock(mutex_);
        idle_.push_back(std::move(host));
    }
    return done;
}

bool is_unrepeatable(const Results& results) {
    return std::ranges::any_of(results.checks, [](const checker::Check& check) {
        return check.name == determinism && check.verdict != checker::Verdict::valid;
    });
}

}  // namespace squall::harness::experiment
