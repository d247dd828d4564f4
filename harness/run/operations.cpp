#include "harness/run/operations.hpp"

#include "harness/plan/client_slots.hpp"

namespace squall::harness {

using history::Event;
using history::EventType;
using history::Outcome;

namespace {

// A plan has fewer operations than this, and therefore fewer clients.
constexpr ClientId first_audit_client = 20'000'000;
// The simulator's request tokens have 48 bits for the operation.
constexpr OpId first_audit_op = OpId{1} << 47U;

}  // namespace

Operations::Operations(const Plan& plan, RunOutput& output, bool audit)
    : timeout_(plan.operation_timeout),
      anywhere_(plan.followers_serve),
      audit_(audit),
      output_(output),
      next_client_(audit ? first_audit_client : first_client(plan)),
      next_op_(audit ? first_audit_op : 1) {}

void Operations::advance(Session& session, const Completed& ended) {
    const EventType outcome = ended.event.type;
    // Transactions that only read are numbered like any other.
    if (outcome == EventType::ok && workloads::is_mutation(ended.request.function)) {
        ++session.done;
    }
    // An operation with an unknown outcome may still be running, so its client may not start
    // another. A client that the server has forgotten would be rejected permanently.
    if (outcome == EventType::info || ended.event.error == "session-expired") {
        session = new_session();
    }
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
    output_.record(std::move(event), audit_);

    const OpId op = next_op_++;
    const std::uint64_t sequence =
        session.done + (workloads::is_mutation(request.function) ? 1U : 0U);
    output_.push(Invoke{
        Invocation{op, session.client, sequence, node, request, anywhere_, timeout_, pinned}});
    open_.try_emplace(
        open_.end(), op, owner, session.client, std::move(request), output_.now() + timeout_);
}

std::optional<Completed> Operations::complete(OpId op, const Answer& answer) {
    std::optional<Completed> ended;
    if (const auto found = open_.find(op); found != open_.end()) {
        finish(found, answer, ended.emplace());
    }
    return ended;
}

std::vector<Completed> Operations::expire() {
    std::vector<Completed> expired;
    while (!open_.empty() && open_.begin()->second.deadline <= output_.now()) {
        const auto& [op, open] = *open_.begin();
        Answer answer;
        // A read that nobody waits for any more changes nothing; a mutation may yet take effect.
        answer.outcome =
            workloads::is_mutation(open.request.function) ? Outcome::info : Outcome::fail;
        answer.error = "timeout";
        const OpId abandoned = op;
        finish(open_.begin(), answer, expired.emplace_back());
        output_.push(Abandon{abandoned});
    }
    return expired;
}

std::optional<Time> Operations::next_deadline() const {
    return open_.empty() ? std::nullopt : std::optional<Time>(open_.begin()->second.deadline);
}

void Operations::finish(OpenOperations::iterator position, const Answer& answer, Completed& ended) {
    const ClientId client = position->second.client;
    ended.owner = position->second.owner;
    ended.request = std::move(position->second.request);
    ended.invoked = position->second.deadline - timeout_;
    open_.erase(position);

    Event& event = ended.event;
    event.client = client;
    event.node = answer.node;
    event.function = ended.request.function;
    event.key = ended.request.key;
    event.final_read = ended.owner.final_reader;
    if (!answer.rule.empty()) {
        event.text = answer.rule;  // For the judge; history files do not have it.
    }
    switch (answer.outcome) {
        case Outcome::ok:
            event.type = EventType::ok;
            event.value = answer.value;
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
    output_.record(event, audit_);
}

void Operations::count_into(Progress& progress) const {
    progress.invoked = next_op_ - 1;
    progress.ok = ok_;
    progress.fail = fail_;
    progress.info = info_;
}

}  // namespace squall::harness
