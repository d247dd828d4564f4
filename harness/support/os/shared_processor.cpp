#include "harness/support/os/shared_processor.hpp"

#include <cstddef>
#include <filesystem>
#include <string>
#include <system_error>
#include <utility>

namespace squall::harness::os {

SharedProcessor::SharedProcessor()
    : usable_(::sched_getaffinity(0, sizeof allowed_, &allowed_) == 0) {}

SharedProcessor::~SharedProcessor() {
    release();
}

void SharedProcessor::release() {
    if (std::exchange(bound_, false)) {
        ::sched_setaffinity(0, sizeof allowed_, &allowed_);
    }
}

void SharedProcessor::take_turn(std::chrono::steady_clock::time_point now) {
    constexpr auto stay = std::chrono::milliseconds(50);
    if (bound_) {
        if (now >= bound_until_) {
            release();
        }
        return;
    }
    const int processor = usable_ ? ::sched_getcpu() : -1;
    cpu_set_t one{};
    CPU_SET(static_cast<std::size_t>(processor), &one);
    usable_ = bound_ = processor >= 0 && ::sched_setaffinity(0, sizeof one, &one) == 0;
    if (!bound_) {
        return;
    }
    bound_until_ = now + stay;
    std::error_code error;
    using Threads = std::filesystem::directory_iterator;
    for (const pid_t partner : partners_) {
        for (Threads thread("/proc/" + std::to_string(partner) + "/task", error);
             !error && thread != Threads();
             thread.increment(error)) {
            ::sched_setaffinity(std::stoi(thread->path().filename()), sizeof one, &one);
        }
    }
}

}  // namespace squall::harness::os
