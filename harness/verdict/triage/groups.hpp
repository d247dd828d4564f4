// Failures of many nights as a few groups, one for each signature: new, known, flaky or fixed, how
// often, and the cheapest way to have it again. Pure.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "harness/verdict/store/results_store.hpp"

namespace squall::harness::triage {

enum class GroupState : std::uint8_t {
    fresh,   ///< Never seen before this suite.
    known,   ///< Seen in this one and in the one before.
    flaky,   ///< Seen in this one and earlier, but not in all of those between.
    absent,  ///< Seen earlier, not in this one, which was too short to tell or had the same
             ///< program.
    fixed    ///< Not seen since the program changed, though a probability of 95 % was for it.
};

/// "new", "known", ...
[[nodiscard]] const char* to_string(GroupState state);

/// One suite of the row of nights.
struct NightSeeds {
    store::RowId suite = 0;
    std::map<std::string, std::uint64_t> seeds;        ///< By name of the cell.
    std::map<std::string, std::string> programs = {};  ///< Their identities, by name of the cell.
};

/// What suites of the same name did before and between the nights, however long ago.
struct LongPast {
    std::string suite_name;
    std::vector<store::TestedSeeds> tested;
};

/// Between which versions of the program a failure came in.
struct Origin {
    std::string first_bad;  ///< In which it was seen first; empty: not known.
    std::string last_bad;
    std::string last_good;  ///< The latest one before `first_bad` without it; empty: not known.
    std::uint64_t good_seeds = 0;  ///< Of `last_good`.
    bool good_is_certain = false;  ///< They would have shown it with a probability of 95 %.
};

struct Group {
    std::string signature;
    std::string check;
    std::string reason;  ///< Of the cheapest reproduction.
    GroupState state = GroupState::fresh;
    store::UnixMs first_seen = 0;
    store::UnixMs last_seen = 0;
    std::size_t failures = 0;        ///< In this suite.
    std::size_t failures_total = 0;  ///< In all nights that are looked at.
    std::uint64_t seeds = 0;         ///< Run in this suite in the cells that ever had it.
    double rate = 0;                 ///< Per seed in those cells: now, or when last seen.
    std::set<std::string> cells;     ///< That ever had it.
    std::string faults;              ///< Smallest set that it takes.
    std::string command;             ///< Cheapest reproduction.
    std::string directory;           ///< Its run.
    double cost_s = 0;
    Origin origin;
    std::uint32_t nodes = 0;  ///< Of the cheapest reproduction; 0 if it was not recorded.
};

/// `failures`: in any order; those of suites of another name are left out, and groups that no night
/// has seen. `nights`: oldest first, the last one is this suite. Groups that are failing come
/// first, then by how often. `quarantined` has the ids of the failures that do not count.
[[nodiscard]] std::vector<Group> group_failures(const std::vector<store::FailureRow>& failures,
                                                const std::vector<NightSeeds>& nights,
                                                const LongPast& past = {},
                                                const std::set<store::RowId>& quarantined = {});

}  // namespace squall::harness::triage
