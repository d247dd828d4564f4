#include "harness/systems/services/client_program.hpp"

#include <chrono>

#include <nlohmann/json.hpp>

#include "harness/support/failure.hpp"
#include "history/text_input.hpp"
#include "history/visible_text.hpp"

namespace squall::harness::services {

namespace {

using Json = nlohmann::json;
using Status = NodeReply::Status;

constexpr int protocol_version = 1;
constexpr std::size_t nesting_max = 10;

[[nodiscard]] Json json_of(const history::Value& value) {
    const std::int64_t* number = value.as_int();
    return number != nullptr ? Json(*number) : Json(to_wire(value));
}

[[nodiscard]] Json steps_of(const history::Value& transaction) {
    Json steps = Json::array();
    const history::Value::List* list = transaction.as_list();
    for (const history::Value& step : list == nullptr ? history::Value::List{} : *list) {
        const history::Value::List* parts = step.as_list();
        if (parts == nullptr || parts->size() != 3) {
            throw Failure("a transaction has no step " + history::to_text(step));
        }
        const history::Value& value = parts->back();
        steps.push_back(Json::array({to_wire(parts->front()),
                                     to_wire((*parts)[1]),
                                     value.is_null() ? Json() : json_of(value)}));
    }
    return steps;
}

[[nodiscard]] std::string line_of(const Json& json) {
    return json.dump(-1, ' ', false, Json::error_handler_t::replace) + "\n";
}

[[nodiscard]] history::Value value_of(const Json& json) {
    if (json.is_null()) {
        return {};
    }
    if (json.is_array()) {
        history::Value::List list;
        for (const Json& element : json) {
            list.push_back(value_of(element));
        }
        return list;
    }
    return json.is_string() ? from_wire(json.get<std::string>()) : from_wire(json.dump());
}

/// What is neither a yes nor a proof of a no leaves the operation open.
[[nodiscard]] Status status_of(const std::string& type) {
    if (type == "ok") {
        return Status::ok;
    }
    if (type == "fail") {
        return Status::refused;
    }
    return type == "elsewhere" ? Status::not_leader : Status::unknown;
}

[[nodiscard]] std::string text_in(const Json& json, const char* field) {
    const auto found = json.find(field);
    return found != json.end() && found->is_string() ? found->get<std::string>() : "";
}

}  // namespace

std::string hello_line(std::uint64_t id,
                       ClientId client,
                       const std::map<NodeId, NodeAddress>& nodes) {
    Json addresses = Json::object();
    for (const auto& [node, place] : nodes) {
        addresses[place.name] = place.address;
    }
    return line_of({{"id", id},
                    {"op", "hello"},
                    {"protocol", protocol_version},
                    {"client", client},
                    {"nodes", std::move(addresses)}});
}

std::string operation_line(std::uint64_t id,
                           const NodeAddress& node,
                           const workloads::Request& request,
                           Duration timeout,
                           const Names& captured) {
    using std::chrono::milliseconds;
    Json json{{"id", id},
              {"op", request.function},
              {"node", node.name},
              {"address", node.address},
              {"key", request.key},
              {"timeout_ms", std::chrono::duration_cast<milliseconds>(timeout).count()}};
    if (!captured.empty()) {
        json["captured"] = captured;
    }
    if (request.function == "digest") {
        json.erase("key");
    }
    if (request.function == "txn") {
        json.erase("key");
        json["value"] = steps_of(request.value);
        return line_of(json);
    }
    const history::Value::List* both = request.value.as_list();
    if (request.function == "cas" && both != nullptr && both->size() == 2) {
        json["old"] = json_of(both->front());
        json["value"] = json_of(both->back());
    } else if (request.function == "watch" && both != nullptr && both->size() == 2) {
        json["after"] = json_of(both->front());
        json["until"] = json_of(both->back());
    } else if (request.function == "range") {
        json["end"] = json_of(request.value);
    } else if (!request.value.is_null()) {
        json["value"] = json_of(request.value);
    }
    return line_of(json);
}

std::string hook_line(std::uint64_t id, const NodeAddress& node, const Hook& hook) {
    using std::chrono::milliseconds;
    return line_of(
        {{"id", id},
         {"op", hook.op},
         {"node", node.name},
         {"address", node.address},
         {"arguments", hook.arguments},
         {"timeout_ms", std::chrono::duration_cast<milliseconds>(hook.timeout).count()}});
}

std::optional<ProgramAnswer> read_program_answer(std::string_view line) {
    if (history::nests_deeper(line, nesting_max)) {
        return std::nullopt;
    }
    const Json json = Json::parse(line, nullptr, false);
    if (!json.is_object() || !json.contains("id") || !json["id"].is_number_unsigned()) {
        return std::nullopt;
    }
    ProgramAnswer answer;
    answer.id = json["id"].get<std::uint64_t>();
    answer.reply.status = status_of(text_in(json, "type"));
    answer.reply.error = text_in(json, "error");
    if (answer.reply.status != Status::ok) {
        answer.reply.text = answer.reply.error;
    }
    if (answer.reply.status == Status::refused && answer.reply.error == "mismatch") {
        answer.reply.error = "precondition-failed";
    } else if (answer.reply.status == Status::refused ||
               answer.reply.status == Status::not_leader) {
        constexpr std::size_t shown = 200;
        answer.reply.rule =
            "the client program responded " + history::visible_line(line.substr(0, shown));
    }
    if (const auto value = json.find("value"); value != json.end()) {
        answer.reply.value = value_of(*value);
        if (!value->is_null()) {
            answer.text = value->is_string() ? value->get<std::string>() : value->dump();
        }
    }
    if (const auto position = json.find("position");
        position != json.end() && position->is_number_unsigned()) {
        answer.reply.position = {0, position->get<std::uint64_t>()};
    }
    if (const auto offered = json.find("ops"); offered != json.end() && offered->is_array()) {
        for (const Json& function : *offered) {
            if (function.is_string()) {
                answer.functions.insert(function.get<std::string>());
            }
        }
    }
    return answer;
}

}  // namespace squall::harness::services
