// Reads the report that Rust prints for a panic. Pure.
#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace squall::harness {

struct RustPanic {
    std::string message;  ///< Its first line.
    /// "src/raft.rs:81". The crate's directory is left out, because it depends on the build.
    std::string place;
};

/// Returns nothing unless the `telling_line` of the log reports a panic with its place.
[[nodiscard]] std::optional<RustPanic> rust_panic_in(std::string_view log);

}  // namespace squall::harness
