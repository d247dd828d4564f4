#include "harness/process/stdio/carried_messages.hpp"

#include <utility>

namespace squall::harness::process {
namespace {

/// A program that puts a number into its types would fill the memory with them.
constexpr std::size_t types_max = 200;
constexpr std::size_t type_bytes_max = 40;

}  // namespace

void CarriedMessages::sent(nemesis::Link link, std::string_view type, Fate fate, Instant now) {
    if (messages_.size() == messages_max) {
        messages_.pop_front();
        ++first_;
    }
    if (fate == Fate::under_way) {
        waiting_[link].push_back(first_ + messages_.size());
    }
    messages_.push_back(
        {.sent = now, .received = now, .link = link, .type = number_of(type), .fate = fate});
}

void CarriedMessages::handed_over(nemesis::Link link, std::uint64_t count, Fate fate, Instant now) {
    // A copy that a fault made has nothing that waits for it.
    for (auto& waiting = waiting_[link]; count > 0 && !waiting.empty(); --count) {
        settle(waiting.front(), fate, now);
        waiting.pop_front();
    }
}

void CarriedMessages::cut(nemesis::Link link) {
    for (const std::uint64_t number : std::exchange(waiting_[link], {})) {
        if (number >= first_) {
            settle(number, Fate::cut, messages_[number - first_].sent);
        }
    }
}

void CarriedMessages::settle(std::uint64_t number, Fate fate, Instant now) {
    if (number >= first_) {
        messages_[number - first_].fate = fate;
        messages_[number - first_].received = now;
    }
}

std::uint16_t CarriedMessages::number_of(std::string_view type) {
    type = type.substr(0, type_bytes_max);
    if (const auto known = numbers_.find(type); known != numbers_.end()) {
        return known->second;
    }
    if (type.empty() || types_.size() == types_max) {
        return 0;
    }
    const auto number = static_cast<std::uint16_t>(types_.size());
    types_.emplace_back(type);
    numbers_.emplace(type, number);
    return number;
}

std::vector<NodeMessage> CarriedMessages::messages(history::Time origin) const {
    const auto of_run = [&](Instant instant) { return instant.time_since_epoch() - origin; };
    std::vector<NodeMessage> all;
    for (const Message& message : messages_) {
        if (of_run(message.sent) < history::Time{}) {
            continue;  // The nodes came to know each other before the run began.
        }
        NodeMessage told;
        told.sent = of_run(message.sent);
        told.received = of_run(message.received);
        told.fate = message.fate;
        told.from = message.link.from;
        told.to = message.link.to;
        told.name = types_[message.type];
        all.push_back(std::move(told));
    }
    return all;
}

}  // namespace squall::harness::process
