#include "harness/compare/work/bisect.hpp"

#include <cstdio>
#include <ctime>
#include <filesystem>
#include <optional>
#include <sstream>
#include <vector>

#include <fmt/chrono.h>
#include <fmt/format.h>

#include "harness/compare/bisection.hpp"
#include "harness/compare/work/scratch.hpp"
#include "harness/exit_code.hpp"
#include "harness/experiment/process_run.hpp"
#include "harness/failure.hpp"
#include "harness/os/tool.hpp"
#include "harness/remark.hpp"

namespace squall::harness::compare::work {
namespace {

namespace fs = std::filesystem;

constexpr const char* own_build =
    "cmake --preset release -DSQUALL_TESTS=OFF && cmake --build build/release --target raft-node";
constexpr std::chrono::hours commit_build_limit{2};

struct Commit {
    std::string id;
    std::string subject;

    [[nodiscard]] std::string words() const { return id.substr(0, 10) + " " + subject; }
};

class Repository {
  public:
    Repository(const std::string& scratch, const std::atomic<int>& stop_requests)
        : stop_requests_(stop_requests), tree_(scratch + "/bisect"), log_(scratch + "/bisect.log") {
        root_ =
            git({"rev-parse", "--show-toplevel"}, "the current directory is in no git checkout");
        root_.resize(root_.find_last_not_of('\n') + 1);
        // It reads the objects of the user's repository, in which nothing is registered.
        git({"clone", "--quiet", "--shared", "--no-checkout", root_, tree_}, "git clone");
    }

    /// From the good one to the bad one, along first parents.
    [[nodiscard]] std::vector<Commit> commits(const std::string& good, const std::string& bad) {
        std::vector<Commit> commits{commit("GOOD", good)};
        const std::string last = commit("BAD", bad).id;
        const std::string between = git({"log",
                                         "--first-parent",
                                         "--reverse",
                                         "--format=%H %s",
                                         commits.front().id + ".." + last},
                                        "git log");
        std::istringstream lines(between);
        for (std::string line; std::getline(lines, line);) {
            commits.push_back({line.substr(0, line.find(' ')), line.substr(line.find(' ') + 1)});
        }
        if (commits.size() < 2 || commits.back().id != last) {
            throw UsageError(fmt::format("BAD: {} does not come after {}", bad, good));
        }
        const std::string parents =
            git({"log", "-1", "--format=%P", commits[1].id, "--"}, "git log");
        if (!parents.starts_with(commits.front().id)) {
            const std::string common =
                git({"merge-base", commits.front().id, last}, "the two have no common commit");
            throw UsageError(fmt::format(
                "GOOD: {} does not come after {} along first parents; name a commit before they "
                "part, such as {}",
                bad,
                good,
                common.substr(0, 10)));
        }
        return commits;
    }

    /// What the compiler said, if it cannot be built.
    [[nodiscard]] std::optional<std::string> build(const Commit& commit,
                                                   const std::string& command) {
        git({"-C", tree_, "checkout", "--quiet", "--force", "--detach", commit.id}, "git checkout");
        const os::ToolResult result =
            os::run_tool({.words = {"sh", "-c", "cd \"$0\" && " + command, tree_},
                          .log = log_,
                          .limit = commit_build_limit,
                          .stop_requests = &stop_requests_});
        return result.code == 0 ? std::nullopt : std::optional(result.output);
    }

    /// Of the user's checkout, as it is called in the tree that is built.
    [[nodiscard]] std::string moved(const std::string& path) const {
        return path.starts_with(root_ + "/") ? tree_ + path.substr(root_.size()) : path;
    }

  private:
    std::string git(std::vector<std::string> words, const std::string& problem) {
        words.insert(words.begin(), "git");
        const os::ToolResult result = os::run_tool(
            {.words = std::move(words), .log = log_, .stop_requests = &stop_requests_});
        if (result.code != 0) {
            throw UsageError(fmt::format("{}: {}", problem, result.output));
        }
        return result.output;
    }

    Commit commit(const std::string& name, const std::string& revision) {
        std::string line = git({"log", "-1", "--format=%H %s", "--end-of-options", revision, "--"},
                               fmt::format("{}: there is no commit \"{}\"", name, revision));
        line.resize(line.find_last_not_of('\n') + 1);
        return {line.substr(0, line.find(' ')), line.substr(line.find(' ') + 1)};
    }

    const std::atomic<int>& stop_requests_;
    std::string root_;
    std::string tree_;
    std::string log_;  ///< Of git and of builds.
};

class Search {
  public:
    Search(const BisectOptions& options, const Plan& plan, const std::atomic<int>& stop_requests)
        : options_(options),
          plan_(plan),
          stop_requests_(stop_requests),
          scratch_(compare_cache_directory()),
          repository_(scratch_.path(), stop_requests),
          check_(options.check),
          out_(experiment::make_output_directory(
              fmt::format("{:%Y%m%dT%H%M%S}-bisect", fmt::gmtime(std::time(nullptr))),
              options.out)) {
        for (std::string& word : plan_.program) {
            own_ = own_ || repository_.moved(word) != word;
            word = repository_.moved(word);
        }
        plan_.service_file = repository_.moved(plan_.service_file);
        if (plan.program.empty()) {
            node_binary_ = scratch_.path() + "/bisect/build/release/bin/raft-node";
        } else if (!own_) {
            throw UsageError(fmt::format("--plan: its program {} does not lie in this repository",
                                         plan.program.front()));
        }
        if (!plan.program.empty() && options.build.empty()) {
            throw UsageError(
                "--build: is missing; name the command that builds the program, or "
                "true if nothing has to be built");
        }
    }

    int go() {
        const std::vector<Commit> commits = repository_.commits(options_.good, options_.bad);
        Bisection bisection(commits.size());
        if (!measure_rate(commits.back())) {
            return exit_unknown;
        }
        const Bisection::Commit before = judge(commits.front());
        if (before == Bisection::Commit::untestable) {
            throw UsageError(fmt::format(
                "GOOD: {} cannot be built or does not run; name another commit", options_.good));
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
        print_out("\nfirst bad commit: {}\n", commits[suspects.back()].words());
        for (std::size_t i = 0; i + 1 < suspects.size(); ++i) {
            print_out("  or one that could not be tested: {}\n", commits[suspects[i]].words());
        }
        print_out("  failing runs are kept in {}\n", out_);
        return exit_valid;
    }

  private:
    /// How often does it fail where it is known to?
    bool measure_rate(const Commit& bad) {
        constexpr std::uint64_t enough = 3;
        require_built(bad);
        std::uint64_t failed = 0;
        std::uint64_t runs = 0;
        while (failed < enough && runs < options_.runs) {
            ++runs;
            failed += fails(bad) ? 1U : 0U;
        }
        const auto needed = clean_runs_needed(failed, runs);
        if (!needed) {
            print_out(
                "{} did not fail in {} runs of this plan; shrink the failure first, or allow "
                "more with --runs\n",
                bad.words(),
                runs);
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
        return repository_.build(commit, options_.build.empty() ? own_build : options_.build);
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
        for (std::uint64_t run = 1; run <= clean_runs_; ++run) {
            if (fails(commit)) {
                print_out("bad   {}: failed in run {}\n", commit.words(), run);
                return Bisection::Commit::bad;
            }
            if (void_) {
                print_out("?     {}: does not run\n", commit.words());
                return Bisection::Commit::untestable;
            }
        }
        print_out("good  {}: {} clean runs\n", commit.words(), clean_runs_);
        return Bisection::Commit::good;
    }

    bool fails(const Commit& commit) {
        const std::string kept = out_ + "/" + commit.id.substr(0, 10);
        const std::string directory = kept + ".now";
        std::error_code ignored;
        fs::remove_all(directory, ignored);
        fs::create_directories(directory);
        const experiment::ProcessRun run =
            experiment::run_on_processes(plan_,
                                         directory,
                                         {.node_binary = node_binary_,
                                          .stop_requests = &stop_requests_,
                                          .until_violation = true,
                                          .until_check = check_});
        if (stop_requests_ > 0) {
            throw os::Interrupted();  // What was cut short is no clean run.
        }
        void_ = run.results.verdict == RunVerdict::void_run;
        for (const checker::Check& check : run.results.checks) {
            if (check.verdict == checker::Verdict::invalid &&
                (check_.empty() || check.name == check_)) {
                check_ = check.name;
                fs::remove_all(kept, ignored);
                fs::rename(directory, kept);
                experiment::write_process_run(kept, run);
                return true;
            }
            // A program that ends by itself proves nothing about another failure.
            void_ =
                void_ || (check.verdict == checker::Verdict::invalid && check.name == "no-crash");
        }
        fs::remove_all(directory, ignored);
        return false;
    }

    const BisectOptions& options_;
    Plan plan_;
    const std::atomic<int>& stop_requests_;
    CompareScratch scratch_;
    Repository repository_;
    std::string check_;
    std::string out_;
    std::string node_binary_;
    bool own_ = false;
    bool void_ = false;  ///< The last run said nothing.
    std::uint64_t clean_runs_ = 0;
};

}  // namespace

int bisect(const BisectOptions& options, const Plan& plan, const std::atomic<int>& stop_requests) {
    return Search(options, plan, stop_requests).go();
}

}  // namespace squall::harness::compare::work
