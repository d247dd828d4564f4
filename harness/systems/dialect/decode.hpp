// Converts one JSON body to a Message, by a mapping or by its standard fields.
#pragma once

#include <span>

#include "harness/systems/dialect/body.hpp"
#include "harness/systems/dialect/mapping.hpp"

namespace squall::harness::dialect {

/// Returns the path of the index that a log entry carries itself, or "".
[[nodiscard]] std::string own_index_path(std::string_view entry);
[[nodiscard]] std::optional<std::int64_t> own_index_of(std::string_view entry);

[[nodiscard]] bool is_met(const Condition& condition, const Body& body);
[[nodiscard]] std::optional<std::int64_t> value_of(const Number& number, const Body& body);

/// Returns the matching shape with the most conditions, or null.
[[nodiscard]] const Shape* shape_of(std::span<const Shape> shapes, const Body& body);

/// Fills in all but the link, time and text. Returns "", or a clause about a value that no Raft
/// sends. Either the shape or the program is wrong then. For the second case, the message keeps
/// what is certain, and names any `impossible` entry.
[[nodiscard]] std::string_view decode(const Shape& shape, const Body& body, Message& message);

/// Whether the value of a body's field `raft` consists of standard fields only.
[[nodiscard]] bool is_standard(const Body& raft);
/// Returns false if the rules need not see the message. An unusable one becomes Kind::unknown.
[[nodiscard]] bool decode_standard(const Body& raft, Message& message);

}  // namespace squall::harness::dialect
