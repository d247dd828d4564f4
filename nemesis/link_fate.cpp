#include "nemesis/link_fate.hpp"

#include <algorithm>
#include <chrono>

#include <fmt/core.h>

#include "history/assert.hpp"

namespace squall::nemesis {

namespace {

/// Every question about a message has random bits of its own.
enum class Question : std::uint8_t { drop, jitter, reorder, hold, duplicate, copy, jitter_twice };

class Dice {
  public:
    Dice(const history::Stream& stream, Link link, std::uint64_t ordinal)
        : stream_(stream),
          link_((std::uint64_t{link.from} << 40U) | (std::uint64_t{link.to} << 8U)),
          ordinal_(ordinal) {}

    [[nodiscard]] bool chance(Question question, double probability) const {
        return probability > 0 && unit(question) < probability;
    }

    /// Uniform in [0, bound).
    [[nodiscard]] Duration upto(Question question, Duration bound) const {
        return Duration(
            static_cast<Duration::rep>(unit(question) * static_cast<double>(bound.count())));
    }

    [[nodiscard]] Duration jitter(JitterLaw law, Duration bound) const {
        const double share =
            jitter_share(law, unit(Question::jitter), unit(Question::jitter_twice));
        return Duration(static_cast<Duration::rep>(share * static_cast<double>(bound.count())));
    }

  private:
    [[nodiscard]] double unit(Question question) const {
        return stream_.unit(link_ | static_cast<std::uint64_t>(question), ordinal_);
    }

    const history::Stream& stream_;
    std::uint64_t link_;
    std::uint64_t ordinal_;
};

}  // namespace

Fate decide_fate(const LinkRule& rule,
                 const history::Stream& stream,
                 Link link,
                 std::uint64_t ordinal) {
    constexpr Duration hold_min = std::chrono::milliseconds(10);
    const Dice dice(stream, link, ordinal);
    Fate fate;
    if (dice.chance(Question::drop, rule.drop)) {
        fate.dropped = true;
        return fate;
    }
    fate.delay = rule.delay + dice.jitter(rule.law, rule.jitter);
    if (dice.chance(Question::reorder, rule.reorder)) {
        fate.held_back = true;
        fate.delay += dice.upto(Question::hold, std::max(rule.delay + rule.jitter, hold_min));
    }
    if (dice.chance(Question::duplicate, rule.duplicate)) {
        fate.copy_after = dice.upto(Question::copy, rule.jitter);
    }
    return fate;
}

void MessageFilter::set_rule(const MessageRule& rule) {
    if (rule != rule_) {
        rule_ = rule;
        matched_type_.reset();
    }
}

void MessageFilter::apply(std::string_view type, Fate& fate) {
    using Effect = MessageRule::Effect;
    const bool matches = matched_type_ ? !rule_.once && type == *matched_type_
                                       : rule_.type.empty() || type == rule_.type;
    if (rule_.effect == Effect::none || !matches) {
        return;
    }
    matched_type_ = type;
    if (rule_.effect == Effect::drop) {
        fate.dropped = true;
    } else if (rule_.effect == Effect::duplicate) {
        fate.copy_after = rule_.delay;
    } else {
        fate.held_back = true;
        fate.delay += rule_.delay;
    }
}

void Bottleneck::apply(const LinkRule& rule, Time now, std::size_t bytes, Fate& fate) {
    if (rule.kbit_per_s == 0 || fate.dropped) {
        return;
    }
    if (free_at_ - now > rule.queue) {
        fate.dropped = fate.overflowed = true;
        return;
    }
    constexpr std::uint64_t byte_ns_at_one_kbit = 8'000'000;
    const Duration transmission(
        static_cast<Duration::rep>(bytes * byte_ns_at_one_kbit / rule.kbit_per_s));
    free_at_ = std::max(free_at_, now) + std::min(transmission, rule.queue);
    fate.queued = free_at_ - now;
    SQUALL_ASSERT(fate.queued <= longest_backlog(rule));
}

std::string describe_bandwidth(const LinkRule& rule) {
    return fmt::format("{} kbit/s with a queue of {} ms",
                       rule.kbit_per_s,
                       rule.queue / std::chrono::milliseconds(1));
}

}  // namespace squall::nemesis
