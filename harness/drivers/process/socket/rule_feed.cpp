#include "harness/drivers/process/socket/rule_feed.hpp"

#include <chrono>
#include <condition_variable>
#include <exception>
#include <filesystem>
#include <memory>
#include <utility>

#include <fmt/format.h>
#include <pthread.h>

#include "harness/systems/messages/neutral_message.hpp"

namespace squall::harness::process {

void RuleFeed::push(NodeObserver::Happened event, std::size_t payload_bytes) {
    constexpr std::size_t queued_bytes_max = std::size_t{128} << 20U;
    if (overflowed_) {
        return;
    }
    queued_bytes_ += sizeof(NodeObserver::Event) + sizeof(NodeObserver::InTransit) + payload_bytes;
    overflowed_ = queued_bytes_ > queued_bytes_max;
    if (overflowed_) {
        event = NodeObserver::Suspended{"enough CPU time to follow the messages"};
    }
    suspended_ = suspended_ || std::holds_alternative<NodeObserver::Suspended>(event);
    queue_.push_back({std::chrono::steady_clock::now().time_since_epoch(), std::move(event)});
}

void RuleFeed::add(NodeObserver::Happened event) {
    const std::scoped_lock lock(mutex_);
    push(std::move(event));
}

RuleFeed::Peer RuleFeed::peer(ServerId server) {
    const std::scoped_lock lock(mutex_);
    return {server, starts_[node_of(server)]};
}

bool RuleFeed::is_current(Peer peer) {
    // A stray machine outlives the processes of its node, and must keep its connections.
    return suspended_ || peer.start == starts_[node_of(peer.server)];
}

LinkQueue::OnEnd RuleFeed::sent(Peer from, Peer to, std::string_view payload) {
    const auto transit = std::make_shared<NodeObserver::InTransit>();
    NodeObserver::Sent event{from.server, to.server, std::string(payload), transit};
    const auto envelope = gated_ ? raft::decode(payload, from.server, to.server) : std::nullopt;
    const auto gated =
        envelope ? sim::gate_message(*envelope) : RollbackGate::Message{from.server, to.server};
    {
        const std::scoped_lock lock(mutex_);
        if (!is_current(from) || !gate_.lets_out(gated) || !gate_.lets_in(gated)) {
            return {};
        }
        push(std::move(event), payload.size());
    }
    return [this, to, transit](Fate fate) {
        const std::scoped_lock lock(mutex_);
        push(NodeObserver::Ended{transit,
                                 fate == Fate::arrived && !is_current(to) ? Fate::nobody : fate});
    };
}

std::vector<checker::Check> RuleFeed::findings() const {
    const std::scoped_lock lock(mutex_);
    return findings_;
}

void RuleFeed::starting(ServerId server, const std::string& trace_directory) {
    std::string& file = trace_files_[node_of(server)];
    std::error_code ignored;
    const bool traced = std::filesystem::exists(file, ignored);
    // A node takes the first unused number.
    std::uint64_t number = 0;
    do {
        file = fmt::format("{}/trace-{}.jsonl", trace_directory, ++number);
    } while (std::filesystem::exists(file, ignored));
    const std::scoped_lock lock(mutex_);
    ++starts_[node_of(server)];
    push(NodeObserver::Started{server, file, traced});
}

void RuleFeed::begin(Time origin) {
    thread_ = std::jthread([this, origin](const std::stop_token& stop) {
        ::pthread_setname_np(::pthread_self(), "rules");
        try {
            run(stop, origin);
        } catch (const std::exception& error) {
            problem_ = error.what();
        }
    });
}

void RuleFeed::run(const std::stop_token& stop, Time origin) {
    constexpr auto interval = std::chrono::milliseconds(25);
    std::condition_variable_any wake;
    std::vector<NodeObserver::Event> events;
    for (bool last = false; !last;) {
        std::unique_lock lock(mutex_);
        last = wake.wait_for(lock, stop, interval, [&stop] { return stop.stop_requested(); });
        events.swap(queue_);
        queued_bytes_ = 0;
        lock.unlock();
        observer_.observe(events, origin);
        events.clear();
        if (!observer_.rules().holds()) {
            std::vector<checker::Check> checks = observer_.rules().checks();
            lock.lock();
            findings_.swap(checks);
        }
    }
}

std::vector<NodeMessage> RuleFeed::conclude(RunRecord& record) {
    if (!thread_.joinable()) {
        return {};
    }
    thread_.request_stop();
    thread_.join();
    if (!problem_.empty() && record.void_reason.empty()) {
        record.void_reason = "the messages could not be checked: " + problem_;
    }
    checker::rules::merge_checks(record.trace_checks, observer_.rules().checks());
    record.rules = observer_.rules().statuses();
    return observer_.take_messages();
}

}  // namespace squall::harness::process
