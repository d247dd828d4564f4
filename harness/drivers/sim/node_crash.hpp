// A node that fails an assertion of its own code: a real one aborts, a simulated one lives in our
// process and must not take it along. While a guard lives, failed assertions of the calling thread
// throw NodeCrash; whoever holds the guard gives up the node, whose state is worth nothing then.
#pragma once

#include <atomic>
#include <cstdint>
#include <string>

#include "raft/assert.hpp"

namespace squall::harness::sim {

/// No std::exception, lest anybody takes it for an error that can be handled.
struct NodeCrash {
    std::string last_words;  ///< What a real node would have printed.
};

class NodeCrashGuard {
  public:
    NodeCrashGuard() {
        raft::assertion_handler = &crash;
        current_call.store(++calls, std::memory_order_relaxed);
    }

    ~NodeCrashGuard() {
        raft::assertion_handler = before_;
        current_call.store(0, std::memory_order_relaxed);
    }

    NodeCrashGuard(const NodeCrashGuard&) = delete;
    NodeCrashGuard& operator=(const NodeCrashGuard&) = delete;

    /// Numbers the guards of this thread; 0 outside them. A signal handler may read it to detect a
    /// node that loops.
    static inline constinit thread_local std::atomic<std::uint64_t> current_call = 0;

  private:
    static inline constinit thread_local std::uint64_t calls = 0;

    [[noreturn]] static void crash(const char* expression,
                                   const char* file,
                                   int line,
                                   const char* function);

    raft::AssertionHandler before_ = raft::assertion_handler;
};

}  // namespace squall::harness::sim
