// The calls that read clocks or sleep. Every clock follows the node's virtual one.
#include <sys/resource.h>
#include <sys/time.h>
#include <sys/times.h>

#include "hosts/emulator/calls.hpp"
#include "hosts/emulator/scheduler.hpp"

namespace squall::emulator {

namespace {

bool counts_processor_time(clockid_t clock) {
    return clock < 0 || clock == CLOCK_PROCESS_CPUTIME_ID || clock == CLOCK_THREAD_CPUTIME_ID;
}

long get_time(clockid_t clock, timespec* time) {
    *time =
        to_timespec(counts_processor_time(clock) ? static_cast<Nanos>(points_passed()) * microsecond
                                                 : read_clock() + clock_offset(clock));
    return 0;
}

long get_time_of_day(timeval* time, struct timezone* zone) {
    const timespec wall = to_timespec(read_clock() + clock_offset(CLOCK_REALTIME));
    if (time != nullptr) {
        *time = {wall.tv_sec, wall.tv_nsec / microsecond};
    }
    if (zone != nullptr) {
        *zone = {};
    }
    return 0;
}

long get_seconds(time_t* into) {
    const time_t seconds = (read_clock() + clock_offset(CLOCK_REALTIME)) / second;
    return into == nullptr ? seconds : *into = seconds;
}

long sleep_on(clockid_t clock, int flags, const timespec* time, timespec* left) {
    if (counts_processor_time(clock)) {
        unsupported("on a clock of processor time");
    }
    require_flags(flags, TIMER_ABSTIME);
    if (time->tv_sec < 0 || time->tv_nsec < 0 || time->tv_nsec >= second) {
        return -EINVAL;
    }
    const Nanos deadline =
        flags != 0 ? to_nanos(*time) - clock_offset(clock) : deadline_after(time);
    sleep_until(deadline);
    if (left != nullptr && flags == 0 && now() < deadline) {
        *left = to_timespec(deadline - now());
    }
    return 0;
}

long set_interval_timer(int /*which*/, const itimerval* value, itimerval* previous) {
    if (value != nullptr && timerisset(&value->it_value)) {
        unsupported("for a timer signal");
    }
    if (previous != nullptr) {
        *previous = {};
    }
    return 0;
}

}  // namespace

void add_time_calls() {
    on(SYS_clock_gettime, get_time);
    on(SYS_gettimeofday, get_time_of_day);
    on(SYS_time, get_seconds);
    on(SYS_clock_nanosleep, sleep_on);
    on(SYS_nanosleep, [](const timespec* time, timespec* left) {
        return sleep_on(CLOCK_MONOTONIC, 0, time, left);
    });
    on(SYS_setitimer, set_interval_timer);
    on(SYS_alarm, [](unsigned seconds) {
        const itimerval value{.it_interval = {}, .it_value = {seconds, 0}};
        return set_interval_timer(ITIMER_REAL, &value, nullptr);
    });
    on(SYS_getrusage, [](int /*who*/, rusage* usage) {
        *usage = {};
        return 0L;
    });
    on(SYS_times, [](tms* usage) {
        if (usage != nullptr) {
            *usage = {};
        }
        return now() / (10 * millisecond);
    });
    pass_to_kernel({SYS_clock_getres});
}

}  // namespace squall::emulator
