// The first exchange with a host, in which it declares its capabilities.
#pragma once

#include <span>
#include <string_view>

#include "checker/variants.hpp"
#include "harness/drivers/lockstep/host.hpp"
#include "harness/run/plan/host_offer.hpp"
#include "harness/run/plan/plan.hpp"

namespace squall::harness::lockstep {

inline constexpr std::string_view hello_line =
    R"({"src":"squall","dest":"host","body":{"type":"hello","version":1}})"
    "\n";

/// `workloads` are those that a host may offer. Throws HostFailure.
[[nodiscard]] HostOffer read_offer(std::string_view hello_ok,
                                   std::span<const std::string_view> workloads);

/// Returns whether the host declares the feature for the settings of all nodes and starts.
[[nodiscard]] bool has_feature(const HostOffer& offer, const Plan& plan, std::string_view feature);

/// Returns the variants of the plan, and those of the host that apply to any of its nodes.
[[nodiscard]] checker::Variants variants_of(const HostOffer& offer, const Plan& plan);

}  // namespace squall::harness::lockstep
