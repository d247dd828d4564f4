#include "raft/api/deliveries.hpp"

#include <algorithm>

#include <fmt/format.h>

namespace squall::raft::api {

Forgotten::Forgotten(Position wanted, Position first_left)
    : std::runtime_error(fmt::format(
          "position {} is no longer kept; the first one left is {}: bring the consumer there by "
          "other means and skip to it, and allow more to be kept (KeepLimits)",
          wanted,
          first_left)),
      first_left_(first_left) {}

void Deliveries::offer(const KeptMessages& kept) {
    {
        const std::scoped_lock lock(mutex_);
        const auto unseen = std::ranges::upper_bound(
            kept.all(), std::max(offered_, next_ - 1), {}, &KeptMessages::Kept::position);
        unread_.insert(unread_.end(), unseen, kept.all().end());
        offered_ = std::max(offered_, kept.last());
        forgotten_ = kept.forgotten();
        while (!unread_.empty() && unread_.front().position <= forgotten_) {
            unread_.pop_front();
        }
    }
    changed_.notify_all();
}

void Deliveries::end(const std::string& failure) {
    {
        const std::scoped_lock lock(mutex_);
        ended_ = true;
        failure_ = failure_.empty() ? failure : failure_;
    }
    changed_.notify_all();
}

std::optional<Delivery> Deliveries::next(std::chrono::nanoseconds patience) {
    std::unique_lock lock(mutex_);
    const auto something = [this] { return !unread_.empty() || forgotten_ >= next_ || ended_; };
    // The library's sum of the time and a longer patience could overflow.
    changed_.wait_for(
        lock, std::min<std::chrono::nanoseconds>(patience, std::chrono::hours(1)), something);
    if (forgotten_ >= next_) {
        throw Forgotten(next_, unread_.empty() ? forgotten_ + 1 : unread_.front().position);
    }
    if (unread_.empty()) {
        if (!failure_.empty()) {
            throw std::runtime_error("the node has failed: " + failure_);
        }
        return std::nullopt;
    }
    Delivery message{unread_.front().position, *unread_.front().bytes};
    unread_.pop_front();
    next_ = message.position + 1;
    return message;
}

void Deliveries::skip_to(Position position) {
    const std::scoped_lock lock(mutex_);
    next_ = std::max(next_, position);
    while (!unread_.empty() && unread_.front().position < next_) {
        unread_.pop_front();
    }
}

bool Deliveries::ended() const {
    const std::scoped_lock lock(mutex_);
    return ended_ && unread_.empty();
}

}  // namespace squall::raft::api
