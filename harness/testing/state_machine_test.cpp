#include "harness/testing/state_machine_test.hpp"

#include <algorithm>
#include <charconv>
#include <cstdlib>
#include <filesystem>
#include <iostream>
#include <utility>

#include <fmt/format.h>

#include "harness/jobs/campaign/shrink_run.hpp"
#include "harness/jobs/experiment/read_files.hpp"
#include "harness/jobs/experiment/run_directory.hpp"
#include "harness/support/failure.hpp"
#include "harness/support/shell_word.hpp"
#include "harness/testing/machine_simulator.hpp"
#include "history/operation.hpp"

namespace squall::testing::detail {
namespace {

namespace campaign = harness::campaign;
namespace experiment = harness::experiment;
namespace fs = std::filesystem;
using harness::TrialVerdict;

std::uint64_t first_seed(const StateMachineTest& test) {
    const char* const variable = std::getenv("SQUALL_SEED");
    const std::string_view text = variable == nullptr ? "" : variable;
    std::uint64_t seed = test.seed;
    const auto [end, error] = std::from_chars(text.begin(), text.end(), seed);
    if (!text.empty() && (error != std::errc() || end != text.end())) {
        throw harness::UsageError("SQUALL_SEED must be a whole number, not " + text_of(text));
    }
    return seed;
}

void require_complete(const StateMachineTest& test) {
    if (!test.machine || !test.commands || test.machine() == nullptr ||
        (test.model && test.model() == nullptr)) {
        throw harness::UsageError("set `machine` and `commands`; no factory may return null");
    }
}

std::string repeat_command(std::uint64_t seed, const std::string& argument) {
    return fmt::format("SQUALL_SEED={} {}{}",
                       seed,
                       harness::as_shell_word(fs::read_symlink("/proc/self/exe")),
                       argument.empty() ? "" : " " + harness::as_shell_word(argument));
}

/// Returns why a run without a violation is no evidence; empty if it is.
std::string why_inconclusive(const StateMachineTest& test, const campaign::Trial& trial) {
    if (trial.verdict() != TrialVerdict::passed) {
        return trial.results().reasons.at(0);
    }
    const history::Value rejected{std::string(rejected_text)};
    const history::Value unanswered{std::string(no_value_text)};
    bool accepted = false;
    bool answered = !test.queries;
    for (const history::Operation& operation : history::pair(trial.record().events).operations) {
        if (operation.outcome == history::Outcome::ok && operation.function == "apply") {
            accepted = accepted || operation.result != rejected;
        } else if (operation.outcome == history::Outcome::ok && operation.key != command_key) {
            answered = answered || operation.result != unanswered;
        }
    }
    return !accepted ? "no command was accepted" : answered ? "" : "no query got a response";
}

std::string describe(const harness::Results& results) {
    const checker::Check& check =
        *std::ranges::find(results.checks, checker::Verdict::invalid, &checker::Check::verdict);
    std::string text = "\n" + check.reason + "\n";
    for (const std::string& detail : check.details) {
        text += "    " + detail + "\n";
    }
    return text;
}

/// Writes the run's directory and shrinks the run. Returns the description of the smallest failure.
std::string keep_and_shrink(const StateMachineTest& test, MachineSimulator& simulator) {
    campaign::Trial trial = simulator.run(simulator.plan(), {.traces = true});
    harness::Results smallest = trial.results();
    try {
        std::string directory = fs::absolute(experiment::make_run_directory(simulator.plan(), ""));
        trial.keep(directory);
        const harness::RunRecord& record = trial.record();
        const harness::shrink::Shrunk shrunk = campaign::shrink_run(
            simulator,
            *campaign::failed_run(directory, smallest, record.realised, record.events, ""),
            {.budget = test.time_limit / 2, .quiet = true});
        if (shrunk.reproduced()) {
            directory += "/shrunk";
            smallest = experiment::read_results(directory + "/results.json", shrunk.plan);
        }
        return fmt::format("{}  report  {}/report.html\n", describe(smallest), directory);
    } catch (const std::runtime_error& error) {
        return fmt::format("{}  report  not written: {}\n", describe(smallest), error.what());
    }
}

Conclusion sweep_seeds(const StateMachineTest& test, const std::string& argument) {
    // Faults make a few runs inconclusive. Many of them mean that the generators do not fit.
    constexpr std::uint64_t surplus_max = 20;
    const auto begun = std::chrono::steady_clock::now();
    std::uint64_t passed = 0;
    std::uint64_t inconclusive = 0;
    std::string lack = "`runs` is 0";
    for (std::uint64_t seed = first_seed(test); passed < test.runs; ++seed) {
        const std::string repeat = repeat_command(seed, argument);
        MachineSimulator simulator(test, seed, repeat);
        const campaign::Trial trial = simulator.run(simulator.plan(), {});
        if (trial.verdict() == TrialVerdict::failed) {
            return {false,
                    fmt::format("{}  repeat  {}\n", keep_and_shrink(test, simulator), repeat)};
        }
        const std::string why = why_inconclusive(test, trial);
        ++(why.empty() ? passed : inconclusive);
        lack = why.empty() ? lack : why;
        const auto spent = std::chrono::duration_cast<std::chrono::milliseconds>(
            std::chrono::steady_clock::now() - begun);
        if (inconclusive > passed + surplus_max || spent >= test.time_limit) {
            break;
        }
    }
    if (passed == 0 || inconclusive > passed + surplus_max) {
        return {false,
                fmt::format(
                    "only {} of {} runs tested anything: {}", passed, passed + inconclusive, lack)};
    }
    if (passed < test.runs) {
        // GoogleTest does not show the message of an assertion that holds.
        std::cerr << fmt::format(
            "squall::testing: warning: only {} of {} runs finished within the time_limit of {} ms; "
            "raise it or lower `runs`\n",
            passed,
            test.runs,
            test.time_limit.count());
    }
    return {true, fmt::format("{} runs passed, {} were inconclusive", passed, inconclusive)};
}

}  // namespace

Conclusion run(const StateMachineTest& test, const std::string& argument) {
    try {
        require_complete(test);
        return sweep_seeds(test, argument);
    } catch (...) {
        return {false, "the test could not run: " + exception_text()};
    }
}

}  // namespace squall::testing::detail
