#include "harness/run/operations.hpp"

#include <algorithm>

#include "checker/coverage.hpp"
#include "harness/run/plan/client_slots.hpp"
#include "harness/run/serving.hpp"

namespace squall::harness {

using history::Event;
using history::EventType;
using history::Outcome;

namespace {

// A plan has fewer operations than this, and therefore fewer clients.
constexpr ClientId first_audit_client = 20'000'000;
// With Plan::late_bound, the workload's client numbers have gaps.
constexpr ClientId first_audit_client_after_gaps = 1'000'000'000;
// The simulator's request tokens have 48 bits for the operation.
constexpr OpId first_audit_op = OpId{1} << 47U;

/// Only the client that got a lock can release it, so its slot cannot continue without it.
bool keeps_client(const workloads::Request& request) {
    return request.function == "acquire" || request.function == "release";
}

}  // namespace

Operations::Operations(const Plan& plan, RunOutput& output, bool audit)
    : timeout_(plan.operation_timeout),
      late_bound_(plan.late_bound),
      slots_(static_cast<ClientId>(slot_count(plan))),
      anywhere_(plan.followers_serve),
      audit_(audit),
      values_(plan),
      output_(output),
      next_client_(audit ? first_audit_client : plan.facts().first_client),
      next_op_(audit ? first_audit_op : 1) {
    if (audit && late_bound_ > Duration{}) {
        next_client_ = first_audit_client_after_gaps;
    }
}

void Operations::advance(Session& session, const Completed& ended) {
    const EventType outcome = ended.event.type;
    // Transactions that only read are numbered like any other.
    if (outcome == EventType::ok && workloads::is_mutation(ended.request.function)) {
        ++session.done;
    }
    // An operation with an unknown outcome may still be running, so its client may not start
    // another. A client that the server has forgotten would be rejected permanently.
    if (outcome != EventType::info && ended.event.error != "session-expired") {
        return;
    }
    if (late_bound_ == Duration{} || audit_ || ended.owner.final_reader) {
        session = new_session();
        return;
    }
    // No event shows a replacement at a timeout, so the number has to tell the slot (ClientSlots).
    session = {session.client + slots_};
    next_client_ = std::max(next_client_, session.client + 1);
}

void Operations::invoke(
    Owner owner, const Session& session, NodeId node, workloads::Request request, bool pinned) {
    Event event;
    event.type = EventType::invoke;
    event.client = session.client;
    event.node = node;
    event.function = request.function;
    event.key = request.key;
    event.value = request.value;
    event.final_read = owner.final_reader;
    const NodeMask avoided =
        bypassed_ | (shielded_ != 0 && is_write(event) ? shielded_ : NodeMask{});
    output_.record(std::move(event), audit_);

    const OpId op = next_op_++;
    const std::uint64_t sequence =
        session.done + (workloads::is_mutation(request.function) ? 1U : 0U);
    const Duration wait =
        late_bound_ > Duration{} && keeps_client(request) ? timeout_ + late_bound_ : timeout_;
    // Thousands of large write-once keys would make every snapshot huge.
    workloads::Request sent = audit_ ? request : values_.expanded(request);
    output_.push(Invoke{Invocation{
        op, session.client, sequence, node, std::move(sent), anywhere_, wait, pinned, avoided}});
    open_.try_emplace(open_.end(),
                      op,
                      owner,
                      session.client,
                      std::move(request),
                      output_.now() + timeout_,
                      node,
                      false);
}

std::optional<Completed> Operations::complete(OpId op, const Answer& answer) {
    for (OpenOperations* operations : {&open_, &overdue_}) {
        if (const auto found = operations->extract(op)) {
            return finish(std::move(found.mapped()), answer);
        }
    }
    return std::nullopt;
}

std::vector<Completed> Operations::expire() {
    std::vector<Completed> expired;
    while (!open_.empty() && open_.begin()->second.deadline <= output_.now()) {
        if (late_bound_ == Duration{}) {
            expired.push_back(time_out(open_));
            continue;
        }
        Open& open = overdue_.insert(overdue_.end(), open_.extract(open_.begin()))->second;
        if (!keeps_client(open.request)) {
            Event& event = expired.emplace_back(completion_of(open)).event;
            event.type = EventType::info;
            event.error = "timeout";
            open.late = true;
        }
    }
    while (overdue_.size() > overdue_max || overdue_deadline() <= output_.now()) {
        if (Completed ended = time_out(overdue_); !ended.late) {
            expired.push_back(std::move(ended));
        }
    }
    return expired;
}

void Operations::close_overdue() {
    while (!overdue_.empty()) {
        time_out(overdue_);
    }
}

/// Ends the oldest one.
Completed Operations::time_out(OpenOperations& operations) {
    const auto oldest = operations.extract(operations.begin());
    Answer answer;
    // An abandoned read changes nothing, but a mutation may still take effect.
    answer.outcome =
        workloads::is_mutation(oldest.mapped().request.function) ? Outcome::info : Outcome::fail;
    answer.error = "timeout";
    Completed ended = finish(std::move(oldest.mapped()), answer);
    output_.push(Abandon{oldest.key()});
    return ended;
}

Time Operations::overdue_deadline() const {
    return overdue_.empty()
               ? Time::max()
               : std::min(overdue_.begin()->second.deadline + late_bound_, late_limit_);
}

std::optional<Time> Operations::next_deadline() const {
    if (open() == 0) {
        return std::nullopt;
    }
    return std::min(open_.empty() ? Time::max() : open_.begin()->second.deadline,
                    overdue_deadline());
}

Completed Operations::completion_of(Open open) const {
    Completed ended{.owner = open.owner,
                    .request = std::move(open.request),
                    .event = {},
                    .invoked = open.deadline - timeout_,
                    .asked = open.node,
                    .late = open.late};
    ended.event.client = open.client;
    ended.event.function = ended.request.function;
    ended.event.key = ended.request.key;
    ended.event.final_read = open.owner.final_reader;
    return ended;
}

Completed Operations::finish(Open open, const Answer& answer) {
    Completed ended = completion_of(std::move(open));
    Event& event = ended.event;
    event.node = answer.node;
    if (!answer.rule.empty()) {
        event.text = answer.rule;  // For the judge; history files do not have it.
    }
    for (const auto& [node, text] : answer.errors) {
        output_.error_responses().add(node, output_.now(), text);
    }
    switch (answer.outcome) {
        case Outcome::ok:
            event.type = EventType::ok;
            event.value = values_.contracted(answer.value);
            event.applied = answer.applied;
            event.position = answer.position;
            ++ok_;
            break;
        case Outcome::fail:
            event.type = EventType::fail;
            event.error = answer.error;
            ++fail_;
            break;
        case Outcome::info:
            event.type = EventType::info;
            event.error = answer.error;
            ++info_;
            break;
    }
    const bool answered = checker::tells_of_state(event);
    answered_ += answered ? 1U : 0U;
    ended.reception = answered && answer.node == ended.asked ? Reception::served : answer.reception;
    output_.record(event, audit_);
    return ended;
}

void Operations::count_into(Progress& progress) const {
    progress.invoked = next_op_ - 1;
    progress.ok = ok_;
    progress.fail = fail_;
    progress.info = info_;
}

}  // namespace squall::harness
