// The only way from a request and a seed to a plan.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "harness/jobs/request/resolve.hpp"
#include "harness/search/chained_plan.hpp"
#include "harness/search/features.hpp"
#include "harness/verdict/judge/search_goals.hpp"

namespace squall::harness::request {

/// Its constructor asks the machine and shows all warnings. The rest is pure, and allows concurrent
/// calls.
class Planner {
  public:
    /// `machine` must outlive it. Throws UsageError.
    Planner(Request request, const systems::Machine& machine);

    /// Returns a stored plan as it is, whatever the seed.
    [[nodiscard]] Plan plan(std::uint64_t seed) const;

    /// Returns the seed's short plan for a search on real or emulated processes. Given options stay
    /// fixed. The first call may probe the machine, and must come before any concurrent one.
    /// `newest` and `required` are as for search::short_plan. With `chain`, most plans are
    /// extended.
    [[nodiscard]] Plan searched(std::uint64_t seed,
                                bool newest = true,
                                const search::FeatureSet& required = {},
                                const std::optional<search::Chain>& chain = {}) const;

    /// Returns whether a search may choose the workload.
    [[nodiscard]] bool samples_workloads() const;

    /// Returns no goals except for a service on real processes.
    [[nodiscard]] SearchGoals search_goals() const;

    /// Returns those of partition, kill and pause that apply to a search from this seed. A service
    /// on real processes has `search_goals` instead.
    [[nodiscard]] std::vector<std::string> main_classes(std::uint64_t first_seed) const;

    /// Returns the scope of a simulated search, which keeps a given cluster size and given faults.
    [[nodiscard]] search::Scope simulated_scope() const;

    /// Returns the arguments that give that plan on any machine, or nothing if they would depend on
    /// a file or a program that may change.
    [[nodiscard]] std::vector<std::string> arguments(std::uint64_t seed) const;

    /// Returns the parts of the plans that do not depend on the seed.
    [[nodiscard]] const Plan& common() const { return common_; }

    [[nodiscard]] const Request& request() const { return request_; }

    /// Adds a sentence about each fault of a stored plan that this tier cannot inject.
    void note_left_out(std::vector<std::string>& remarks) const;

  private:
    /// Whether the plans have the form for real processes. An emulated program gets those, too.
    [[nodiscard]] bool like_real() const {
        return request_.tier == Tier::processes || common_.has(Ability::emulation);
    }

    void read_stored(const std::string& file);
    void choose_faults();
    void choose_searched_faults();
    void choose_pace();
    void leave_out_clocks();
    void choose_audit(Plan& plan) const;
    void vary(Plan& plan) const;
    [[nodiscard]] FaultLayout layout_of(const Plan& plan) const;
    void draw_faults(Plan& plan) const;
    [[nodiscard]] std::optional<std::uint32_t> given_nodes() const;
    [[nodiscard]] Plan swarm(std::uint64_t seed) const;

    Request request_;
    const systems::Machine* machine_;
    Plan common_;
    Abilities abilities_;
    const HostOffer* offer_ = nullptr;
    /// The swarm draws the whole plan. For other systems it varies the options that were not given.
    bool drawn_ = false;
    std::optional<std::vector<std::string>> searched_classes_;  ///< See `simulated_scope`.
    std::vector<std::string> left_out_;
    bool reduced_ = false;  ///< This machine lacks a fault that `all` includes elsewhere.
};

/// Returns whether nothing states the election timeout of the plan's program, and its runs are long
/// enough to be worth a measurement.
[[nodiscard]] bool lacks_election_timeout(const Request& request, const Plan& plan);

/// Returns the options that apply an election timeout that was measured for such a plan.
[[nodiscard]] Request measured_options(const Request& request,
                                       const Plan& plan,
                                       const std::string& seconds);

}  // namespace squall::harness::request
