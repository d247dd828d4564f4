#include "harness/systems/dialect/readings.hpp"

#include <algorithm>
#include <cstdlib>
#include <tuple>

#include "history/assert.hpp"

namespace squall::harness::dialect {
namespace {

/// In events; eight entries of an append count as one.
constexpr std::size_t journal_max = 200'000;
constexpr std::size_t other_readings_max = 64;

const checker::Check* violation_of(const std::vector<checker::Check>& checks,
                                   std::string_view name) {
    const auto found = std::ranges::find(checks, name, &checker::Check::name);
    return found != checks.end() && found->verdict == checker::Verdict::invalid ? &*found : nullptr;
}

auto rank_of(const std::vector<checker::Check>& checks, const Offsets& offsets, bool supported) {
    return std::tuple(
        std::ranges::count(checks, checker::Verdict::invalid, &checker::Check::verdict),
        !supported,
        std::abs(offsets.commit) + std::abs(offsets.previous) + std::abs(offsets.match) +
            std::abs(offsets.candidate) + std::abs(offsets.snapshot));
}

bool cite_same_message(const checker::Check& a, const checker::Check& b) {
    return a.messages.empty() || b.messages.empty() ||
           a.messages.front().text == b.messages.front().text;
}

}  // namespace

Readings::Readings(checker::rules::Setup setup, bool guessed)
    : setup_(std::move(setup)), rules_(setup_), journal_room_(guessed ? journal_max : 0) {}

void Readings::sent(const std::shared_ptr<const Message>& message) {
    if (journal_room_ > 0 || !others_.empty()) {
        evidence_.sent(*message);
    }
    const auto event = [message](Checker& rules, const Offsets& offsets) {
        offsets == Offsets{} ? rules.sent(*message) : rules.sent(with_offsets(*message, offsets));
    };
    record(event, 1 + message->entries.size() / 8);
}

void Readings::delivered(const std::shared_ptr<const Message>& message) {
    if (journal_room_ > 0) {
        evidence_.delivered(*message);
    }
    const auto event = [message](Checker& rules, const Offsets& offsets) {
        offsets == Offsets{} ? rules.delivered(*message)
                             : rules.delivered(with_offsets(*message, offsets));
    };
    record(event, 1);
}

void Readings::keep(Step step, std::size_t weight) {
    if (concluded_) {
        return;
    }
    for (auto& [offsets, other] : others_) {
        step(other, offsets);
    }
    journal_.push_back(std::move(step));
    try_offsets();
    journal_room_ -= std::min(journal_room_, weight);
    if (journal_room_ == 0) {
        journal_ = std::vector<Step>();
    }
}

void Readings::try_offsets() {
    if (rules_.holds() || journal_room_ == 0) {
        return;
    }
    for (Offsets offsets : evidence_.plausible()) {
        offsets.commit = established_.commit == 0 ? offsets.commit : 0;
        replay(offsets);
    }
}

void Readings::replay(Offsets offsets) {
    if (offsets != Offsets{} && !others_.contains(offsets) && others_.size() < other_readings_max) {
        Checker& other = others_.try_emplace(offsets, setup_).first->second;
        offsets.commit += established_.commit;
        for (const Step& step : journal_) {
            step(other, offsets);
        }
    }
}

Offsets Readings::conclude() {
    concluded_ = true;
    // The evidence for a count assumes that the positions of appends have no offset.
    const auto counting = others_.find({.commit = -1});
    if (established_ == Offsets{} && counting != others_.end() && evidence_.commit_counts() &&
        outcome().doubted.previous == 0) {
        established_ = counting->first;
        rules_ = std::move(counting->second);
        others_.clear();
        try_offsets();
    }
    return established_;
}

/// A count also equals the last index while one entry lacks its quorum, so only the whole run can
/// show that the field is an index. If logs start at 0, its first value has shown that.
bool Readings::doubts_commit(Offsets offsets, const std::vector<checker::Check>& checks) const {
    const std::optional<std::int64_t> excess = evidence_.idle_excess(offsets.previous);
    if (excess > 0) {
        return std::exchange(offsets.commit, -*excess) == -*excess || !concluded_ ||
               !others_.contains(offsets);
    }
    const bool is_index = concluded_ && (setup_.origin < 0 || excess == 0);
    // An offset in the positions of appends can hide the violation.
    return !is_index &&
           (offsets.previous != 0 || violation_of(checks, "commit-certificate") != nullptr);
}

Readings::Outcome Readings::outcome() const {
    Outcome outcome{.checks = rules_.checks()};
    std::vector<checker::Check>& checks = outcome.checks;
    bool lowest_commit = true;
    // The best reading has the fewest violated checks, then the support of the traffic, and then
    // the smallest offsets.
    std::vector<checker::Check> best = checks;
    auto best_rank = rank_of(best, {}, true);
    for (const auto& [offsets, other] : others_) {
        SQUALL_ASSERT(offsets != Offsets{});
        if (offsets.commit != 0 && !doubts_commit(offsets, checks)) {
            continue;
        }
        std::vector<checker::Check> remaining = other.checks();
        const bool claims_least =
            offsets == Offsets{.commit = offsets.commit} && std::exchange(lowest_commit, false);
        // Only with this offset do idle leaders state their last index. Violations that it reveals
        // are reported once the user has confirmed it.
        const bool supported = offsets.previous != 0 && offsets.commit == 0 &&
                               established_.commit == 0 &&
                               evidence_.idle_excess(offsets.previous) == 0;
        std::erase_if(remaining, [&](const checker::Check& check) {
            return supported && violation_of(checks, check.name) == nullptr;
        });
        bool adds_violations = false;
        for (checker::Check& check : checks) {
            const checker::Check* still = violation_of(remaining, check.name);
            if (still != nullptr && check.verdict != checker::Verdict::invalid) {
                adds_violations = true;
            } else if (still != nullptr && claims_least && !cite_same_message(check, *still)) {
                check = *still;  // A lower commit index claims less, so this always holds.
            }
        }
        if (const auto rank = rank_of(remaining, offsets, supported);
            !adds_violations && rank < best_rank) {
            best_rank = rank;
            best = std::move(remaining);
            outcome.doubted = offsets;
        }
    }
    for (checker::Check& check : checks) {
        if (check.verdict == checker::Verdict::invalid &&
            violation_of(best, check.name) == nullptr) {
            check.verdict = checker::Verdict::unknown;
        }
    }
    return outcome;
}

}  // namespace squall::harness::dialect
