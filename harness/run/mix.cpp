#include "harness/run/mix.hpp"

#include <algorithm>
#include <array>
#include <string>
#include <utility>

#include "harness/run/plan/limits.hpp"
#include "history/assert.hpp"

namespace squall::harness {

namespace {

static_assert(limits::nodes_max < 8 * sizeof(NodeMask));

constexpr std::array node_blends{Blend::only_reads,
                                 Blend::only_reads,
                                 Blend::only_reads,
                                 Blend::mostly_reads,
                                 Blend::usual,
                                 Blend::mostly_writes,
                                 Blend::mostly_writes};
constexpr std::uint64_t quiet_one_in = 10;
// The numbers of nodes select the other draws of a period.
constexpr std::uint64_t writer_draw = 0;
constexpr std::uint64_t quiet_draw = limits::nodes_max + 1;

/// Returns the nodes that are paused, or that lack two-way links to a majority.
NodeMask isolated_by(const nemesis::ActiveFaults& faults, NodeId nodes) {
    NodeMask isolated = 0;
    for (NodeId node = 1; node <= nodes; ++node) {
        std::uint32_t linked = 0;
        for (NodeId other = 1; other <= nodes; ++other) {
            const bool cut = faults.rule({.from = node, .to = other}).cut ||
                             faults.rule({.from = other, .to = node}).cut;
            linked += cut ? 0U : 1U;
        }
        if (faults.paused(node) || 2 * linked <= nodes) {
            isolated |= node_bit(node);
        }
    }
    return isolated;
}

}  // namespace

bool can_only_read(const Plan& plan) {
    const workloads::Workload* workload = workloads::find_workload(plan.workload);
    return workload != nullptr &&
           (workload->interface() == workloads::Interface::transactions ||
            workload->interface() == workloads::Interface::ranges ||
            (workload->interface() == workloads::Interface::objects && !workload->model().empty()));
}

workloads::Request as_read(workloads::Request request) {
    using history::Value;
    if (request.function == "range" || request.function == "watch") {
        return request;
    }
    if (request.function != "txn") {
        request.function = "read";
        request.value = Value();
        return request;
    }
    // The last step of each key decides its position, because a bank expects its accounts in order.
    SQUALL_ASSERT(request.value.as_list() != nullptr);
    Value::List reads;
    for (const Value& step : *request.value.as_list()) {
        Value read(Value::List{std::string("r"), step.as_list()->at(1), Value()});
        std::erase(reads, read);
        reads.push_back(std::move(read));
    }
    request.value = Value(std::move(reads));
    return request;
}

// The share that --availability requires refers to the workload's own mix.
Mix::Mix(const Plan& plan)
    : plan_(plan),
      stream_(plan.seed, "mix"),
      varies_(plan.mix_period > Duration{} && plan.availability == 0 && can_only_read(plan)) {}

void Mix::advance(Time now, const nemesis::ActiveFaults& faults) {
    // The time limit must not matter here, because a realised plan may have a longer one.
    if (!varies_) {
        return;
    }
    period_ = static_cast<std::uint64_t>(now / plan_.mix_period);
    if (std::ranges::equal(
            faults_, faults.active(), {}, {}, [](const auto& entry) { return entry.first; })) {
        return;
    }
    faults_.clear();
    for (const auto& [id, fault] : faults.active()) {
        faults_.push_back(id);
    }
    // A node that has only reads when its isolation begins keeps them until the end.
    const NodeMask before = std::exchange(isolated_, isolated_by(faults, plan_.nodes));
    for (NodeId node = 1; node <= plan_.nodes; ++node) {
        if (drawn(node) == Blend::only_reads) {
            shielded_ |= node_bit(node) & ~before;
        }
    }
    shielded_ &= isolated_;
}

void Mix::stop() {
    varies_ = false;
    period_ = 0;
    shielded_ = 0;
}

Blend Mix::of(NodeId node) const {
    if ((shielded() & node_bit(node)) != 0) {
        return Blend::only_reads;
    }
    // The reads of a shielded node can only be stale if the others write.
    return shielded_ != 0 ? Blend::usual : drawn(node);
}

Blend Mix::drawn(NodeId node) const {
    if (period_ == 0) {
        return Blend::usual;
    }
    // One client that follows redirects keeps writing, because faults may wait for a write.
    const std::uint32_t first = plan_.pinned_clients < plan_.concurrency ? plan_.pinned_clients : 0;
    const std::uint64_t writer =
        first + stream_.below(plan_.concurrency - first, writer_draw, period_);
    const Blend blend = node_blends.at(stream_.below(node_blends.size(), node, period_));
    return blend == Blend::only_reads && node == writer % plan_.nodes + 1 ? Blend::usual : blend;
}

/// A single run has no quiet periods, because each of its classes must hit a serving cluster.
bool Mix::quiet() const {
    return period_ > 0 && plan_.swarm && !plan_.operations && shielded_ == 0 &&
           stream_.below(quiet_one_in, quiet_draw, period_) == 0;
}

}  // namespace squall::harness
