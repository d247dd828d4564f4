// The version that reports carry: release and commit, written by the build.
#pragma once

namespace squall::harness::experiment {

[[nodiscard]] const char* version();

}  // namespace squall::harness::experiment
