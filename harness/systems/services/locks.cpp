#include "harness/systems/services/locks.hpp"

#include <nlohmann/json.hpp>

#include "harness/systems/services/answer_text.hpp"
#include "harness/systems/services/resp.hpp"

namespace squall::harness::services {

namespace {

using Json = nlohmann::json;

[[nodiscard]] NodeReply held_reply(const Locks& locks, const std::string& body) {
    NodeReply reply;
    if (!locks.token.empty()) {
        const Json json = json_in(body);
        const auto token = json.is_discarded() ? std::nullopt : text_at(json, locks.token);
        reply.value = from_wire(token.value_or(""));
        if (reply.value->as_int() == nullptr) {
            return doubtful("no-fencing-token");
        }
    }
    return reply;
}

}  // namespace

Names lock_names(const workloads::Request& request) {
    return {{"key", request.key}, {"holder", to_wire(request.value)}};
}

std::optional<std::string> name_in(const HttpAnswer& answer, const std::string& pointer) {
    if (!is_good(answer)) {
        return std::nullopt;
    }
    if (pointer.empty()) {
        return answer.body;
    }
    const Json json = json_in(answer.body);
    return json.is_discarded() ? std::nullopt : text_at(json, pointer);
}

NodeReply lock_reply_in(const Description& service,
                        const workloads::Request& request,
                        const HttpAnswer& answer) {
    if (!service.locks) {
        return doubtful("not-described");
    }
    const Locks& locks = *service.locks;
    const std::string body = without_spaces(answer.body);
    const bool acquires = request.function == "acquire";
    const bool nil = service.redis && answer.status == nil_status;
    if (acquires && (nil || (is_good(answer) && locks.refused && locks.refused->fits(body)))) {
        return refusal("held-by-another");
    }
    const Success success = success_by(acquires ? locks.held : locks.released, answer, body);
    if (auto failure = definite_failure(service, answer.status, body, success)) {
        return std::move(*failure);
    }
    if (success != Success::none) {
        return acquires ? held_reply(locks, body) : NodeReply{};
    }
    return doubtful(is_good(answer) ? "unexpected-answer" : "refused-without-proof");
}

}  // namespace squall::harness::services
