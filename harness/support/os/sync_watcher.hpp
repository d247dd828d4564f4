// Reports chosen system calls of child processes and their descendants, through a seccomp filter.
// FUSE does not pass sync and syncfs on, and a preloaded library does not see raw system calls. The
// calls then proceed, unless a signal interrupts one before the watcher has received it.
#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <linux/filter.h>
#include <thread>
#include <vector>

#include "harness/support/os/descriptor.hpp"

namespace squall::harness::os {

class SyncWatcher {
  public:
    /// `on_call` runs in a thread of this object while the caller waits, and must not throw. A call
    /// whose sixth argument is `exempt` is not reported, unless that is 0. Throws Failure.
    SyncWatcher(const std::vector<long>& calls,
                std::uint32_t exempt,
                std::function<void()> on_call);
    ~SyncWatcher();
    SyncWatcher(const SyncWatcher&) = delete;
    SyncWatcher& operator=(const SyncWatcher&) = delete;

    /// Installs the filter in a child between fork and exec. Without CAP_SYS_ADMIN, the child loses
    /// the ability to gain privileges.
    void attach() const;

    /// Whether the kernel refused a filter, so that calls went unreported.
    [[nodiscard]] bool blind() const { return blind_; }

  private:
    void watch();
    [[nodiscard]] bool accept(std::vector<Descriptor>& listeners);

    std::vector<sock_filter> filter_;
    std::function<void()> on_call_;
    Descriptor sender_;  ///< Children send their listeners through it.
    Descriptor receiver_;
    std::atomic<bool> blind_ = false;
    std::jthread thread_;
};

}  // namespace squall::harness::os
