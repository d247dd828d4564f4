// What a command says, on its way out: `remark` for people, on stderr (remarks, warnings,
// progress), `print_out` for what was asked for, on stdout. Neither ever fails: a closed terminal,
// `| head` or a log on a full disk must not end a run whose verdict is worth more than the words.
// The end of `main` says when stdout could not take everything. What users or their programs wrote
// is made visible (history/visible_text.hpp); data for programs goes through `write_out` as it is.
#pragma once

#include <string>
#include <string_view>
#include <utility>

#include <fmt/format.h>

#include "history/visible_text.hpp"

namespace squall::harness {

/// Makes the text visible, and defuses the commands that CI services read from a job's output.
[[nodiscard]] std::string harmless(std::string_view text);

void write_remark(std::string_view text) noexcept;
void write_out(std::string_view text) noexcept;

template <typename... Arguments>
void remark(fmt::format_string<Arguments...> format, Arguments&&... arguments) {
    write_remark(harmless(fmt::format(format, std::forward<Arguments>(arguments)...)));
}

template <typename... Arguments>
void print_out(fmt::format_string<Arguments...> format, Arguments&&... arguments) {
    write_out(harmless(fmt::format(format, std::forward<Arguments>(arguments)...)));
}

}  // namespace squall::harness
