#include "harness/run/transactions.hpp"

#include <algorithm>
#include <array>
#include <cstdint>
#include <string_view>

#include "harness/run/attempts.hpp"
#include "harness/run/bytes.hpp"
#include "harness/support/failure.hpp"

namespace squall::harness {

namespace {

using history::Value;

/// The number of a step in the protocol is its place here, from 1.
constexpr std::array<std::string_view, 4> functions{"=", "r", "w", "append"};

std::string to_bytes(const Value& step) {
    const Value::List none;
    const Value::List& parts = step.as_list() == nullptr ? none : *step.as_list();
    const std::string* function = parts.size() == 3 ? parts.front().as_string() : nullptr;
    const auto* const kind =
        function == nullptr ? functions.end() : std::ranges::find(functions, *function);
    if (kind == functions.end()) {
        throw Failure("a transaction has no step " + history::to_text(step));
    }
    std::string out;
    put(out, static_cast<std::uint8_t>(kind - functions.begin() + 1));
    put_bytes(out, to_wire(parts[1]));
    const bool named = *kind != "r" && !parts.back().is_null();
    put(out, static_cast<std::uint8_t>(named ? 1 : 0));
    if (named) {
        put_bytes(out, to_wire(parts.back()) + (*kind == "append" ? "," : ""));
    }
    return out;
}

/// The value of the next step that a node answered, if it is one of this function.
std::optional<Value> next_value(ByteReader& reader, std::string_view function) {
    const std::size_t kind = reader.get<std::uint8_t>();
    const std::string_view key = reader.get_bytes();
    const bool has_value = reader.get<std::uint8_t>() == 1;
    const std::string value(has_value ? reader.get_bytes() : std::string_view{});
    if (reader.failed() || key.empty() || kind == 0 || kind > functions.size() ||
        functions.at(kind - 1) != function) {
        return std::nullopt;
    }
    return has_value
               ? seen_as(value.ends_with(',') ? workloads::Object::list : workloads::Object::value,
                         from_wire(value))
               : Value();
}

/// The value of a step that a program sent back, if it is the step that was asked for.
std::optional<Value> value_in(const Value& answered, const Value::List& asked) {
    const Value::List* parts = answered.as_list();
    if (parts == nullptr || parts->size() != 3 || parts->front() != asked.front()) {
        return std::nullopt;
    }
    return parts->back();
}

}  // namespace

std::string steps_to_wire(const Value& steps) {
    const Value::List* list = steps.as_list();
    if (list == nullptr) {
        throw Failure("a transaction is a list of steps, not " + history::to_text(steps));
    }
    std::string out;
    for (const Value& step : *list) {
        out += to_bytes(step);
    }
    return out;
}

std::optional<Value> answered_steps(const Value& asked, const Value& answer) {
    const Value::List* told = answer.as_list();
    const std::string* bytes = answer.as_string();
    const Value::List* steps = asked.as_list();
    if (steps == nullptr || (told == nullptr && bytes == nullptr) ||
        (told != nullptr && told->size() != steps->size())) {
        return std::nullopt;
    }
    ByteReader reader(bytes == nullptr ? std::string_view{} : *bytes);
    Value::List filled;
    for (std::size_t i = 0; i < steps->size(); ++i) {
        Value::List parts = *(*steps)[i].as_list();
        const std::optional<Value> value = told != nullptr
                                               ? value_in((*told)[i], parts)
                                               : next_value(reader, *parts.front().as_string());
        if (!value) {
            return std::nullopt;
        }
        if (parts.front() == Value(std::string("r"))) {
            parts.back() = *value;
        }
        filled.emplace_back(std::move(parts));
    }
    return told != nullptr || reader.complete() ? std::optional<Value>(std::move(filled))
                                                : std::nullopt;
}

}  // namespace squall::harness
