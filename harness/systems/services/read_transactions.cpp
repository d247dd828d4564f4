// Transactions in a description.
#include <utility>

#include <fmt/format.h>

#include "harness/systems/services/description_fields.hpp"

namespace squall::harness::services {

namespace {

/// Text for one key. Without the name that it is there for, it would do something else.
void read_entry(TomlFields& fields,
                const std::string& field,
                const KnownNames& known,
                const std::string& needed,
                std::string& target) {
    fields.read(field, target);
    require_names(fields, field, target, known);
    if (target.find("{" + needed) == std::string::npos) {
        fields.fail(field, fmt::format("must contain {{{}}}", needed));
    }
}

void read_needed(TomlFields& fields, const std::string& field, std::string& pointer) {
    read_pointer(fields, field, pointer);
    if (pointer.empty()) {
        fields.fail(field, "is missing; write a JSON pointer, such as \"/succeeded\"");
    }
}

}  // namespace

void read_transactions(TomlFields& client, bool redis, Description& target) {
    if (!client.has("txn")) {
        return;
    }
    if (redis) {
        client.fail("txn", "needs protocol \"http\", or a client program that offers it");
    }
    TomlFields fields = client.table("txn");
    Transactions& transactions = target.transactions.emplace();
    transactions.request = read_request(fields, {"compares", "reads", "writes"}, redis);
    for (const char* list : {"{compares}", "{reads}", "{writes}"}) {
        if (transactions.request.body.find(list) == std::string::npos) {
            fields.fail("body", fmt::format("must contain {}", list));
        }
    }
    read_entry(fields, "compare", {"key", "version"}, "version", transactions.compare);
    if (fields.has("compare_none")) {
        read_entry(fields, "compare_none", {"key"}, "key", transactions.compare_none);
    }
    read_entry(fields, "read", {"key"}, "key", transactions.read);
    read_entry(fields, "write", {"key", "value"}, "value", transactions.write);
    read_pointer(fields, "key", transactions.key);
    read_pointer(fields, "failed", transactions.failed);
    if (transactions.failed.empty()) {
        read_needed(fields, "succeeded", transactions.succeeded);
    } else if (fields.has("succeeded")) {
        fields.fail("failed", "and succeeded are equivalent; keep one of them");
    }
    for (const auto& [field, pointer] : {std::pair{"results", &transactions.results},
                                         std::pair{"value", &transactions.value},
                                         std::pair{"version", &transactions.version}}) {
        read_needed(fields, field, *pointer);
    }
    read_decode(fields, transactions.base64);
    fields.finish();
}

}  // namespace squall::harness::services
