// Maelstrom's error codes and what each amounts to. Decided here and nowhere else;
// docs/reference/maelstrom.md shows the table.
#pragma once

#include <string_view>

#include "harness/run/attempts.hpp"

namespace squall::harness::maelstrom {

struct ErrorCode {
    int code = 0;
    std::string_view slug;  ///< As the history has it.
    NodeReply::Status status = NodeReply::Status::unknown;
};

/// A code that is not in the table is indefinite, as Maelstrom has it.
[[nodiscard]] ErrorCode find_error(std::int64_t code);

/// The operation did not happen and never will.
[[nodiscard]] bool is_definite(const ErrorCode& error);

}  // namespace squall::harness::maelstrom
