// The share of a search's short plans that has narrow links and large values.
#pragma once

#include "harness/search/features.hpp"

namespace squall::harness::search {

/// Changes one plan in twenty, whose faults are already drawn. It gets large values if the
/// system's limit is known, and narrow links beside its other faults or instead of them.
void draw_narrow_links(const Scope& scope, Plan& plan);

}  // namespace squall::harness::search
