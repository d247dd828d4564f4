// The descriptions of services that come with Squall.
#pragma once

#include <string>

#include "harness/systems/services/description.hpp"

namespace squall::harness::services::test {

[[nodiscard]] Description shipped(const std::string& name);

}  // namespace squall::harness::services::test
