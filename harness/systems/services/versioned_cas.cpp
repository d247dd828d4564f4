#include "harness/systems/services/versioned_cas.hpp"

#include <utility>

#include <nlohmann/json.hpp>

#include "harness/support/failure.hpp"
#include "harness/systems/services/answer_text.hpp"

namespace squall::harness::services {

namespace {

/// The old value and the new one.
[[nodiscard]] const history::Value::List& both_of(const workloads::Request& request) {
    const history::Value::List* both = request.value.as_list();
    if (both == nullptr || both->size() != 2) {
        throw Failure("a cas has two values, not " + history::to_text(request.value));
    }
    return *both;
}

}  // namespace

VersionedCas::VersionedCas(const Description& service, workloads::Request request)
    : service_(service), described_(*service.cas), request_(std::move(request)) {}

HttpRequest VersionedCas::first_request() const {
    return filled(service_.read.request, {{"key", request_.key}});
}

Conversation::Next VersionedCas::heard(const HttpAnswer& answer) {
    return sets_ ? heard_set(answer) : heard_read(answer);
}

Conversation::Next VersionedCas::heard_read(const HttpAnswer& answer) {
    NodeReply read = reply_in(service_, {"read", request_.key, {}}, answer);
    if (read.status != NodeReply::Status::ok) {
        return without_effect(read.error == "unexpected-answer" ? "unexpected-answer" : "not-read");
    }
    const history::Value::List& both = both_of(request_);
    if (read.value != both.front()) {
        read.applied = false;
        return read;
    }
    const nlohmann::json json = json_in(answer.body);
    const auto version = json.is_discarded() ? std::nullopt : text_at(json, service_.read.version);
    if (!version) {
        return without_effect("no-version");
    }
    sets_ = true;
    return filled(described_.request,
                  {{"key", request_.key},
                   {"old", to_wire(both.front())},
                   {"value", to_wire(both.back())},
                   {"version", *version}});
}

Conversation::Next VersionedCas::heard_set(const HttpAnswer& answer) const {
    NodeReply reply = reply_in(service_, request_, answer);
    if (reply.status == NodeReply::Status::refused) {
        // Somebody may have written the same value again, so this does not mean that another one
        // was there.
        reply.error = "changed-meanwhile";
    }
    return reply;
}

NodeReply VersionedCas::lost() const {
    constexpr const char* why = "connection-lost";
    return sets_ ? doubtful(why) : without_effect(why);
}

}  // namespace squall::harness::services
