#include "harness/systems/maelstrom/messages.hpp"

#include <algorithm>
#include <utility>
#include <vector>

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "harness/run/transactions.hpp"
#include "harness/support/failure.hpp"
#include "harness/support/value_json.hpp"
#include "harness/systems/maelstrom/errors.hpp"
#include "harness/systems/maelstrom/exact_json.hpp"
#include "history/number_text.hpp"

namespace squall::harness::maelstrom {

namespace {

using Json = nlohmann::ordered_json;
using history::Value;

/// Lists within lists that a history can hold.
constexpr int list_depth_max = 16;

/// What a history has no kind for becomes its JSON text: it equals nothing that was written.
Value from_json(const nlohmann::json& json, int depth = 0) {
    if (json.is_null()) {
        return {};
    }
    if (json.is_string()) {
        return json.get<std::string>();
    }
    if (json.is_number_integer()) {
        return json.get<std::int64_t>();
    }
    if (json.is_array() && depth < list_depth_max) {
        Value::List list;
        for (const nlohmann::json& element : json) {
            list.push_back(from_json(element, depth + 1));
        }
        return list;
    }
    return dump_exact(json);
}

/// Keys of the workload are digits; programs for Maelstrom expect its numbers.
Json key_of(const std::string& key) {
    const auto number = history::parse_number<std::int64_t>(key);
    return number ? Json(*number) : Json(key);
}

std::string line_of(const std::string& src, const std::string& dest, const Json& body) {
    // Names need no escapes.
    return fmt::format(R"({{"src":"{}","dest":"{}","body":{}}})"
                       "\n",
                       src,
                       dest,
                       body.dump());
}

NodeReply unexpected() {
    return {.status = NodeReply::Status::unknown, .error = std::string(unexpected_reply_error)};
}

/// Returns the field `text` of an error. Simulations have too many errors to parse each line.
std::string error_text(std::string_view line) {
    constexpr std::string_view field = "\"text\"";
    const std::size_t name = line.find(field);
    const std::size_t begin =
        name == line.npos ? name : line.find_first_not_of(" \t:", name + field.size());
    if (begin == line.npos || line[begin] != '"') {
        return {};
    }
    std::size_t end = begin + 1;
    while (end < line.size() && line[end] != '"') {
        end += line[end] == '\\' ? 2U : 1U;
    }
    const std::string_view text = line.substr(begin + 1, end - begin - 1);
    if (text.find('\\') == text.npos) {
        return std::string(text);
    }
    const auto decoded = nlohmann::json::parse(line.substr(begin, end + 1 - begin), nullptr, false);
    return decoded.is_string() ? decoded.get<std::string>() : std::string(text);
}

NodeReply read_error(std::int64_t code, std::string_view line, const workloads::Request& request) {
    const ErrorCode error = find_error(code);
    NodeReply reply;
    constexpr int key_does_not_exist = 20;
    if (error.code == key_does_not_exist && request.function == "read") {
        return reply;  // That is the answer: there is nothing.
    }
    reply.status = error.status;
    reply.error = error.slug;
    reply.text = error_text(line);
    if (reply.text.empty()) {
        reply.text = error.slug;
    }
    return reply;
}

NodeReply read_leader(const nlohmann::json& body) {
    const auto leader = body.find("leader");
    const auto term = body.find("term");
    if (leader == body.end() || term == body.end() || !term->is_number_unsigned() ||
        !(leader->is_string() || leader->is_null())) {
        return unexpected();
    }
    NodeReply reply;
    reply.value = Value(Value::List{from_json(*leader), from_json(*term)});
    return reply;
}

/// Returns false if a read of `object` cannot have this result. Sorts the elements of a set.
bool normalise_read(workloads::Object object, Value& result) {
    if (object == workloads::Object::value || result.is_null()) {
        return true;
    }
    if (object == workloads::Object::counter) {
        return result.as_int() != nullptr;
    }
    const Value::List* elements = result.as_list();
    if (elements == nullptr) {
        return false;
    }
    if (object == workloads::Object::set) {
        Value::List sorted = *elements;
        std::sort(sorted.begin(), sorted.end());
        result = std::move(sorted);
    }
    return true;
}

}  // namespace

std::optional<ClientId> client_of(std::string_view name) {
    if (name.size() < 2 || name.front() != 'c' || name[1] < '1' || name[1] > '9') {
        return std::nullopt;
    }
    return history::parse_number<ClientId>(name.substr(1));
}

std::string init_line(NodeId node, const NodeNames& names, std::uint64_t msg_id, bool joins) {
    std::vector<std::string> all;
    for (NodeId other = 1; other <= names.nodes(); ++other) {
        all.push_back(names.name(other));
    }
    // In the order of the names: some programs let the first one lead.
    std::ranges::sort(
        all, {}, [](const std::string& name) { return std::pair(name.size(), name); });
    Json body{{"type", "init"},
              {"msg_id", msg_id},
              {"node_id", names.name(node)},
              {"node_ids", std::move(all)}};
    if (joins) {
        body["join"] = true;
    }
    return line_of(std::string(init_sender), names.name(node), std::move(body));
}

std::string request_line(ClientId client,
                         NodeId node,
                         std::uint64_t msg_id,
                         const workloads::Request& request,
                         const NodeNames& names) {
    const auto& [function, key, value, object] = request;
    // A simulation writes too many requests to build a document for each.
    std::string line = fmt::format(R"({{"src":"c{}","dest":"{}","body":{{"type":"{}","msg_id":{})",
                                   client,
                                   names.name(node),
                                   function == "cas-or-create" ? "cas" : function.c_str(),
                                   msg_id);
    const auto add = [&line](std::string_view name, const Json& json) {
        line.append(",\"").append(name).append("\":");
        line += json.is_number_integer() ? std::to_string(json.get<std::int64_t>()) : json.dump();
    };
    if (function == "read" || function == "write") {
        add("key", key_of(key));
    }
    if (function == "write") {
        add("value", value_as_json<Json>(value));
    } else if (function == "cas" || function == "cas-or-create") {
        const Value::List* both = value.as_list();
        if (both == nullptr || both->size() != 2) {
            throw Failure(fmt::format("{} of {}: expected [expected, new]", function, key));
        }
        add("key", key_of(key));
        add("from", value_as_json<Json>(both->front()));
        add("to", value_as_json<Json>(both->back()));
        if (function == "cas-or-create") {
            add("create_if_not_exists", true);
        }
    } else if (function == "add" || function == "append") {
        add("key", key_of(key));
        add(object == workloads::Object::counter ? "delta" : "element", value_as_json<Json>(value));
    } else if (function == "txn") {
        Json steps = value_as_json<Json>(value);
        for (Json& step : steps) {
            step[1] = key_of(step[1].get<std::string>());
        }
        add("txn", steps);
    } else if (function == "echo") {
        add("echo", value_as_json<Json>(value));
    } else if (function != "read" && function != "leader" && function != "generate") {
        throw Failure(fmt::format("system maelstrom has no function '{}'", function));
    }
    line += "}}\n";
    return line;
}

NodeReply read_reply(const Envelope& envelope,
                     std::string_view line,
                     const workloads::Request& request) {
    if (envelope.type == "error" && envelope.code) {
        return read_error(*envelope.code, line, request);
    }
    const std::string& asked = request.function;
    const bool bare = asked == "write" || asked == "cas" || asked == "add" || asked == "append";
    return bare && envelope.type == asked + "_ok" ? NodeReply{} : read_reply(line, request);
}

NodeReply read_reply(std::string_view line, const workloads::Request& request) {
    const nlohmann::json message = parse_exact(line);
    const auto body = message.is_object() ? message.find("body") : message.end();
    if (body == message.end() || !body->is_object() || !body->contains("type")) {
        return unexpected();
    }
    const nlohmann::json& type = (*body)["type"];
    if (type == "error") {
        // Without a code that is a number it is an error of the program's own, and those are
        // indefinite.
        const auto code = body->find("code");
        const bool numbered = code != body->end() && code->is_number_integer();
        return read_error(numbered ? code->get<std::int64_t>() : -1, line, request);
    }
    const std::string asked = request.function == "cas-or-create" ? "cas" : request.function;
    if (type != asked + "_ok") {
        return unexpected();
    }
    NodeReply reply;
    if (asked == "read" || asked == "echo" || asked == "txn" || asked == "generate") {
        const auto value = body->find(asked == "read"       ? "value"
                                      : asked == "generate" ? "id"
                                                            : asked);
        if (value == body->end()) {
            return unexpected();
        }
        reply.value = from_json(*value);
        if (asked == "txn" ? !answered_steps(request.value, *reply.value)
                           : !normalise_read(request.object, *reply.value)) {
            return unexpected();
        }
    } else if (asked == "leader") {
        return read_leader(*body);
    }
    return reply;
}

}  // namespace squall::harness::maelstrom
