// How the user calls squall, so that commands which are printed can be copied.
#pragma once

#include <map>
#include <string>

namespace squall::harness::experiment {

/// "scripts/squall", as that script tells; else the path by which this program was started.
[[nodiscard]] std::string called_as();

/// The environment for a squall that this one starts: it prints commands for the same user.
[[nodiscard]] std::map<std::string, std::string> called_the_same();

}  // namespace squall::harness::experiment
