#include "harness/systems/dialect/readings.hpp"

#include <algorithm>
#include <cstdlib>

#include "history/assert.hpp"

namespace squall::harness::dialect {
namespace {

/// In events; eight entries of an append count as one.
constexpr std::size_t journal_max = 200'000;

checker::rules::Message with_offsets(checker::rules::Message message, const Offsets& offsets) {
    using checker::rules::Index;
    using enum checker::rules::Kind;
    const auto add = [](Index& index, std::int64_t amount) {
        index = static_cast<Index>(
            std::max<std::int64_t>(0, static_cast<std::int64_t>(index) + amount));
    };
    if (message.commit) {
        add(*message.commit, offsets.commit);
    }
    if (message.log && (message.kind == vote_request || message.kind == snapshot)) {
        add(message.log->index, message.kind == snapshot ? offsets.snapshot : offsets.candidate);
    }
    return message;
}

const checker::Check* violation_of(const std::vector<checker::Check>& checks,
                                   std::string_view name) {
    const auto found = std::ranges::find(checks, name, &checker::Check::name);
    return found != checks.end() && found->verdict == checker::Verdict::invalid ? &*found : nullptr;
}

auto rank_of(const std::vector<checker::Check>& checks, const Offsets& offsets) {
    return std::pair(
        std::ranges::count(checks, checker::Verdict::invalid, &checker::Check::verdict),
        std::abs(offsets.commit) + std::abs(offsets.candidate) + std::abs(offsets.snapshot));
}

bool cite_same_message(const checker::Check& a, const checker::Check& b) {
    return a.messages.empty() || b.messages.empty() ||
           a.messages.front().text == b.messages.front().text;
}

}  // namespace

Readings::Readings(checker::rules::Setup setup, bool guessed)
    : setup_(std::move(setup)), rules_(setup_), journal_room_(guessed ? journal_max : 0) {}

void Readings::sent(const std::shared_ptr<const Message>& message) {
    if (is_leader_request(message->kind) && (journal_room_ > 0 || !others_.empty())) {
        snapshots_ = snapshots_ || message->kind == checker::rules::Kind::snapshot;
        follow_idle_leader(*message);
    }
    const auto event = [message](Checker& rules, const Offsets& offsets) {
        offsets == Offsets{} ? rules.sent(*message) : rules.sent(with_offsets(*message, offsets));
    };
    record(event, 1 + message->entries.size() / 8);
}

void Readings::delivered(const std::shared_ptr<const Message>& message) {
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
    // No candidate's index is too low, because the first election has shown that of the empty log.
    for (const std::int64_t commit : {std::int64_t{0}, concluded_ ? 0 : -excess_}) {
        for (const int candidate : {0, -1}) {
            for (const int snapshot : {0, -1, 1}) {
                replay({.commit = commit,
                        .candidate = candidate,
                        .snapshot = snapshots_ ? snapshot : 0});
            }
        }
    }
}

void Readings::replay(Offsets offsets) {
    if (offsets != Offsets{} && !others_.contains(offsets)) {
        Checker& other = others_.try_emplace(offsets, setup_).first->second;
        offsets.commit += established_.commit;
        for (const Step& step : journal_) {
            step(other, offsets);
        }
    }
}

void Readings::follow_idle_leader(const Message& request) {
    if (request.log) {
        end_ = std::max(end_, {request.term, request.log->index + request.entries.size()});
    }
    const checker::rules::Index commit = request.commit.value_or(0);
    if (request.term != end_.term || commit == 0 || commit < end_.index ||
        (request.log && request.log->index != end_.index)) {
        return;
    }
    const std::pair stated(end_, commit);
    if (std::exchange(heartbeats_[request.to], stated) == stated) {
        const auto excess = static_cast<std::int64_t>(commit - end_.index);
        // A larger excess is no way of counting, and each one would cost another checker.
        constexpr std::int64_t excess_max = 4;
        if (excess > 0 && excess <= excess_max && excess != excess_ && idle_periods(excess_) == 0) {
            excess_ = excess;
        }
        excesses_[end_] = excess;
    }
}

std::size_t Readings::idle_periods(std::int64_t excess) const {
    return static_cast<std::size_t>(std::ranges::count_if(
        excesses_, [excess](const auto& period) { return period.second == excess; }));
}

Offsets Readings::conclude() {
    concluded_ = true;
    const auto counting = others_.find({.commit = -1});
    if (established_ == Offsets{} && counting != others_.end() &&
        2 * idle_periods(1) > excesses_.size()) {
        established_ = counting->first;
        rules_ = std::move(counting->second);
        others_.clear();
        try_offsets();
    }
    return established_;
}

/// A count also equals the last index while one entry lacks its quorum, so only the whole run can
/// show that the field is an index. If logs start at 0, its first value has shown that.
bool Readings::doubts_commit(const std::vector<checker::Check>& checks) const {
    const bool is_index = concluded_ && (setup_.origin < 0 || idle_periods(0) > 0);
    return established_.commit == 0 &&
           (idle_periods(excess_) > 0 ||
            (!is_index && violation_of(checks, "commit-certificate") != nullptr));
}

Readings::Outcome Readings::outcome() const {
    Outcome outcome{.checks = rules_.checks()};
    std::vector<checker::Check>& checks = outcome.checks;
    const bool commit_in_doubt = !others_.empty() && doubts_commit(checks);
    // The best reading has the fewest violated checks, and then the smallest offsets.
    std::vector<checker::Check> best = checks;
    for (const auto& [offsets, other] : others_) {
        SQUALL_ASSERT(offsets != Offsets{});
        if (offsets.commit != 0 && (offsets.commit != -excess_ || !commit_in_doubt)) {
            continue;
        }
        std::vector<checker::Check> remaining = other.checks();
        bool adds_violations = false;
        for (checker::Check& check : checks) {
            const checker::Check* still = violation_of(remaining, check.name);
            if (still != nullptr && check.verdict != checker::Verdict::invalid) {
                adds_violations = true;
            } else if (still != nullptr && offsets == Offsets{.commit = -excess_} &&
                       !cite_same_message(check, *still)) {
                check =
                    *still;  // A lower commit index claims less, so this holds in both readings.
            }
        }
        if (!adds_violations && rank_of(remaining, offsets) < rank_of(best, outcome.doubted)) {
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
