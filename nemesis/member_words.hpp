// Descriptions of membership faults for histories and reports.
#pragma once

#include <string>

#include "nemesis/fault.hpp"

namespace squall::nemesis {

/// For example "replace n1 with empty disks, same id, new address".
[[nodiscard]] std::string describe(const MemberFault& fault);

}  // namespace squall::nemesis
