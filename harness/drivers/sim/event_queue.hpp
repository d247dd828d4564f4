// Virtual time: what will happen when. Events of one instant come out in the order in which they
// were put in, so a run depends on nothing but its inputs.
//
// The heap moves small keys only; payloads stay where they were put until they are due.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <utility>
#include <vector>

#include "history/event.hpp"

namespace squall::harness::sim {

template <typename Payload>
class EventQueue {
  public:
    EventQueue() = default;
    EventQueue(const EventQueue&) = delete;
    EventQueue& operator=(const EventQueue&) = delete;

    /// `value` is a Payload or can be assigned to one.
    template <typename Value = Payload>
    void push(history::Time at, Value&& value) {
        add(at) = std::forward<Value>(value);
    }

    /// Only where the payload is a variant: makes an `Event` of its parts, in place.
    template <typename Event, typename... Parts>
    void emplace(history::Time at, Parts&&... parts) {
        add(at).template emplace<Event>(std::forward<Parts>(parts)...);
    }

    [[nodiscard]] bool empty() const { return heap_.empty(); }

    /// Only when not empty.
    [[nodiscard]] history::Time next_time() const { return heap_.front().at; }

    /// Only when not empty.
    [[nodiscard]] Payload pop() {
        Payload* const payload = take_next();
        free_.push_back(payload);
        return std::move(*payload);
    }

    /// Only when not empty. `handle` gets the payload where it lies, and may push others.
    template <typename Handle>
    void handle_next(const Handle& handle) {
        Payload* const payload = take_next();
        handle(std::move(*payload));
        free_.push_back(payload);
    }

  private:
    [[nodiscard]] Payload& add(history::Time at) {
        if (free_.empty()) {
            free_.push_back(&payloads_.emplace_back());
        }
        Payload* const payload = free_.back();
        free_.pop_back();
        heap_.push_back({at, next_++, payload});
        std::push_heap(heap_.begin(), heap_.end(), Later{});
        return *payload;
    }

    [[nodiscard]] Payload* take_next() {
        Payload* const payload = heap_.front().payload;
        std::pop_heap(heap_.begin(), heap_.end(), Later{});
        heap_.pop_back();
        return payload;
    }

    struct Key {
        history::Time at{};
        std::uint64_t number = 0;
        Payload* payload = nullptr;
    };

    /// Which of two comes first is chance, so that a branch on it would be mispredicted.
    struct Later {
        bool operator()(const Key& a, const Key& b) const {
            const auto later = static_cast<unsigned>(a.at > b.at);
            const auto same = static_cast<unsigned>(a.at == b.at);
            return (later | (same & static_cast<unsigned>(a.number > b.number))) != 0;
        }
    };

    std::vector<Key> heap_;
    std::deque<Payload> payloads_;  ///< They stay where they are while others are added.
    std::vector<Payload*> free_;
    std::uint64_t next_ = 0;
};

}  // namespace squall::harness::sim
