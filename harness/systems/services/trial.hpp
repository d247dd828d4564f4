// A first try of a described service: a few operations that show whether its description is right,
// and what their answers say about it. Pure.
#pragma once

#include <optional>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "harness/run/plan/plan.hpp"
#include "harness/systems/services/description.hpp"
#include "history/operation.hpp"

namespace squall::harness::services {

/// They must run in rounds (Plan::operations_wait): `read_trial` relies on each round having
/// completed before the next one.
[[nodiscard]] std::vector<PlannedOperation> trial_operations(const Description& service,
                                                             NodeId nodes);

struct TrialLine {
    std::string what;  ///< "write"
    bool good = true;
    std::string said;    ///< What came of it.
    std::string remedy;  ///< Empty where there is nothing to do.
};

struct TrialFacts {
    NodeId nodes = 0;
    std::span<const history::Operation> operations;
    bool leader_was_told = false;             ///< By the answers to [status].
    std::set<std::string> logged_roles = {};  ///< Whose pattern fitted a line of a log.
};

[[nodiscard]] std::vector<TrialLine> read_trial(const Description& service,
                                                const TrialFacts& facts);

/// Whether runs of the service are worth their time: it can be written and read.
[[nodiscard]] bool can_be_tested(std::span<const TrialLine> lines);

}  // namespace squall::harness::services
