#include "harness/systems/services/watch.hpp"

#include <cstddef>
#include <optional>
#include <string_view>
#include <utility>

#include <nlohmann/json.hpp>

#include "harness/systems/services/answer_text.hpp"
#include "harness/systems/services/base64.hpp"

namespace squall::harness::services {

namespace {

using Json = nlohmann::json;
using history::Value;

/// Both positions of a request.
[[nodiscard]] std::pair<std::int64_t, std::int64_t> range_of(const workloads::Request& request) {
    const Value::List* both = request.value.as_list();
    if (both == nullptr || both->size() != 2 || both->front().as_int() == nullptr ||
        both->back().as_int() == nullptr) {
        return {0, 1};
    }
    return {*both->front().as_int(), *both->back().as_int()};
}

[[nodiscard]] std::optional<Value> change_in(const Watch& watch, const Json& entry) {
    const Value position = from_wire(text_at(entry, watch.position).value_or(""));
    if (position.as_int() == nullptr) {
        return std::nullopt;
    }
    std::optional<std::string> text = text_at(entry, watch.value);
    if (text && watch.base64) {
        text = from_base64(*text);
        if (!text) {
            return std::nullopt;
        }
    }
    return Value(Value::List{position, text ? from_wire(*text) : Value()});
}

/// Of all lines that are complete; nothing: one of them is not what the description says.
[[nodiscard]] std::optional<Value::List> changes_in(const Watch& watch, std::string_view body) {
    const Json::json_pointer list(watch.changes);
    Value::List changes;
    for (std::size_t end = body.find('\n'); end != std::string_view::npos; end = body.find('\n')) {
        const std::string_view line = body.substr(0, end);
        body.remove_prefix(end + 1);
        if (line.find_first_not_of(" \r\t") == std::string_view::npos) {
            continue;
        }
        const Json json = json_in(line);
        if (json.is_discarded()) {
            return std::nullopt;
        }
        if (!json.contains(list) || !json.at(list).is_array()) {
            continue;
        }
        for (const Json& entry : json.at(list)) {
            std::optional<Value> change = change_in(watch, entry);
            if (!change) {
                return std::nullopt;
            }
            changes.push_back(std::move(*change));
        }
    }
    return changes;
}

[[nodiscard]] bool reaches(const Value::List& changes, std::int64_t until) {
    return !changes.empty() && *changes.back().as_list()->front().as_int() >= until;
}

}  // namespace

HttpRequest watch_request(const Watch& watch, const workloads::Request& request) {
    const auto [after, until] = range_of(request);
    HttpRequest asked = filled(watch.request,
                               {{"key", request.key},
                                {"after", std::to_string(after)},
                                {"next", std::to_string(after + 1)}});
    asked.enough = [watch, until = until](const std::string& body) {
        const std::optional<Value::List> changes = changes_in(watch, body);
        return !changes || reaches(*changes, until);
    };
    return asked;
}

NodeReply watch_reply_in(const Description& service,
                         const workloads::Request& request,
                         const HttpAnswer& answer) {
    if (!service.watch || !is_good(answer)) {
        return doubtful("refused-without-proof");
    }
    std::optional<Value::List> changes = changes_in(*service.watch, answer.body);
    const std::int64_t until = range_of(request).second;
    if (changes && !reaches(*changes, until)) {
        // The answer has ended, and its last line with it.
        changes = changes_in(*service.watch, answer.body + '\n');
    }
    if (!changes || !reaches(*changes, until)) {
        return doubtful("unexpected-answer");
    }
    return {.value = Value(std::move(*changes))};
}

}  // namespace squall::harness::services
