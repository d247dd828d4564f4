#include "checker/models/versioned_register.hpp"

#include <fmt/format.h>

namespace squall::checker {
namespace {

using history::Operation;
using history::Value;

const Value::List* as_pair(const Value& value) {
    return value.as_list() != nullptr && value.as_list()->size() == 2 ? value.as_list() : nullptr;
}

bool allows_version(const Value& pair, std::int64_t version) {
    return as_pair(pair) != nullptr &&
           (as_pair(pair)->front().is_null() || as_pair(pair)->front() == Value(version));
}

}  // namespace

bool is_versioned(const Value& value) {
    const std::int64_t* version =
        as_pair(value) == nullptr ? nullptr : as_pair(value)->front().as_int();
    return version != nullptr && *version < INT64_MAX;
}

std::optional<Value> VersionedRegisterModel::apply(const Value& state,
                                                   const Operation& operation) const {
    if (!is_versioned(state)) {
        return std::nullopt;
    }
    const std::int64_t version = *as_pair(state)->front().as_int();
    const Value& held = as_pair(state)->back();
    const bool told = operation.outcome == history::Outcome::ok && !operation.any_result;
    const Value& result = operation.result;
    if (operation.function == "read") {
        const bool fits = !told || (result.is_null() ? state == initial()
                                                     : allows_version(result, version) &&
                                                           as_pair(result)->back() == held);
        return fits ? std::optional(state) : std::nullopt;
    }
    const Value::List& argument = *as_pair(operation.argument);
    const bool cas = operation.function == "cas";
    const bool put = operation.function == "put";
    const bool holds = cas   ? as_pair(argument.back())->front() == held
                       : put ? argument.front() == Value(version)
                             : true;
    if (is_read(operation)) {
        return holds ? std::nullopt : std::optional(state);
    }
    if (!holds || (!put && !allows_version(operation.argument, version + 1)) ||
        (told && !result.is_null() && !allows_version(result, version + 1))) {
        return std::nullopt;
    }
    return Value::List{version + 1, cas ? as_pair(argument.back())->back() : argument.back()};
}

bool VersionedRegisterModel::is_read(const Operation& operation) const {
    return operation.function == "read" ||
           (operation.outcome == history::Outcome::ok && !operation.applied.value_or(true));
}

std::optional<std::string> VersionedRegisterModel::reject(const Operation& operation) const {
    const std::string& function = operation.function;
    if (function == "read") {
        return std::nullopt;
    }
    if (function != "write" && function != "cas" && function != "put") {
        return fmt::format("function \"{}\" is not one of read, write, cas, put", function);
    }
    const Value::List* argument = as_pair(operation.argument);
    const bool fits = argument != nullptr &&
                      (argument->front().as_int() != nullptr ||
                       (argument->front().is_null() && function != "put")) &&
                      (function != "cas" || as_pair(argument->back()) != nullptr);
    if (fits) {
        return std::nullopt;
    }
    return fmt::format("the argument of a {} is {}, not [version, {}]",
                       function,
                       to_text(operation.argument),
                       function == "cas" ? "[expected, new]" : "value");
}

}  // namespace squall::checker
