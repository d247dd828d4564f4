// The search's plans for real and emulated pairs of Squall's own Raft, limited to the features of
// both sides.
#pragma once

#include <cstdint>
#include <map>
#include <mutex>
#include <string>

#include "harness/jobs/compare/work/options.hpp"
#include "harness/jobs/compare/work/session.hpp"
#include "harness/jobs/compare/work/sides.hpp"
#include "harness/jobs/request/planner.hpp"

namespace squall::harness::compare::work {

/// The profile name of raft-node's plans. The others are named after example services.
inline constexpr const char* node_profile = "short";

enum class NodeVersion : std::uint8_t { fixed_members, earlier, newest };

/// Infers the version from the program's help, because a side may be just a command. Under a reaper
/// only.
[[nodiscard]] NodeVersion node_version(const std::string& program);

class RealPlans {
  public:
    /// `version` is that of the older side.
    RealPlans(const CompareOptions& options,
              const CompareSession& session,
              const ComparedSides& sides,
              NodeVersion version,
              Tier tier);

    /// Allows concurrent calls.
    [[nodiscard]] Plan operator()(const std::string& profile, std::uint64_t seed) const;

  private:
    NodeVersion version_;
    bool prefers_disks_;
    std::map<std::string, request::Planner> planners_;
};

/// Chooses the program for each emulated pair.
class EmulatedPlans {
  public:
    /// `plans` must outlive it.
    EmulatedPlans(const RealPlans& plans,
                  const CompareSession& session,
                  const ComparedSides& sides);

    /// The programs take turns, but the preferred ones get three of four. Both functions allow
    /// concurrent calls.
    [[nodiscard]] Plan next(std::uint64_t seed);
    void prefer(const Plan& plan);

  private:
    const RealPlans& plans_;
    std::vector<std::string> profiles_;  ///< Repeated entries get more turns.
    std::mutex mutex_;
    std::vector<std::string> preferred_;
    std::size_t turns_ = 0;
    std::size_t general_turns_ = 0;
};

}  // namespace squall::harness::compare::work
