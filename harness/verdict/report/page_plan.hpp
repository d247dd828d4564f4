// The plan that a report carries, so that the page alone is enough to run the same again.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>

#include "harness/verdict/judge/results.hpp"

namespace squall::harness::report {

/// Larger plans are left out of the page.
inline constexpr std::size_t page_plan_bytes_max = 2'000'000;

/// Does this text begin as a page does?
[[nodiscard]] bool is_page(std::string_view text);

/// The element that holds the plan; empty for a history alone, and for a plan that is too large.
[[nodiscard]] std::string plan_element(const Results& results);

/// The plan's JSON, as `plan_element` wrote it. Nothing: the page has none.
[[nodiscard]] std::optional<std::string_view> plan_in_page(std::string_view page);

/// "squall sim --plan report.html".
[[nodiscard]] std::string page_command(const Results& results);

}  // namespace squall::harness::report
