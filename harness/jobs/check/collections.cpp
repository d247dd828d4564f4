#include "harness/jobs/check/collections.hpp"

#include <algorithm>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "history/formats/import.hpp"
#include "history/text_input.hpp"

namespace squall::harness::check {
namespace {

using history::CompactHistory;
using history::CompactOperation;
using history::ValueId;

using KeyedElement = std::pair<history::KeyId, ValueId>;

bool has_result(const CompactHistory& history, const CompactOperation& operation) {
    return operation.outcome == history::Outcome::ok && !operation.any_result &&
           history::formats::is_read(history.functions.at(operation.function));
}

bool may_insert(const CompactHistory& history, const CompactOperation& operation) {
    return operation.outcome != history::Outcome::fail &&
           !history::formats::is_read(history.functions.at(operation.function));
}

std::multimap<KeyedElement, const CompactOperation*> insertions_of(const CompactHistory& history) {
    std::multimap<KeyedElement, const CompactOperation*> insertions;
    for (const CompactOperation& operation : history.operations) {
        if (may_insert(history, operation)) {
            insertions.emplace(KeyedElement{operation.key, operation.argument}, &operation);
        }
    }
    return insertions;
}

std::string element_text(const CompactHistory& history, ValueId element) {
    return history::printable(history::to_text(history.values.value(element)));
}

checker::Check violation_by(const CompactHistory& history,
                            history::OperationId id,
                            const char* detector,
                            const std::string& what) {
    const CompactOperation& operation = history.operations[id];
    const std::string& key = history.keys.at(operation.key);
    return {.name = "linearizable",
            .detector = detector,
            .verdict = checker::Verdict::invalid,
            .reason = fmt::format("{}c{} {}",
                                  key.empty() ? "" : "key " + history::printable(key) + ": ",
                                  history.clients[id],
                                  what),
            .evidence = {operation.invoked, operation.completed}};
}

}  // namespace

std::optional<checker::Check> duplicates_check(const CompactHistory& history) {
    const history::ValueTable& values = history.values;
    std::optional<std::multimap<KeyedElement, const CompactOperation*>> adds;
    std::set<KeyedElement> checked;
    std::vector<std::uint32_t> times(values.size());
    for (history::OperationId id = 0; id < history.operations.size(); ++id) {
        const CompactOperation& read = history.operations[id];
        if (!has_result(history, read) ||
            values.kind(read.result) != history::ValueTable::Kind::list ||
            !checked.emplace(read.key, read.result).second) {
            continue;
        }
        const std::vector<ValueId> elements = values.elements(read.result);
        for (const ValueId element : elements) {
            ++times[element];
        }
        for (const ValueId element : elements) {
            const std::uint32_t listed = std::exchange(times[element], 0);
            if (listed < 2) {
                continue;
            }
            if (!adds) {
                adds = insertions_of(history);
            }
            if (listed > adds->count({read.key, element})) {
                return violation_by(history,
                                    id,
                                    "set",
                                    fmt::format("read a set in which {} occurs {} times (#{})",
                                                element_text(history, element),
                                                listed,
                                                read.invoked));
            }
        }
    }
    return std::nullopt;
}

std::optional<checker::Check> drain_order_check(const CompactHistory& history) {
    const auto& operations = history.operations;
    if (std::ranges::adjacent_find(operations, {}, &CompactOperation::invoked) ==
        operations.end()) {
        return std::nullopt;
    }
    const auto enqueues = insertions_of(history);
    const CompactOperation* latest = nullptr;  // Among the elements of this drain so far.
    for (history::OperationId id = 0; id < operations.size(); ++id) {
        const CompactOperation& dequeue = operations[id];
        latest = id > 0 && operations[id - 1].invoked == dequeue.invoked ? latest : nullptr;
        const auto [first, end] = enqueues.equal_range({dequeue.key, dequeue.result});
        // An element that was enqueued twice does not tell which enqueue it came from.
        if (!has_result(history, dequeue) || first == end || std::next(first) != end) {
            continue;
        }
        const CompactOperation& enqueue = *first->second;
        if (latest != nullptr && enqueue.completed < latest->invoked) {
            return violation_by(
                history,
                id,
                "queue",
                fmt::format(
                    "drained {0} before {1} (#{2}), although {1} was enqueued (#{3}) before "
                    "{0} (#{4})",
                    element_text(history, latest->argument),
                    element_text(history, enqueue.argument),
                    dequeue.invoked,
                    enqueue.invoked,
                    latest->invoked));
        }
        latest = latest == nullptr || enqueue.invoked > latest->invoked ? &enqueue : latest;
    }
    return std::nullopt;
}

std::size_t unverified_elements(const CompactHistory& history) {
    const history::ValueTable& values = history.values;
    const auto dequeue = history.functions.find("dequeue");
    std::vector<const CompactOperation*> last_reads(history.keys.size());
    std::vector<KeyedElement> returned;
    for (const CompactOperation& operation : history.operations) {
        if (!has_result(history, operation)) {
            continue;
        }
        if (operation.function == dequeue && operation.result != history::null_value) {
            returned.emplace_back(operation.key, operation.result);
        } else {
            last_reads[operation.key] = &operation;
        }
    }
    for (const CompactOperation* read : last_reads) {
        if (read != nullptr && values.kind(read->result) == history::ValueTable::Kind::list) {
            for (const ValueId element : values.elements(read->result)) {
                returned.emplace_back(read->key, element);
            }
        }
    }
    std::ranges::sort(returned);
    return static_cast<std::size_t>(
        std::ranges::count_if(history.operations, [&](const CompactOperation& operation) {
            const CompactOperation* read = last_reads[operation.key];
            return operation.outcome == history::Outcome::ok && may_insert(history, operation) &&
                   (read == nullptr || read->invoked < operation.completed) &&
                   !std::ranges::binary_search(returned,
                                               KeyedElement{operation.key, operation.argument});
        }));
}

}  // namespace squall::harness::check
