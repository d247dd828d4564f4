#include "history/formats/shapes.hpp"

#include <algorithm>
#include <initializer_list>
#include <string>
#include <string_view>

#include "history/formats/import.hpp"

namespace squall::history::formats {

namespace {

using ValueKind = ValueTable::Kind;

bool is_step(const Edn& step) {
    if (!step.is_sequence() || step.items.empty()) {
        return false;
    }
    const std::string& name = step.items.front().text;
    const std::size_t parts = step.items.size();
    return name == "r" || name == "read"
               ? parts == 2 || parts == 3
               : parts == 3 && (name == "w" || name == "write" || name == "append");
}

bool has_only(const CompactHistory& history, std::initializer_list<std::string_view> known) {
    return history.functions.size() ==
           static_cast<std::size_t>(std::ranges::count_if(known, [&](std::string_view function) {
               return history.functions.find(function).has_value();
           }));
}

template <typename Predicate>
bool has_operation(const CompactHistory& history, std::string_view name, const Predicate& matches) {
    const auto function = history.functions.find(name);
    return function && std::ranges::any_of(history.operations, [&](const auto& operation) {
               return operation.function == *function && matches(operation);
           });
}

bool returns(const CompactHistory& history, std::string_view function, ValueKind kind) {
    return has_operation(history, function, [&](const CompactOperation& operation) {
        return history.values.kind(operation.result) == kind;
    });
}

/// The parts of the last element of a list; empty unless both are lists.
std::vector<ValueId> last_entry(const ValueTable& values, ValueId list) {
    const bool nested = values.kind(list) == ValueKind::list && list != empty_list &&
                        values.kind(values.last(list)) == ValueKind::list;
    return nested ? values.elements(values.last(list)) : std::vector<ValueId>{};
}

/// A register only returns what was written, so lists that no write had belong to another object.
std::string model_of_reads_and_writes(const CompactHistory& history) {
    const ValueTable& values = history.values;
    if (!returns(history, "read", ValueKind::list) || returns(history, "read", ValueKind::number) ||
        returns(history, "read", ValueKind::text) ||
        has_operation(history, "write", [&](const CompactOperation& write) {
            return values.kind(write.argument) == ValueKind::list;
        })) {
        return "cas-register";
    }
    if (history.functions.find("write")) {
        return "set";
    }
    const bool balances = has_operation(history, "read", [&](const CompactOperation& read) {
        return last_entry(values, read.result).size() == 2;
    });
    return balances ? "bank" : "cas-register";
}

/// A versioned register is read with [nil nil], and its writes complete with their version.
bool has_versions(const CompactHistory& history) {
    const auto has_list = [&](const CompactOperation& operation) {
        return history.values.kind(operation.argument) == ValueKind::list;
    };
    const auto fills_version = [&](const CompactOperation& write) {
        return history.values.kind(write.result) == ValueKind::list &&
               lacks_version(history.values.value(write.argument));
    };
    // The registers of other models have either read and write, or get and put.
    const bool conditional =
        history.functions.find("read") && has_operation(history, "put", has_list);
    return conditional || has_operation(history, "read", has_list) ||
           has_operation(history, "write", fills_version);
}

/// The transfers of Squall's workload `bank` begin with a comparison.
bool has_conditional_transactions(const CompactHistory& history) {
    const ValueTable& values = history.values;
    const std::optional<ValueId> equals = values.find(Value(std::string("=")));
    return equals && has_operation(history, "txn", [&](const CompactOperation& transaction) {
               ValueId steps = transaction.argument;
               for (; !last_entry(values, steps).empty(); steps = values.front(steps)) {
                   if (last_entry(values, steps).front() == *equals) {
                       return true;
                   }
               }
               return false;
           });
}

/// Only Squall's lock workloads record the response to an acquire. If grants have tokens, the
/// service may promise fencing alone, which the history does not tell.
std::string model_of_locks(const CompactHistory& history) {
    if (returns(history, "acquire", ValueKind::number)) {
        return "fenced-lock";
    }
    if (has_operation(history, "acquire", [](const CompactOperation& acquire) {
            return acquire.applied != Applied::unsaid;
        })) {
        return "lock";
    }
    return has_only(history, {"acquire", "release"}) ? "mutex" : "";
}

}  // namespace

bool is_steps(const Edn& value) {
    return value.is_sequence() && !value.items.empty() && std::ranges::all_of(value.items, is_step);
}

bool is_steps_under_key(const Edn& value) {
    const Edn& pair = value.kind == Edn::Kind::tagged ? value.items.front() : value;
    return pair.is_sequence() && pair.items.size() == 2 && is_steps(pair.items[1]);
}

std::string implied_model(const CompactHistory& history) {
    if (has_only(history, {"read", "write", "cas", "put"}) && has_versions(history)) {
        return "versioned-register";
    }
    if (has_only(history, {"read", "write"})) {
        return model_of_reads_and_writes(history);
    }
    if (has_only(history, {"read", "write", "cas"})) {
        return "cas-register";
    }
    if (has_only(history, {"read", "write", "cas", "cas-or-create"})) {
        return "creating-register";
    }
    if (has_only(history, {"get", "put", "append", "delete", "cas"})) {
        return "kv";
    }
    if (has_only(history, {"read", "write", "cas", "delete"})) {
        return "cas-register";
    }
    if (has_only(history, {"acquire", "release", "read"})) {
        return model_of_locks(history);
    }
    if (has_only(history, {"enqueue", "dequeue", "drain"})) {
        return "queue";
    }
    if (has_only(history, {"append", "read"})) {
        return "append-list";
    }
    if (has_only(history, {"transfer", "read"}) || has_conditional_transactions(history)) {
        return "bank";
    }
    if (has_only(history, {"add", "read"})) {
        return returns(history, "read", ValueKind::list) ? "set" : "counter";
    }
    if ((history.functions.find("range") || history.functions.find("batch")) &&
        has_only(history, {"read", "write", "delete", "range", "batch", "watch"})) {
        return "key-value";
    }
    if (has_only(history, {"generate"})) {
        return "unique-ids";
    }
    if (has_only(history, {"leader"})) {
        return "election";
    }
    return has_only(history, {"watch", "write", "delete", "read"}) ? "watch" : "";
}

}  // namespace squall::history::formats
