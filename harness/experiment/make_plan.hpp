// What a run is asked for, and how it becomes a plan.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "harness/experiment/plan_check.hpp"
#include "harness/experiment/program.hpp"
#include "harness/plan/host_offer.hpp"
#include "harness/plan/plan.hpp"
#include "harness/tier.hpp"

namespace squall::harness::experiment {

/// The system where none is named.
inline constexpr std::string_view usual_system = "raft-node";

/// Flag values as typed; `make_plan` checks what they mean.
struct PlanOptions {
    std::string system;        ///< Empty: raft-node; with a program, maelstrom or host by tier.
    std::string service_file;  ///< Not empty: what `system` meant was a description of a service.
    std::vector<std::string> service_settings;  ///< NAME=VALUE, for such a description or a host.
    std::string network;  ///< Of such a service: netns or loopback; empty: netns where possible.
    std::string upgrade_from;  ///< The command of the previous version.
    std::string rollback;      ///< Empty: none, or as the definition says.
    std::uint32_t nodes = 5;
    std::optional<std::uint32_t> node_count;  ///< Instead of `nodes`: as Maelstrom has it.
    std::string workload;                     ///< Empty: the system's usual one.
    std::string consistency_model;            ///< Empty: the strictest one.
    std::string faults = "all";
    double interval_s = 3;
    std::string heal = "all";  ///< all, quorum, drawn.
    double time_limit_s = 30;
    double rate = 500;
    std::optional<double> write_once_rate;  ///< Empty: usual on processes, none in the simulator.
    std::optional<std::uint32_t> min_ok = {};
    std::string concurrency = "10";  ///< Or "2n".
    std::uint32_t keys = 10;
    std::uint64_t snapshot_interval = 200;
    std::optional<std::uint64_t> seed;
    std::string bug;
    bool swarm = false;
    bool strict_names = false;
    ProgramOptions program;
    std::optional<HostOffer> host;  ///< From `completed`, for system "host".
    Tier tier = Tier::processes;
    std::string plan_file;  ///< Not empty: the plan itself; all else is ignored.
    std::string like_file;  ///< Not empty: a plan that gives all but seed, faults and healing.
    /// The flags about the system and the workload that the user gave, with their values.
    std::vector<std::pair<std::string, std::string>> given;

    [[nodiscard]] bool has(std::string_view flag) const;

    /// Returns `given` as shell words, each after a space.
    [[nodiscard]] std::string given_words() const;
};

/// Returns the options with their system resolved. It starts a host to ask for its offer, so call
/// it once before making many plans. Throws UsageError and Failure.
[[nodiscard]] PlanOptions completed(PlanOptions options);

/// Throws UsageError naming the flag and what it may be. Without a seed flag `fallback_seed` is
/// used.
[[nodiscard]] Plan make_plan(const PlanOptions& options, std::uint64_t fallback_seed);

// The steps of make_plan, for commands that get the rest of a plan elsewhere. All throw UsageError.

/// Returns a plan with only the system, its program, its network and its workload.
[[nodiscard]] Plan plan_of_system(const PlanOptions& options);

/// Applies the flags about the program and its network. Fields without a flag keep their values.
/// A service falls back to the loopback network if this machine allows no namespaces and the plan
/// has no link faults.
void apply_system_options(const PlanOptions& options, Plan& plan);

/// Applies the given flags about clients and snapshots, and assigns the clients to nodes.
void apply_client_options(const PlanOptions& options, Plan& plan);

/// Applies a measured election timeout to the duration and the faults of a plan from `make_plan`.
void apply_election_timeout(const PlanOptions& options, Duration timeout, Plan& plan);

/// Returns a plan with the system of `like`, which `make_plan` made from these options. The seed
/// draws the cluster's size, the load, the duration and a few of the fault classes, as far as the
/// options do not give them. Prints nothing, and allows concurrent calls.
[[nodiscard]] Plan varied_plan(const PlanOptions& options, Plan like, std::uint64_t seed);

/// Returns `like` with the operations and faults of another seed.
[[nodiscard]] Plan plan_with_seed(const PlanOptions& options, Plan like, std::uint64_t seed);

void check_ranges(const PlanOptions& options);

/// Translates the two workloads that have other names in Maelstrom.
[[nodiscard]] std::string workload_named(const std::string& name);

/// From the operating system; printed with every run.
[[nodiscard]] std::uint64_t fresh_seed();

}  // namespace squall::harness::experiment
