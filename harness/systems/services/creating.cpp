#include "harness/systems/services/creating.hpp"

#include <utility>

#include "harness/systems/services/answer_text.hpp"

namespace squall::harness::services {

CreatingOperation::CreatingOperation(const Description& service, workloads::Request request)
    : service_(service),
      described_(service.creation.value_or(Creation{})),
      request_(std::move(request)),
      operation_(request_for(service, request_).value_or(HttpRequest{})) {}

HttpRequest CreatingOperation::first_request() const {
    return operation_;
}

Conversation::Next CreatingOperation::heard(const HttpAnswer& answer) {
    if (latest_ == Asked::creation) {
        if (!is_good(answer)) {
            return without_effect("not-created");
        }
        latest_ = Asked::operation_again;
        return operation_;
    }
    if (!described_.missing.fits(without_spaces(answer.body))) {
        return reply_in(service_, request_, answer);
    }
    if (latest_ == Asked::operation_again) {
        return without_effect("not-created");
    }
    latest_ = Asked::creation;
    return filled(described_.request, {{"key", request_.key}});
}

NodeReply CreatingOperation::lost() const {
    constexpr const char* why = "connection-lost";
    return latest_ == Asked::creation ? without_effect(why) : doubtful(why);
}

}  // namespace squall::harness::services
