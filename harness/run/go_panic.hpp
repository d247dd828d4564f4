// Reads the stack that Go prints for a panic. Pure.
#pragma once

#include <string>
#include <string_view>

namespace squall::harness {

/// Returns the place, such as "log.go:81", of the innermost call that does not panic on behalf of
/// its caller. Returns an empty string unless the `telling_line` of the log is such a panic.
[[nodiscard]] std::string go_panic_place(std::string_view log);

}  // namespace squall::harness
