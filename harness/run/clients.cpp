#include "harness/run/clients.hpp"

#include <algorithm>
#include <utility>

namespace squall::harness {

namespace {

// After a *fail* a client waits at least so long: a cluster without a leader refuses in no time
// (in virtual time: literally), and asking it in a tight loop would fill the history with nothing.
constexpr Duration pause_after_fail = std::chrono::milliseconds(5);

}  // namespace

Clients::Clients(const Plan& plan, workloads::Generator& generator, Operations& operations)
    : plan_(plan),
      generator_(generator),
      resting_(dynamic_cast<const workloads::RestingGenerator*>(&generator)),
      operations_(operations),
      gaps_(plan.seed, "gaps") {
    for (std::uint32_t slot = 0; slot < plan.concurrency; ++slot) {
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
        wait(slot, plan_.operations ? next_listed(slots_[slot]) : now + gap(slot));
    }
}

void Clients::stop() {
    stopped_ = true;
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

void Clients::run_due(Time now) {
    while (!due_.empty() && due_.top().first <= now) {
        const std::uint32_t index = due_.top().second;
        due_.pop();
        invoke_next(index, now);
    }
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
    workloads::Request request = generator_.operation(index, ordinal);
    const history::Value::List* values = request.value.as_list();
    if (!has_cas_ && request.function == "cas" && values != nullptr && !values->empty()) {
        request.function = "write";
        request.value = history::Value(values->back());
    }
    ++in_flight_;
    operations_.invoke(Owner{false, index}, slot.session, node, std::move(request), pinned);
}

void Clients::wait(std::uint32_t index, Time until) {
    if (until != never) {
        due_.emplace(until, index);
    }
}

void Clients::completed(Time now, const Completed& ended) {
    const std::uint32_t index = ended.owner.index;
    const history::EventType outcome = ended.event.type;
    Slot& slot = slots_[index];
    operations_.advance(slot.session, ended);
    if (!stopped_ && slot.next != never) {
        Duration pause{};
        if (outcome == history::EventType::fail) {
            pause = pause_after_fail;
        } else if (resting_ != nullptr) {
            pause = resting_->rest_after(ended.request, ended.event);
        }
        due_.emplace(std::max(slot.next, now + pause), index);
    }
    if (--in_flight_ == 0 && due_.empty() && !stopped_ && has_rounds()) {
        schedule_round(now);
    }
}

std::optional<Time> Clients::next_due() const {
    return due_.empty() ? std::nullopt : std::optional<Time>(due_.top().first);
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
