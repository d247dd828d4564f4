#include "history/formats/etcd_reader.hpp"

#include <algorithm>
#include <array>
#include <span>

#include <fmt/format.h>

#include "history/formats/import.hpp"
#include "history/text_input.hpp"

namespace squall::history::formats {
namespace {

/// Requests, steps and responses are unions, of which Go writes every member.
constexpr auto etcd_union_members = std::to_array<std::string_view>(
    {"range", "txn", "leasegrant", "leaserevoke", "defragment", "compact", "put", "delete"});

// Go omits some fields that have their zero value.
std::string go_string(const Edn* object, const char* name) {
    const Edn* found = json_scalar(object, name, Edn::Kind::string);
    return found == nullptr ? "" : found->text;
}

std::optional<std::int64_t> go_optional(const Edn* object, const char* name) {
    const Edn* found = json_scalar(object, name, Edn::Kind::integer);
    return found == nullptr ? std::nullopt : std::optional(found->integer);
}

std::int64_t go_integer(const Edn* object, const char* name) {
    return go_optional(object, name).value_or(0);
}

bool go_bool(const Edn* object, const char* name) {
    const Edn* found = json_scalar(object, name, Edn::Kind::boolean);
    return found != nullptr && found->boolean;
}

const Edn* go_pointer(const Edn* object, const char* name) {
    const Edn* found = json_member(object, name);
    if (found != nullptr && found->kind != Edn::Kind::map) {
        throw BadInput{found->line, name, "must be an object"};
    }
    return found;
}

const Edn* go_struct(const Edn& object, const char* name) {
    const Edn* found = go_pointer(&object, name);
    if (found == nullptr) {
        throw BadInput{object.line, name, "missing; the type of the request requires this object"};
    }
    return found;
}

std::span<const Edn> go_slice(const Edn* object, const char* name) {
    const Edn* found = json_member(object, name);
    if (found == nullptr) {
        return {};
    }
    if (!found->is_sequence()) {
        throw BadInput{found->line, name, "not an array"};
    }
    for (const Edn& element : found->items) {
        if (element.kind != Edn::Kind::map) {
            throw BadInput{element.line, name, "must contain objects"};
        }
    }
    return found->items;
}

[[noreturn]] void refuse_etcd_type(const Edn& holder, const std::string& type) {
    throw BadInput{holder.line,
                   "Type",
                   fmt::format("the effect of \"{}\" on keys is not known", printable(type))};
}

/// Responses record a value of 20 bytes or more as its FNV-1a hash, and some requests do not.
Value etcd_value(const Edn* holder) {
    constexpr std::size_t hashed_from = 20;
    const Edn* value = go_pointer(holder, "value");
    std::string text = go_string(value, "value");
    if (const std::int64_t hash = go_integer(value, "hash"); hash != 0) {
        return hash;
    }
    if (text.size() < hashed_from) {
        return text;
    }
    std::uint32_t hash = 2166136261U;
    for (const char letter : text) {
        hash = (hash ^ static_cast<unsigned char>(letter)) * 16777619U;
    }
    return std::int64_t{hash};
}

etcd::Entry etcd_entry(const Edn* entry, etcd::Report& report) {
    const std::int64_t version = go_integer(entry, "version");
    report.has_versions |= version != 0;
    return {etcd_value(entry), go_integer(entry, "modrevision"), version};
}

etcd::Step etcd_range(const Edn* range) {
    return {.key = go_string(range, "start"),
            .end = go_string(range, "end"),
            .limit = go_integer(range, "limit"),
            .keys_only = go_bool(range, "keysonly")};
}

std::vector<etcd::Step> etcd_steps(const Edn* transaction, const char* branch) {
    std::vector<etcd::Step> steps;
    for (const Edn& step : go_slice(transaction, branch)) {
        const std::string type = go_string(&step, "type");
        if (type == "range-operation") {
            steps.push_back(etcd_range(go_struct(step, "range")));
        } else if (type == "delete-operation") {
            steps.push_back({.kind = etcd::Step::Kind::remove,
                             .key = go_string(go_struct(step, "delete"), "key")});
        } else if (type == "put-operation") {
            const Edn* put = go_struct(step, "put");
            steps.push_back({.kind = etcd::Step::Kind::put,
                             .key = go_string(put, "key"),
                             .value = etcd_value(put),
                             .lease = go_integer(put, "leaseid")});
        } else {
            refuse_etcd_type(step, type);
        }
        accept_zero_members(&step, etcd_union_members);
    }
    return steps;
}

etcd::Request etcd_request(const Edn& input, const std::string& type) {
    using Kind = etcd::Request::Kind;
    if (type == "range") {
        const Edn* range = go_struct(input, "range");
        return {.kind = Kind::range,
                .revision = std::max<std::int64_t>(go_integer(range, "revision"), 0),
                .on_success = {etcd_range(range)}};
    }
    if (type == "leaseGrant" || type == "leaseRevoke") {
        return {.kind = type == "leaseGrant" ? Kind::grant : Kind::revoke,
                .lease = go_integer(go_struct(input, type.c_str()), "leaseid")};
    }
    if (type == "compact") {
        return {.kind = Kind::compact,
                .revision = go_integer(go_struct(input, "compact"), "revision")};
    }
    if (type != "txn") {
        refuse_etcd_type(input, type);
    }
    const Edn* transaction = go_struct(input, "txn");
    etcd::Request request{.on_success = etcd_steps(transaction, "operationsonsuccess"),
                          .on_failure = etcd_steps(transaction, "operationsonfailure")};
    for (const Edn& condition : go_slice(transaction, "conditions")) {
        request.comparisons.push_back({go_string(&condition, "key"),
                                       go_integer(&condition, "expectedrevision"),
                                       go_integer(&condition, "expectedversion")});
    }
    return request;
}

etcd::Result etcd_result(const Edn* result, etcd::Report& report) {
    etcd::Result read{.count = go_optional(result, "count"),
                      .deleted = go_integer(result, "deleted")};
    for (const Edn& entry : go_slice(result, "kvs")) {
        read.entries.emplace_back(go_string(&entry, "key"), etcd_entry(&entry, report));
    }
    return read;
}

etcd::Response etcd_response(const Edn* output, etcd::Request::Kind kind, etcd::Report& report) {
    using Kind = etcd::Response::Kind;
    etcd::Response response{.revision = go_optional(output, "revision")};
    const std::string error = go_string(output, "error");
    const std::string refusal = go_string(output, "clienterror");
    const bool persisted = go_bool(output, "persisted");
    const bool partial = go_bool(output, "partialresponse");
    const std::int64_t persisted_at = go_integer(output, "persistedrevision");
    accept_whole(json_member(output, "member-id"));  // The model is the same for all members.
    if (kind == etcd::Request::Kind::transaction) {
        const Edn* transaction = go_pointer(output, "txn");
        response.failed = go_bool(transaction, "failure");
        for (const Edn& result : go_slice(transaction, "results")) {
            response.results.push_back(etcd_result(&result, report));
        }
    } else if (kind == etcd::Request::Kind::range && go_pointer(output, "range") != nullptr) {
        response.results.push_back(etcd_result(go_pointer(output, "range"), report));
    }
    for (const char* empty_struct : {"leasegrant", "leaserevoke", "compact", "defragment"}) {
        go_pointer(output, empty_struct);
    }
    accept_zero_members(output, etcd_union_members);
    if (output == nullptr || !error.empty()) {
        return {.kind = Kind::unknown};
    }
    if (!refusal.empty()) {
        return {.kind = refusal.find("compacted") != std::string::npos    ? Kind::compacted
                        : refusal.find("future rev") != std::string::npos ? Kind::future_revision
                                                                          : Kind::unknown};
    }
    // Compactions are not ordered with the requests that change the revision.
    if (kind == etcd::Request::Kind::compact) {
        return {.kind = persisted ? Kind::persisted : Kind::complete};
    }
    if (persisted || partial) {
        const std::int64_t revision = partial ? response.revision.value_or(0) : persisted_at;
        return {.kind = Kind::persisted,
                .revision = revision == 0 ? std::nullopt : std::optional(revision)};
    }
    return response;
}

etcd::WatchEvent etcd_event(const Edn& event, etcd::Report& report) {
    etcd::WatchEvent read{.revision = go_integer(&event, "revision"),
                          .key = go_string(&event, "key"),
                          .created = go_bool(&event, "iscreate")};
    const std::string type = go_string(&event, "type");
    if (type == "put-operation") {
        read.value = etcd_value(&event);
        // etcd began to omit a false IsCreate and the unused half of a value at the same time. An
        // event with both halves therefore lacks IsCreate only if it predates that field.
        const Edn* value = go_pointer(&event, "value");
        report.has_creations &= json_name(&event, "iscreate") != nullptr ||
                                json_name(value, "value") == nullptr ||
                                json_name(value, "hash") == nullptr;
    } else if (type != "delete-operation") {
        refuse_etcd_type(event, type);
    }
    accept_zero_members(&event, std::to_array<std::string_view>({"value"}));
    if (const Edn* previous = go_pointer(&event, "prevvalue")) {
        read.previous = etcd_entry(previous, report);
    }
    return read;
}

}  // namespace

bool is_etcd_request(const Edn& input) {
    return input.find("Type") != nullptr &&
           (input.find("Txn") != nullptr || input.find("Range") != nullptr ||
            input.find("LeaseGrant") != nullptr || input.find("LeaseRevoke") != nullptr ||
            input.find("Compact") != nullptr || input.find("Defragment") != nullptr);
}

bool read_etcd_call(const std::string& file,
                    const TimedOperation& timed,
                    const Edn& form,
                    etcd::Report& report) {
    const Edn& input = *json_member(&form, "input");
    const Edn* output = go_pointer(&form, "output");
    const std::string type = go_string(&input, "type");
    if (type == "defragment") {
        // It changes nothing that a client can see, so its fields are only marked as known.
        go_pointer(&input, "defragment");
        accept_zero_members(&input, etcd_union_members);
        static_cast<void>(etcd_response(output, etcd::Request::Kind::compact, report));
        return false;
    }
    etcd::Call call{.place = fmt::format("{}:{}", file, timed.line),
                    .called = timed.call,
                    .returned = timed.returned,
                    .request = etcd_request(input, type),
                    .response = {}};
    accept_zero_members(&input, etcd_union_members);
    call.response = etcd_response(output, call.request.kind, report);
    if (timed.outcome != Outcome::ok) {
        call.response = {.kind = etcd::Response::Kind::unknown};
    }
    report.calls.push_back(std::move(call));
    return true;
}

void read_etcd_watch(const std::string& file, const Edn& form, etcd::Report& report) {
    const Edn* request = go_pointer(&form, "request");
    if (request == nullptr) {
        throw BadInput{form.line, "Request", "missing; a watch has Request and Responses"};
    }
    etcd::Watch watch{.file = file,
                      .key = go_string(request, "key"),
                      .prefix = go_bool(request, "withprefix"),
                      .with_previous = go_bool(request, "withprevkv"),
                      .start = go_integer(request, "revision")};
    // etcd guarantees neither that notifications arrive, nor when events do, nor that a watch
    // lasts.
    accept_whole(json_member(request, "withprogressnotify"));
    for (const Edn& response : go_slice(&form, "responses")) {
        accept_whole(json_member(&response, "time"));
        accept_whole(json_member(&response, "error"));
        etcd::WatchResponse& read = watch.responses.emplace_back();
        read.line = response.line;
        for (const Edn& event : go_slice(&response, "events")) {
            read.events.push_back(etcd_event(event, report));
        }
        const std::int64_t revision = go_integer(&response, "revision");
        if (go_bool(&response, "isprogressnotify")) {
            read.progress = revision;
        }
    }
    report.watches.push_back(std::move(watch));
}

}  // namespace squall::history::formats
