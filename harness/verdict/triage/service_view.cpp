#include "harness/verdict/triage/service_view.hpp"

#include <algorithm>
#include <cstddef>
#include <iterator>

#include "workloads/workload.hpp"

namespace squall::harness::triage {
namespace {

using history::Duration;
using history::NodeId;
using history::Operation;
using history::Outcome;
using history::Time;
using history::Value;

/// With fewer, chance decides.
constexpr std::size_t enough = 20;
/// Elections change the writer now and then; so many changes are those of clients.
constexpr std::size_t writes_per_change = 5;
/// Of the reads, that others than the writer answer. A few are answered while the leader changes.
constexpr std::size_t reads_per_other = 10;

bool only_reads(const Operation& operation) {
    return !workloads::is_mutation(operation.function);
}

/// What a register holds after the operation; nothing for other objects.
std::optional<Value> written(const Operation& operation) {
    if (operation.function == "write") {
        return operation.argument;
    }
    const Value::List* pair = operation.function == "cas" ? operation.argument.as_list() : nullptr;
    return pair != nullptr && pair->size() == 2 ? std::optional(pair->back()) : std::nullopt;
}

bool was_served(const Operation& operation) {
    return operation.outcome == Outcome::ok && operation.node != 0;
}

/// Lists only grow, so an element is gone if a final read lacks it and no later read has it.
Later what_became_of_element(const Operation& append,
                             const Operation& answer,
                             std::span<const Operation> operations) {
    Later later = Later::unknown;
    for (const Operation& read : operations) {
        const Value::List* elements = read.result.as_list();
        if (!was_served(read) || read.function != "read" || read.key != append.key ||
            elements == nullptr || read.completed < answer.completed) {
            continue;
        }
        if (std::ranges::count(*elements, append.argument) > 0) {
            return Later::seen;
        }
        later = read.final_read && read.node != answer.node ? Later::gone : later;
    }
    return later;
}

}  // namespace

ServiceView::ServiceView(std::span<const Operation> operations) {
    for (const Operation& operation : operations) {
        if (was_served(operation) && !only_reads(operation)) {
            taken_.push_back({operation.invoked_at, operation.completed_at, operation.node});
        }
    }
    std::ranges::stable_sort(taken_, {}, &Taken::at);
    std::size_t changes = 0;
    for (std::size_t i = 1; i < taken_.size(); ++i) {
        changes += taken_[i].node != taken_[i - 1].node ? 1U : 0U;
    }
    any_node_writes_ = taken_.size() < enough || changes * writes_per_change > taken_.size();

    std::size_t reads = 0;
    std::size_t by_others = 0;
    for (const Operation& operation : operations) {
        if (was_served(operation) && only_reads(operation)) {
            const NodeId writer = writer_at(operation.completed_at);
            reads += writer != 0 ? 1U : 0U;
            by_others += writer != 0 && writer != operation.node ? 1U : 0U;
        }
    }
    any_node_reads_ = reads >= enough && by_others * reads_per_other > reads;
}

std::vector<ServiceView::Taken>::const_iterator ServiceView::after(Time time) const {
    return std::ranges::upper_bound(taken_, time, {}, &Taken::at);
}

NodeId ServiceView::writer_at(Time time) const {
    const auto next = after(time);
    return next == taken_.begin() ? 0 : std::prev(next)->node;
}

NodeId ServiceView::next_writer(Time time) const {
    const auto next = after(time);
    return next == taken_.end() ? 0 : next->node;
}

bool ServiceView::wrote_earlier(NodeId node, Time time) const {
    return std::any_of(
        taken_.begin(), after(time), [&](const Taken& taken) { return taken.node == node; });
}

Time ServiceView::writer_since(Time time) const {
    auto first = after(time);
    const NodeId writer = writer_at(time);
    Time since = time;
    while (first != taken_.begin() && std::prev(first)->node == writer) {
        --first;
        since = first->at;
    }
    return since;
}

std::optional<std::pair<NodeId, NodeId>> ServiceView::two_writers(Time time,
                                                                  Duration around,
                                                                  Duration election) const {
    // A, B, A, B: one answer of A may have been on its way while B took over.
    constexpr std::size_t changes = 3;
    std::vector<Taken> turns;  // The last write before each change, and the first after it.
    for (const Taken& taken : taken_) {
        if (taken.at < time - around || taken.at > time + around) {
            continue;
        }
        // What was asked before the other one began may just have been answered late.
        if (!turns.empty() && turns.back().node != taken.node && taken.asked < turns.back().at) {
            continue;
        }
        if (!turns.empty() && turns.back().node == taken.node) {
            turns.back() = turns.size() == 1 ? taken : turns.back();
            continue;
        }
        turns.push_back(taken);
        if (turns.size() > changes) {
            const std::size_t last = turns.size() - 1;
            if (turns[last].node == turns[last - 2].node &&
                turns[last - 1].node == turns[last - 3].node &&
                turns[last].at - turns[last - 2].at < election) {
                return std::minmax(turns[last].node, turns[last - 1].node);
            }
        }
    }
    return std::nullopt;
}

Later what_became_of(const Operation& write,
                     const Operation& answer,
                     std::span<const Operation> operations,
                     Duration patience) {
    // A list without elements may read as nil.
    if (write.function == "append" &&
        (answer.result.as_list() != nullptr || answer.result == Value())) {
        return what_became_of_element(write, answer, operations);
    }
    const std::optional<Value> value = written(write);
    if (!value || answer.result == *value) {
        return Later::unknown;
    }
    // From then on nobody can expect to find either of the two.
    std::uint64_t overwritten = history::never;
    for (const Operation& operation : operations) {
        if (operation.key == write.key && !only_reads(operation) &&
            operation.outcome != Outcome::fail && operation.completed > answer.invoked) {
            overwritten = std::min(overwritten, operation.invoked);
        }
    }
    Later later = Later::unknown;
    for (const Operation& operation : operations) {
        const Value::List* expected = operation.function == "cas" && was_served(operation)
                                          ? operation.argument.as_list()
                                          : nullptr;
        if (expected != nullptr && !expected->empty() && operation.key == write.key &&
            operation.completed > answer.completed && expected->front() == *value) {
            return Later::seen;
        }
        if (!was_served(operation) || !only_reads(operation) || operation.key != write.key ||
            operation.function != answer.function || operation.completed < answer.completed) {
            continue;
        }
        if (operation.result == *value) {
            return Later::seen;
        }
        if (operation.node != answer.node && operation.invoked > answer.completed &&
            operation.invoked_at - answer.completed_at > patience &&
            operation.completed < overwritten && operation.result == answer.result) {
            later = Later::gone;
        }
    }
    return later;
}

}  // namespace squall::harness::triage
