#include "hosts/emulator/signals.hpp"

#include <algorithm>
#include <csignal>
#include <cstring>
#include <poll.h>
#include <set>
#include <sys/signalfd.h>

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

std::array<Action, NSIG> actions;
std::array<siginfo_t, NSIG> origins;  ///< Of each pending signal.
std::uint64_t process_pending = 0;
std::set<Description*> signal_sources;

constexpr std::uint64_t bit(int number) {
    return std::uint64_t{1} << (number - 1);
}

constexpr std::uint64_t unblockable = bit(SIGKILL) | bit(SIGSTOP);
/// The C library cancels threads with the first of these, which would unwind the emulator's frames.
constexpr int first_real_time_signal = 32;

bool is_ignored(int number) {
    constexpr std::uint64_t harmless = bit(SIGCHLD) | bit(SIGCONT) | bit(SIGURG) | bit(SIGWINCH);
    const auto handler = actions.at(static_cast<std::size_t>(number)).handler;
    return handler == nullptr ? (harmless & bit(number)) != 0
                              : word_cast<long>(handler) == word_cast<long>(SIG_IGN);
}

/// As in Linux, the first thread takes the signals of the process unless it blocks them.
std::uint64_t deliverable(const ThreadSignals& thread) {
    std::uint64_t shared = process_pending;
    if (const ThreadSignals* first = shared == 0 ? nullptr : signals_of(process_id);
        first != nullptr && first != &thread) {
        shared &= first->blocked & ~first->awaited;
    }
    return (thread.pending | shared) & (~thread.blocked | unblockable);
}

std::uint64_t pending_for(const ThreadSignals* thread) {
    return process_pending | (thread == nullptr ? 0 : thread->pending);
}

/// Removes the lowest signal of the set, which must be pending.
siginfo_t take(ThreadSignals* thread, std::uint64_t set) {
    ensure((set & pending_for(thread)) != 0, "only a pending signal is taken");
    const int number = std::countr_zero(set & pending_for(thread)) + 1;
    const bool own = thread != nullptr && (thread->pending & bit(number)) != 0;
    (own ? thread->pending : process_pending) &= ~bit(number);
    return origins.at(static_cast<std::size_t>(number));
}

/// Without a thread, the signal is for the process.
long send_signal(int number, ThreadSignals* thread, int code = SI_USER, int sender = process_id) {
    if (number <= 0 || number >= NSIG) {
        return number == 0 ? 0 : -EINVAL;
    }
    if (const ThreadSignals* target = thread != nullptr ? thread : signals_of(process_id);
        is_ignored(number) && (target == nullptr || (target->blocked & bit(number)) == 0)) {
        return 0;
    }
    std::uint64_t& pending = thread != nullptr ? thread->pending : process_pending;
    if (number >= first_real_time_signal && (pending & bit(number)) != 0) {
        unsupported("to queue a real-time signal");
    }
    pending |= bit(number);
    siginfo_t& origin = origins.at(static_cast<std::size_t>(number));
    origin.si_signo = number;
    origin.si_code = code;
    origin.si_pid = sender;
    origin.si_uid = user_id;
    for (Description* source : signal_sources) {
        ++source->arrivals;
    }
    return 0;
}

/// A signalfd. Of the signals for single threads, it reports those of its creator.
class SignalSource final : public Description {
  public:
    explicit SignalSource(int creation_flags) : Description(O_RDWR | creation_flags) {
        signal_sources.insert(this);
    }

    ~SignalSource() override { signal_sources.erase(this); }

    long read(std::span<char> into) override {
        signalfd_siginfo record{};
        if (into.size() < sizeof(record) || !await(POLLIN)) {
            return into.size() < sizeof(record) ? -EINVAL : -EAGAIN;
        }
        std::size_t at = 0;
        for (; at + sizeof(record) <= into.size() && events() != 0; at += sizeof(record)) {
            const siginfo_t info = take(signals_of(creator_), set);
            record.ssi_signo = static_cast<std::uint32_t>(info.si_signo);
            record.ssi_code = info.si_code;
            record.ssi_pid = static_cast<std::uint32_t>(info.si_pid);
            record.ssi_uid = info.si_uid;
            std::memcpy(&into[at], &record, sizeof(record));
        }
        return static_cast<long>(at);
    }

    [[nodiscard]] unsigned events() const override {
        return (pending_for(signals_of(creator_)) & set) != 0 ? POLLIN : 0U;
    }

    std::uint64_t set = 0;

  private:
    int creator_ = thread_id();
};

long open_signal_source(int descriptor, const std::uint64_t* set, long /*size*/, int flags) {
    const long number =
        descriptor >= 0 ? descriptor : install(std::make_shared<SignalSource>(flags), flags);
    return with<SignalSource>(static_cast<int>(number), [&](SignalSource& source) {
        source.set = *set & ~unblockable;
        return number;
    });
}

long await_signal(const std::uint64_t* set, siginfo_t* into, const timespec* timeout) {
    ThreadSignals& self = thread_signals();
    const std::uint64_t wanted = self.awaited = *set & ~unblockable;
    const bool arrived =
        wait_until([&] { return (pending_for(&self) & wanted) != 0; }, deadline_after(timeout));
    self.awaited = 0;
    if (!arrived) {
        return -EAGAIN;
    }
    const siginfo_t info = take(&self, wanted);
    if (into != nullptr) {
        *into = info;
    }
    return info.si_signo;
}

/// Returns the flags of the first handler that ran, which decide about an interrupted call.
std::optional<std::uint64_t> deliver(ThreadSignals& self) {
    std::optional<std::uint64_t> first_flags;
    while (const std::uint64_t set = deliverable(self)) {
        siginfo_t info = take(&self, set);
        const int number = info.si_signo;
        Action& stored = actions.at(static_cast<std::size_t>(number));
        const Action action = stored;
        if (is_ignored(number)) {
            continue;
        }
        if (action.handler == nullptr) {
            die_of_signal(number);
        }
        first_flags = first_flags.value_or(action.flags);
        stored.handler = (action.flags & SA_RESETHAND) != 0 ? nullptr : stored.handler;
        const std::uint64_t afterwards = std::exchange(self.saved, {}).value_or(self.blocked);
        self.blocked |= action.mask | ((action.flags & SA_NODEFER) != 0 ? 0 : bit(number));
        ucontext_t context{};
        run_as_program([&] { action.handler(number, &info, &context); });
        self.blocked = afterwards;
    }
    return first_flags;
}

long change_action(unsigned number, const Action* action, Action* previous) {
    if (number == 0 || number >= NSIG ||
        (action != nullptr && (number == SIGKILL || number == SIGSTOP))) {
        return -EINVAL;
    }
    const Action before =
        std::exchange(actions.at(number), action != nullptr ? *action : actions.at(number));
    if (const auto signal = static_cast<int>(number); action != nullptr && is_ignored(signal)) {
        process_pending &= ~bit(signal);
        thread_signals().pending &= ~bit(signal);
    }
    if (previous != nullptr) {
        *previous = before;
    }
    return 0;
}

long change_mask(int how, const std::uint64_t* mask, std::uint64_t* previous) {
    const std::uint64_t before = thread_signals().blocked;
    if (mask != nullptr) {
        thread_signals().blocked = how == SIG_BLOCK     ? before | *mask
                                   : how == SIG_UNBLOCK ? before & ~*mask
                                                        : *mask;
    }
    if (previous != nullptr) {
        *previous = before;
    }
    return 0;
}

}  // namespace

bool is_signaled(const ThreadSignals& thread) {
    return deliverable(thread) != 0;
}

void receive_signal(int number) {
    send_signal(number, nullptr, SI_USER, 1);
}

void begin_call(long number, const Arguments& arguments) {
    // The last argument of pselect6 points to the address of its mask.
    const long mask = number == SYS_rt_sigsuspend                               ? arguments[0]
                      : number == SYS_ppoll                                     ? arguments[3]
                      : number == SYS_epoll_pwait || number == SYS_epoll_pwait2 ? arguments[4]
                      : number == SYS_pselect6 && arguments[5] != 0
                          ? *word_cast<long*>(arguments[5])
                          : 0;
    if (ThreadSignals& self = thread_signals(); mask != 0) {
        self.saved = std::exchange(self.blocked, *word_cast<std::uint64_t*>(mask));
    }
}

bool finish_call(long number, long& result) {
    // SA_RESTART applies neither to these, nor to a call with a timeout.
    static constexpr auto never_repeated = std::to_array<long>({SYS_poll,
                                                                SYS_ppoll,
                                                                SYS_select,
                                                                SYS_pselect6,
                                                                SYS_epoll_wait,
                                                                SYS_epoll_pwait,
                                                                SYS_epoll_pwait2,
                                                                SYS_pause,
                                                                SYS_rt_sigsuspend,
                                                                SYS_rt_sigtimedwait});
    ThreadSignals& self = thread_signals();
    const auto restore_mask = [&self] {
        self.blocked = std::exchange(self.saved, {}).value_or(self.blocked);
    };
    const std::optional<Nanos> deadline = std::exchange(self.interrupted, {});
    // A call that has moved some bytes returns their number.
    if (!deadline || result > 0) {
        restore_mask();
        deliver(self);
        return true;
    }
    const std::optional<std::uint64_t> flags = deliver(self);
    restore_mask();
    result = -EINTR;
    return flags && ((*flags & SA_RESTART) == 0 || *deadline != never ||
                     std::ranges::count(never_repeated, number) > 0);
}

long broken_pipe() {
    send_signal(SIGPIPE, &thread_signals());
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
        return process == process_id || process == 0 ? send_signal(number, nullptr) : -ESRCH;
    });
    on(SYS_tgkill, [](int /*process*/, int thread, int number) -> long {
        if (thread != thread_id() && number == first_real_time_signal) {
            unsupported("to cancel another thread");
        }
        ThreadSignals* target = signals_of(thread);
        return target == nullptr ? -ESRCH : send_signal(number, target, SI_TKILL);
    });
    on(SYS_sigaltstack, [](const stack_t* /*stack*/, stack_t* previous) {
        if (previous != nullptr) {
            *previous = {nullptr, SS_DISABLE, 0};
        }
        return 0L;
    });
    on(SYS_rt_sigtimedwait, await_signal);
    on(SYS_rt_sigpending, [](std::uint64_t* into) {
        *into = pending_for(&thread_signals()) & thread_signals().blocked;
        return 0L;
    });
    for (const long number : {SYS_pause, SYS_rt_sigsuspend}) {
        on(number, []() -> long {
            sleep_until(never);
            return -EINTR;
        });
    }
    on(SYS_signalfd4, open_signal_source);
}

}  // namespace squall::emulator
