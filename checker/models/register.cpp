#include "checker/models/register.hpp"

#include <fmt/format.h>

#include "checker/models/cell.hpp"

namespace squall::checker {

using history::Operation;
using history::Value;

namespace {

/// Takes what is unknown for a read: `reject` has refused it.
CellFunction register_function(const Operation& operation) {
    if (operation.function == "write") {
        return CellFunction::write;
    }
    if (operation.function == "cas") {
        return CellFunction::cas;
    }
    return operation.function == "delete" ? CellFunction::remove : CellFunction::read;
}

}  // namespace

std::optional<Value> RegisterModel::apply(const Value& state, const Operation& operation) const {
    return apply_to_cell(register_function(operation), state, operation);
}

std::optional<Effect> RegisterModel::effect(const Operation& operation) const {
    return effect_on_cell(register_function(operation), operation);
}

bool RegisterModel::is_read(const Operation& operation) const {
    return is_cell_read(register_function(operation), operation);
}

std::optional<std::string> RegisterModel::reject(const Operation& operation) const {
    const CellFunction function = register_function(operation);
    if (function == CellFunction::read && operation.function != "read") {
        return fmt::format("function \"{}\" is not one of read, write, cas, delete",
                           operation.function);
    }
    return reject_on_cell(function, operation);
}

}  // namespace squall::checker
