#include "harness/systems/services/ranges.hpp"

#include <algorithm>
#include <utility>

#include <nlohmann/json.hpp>

#include "harness/systems/services/answer_text.hpp"
#include "harness/systems/services/base64.hpp"

namespace squall::harness::services {

namespace {

/// An absent field is the empty text, as in protobuf's JSON. Returns nothing for bad Base64.
std::optional<std::string> entry_field(const nlohmann::json& entry,
                                       const std::string& pointer,
                                       bool base64) {
    const std::string text = text_at(entry, pointer).value_or("");
    return base64 ? from_base64(text) : text;
}

}  // namespace

std::optional<NodeReply> found_no_key(const Description& service,
                                      const workloads::Request& request,
                                      const HttpAnswer& answer) {
    if (request.function == "delete" && service.removal &&
        std::ranges::count(service.removal->none_status, answer.status) > 0) {
        return NodeReply{.value = history::Value(std::int64_t{0})};
    }
    if (request.function == "range" && service.range &&
        std::ranges::count(service.range->none_status, answer.status) > 0) {
        return NodeReply{.value = history::Value(history::Value::List{})};
    }
    return std::nullopt;
}

NodeReply delete_reply_in(const Description& service, const std::string& body) {
    const nlohmann::json json = json_in(body);
    NodeReply reply{.position = position_in(service, json)};
    if (service.removal && service.removal->deleted) {
        if (json.is_discarded()) {
            return doubtful("unexpected-answer");
        }
        reply.value = from_wire(text_at(json, *service.removal->deleted).value_or("0"));
    } else if (service.removal && !service.removal->none_status.empty()) {
        reply.value = history::Value(std::int64_t{1});
    }
    return reply;
}

NodeReply range_reply_in(const Description& service, const std::string& body) {
    const nlohmann::json json = json_in(body);
    if (!service.range || json.is_discarded()) {
        return doubtful("unexpected-answer");
    }
    const RangeRead& range = *service.range;
    const nlohmann::json::json_pointer pointer(range.entries);
    const nlohmann::json none;
    const nlohmann::json& list = json.contains(pointer) ? json.at(pointer) : none;
    if (!list.is_null() && !list.is_array()) {
        return doubtful("unexpected-answer");
    }
    history::Value::List entries;
    for (const nlohmann::json& entry : list) {
        const std::optional<std::string> key = entry_field(entry, range.key, range.base64_keys);
        const std::optional<std::string> value = entry_field(entry, range.value, range.base64);
        if (!key || key->empty() || !value) {
            return doubtful("unexpected-answer");
        }
        entries.emplace_back(history::Value::List{*key, from_wire(*value)});
    }
    return {.value = history::Value(std::move(entries)), .position = position_in(service, json)};
}

}  // namespace squall::harness::services
