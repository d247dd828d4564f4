// The known defects of a shipped system's library, as its library.toml lists them. Pure.
#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "harness/run/plan/plan.hpp"
#include "harness/verdict/triage/symptom.hpp"

namespace squall::harness::suite {

/// Major, minor and patch number. A pre-release counts as its release.
using LibraryVersion = std::array<std::uint32_t, 3>;

struct KnownDefect {
    std::string reason;
    std::vector<std::string> signatures;  ///< Patterns, as in a quarantine entry.
    std::optional<LibraryVersion> since;
    std::optional<LibraryVersion> fixed;
    std::map<std::string, std::string> settings;  ///< It needs these values, which are JSON text.
    std::vector<std::string>
        faults;  ///< It needs a fault of one of these classes, if there are any.
    std::vector<std::string> and_faults;  ///< The same for a second fault.
    /// Set for an application, whose own store or state machine can cause any safety violation.
    bool only_liveness = false;
};

/// Returns the version in the last word, as in "go.etcd.io/raft/v3 v3.6.0-12-g1a2b3c4".
[[nodiscard]] std::optional<LibraryVersion> library_version(const std::string& text);

/// Returns the defects of this version. An unknown version counts as the newest. Throws UsageError.
[[nodiscard]] std::vector<KnownDefect> read_known_defects(const std::string& text,
                                                          const std::string& file,
                                                          std::optional<LibraryVersion> version);

/// Returns the name by which the hosts of applications report the library, or nothing.
[[nodiscard]] std::string read_library_name(const std::string& text, const std::string& file);

/// Returns the settings, each as NAME=VALUE, with which a comparison avoids the known defects.
[[nodiscard]] std::vector<std::string> read_compare_settings(const std::string& text,
                                                             const std::string& file);

/// Returns the reason of the first defect that explains the symptom, or an empty string.
[[nodiscard]] std::string known_defect(const std::vector<KnownDefect>& defects,
                                       const Plan& plan,
                                       const triage::Symptom& symptom);

}  // namespace squall::harness::suite
