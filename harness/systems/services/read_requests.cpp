// Reads the optional operations of a definition that take one request, and its rules for definite
// failures.
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "harness/systems/services/description_fields.hpp"

namespace squall::harness::services {

void read_single_requests(TomlFields& client, bool redis, Description& target) {
    for (const auto& [name, write] : {std::pair{"write", &target.write},
                                      std::pair{"append", &target.append},
                                      std::pair{"increment", &target.increment}}) {
        if (client.has(name)) {
            TomlFields fields = client.table(name);
            Write& described = write->emplace();
            described.request = read_request(fields, {"key", "value"}, redis);
            read_pattern(fields, "ok", described.ok);
            fields.finish();
        }
    }
}

void read_delete_and_range(TomlFields& client, bool redis, Description& target) {
    if (client.has("delete")) {
        TomlFields fields = client.table("delete");
        Delete& removal = target.removal.emplace();
        removal.write.request = read_request(fields, {"key"}, redis);
        read_pattern(fields, "ok", removal.write.ok);
        if (fields.has("deleted")) {
            read_pointer(fields, "deleted", removal.deleted.emplace());
        }
        read_status_codes(fields, "none_status", removal.none_status);
        fields.finish();
    }
    if (!client.has("range")) {
        return;
    }
    if (redis) {
        client.fail("range", "needs protocol \"http\", or a client program that offers it");
    }
    TomlFields fields = client.table("range");
    RangeRead& range = target.range.emplace();
    range.request = read_request(fields, {"key", "end"}, redis);
    read_pointer(fields, "entries", range.entries);
    for (const auto& [field, pointer] :
         {std::pair{"key", &range.key}, std::pair{"value", &range.value}}) {
        read_pointer(fields, field, *pointer);
        if (pointer->empty()) {
            fields.fail(field, "is missing; give its location in an entry as a JSON pointer");
        }
    }
    read_decode(fields, range.base64);
    read_decode(fields, range.base64_keys, "decode_key");
    read_status_codes(fields, "none_status", range.none_status);
    fields.finish();
}

void read_replica_requests(TomlFields& client, Description& target) {
    const auto read_asked = [&target](TomlFields& fields, KnownNames known, const char* name) {
        // The workload's own connections serve plain requests, and know no node's placeholders.
        const bool hook = fields.has("command") || fields.has("op") || fields.has("port") ||
                          !target.client_command.empty();
        if (!hook) {
            return read_request(fields, known, target.redis);
        }
        known.merge(names_of_a_node(target));
        return read_hook(fields, known, target, {.name = name}, true);
    };
    if (client.has("local_read")) {
        TomlFields fields = client.table("local_read");
        // The response usually has the same form as that of a read.
        Read& read = target.local_read.emplace(target.read);
        read.request = read_asked(fields, {"key"}, "client.local_read");
        if (fields.has("value") || fields.has("decode") || fields.has("none") ||
            fields.has("none_status")) {
            read = {read.request, "", "", false, "", target.read.none_status};
            read_value(fields, read);
        }
        fields.finish();
    }
    if (client.has("digest")) {
        TomlFields fields = client.table("digest");
        Read& read = target.digest.emplace();
        read.request = read_asked(fields, {}, "client.digest");
        read_pointer(fields, "value", read.value);
        fields.finish();
    }
}

void read_definite_rules(TomlFields& client, Description& target) {
    if (client.has("rules_first")) {
        client.read("rules_first", target.rules_first.emplace());
    }
    for (TomlFields& rule : client.tables("definite", entries_max)) {
        Definite definite;
        read_status_codes(rule, "status", definite.status);
        read_pattern(rule, "text", definite.text);
        if (!rule.has("status") && !rule.has("text")) {
            rule.fail(
                "status",
                "or text must identify the responses that prove that the request had no effect");
        }
        std::vector<std::string> parts;
        if (!definite.status.empty()) {
            parts.push_back(fmt::format("status = [{}]", fmt::join(definite.status, ", ")));
        }
        if (std::string text; rule.has("text")) {
            rule.read("text", text);
            parts.push_back(fmt::format("text = '{}'", text));
        }
        definite.name = fmt::format("rule {} of [[client.definite]] ({})",
                                    target.definite.size() + 1,
                                    fmt::join(parts, ", "));
        rule.finish();
        target.definite.push_back(std::move(definite));
    }
}

}  // namespace squall::harness::services
