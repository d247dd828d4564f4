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

    /// `name` is a literal.
    Worker(const char* name, Work work) : name_(name), work_(std::move(work)) {}

    ~Worker() { stop(); }

    Worker(const Worker&) = delete;
    Worker& operator=(const Worker&) = delete;

    /// Never blocks; the first call starts the thread. Calls of `submit` and `stop` must not
    /// overlap.
    void submit(std::vector<Job> jobs) {
        if (!thread_.joinable()) {
            thread_ = std::thread([this] { run(); });
        }
        {
            const std::scoped_lock lock(mutex_);
            queue_.insert(queue_.end(),
                          std::make_move_iterator(jobs.begin()),
                          std::make_move_iterator(jobs.end()));
        }
        changed_.notify_one();
    }

    /// Waits for the queued jobs, then joins.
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
    void run() {
        ::pthread_setname_np(::pthread_self(), name_);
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

    const char* name_;
    Work work_;
    std::mutex mutex_;
    std::condition_variable changed_;
    std::vector<Job> queue_;
    bool stopping_ = false;
    std::thread thread_;
};

}  // namespace squall::raft::runtime
