// Counts the failures of one search by group, and infers the settings that each group needs. Pure.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "harness/verdict/triage/symptom.hpp"

namespace squall::harness::campaign {

/// Values as JSON text, by the name of their setting.
using SettingValues = std::map<std::string, std::set<std::string>>;

struct FailureGroup {
    std::size_t number = 0;  ///< From 1, in the order of discovery.
    std::string name;
    std::uint64_t failures = 0;
    std::uint64_t excused = 0;  ///< Failures that a quarantine entry covers.
    std::string excuse;
    std::string known;  ///< The library's known defect, if every failure matches one.
    std::uint64_t first_run = 0;
    std::set<std::uint64_t> seeds;  ///< Bounded. Branches share the seed and settings of a parent.
    std::set<std::string> also;
    std::set<std::string> faults;  ///< Those of the shrunk plan, or else those common to all runs.
    SettingValues failing;         ///< The group has occurred with these.
    SettingValues passing;         ///< The shrunk plan does not fail with these.

    /// The stored run.
    struct Example {
        triage::Symptom symptom;
        std::string reason;
        std::string directory;
        std::string replay;
        std::uint64_t events = 0;
        std::string harm = {};  ///< See search::harm_in. Shrinking preserves it.
        bool repeats = true;
        bool shrunk = false;
        std::string headline = {};
        std::vector<std::string> clues = {};  ///< Each line begins with its label.
    } example;

    [[nodiscard]] bool quarantined() const { return excused == failures; }

    void fails_with_settings_of(const Plan& plan);
};

class FailureGroups {
  public:
    /// Further failures share one group per check, because a message may contain arbitrary data.
    static constexpr std::size_t groups_max = 60;

    /// Takes every run, before its failures.
    void add_run(const Plan& plan, bool failed);

    /// The result is valid until the next call.
    FailureGroup& add(const Plan& plan, const triage::Symptom& symptom, const std::string& excuse);

    /// Returns the values that some run had, and no failure of the group.
    [[nodiscard]] SettingValues absent_values(const FailureGroup& group) const;

    /// Returns the failing values of each setting whose other values pass, or are absent from too
    /// many failures for chance.
    [[nodiscard]] SettingValues needed_settings(const FailureGroup& group) const;

    /// Returns whether any failure lacks a quarantine entry.
    [[nodiscard]] bool failed() const;

    [[nodiscard]] std::vector<FailureGroup>& all() { return groups_; }

    [[nodiscard]] const std::vector<FailureGroup>& all() const { return groups_; }

    [[nodiscard]] std::uint64_t runs() const { return runs_; }

    [[nodiscard]] std::uint64_t failed_runs() const { return failed_runs_; }

  private:
    std::vector<FailureGroup> groups_;
    std::map<std::string, std::map<std::string, std::uint64_t>> runs_by_setting_;
    std::uint64_t runs_ = 0;
    std::uint64_t failed_runs_ = 0;
};

}  // namespace squall::harness::campaign
