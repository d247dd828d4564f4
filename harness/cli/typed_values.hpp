// Values as people type them, and what is said when they mistype something. One place for all
// commands: a whole number is decimal, whatever it begins with; a length of time has the grammar of
// harness/support/duration_text.hpp.
#pragma once

#include <cstdint>
#include <string>

#include "harness/support/duration_text.hpp"

namespace CLI {
class App;
class Error;
class Option;
}  // namespace CLI

namespace squall::harness::cli {

/// The option's value is a length of time; its number gets seconds.
CLI::Option* takes_time(CLI::Option* option);

/// Throws UsageError if the value is outside the inclusive range.
void require_range(const std::string& flag,
                   std::uint64_t value,
                   std::uint64_t least,
                   std::uint64_t most);

/// To be called when all commands are there: their options for whole numbers take 0612 for 612.
/// The library takes it for an octal number.
void read_whole_numbers(CLI::App& app);

/// What was mistyped, in one line, with what was probably meant.
[[nodiscard]] std::string mistyped(const CLI::App& app, const CLI::Error& error);

}  // namespace squall::harness::cli
