#include "harness/jobs/compare/work/bisect.hpp"

#include <cstdio>
#include <ctime>
#include <future>
#include <memory>
#include <optional>
#include <vector>

#include <fmt/chrono.h>
#include <fmt/format.h>

#include "harness/drivers/process/run_processes.hpp"
#include "harness/jobs/campaign/admission.hpp"
#include "harness/jobs/campaign/sweep.hpp"
#include "harness/jobs/compare/bisection.hpp"
#include "harness/jobs/compare/pair_plans.hpp"
#include "harness/jobs/compare/work/scratch.hpp"
#include "harness/jobs/compare/work/user_checkout.hpp"
#include "harness/jobs/experiment/shipped_hosts.hpp"
#include "harness/search/shrink/observed_run.hpp"
#include "harness/support/exit_code.hpp"
#include "harness/support/failure.hpp"
#include "harness/support/os/tool.hpp"
#include "harness/support/os/user_namespace.hpp"
#include "harness/support/remark.hpp"
#include "harness/systems/system.hpp"
#include "harness/verdict/judge/ignored_checks.hpp"
#include "harness/verdict/report/words.hpp"

namespace squall::harness::compare::work {
namespace {

constexpr const char* own_build =
    "cmake --preset release -DSQUALL_TESTS=OFF && cmake --build build/release --target raft-node";
/// A commit is skipped when its inconclusive runs outnumber its clean runs by this many.
constexpr std::uint64_t inconclusive_lead = 2;

using Commit = BisectCommits::Commit;

/// Runs each plan on a thread of its own. An ordinary user's thread has to leave the machine's
/// network for a service, but the builds in between may need that network.
class ThreadPerRun final : public campaign::Executor {
  public:
    explicit ThreadPerRun(campaign::Executor& inner) : inner_(inner) {}

    [[nodiscard]] campaign::Trial run(const Plan& plan,
                                      const campaign::TrialOptions& options) override {
        return std::async(std::launch::async, [&] { return inner_.run(plan, options); }).get();
    }

    [[nodiscard]] bool deterministic() const override { return false; }

  private:
    campaign::Executor& inner_;
};

/// The simulator for hosts, whose processes must not outlive the build that they came from.
class HostPerBuild final : public campaign::Executor {
  public:
    void renew() { simulator_ = std::make_unique<campaign::Simulator>(); }

    [[nodiscard]] campaign::Trial run(const Plan& plan,
                                      const campaign::TrialOptions& options) override {
        return simulator_->run(plan, options);
    }

    [[nodiscard]] bool deterministic() const override { return true; }

  private:
    std::unique_ptr<campaign::Simulator> simulator_ = std::make_unique<campaign::Simulator>();
};

class Search {
  public:
    Search(const BisectOptions& options,
           const Plan& plan,
           const BisectCommits& subject,
           const std::atomic<int>& stop_requests)
        : options_(options),
          plan_(plan),
          subject_(subject),
          stop_requests_(stop_requests),
          check_(options.check) {}

    int go() {
        const std::vector<Commit>& commits = subject_.commits;
        Bisection bisection(commits.size());
        if (!measure_rate(commits.back())) {
            return exit_unknown;
        }
        const Bisection::Commit before = judge(commits.front());
        if (before == Bisection::Commit::untestable) {
            throw UsageError(fmt::format(
                "GOOD: {} cannot be built, or its runs are inconclusive; name another commit",
                options_.good));
        }
        if (before == Bisection::Commit::bad) {
            throw UsageError(fmt::format("GOOD: {} fails in the same way; name an earlier commit",
                                         options_.good));
        }
        while (const auto next = bisection.next()) {
            remark(
                "squall: {} of {} commits left to try\n", bisection.tries_left(), commits.size());
            bisection.judge(*next, judge(commits[*next]));
        }
        const std::vector<std::size_t> suspects = bisection.suspects();
        print_out("\nfirst bad commit: {}{}\n",
                  commits[suspects.back()].words(),
                  ignored_words(plan_.ignored_checks));
        for (std::size_t i = 0; i + 1 < suspects.size(); ++i) {
            print_out("  or one that could not be tested: {}\n", commits[suspects[i]].words());
        }
        print_out("  failing runs are kept in {}\n", subject_.out);
        return exit_valid;
    }

  private:
    /// How often does it fail where it is known to?
    bool measure_rate(const Commit& bad) {
        constexpr std::uint64_t enough = 3;
        require_built(bad);
        std::uint64_t failed = 0;
        std::uint64_t runs = 0;
        repeat(bad, options_.runs, [&](TrialVerdict verdict) {
            ++runs;
            failed += verdict == TrialVerdict::failed ? 1U : 0U;
            return failed < enough && runs < options_.runs;
        });
        const auto needed = clean_runs_needed(failed, runs);
        if (!needed) {
            print_out(
                "{} did not fail in {} runs of this plan; shrink the failure first, or allow "
                "more with --runs{}\n",
                bad.words(),
                runs,
                ignored_words(plan_.ignored_checks));
            return false;
        }
        clean_runs_ = *needed;
        print_out("bad   {}: {} failed in {} of {} runs; a commit is good after {} clean ones\n",
                  bad.words(),
                  check_,
                  failed,
                  runs,
                  clean_runs_);
        return true;
    }

    /// What the compiler said, if it cannot be built.
    std::optional<std::string> build(const Commit& commit) {
        std::fflush(stdout);  // Whoever reads a file would wait for minutes.
        remark("squall: building {}\n", commit.words());
        return subject_.build(commit);
    }

    void require_built(const Commit& commit) {
        if (const auto problem = build(commit)) {
            throw Failure(fmt::format("{} cannot be built: {}", commit.words(), *problem));
        }
    }

    Bisection::Commit judge(const Commit& commit) {
        if (build(commit)) {
            print_out("?     {}: cannot be built\n", commit.words());
            return Bisection::Commit::untestable;
        }
        std::uint64_t clean = 0;
        std::uint64_t runs = 0;
        bool failed = false;
        repeat(commit, clean_runs_, [&](TrialVerdict verdict) {
            ++runs;
            failed = verdict == TrialVerdict::failed;
            clean += verdict == TrialVerdict::passed ? 1U : 0U;
            return !failed && clean < clean_runs_ && runs - clean < clean + inconclusive_lead;
        });
        if (failed) {
            print_out("bad   {}: failed in run {}\n", commit.words(), runs);
            return Bisection::Commit::bad;
        }
        if (clean < clean_runs_) {
            print_out("?     {}: {} of {} runs were inconclusive: {}\n",
                      commit.words(),
                      runs - clean,
                      runs,
                      doubt_);
            return Bisection::Commit::untestable;
        }
        print_out("good  {}: {} clean runs\n", commit.words(), clean_runs_);
        return Bisection::Commit::good;
    }

    /// Runs the plan until `more` returns false, which takes about `expected` runs. Verdicts arrive
    /// in the order of the starts, because failing runs end sooner and would inflate the rate.
    void repeat(const Commit& commit,
                std::uint64_t expected,
                const std::function<bool(TrialVerdict)>& more) {
        if (!plan_.has(Ability::processes) || options_.emulates) {
            std::uint64_t number = 1;
            while (more(simulate(commit, number))) {
                ++number;
            }
            return;
        }
        // Other plans may depend on having the machine to themselves.
        const unsigned usual = plan_.swarm ? campaign::clusters_max() : 1;
        const auto jobs = static_cast<unsigned>(
            std::min<std::uint64_t>(options_.jobs > 0 ? options_.jobs : usual, expected));
        std::atomic<int> abandoned = 0;
        const auto trial_options = campaign::until_violation(check_, subject_.out, &abandoned);
        const campaign::SweepJob job = [&](std::uint64_t) -> campaign::SweepStep {
            return [&,
                    trial = std::make_shared<campaign::Trial>(
                        subject_.executor.run(plan_, trial_options))] {
                if (stop_requests_ > 0 || !more(take(commit, *trial))) {
                    abandoned = 2;
                }
                return abandoned == 0;
            };
        };
        campaign::sweep({.threads = jobs,
                         .ahead = jobs,
                         .stop_requests = &abandoned,
                         .waiting = [&] { abandoned = stop_requests_ > 0 ? 2 : 0; },
                         .paced = jobs > 1},
                        job);
        if (stop_requests_ > 0) {
            throw os::Interrupted();
        }
    }

    /// `number` counts the runs of this commit from 1.
    TrialVerdict simulate(const Commit& commit, std::uint64_t number) {
        // Any change of a host may shift its messages enough to hide the failure from one plan.
        try {
            campaign::Trial trial = subject_.executor.run(
                number == 1 ? plan_ : neighbour(plan_, number),
                campaign::until_violation(check_, subject_.out, &stop_requests_));
            return take(commit, trial);
        } catch (const Failure& failure) {
            doubt_ = failure.what();
            return TrialVerdict::inconclusive;
        }
    }

    TrialVerdict take(const Commit& commit, campaign::Trial& trial) {
        if (stop_requests_ > 0) {
            throw os::Interrupted();
        }
        const Results& results = trial.results();
        const TrialVerdict verdict = trial.verdict(check_, needed_);
        doubt_ = results.reasons.empty() ? check_ + " was not checked"
                                         : report::without_commands(results.reasons.front());
        if (verdict == TrialVerdict::failed) {
            check_ = check_.empty() ? shrink::failing_check(results) : check_;
            // A class without effect in one failing run is not needed for the failure.
            const FaultClassSet effective = effective_classes(results);
            needed_ = needed_.value_or(effective);
            std::erase_if(*needed_,
                          [&](const std::string& name) { return !effective.contains(name); });
            trial.keep(subject_.out + "/" + commit.id.substr(0, 10));
        }
        return verdict;
    }

    const BisectOptions& options_;
    const Plan& plan_;
    const BisectCommits& subject_;
    const std::atomic<int>& stop_requests_;
    std::string check_;
    std::optional<FaultClassSet> needed_;
    std::string doubt_;  ///< Why the last run was inconclusive.
    std::uint64_t clean_runs_ = 0;
};

}  // namespace

int bisect_commits(const BisectOptions& options,
                   const Plan& plan,
                   const BisectCommits& subject,
                   const std::atomic<int>& stop_requests) {
    return Search(options, plan, subject, stop_requests).go();
}

int bisect(const BisectOptions& options, const Plan& plan, const std::atomic<int>& stop_requests) {
    const CompareScratch scratch(compare_cache_directory());
    UserCheckout repository(scratch.path() + "/bisect", stop_requests, options.repository);
    Plan moved = repository.moved(plan);
    std::string command = options.build;
    if (const std::string& system = plan.library.system; !system.empty()) {
        moved.program.front() = fmt::format("{}/{}-host", repository.tree(), system);
        moved.library = {};
        command = fmt::format(
            "({}) && {}",
            command.empty() ? "true" : command,
            experiment::library_build_command(system, repository.tree(), moved.program.front()));
    }
    const Abilities abilities = systems::find_system(plan.system)->abilities();
    const bool builds_program = abilities.has(Ability::program);
    if (builds_program && moved.program == plan.program &&
        moved.service_file == plan.service_file) {
        throw UsageError(
            fmt::format("--plan: its program {} is not in this repository", plan.program.front()));
    }
    if (builds_program && command.empty()) {
        throw UsageError(
            "--build: is missing; name the command that builds the program, or true if nothing has "
            "to be built");
    }
    campaign::Processes processes(
        {.node_binary = scratch.path() + "/bisect/build/release/bin/raft-node"});
    if (plan.loopback) {
        remark("squall: {}\n", process::loopback_remark);
    } else if (abilities.has(Ability::namespaces) && !options.emulates) {
        os::enter_user_namespace();
    }
    ThreadPerRun real(processes);
    HostPerBuild simulated;
    campaign::Executor& executor = abilities.has(Ability::processes) && !options.emulates
                                       ? static_cast<campaign::Executor&>(real)
                                       : simulated;
    command = command.empty() ? own_build : command;
    const BisectCommits subject{
        .commits = repository.commits(options.good, options.bad),
        .build =
            [&](const Commit& commit) {
                simulated.renew();
                std::optional<std::string> problem = repository.build(commit, command);
                if (!problem && builds_program &&
                    commit.id == repository.commit("BAD", options.bad).id &&
                    !repository.runs_own_files("--plan", moved)) {
                    UserCheckout::refuse("--plan", plan);
                }
                return problem;
            },
        .executor = executor,
        .out = experiment::make_output_directory(
            fmt::format("{:%Y%m%dT%H%M%S}-bisect", fmt::gmtime(std::time(nullptr))), options.out)};
    return bisect_commits(options, moved, subject, stop_requests);
}

}  // namespace squall::harness::compare::work
