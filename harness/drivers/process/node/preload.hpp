// Libraries of Squall's own that are preloaded into nodes. Looks at files, runs nothing.
#pragma once

#include <map>
#include <optional>
#include <string>

namespace squall::harness::process {

/// Why the program cannot be given the library, which `fault_class` needs, with a remedy; nothing
/// when it can.
[[nodiscard]] std::optional<std::string> preload_problem(const std::string& program,
                                                         const std::string& library,
                                                         const std::string& fault_class);

/// Adds the library to those that this environment preloads, or to those of Squall's own.
void preload(std::map<std::string, std::string>& environment, const std::string& library);

/// The one that was installed with the program that runs now, or built beside it.
[[nodiscard]] std::string own_library(const std::string& name);

}  // namespace squall::harness::process
