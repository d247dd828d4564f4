// Finds the places that have to run in a patch to a program that counts its own coverage. The rules
// are those of change_sites.hpp, with the program's counted blocks in place of statements.
#pragma once

#include <vector>

#include "harness/jobs/compare/coverage.hpp"
#include "harness/jobs/compare/line_profile.hpp"

namespace squall::harness::compare {

/// Returns whether a file is a test or a document, judging by its path.
[[nodiscard]] bool is_test_or_document(const std::string& path);

/// `profile` must be keyed by the paths of the repository; its counts do not matter. Each block of
/// a changed file becomes a probe at its beginning.
[[nodiscard]] ProbeMap line_probes(std::vector<PatchedFile> files, const LineProfile& profile);

}  // namespace squall::harness::compare
