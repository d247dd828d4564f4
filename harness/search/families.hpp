// The families of plans that a search keeps, and how it divides its time among them. No family
// suits every bug: short plans find most, but some need load, silence or a slow machine. Pure.
#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <string_view>

#include "harness/run/plan/draws.hpp"

namespace squall::harness::search {

enum class Method : std::uint8_t {
    swarm,
    short_plan,
    branch,
    change,      ///< A branch at a point where a patch had an effect.
    loaded,      ///< Long and busy, with one change of leader after another.
    idle,        ///< The clients stop early, and the replicas must converge without them.
    background,  ///< A short plan under a condition that lasts for the whole run.
    escalation,  ///< A failed plan with further faults; see escalation.hpp.
};
inline constexpr std::size_t method_count = static_cast<std::size_t>(Method::escalation) + 1;

/// Returns "general" for the swarm, "short", or else the name of the enumerator.
[[nodiscard]] const char* to_string(Method method);

[[nodiscard]] constexpr bool is_branch(Method method) {
    return method == Method::branch || method == Method::change || method == Method::escalation;
}

/// Returns the method of this name, unless it is a branch: only a seed is needed for its plans.
[[nodiscard]] std::optional<Method> find_family(std::string_view name);

/// Divides the cost of a search among the families. Each has a usual share, which is halved or
/// doubled at most, by how many new states its recent runs have reached for their cost. The bounds
/// keep a family alive whose bugs show in no new state.
class Portfolio {
  public:
    /// `cost` is in any unit that is proportional to CPU time, and must be positive.
    void add(Method method, double cost, std::uint64_t new_states);

    /// `branch` stands for all kinds of branch.
    [[nodiscard]] Method choose(Draws& draws, bool swarms, bool branches) const;

  private:
    /// Sums over runs, in which the older ones fade.
    struct Record {
        double runs = 0;
        double cost = 0;
        double new_states = 0;
    };

    std::array<Record, method_count> records_{};
};

}  // namespace squall::harness::search
