// A thread that takes all queued jobs at once, in their order. The submitter bounds the queue.
#pragma once

#include <condition_variable>
#include <functional>
#include <iterator>
#include <mutex>
#include <thread>
#include <utility>
#include <vector>

#include <pthread.h>

namespace squall::raft::runtime {

template <typename Job>
class Worker {
  public:
    /// Must not throw. False ends the thread, and later jobs are never done.
    using Work = std::function<bool(std::vector<Job>)>;

    /// Starts the thread. `name` is a literal.
    Worker(const char* name, Work work)
        : work_(std::move(work)), thread_([this, name] { run(name); }) {}

    ~Worker() { stop(); }

    Worker(const Worker&) = delete;
    Worker& operator=(const Worker&) = delete;

    /// Never blocks.
    void submit(std::vector<Job> jobs) {
        {
            const std::scoped_lock lock(mutex_);
            queue_.insert(queue_.end(),
                          std::make_move_iterator(jobs.begin()),
                          std::make_move_iterator(jobs.end()));
        }
        changed_.notify_one();
    }

    /// Waits for the queued jobs, then joins. One thread calls it at a time.
    void stop() {
        {
            const std::scoped_lock lock(mutex_);
            stopping_ = true;
        }
        changed_.notify_one();
        if (thread_.joinable()) {
            thread_.join();
        }
    }

  private:
    void run(const char* name) {
        ::pthread_setname_np(::pthread_self(), name);
        while (true) {
            std::unique_lock lock(mutex_);
            changed_.wait(lock, [this] { return stopping_ || !queue_.empty(); });
            std::vector<Job> jobs = std::exchange(queue_, {});
            lock.unlock();
            if (jobs.empty() || !work_(std::move(jobs))) {
                return;
            }
        }
    }

    Work work_;
    std::mutex mutex_;
    std::condition_variable changed_;
    std::vector<Job> queue_;
    bool stopping_ = false;
    std::thread thread_;  ///< Last: uses all of the above.
};

}  // namespace squall::raft::runtime
