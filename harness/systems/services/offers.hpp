// Which workloads a described service can serve.
#pragma once

#include <functional>
#include <set>
#include <string>
#include <string_view>

#include "harness/systems/services/description.hpp"

namespace squall::harness::services {

/// What the description lacks for the workload, and what to do; empty: nothing.
[[nodiscard]] std::string missing_for(const Description& service, std::string_view workload);

/// Returns whether the definition has a request for the function. Client programs say that
/// themselves.
[[nodiscard]] bool describes(const Description& service, std::string_view function);

/// What a client program must offer for the workload, as its answer to "hello" names it.
[[nodiscard]] std::set<std::string, std::less<>> needed_functions(const Description& service,
                                                                  std::string_view workload);

}  // namespace squall::harness::services
