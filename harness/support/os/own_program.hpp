// Where this program is, and what was built or installed with it. Everything is found from the
// program's own place, so that a build tree and an installation can be moved.
#pragma once

#include <string>

namespace squall::harness::os {

/// As an absolute path. A later build may have taken the place of the one that runs.
[[nodiscard]] std::string own_program();

/// "raft-node": the one in the same folder.
[[nodiscard]] std::string beside_own_program(const std::string& name);

/// "share/squall/suites": that path of the installation to which this program belongs, if it was
/// installed. cmake/Install.cmake says what is where.
[[nodiscard]] std::string in_own_installation(const std::string& path);

/// The folder with what came with this program under a name, such as "suites": share/squall/NAME of
/// its installation, or `in_checkout` of the tree in which it was built. Empty: neither is there.
[[nodiscard]] std::string shipped_folder(const std::string& name, const std::string& in_checkout);

}  // namespace squall::harness::os
