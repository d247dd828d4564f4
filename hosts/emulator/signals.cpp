#include "hosts/emulator/signals.hpp"

#include <csignal>
#include <cstring>

#include "hosts/emulator/calls.hpp"
#include "hosts/emulator/descriptors.hpp"
#include "hosts/emulator/scheduler.hpp"
#include "hosts/emulator/stack.hpp"

namespace squall::emulator {

namespace {

/// The kernel's layout, which differs from the C library's.
struct Action {
    void (*handler)(int, siginfo_t*, void*) = nullptr;
    std::uint64_t flags = 0;
    void* restorer = nullptr;
    std::uint64_t mask = 0;
};

/// A signalfd, which never has a signal to report.
class SignalSource final : public Description {
  public:
    using Description::Description;

    long read(std::span<char> /*into*/) override { return await(0) ? 0 : -EAGAIN; }

    [[nodiscard]] unsigned events() const override { return 0; }
};

std::array<Action, NSIG> actions;

long raise_signal(int number) {
    if (number <= 0 || number >= NSIG) {
        return number == 0 ? 0 : -EINVAL;
    }
    Action& stored = actions.at(static_cast<std::size_t>(number));
    const Action action = stored;
    const bool blocked = number != SIGKILL && (blocked_signals() >> (number - 1) & 1U) != 0;
    const bool harmless =
        number == SIGCHLD || number == SIGCONT || number == SIGURG || number == SIGWINCH;
    if (word_cast<long>(action.handler) == word_cast<long>(SIG_IGN) ||
        (blocked && number == SIGPIPE) || (action.handler == nullptr && harmless)) {
        return 0;
    }
    if (blocked) {
        unsupported("for a blocked signal");
    }
    if (action.handler == nullptr) {
        die_of_signal(number);
    }
    stored.handler = (action.flags & SA_RESETHAND) != 0 ? nullptr : stored.handler;
    siginfo_t info{};
    ucontext_t context{};
    info.si_signo = number;
    run_as_program([&] { action.handler(number, &info, &context); });
    return 0;
}

long change_action(unsigned number, const Action* action, Action* previous) {
    if (number == 0 || number >= NSIG ||
        (action != nullptr && (number == SIGKILL || number == SIGSTOP))) {
        return -EINVAL;
    }
    const Action before =
        std::exchange(actions.at(number), action != nullptr ? *action : actions.at(number));
    if (previous != nullptr) {
        *previous = before;
    }
    return 0;
}

long change_mask(int how, const std::uint64_t* mask, std::uint64_t* previous) {
    const std::uint64_t before = blocked_signals();
    if (mask != nullptr) {
        blocked_signals() = how == SIG_BLOCK     ? before | *mask
                            : how == SIG_UNBLOCK ? before & ~*mask
                                                 : *mask;
    }
    if (previous != nullptr) {
        *previous = before;
    }
    return 0;
}

}  // namespace

long broken_pipe() {
    raise_signal(SIGPIPE);
    return -EPIPE;
}

void die_of_signal(int number) {
    const char* name = sigdescr_np(number);
    end_program(
        "signal " + std::to_string(number) + " (" + (name == nullptr ? "unknown" : name) + ")",
        -1,
        format_stack());
}

void add_signal_calls() {
    on(SYS_rt_sigaction, change_action);
    on(SYS_rt_sigprocmask, change_mask);
    on(SYS_kill, [](int process, int number) -> long {
        return process == process_id || process == 0 ? raise_signal(number) : -ESRCH;
    });
    on(SYS_tgkill, [](int /*process*/, int thread, int number) {
        if (thread != thread_id() && number != 0) {
            unsupported("to signal or cancel another thread");
        }
        return raise_signal(number);
    });
    on(SYS_sigaltstack, [](const stack_t* /*stack*/, stack_t* previous) {
        if (previous != nullptr) {
            *previous = {nullptr, SS_DISABLE, 0};
        }
        return 0L;
    });
    on(SYS_rt_sigtimedwait, [](void* /*set*/, void* /*info*/, const timespec* timeout) -> long {
        sleep_until(deadline_after(timeout));
        return -EAGAIN;
    });
    for (const long number : {SYS_pause, SYS_rt_sigsuspend}) {
        on(number, []() -> long {
            sleep_until(never);
            return -EINTR;
        });
    }
    on(SYS_signalfd4, [](int descriptor, void* /*set*/, long /*size*/, int flags) -> long {
        return descriptor >= 0 ? descriptor : install(std::make_shared<SignalSource>(flags), flags);
    });
}

}  // namespace squall::emulator
