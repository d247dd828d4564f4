// Splits C++ source into tokens and statements, without compiling it. The result only decides which
// counters belong to a changed line, so unusual or invalid code gives a coarser outline, no error.
#pragma once

#include <compare>
#include <cstddef>
#include <cstdint>
#include <string_view>
#include <vector>

namespace squall::harness::compare {

/// Lines and byte columns count from 1, as in the compiler's line table.
struct SourcePosition {
    std::uint32_t line = 0;
    std::uint32_t column = 0;
    friend auto operator<=>(const SourcePosition&, const SourcePosition&) = default;
};

/// A preprocessor directive is one token. Comments are none.
struct SourceToken {
    std::string_view text;
    SourcePosition at;
    std::uint32_t last_line = 0;
};

enum class StatementKind : std::uint8_t {
    inert,        ///< Braces, `else`, `#include`, the head of a namespace and the like.
    declaration,  ///< Outside functions, or a directive.
    function,     ///< The head of a function, up to its opening brace.
    code          ///< In a function. The head of an `if` or a loop is a statement of its own.
};

struct SourceStatement {
    std::size_t first = 0;  ///< Index of a token.
    std::size_t last = 0;
    StatementKind kind = StatementKind::inert;
    /// Identifies the enclosing block; 0 outside functions. A function's head is in its body.
    std::size_t block = 0;
    bool top_level = false;  ///< It begins in a namespace, not in a type or a function.
    std::string_view name;   ///< The name that a declaration introduces, if it is known.
};

struct SourceOutline {
    std::vector<SourceToken> tokens;
    std::vector<SourceStatement> statements;  ///< In order; every token is in exactly one.
};

/// The results refer to `text`.
[[nodiscard]] std::vector<SourceToken> tokens_of(std::string_view text);
[[nodiscard]] SourceOutline outline_of(std::string_view text);

}  // namespace squall::harness::compare
