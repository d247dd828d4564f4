// Describes a wrong response from the history alone. It names a fault only if recorded events
// connect that fault to a write that the response missed; being near in time is not enough. Pure.
#pragma once

#include <span>
#include <string>

#include "checker/check.hpp"
#include "harness/run/node_names.hpp"
#include "harness/run/plan/plan.hpp"
#include "history/event.hpp"

namespace squall::harness::triage {

struct Circumstance {
    /// "n1 went on answering after n3 had taken over", or "an
    /// acknowledged write was missing after n1 and n2 had been killed". Empty: nobody knows which
    /// node answered.
    std::string words;
    /// What had been acknowledged is gone for good, not only unknown to the node that answered.
    bool lost = false;
    /// The write was missing after an outage, and no later operation shows whether it survived.
    bool may_be_lost = false;
};

/// `violation`: of the clients' operations.
[[nodiscard]] Circumstance circumstance_of(const checker::Check& violation,
                                           std::span<const history::Event> events,
                                           const NodeTiming& timing,
                                           const NodeNames& names);

}  // namespace squall::harness::triage
