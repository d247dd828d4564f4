// The settings of a host in a plan: how they are sampled, and which value a node gets. Values are
// JSON text. Pure.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "harness/run/plan/draws.hpp"
#include "harness/run/plan/host_offer.hpp"
#include "harness/run/plan/plan.hpp"

namespace squall::harness {

using HostSettings = std::map<std::string, std::string>;

/// Samples all settings but the `fixed` ones, and avoids excluded combinations if those allow it.
void sample_host_settings(const HostOffer& offer,
                          const HostSettings& fixed,
                          Draws& draws,
                          Plan& plan);

/// Gives these values to every start of every node. Shrinking leaves them alone.
void fix_host_settings(const HostSettings& fixed, Plan& plan);

/// Returns the offered faults that the plan's settings do not exclude.
/// A combination that the user has fixed excludes nothing, so that its weakness can be shown.
[[nodiscard]] std::vector<std::string> allowed_faults(const HostOffer& offer,
                                                      const HostSettings& fixed,
                                                      const Plan& plan);

/// Adds the offered classes among `names` to a plan whose settings have excluded them entirely.
void allow_named_faults(const HostOffer& offer, const std::vector<std::string>& names, Plan& plan);

/// Gives a new plan the host's limits, and the variants that depend on no setting.
void adopt_declarations(const HostOffer& offer, Plan& plan);

/// `life` counts the node's starts from 1.
[[nodiscard]] HostSettings settings_at_start(const Plan& plan, NodeId node, std::uint64_t life);

/// Returns whether every start of every node has all of these values.
[[nodiscard]] bool always_set(const Plan& plan, const HostSettings& values);

/// Returns whether each of these values occurs in the plan, on whichever node.
[[nodiscard]] bool ever_set(const Plan& plan, const HostSettings& values);

}  // namespace squall::harness
