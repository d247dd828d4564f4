#include <algorithm>
#include <cctype>
#include <string_view>

#include <nlohmann/json.hpp>

#include "harness/systems/services/answer_text.hpp"
#include "harness/systems/services/base64.hpp"
#include "harness/systems/services/exchange.hpp"
#include "harness/systems/services/locks.hpp"
#include "harness/systems/services/ranges.hpp"
#include "harness/systems/services/watch.hpp"

namespace squall::harness::services {

namespace {

using Json = nlohmann::json;

[[nodiscard]] NodeReply value_in(const Description& service,
                                 const Read& read,
                                 const std::string& body) {
    // Commands and many servers end their output with a newline.
    std::optional<std::string> value = body.substr(0, body.find_last_not_of("\r\n") + 1);
    const Json json = read.value.empty() && service.position.empty() ? Json() : json_in(body);
    if (!read.value.empty()) {
        if (json.is_discarded()) {
            return doubtful("unexpected-answer");
        }
        value = text_at(json, read.value);
    }
    if (value && read.base64) {
        value = from_base64(*value);
        if (!value) {
            return doubtful("unexpected-answer");
        }
    }
    NodeReply reply;
    reply.value = value && *value != read.none ? from_wire(*value) : history::Value();
    reply.position = position_in(service, json);
    return reply;
}

/// Marks the usual ways to refer a client to the leader. That proves no outcome, and only spares
/// the node an accusation by `convergence`.
[[nodiscard]] NodeReply marking_redirect(NodeReply reply, const HttpAnswer& answer) {
    constexpr unsigned misdirected_request = 421;
    std::string letters;
    for (const char c : answer.body.substr(0, 1000)) {
        if (std::isalpha(static_cast<unsigned char>(c)) != 0) {
            letters += static_cast<char>(std::tolower(c));
        }
    }
    reply.redirect = answer.status / 100 == 3 || answer.status == misdirected_request ||
                     letters.starts_with("moved");
    const auto has = [&letters](const char* part) {
        return letters.find(part) != std::string::npos;
    };
    for (const char* phrase : {"notleader", "nottheleader", "notaleader", "redirect"}) {
        reply.redirect = reply.redirect || (has(phrase) && !has("noleader") && !has("unknown"));
    }
    return reply;
}

[[nodiscard]] Success success_of(const Description& service,
                                 const workloads::Request& request,
                                 const HttpAnswer& answer,
                                 std::string_view body) {
    if (!is_good(answer)) {
        return Success::none;
    }
    if (const Write* write = write_for(service, request)) {
        return success_by(write->ok, answer, body);
    }
    if (request.function == "cas" && service.cas) {
        return std::max(success_by(service.cas->ok, answer, body),
                        service.cas->mismatch.fits(body) ? Success::assumed : Success::none);
    }
    if (read_for(service, request) == nullptr && request.function != "range") {
        return Success::none;
    }
    // Reads have no `ok`, and an error may contain a value field too. Many services use one
    // envelope for all responses, so the pattern of the corresponding write serves.
    const Write* twin =
        write_for(service, {request.function == "dequeue" ? "enqueue" : "write", "", {}});
    return twin == nullptr ? Success::assumed
                           : std::max(Success::assumed, success_by(twin->ok, answer, body));
}

NodeReply classify_response(const Description& service,
                            const workloads::Request& request,
                            const HttpAnswer& answer) {
    if (request.function == "acquire" || request.function == "release") {
        return lock_reply_in(service, request, answer);
    }
    if (request.function == "watch") {
        return watch_reply_in(service, request, answer);
    }
    const bool good = is_good(answer);
    const Read* read = read_for(service, request);
    if (read != nullptr && std::ranges::count(read->none_status, answer.status) > 0) {
        return {.value = history::Value()};
    }
    if (std::optional<NodeReply> nothing = found_no_key(service, request, answer)) {
        return std::move(*nothing);
    }
    // Some services report errors with status 200.
    const std::string body = without_spaces(answer.body);
    const Success success =
        service.definite.empty() ? Success::none : success_of(service, request, answer, body);
    if (auto failure = definite_failure(service, answer.status, body, success)) {
        return marking_redirect(std::move(*failure), answer);
    }
    // A service that is unavailable may send an empty value, too.
    if (read != nullptr && answer.status >= 400 && answer.status <= 500 && !read->none.empty() &&
        answer.body.substr(0, answer.body.find_last_not_of("\r\n") + 1) == read->none) {
        return {.value = history::Value()};
    }
    if (good && read != nullptr) {
        return value_in(service, *read, answer.body);
    }
    if (good && request.function == "range") {
        return range_reply_in(service, body);
    }
    const auto done = [&] { return NodeReply{.position = position_in(service, json_in(body))}; };
    const Write* write = write_for(service, request);
    if (good && write != nullptr && write->ok.fits(body)) {
        return request.function == "delete" ? delete_reply_in(service, body) : done();
    }
    if (good && request.function == "cas" && service.cas &&
        (service.cas->ok.fits(body) || service.cas->mismatch.fits(body))) {
        if (service.cas->ok.fits(body)) {
            return done();
        }
        return refusal("precondition-failed");
    }
    return marking_redirect(doubtful(good ? "unexpected-answer" : "refused-without-proof"), answer);
}

}  // namespace

NodeReply reply_in(const Description& service,
                   const workloads::Request& request,
                   const HttpAnswer& answer) {
    return quoting(classify_response(service, request, answer), service, answer);
}

std::string self_in(const StatusQuestion& question, const HttpAnswer& answer) {
    const Json json = question.self.empty() ? Json(Json::value_t::discarded) : json_in(answer.body);
    return json.is_discarded() ? "" : text_at(json, question.self).value_or("");
}

Observed observed_in(const StatusQuestion& question, const HttpAnswer& answer) {
    Observed observed;
    observed.role = "unknown";
    observed.up = is_good(answer);
    if (!observed.up || !question.tells_leader()) {
        return observed;
    }
    const Json json = json_in(answer.body);
    bool leads = false;
    if (question.leads && question.role.empty()) {
        leads = question.leads->fits(without_spaces(answer.body));
    } else if (question.leads && !json.is_discarded()) {
        const auto role = text_at(json, question.role);
        leads = role && question.leads->fits(*role);
    }
    if (!json.is_discarded() && !question.self.empty()) {
        const auto self = text_at(json, question.self);
        leads = leads || (self && self == text_at(json, question.leader));
    }
    std::string term;
    if (question.term_pattern) {
        term = question.term_pattern->group_in(answer.body);
    } else if (!json.is_discarded() && !question.term.empty()) {
        term = text_at(json, question.term).value_or("");
    }
    const history::Value number = from_wire(term);
    observed.term = static_cast<std::uint64_t>(
        std::max<std::int64_t>(0, number.as_int() == nullptr ? 0 : *number.as_int()));
    observed.role = leads ? "leader" : "follower";
    observed.role_from_status = true;
    return observed;
}

}  // namespace squall::harness::services
