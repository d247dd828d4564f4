#include "raft/api/keep_alive.hpp"

#include <pthread.h>

#include "raft/api/monotonic_clock.hpp"

namespace squall::raft::api {

KeepAlive::KeepAlive(Transport& transport, const CoreConfig& config)
    : transport_(transport),
      sends_on_any_thread_(transport.guarantees().sends_on_any_thread),
      level_(config.level) {
    set_timing(config);
    thread_ = std::thread([this] { watch(); });
}

KeepAlive::~KeepAlive() {
    {
        const std::scoped_lock lock(mutex_);
        stopping_ = true;
    }
    changed_.notify_one();
    thread_.join();
}

void KeepAlive::set_timing(const CoreConfig& config) {
    // A state machine that hangs must not keep its node in office.
    constexpr int election_timeouts = 10;
    const std::scoped_lock lock(mutex_);

    interval_ = config.heartbeat_interval;
    patience_ = election_timeouts * config.election_timeout_max;
}

void KeepAlive::note(const Envelope& sent) {
    const Message& message = sent.message;
    const auto keep = [&](Message repeated) {
        latest_[sent.to] = {
            sent.from, sent.to, std::move(repeated), sent.disk, sent.from_disk, sent.cluster};
    };
    // A term can have commands before its first heartbeat.
    const bool first = !latest_.contains(sent.to);
    if (std::holds_alternative<Heartbeat>(message) ||
        std::holds_alternative<HeartbeatReply>(message) ||
        (first && std::holds_alternative<AppendReply>(message))) {
        keep(message);
    } else if (first && std::holds_alternative<AppendRequest>(message)) {
        keep(Heartbeat{term_of(message), 0, 0, level_});
    }
}

void KeepAlive::begin_step(Time now) {
    const std::scoped_lock lock(mutex_);
    progress_at_ = now;
}

void KeepAlive::progress() {
    if (!due_.load(std::memory_order_relaxed)) {
        return;
    }
    const std::scoped_lock lock(mutex_);
    due_ = false;
    progress_at_ = monotonic_now() - interval_;
    if (!sends_on_any_thread_) {
        repeat();
    }
}

void KeepAlive::end_step() {
    const std::scoped_lock lock(mutex_);
    progress_at_ = Time::max();
}

void KeepAlive::repeat() {
    for (const auto& [peer, message] : latest_) {
        transport_.send(message);
    }
}

void KeepAlive::watch() {
    ::pthread_setname_np(::pthread_self(), "raft-alive");
    std::unique_lock lock(mutex_);
    while (!changed_.wait_for(lock, interval_, [this] { return stopping_; })) {
        const Duration stalled = monotonic_now() - progress_at_;
        due_ = stalled >= interval_ / 2;
        if (!due_ || !sends_on_any_thread_ || stalled >= patience_) {
            continue;
        }
        try {
            repeat();
        } catch (...) {
            continue;  // The node's own next `send` reports a broken transport.
        }
    }
}

}  // namespace squall::raft::api
