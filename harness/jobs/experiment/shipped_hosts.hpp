// The systems that Squall builds around other projects' libraries: the directories of hosts/.
#pragma once

#include <string>
#include <utility>
#include <vector>

#include "harness/run/plan/plan.hpp"

namespace squall::harness::experiment {

/// Returns their names, such as etcd-raft. One that also has a definition is a service.
[[nodiscard]] std::vector<std::string> shipped_hosts();

[[nodiscard]] bool is_shipped_host(const std::string& name);

/// Returns the path of a file in the directory of that system, which need not exist.
[[nodiscard]] std::string shipped_host_file(const std::string& name, const std::string& file);

/// Returns whether SQUALL_LIBRARY or SQUALL_LIBRARY_VERSION is set.
[[nodiscard]] bool library_in_environment();

/// Returns the shell command that builds the system's program against a checkout of its library.
[[nodiscard]] std::string library_build_command(const std::string& name,
                                                const std::string& checkout,
                                                const std::string& program);

/// Returns the environment variable with which a child of Squall uses this process's programs.
[[nodiscard]] std::pair<std::string, std::string> same_hosts_variable();

/// Returns the system's program, and builds it if necessary. If `library` names neither a version
/// nor a checkout, it gets those of the environment; without these, a program in PATH is used, and
/// otherwise the pinned version. Throws Failure if a requested build fails, and UsageError if there
/// is no default program.
[[nodiscard]] std::string provide_host(Library& library);

}  // namespace squall::harness::experiment
