#include "harness/run/clients.hpp"

#include <algorithm>
#include <utility>

#include "harness/run/plan/client_slots.hpp"
#include "history/assert.hpp"

namespace squall::harness {

namespace {

// After a *fail* a client waits at least so long: a cluster without a leader refuses in no time
// (in virtual time: literally), and asking it in a tight loop would fill the history with nothing.
constexpr Duration pause_after_fail = std::chrono::milliseconds(5);

/// A client must not sleep through a whole term, and the availability bound only allows for pauses
/// below its timeout.
Duration longest_back_off(const Plan& plan) {
    return std::max(pause_after_fail,
                    std::min(plan.timing.election_min, plan.operation_timeout / 2));
}

/// A node gets no more than its share of the rate, and of the spare slots.
Duration spare_read_interval(const Plan& plan) {
    const Duration by_slots = plan.operation_timeout * std::max(plan.nodes, 4U) / spare_slots_max;
    const double by_rate =
        plan.rate > 0 ? std::min(plan.nodes / plan.rate, history::to_seconds(plan.time_limit)) : 0;
    return std::max({by_slots, history::from_seconds(by_rate), pause_after_fail});
}

}  // namespace

Clients::Clients(const Plan& plan,
                 workloads::Generator& generator,
                 Operations& operations,
                 const Mix& mix)
    : plan_(plan),
      generator_(generator),
      resting_(dynamic_cast<const workloads::RestingGenerator*>(&generator)),
      operations_(operations),
      mix_(mix),
      gaps_(plan.seed, "gaps"),
      choices_(plan.seed, "clients"),
      // Backing off would raise the share of successes that --availability measures.
      backs_off_(plan.clients_back_off && !plan.operations && plan.availability == 0),
      shares_sequence_((backs_off_ || plan.mix_period > Duration{}) && !plan.operations &&
                       can_only_read(plan)),
      read_interval_(spare_read_interval(plan)),
      flows_(backs_off_ && shares_sequence_ ? plan.nodes + 1 : 0) {
    for (std::uint32_t slot = 0; slot < slot_count(plan); ++slot) {
        slots_.push_back(Slot{operations.new_session(), slot % plan.nodes + 1, 0, {}, {}});
    }
    if (plan.operations) {
        for (const PlannedOperation& operation : *plan.operations) {
            slots_.at(operation.slot).listed.push_back(&operation);
        }
    }
}

void Clients::start(Time now) {
    if (has_rounds()) {
        schedule_round(now);
        return;
    }
    for (std::uint32_t slot = 0; slot < slots_.size(); ++slot) {
        if (plan_.operations) {
            wait(slot, next_listed(slots_[slot]));
        } else if (slot < plan_.concurrency) {
            wait(slot, now + gap(slot));
        } else {
            idle_spares_.insert(idle_spares_.begin(), slot);
        }
    }
}

void Clients::stop() {
    stopped_ = true;
    disturbed_ = false;
    due_ = {};
}

void Clients::hasten(Time now, Duration gap_max) {
    gap_max_ = gap_max;
    for (Slot& slot : slots_) {
        slot.next = std::min(slot.next, now + gap_max);
    }
    for (auto waiting = std::exchange(due_, {}); !waiting.empty(); waiting.pop()) {
        due_.emplace(std::min(waiting.top().first, now + gap_max), waiting.top().second);
    }
}

void Clients::run_due(Time now, bool disturbed) {
    // A main phase that is extended for more operations needs its clients again.
    const bool idle = plan_.idle_from > Time{} && !plan_.operations && now >= plan_.idle_from &&
                      now < plan_.time_limit;
    while (!due_.empty() && due_.top().first <= now) {
        const std::uint32_t index = due_.top().second;
        due_.pop();
        idle ? wait(index, plan_.time_limit) : invoke_next(index, now);
    }
    // Without a fault, a node holds requests because it is overloaded, and must not get more.
    disturbed_ = disturbed && !stopped_ && !idle;
    for (NodeId node = 1; disturbed_ && node < flows_.size(); ++node) {
        if (flows_[node].waiting > 0 && flows_[node].next_read <= now) {
            read_from(node, now);
        }
    }
}

/// Spare slots never write, because writes with unknown outcomes are costly to check.
void Clients::read_from(NodeId node, Time now) {
    flows_[node].next_read = now + read_interval_;
    if (idle_spares_.empty()) {
        return;
    }
    const std::uint32_t index = idle_spares_.back();
    idle_spares_.pop_back();
    operations_.invoke(
        Owner{false, index}, slots_[index].session, node, as_read(next_shared()), true);
}

/// Generators choose keys by the ordinal. With its own ordinals, a slot that has waited or backed
/// off would stay on keys that the others no longer write, and its reads could never be stale.
workloads::Request Clients::next_shared() {
    const std::uint64_t number = shared_++;
    return generator_.operation(static_cast<std::uint32_t>(number % plan_.concurrency),
                                number / plan_.concurrency);
}

workloads::Request Clients::generate(std::uint32_t index, std::uint64_t ordinal) {
    if (!shares_sequence_) {
        return generator_.operation(index, ordinal);
    }
    const Blend blend = mix_.of(slots_[index].home);
    workloads::Request request = next_shared();
    if (blend == Blend::only_reads ||
        (blend == Blend::mostly_reads && choices_.below(4, index, 2 * ordinal) != 0)) {
        return as_read(std::move(request));
    }
    for (int skipped = 0;
         blend == Blend::mostly_writes && skipped < 2 && request == as_read(request);
         ++skipped) {
        request = next_shared();
    }
    return request;
}

void Clients::schedule_round(Time now) {
    delay_ = now - round_;
    round_ = never;
    for (const Slot& slot : slots_) {
        if (slot.ordinal < slot.listed.size()) {
            round_ = std::min(round_, slot.listed[slot.ordinal]->at);
        }
    }
    for (std::uint32_t slot = 0; slot < slots_.size(); ++slot) {
        wait(slot, next_listed(slots_[slot]));
    }
}

void Clients::invoke_next(std::uint32_t index, Time now) {
    Slot& slot = slots_[index];
    const std::uint64_t ordinal = slot.ordinal++;
    NodeId node = slot.home;
    bool pinned = index < plan_.pinned_clients;
    if (plan_.operations) {
        node = slot.listed[ordinal]->node;
        pinned = slot.listed[ordinal]->pinned;
        slot.next = next_listed(slot);
    } else {
        // From start to start, so that slow answers do not lower the rate; from this start, not
        // from when it was due, so that a stall is not followed by a burst.
        slot.next = now + gap(index);
        if (plan_.deleted_operations.contains({index, ordinal})) {
            wait(index, slot.next);
            return;
        }
    }
    workloads::Request request = generate(index, ordinal);
    const history::Value::List* values = request.value.as_list();
    if (!has_cas_ && request.function == "cas" && values != nullptr && !values->empty()) {
        request.function = "write";
        request.value = history::Value(values->back());
    }
    ++in_flight_;
    if (!flows_.empty()) {
        ++flows_.at(node).waiting;
        flows_[node].next_read = now + read_interval_;
    }
    operations_.invoke(Owner{false, index}, slot.session, node, std::move(request), pinned);
}

void Clients::wait(std::uint32_t index, Time until) {
    if (until != never) {
        due_.emplace(until, index);
    }
}

void Clients::completed(Time now, const Completed& ended) {
    const std::uint32_t index = ended.owner.index;
    Slot& slot = slots_[index];
    operations_.advance(slot.session, ended);
    if (!flows_.empty()) {
        Flow& flow = flows_.at(ended.asked);
        if (index >= plan_.concurrency) {
            idle_spares_.push_back(index);
            if (ended.event.type == history::EventType::fail && ended.event.error != "timeout") {
                flow.next_read = now + read_interval_ + longest_back_off(plan_);
            }
            return;
        }
        SQUALL_ASSERT(flow.waiting > 0);
        --flow.waiting;
    }
    if (!stopped_ && slot.next != never) {
        due_.emplace(std::max(slot.next, now + pause_after(ended)), index);
    }
    if (--in_flight_ == 0 && due_.empty() && !stopped_ && has_rounds()) {
        schedule_round(now);
    }
}

Duration Clients::pause_after(const Completed& ended) {
    Slot& slot = slots_[ended.owner.index];
    // A client that timed out has already waited.
    if (backs_off_ && ended.event.type != history::EventType::ok &&
        ended.event.error != "timeout") {
        const Duration longest = std::min(longest_back_off(plan_), gap_max_);
        slot.back_off = std::min(std::max(2 * slot.back_off, longest / 8), longest);
        // The jitter spreads the clients, so that one of them reaches a new leader early.
        const auto percent =
            static_cast<int>(50 + choices_.below(51, ended.owner.index, 2 * slot.ordinal + 1));
        return std::max(pause_after_fail, slot.back_off * percent / 100);
    }
    slot.back_off = {};
    if (ended.event.type == history::EventType::fail) {
        return pause_after_fail;
    }
    return resting_ == nullptr ? Duration{} : resting_->rest_after(ended.request, ended.event);
}

std::optional<Time> Clients::next_due() const {
    Time due = due_.empty() ? never : due_.top().first;
    for (const Flow& flow : flows_) {
        due = disturbed_ && flow.waiting > 0 ? std::min(due, flow.next_read) : due;
    }
    return due == never ? std::nullopt : std::optional(due);
}

Time Clients::next_listed(const Slot& slot) const {
    if (slot.ordinal >= slot.listed.size()) {
        return never;
    }
    const Time planned = slot.listed[slot.ordinal]->at;
    return has_rounds() && planned > round_ ? never : planned + delay_;
}

/// Uniform around the mean that gives the plan's rate.
Duration Clients::gap(std::uint32_t slot) const {
    if (plan_.rate <= 0) {
        return Duration::zero();
    }
    const double mean_ns = 1e9 * static_cast<double>(plan_.concurrency) / plan_.rate;
    const double drawn = 2 * mean_ns * gaps_.unit(slot, slots_[slot].ordinal);
    return std::min(Duration(static_cast<Duration::rep>(drawn)), gap_max_);
}

}  // namespace squall::harness
