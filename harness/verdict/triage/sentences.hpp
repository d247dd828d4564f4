// The sentence of a headline for each violated property and state. A sentence may state only what
// the check or `cause_of` tested, so a property's default holds for every way to violate it. Pure.
#pragma once

#include <string_view>

namespace squall::harness::triage {

/// Returns the sentence of `state`, else the default of `property`, else an empty string. "{}"
/// stands for the node.
[[nodiscard]] std::string_view sentence_for(std::string_view property, std::string_view state);

}  // namespace squall::harness::triage
