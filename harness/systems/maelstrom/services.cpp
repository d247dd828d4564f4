#include "harness/systems/maelstrom/services.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "harness/support/failure.hpp"
#include "harness/systems/maelstrom/exact_json.hpp"

namespace squall::harness::maelstrom {
namespace {

/// As in Maelstrom, seq-kv remembers so many states.
constexpr std::uint64_t sequential_window = 32;

/// A missing field is null, as in Maelstrom.
std::string field_text(const nlohmann::json& body, const char* name) {
    const auto found = body.find(name);
    return found == body.end() ? "null" : dump_exact(*found);
}

StoreRequest store_request(const std::string& type, const nlohmann::json& body) {
    StoreRequest request;
    request.key = field_text(body, "key");
    if (type == "write") {
        request.to = field_text(body, "value");
    } else if (type == "cas") {
        request.from = field_text(body, "from");
        request.to = field_text(body, "to");
        const std::string create = field_text(body, "create_if_not_exists");
        request.create = create != "null" && create != "false";
    }
    return request;
}

std::string error_fields(int code, std::string_view text) {
    return fmt::format(R"("type":"error","code":{},"text":"{}")", code, text);
}

std::string result_fields(const std::string& type,
                          const StoreRequest& request,
                          const FoundValue& found) {
    constexpr int missing_key = 20;
    constexpr int precondition_failed = 22;
    if (request.stores(found ? &*found : nullptr)) {
        return fmt::format(R"("type":"{}_ok")", type);
    }
    if (!found) {
        return error_fields(missing_key, "key does not exist");
    }
    return type == "read" ? R"("type":"read_ok","value":)" + *found
                          : error_fields(precondition_failed, "the key has another value");
}

}  // namespace

bool is_service(std::string_view name) {
    return is_store(name) || name == "lin-tso";
}

bool is_store(std::string_view name) {
    return name == "lin-kv" || name == "seq-kv" || name == "lww-kv";
}

Services::Services(std::uint64_t seed, std::size_t bytes_max)
    : bytes_max_(bytes_max),
      linearizable_(1, history::Stream(seed, "lin-kv")),
      sequential_(sequential_window, history::Stream(seed, "seq-kv")),
      eventual_(history::Stream(seed, "lww-kv")) {}

std::optional<std::string> Services::respond(std::string_view line) {
    nlohmann::json message = parse_exact(line);
    // A message that repeats these fields may have passed as an envelope with other values.
    if (!message.is_object() || !message["src"].is_string() || !message["dest"].is_string()) {
        return std::nullopt;
    }
    const std::string service = message["dest"];
    const nlohmann::json& body = message["body"];
    const auto named = body.find("type");
    const std::string type =
        named != body.end() && named->is_string() ? named->get<std::string>() : "";
    std::string fields;
    if (is_store(service) && (type == "read" || type == "write" || type == "cas")) {
        const StoreRequest request = store_request(type, body);
        fields = result_fields(type, request, apply(service, message["src"], request));
    } else if (service == "lin-tso" && type == "ts") {
        fields = fmt::format(R"("type":"ts_ok","ts":{})", next_timestamp_++);
    } else if (type == "error" || body.contains("in_reply_to")) {
        return std::nullopt;  // An error in return could start an endless exchange.
    } else {
        constexpr int not_supported = 10;
        fields = error_fields(not_supported, "this service has no such operation");
    }
    return fmt::format(R"({{"src":{},"dest":{},"body":{{{},"in_reply_to":{}}}}})",
                       field_text(message, "dest"),
                       field_text(message, "src"),
                       fields,
                       field_text(body, "msg_id"));
}

FoundValue Services::apply(const std::string& service,
                           const std::string& client,
                           const StoreRequest& request) {
    FoundValue found = service == "lww-kv"   ? eventual_.apply(request)
                       : service == "seq-kv" ? sequential_.apply(client, request)
                                             : linearizable_.apply(client, request);
    if (linearizable_.bytes() + sequential_.bytes() + eventual_.bytes() > bytes_max_) {
        throw Failure(
            fmt::format("the nodes stored more than {} MiB in {} and the other services; lower "
                        "--rate or --time-limit",
                        bytes_max_ >> 20U,
                        service));
    }
    return found;
}

}  // namespace squall::harness::maelstrom
