#pragma once

#include <string>

namespace squall::harness::os {

/// The program that a name typed in `directory` means, as an absolute path, for plans are run from
/// elsewhere: the file there; else, for a name alone, the first in PATH, as a shell finds it.
/// Empty: there is none that can be run.
[[nodiscard]] std::string find_program(const std::string& name, const std::string& directory);

/// The same, but it also finds programs that were built with Squall, such as raft-node.
[[nodiscard]] std::string find_program_or_own(const std::string& name,
                                              const std::string& directory);

}  // namespace squall::harness::os
