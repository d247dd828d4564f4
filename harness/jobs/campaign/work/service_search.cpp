#include "harness/jobs/campaign/work/service_search.hpp"

#include <algorithm>

#include "harness/jobs/campaign/admission.hpp"
#include "history/assert.hpp"
#include "history/notes.hpp"

namespace squall::harness::campaign {
namespace {

/// A shorter search cannot spare the start of a cluster.
constexpr Duration measured_from = std::chrono::seconds(60);

bool needs_measurement(const Campaign& campaign) {
    const CampaignOptions& options = campaign.options;
    return options.time >= measured_from && options.runs == unlimited_runs;
}

}  // namespace

ServiceSearch::ServiceSearch(const Campaign& campaign, SearchGoals goals)
    : campaign_(campaign), measuring_(needs_measurement(campaign)), goals_(std::move(goals)) {
    SQUALL_ASSERT(!goals_.workloads().empty());
}

Plan ServiceSearch::measuring_plan() const {
    Plan plan = campaign_.planner.plan(campaign_.first_seed);
    const request::Request& request = campaign_.planner.request();
    plan.nodes = request.has("nodes") || request.has("node-count") ? plan.nodes : 3;
    // A service need not survive more load than the user has asked for.
    plan.concurrency = request.has("concurrency") ? plan.concurrency : 4 * plan.nodes;
    plan.pinned_clients = plan.availability > 0 ? plan.concurrency : 0;
    plan.rate = request.has("rate") ? plan.rate : 3000;
    plan.time_limit = std::chrono::seconds(3);
    plan.min_ok = 20;
    plan.faults.clear();
    plan.fault_classes.clear();
    plan.retry_faults = plan.faults_wait = plan.heal_quorum_only = false;
    plan.audit = plan.full_recovery = false;
    plan.write_once_rate = 0;
    plan.mix_period = {};
    return plan;
}

std::vector<std::string> ServiceSearch::waiting_workloads() const {
    std::vector<std::string> waiting = goals_.missing_workloads();
    for (const auto& [number, run] : running_) {
        std::erase(waiting, run.workload);
    }
    return waiting;
}

/// Registers show the most, so they keep a third of the runs while other workloads wait. Once none
/// waits, every fourth run takes the next one.
search::Chain ServiceSearch::next_chain(std::uint64_t number) {
    const std::scoped_lock lock(mutex_);
    // A search may have only a few runs, so they take turns with the load and the first class.
    search::Chain chain{
        .opening = goals_.missing_classes(), .capacity = capacity_, .heavy = number % 2 == 0};
    if (const std::size_t count = chain.opening.size(); count > 0) {
        std::ranges::rotate(chain.opening,
                            chain.opening.end() - static_cast<std::ptrdiff_t>(number % count));
    }
    const std::vector<std::string> waiting = waiting_workloads();
    const std::vector<std::string>& all = goals_.workloads();
    // While workloads wait, only these runs have registers, so half of them keep the other faults.
    chain.ramps = number % (waiting.empty() ? 3 : 6) == 2;
    if (!waiting.empty()) {
        chain.workload = number % 3 == 2 ? all.front() : waiting[turn_++ % waiting.size()];
    } else if (number % 4 == 0) {
        chain.workload = all[turn_++ % all.size()];
    }
    if (const CampaignOptions& options = campaign_.options; options.time && measuring_) {
        // A machine that carries few clusters needs several turns for the waiting workloads.
        const Clock::time_point now = Clock::now();
        const Duration left =
            deadlines_of(now, options.begun + *options.time, campaign_.planner.common()).heal -
            now - capacity_.start;
        chain.length_max = std::max(left / static_cast<int>(1 + waiting.size() / 2), Duration(1));
    }
    return chain;
}

void ServiceSearch::starts(std::uint64_t number, const Plan& plan) {
    const std::scoped_lock lock(mutex_);
    running_[number] = {.workload = plan.workload, .rate = plan.rate};
}

void ServiceSearch::sees(std::uint64_t number, Time now, const Progress& progress) {
    const std::scoped_lock lock(mutex_);
    running_.at(number).serves = progress.ok > 0;
    if (!progress.workloads.empty() && campaign_.planner.samples_workloads()) {
        goals_.add_workloads(progress.workloads);
    }
    if (measures(number) && !measured_) {
        measure(now, progress);
    }
}

/// Takes the mean from the first success to the end of the main phase.
void ServiceSearch::measure(Time now, const Progress& progress) {
    const MachineLoad load = machine_load();
    measured_ = progress.phase != history::name_of(history::RunPhase::main) && now > Time{};
    if (!first_sample_ && progress.ok > 0) {
        first_sample_ = {now, progress.ok, load.busy_seconds};
        capacity_.start = Clock::now() - running_.at(0).since;
    } else if (first_sample_ && now > first_sample_->at && progress.ok > first_sample_->ok) {
        const double seconds = history::to_seconds(now - first_sample_->at);
        capacity_.rate = static_cast<double>(progress.ok - first_sample_->ok) / seconds;
        capacity_.cpu_share = std::clamp(
            (load.busy_seconds - first_sample_->busy_seconds) / (seconds * load.cpus), 0.0, 1.0);
    }
}

void ServiceSearch::ended(std::uint64_t number) {
    const std::scoped_lock lock(mutex_);
    running_.erase(number);
    measured_ = measured_ || measures(number);
}

bool ServiceSearch::may_start(std::uint64_t number) const {
    const std::scoped_lock lock(mutex_);
    return number == 0 || measured_;
}

double ServiceSearch::reserved_share() const {
    const std::scoped_lock lock(mutex_);
    double share = 0;
    for (const auto& [number, run] : running_) {
        share += run.serves ? 0 : capacity_.cpu_share_at(run.rate);
    }
    return share;
}

void ServiceSearch::exchange_goals(SearchGoals& goals) {
    const std::scoped_lock lock(mutex_);
    goals.add_workloads(goals_.workloads());
    goals_ = goals;
}

search::Capacity ServiceSearch::capacity() const {
    const std::scoped_lock lock(mutex_);
    return capacity_;
}

}  // namespace squall::harness::campaign
