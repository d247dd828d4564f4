// What nodes on standard input and output said to each other, as Squall carried it: for the story
// of a failure. Keeps the latest messages only, and of each no more than its type and what became
// of it.
#pragma once

#include <chrono>
#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "harness/run/node_message.hpp"
#include "nemesis/fault.hpp"

namespace squall::harness::process {

class CarriedMessages {
  public:
    using Instant = std::chrono::steady_clock::time_point;

    /// A node has sent it. `fate`: `under_way`, or what became of it at once.
    void sent(nemesis::Link link, std::string_view type, Fate fate, Instant now);

    /// The link has handed over its next messages, so many. `fate`: `arrived` or `nobody`.
    void handed_over(nemesis::Link link, std::uint64_t count, Fate fate, Instant now);

    /// All that the link still held is lost.
    void cut(nemesis::Link link);

    /// In the order of sending. `origin`: the run's time 0.
    [[nodiscard]] std::vector<NodeMessage> messages(history::Time origin) const;

  private:
    struct Message {
        Instant sent;
        Instant received;
        nemesis::Link link;
        std::uint16_t type = 0;
        Fate fate = Fate::under_way;
    };

    [[nodiscard]] std::uint16_t number_of(std::string_view type);
    void settle(std::uint64_t number, Fate fate, Instant now);

    std::deque<Message> messages_;
    std::uint64_t first_ = 0;  ///< Number of the first message that is kept.
    /// Numbers of those that wait in each link, the oldest first.
    std::map<nemesis::Link, std::deque<std::uint64_t>> waiting_;
    std::vector<std::string> types_{"other"};
    std::map<std::string, std::uint16_t, std::less<>> numbers_;
};

}  // namespace squall::harness::process
