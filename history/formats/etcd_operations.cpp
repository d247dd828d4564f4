#include "history/formats/etcd_operations.hpp"

#include <algorithm>
#include <span>

#include <fmt/format.h>

#include "history/formats/import.hpp"
#include "history/number_text.hpp"
#include "history/text_input.hpp"

namespace squall::history::formats {

namespace {

// Go omits some fields that have their zero value.
std::string go_string(const Edn* object, const char* name) {
    const Edn* found = json_scalar(object, name, Edn::Kind::string);
    return found == nullptr ? "" : found->text;
}

std::int64_t go_integer(const Edn* object, const char* name) {
    const Edn* found = json_scalar(object, name, Edn::Kind::integer);
    return found == nullptr ? 0 : found->integer;
}

bool go_bool(const Edn* object, const char* name) {
    const Edn* found = json_scalar(object, name, Edn::Kind::boolean);
    return found != nullptr && found->boolean;
}

std::span<const Edn> go_slice(const Edn* object, const char* name) {
    const Edn* found = json_member(object, name);
    if (found != nullptr && !found->is_sequence()) {
        throw BadInput{found->line, name, "not an array"};
    }
    return found == nullptr ? std::span<const Edn>() : found->items;
}

const Edn& go_struct(const Edn& object, const char* name) {
    const Edn* found = json_member(&object, name);
    if (found == nullptr || found->kind != Edn::Kind::map) {
        throw BadInput{object.line, name, "missing; the type of the request requires this object"};
    }
    return *found;
}

/// Long values are recorded as hashes.
Value stored_value(const Edn* holder) {
    const Edn* value = json_member(holder, "value");
    const std::int64_t hash = go_integer(value, "hash");
    return hash != 0 ? Value(hash) : Value(go_string(value, "value"));
}

Value batch_step(const char* function, std::string key, Value argument, Value result) {
    return Value::List{
        std::string(function), std::move(key), std::move(argument), std::move(result)};
}

/// Turns a batch of one step into that step.
void simplify_batch(TimedOperation& operation) {
    const bool ok = operation.outcome == Outcome::ok;
    const Value::List& steps = *(ok ? operation.result : operation.argument).as_list();
    if (steps.size() != 1) {
        return;
    }
    const Value::List step = *steps.front().as_list();
    operation.function = *step[0].as_string();
    operation.key = *step[1].as_string();
    operation.argument = step[2];
    operation.result = step[3];
    if (operation.function == "delete" && ok) {
        operation.applied = std::exchange(operation.result, {}) != Value(std::int64_t{0});
    }
}

}  // namespace

bool EtcdOperations::is_request(const Edn& input) {
    return input.find("Type") != nullptr &&
           (input.find("Txn") != nullptr || input.find("Range") != nullptr ||
            input.find("LeaseGrant") != nullptr || input.find("LeaseRevoke") != nullptr ||
            input.find("Compact") != nullptr || input.find("Defragment") != nullptr);
}

void EtcdOperations::add(TimedOperation timed, const Edn& input, const Edn* output) {
    const std::string type = go_string(&input, "type");
    timed.function = "batch";
    timed.revision =
        static_cast<std::uint64_t>(std::max<std::int64_t>(0, go_integer(output, "revision")));
    if (output == nullptr || !go_string(output, "error").empty() ||
        !go_string(output, "clienterror").empty() || go_bool(output, "persisted") ||
        go_bool(output, "partialresponse")) {
        timed.outcome = Outcome::info;
    }
    if (type == "range") {
        add_range(std::move(timed), go_struct(input, "range"), output);
    } else if (type == "txn") {
        add_transaction(std::move(timed), go_struct(input, "txn"), output);
    } else if (type == "leaseRevoke") {
        revocations_.emplace_back(go_integer(&go_struct(input, "leaserevoke"), "leaseid"), timed);
    } else if (type != "leaseGrant" && type != "compact" && type != "defragment") {
        throw BadInput{input.line,
                       "Type",
                       fmt::format("the effect of \"{}\" on keys is not known", printable(type))};
    }
}

void EtcdOperations::add_range(TimedOperation timed, const Edn& request, const Edn* output) {
    if (timed.outcome != Outcome::ok) {
        return;
    }
    const Edn* result = json_member(output, "range");
    if (result == nullptr || go_bool(&request, "keysonly") || go_bool(&request, "countonly")) {
        ++ignored_;
        return;
    }
    Value::List steps;
    steps.push_back(range_step(request, result, go_integer(&request, "revision")));
    timed.result = std::move(steps);
    operations_.push_back(std::move(timed));
}

void EtcdOperations::add_transaction(TimedOperation timed, const Edn& request, const Edn* output) {
    Value::List possible;
    for (const char* branch : {"operationsonsuccess", "operationsonfailure"}) {
        for (const Edn& step : go_slice(&request, branch)) {
            if (go_string(&step, "type") != "range-operation") {
                possible.push_back(step_of(step, nullptr, 0));
            }
        }
    }
    timed.argument = std::move(possible);
    if (timed.outcome == Outcome::ok) {
        const Edn* response = &go_struct(*output, "txn");
        const bool failed = go_bool(response, "failure");
        const auto steps =
            go_slice(&request, failed ? "operationsonfailure" : "operationsonsuccess");
        const auto results = go_slice(response, "results");
        if (results.size() != steps.size()) {
            throw BadInput{response->line, "Results", "must have one entry for each operation"};
        }
        Value::List done;
        for (std::size_t i = 0; i < steps.size(); ++i) {
            done.push_back(step_of(steps[i], &results[i], timed.revision));
        }
        timed.result = std::move(done);
        for (const Edn& condition : go_slice(failed ? nullptr : &request, "conditions")) {
            if (go_integer(&condition, "expectedversion") == 0) {
                conditions_.push_back({operations_.size(),
                                       go_string(&condition, "key"),
                                       go_integer(&condition, "expectedrevision")});
            }
        }
    }
    operations_.push_back(std::move(timed));
}

Value EtcdOperations::step_of(const Edn& request, const Edn* result, std::uint64_t revision) {
    const std::string type = go_string(&request, "type");
    if (type == "range-operation") {
        return range_step(go_struct(request, "range"), result, 0);
    }
    if (type == "delete-operation") {
        return batch_step("delete",
                          go_string(&go_struct(request, "delete"), "key"),
                          {},
                          result == nullptr ? Value() : Value(go_integer(result, "deleted")));
    }
    if (type != "put-operation") {
        throw BadInput{request.line,
                       "Type",
                       fmt::format("the effect of \"{}\" on keys is not known", printable(type))};
    }
    const Edn* put = &go_struct(request, "put");
    const std::string key = go_string(put, "key");
    if (const std::int64_t lease = go_integer(put, "leaseid"); lease != 0) {
        leased_keys_[lease].insert(key);
    }
    if (revision > 0) {
        versions_[{key, static_cast<std::int64_t>(revision)}] = stored_value(put);
    }
    return batch_step("write", key, stored_value(put), {});
}

Value EtcdOperations::range_step(const Edn& request, const Edn* result, std::int64_t revision) {
    std::string key = go_string(&request, "start");
    const std::string end = go_string(&request, "end");
    Value::List entries;
    for (const Edn& entry : go_slice(result, "kvs")) {
        const std::string name = go_string(&entry, "key");
        // A put is the better witness of a revision's value than a read that is being checked.
        versions_.try_emplace({name, go_integer(&entry, "modrevision")}, stored_value(&entry));
        entries.emplace_back(Value::List{name, stored_value(&entry)});
    }
    if (end.empty() && revision <= 0 && entries.size() <= 1) {
        return batch_step(
            "read", std::move(key), {}, entries.empty() ? Value() : entries[0].as_list()->back());
    }
    // In etcd, an empty end selects one key, and a zero byte all further keys.
    const std::string zero(1, '\0');
    Value argument = end == zero ? Value() : Value(end.empty() ? key + zero : end);
    if (const std::int64_t limit = go_integer(&request, "limit"); limit > 0 || revision > 0) {
        argument = Value::List{
            argument, std::max<std::int64_t>(limit, 0), std::max<std::int64_t>(revision, 0)};
    }
    return batch_step("range", std::move(key), std::move(argument), std::move(entries));
}

/// The keys of a lease at its revocation depend on the order, so any that it ever had may vanish.
void EtcdOperations::add_revocations(std::vector<TimedOperation>& all) const {
    constexpr std::size_t deletes_max = 1'000'000;
    std::size_t deletes = 0;
    for (const auto& [lease, revocation] : revocations_) {
        const auto keys = leased_keys_.find(lease);
        if (keys == leased_keys_.end()) {
            continue;
        }
        deletes += keys->second.size();
        if (deletes > deletes_max) {
            throw BadInput{revocation.line, "", "revocations concern more than a million keys"};
        }
        for (const std::string& key : keys->second) {
            TimedOperation& removal = all.emplace_back(revocation);
            removal.function = "delete";
            removal.key = key;
            removal.outcome = Outcome::info;
        }
    }
}

void EtcdOperations::finish(std::vector<TimedOperation>& all, Imported& imported) {
    for (const auto& [operation, key, revision] : conditions_) {
        const auto version = versions_.find({key, revision});
        if (revision == 0 || version != versions_.end()) {
            Value::List steps = *operations_[operation].result.as_list();
            steps.insert(steps.begin(),
                         batch_step("read", key, {}, revision == 0 ? Value() : version->second));
            operations_[operation].result = std::move(steps);
        }
    }
    std::uint64_t uncertain = 0;
    for (TimedOperation& operation : operations_) {
        simplify_batch(operation);
        uncertain += operation.function == "batch" && operation.outcome == Outcome::info &&
                             !operation.argument.as_list()->empty()
                         ? 1U
                         : 0U;
        all.push_back(std::move(operation));
    }
    add_revocations(all);
    if (uncertain > 0) {
        imported.warnings.push_back(
            fmt::format("{}: did not check the atomicity of {} with an unknown outcome",
                        imported.name,
                        counted(uncertain, "transaction")));
    }
    if (!revocations_.empty()) {
        imported.warnings.push_back(fmt::format("{}: did not check that keys vanish after {}",
                                                imported.name,
                                                counted(revocations_.size(), "lease revocation")));
    }
    if (ignored_ > 0) {
        imported.warnings.push_back(fmt::format(
            "{}: ignored {} without values", imported.name, counted(ignored_, "range response")));
    }
}

}  // namespace squall::history::formats
