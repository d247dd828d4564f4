#include "hosts/emulator/scheduler.hpp"

#include <algorithm>
#include <cstring>
#include <linux/futex.h>
#include <map>
#include <memory>
#include <sched.h>
#include <sys/auxv.h>
#include <vector>

#include <asm/hwcap2.h>
#include <asm/prctl.h>
#include <pthread.h>

#include "history/random.hpp"
#include "hosts/emulator/calls.hpp"
#include "hosts/emulator/copies.hpp"
#include "hosts/emulator/stack.hpp"

extern "C" void squall_switch_stack(void** save, void* load);
extern "C" void squall_enter_thread();

namespace squall::emulator {

namespace {

constexpr Nanos clock_tick = 50;
/// About as long as a real one, so that a thread which spins for a given time yields as often.
constexpr Nanos yield_time = 2 * microsecond;
constexpr Nanos wall_clock_start = 1'700'000'000 * second;
/// Programs take a monotonic time of zero for the distant past.
constexpr Nanos uptime_at_start = 100'000 * second;

/// Computing takes no virtual time, so a program that polls would never let any pass. After this
/// many points, a step is cut short. If that repeats, the program only polls, and gets fewer.
constexpr std::uint64_t step_points_max = 50'000;
constexpr std::uint64_t polling_points_max = 200;
constexpr std::size_t threads_max = 10'000;

struct Fiber {
    int id = 0;
    void* stack = nullptr;
    long thread_pointer = 0;
    int* cleared_at_exit = nullptr;
    ThreadSignals signals{};
    bool interruptible = true;
    Nanos deadline = 0;  ///< It can run from then on, or once its condition holds.
    const std::function<bool()>* condition = nullptr;
    int* futex = nullptr;
    unsigned futex_bits = 0;
    Nanos waits_since = never;               ///< Never: it has not begun, or only yields.
    const pthread_mutex_t* mutex = nullptr;  ///< While it is in pthread_mutex_lock.
};

std::vector<std::unique_ptr<Fiber>> fibers;
std::unique_ptr<Fiber> exited;  ///< The switch away from it still writes to it.
Fiber* running = nullptr;
int latest_id = process_id;
bool writes_segment_base = false;

Nanos clock_time = 0;
std::map<Alarm, std::function<void()>> alarms;
std::uint64_t alarms_set = 0;

// Entropy has its own sequence, so that the schedule does not change what the program draws.
std::uint64_t schedule_state = 0;
std::uint64_t entropy_state = 0;
std::uint64_t switch_one_in = 0;
std::uint64_t stall_one_in = 0;
Nanos stall_longest = 0;
std::uint64_t points = 0;
std::uint64_t points_limit = step_points_max;

std::uint64_t below(std::uint64_t limit) {
    return history::mix(++schedule_state) % limit;
}

/// Set while the threads report their stacks, one after another.
Fiber* inspector = nullptr;

void switch_to(Fiber* next) {
    Fiber* previous = std::exchange(running, next);
    if (next == previous) {
        return;
    }
    if (writes_segment_base) {
        asm volatile("wrfsbase %0" ::"r"(next->thread_pointer) : "memory");
    } else {
        kernel(SYS_arch_prctl, ARCH_SET_FS, next->thread_pointer);
    }
    squall_switch_stack(&previous->stack, next->stack);
}

void report_own_task() {
    const Fiber& self = *running;
    tell_squall(
        "task",
        number_field("id", self.id) +
            number_field("waited_ms", (clock_time - self.waits_since) / millisecond) +
            (self.mutex == nullptr ? "" : number_field("holder", self.mutex->__data.__owner)) +
            text_field("stack", inspected_stack()));
}

/// Only a thread itself can unwind its stack, so each waiting one is resumed for that.
void report_tasks() {
    inspector = running;
    for (const auto& fiber : fibers) {
        if (fiber->waits_since != never) {
            fiber.get() == inspector ? report_own_task() : switch_to(fiber.get());
        }
    }
}

void take_step(Nanos wake, std::uint64_t allowed_points) {
    if (is_inspected()) {
        report_tasks();
    }
    become_copy();
    clock_time = std::max(clock_time, next_step(wake));
    points_limit = points + allowed_points;
}

Fiber* choose_fiber() {
    static std::vector<Fiber*> ready;
    while (true) {
        while (!alarms.empty() && alarms.begin()->first.first <= clock_time) {
            alarms.extract(alarms.begin()).mapped()();
        }
        Nanos wake = alarms.empty() ? never : alarms.begin()->first.first;
        ready.clear();
        for (const auto& fiber : fibers) {
            if (fiber->deadline <= clock_time || (*fiber->condition)() ||
                (fiber->interruptible && is_signaled(fiber->signals))) {
                ready.push_back(fiber.get());
            }
            wake = std::min(wake, fiber->deadline);
        }
        if (!ready.empty()) {
            return ready[below(ready.size())];
        }
        ensure(wake > clock_time, "a step ends before its next deadline");
        take_step(wake, step_points_max);
    }
}

void schedule() {
    switch_to(choose_fiber());
    if (inspector != nullptr) {
        report_own_task();
        switch_to(inspector);
    }
}

long wake_futex(const int* word, int limit, unsigned bits) {
    long woken = 0;
    const std::size_t first = below(fibers.size());
    for (std::size_t i = 0; i < fibers.size() && woken < limit; ++i) {
        Fiber& fiber = *fibers[(first + i) % fibers.size()];
        if (fiber.futex == word && (fiber.futex_bits & bits) != 0) {
            fiber.futex = nullptr;
            ++woken;
        }
    }
    return woken;
}

long futex(
    int* word, int operation, int value, const timespec* time, int* /*other*/, unsigned bits) {
    const int command = operation & FUTEX_CMD_MASK;
    if (command == FUTEX_WAKE || command == FUTEX_WAKE_BITSET) {
        return wake_futex(word, value, command == FUTEX_WAKE ? ~0U : bits);
    }
    if (command != FUTEX_WAIT && command != FUTEX_WAIT_BITSET) {
        unsupported("with the operation " + std::to_string(command));
    }
    if (*word != value) {
        return -EAGAIN;
    }
    const Nanos offset =
        (operation & FUTEX_CLOCK_REALTIME) != 0 ? wall_clock_start : uptime_at_start;
    const Nanos deadline =
        command == FUTEX_WAIT || time == nullptr ? deadline_after(time) : to_nanos(*time) - offset;
    Fiber* self = running;
    self->futex = word;
    self->futex_bits = command == FUTEX_WAIT ? ~0U : bits;
    const bool woken = wait_until([self] { return self->futex == nullptr; }, deadline);
    self->futex = nullptr;
    return woken ? 0 : -ETIMEDOUT;
}

/// The new thread begins with the registers of its creator, which squall_enter_thread pops.
long clone_thread(long flags, greg_t* stack, int* parent_id, int* child_id, long thread_pointer) {
    constexpr long thread_flags = CLONE_VM | CLONE_FS | CLONE_FILES | CLONE_SIGHAND | CLONE_THREAD |
                                  CLONE_SYSVSEM | CLONE_SETTLS | CLONE_PARENT_SETTID |
                                  CLONE_CHILD_CLEARTID;
    const greg_t* registers = trapped_registers();
    if (flags != thread_flags || registers == nullptr) {
        unsupported((flags & CLONE_THREAD) == 0 ? "to start a child process"
                                                : "for a thread that is not the C library's");
    }
    if (fibers.size() >= threads_max) {
        unsupported("for more than 10000 threads");
    }
    constexpr std::size_t inherited = REG_RDX + 1;
    constexpr std::size_t saved_by_switch = 6;
    *--stack = registers[REG_RIP];
    stack -= inherited;
    std::memcpy(stack, registers, inherited * sizeof(greg_t));
    *--stack = word_cast<greg_t>(&squall_enter_thread);
    fibers.push_back(
        std::make_unique<Fiber>(Fiber{.id = ++latest_id,
                                      .stack = stack - saved_by_switch,
                                      .thread_pointer = thread_pointer,
                                      .cleared_at_exit = child_id,
                                      .signals = {.blocked = running->signals.blocked}}));
    return *parent_id = latest_id;
}

long exit_thread(int code) {
    if (fibers.size() == 1) {
        return emulate(SYS_exit_group, {code});
    }
    *running->cleared_at_exit = 0;
    wake_futex(running->cleared_at_exit, INT32_MAX, ~0U);
    const auto found = std::ranges::find(fibers, running, &std::unique_ptr<Fiber>::get);
    exited = std::move(*found);
    fibers.erase(found);
    schedule();
    return 0;
}

/// glibc keeps the real id of the first thread in its control block, and copies it into mutexes,
/// which may lie in mapped files.
int* replace_first_thread_id() {
    constexpr std::size_t searched_words = 256;
    const std::span block(word_cast<int*>(pthread_self()), searched_words);
    const long real_id = kernel(SYS_gettid);
    // The field is aligned like a pointer. The words in between are the upper halves of pointers,
    // which equal the valid id 32767.
    std::size_t at = 0;
    while (at < block.size() && block[at] != real_id) {
        at += 2;
    }
    ensure(at < block.size(), "the C library is glibc");
    block[at] = process_id;
    return &block[at];
}

}  // namespace

void seed_scheduler(Nanos time) {
    constexpr std::array<std::uint64_t, 4> switch_rates{1, 4, 32, 1000};
    clock_time = std::max(clock_time, time);
    schedule_state = history::mix(incarnation().seed);
    entropy_state = history::mix(schedule_state);
    switch_one_in = switch_rates.at(below(switch_rates.size()));
}

void start_scheduler() {
    writes_segment_base = (getauxval(AT_HWCAP2) & HWCAP2_FSGSBASE) != 0;
    fibers.push_back(
        std::make_unique<Fiber>(Fiber{.id = process_id,
                                      .thread_pointer = word_cast<long>(pthread_self()),
                                      .cleared_at_exit = replace_first_thread_id()}));
    running = fibers.front().get();
}

Nanos now() {
    return clock_time;
}

Nanos read_clock() {
    return clock_time += clock_tick;
}

Nanos clock_offset(clockid_t clock) {
    const bool wall =
        clock == CLOCK_REALTIME || clock == CLOCK_REALTIME_COARSE || clock == CLOCK_TAI;
    return wall ? wall_clock_start : uptime_at_start;
}

Nanos to_nanos(const timespec& time) {
    // Some programs wait for ever with the largest timeout, whose sum must not overflow.
    constexpr Nanos seconds_max = never / second / 2;
    return std::clamp<Nanos>(time.tv_sec, 0, seconds_max) * second + time.tv_nsec;
}

timespec to_timespec(Nanos time) {
    return {time / second, time % second};
}

Nanos deadline_after(const timespec* timeout) {
    return timeout == nullptr ? never : clock_time + to_nanos(*timeout);
}

Nanos deadline_after_ms(int timeout) {
    return timeout < 0 ? never : clock_time + timeout * millisecond;
}

void fill_random(std::span<char> bytes) {
    become_copy_for_entropy();
    for (std::size_t at = 0; at < bytes.size(); at += sizeof(std::uint64_t)) {
        const std::uint64_t bits = history::mix(++entropy_state);
        std::memcpy(&bytes[at], &bits, std::min(sizeof(bits), bytes.size() - at));
    }
}

bool wait_until(const std::function<bool()>& condition, Nanos deadline) {
    if (condition()) {
        return true;
    }
    if (deadline <= clock_time) {
        return false;
    }
    Fiber* self = running;
    self->condition = &condition;
    self->deadline = deadline;
    self->waits_since = clock_time;
    schedule();
    self->waits_since = never;
    self->deadline = 0;
    const bool holds = condition();
    if (!holds && deadline > clock_time) {
        self->signals.interrupted = deadline;
    }
    return holds;
}

void wait_uninterrupted(const std::function<bool()>& condition, Nanos deadline) {
    running->interruptible = false;
    wait_until(condition, deadline);
    running->interruptible = true;
}

void sleep_until(Nanos deadline) {
    wait_until([] { return false; }, deadline);
}

void scheduling_point() {
    if (++points >= points_limit) {
        take_step(clock_time + millisecond, polling_points_max);
        schedule();
    } else if (stall_one_in != 0 && !may_hand_over() && below(stall_one_in) == 0) {
        // Short sleeps reorder threads, and long ones let timeouts expire. A wrapper script is
        // exempt, because it could not start its program after a sleep.
        constexpr std::uint64_t scales = 8;
        const std::uint64_t longest = below(static_cast<std::uint64_t>(stall_longest) + 1);
        wait_uninterrupted([] { return false; },
                           clock_time + static_cast<Nanos>(longest >> below(scales)));
    } else if (fibers.size() > 1 && below(switch_one_in) == 0) {
        schedule();
    }
}

std::uint64_t points_passed() {
    return points;
}

void set_stall(std::uint64_t one_in, Nanos longest) {
    stall_one_in = one_in;
    stall_longest = longest;
}

Alarm set_alarm(Nanos time, std::function<void()> action) {
    return alarms.emplace(Alarm(time, ++alarms_set), std::move(action)).first->first;
}

void cancel_alarm(Alarm alarm) {
    alarms.erase(alarm);
}

void set_awaited_mutex(const pthread_mutex_t* mutex) {
    running->mutex = mutex;
}

int thread_id() {
    return running->id;
}

ThreadSignals& thread_signals() {
    return running->signals;
}

ThreadSignals* signals_of(int thread) {
    const auto found = std::ranges::find(fibers, thread, &Fiber::id);
    return found == fibers.end() ? nullptr : &(*found)->signals;
}

void add_thread_calls() {
    on(SYS_futex, futex);
    on(SYS_clone, clone_thread);
    on(SYS_exit, exit_thread);
    on(SYS_gettid, []() -> long { return running->id; });
    on(SYS_sched_yield, [] {
        clock_time += yield_time;
        schedule();
        return 0L;
    });
    // The C library falls back to clone. The others concern the kernel's own threads.
    always_return<-ENOSYS>({SYS_clone3});
    always_return<0>({SYS_rseq, SYS_set_robust_list});
}

}  // namespace squall::emulator
