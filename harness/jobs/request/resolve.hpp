// Applies a request to a new or a stored plan, as far as that does not depend on the seed. Pure but
// for the Machine. All functions throw UsageError.
#pragma once

#include "harness/jobs/request/request.hpp"
#include "harness/systems/profile.hpp"

namespace squall::harness::request {

/// Returns a plan with only the kind of system, and the program or the definition's file.
[[nodiscard]] Plan locate(const Request& request, const systems::Machine& machine);

/// Returns the request without the options that do not apply to the plan's kind of system, or with
/// the option `source`, which is swarm, like, plan or empty. Only presets are dropped silently.
[[nodiscard]] Request admit(Request request,
                            const Plan& plan,
                            const systems::Machine& machine,
                            std::string_view source = {});

/// Applies the rows of the option table for an admitted request.
void apply_options(const Request& request, const systems::Machine& machine, Plan& plan);

/// Returns a new plan with its system, network and clients, but without faults.
[[nodiscard]] Plan describe(const Request& request, const systems::Machine& machine);

/// Gives a stored plan the requested program or definition: to try a fix, or because the stored one
/// is gone. Operations, faults, timeouts and chosen settings stay.
void replace_system(const Request& request, const systems::Machine& machine, Plan& plan);

/// Applies the other options to a stored plan. Fields without an option keep their values.
void amend(const Request& request, const systems::Machine& machine, Plan& plan);

/// Applies --emulate. That comes first, because it decides which other options and faults work.
void choose_emulation(const Request& request, Plan& plan);

}  // namespace squall::harness::request
