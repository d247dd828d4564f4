#include "harness/cli/stop_signals.hpp"

#include <cerrno>
#include <cstdio>
#include <ctime>
#include <initializer_list>
#include <signal.h>
#include <string_view>
#include <unistd.h>

namespace squall::harness::cli {
namespace {

// A signal handler can reach nothing but a global; lock-free atomics are allowed in it.
std::atomic<int> requests{0};
std::atomic<int> enough{3};
std::atomic<std::int64_t> requested_at{0};  ///< Milliseconds, of the last request.
std::atomic<int> last_signal{SIGTERM};
static_assert(std::atomic<int>::is_always_lock_free);
static_assert(std::atomic<std::int64_t>::is_always_lock_free);

std::int64_t now_ms() {
    timespec now{};
    clock_gettime(CLOCK_MONOTONIC, &now);
    return std::int64_t{now.tv_sec} * 1000 + now.tv_nsec / 1'000'000;
}

void on_signal(int number) {
    const int problem = errno;
    last_signal = number;
    const std::int64_t now = now_ms();
    std::int64_t last = requested_at;
    const bool same = requests > 0 && now - last < one_request_ms;
    if (!same && requested_at.compare_exchange_strong(last, now) &&
        requests.fetch_add(1) + 1 >= enough) {
        constexpr std::string_view said =
            "\nsquall: void: interrupted; `squall report DIR` checks the recorded part\n";
        static_cast<void>(!write(STDERR_FILENO, said.data(), said.size()));
        _exit(3);
    }
    errno = problem;
}

}  // namespace

const std::atomic<int>& watch_stop_signals() {
    struct sigaction action {};

    action.sa_handler = on_signal;
    for (const int number : {SIGINT, SIGTERM, SIGHUP}) {
        struct sigaction before {};

        sigaction(number, nullptr, &before);
        // Whoever began us with `nohup` wants us to outlive the terminal.
        if (number != SIGHUP || before.sa_handler != SIG_IGN) {
            sigaction(number, &action, nullptr);
        }
    }
    return requests;
}

void end_by_signal() {
    std::fflush(nullptr);
    signal(last_signal, SIG_DFL);
    raise(last_signal);
    _exit(128 + last_signal);
}

void only_judging_is_left() {
    enough = 2;
}

}  // namespace squall::harness::cli
