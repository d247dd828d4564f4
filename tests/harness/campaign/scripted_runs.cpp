// Turns `squall` into a program whose runs end as $SQUALL_TEST_SCRIPT says: the linker redirects
// the judge and the process driver to the functions here. The script has one letter for each run,
// and later runs are valid. Simulations choose their letter by seed; real runs count their calls in
// the file $SQUALL_TEST_COUNTER, so that retries and a suite's child processes continue the script.
#include <atomic>
#include <csignal>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <thread>

#include "harness/drivers/process/run_processes.hpp"
#include "harness/verdict/judge/judge.hpp"

namespace squall::harness {

Results scripted_judge(const RunRecord& record, const JudgeOptions& options) asm("__wrap_" JUDGE);
RunRecord scripted_driver(const Plan& plan,
                          const process::ProcessOptions& options) asm("__wrap_" DRIVER);

namespace {

thread_local char real_outcome = 0;

std::string variable(const char* name) {
    const char* value = std::getenv(name);
    return value == nullptr ? "" : value;
}

/// The run of a capital letter is interrupted.
char outcome_of(std::uint64_t number, const std::atomic<int>* stop_requests) {
    static std::atomic<bool> raised = false;
    const std::string script = variable("SQUALL_TEST_SCRIPT");
    const char letter = number < script.size() ? script[number] : 'v';
    if (std::isupper(letter) != 0 && !raised.exchange(true)) {
        std::raise(SIGINT);
    }
    // `h` hangs until it is abandoned.
    const int awaited = letter == 'h' ? 2 : std::isupper(letter) != 0 ? 1 : 0;
    while (stop_requests != nullptr && *stop_requests < awaited) {
        std::this_thread::sleep_for(std::chrono::milliseconds(5));
    }
    return static_cast<char>(std::tolower(letter));
}

}  // namespace

RunRecord scripted_driver(const Plan& plan, const process::ProcessOptions& options) {
    const std::string counter = variable("SQUALL_TEST_COUNTER");
    std::ofstream(counter, std::ios::app) << '.';
    real_outcome = outcome_of(std::filesystem::file_size(counter) - 1, options.stop_requests);
    std::ofstream(options.run_directory + "/history.jsonl") << "{\"squall_history\":1}\n";
    RunRecord record;
    record.plan = record.realised = plan;
    return record;
}

Results scripted_judge(const RunRecord& record, const JudgeOptions& options) {
    const char outcome =
        real_outcome != 0 ? real_outcome : outcome_of(record.plan.seed - 1, nullptr);
    Results results;
    results.version = options.version;
    results.command = options.command;
    results.plan = record.plan;
    results.elapsed = std::chrono::seconds(1);
    results.events = 1;
    results.operations.ok = 1000;
    results.basis.emplace().serving.with_writes = 1;
    results.verdict = RunVerdict::valid;
    if (outcome == 'x' || outcome == 'h') {
        results.verdict = RunVerdict::void_run;
        results.reasons = {"the harness failed: scripted"};
    } else if (outcome != 'v') {
        const bool failed = outcome == 'f';
        const std::string check = outcome == 'c'   ? "coverage"
                                  : outcome == 's' ? "progress"
                                                   : "no-crash";
        results.lag.loop_lag_max = std::chrono::seconds(outcome == 's' ? 9 : 0);
        results.verdict = failed ? RunVerdict::invalid : RunVerdict::unknown;
        results.checks = {
            {.name = check,
             .verdict = failed ? checker::Verdict::invalid : checker::Verdict::unknown,
             .reason = "scripted"}};
        results.reasons = {check + ": scripted"};
    }
    return results;
}

}  // namespace squall::harness
