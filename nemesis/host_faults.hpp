// The classes `stall` and `action`, which a host carries out itself. Their shapes join targets and
// a variant that the host declares, as in "leader:apply" or "one:snapshot".
#pragma once

#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "nemesis/fault.hpp"

namespace squall::nemesis {

/// Returns each VARIANT for which `declared` has "CLASS:VARIANT".
[[nodiscard]] std::vector<std::string> declared_variants(std::span<const std::string> declared,
                                                         std::string_view fault_class);

/// Returns the "CLASS:VARIANT" that a host must declare for the entry, or "" for other classes.
[[nodiscard]] std::string required_declaration(const PlannedFault& planned);

[[nodiscard]] std::string_view to_string(NodePart part);
[[nodiscard]] std::string describe(const StallFault& fault);
[[nodiscard]] std::string describe(const CallFault& fault);

}  // namespace squall::nemesis
