#include "harness/systems/services/collections.hpp"

#include <utility>

#include "harness/systems/services/answer_text.hpp"

namespace squall::harness::services {
namespace {

using history::Value;
using workloads::Object;

constexpr int conflicts_max = 3;

// An empty text or a 0 may read as an absent key, so an empty collection is stored as this list,
// and a counter as one more than its value.
constexpr std::string_view empty_list = "0,";

/// Removes the mark of an empty collection. Anything else stays, for the checker to reject.
Value without_mark(const Value& stored) {
    if (const std::int64_t* number = stored.as_int(); number != nullptr && *number > 0) {
        return *number - 1;
    }
    if (const std::string* text = stored.as_string();
        text != nullptr && text->starts_with(empty_list)) {
        return *text == empty_list ? Value() : Value(text->substr(empty_list.size()));
    }
    return stored;
}

}  // namespace

std::string_view native_function(std::string_view workload) {
    if (workload == "counter") {
        return "increment";
    }
    return workload == "set" || workload == "append" ? "append" : "";
}

bool serves_collections(std::string_view native, const OffersFunction& offers) {
    return offers("read") && (offers(native) || (offers("write") && offers("cas")));
}

CollectionOperation::CollectionOperation(CollectionKeys& keys, workloads::Request request)
    : keys_(keys), request_(std::move(request)) {}

workloads::Request CollectionOperation::first() {
    if (keys_.stored.contains(request_.key)) {
        return read();
    }
    created_ = request_.key + "v" + std::to_string(++keys_.attempts);
    return {"write",
            created_,
            request_.object == Object::counter ? Value(1) : Value(std::string(empty_list))};
}

workloads::Request CollectionOperation::read() {
    step_ = Step::read;
    return {"read", keys_.stored.at(request_.key), {}};
}

CollectionOperation::Next CollectionOperation::heard(NodeReply reply) {
    const bool ok = reply.status == NodeReply::Status::ok;
    if (step_ == Step::create) {
        if (!ok) {
            return without_effect("not-created");
        }
        keys_.stored.try_emplace(request_.key, created_);
        return read();
    }
    if (step_ == Step::read) {
        const char* why = reply.error.starts_with("unexpected-") ? "unexpected-answer" : "not-read";
        return ok ? after_read(std::move(reply)) : Next(without_effect(why));
    }
    if (reply.status != NodeReply::Status::refused && !(ok && !reply.applied)) {
        return reply;
    }
    if (++conflicts_ < conflicts_max) {
        return read();
    }
    return refusal("changed-meanwhile");
}

CollectionOperation::Next CollectionOperation::after_read(NodeReply reply) {
    const Value stored = reply.value.value_or(Value());
    if (request_.function == "read") {
        reply.value = without_mark(stored);
        return reply;
    }
    Value changed;
    std::int64_t sum = 0;
    if (request_.object != Object::counter && stored.as_string() != nullptr) {
        changed = *stored.as_string() + suffix_to_wire(request_);
    } else if (stored.as_int() != nullptr && request_.value.as_int() != nullptr &&
               !__builtin_add_overflow(*stored.as_int(), *request_.value.as_int(), &sum)) {
        changed = sum;
    } else {
        return without_effect("unexpected-value");
    }
    step_ = Step::replace;
    return workloads::Request{"cas", keys_.stored.at(request_.key), Value::List{stored, changed}};
}

NodeReply CollectionOperation::lost() const {
    constexpr const char* why = "connection-lost";
    return step_ == Step::replace ? doubtful(why) : without_effect(why);
}

}  // namespace squall::harness::services
