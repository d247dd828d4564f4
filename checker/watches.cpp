#include "checker/watches.hpp"

#include <algorithm>
#include <iterator>
#include <map>
#include <optional>
#include <ranges>
#include <string>
#include <utility>
#include <vector>

#include <fmt/format.h>

namespace squall::checker {

namespace {

using history::Operation;
using history::Outcome;
using history::Value;

/// A change as an answer reports it.
struct Change {
    std::int64_t position = 0;
    Value value;
};

/// An answer to somebody who watched.
struct Watched {
    const Operation* operation = nullptr;
    std::int64_t after = 0;
    std::vector<Change> changes;
};

struct Problem {
    std::string sentence;
    std::vector<std::uint64_t> evidence;
};

/// Somebody who watched, in words.
std::string watcher(const Operation& operation) {
    return fmt::format(
        "c{}, who watched key {} through n{},", operation.client, operation.key, operation.node);
}

std::optional<std::vector<Change>> changes_in(const Value& answer) {
    if (answer.is_null()) {
        return std::vector<Change>{};
    }
    const Value::List* entries = answer.as_list();
    if (entries == nullptr) {
        return std::nullopt;
    }
    std::vector<Change> changes;
    for (const Value& entry : *entries) {
        const Value::List* both = entry.as_list();
        if (both == nullptr || both->size() != 2 || both->front().as_int() == nullptr) {
            return std::nullopt;
        }
        changes.push_back({*both->front().as_int(), both->back()});
    }
    return changes;
}

std::int64_t first_number(const Value& argument) {
    const Value::List* both = argument.as_list();
    const std::int64_t* number =
        both == nullptr || both->empty() ? argument.as_int() : both->front().as_int();
    return number == nullptr ? 0 : *number;
}

/// Judges one key.
class Key {
  public:
    /// Returns false when the answer of a watch has not its form.
    bool add(const Operation& operation) {
        if (operation.function == "write") {
            writes_.emplace(operation.argument, &operation);
            return true;
        }
        if (operation.function != "watch" || operation.outcome != Outcome::ok) {
            return true;
        }
        auto changes = changes_in(operation.result);
        if (changes) {
            reported_ += changes->size();
            watched_.push_back({&operation, first_number(operation.argument), std::move(*changes)});
        }
        return changes.has_value();
    }

    [[nodiscard]] std::size_t reported() const { return reported_; }

    /// Whether every write that was confirmed and reported was reported where it was confirmed.
    [[nodiscard]] bool numbered_alike() const {
        std::map<Value, bool> alike;
        for (const Watched& watched : watched_) {
            for (const Change& change : watched.changes) {
                const auto confirmed = confirmed_position(change.value);
                bool& here = alike[change.value];
                here = here || !confirmed || *confirmed == change.position;
            }
        }
        return std::ranges::all_of(alike, [](const auto& entry) { return entry.second; });
    }

    [[nodiscard]] std::optional<Problem> judge() {
        for (const Watched& watched : watched_) {
            if (auto problem = order_within(watched)) {
                return problem;
            }
            for (const Change& change : watched.changes) {
                if (auto problem = agree(watched, change)) {
                    return problem;
                }
            }
        }
        for (const auto& [value, write] : writes_) {
            const auto confirmed = confirmed_position(value);
            if (!confirmed) {
                continue;
            }
            const auto [known, fresh] =
                changes_.emplace(*confirmed, Known{value, write->completed});
            if (!fresh && known->second.value != value) {
                return Problem{fmt::format("the write of {} was confirmed at position {}, which is "
                                           "that of the write of {}",
                                           history::to_text(value),
                                           *confirmed,
                                           history::to_text(known->second.value)),
                               {std::min(known->second.event, write->completed),
                                std::max(known->second.event, write->completed)}};
            }
        }
        for (const Watched& watched : watched_) {
            if (auto problem = gap(watched)) {
                return problem;
            }
        }
        return real_time();
    }

  private:
    /// A change, and the event that told it.
    struct Known {
        Value value;
        std::uint64_t event = 0;
    };

    [[nodiscard]] std::optional<std::int64_t> confirmed_position(const Value& value) const {
        const auto write = writes_.find(value);
        if (write == writes_.end() || write->second->outcome != Outcome::ok) {
            return std::nullopt;
        }
        const std::optional<history::LogPosition>& position = write->second->position;
        return position ? std::optional(static_cast<std::int64_t>(position->index)) : std::nullopt;
    }

    [[nodiscard]] static std::optional<Problem> order_within(const Watched& watched) {
        std::int64_t latest = watched.after;
        for (const Change& change : watched.changes) {
            if (change.position <= latest) {
                return Problem{
                    fmt::format("{} was notified of the change at position {} after that at {}{}",
                                watcher(*watched.operation),
                                change.position,
                                latest,
                                latest == watched.after ? ", behind which the watch began" : ""),
                    {watched.operation->completed}};
            }
            latest = change.position;
        }
        return std::nullopt;
    }

    [[nodiscard]] std::optional<Problem> agree(const Watched& watched, const Change& change) {
        const Operation& operation = *watched.operation;
        const auto write = writes_.find(change.value);
        if (write == writes_.end() || write->second->invoked > operation.completed ||
            write->second->outcome == Outcome::fail) {
            return Problem{fmt::format("{} was notified of the value {}, which no write had stored",
                                       watcher(operation),
                                       history::to_text(change.value)),
                           {operation.completed}};
        }
        const auto [known, fresh] =
            changes_.emplace(change.position, Known{change.value, operation.completed});
        if (!fresh && known->second.value != change.value) {
            return Problem{
                fmt::format("{} was notified that position {} is the write of {}, though "
                            "another watcher was notified that it is the write of {}",
                            watcher(operation),
                            change.position,
                            history::to_text(change.value),
                            history::to_text(known->second.value)),
                {known->second.event, operation.completed}};
        }
        const auto [place, once] = positions_.emplace(change.value, change.position);
        if (!once && place->second != change.position) {
            return Problem{
                fmt::format("{} was notified of the write of {} at position {}, though it was "
                            "reported at position {}, too",
                            watcher(operation),
                            history::to_text(change.value),
                            change.position,
                            place->second),
                {changes_.at(place->second).event, operation.completed}};
        }
        return std::nullopt;
    }

    [[nodiscard]] std::optional<Problem> gap(const Watched& watched) const {
        if (watched.changes.empty()) {
            return std::nullopt;
        }
        auto expected = changes_.upper_bound(watched.after);
        for (const Change& change : watched.changes) {
            if (expected->first != change.position) {
                return Problem{
                    fmt::format(
                        "{} was notified of the change at position {}, but never of the write "
                        "of {} at position {}",
                        watcher(*watched.operation),
                        change.position,
                        history::to_text(expected->second.value),
                        expected->first),
                    {expected->second.event, watched.operation->completed}};
            }
            ++expected;
        }
        return std::nullopt;
    }

    /// Along the positions, no write had completed before one that stands in front of it began.
    [[nodiscard]] std::optional<Problem> real_time() const {
        const Operation* first_done = nullptr;  // Of those that stand later.
        for (const auto& [position, change] : std::ranges::reverse_view(changes_)) {
            const Operation& write = *writes_.find(change.value)->second;
            if (first_done != nullptr && first_done->completed < write.invoked) {
                return Problem{
                    fmt::format("of key {} the write of {} precedes that of {}, which had "
                                "completed before it began",
                                write.key,
                                history::to_text(write.argument),
                                history::to_text(first_done->argument)),
                    {first_done->completed, write.invoked}};
            }
            if (first_done == nullptr || write.completed < first_done->completed) {
                first_done = &write;
            }
        }
        return std::nullopt;
    }

    std::map<Value, const Operation*> writes_;  ///< By what they wrote, which is never the same.
    std::vector<Watched> watched_;
    std::map<std::int64_t, Known> changes_;  ///< By position.
    std::map<Value, std::int64_t> positions_;
    std::size_t reported_ = 0;
};

}  // namespace

Check watch_check(std::span<const Operation> operations) {
    Check check{.name = "watch", .detector = "watch"};
    std::map<std::string, Key> keys;
    for (const Operation& operation : operations) {
        if (!keys[operation.key].add(operation)) {
            check.verdict = Verdict::unknown;
            check.reason =
                fmt::format("the response to a watch is not a list of [position, value]: {}",
                            history::to_text(operation.result));
            check.evidence = {operation.completed};
            return check;
        }
    }
    std::size_t reported = 0;
    for (auto& [name, key] : keys) {
        reported += key.reported();
        if (!key.numbered_alike()) {
            check.verdict = Verdict::unknown;
            check.reason = fmt::format(
                "key {}: writes are confirmed with other positions than changes are reported with",
                name);
            return check;
        }
        std::optional<Problem> problem = key.judge();
        if (problem &&
            (check.evidence.empty() || problem->evidence.back() < check.evidence.back())) {
            check.verdict = Verdict::invalid;
            check.reason = std::move(problem->sentence);
            check.evidence = std::move(problem->evidence);
        }
    }
    check.idle = reported == 0;
    check.details.push_back(
        fmt::format("{} changes of {} keys were reported", reported, keys.size()));
    return check;
}

}  // namespace squall::checker
