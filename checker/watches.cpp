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

std::string change_in_words(const Value& value) {
    return value.is_null() ? "the delete" : "the write of " + history::to_text(value);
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
    /// Takes the operations in the order of their invocations.
    void add(const Operation& operation) {
        if (operation.outcome == Outcome::fail || operation.applied == false ||
            operation.function == "read" || operation.function == "range") {
            return;
        }
        if (operation.function == "watch") {
            return add_watch(operation);
        }
        if (operation.function == "delete") {
            deletes_.push_back(&operation);
        } else if (operation.function != "write" ||
                   !writes_.emplace(operation.argument, &operation).second) {
            ambiguous_ = Problem{fmt::format("key {}: watches are checked only against deletes and "
                                             "writes of unique values, but #{} is neither",
                                             operation.key,
                                             operation.invoked),
                                 {operation.invoked}};
        }
        if (operation.outcome == Outcome::ok) {
            acknowledged_.push_back(&operation);
        }
    }

    /// Why the key was not checked completely.
    [[nodiscard]] const std::optional<Problem>& doubt() const {
        return ambiguous_ && reported_ > 0 ? ambiguous_ : doubt_;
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
        if (!ambiguous_ && !numbered_alike()) {
            ambiguous_ = Problem{fmt::format("key {}: writes are confirmed with other positions "
                                             "than changes are reported with",
                                             watched_.front().operation->key),
                                 {}};
        }
        for (const Watched& watched : watched_) {
            if (auto problem = order_within(watched)) {
                return problem;
            }
            for (const Change& change : watched.changes) {
                if (auto problem = ambiguous_ ? std::nullopt : agree(watched, change)) {
                    return problem;
                }
            }
        }
        if (ambiguous_) {
            return std::nullopt;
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
        place_deletes();
        for (const Watched& watched : watched_) {
            if (auto problem = gap(watched)) {
                return problem;
            }
        }
        const std::optional<Problem> problem = real_time();
        return problem ? problem : gap_in_time();
    }

  private:
    /// A change, and the event that told it.
    struct Known {
        Value value;
        std::uint64_t event = 0;
    };

    void add_watch(const Operation& operation) {
        if (operation.outcome != Outcome::ok) {
            return;
        }
        auto changes = changes_in(operation.result);
        if (changes && !operation.any_result) {
            reported_ += changes->size();
            watched_.push_back({&operation, first_number(operation.argument), std::move(*changes)});
        } else if (!doubt_) {
            doubt_ = Problem{"the response to a watch is not a list of [position, value]: " +
                                 history::to_text(operation.result),
                             {operation.completed}};
        }
    }

    /// A delete of an absent key changes nothing. A delete therefore counts only if it says that it
    /// applied, or if it follows a write and no delete without a position can lie between them.
    void place_deletes() {
        std::multimap<std::int64_t, const Operation*> placed;
        for (const Operation* removal : deletes_) {
            if (removal->outcome == Outcome::ok && removal->position) {
                placed.emplace(static_cast<std::int64_t>(removal->position->index), removal);
            }
        }
        for (const auto& [position, removal] : placed) {
            const auto next = changes_.lower_bound(position);
            const bool follows_write =
                next != changes_.begin() && !std::prev(next)->second.value.is_null();
            if (removal->applied == true || (follows_write && placed.size() == deletes_.size())) {
                changes_.emplace(position, Known{Value(), removal->completed});
            }
        }
    }

    /// Returns null for a change that a delete may have made, because deletes are not unique.
    [[nodiscard]] const Operation* write_of(const Value& value) const {
        const auto write = writes_.find(value);
        return write == writes_.end() || (value.is_null() && !deletes_.empty()) ? nullptr
                                                                                : write->second;
    }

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
        const bool deleted = change.value.is_null() && !deletes_.empty();
        const Operation* source = deleted ? deletes_.front() : write_of(change.value);
        if (source == nullptr || source->invoked > operation.completed) {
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
        if (!once && !deleted && place->second != change.position) {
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
                return Problem{fmt::format("{} was notified of the change at position {}, but "
                                           "never of {} at position {}",
                                           watcher(*watched.operation),
                                           change.position,
                                           change_in_words(expected->second.value),
                                           expected->first),
                               {expected->second.event, watched.operation->completed}};
            }
            ++expected;
        }
        return std::nullopt;
    }

    /// Finds a mutation that ran between two writes which a response reports as adjacent. Unlike
    /// `gap`, this does not need the mutation's position.
    [[nodiscard]] std::optional<Problem> gap_in_time() const {
        for (const Watched& watched : watched_) {
            for (std::size_t i = 1; i < watched.changes.size(); ++i) {
                const Change& change = watched.changes[i];
                if (const Operation* missed =
                        between(write_of(watched.changes[i - 1].value), write_of(change.value))) {
                    return Problem{fmt::format("{} was notified of the change at position {}, but "
                                               "never of {} before it",
                                               watcher(*watched.operation),
                                               change.position,
                                               change_in_words(missed->argument)),
                                   {missed->completed, watched.operation->completed}};
                }
            }
        }
        return std::nullopt;
    }

    [[nodiscard]] const Operation* between(const Operation* first, const Operation* last) const {
        if (first == nullptr || last == nullptr) {
            return nullptr;
        }
        auto next =
            std::ranges::upper_bound(acknowledged_, first->completed, {}, &Operation::invoked);
        for (; next != acknowledged_.end() && (*next)->invoked < last->invoked; ++next) {
            if (history::precedes(**next, *last)) {
                return *next;
            }
        }
        return nullptr;
    }

    /// Along the positions, no write had completed before one that stands in front of it began.
    [[nodiscard]] std::optional<Problem> real_time() const {
        const Operation* first_done = nullptr;  // Of those that stand later.
        for (const auto& [position, change] : std::ranges::reverse_view(changes_)) {
            const Operation* source = write_of(change.value);
            if (source == nullptr) {
                continue;
            }
            const Operation& write = *source;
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
    std::vector<const Operation*> deletes_;
    std::vector<const Operation*> acknowledged_;  ///< Mutations, in the order of invocation.
    std::optional<Problem> doubt_;
    std::optional<Problem> ambiguous_;  ///< Why changes cannot be matched with writes.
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
        keys[operation.key].add(operation);
    }
    std::size_t reported = 0;
    for (auto& [name, key] : keys) {
        reported += key.reported();
        std::optional<Problem> problem = key.judge();
        if (problem && (check.verdict != Verdict::invalid ||
                        problem->evidence.back() < check.evidence.back())) {
            check.verdict = Verdict::invalid;
            check.reason = std::move(problem->sentence);
            check.evidence = std::move(problem->evidence);
        } else if (const auto& doubt = key.doubt(); doubt && check.verdict == Verdict::valid) {
            check.verdict = Verdict::unknown;
            check.reason = doubt->sentence;
            check.evidence = doubt->evidence;
        }
    }
    check.idle = check.verdict == Verdict::valid && reported == 0;
    check.details.push_back(
        fmt::format("{} changes of {} keys were reported", reported, keys.size()));
    return check;
}

}  // namespace squall::checker
