#include "harness/run/attempts.hpp"

#include <algorithm>
#include <utility>

#include "harness/run/transactions.hpp"
#include "harness/support/failure.hpp"
#include "history/number_text.hpp"

namespace squall::harness {

namespace {

/// More attempts than nodes, so that a hint which was just outdated can still be followed up.
constexpr int spare_attempts = 2;

Reception reception_of(const NodeReply& reply) {
    if (reply.status == NodeReply::Status::ok) {
        return Reception::served;
    }
    // With a system's own error, the hint is the client's guess and not the node's.
    if (reply.redirect || (reply.leader != 0 && reply.error.empty())) {
        return Reception::redirect;
    }
    return reply.status == NodeReply::Status::not_leader ? Reception::refusal : Reception::error;
}

/// Takes a count or a truth value. Any other response to a delete does not tell.
std::optional<bool> deleted_something(const history::Value& value) {
    if (const std::int64_t* count = value.as_int()) {
        return *count > 0;
    }
    const std::string* word = value.as_string();
    return word != nullptr && (*word == "true" || *word == "false") ? std::optional(*word == "true")
                                                                    : std::nullopt;
}

}  // namespace

Attempts::Attempts(Invocation invocation, std::uint32_t nodes)
    : invocation_(std::move(invocation)),
      nodes_(nodes),
      mutation_(workloads::is_mutation(invocation_.request.function)) {}

Attempts::Step Attempts::start() {
    return send(invocation_.node);
}

Attempts::Step Attempts::on_reply(const NodeReply& reply) {
    const auto why = [&reply](std::string_view status) {
        return reply.error.empty() ? status : std::string_view(reply.error);
    };
    if (mutation_ && !reply.rule.empty()) {
        rule_ = reply.rule;
    }
    // A failed comparison and a missing key are results.
    if (!reply.text.empty() && reply.error != "precondition-failed" &&
        !reply.error.starts_with("key-")) {
        errors_.emplace_back(asked_, reply.text);
    }
    if (attempts_ == 1) {
        reception_ = reception_of(reply);
    }
    switch (reply.status) {
        case NodeReply::Status::ok:
            return answer(reply);
        case NodeReply::Status::not_leader:
            return next(reply.leader, why("not-leader"), asked_);
        case NodeReply::Status::unknown:
            return doubtful(reply.leader, why("unknown"), asked_);
        case NodeReply::Status::overloaded:
            return refuse(why("overloaded"), asked_);
        case NodeReply::Status::session_expired:
            // A copy of a transaction may have taken effect, with an answer too long to be kept.
            if (invocation_.request.function == "txn" && doubt_.empty()) {
                doubt_ = why("session-expired");
            }
            return refuse(why("session-expired"), asked_);
        case NodeReply::Status::malformed:
            return refuse(why("malformed"), asked_);
        case NodeReply::Status::refused:
            return refuse(why("refused"), asked_);
    }
    return refuse("malformed", asked_);
}

Attempts::Step Attempts::on_refused() {
    return next(0, "connection-refused", 0);
}

Attempts::Step Attempts::on_lost() {
    return doubtful(0, "connection-lost", 0);
}

Attempts::Step Attempts::send(NodeId node) {
    asked_ = node;
    ++attempts_;
    return Send{node};
}

Attempts::Step Attempts::next(NodeId hint, std::string_view why, NodeId answered) {
    if (invocation_.pinned || attempts_ >= static_cast<int>(nodes_) + spare_attempts) {
        return refuse(why, answered);
    }
    const bool usable = hint >= 1 && hint <= nodes_ && hint != asked_ &&
                        (invocation_.avoided & node_bit(hint)) == 0;
    const NodeId node =
        usable ? hint : first_allowed(asked_ % nodes_ + 1, nodes_, invocation_.avoided);
    return node == 0 ? Step(refuse(why, answered)) : send(node);
}

Attempts::Step Attempts::doubtful(NodeId hint, std::string_view why, NodeId answered) {
    // A read leaves nothing behind, so that asking again is the same as asking for the first time.
    if (mutation_) {
        doubt_ = why;
        // Without a number the server cannot tell that a second request is the first one again.
        if (invocation_.sequence == 0) {
            return refuse(why, answered);
        }
    }
    return next(hint, why, answered);
}

Answer Attempts::refuse(std::string_view why, NodeId answered) const {
    Answer answer;
    answer.outcome = doubt_.empty() ? history::Outcome::fail : history::Outcome::info;
    answer.error = doubt_.empty() ? why : std::string_view(doubt_);
    answer.node = answered;
    answer.reception = reception_;
    answer.rule = rule_;
    answer.errors = errors_;
    return answer;
}

Answer Attempts::answer(const NodeReply& reply) const {
    Answer answer;
    answer.outcome = history::Outcome::ok;
    answer.node = asked_;
    answer.reception = reception_;
    answer.rule = rule_;
    answer.errors = errors_;
    if (invocation_.request.function == "txn") {
        return answer_to_transaction(reply, std::move(answer));
    }
    const std::string& function = invocation_.request.function;
    if (workloads::is_conditional(function)) {
        answer.applied = reply.applied;
    } else if (workloads::may_be_refused(function)) {
        answer.applied = reply.applied ? std::nullopt : std::optional(false);
    } else if (mutation_ && !reply.applied) {
        // It had no effect, but it has used its number up: the client cannot go on with it.
        answer.outcome = history::Outcome::info;
        answer.error = std::string("not-applied");
        return answer;
    }
    if (function == "delete" && reply.value) {
        answer.applied = deleted_something(*reply.value);
    }
    const bool mismatch = workloads::is_conditional(function) && !reply.applied;
    if (reply.value && (workloads::answers_with_value(function) || mismatch)) {
        answer.value = seen_as(invocation_.request.object, *reply.value);
    }
    if (reply.position != history::LogPosition{}) {
        answer.position = reply.position;
    }
    return answer;
}

Answer Attempts::answer_to_transaction(const NodeReply& reply, Answer answer) const {
    const std::optional<history::Value> steps =
        reply.value ? answered_steps(invocation_.request.value, *reply.value) : std::nullopt;
    if (!steps) {
        answer.outcome = history::Outcome::info;
        answer.error = reply.applied ? "unexpected-reply" : "not-applied";
        return answer;
    }
    answer.value = *steps;
    answer.applied = reply.applied;
    if (reply.position != history::LogPosition{}) {
        answer.position = reply.position;
    }
    return answer;
}

std::string to_wire(const history::Value& value) {
    if (const std::int64_t* number = value.as_int()) {
        return std::to_string(*number);
    }
    if (const std::string* text = value.as_string()) {
        return *text;
    }
    throw Failure("a value that is neither an integer nor a string cannot be sent to a node");
}

history::Value from_wire(const std::string& bytes) {
    const auto number = history::parse_number<std::int64_t>(bytes);
    // Only the form that to_wire produces, so that "007" and "-0" stay the strings they are.
    if (number && std::to_string(*number) == bytes) {
        return *number;
    }
    return bytes;
}

std::string suffix_to_wire(const workloads::Request& request) {
    const bool elements =
        request.object == workloads::Object::list || request.object == workloads::Object::set;
    return to_wire(request.value) + (elements ? "," : "");
}

history::Value seen_as(workloads::Object object, const history::Value& value) {
    if (object == workloads::Object::set && value.as_list() != nullptr) {
        history::Value::List sorted = *value.as_list();
        std::ranges::sort(sorted);
        return sorted;
    }
    const std::string* bytes = value.as_string();
    const bool elements = object == workloads::Object::list || object == workloads::Object::set;
    if (!elements || bytes == nullptr || !bytes->ends_with(',')) {
        return value;
    }
    history::Value::List list;
    for (std::size_t begin = 0; begin < bytes->size();) {
        const std::size_t end = bytes->find(',', begin);
        list.push_back(from_wire(bytes->substr(begin, end - begin)));
        begin = end + 1;
    }
    if (object == workloads::Object::set) {
        std::sort(list.begin(), list.end());
    }
    return list;
}

}  // namespace squall::harness
