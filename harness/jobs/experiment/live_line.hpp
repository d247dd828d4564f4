// A line on the terminal that is written again and again while something goes on. It fits the
// terminal's width: one that wraps could not be overwritten.
#pragma once

#include <cstddef>
#include <string>

namespace squall::harness::experiment {

/// Whether there is a terminal to show it on.
[[nodiscard]] bool on_terminal();

/// In place of what the line showed before.
void show_in_place(const std::string& text);

/// Takes the line away, so that others can be written.
void clear_in_place();

/// What of the text fits: first it loses its wide gaps, then its end.
[[nodiscard]] std::string fitted(std::string text, std::size_t width);

}  // namespace squall::harness::experiment
