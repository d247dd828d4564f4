#include "harness/verdict/report/transaction_words.hpp"

#include <cstddef>
#include <vector>

#include <fmt/format.h>
#include <fmt/ranges.h>

namespace squall::harness::report {
namespace {

using history::to_text;
using history::Value;

/// Who reads a report wants to see what was added last.
constexpr std::size_t elements_shown = 4;

std::string plain_text(const Value& value) {
    const std::string* text = value.as_string();
    return text == nullptr ? to_text(value) : *text;
}

std::string end_of(const Value& value) {
    const Value::List* list = value.as_list();
    if (list == nullptr || list->size() <= elements_shown) {
        return to_text(value);
    }
    const std::string shown =
        to_text(Value::List(list->end() - std::ptrdiff_t{elements_shown}, list->end()));
    return "[..., " + shown.substr(1);
}

/// Calls `tell` with the function, the key and the value of each step, and joins what it returns.
template <typename Tell>
std::string joined_steps(const Value& steps, const Tell& tell) {
    std::vector<std::string> told;
    const Value::List* list = steps.as_list();
    for (const Value& step : list == nullptr ? Value::List{} : *list) {
        const Value::List* parts = step.as_list();
        if (parts == nullptr || parts->size() != 3) {
            return to_text(steps);
        }
        std::string words =
            tell(plain_text(parts->front()), plain_text((*parts)[1]), parts->back());
        if (!words.empty()) {
            told.push_back(std::move(words));
        }
    }
    return fmt::format("{}", fmt::join(told, ", "));
}

}  // namespace

std::string asked_words(const Value& steps) {
    return joined_steps(
        steps, [](const std::string& function, const std::string& key, const Value& value) {
            return function == "r"        ? "read " + key
                   : function == "append" ? fmt::format("append {} to {}", to_text(value), key)
                   : function == "="      ? fmt::format("expect {}={}", key, to_text(value))
                                          : fmt::format("write {}={}", key, to_text(value));
        });
}

std::string found_words(const Value& steps) {
    return joined_steps(
        steps, [](const std::string& function, const std::string& key, const Value& value) {
            return function == "r" ? fmt::format("{}={}", key, end_of(value)) : std::string();
        });
}

}  // namespace squall::harness::report
