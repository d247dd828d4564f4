// Shortens a message for a quote. Pure.
#pragma once

#include <memory>
#include <string>
#include <string_view>

namespace squall::harness::dialect {

/// Cuts long lists and strings, so that the numbers and flags that a finding may accuse remain.
/// The result is printable ASCII.
[[nodiscard]] std::shared_ptr<const std::string> quote_of(std::string_view json);

}  // namespace squall::harness::dialect
