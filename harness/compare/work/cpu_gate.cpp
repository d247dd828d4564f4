#include "harness/compare/work/cpu_gate.hpp"

#include <algorithm>
#include <array>
#include <fstream>
#include <sched.h>
#include <sstream>
#include <string>

namespace squall::harness::compare::work {

namespace {

constexpr auto load_window = std::chrono::milliseconds(1500);
/// Starting a cluster takes the most CPU, so starts are spread out.
constexpr auto between_starts = std::chrono::milliseconds(300);

cpu_set_t own_cpus() {
    cpu_set_t cpus;
    CPU_ZERO(&cpus);
    ::sched_getaffinity(0, sizeof(cpus), &cpus);
    return cpus;
}

}  // namespace

unsigned next_cluster_limit(unsigned limit, unsigned running, double busy, unsigned most) {
    constexpr double room_below = 0.65;
    constexpr double overloaded_above = 0.9;
    if (busy > overloaded_above) {
        return std::max(1U, std::min(limit, running - std::min(running, 1U)));
    }
    const bool full = running >= limit;
    return busy < room_below && full ? std::min(most, limit + std::max(1U, limit / 4)) : limit;
}

unsigned usable_cpus() {
    const cpu_set_t cpus = own_cpus();
    return static_cast<unsigned>(std::max(1, CPU_COUNT(&cpus)));
}

CpuGate::CpuGate(unsigned most) : most_(most), limit_(std::min(most, usable_cpus())) {}

bool CpuGate::enter(std::uint64_t number,
                    Clock::time_point until,
                    const std::atomic<int>& stop_requests) {
    std::unique_lock lock(mutex_);
    while (number != 0) {
        if (stop_requests > 0 || Clock::now() >= until) {
            return false;
        }
        measure();
        const bool room = running_ < limit_ && Clock::now() - entered_ >= between_starts;
        if (number == next_ && (running_ == 0 || room)) {
            break;
        }
        changed_.wait_for(lock, between_starts / 3);
    }
    ++running_;
    ++next_;
    entered_ = Clock::now();
    return true;
}

void CpuGate::leave() {
    const std::scoped_lock lock(mutex_);
    --running_;
    changed_.notify_all();
}

CpuGate::Ticks CpuGate::read_ticks() {
    const cpu_set_t cpus = own_cpus();
    Ticks ticks;
    std::ifstream file("/proc/stat");
    for (std::string line; std::getline(file, line) && line.starts_with("cpu");) {
        std::istringstream fields(line.substr(3));
        std::size_t cpu = 0;
        if (line[3] == ' ' || !(fields >> cpu) || cpu >= CPU_SETSIZE ||
            CPU_ISSET(cpu, &cpus) == 0) {
            continue;
        }
        // The columns are user, nice, system, idle, iowait, irq, softirq and steal.
        std::array<double, 8> columns{};
        for (double& column : columns) {
            fields >> column;
            ticks.all += column;
        }
        ticks.idle += columns[3] + columns[4];
    }
    return ticks;
}

void CpuGate::measure() {
    if (Clock::now() - measured_ < load_window) {
        return;
    }
    const Ticks now = read_ticks();
    if (now.all > ticks_.all) {
        const double busy = 1 - (now.idle - ticks_.idle) / (now.all - ticks_.all);
        limit_ = next_cluster_limit(limit_, running_, busy, most_);
    }
    ticks_ = now;
    measured_ = Clock::now();
}

}  // namespace squall::harness::compare::work
