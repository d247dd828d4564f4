#include "history/formats/beginning.hpp"

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <tuple>
#include <utility>

#include "history/formats/import.hpp"

namespace squall::history::formats {

namespace {

bool is_mutation(const CompactHistory& history, const CompactOperation& operation) {
    return operation.outcome != Outcome::fail && operation.applied != Applied::no &&
           !is_read(history.functions.at(operation.function));
}

/// What an operation certainly found; nothing when that is not known.
std::optional<ValueId> found_by(const CompactHistory& history, const CompactOperation& operation) {
    if (operation.outcome != Outcome::ok || operation.any_result) {
        return std::nullopt;
    }
    if (is_read(history.functions.at(operation.function))) {
        return operation.result;
    }
    return operation.pair && operation.applied == Applied::yes ? std::optional(operation.argument)
                                                               : std::nullopt;
}

/// What can have been in one object until now, if it began with nil: what was written there, and
/// what a cas made of that.
class Possible {
  public:
    [[nodiscard]] bool has(ValueId value) const { return values_.contains(value); }

    void write(ValueId value) {
        // A chain of cas operations can be as long as the history, so this does not recurse.
        for (std::vector<ValueId> pending{value}; !pending.empty();) {
            const ValueId next = pending.back();
            pending.pop_back();
            if (!values_.insert(next).second) {
                continue;
            }
            const auto [begin, end] = waiting_.equal_range(next);
            for (auto cas = begin; cas != end; ++cas) {
                pending.push_back(cas->second);
            }
        }
    }

    void cas(ValueId expected, ValueId written) {
        waiting_.emplace(expected, written);
        if (has(expected)) {
            write(written);
        }
    }

  private:
    std::set<ValueId> values_{null_value};
    std::multimap<ValueId, ValueId> waiting_;
};

/// Looks at one object after the other, each from its first event until all have completed that can
/// have seen its beginning.
class Beginnings {
  public:
    explicit Beginnings(const CompactHistory& history)
        : history_(history),
          zero_(history.values.find(Value(0))),
          first_done_(history.keys.size(), never_completed),
          until_(history.keys.size(), 0) {
        for (const CompactOperation& operation : history.operations) {
            if (operation.outcome == Outcome::ok && is_mutation(history, operation)) {
                EventIndex& done = first_done_[operation.key];
                done = std::min(done, operation.completed);
            }
        }
        for (const CompactOperation& operation : history.operations) {
            if (operation.invoked < first_done_[operation.key] && found_by(history, operation)) {
                EventIndex& until = until_[operation.key];
                until = std::max(until, operation.completed);
            }
        }
    }

    [[nodiscard]] bool zero_was_found() const {
        return zero_ && std::ranges::any_of(history_.operations, [&](const auto& operation) {
                   return operation.invoked < first_done_[operation.key] &&
                          found_by(history_, operation) == zero_;
               });
    }

    std::vector<ValueId> run() {
        std::vector<std::tuple<KeyId, EventIndex, OperationId>> events;
        for (OperationId id = 0; id < history_.operations.size(); ++id) {
            const CompactOperation& operation = history_.operations[id];
            if (operation.invoked > until_[operation.key]) {
                continue;
            }
            if (is_mutation(history_, operation)) {
                events.emplace_back(operation.key, operation.invoked, id);
            }
            if (operation.invoked < first_done_[operation.key] && found_by(history_, operation)) {
                events.emplace_back(operation.key, operation.completed, id);
            }
        }
        std::ranges::sort(events);
        KeyId key = 0;
        Possible possible;
        for (const auto& [on, index, id] : events) {
            if (std::exchange(key, on) != on) {
                possible = {};
            }
            const CompactOperation& operation = history_.operations[id];
            if (index == operation.completed) {
                see(possible, *found_by(history_, operation));
            } else if (operation.pair) {
                possible.cas(operation.argument, operation.second);
            } else {
                possible.write(operation.argument);
            }
        }
        return std::move(found_);
    }

  private:
    void see(Possible& possible, ValueId value) {
        if (possible.has(value)) {
            return;
        }
        // A cas whose outcome is unknown may have made it of the 0 that was there.
        Possible from_zero = possible;
        if (zero_) {
            from_zero.write(*zero_);
        }
        const ValueId first = zero_ && from_zero.has(value) ? *zero_ : value;
        possible.write(first);
        possible.write(value);
        if (std::ranges::find(found_, first) == found_.end()) {
            found_.push_back(first);
        }
    }

    const CompactHistory& history_;
    std::optional<ValueId> zero_;
    std::vector<EventIndex> first_done_;  ///< By key: the first completion of a mutation.
    std::vector<EventIndex> until_;       ///< By key.
    std::vector<ValueId> found_;
};

}  // namespace

std::vector<ValueId> found_before_written(const CompactHistory& history) {
    return Beginnings(history).run();
}

bool may_begin_with_zero(const CompactHistory& history) {
    return Beginnings(history).zero_was_found();
}

void settle_beginning(CompactHistory& history) {
    const auto zero = history.values.find(Value(0));
    const std::vector<ValueId> found = found_before_written(history);
    if (!history.initial) {
        if (!zero || std::ranges::find(found, *zero) == found.end()) {
            return;
        }
        history.initial = Value(0);
    }
    if (history.initial->is_null()) {
        return;
    }
    for (CompactOperation& operation : history.operations) {
        if (operation.outcome == Outcome::ok && operation.result == null_value &&
            is_read(history.functions.at(operation.function))) {
            operation.any_result = true;
        }
    }
}

}  // namespace squall::history::formats
