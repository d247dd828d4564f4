// What became of one plan on both sides, as the decider sees it.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "harness/support/tier.hpp"
#include "harness/verdict/judge/results.hpp"

namespace squall::harness::compare {

[[nodiscard]] const char* word_of(Tier tier);

/// What a failed check proves. *safety*: a history or a trace shows it, or a node crashed; no
/// timing makes it right. *service*: something took longer than a bound (progress, availability,
/// convergence, term growth, a simulation without an end), which chance can do to any build.
enum class FindingKind : std::uint8_t { safety, service };

[[nodiscard]] FindingKind kind_of(const std::string& check);

/// The run did not come to its end in the simulator; not a name that a check has.
inline constexpr const char* never_ended = "run-ends";

/// A failure as a search groups it (triage/symptom.hpp).
struct FailedGroup {
    std::string name;
    std::string check;
    std::string quarantine = {};  ///< The reason of its entry; empty if it has none.
};

struct SideOutcome {
    bool judged = false;                    ///< Valid or invalid; neither *unknown* nor *void*.
    std::string problem;                    ///< Why it was not; empty when it was.
    std::vector<std::string> safety;        ///< Names of the checks that are invalid.
    std::vector<std::string> service;       ///< The same.
    std::vector<std::string> deviations{};  ///< Those of all checks; they decide nothing.
    std::vector<FailedGroup> groups{};

    /// Returns whether the run failed, and only in quarantined ways.
    [[nodiscard]] bool quarantined() const;

    [[nodiscard]] const std::vector<std::string>& findings(FindingKind kind) const {
        return kind == FindingKind::safety ? safety : service;
    }
};

[[nodiscard]] bool failed(const SideOutcome& side, const std::string& check);

/// Of results; a void run of the simulator has not ended.
[[nodiscard]] SideOutcome outcome_of(const Results& results);

/// Why the base ran a plan. Only a planned pair is a fair sample for the sequential test.
enum class BaseRun : std::uint8_t { planned, none, after_patch };

struct PairOutcome {
    Tier tier = Tier::simulation;
    std::string profile;
    std::uint64_t seed = 0;
    bool identical = false;  ///< Byte for byte: nothing was judged twice.
    SideOutcome base;
    SideOutcome patch;
    BaseRun base_run = BaseRun::planned;  ///< With `none`, the patch must have passed.
    bool reached = true;                  ///< False if counters show that no changed code ran.
    /// Only GroupTally judges its failures. Our own Raft has no known defects, but hosts do.
    bool by_groups = false;
};

}  // namespace squall::harness::compare
