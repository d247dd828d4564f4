// squall-runner: the simulator of one build, and nothing but that. It judges nothing: whoever asks
// it gets recordings and judges them, so that two builds have one judge.
//
// On standard input "run BYTES\n" and a plan of so many bytes, answered by one line of JSON with
// the digest of the recording; then "record\n" for the recording itself, answered by its length,
// a newline and its bytes. The end of the input ends it.
#include <charconv>
#include <csignal>
#include <cstdio>
#include <ctime>
#include <exception>
#include <string>
#include <string_view>
#include <sys/time.h>
#include <unistd.h>
#include <utility>

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "harness/drivers/sim/node_crash.hpp"
#include "harness/drivers/sim/simulate.hpp"
#include "harness/jobs/compare/recorded_run.hpp"
#include "harness/support/failure.hpp"

namespace {

using namespace squall::harness;  // NOLINT(google-build-using-namespace)

constexpr std::size_t plan_bytes_max = std::size_t{256} << 20U;

std::uint64_t processor_time_ns() {
    timespec time{};
    ::clock_gettime(CLOCK_PROCESS_CPUTIME_ID, &time);
    return static_cast<std::uint64_t>(time.tv_sec) * 1'000'000'000U +
           static_cast<std::uint64_t>(time.tv_nsec);
}

void say(const std::string& bytes) {
    if (std::fwrite(bytes.data(), 1, bytes.size(), stdout) != bytes.size() ||
        std::fflush(stdout) != 0) {
        throw Failure("nobody listens");
    }
}

struct Recording {
    std::string bytes;
    std::string line;
};

Recording run(const std::string& text) {
    Recording recording;
    nlohmann::ordered_json line;
    try {
        const Plan plan = plan_from_json(text, "plan");
        const std::uint64_t begun = processor_time_ns();
        sim::Simulation simulation =
            sim::simulate(plan, {.keep_traces = true, .keep_messages = false});
        line["processor_ns"] = processor_time_ns() - begun;
        compare::RecordedRun run{.record = std::move(simulation.record),
                                 .traces = std::move(simulation.traces),
                                 .traffic = {simulation.messages_sent, simulation.payload_bytes},
                                 .syncs = simulation.syncs};
        recording.bytes = compare::encode(run);
        line["digest"] = compare::digest(recording.bytes);
    } catch (const std::exception& error) {
        line["error"] = error.what();
    }
    recording.line =
        line.dump(-1, ' ', true, nlohmann::ordered_json::error_handler_t::replace) + "\n";
    return recording;
}

std::string read_line() {
    std::string line;
    for (int c = std::getchar(); c != EOF && c != '\n' && line.size() < 64; c = std::getchar()) {
        line.push_back(static_cast<char>(c));
    }
    return line;
}

/// Runs in a signal handler, after each half second of CPU time. A step takes microseconds.
void watch_step(int /*signal*/) {
    static std::uint64_t call = 0;
    static int ticks = 0;
    const std::uint64_t current = sim::NodeCrashGuard::current_call.load(std::memory_order_relaxed);
    ticks = current != 0 && current == std::exchange(call, current) ? ticks + 1 : 0;
    if (ticks == 2) {
        constexpr std::string_view words = "a node spent a second of CPU time in one step\n";
        [[maybe_unused]] const ssize_t ignored = ::write(STDERR_FILENO, words.data(), words.size());
        ::_exit(1);
    }
}

/// Otherwise an endless loop would cost each plan the minute that `compare` waits.
void start_watchdog() {
    struct sigaction action {};

    action.sa_handler = watch_step;
    action.sa_flags = SA_RESTART;
    constexpr timeval period{0, 500'000};
    const itimerval timer{period, period};
    if (::sigaction(SIGVTALRM, &action, nullptr) != 0 ||
        ::setitimer(ITIMER_VIRTUAL, &timer, nullptr) != 0) {
        throw Failure("cannot start the watchdog");
    }
}

void serve() {
    start_watchdog();
    say(
        fmt::format("{{\"squall_runner\":{},\"members\":true,\"transactions\":true,\"queues\":true,"
                    "\"retries\":true,\"search\":true,\"extra_checks\":true,\"mistakes\":true,"
                    "\"ignored_checks\":true,\"triggers\":true,\"sizes\":true,\"upkeep\":true,"
                    "\"idle\":true}}\n",
                    compare::runner_version));
    Recording last;
    for (std::string line = read_line(); !line.empty(); line = read_line()) {
        if (line == "record") {
            say(fmt::format("{}\n", last.bytes.size()));
            say(last.bytes);
            continue;
        }
        std::size_t size = 0;
        const std::string_view digits =
            std::string_view(line).substr(std::min<std::size_t>(line.size(), 4));
        const auto parsed = std::from_chars(digits.data(), digits.data() + digits.size(), size);
        if (!line.starts_with("run ") || parsed.ec != std::errc{} || size > plan_bytes_max) {
            throw Failure("received a request other than run");
        }
        std::string plan(size, '\0');
        if (std::fread(plan.data(), 1, size, stdin) != size) {
            throw Failure("a plan is truncated");
        }
        last = run(plan);
        say(last.line);
    }
}

}  // namespace

int main() {
    try {
        serve();
        return 0;
    } catch (const std::exception& error) {
        std::fprintf(stderr, "squall-runner: %s\n", error.what());
        return 3;
    }
}
