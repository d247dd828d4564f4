// Threads, time and chance. The program's threads are fibers of one kernel thread, so only one runs
// at a time, and the node's generator chooses which. A step ends when none can run.
//
// Invariant: the schedule depends only on the input of the node.
#pragma once

#include <ctime>
#include <functional>
#include <span>
#include <utility>

#include <pthread.h>

#include "hosts/emulator/channel.hpp"
#include "hosts/emulator/signals.hpp"

namespace squall::emulator {

inline constexpr int process_id = 1000;
inline constexpr int user_id = 65534;  ///< Also the group; every system knows it as "nobody".

/// Makes the caller the first fiber.
void start_scheduler();

/// Takes the seed of the incarnation, and the time of its first step.
void seed_scheduler(Nanos time);

[[nodiscard]] Nanos now();

/// As `now`, but a moment passes, so that no two readings are equal.
[[nodiscard]] Nanos read_clock();

/// Returns the difference between that clock and the monotonic one.
[[nodiscard]] Nanos clock_offset(clockid_t clock);

[[nodiscard]] Nanos to_nanos(const timespec& time);
[[nodiscard]] timespec to_timespec(Nanos time);

/// A null or negative timeout never ends.
[[nodiscard]] Nanos deadline_after(const timespec* timeout);
[[nodiscard]] Nanos deadline_after_ms(int timeout);

void fill_random(std::span<char> bytes);

/// Suspends the calling thread until the condition holds or the deadline passes, and returns the
/// condition. Other threads evaluate it, so it must have no effects. If a signal ends the wait, the
/// call should return as after a timeout; `finish_call` corrects its result.
bool wait_until(const std::function<bool()>& condition, Nanos deadline = never);
void sleep_until(Nanos deadline);

/// As `wait_until`, but signals stay pending.
void wait_uninterrupted(const std::function<bool()>& condition, Nanos deadline = never);

/// Another thread may run, and a stalled one may sleep.
void scheduling_point();

/// Counts the scheduling points, which shows whether the program spins without any.
[[nodiscard]] std::uint64_t points_passed();

/// Until `one_in` is 0, so many scheduling points have one sleep of up to `longest`.
void set_stall(std::uint64_t one_in, Nanos longest);

using Alarm = std::pair<Nanos, std::uint64_t>;

/// Alarms of equal times keep their order. The action must not wait.
Alarm set_alarm(Nanos time, std::function<void()> action);
void cancel_alarm(Alarm alarm);

/// Tells the inspection of a node which mutex the calling thread is locking, or that it is done.
void set_awaited_mutex(const pthread_mutex_t* mutex);

[[nodiscard]] int thread_id();

[[nodiscard]] ThreadSignals& thread_signals();

/// Returns null if there is no such thread.
[[nodiscard]] ThreadSignals* signals_of(int thread);

}  // namespace squall::emulator
