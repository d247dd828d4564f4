// Says where the values of Raft's messages are in a program's JSON, and converts that to and from
// TOML (docs/reference/messages.md). An empty path means that a message lacks the value.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "checker/rules/setup.hpp"

namespace squall::harness::dialect {

using checker::rules::Kind;
using checker::rules::Message;

/// "path", "!path", "path=value" or "!path=value". Without a path it is the constant `negated`.
struct Condition {
    std::string path{};
    std::string value{};
    bool negated = false;

    friend bool operator==(const Condition&, const Condition&) = default;
};

/// "path", "path - 1" or "path + addend".
struct Number {
    std::string path{};
    std::string addend{};
    std::int64_t offset = 0;

    friend bool operator==(const Number&, const Number&) = default;
};

/// One type of message. The members correspond to those of Message.
struct Shape {
    std::optional<Kind> kind{};  ///< Empty: the rules need not see it.
    std::vector<Condition> when{};
    Number term{};
    Number log_index{};
    Number log_term{};
    Number commit{};
    Number index{};
    Condition granted{};
    Condition pre_vote{};
    Condition transfer{};
    std::string token{};
    std::string entries{};
    std::string entry_term{};  ///< Within an entry.
    std::string entry_data{};

    friend bool operator==(const Shape&, const Shape&) = default;
};

struct Mapping {
    std::vector<Shape> shapes;  ///< Empty: they are to be guessed.
    checker::rules::Features features;
    bool decode = true;
    double election_min = 0;  ///< In seconds. 0: unknown.
    double election_max = 0;
    std::vector<std::string> variants{};  ///< Out of `checker::variant_names`.
};

/// The names of Kind's enumerators; "other" follows them.
[[nodiscard]] std::string_view name_of(std::optional<Kind> kind);
/// Sets the shape's kind. Returns false for an unknown name.
[[nodiscard]] bool read_kind(std::string_view name, Shape& shape);

void add_features(const checker::rules::Features& more, checker::rules::Features& features);

/// Throws UsageError with the file and line.
[[nodiscard]] Mapping read_mapping(const std::string& text, const std::string& file);
[[nodiscard]] std::string to_toml(const Number& number);
[[nodiscard]] std::string to_toml(const Shape& shape);
[[nodiscard]] std::string to_toml(const checker::rules::Features& features);

}  // namespace squall::harness::dialect
