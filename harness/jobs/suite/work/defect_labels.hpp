// Labels failures with the known defects of the tested library.
#pragma once

#include <string>
#include <vector>

#include "harness/jobs/suite/known_defects.hpp"

namespace squall::harness::suite::work {

/// Returns the defects of a shipped `system`, or if it is empty, of the library that the host
/// names.
[[nodiscard]] std::vector<KnownDefect> known_defects_of(const std::string& system,
                                                        const Plan& plan);

/// Returns the system's `compare_set`, or nothing if it is not shipped.
[[nodiscard]] std::vector<std::string> compare_settings_of(const std::string& system);

/// Returns the symptoms of a run of this plan, with Symptom::known set.
[[nodiscard]] std::vector<triage::Symptom> labelled(std::vector<triage::Symptom> symptoms,
                                                    const std::vector<KnownDefect>& defects,
                                                    const Plan& plan);

}  // namespace squall::harness::suite::work
