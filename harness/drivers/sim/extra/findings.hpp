// The results of one extra check. A violation harms safety, liveness or a resource bound, and makes
// the check invalid. A deviation only differs from the present policy of Squall's Raft.
#pragma once

#include <set>
#include <string>

#include <fmt/core.h>

#include "checker/trace/invariant.hpp"
#include "harness/drivers/sim/observed_cluster.hpp"

namespace squall::harness::sim {

class Findings {
  public:
    /// The arguments are those of TraceInvariant.
    Findings(const char* name, const char* property, const char* wanted)
        : invariant_(name, property, wanted, {}) {}

    void seen() { invariant_.seen(); }

    /// `headline` continues a sentence whose subject is the node, and has no numbers. `detail`
    /// describes this instance.
    void violation(const ObservedNode& node,
                   const char* rule,
                   const char* headline,
                   const std::string& detail = {}) {
        invariant_.name_rule(rule, std::string("{} ") + headline, node.event.node);
        invariant_.violate(node.event,
                           fmt::format("n{} {}{}, at {:.3f} s on its clock",
                                       node.event.node,
                                       headline,
                                       detail.empty() ? "" : " (" + detail + ")",
                                       history::to_seconds(node.now)));
    }

    /// `behaviour` is a constant clause, so that `compare` can count equal ones.
    void deviation(const char* behaviour) { deviations_.emplace(behaviour); }

    [[nodiscard]] checker::Check check() const {
        checker::Check result = invariant_.check();
        result.deviations.assign(deviations_.begin(), deviations_.end());
        return result;
    }

  private:
    checker::TraceInvariant invariant_;
    std::set<std::string> deviations_;
};

}  // namespace squall::harness::sim
