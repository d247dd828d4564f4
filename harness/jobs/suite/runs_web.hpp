// The style sheet and the program of the page of all runs, from web/.
#pragma once

#include <string_view>

namespace squall::harness::suite {

[[nodiscard]] std::string_view runs_style();
[[nodiscard]] std::string_view runs_program();

}  // namespace squall::harness::suite
