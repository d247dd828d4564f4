#include "harness/drivers/process/link/link_queue.hpp"

#include <algorithm>

#include "nemesis/link_fate.hpp"

namespace squall::harness::process {

namespace {

constexpr std::size_t due_bytes_max = std::size_t{256} << 10U;
constexpr std::size_t waiting_bytes_max = std::size_t{16} << 20U;

void tell_end(const LinkQueue::OnEnd& on_end, Fate fate) {
    if (on_end) {
        on_end(fate);
    }
}

}  // namespace

void LinkQueue::arrive(std::string_view frame,
                       Instant now,
                       const OnEnd& on_end,
                       std::string_view kind) {
    if (!hello_passed_) {
        hello_passed_ = true;
        due_bytes_.append(frame);
        due_sizes_.push_back(frame.size());
        return;
    }
    if (LinkTriggers* triggers = state_.triggers) {
        for (const nemesis::Triggered& fired : triggers->armed.see(
                 now.time_since_epoch(),
                 {.node = state_.link.from, .receiver = state_.link.to, .kind = kind})) {
            triggers->report(fired);
        }
    }
    const std::string_view type = nemesis::type_of_kind(kind);
    if (sender_held() || !held_.empty()) {
        held_bytes_ += frame.size();
        held_.push_back({std::string(frame), std::string(type), on_end});
    } else {
        apply_rule(frame, type, now, on_end);
    }
}

bool LinkQueue::sender_held() const {
    return state_.triggers != nullptr && state_.triggers->armed.holds(state_.link.from);
}

void LinkQueue::apply_rule(std::string_view frame,
                           std::string_view type,
                           Instant now,
                           const OnEnd& on_end) {
    const std::uint64_t ordinal = state_.messages++;
    const std::uint64_t number = next_number_++;
    if (state_.rule.cut) {
        count_lost(state_.counters.cut, 1);
        tell_end(on_end, Fate::cut);
        return;
    }
    nemesis::Fate fate = nemesis::decide_fate(state_.rule, state_.stream, state_.link, ordinal);
    // A full queue would stop the other types too, and look like a flood.
    if (waiting_bytes_ < waiting_bytes_max / 2) {
        state_.filter.apply(type, fate);
    } else if (state_.rule.kbit_per_s > 0) {
        fate.dropped = fate.overflowed = true;
    }
    state_.bottleneck.apply(state_.rule, now.time_since_epoch(), frame.size(), fate);
    if (fate.dropped) {
        count_lost(fate.overflowed ? state_.counters.overflowed : state_.counters.dropped, 1);
        tell_end(on_end, Fate::dropped);
        return;
    }
    state_.counters.queued += fate.was_queued() ? 1U : 0U;
    Instant due = now + fate.queued + fate.delay;
    if (!fate.held_back) {
        due = std::max(due, in_order_until_);
        in_order_until_ = due;
    }
    if (fate.delay.count() > 0) {
        ++state_.counters.delayed;
    }
    if (due <= now && !something_due(now)) {
        deliver(frame, number, false, on_end);
    } else {
        wait(due, {std::string(frame), number, false, on_end});
    }
    if (fate.copy_after) {
        ++state_.counters.duplicated;
        wait(due + *fate.copy_after, {std::string(frame), number, true, on_end});
    }
}

void LinkQueue::advance(Instant now) {
    if (!held_.empty() && !sender_held()) {
        held_bytes_ = 0;
        for (const Held& held : std::exchange(held_, {})) {
            apply_rule(held.frame, held.type, now, held.on_end);
        }
    }
    while (something_due(now) && due_bytes_.size() < due_bytes_max) {
        const Message message = std::move(waiting_.begin()->second);
        waiting_.erase(waiting_.begin());
        waiting_bytes_ -= message.frame.size();
        deliver(message.frame, message.number, message.copy, message.on_end);
    }
}

void LinkQueue::cut() {
    std::uint64_t originals = due_messages_;
    for (const auto& [key, message] : waiting_) {
        originals += message.copy ? 0U : 1U;
        tell_end(message.on_end, Fate::cut);
    }
    count_lost(state_.counters.cut, originals);
    end_due(Fate::cut);
    state_.bottleneck = {};
    waiting_.clear();
    waiting_bytes_ = 0;
    due_bytes_.clear();
    due_sizes_.clear();
    due_messages_ = 0;
}

void LinkQueue::end_due(Fate fate) {
    for (const OnEnd& on_end : due_ends_) {
        tell_end(on_end, fate);
    }
    due_ends_.clear();
}

std::string LinkQueue::take() {
    end_due(Fate::arrived);
    state_.counters.passed += std::exchange(due_messages_, 0);
    due_sizes_.clear();
    return std::exchange(due_bytes_, {});
}

std::vector<std::string> LinkQueue::take_messages() {
    std::vector<std::string> messages;
    std::size_t begin = 0;
    for (const std::size_t size : due_sizes_) {
        messages.push_back(due_bytes_.substr(begin, size));
        begin += size;
    }
    static_cast<void>(take());
    return messages;
}

std::optional<LinkQueue::Instant> LinkQueue::next_due() const {
    return waiting_.empty() ? std::nullopt : std::optional(waiting_.begin()->first.first);
}

bool LinkQueue::full() const {
    return due_bytes_.size() >= due_bytes_max || waiting_bytes_ + held_bytes_ >= waiting_bytes_max;
}

bool LinkQueue::something_due(Instant now) const {
    return !waiting_.empty() && waiting_.begin()->first.first <= now;
}

void LinkQueue::wait(Instant due, Message message) {
    waiting_bytes_ += message.frame.size();
    waiting_.emplace(std::pair(due, next_waiting_++), std::move(message));
}

void LinkQueue::deliver(std::string_view frame,
                        std::uint64_t number,
                        bool copy,
                        const OnEnd& on_end) {
    due_ends_.push_back(on_end);
    due_bytes_.append(frame);
    due_sizes_.push_back(frame.size());
    if (copy) {
        return;
    }
    ++due_messages_;
    if (number < delivered_until_) {
        ++state_.counters.reordered;
    }
    delivered_until_ = std::max(delivered_until_, number + 1);
}

void LinkQueue::count_lost(std::uint64_t& counter, std::uint64_t count) const {
    counter += state_.receiver_running ? count : 0;
}

}  // namespace squall::harness::process
