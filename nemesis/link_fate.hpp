// What a link does to one message, decided from the rule, the seed and the message's number alone.
// Pure: the proxies of real processes and the simulated network carry it out. A cut is not decided
// here, since it needs no chance.
#pragma once

#include <cstdint>
#include <optional>

#include "history/random.hpp"
#include "nemesis/fault.hpp"

namespace squall::nemesis {

struct Fate {
    bool dropped = false;
    Duration delay{};
    /// Waits for `delay`, but does not make the messages behind it wait.
    bool held_back = false;
    /// A copy follows, this much after the original.
    std::optional<Duration> copy_after;
    /// The wait for the link's bandwidth, in addition to `delay`.
    Duration queued{};
    bool overflowed = false;  ///< It is `dropped` because the link's queue is full.

    /// A shorter wait does not count as an effect of the bandwidth.
    [[nodiscard]] bool was_queued() const { return queued >= std::chrono::milliseconds(1); }
};

/// `ordinal` counts the messages of the link from 0, through all rules that it ever obeys.
[[nodiscard]] Fate decide_fate(const LinkRule& rule,
                               const history::Stream& stream,
                               Link link,
                               std::uint64_t ordinal);

/// Applies the message rule of one link, and remembers what it has matched.
class MessageFilter {
  public:
    /// A different rule starts anew.
    void set_rule(const MessageRule& rule);
    void apply(std::string_view type, Fate& fate);

  private:
    MessageRule rule_;
    std::optional<std::string> matched_type_;
};

/// Applies the bandwidth of one link, which transmits one message after another.
///
/// No transmission takes longer than the rule's `queue`, however large the message is. A backlog
/// therefore outlasts its fault by at most `longest_backlog`.
class Bottleneck {
  public:
    /// A message that is already dropped takes no bandwidth.
    void apply(const LinkRule& rule, Time now, std::size_t bytes, Fate& fate);

  private:
    Time free_at_{};
};

[[nodiscard]] inline Duration longest_backlog(const LinkRule& rule) {
    return 2 * rule.queue;
}

/// Returns words such as "512 kbit/s with a queue of 200 ms".
[[nodiscard]] std::string describe_bandwidth(const LinkRule& rule);

}  // namespace squall::nemesis
