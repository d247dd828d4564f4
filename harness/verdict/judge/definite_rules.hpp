// Names the user's rule behind a finding. A write counts as failed if a rule of the service
// definition, or a client program, says that it had no effect. If that is wrong, the finding is a
// false positive, so its reader has to see the rule and the response. Pure.
#pragma once

#include <span>
#include <string>

#include "checker/check.hpp"
#include "history/event.hpp"

namespace squall::harness {

/// Returns the end of a reason that rests on the rule, or nothing if `rule` is empty.
[[nodiscard]] std::string resting_on(const std::string& rule);

/// Adds to a violation the rules by which operations of its evidence counted as failed.
void name_definite_rules(std::span<const history::Event> events, checker::Check& check);

}  // namespace squall::harness
