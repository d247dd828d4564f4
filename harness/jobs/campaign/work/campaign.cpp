#include "harness/jobs/campaign/work/campaign.hpp"

#include <algorithm>
#include <filesystem>
#include <map>
#include <memory>
#include <sys/resource.h>

#include "harness/jobs/campaign/admission.hpp"
#include "harness/jobs/campaign/sweep.hpp"
#include "harness/jobs/campaign/work/keep_going.hpp"
#include "harness/jobs/campaign/work/known_failures.hpp"
#include "harness/jobs/campaign/work/plan_source.hpp"
#include "harness/jobs/campaign/work/report_run.hpp"
#include "harness/jobs/campaign/work/summary.hpp"
#include "harness/jobs/campaign/work/sweep_progress.hpp"
#include "harness/jobs/compare/work/host_coverage.hpp"
#include "harness/jobs/experiment/stopwatch.hpp"
#include "harness/jobs/experiment/tested_system.hpp"
#include "harness/jobs/request/plan_check.hpp"
#include "harness/search/bursts.hpp"
#include "harness/support/exit_code.hpp"
#include "harness/support/failure.hpp"
#include "harness/support/os/files.hpp"
#include "harness/support/remark.hpp"
#include "harness/verdict/report/words.hpp"
#include "history/assert.hpp"
#include "nemesis/restart.hpp"

namespace squall::harness::campaign {
namespace {

using Keeps = CampaignPolicy::Keeps;
using OnInterrupt = CampaignPolicy::OnInterrupt;

/// This many stop requests end a run at once, without recovery.
constexpr int abandoned = 2;

void delete_run(const std::string& directory) {
    if (std::error_code ignored; !directory.empty()) {
        std::filesystem::remove_all(directory, ignored);
    }
}

/// Includes the hosts that have ended.
double processor_seconds() {
    double seconds = 0;
    for (const auto whose : {RUSAGE_SELF, RUSAGE_CHILDREN}) {
        rusage usage{};
        ::getrusage(whose, &usage);
        for (const timeval& time : {usage.ru_utime, usage.ru_stime}) {
            seconds += static_cast<double>(time.tv_sec) + static_cast<double>(time.tv_usec) / 1e6;
        }
    }
    return seconds;
}

CampaignPolicy policy_of(const CampaignOptions& options, bool simulated, bool emulated) {
    CampaignPolicy policy = !simulated && options.hunts() ? policies::real_search
                            : options.repeat > 0          ? policies::repeats
                            : simulated                   ? policies::simulated_seeds
                                                          : policies::real_seeds;
    if (simulated && emulated && options.search) {
        // Its plans are those of a search on real processes, and most of them are short.
        policy.standard = CampaignPolicy::Standard::search;
    }
    policy.stops_at_failure |= options.until_failure;
    policy.retries_set_aside &= options.search;
    if (simulated && options.keep_going) {
        policy.on_void = CampaignPolicy::OnVoid::go_on;
    }
    return policy;
}

/// Returns the classes that the user named for a search, or those that a replayed plan still has.
std::vector<std::string> classes_to_hit(const request::Planner& planner, bool searches) {
    const std::vector<std::string> words = request::fault_words(planner.request().text("faults"));
    const auto named = [&](const std::string& word) { return std::ranges::count(words, word) > 0; };
    const Plan& plan = planner.common();
    std::vector<std::string> required = plan.fault_classes;
    std::erase_if(required, [&](const std::string& name) {
        if (!searches) {
            return std::ranges::count(plan.faults, name, &nemesis::PlannedFault::name) == 0;
        }
        // The prefix of a user's class is optional in --faults.
        return named("all") && name != nemesis::upgrade_fault && !named(name) &&
               !named(name.substr(name.find(':') + 1));
    });
    return required;
}

struct FinishedRun {
    std::uint64_t number = 0;
    Results results;
    std::optional<Trial> trial;  ///< Absent if it will not be stored, because it is large.
    search::Observation seen;
    suite::Coverage covered;
    std::uint64_t core_steps = 0;
    bool overdue = false;  ///< It ended after the deadline.
};

class CampaignLoop {
  public:
    CampaignLoop(const Campaign& campaign, KeepGoing* groups)
        : campaign_(campaign), groups_(groups) {
        if (policy_.races) {
            tally_.required = classes_to_hit(campaign.planner, options_.search);
            tally_.goals = options_.search ? campaign.planner.search_goals() : SearchGoals();
            root_ = experiment::make_output_directory(
                fmt::format(".search-{}", campaign.first_seed), options_.out);
        } else {
            tally_.require_coverage_of(campaign.planner.plan(campaign.first_seed));
            const auto named = campaign.planner.simulated_scope().classes;
            if (named && (options_.search || !campaign.planner.common().has(Ability::emulation))) {
                tally_.required = campaign.planner.common().has(Ability::emulation)
                                      ? classes_to_hit(campaign.planner, true)
                                      : *named;
                tally_.pools_classes = true;
            }
        }
        if (options_.search && options_.time) {
            tally_.main_classes = campaign.planner.main_classes(campaign.first_seed);
        }
        if (options_.time) {
            meter_.until = options_.begun + *options_.time;
        }
    }

    ~CampaignLoop() {
        if (policy_.races && !example_reported_) {
            delete_run(root_);
        } else if (std::error_code ignored; policy_.races) {
            std::filesystem::remove(root_, ignored);  // It stays if the example is still there.
        }
    }

    int run(std::optional<Trial> calibration) {
        const double cpu_before = processor_seconds();
        if (!calibration || !policy_.races) {
            run_plans();
        }
        if (calibration && !tally_.failed) {
            if (!policy_.races) {
                calibration->results().directory =
                    directory_for(calibration->record().plan, "calibration");
            }
            tally_.failed = true;
            keep({.results = calibration->results(), .trial = std::move(calibration)},
                 RunRank::failed);
        }
        if (known_example_.trial) {
            settle_known_example();
        }
        tally_.failed |= groups_ != nullptr && groups_->failed();
        if (tally_.finished() >= options_.runs) {
            tally_.main_classes.clear();  // The user asked for so few plans.
        }
        effort_.cpu_seconds = processor_seconds() - cpu_before;
        effort_.seconds = experiment::seconds_since(options_.begun);
        effort_.interrupted = interruptions_ > 0;
        effort_.cut_short = simulated_ && decided_ ? 0 : started_ - tally_.finished();
        return conclude();
    }

    [[nodiscard]] const RunTally& tally() const { return tally_; }

  private:
    void run_plans() {
        const unsigned threads = options_.jobs > 0 ? options_.jobs : clusters_max();
        const std::uint64_t ahead = !transient_       ? threads
                                    : options_.search ? search::Search::lag
                                                      : std::uint64_t{64} * threads;
        const SweepJob job = [this](std::uint64_t number) -> SweepStep {
            return [this, run = run_one(number)] {
                poll();
                if (run) {
                    take(std::move(*run));
                }
                // Other runs have directories, so even the abandoned ones must be taken.
                return !transient_ || !decided_;
            };
        };
        poll();
        try {
            sweep({.count = options_.runs,
                   .threads = threads,
                   .ahead = ahead,
                   .until = deadlines_.last_start,
                   .stop_requests = transient_ ? &interruptions_ : &stop_,
                   .waiting = [this] { poll(); },
                   .in_order = !policy_.races,
                   .paced = options_.jobs == 0,
                   .may_start =
                       [this](std::uint64_t number) {
                           return service_ == nullptr || service_->may_start(number);
                       },
                   .reserved_share =
                       [this] { return service_ == nullptr ? 0 : service_->reserved_share(); },
                   .election_timeout = service_ == nullptr
                                           ? Duration{}
                                           : campaign_.planner.common().timing.election_max},
                  job);
        } catch (const Failure& failure) {
            // A run that could not start must not hide the violation of another.
            if (!tally_.failed && !known_example_.trial &&
                (groups_ == nullptr || !groups_->failed())) {
                throw;
            }
            remark("squall: {}\n", failure.what());
        }
        SweepMeter::clear();
        // Their CPU time counts only then, and the example must not inherit their state.
        campaign_.executor.end_idle_processes();
    }

    void poll() {
        const int asked = policy_.races && interruptions_ > 0 ? abandoned : interruptions_.load();
        stop_ = decided_ || SweepMeter::Clock::now() >= deadlines_.end ? abandoned : asked;
        if (policy_.keeps == Keeps::one_example) {
            meter_.show(tally_, running_);
        }
    }

    [[nodiscard]] std::string directory_for(const Plan& plan, const std::string& name) const {
        return experiment::make_run_directory(plan, root_.empty() ? "" : root_ + "/" + name);
    }

    /// Called on the sweep's threads. Returns null for a cancelled simulation.
    std::shared_ptr<FinishedRun> run_one(std::uint64_t number) {
        const search::Proposal next = plans_.propose(number);
        ++started_;
        std::optional<compare::work::ProfileDirectory> counts;
        std::optional<Trial> trial =
            transient_ ? run_in_memory(next.plan, covered_ ? &counts.emplace() : nullptr)
                       : run_on_disk(next.plan, number);
        if (!trial) {
            return nullptr;
        }
        auto run = std::make_shared<FinishedRun>();
        run->number = number;
        run->overdue = SweepMeter::Clock::now() >= deadlines_.end;
        run->seen = plans_.observe(next.method, *trial);
        if (counts) {
            run->seen.code = counts->blocks();
        }
        run->core_steps = simulated_ ? trial->simulation()->core_steps : 0;
        if (!options_.summary.empty()) {
            run->covered = suite::fault_states(trial->record().events);
        }
        if (transient_ && trial->results().verdict == RunVerdict::valid) {
            run->results = std::move(trial->results());
        } else {
            run->results = trial->results();
            run->trial = std::move(trial);
        }
        return run;
    }

    std::optional<Trial> run_in_memory(const Plan& plan,
                                       const compare::work::ProfileDirectory* counts) {
        using experiment::SelfCheck;
        bool cancelled = false;
        TrialOptions wanted{
            .self_check = options_.keep_going ? SelfCheck::periodic : SelfCheck::sampled,
            .records = options_.search || options_.keep_going,
            .messages = campaign_.outlasts_failures()};
        if (counts != nullptr) {
            wanted.process.environment = counts->environment();
        }
        // The time budget cancels no simulation, because the slowest one may be a livelock.
        wanted.cutoff.cancellation = [&] { return cancelled = decided_; };
        Trial trial = campaign_.execute(plan, wanted);
        return cancelled ? std::nullopt : std::optional(std::move(trial));
    }

    Trial run_on_disk(const Plan& plan, std::uint64_t number) {
        // A run that only the user can stop should not wait for the next poll.
        const bool alone = options_.jobs == 1 && !policy_.races && !options_.time;
        const auto run_in = [&](const std::string& name) {
            const std::string directory = directory_for(plan, name);
            experiment::ProcessRunOptions process{.stop_requests =
                                                      alone ? &interruptions_ : &stop_};
            if (options_.time) {
                process.deadlines = deadlines_of(SweepMeter::Clock::now(), meter_.until, plan);
            }
            if (service_ != nullptr) {
                service_->starts(number, plan);  // A repeat must not count the first attempt.
                process.on_progress = std::bind_front(&ServiceSearch::sees, service_, number);
            }
            Trial done = campaign_.execute(
                plan, {.directory = directory, .traces = true, .process = process});
            done.results().directory = directory;
            return done;
        };
        ++running_;
        const std::string name = std::to_string(options_.repeat > 0 ? number + 1 : plan.seed);
        Trial trial = run_in(name);
        if (policy_.retries_set_aside && stop_ == 0 &&
            SweepMeter::Clock::now() < deadlines_.last_start && is_set_aside(trial.results())) {
            Trial other = run_in(name + "-again");
            if (repeat_counts(trial.results().verdict, other.results().verdict)) {
                std::swap(trial, other);
            }
            delete_run(other.results().directory);
        }
        --running_;
        if (service_ != nullptr) {
            service_->ended(number);
        }
        return trial;
    }

    /// Counts the run, applies the stop rule, and keeps or deletes the run's directory.
    void take(FinishedRun run) {
        const Results& results = run.results;
        const bool failed = results.verdict == RunVerdict::invalid;
        const bool interrupted = interruptions_ > 0 && !failed;
        if ((decided_ && (tally_.failed || !failed)) ||
            (interrupted && policy_.on_interrupt == OnInterrupt::discard)) {
            return delete_run(results.directory);
        }
        if (interrupted && policy_.on_interrupt == OnInterrupt::count_if_valid &&
            results.verdict != RunVerdict::valid) {
            tally_.elapsed += results.elapsed;
            tally_.ok_operations += results.operations.ok;
            return keep(std::move(run), RunRank::void_run);
        }
        if (run.overdue && results.verdict == RunVerdict::void_run) {
            ++tally_.unrecovered;
            return keep(std::move(run), RunRank::undecided);
        }
        if (!interrupted && tally_.is_too_short(results)) {
            return delete_run(results.directory);
        }
        RunRank rank = tally_.add(results);
        plans_.tell(run.seen);
        if (service_ != nullptr) {
            service_->exchange_goals(tally_.goals);
            effort_.capacity = service_->capacity();
        }
        effort_.core_steps += run.core_steps;
        for (const auto& [pair, times] : run.covered) {
            effort_.covered[pair] += times;
        }
        if (groups_ != nullptr && failed) {
            groups_->add_failure(*run.trial);
            return delete_run(results.directory);
        }
        if (failed && campaign_.outlasts_failures() &&
            known_.explain(campaign_, *run.trial, tally_.finished())) {
            if (!known_example_.trial) {
                std::swap(known_example_, run);
            }
            return delete_run(run.results.directory);
        }
        if (groups_ != nullptr) {
            groups_->add_other(results, rank == RunRank::undecided);
        }
        tally_.failed |= failed;
        rank = experiment::is_unrepeatable(results) ? std::max(rank, RunRank::fatal) : rank;
        keep(std::move(run), rank);
    }

    /// A known defect is still a violation, and is reported if the search has found no other.
    void settle_known_example() {
        if (tally_.failed) {
            return delete_run(known_example_.results.directory);
        }
        print_out("the search found only known defects; this is the first:\n");
        tally_.failed = true;
        keep(std::move(known_example_), RunRank::failed);
    }

    void apply_stop_rule(RunRank rank) {
        worst_ = std::max(worst_, rank);
        if (stops_after(policy_, rank)) {
            decided_ = true;
            stop_ = abandoned;
        }
    }

    void keep(FinishedRun run, RunRank rank) {
        const bool worse = rank > worst_;
        apply_stop_rule(rank);  // Other runs must end before this one is shrunk.
        if (policy_.keeps != Keeps::one_example) {
            return report_at_once(*run.trial);
        }
        if (worse) {
            std::swap(example_, run);
        }
        delete_run(run.results.directory);
    }

    void report_at_once(Trial& trial) {
        const Results& results = trial.results();
        const std::string place = std::to_string(tally_.runs) + of_total(options_);
        if (policy_.keeps == Keeps::first_of_each_verdict) {
            remark("squall: run {}: {}\n", place, report::headline(results));
            if (stored_.contains(results.verdict)) {
                return delete_run(results.directory);
            }
        } else {
            delete_run(stored_[RunVerdict::valid]);
            stored_.clear();
            if (results.verdict == RunVerdict::valid) {
                remark("squall: seed {} ({}): {}\n",
                       results.plan.seed,
                       place,
                       report::headline(results));
            }
        }
        stored_[results.verdict] = results.directory;
        if (report_run(campaign_, trial) != exit_code(results.verdict)) {
            tally_.unstored = true;
            apply_stop_rule(RunRank::fatal);
        }
    }

    int conclude() {
        const RunVerdict verdict = tally_.verdict();
        suite::SweepSummary summary = summary_of(campaign_, tally_, effort_);
        summary.library = experiment::library_of(campaign_.planner.common());
        std::string coverage;
        if (const search::Search* guided = plans_.measured_search()) {
            summary.missing_pairs = guided->pairs().missing(guided->possible());
            coverage = "  search: " + guided->summary() + "\n";
        }
        const auto write = [&] { experiment::write_file(options_.summary, to_json(summary)); };
        const int written = options_.summary.empty() ? 0 : experiment::exit_after_writing(0, write);
        int code = verdict == RunVerdict::valid ? written : exit_code(verdict);
        if (options_.out.empty() && !stored_.empty()) {
            experiment::point_latest_at(stored_.contains(verdict) ? stored_[verdict]
                                                                  : stored_.begin()->second);
        }
        const bool fatal = worst_ >= RunRank::fatal;
        const std::string closing = closing_text(campaign_, tally_, effort_, worst_);
        // The report of a failed run names the system itself, but a table of groups does not.
        const bool names_system =
            groups_ != nullptr || (!closing.empty() && !fatal && !tally_.failed);
        print_out("{}{}{}", closing, fatal ? "" : coverage, names_system ? tested_line() : "");
        const bool unexplained = verdict != RunVerdict::valid && !tally_.failed;
        if (example_.trial && simulated_) {
            const bool awaited = !effort_.interrupted || options_.keep_going;
            if (fatal || (unexplained && awaited && !tally_.gap().empty())) {
                code = report_simulated_example(fatal);
            }
        } else if (example_.trial && (unexplained || worst_ == RunRank::failed)) {
            report_real_example();
        }
        print_out("{}", fatal ? coverage : "");
        return code;
    }

    /// Returns nothing for Squall's own Raft.
    [[nodiscard]] std::string tested_line() const {
        const Plan& plan = campaign_.planner.common();
        if (!plan.starts_programs(simulated_ ? Tier::simulation : Tier::processes)) {
            return "";
        }
        const os::ScratchDirectory scratch("");
        const auto tested = experiment::find_tested_system(plan, scratch.path()).tested;
        return tested ? "  tested: " + report::tested_words(*tested) + "\n" : "";
    }

    int report_simulated_example(bool fatal) {
        print_out("{}", example_heading(campaign_, example_.number, example_.results));
        // The sweep kept no complete traces, except those of a host, which may not repeat the run.
        if (!fatal || !hosted_) {
            example_.trial = campaign_.execute(example_.results.plan, {.traces = true});
        }
        if (const int code = report_run(campaign_, *example_.trial); code != exit_valid) {
            return code;
        }
        print_out(
            "UNKNOWN: the plan failed in the sweep and passed when it was repeated. The nodes are "
            "not deterministic, for example because they read uninitialised memory.\n");
        return exit_unknown;
    }

    void report_real_example() {
        SQUALL_ASSERT(policy_.races && worst_ > RunRank::valid);
        example_reported_ = true;
        print_out("{}", tally_.failed ? "" : "\none of these runs:\n");
        const std::string& before = example_.results.directory;
        example_.trial->identify(before);
        Results& results = example_.trial->results();
        Plan named = results.plan;
        named.fault_classes = {options_.search ? "search" : "replay"};
        static_cast<void>(experiment::exit_after_writing(0, [&] {
            results.directory =
                options_.out.empty() ? experiment::make_run_directory(named, "") : options_.out;
        }));
        if (results.verdict == RunVerdict::void_run) {
            // Its reason may name a node's log.
            results.remarks.push_back(fmt::format("{} was moved to {}", before, results.directory));
        }
        report_run(campaign_, *example_.trial);
    }

    const Campaign& campaign_;
    KeepGoing* const groups_;  ///< If set, it takes the invalid runs, and they stop nothing.
    const CampaignOptions& options_ = campaign_.options;
    const std::atomic<int>& interruptions_ = campaign_.interruptions();
    const bool simulated_ = campaign_.executor.deterministic();
    const CampaignPolicy policy_ =
        policy_of(options_, simulated_, campaign_.planner.common().has(Ability::emulation));
    /// Whether runs get no directory until the example is known.
    const bool transient_ = simulated_ && policy_.keeps == Keeps::one_example;
    const bool hosted_ = campaign_.planner.common().has(Ability::program);
    /// Whether the coverage of a host's code guides the search.
    const bool covered_ = transient_ && options_.search && hosted_ &&
                          !campaign_.planner.common().has(Ability::emulation) &&
                          compare::work::writes_coverage(campaign_.planner.common());
    std::string root_ = options_.out;  ///< The parent of the runs. Empty: runs/.
    const Deadlines deadlines_ = campaign_deadlines(campaign_, SweepMeter::Clock::now());
    PlanSource plans_{campaign_};
    ServiceSearch* const service_ = plans_.service();
    std::atomic<int> stop_ = 0;  ///< The runs obey this counter instead of the user's.
    std::atomic<bool> decided_ = false;
    std::atomic<unsigned> running_ = 0;
    std::atomic<std::uint64_t> started_ = 0;

    // Only the caller's thread uses the members below.
    RunTally tally_{.policy = policy_, .runs_wanted = options_.repeat};
    SweepMeter meter_{.seeds = options_.runs};
    Effort effort_;
    RunRank worst_ = RunRank::valid;
    FinishedRun example_;        ///< The first run of the worst rank.
    FinishedRun known_example_;  ///< The first run that showed only known defects.
    KnownFailures known_;
    bool example_reported_ = false;
    std::map<RunVerdict, std::string> stored_;
};

}  // namespace

Deadlines campaign_deadlines(const Campaign& campaign, Deadlines::Moment now) {
    const CampaignOptions& options = campaign.options;
    if (!options.time) {
        return {};
    }
    const Deadlines::Moment until = options.begun + *options.time;
    if (campaign.executor.deterministic()) {
        return {.last_start = until};
    }
    Deadlines deadlines = deadlines_of(now, until, campaign.planner.common());
    // A search varies the timeouts, and its last runs must have time for the slowest of them.
    constexpr std::uint64_t samples = 16;
    for (std::uint64_t number = 0; options.search && number < samples; ++number) {
        const Plan plan = campaign.planner.searched(campaign.first_seed + number);
        deadlines.last_start =
            std::min(deadlines.last_start, deadlines_of(now, until, plan).last_start);
    }
    return deadlines;
}

int run_campaign(Campaign campaign, std::optional<Trial> calibration) {
    CampaignOptions& options = campaign.options;
    SQUALL_ASSERT(options.runs > 0 && (options.repeat == 0 || options.repeat == options.runs));
    if (!options.keep_going) {
        return CampaignLoop(campaign, nullptr).run(std::move(calibration));
    }
    KeepGoing groups(campaign);
    options.out = groups.other_runs();
    if (calibration) {
        groups.add_failure(*calibration);
    }
    CampaignLoop loop(campaign, &groups);
    const int code = loop.run(std::nullopt);
    return groups.conclude(code, loop.tally());
}

}  // namespace squall::harness::campaign
