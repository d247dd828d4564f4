// Keeps a thread and a process that take turns on one processor. The kernel prefers to wake each of
// them on an idle processor, which costs more than a short turn does.
#pragma once

#include <chrono>
#include <sched.h>
#include <set>
#include <sys/types.h>

namespace squall::harness::os {

/// It only affects speed, so it ignores every failure. Use it from one thread, which must start no
/// other threads or processes meanwhile: they would inherit its single processor.
class SharedProcessor {
  public:
    SharedProcessor();
    /// Frees the calling thread. The partner stays where it is.
    ~SharedProcessor();
    SharedProcessor(const SharedProcessor&) = delete;
    SharedProcessor& operator=(const SharedProcessor&) = delete;

    /// A partner that starts meanwhile inherits the processor, as it should.
    void add(pid_t partner) { partners_.insert(partner); }

    void remove(pid_t partner) { partners_.erase(partner); }

    /// Call it before each wait for the partner. Now and then, the thread is free for one wait, so
    /// that the kernel can move it to an idle processor. The partner then follows it.
    void take_turn(std::chrono::steady_clock::time_point now);

  private:
    void release();

    std::set<pid_t> partners_;
    cpu_set_t allowed_{};
    bool usable_;
    bool bound_ = false;
    std::chrono::steady_clock::time_point bound_until_;
};

}  // namespace squall::harness::os
