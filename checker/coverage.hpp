// Did the run deserve its verdict? A storm whose faults did not bite, or in which hardly anything
// succeeded, proves nothing: coverage turns *valid* into *unknown*. It never touches *invalid*.
#pragma once

#include <cstdint>
#include <map>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "checker/check.hpp"
#include "history/event.hpp"

namespace squall::checker {

struct CoverageRequirements {
    std::vector<std::string> fault_classes;  ///< Each must have bitten at least once.
    std::uint64_t answered_min = 100;        ///< See `tells_of_state`; before the final phase.
    bool serving = false;  ///< A fault counts only if its effect has the key `while_serving`.
};

/// Key in the effect of a fault that took effect and began while writes succeeded.
inline constexpr std::string_view while_serving = "while_serving";

/// Did the system let its client know what state it is in? It did with every *ok*, and with a
/// *fail* that says why nothing was changed: another value than the expected one, no such key. A
/// refusal does not count: whoever refuses everything has shown nothing.
[[nodiscard]] bool tells_of_state(const history::Event& completion);

/// A fault took effect if some number in its measured effect is positive. Elapsed time counts only
/// if a node spent it paused or down.
[[nodiscard]] bool took_effect(const std::map<std::string, std::int64_t>& effect);

[[nodiscard]] Check coverage_check(std::span<const history::Event> events,
                                   const CoverageRequirements& required);

/// The measured effects of several faults as one: they add up, except that of those whose names end
/// in `_max` the largest counts.
void add_effect(std::map<std::string, std::int64_t>& total,
                const std::string& name,
                std::int64_t amount);

}  // namespace squall::checker
