#include "harness/search/shrink/race.hpp"

#include <algorithm>

namespace squall::harness::shrink {

Race::Race(const std::vector<Rate>& known, const Bar& bar) : bar_(bar) {
    for (const Rate& rate : known) {
        entries_.push_back({.rate = rate});
    }
}

bool Race::has_won(const Entry& entry) const {
    return bar_.failures > 0 && entry.rate.failed >= bar_.failures;
}

bool Race::has_lost(const Entry& entry) const {
    if (bar_.failures == 0) {
        return entry.rate.runs >= bar_.runs;
    }
    return !has_won(entry) && entry.rate.runs - entry.rate.failed > holds_allowed();
}

std::optional<std::size_t> Race::next() const {
    if (bar_.failures == 0) {
        const auto started = [](const Entry& entry) { return entry.rate.runs + entry.under_way; };
        const auto least = std::ranges::min_element(entries_, {}, started);
        return least != entries_.end() && started(*least) < bar_.runs
                   ? std::optional(static_cast<std::size_t>(least - entries_.begin()))
                   : std::nullopt;
    }
    for (std::size_t i = 0; i < entries_.size(); ++i) {
        const Entry& entry = entries_[i];
        if (has_won(entry)) {
            return std::nullopt;  // Nobody needs to know about the plans after it.
        }
        // Most plans never fail. So no more runs go on at once than can show that, nor more than
        // are missing to a victory, unless one failure in many runs is all that is wanted.
        const std::uint64_t held = entry.rate.runs - entry.rate.failed;
        const std::uint64_t to_lose = held > holds_allowed() ? 0 : holds_allowed() + 1 - held;
        const std::uint64_t missing = bar_.failures - entry.rate.failed;
        if (entry.under_way < (bar_.failures == 1 ? to_lose : std::min(to_lose, missing))) {
            return i;
        }
    }
    return std::nullopt;
}

void Race::ended(std::size_t plan, bool failed) {
    Entry& entry = entries_[plan];
    --entry.under_way;
    ++entry.rate.runs;
    entry.rate.failed += failed ? 1U : 0U;
}

std::optional<std::size_t> Race::winner() const {
    const auto first =
        std::ranges::find_if_not(entries_, [this](const Entry& entry) { return has_lost(entry); });
    return first != entries_.end() && has_won(*first)
               ? std::optional(static_cast<std::size_t>(first - entries_.begin()))
               : std::nullopt;
}

bool Race::over() const {
    return winner() ||
           std::ranges::all_of(entries_, [this](const Entry& entry) { return has_lost(entry); });
}

std::optional<std::size_t> Race::leading() const {
    std::optional<std::size_t> best;
    const auto share = [](const Rate& rate) {
        return static_cast<double>(rate.failed) /
               static_cast<double>(std::max<std::uint64_t>(rate.runs, 1));
    };
    for (std::size_t i = 0; i < entries_.size(); ++i) {
        if (entries_[i].rate.failed > 0 &&
            (!best || share(entries_[i].rate) > share(entries_[*best].rate))) {
            best = i;
        }
    }
    return best;
}

}  // namespace squall::harness::shrink
