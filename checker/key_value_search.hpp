// Searches for a linearization of one group of key-value operations: depth first, with a memo of
// visited configurations. Positions fix most of the order, so that the search rarely branches.
#pragma once

#include <cstdint>
#include <string_view>

#include "checker/check.hpp"
#include "checker/key_value_access.hpp"

namespace squall::checker::key_value {

enum class Order : std::uint8_t {
    real_time,  ///< Positions and historical reads are ignored.
    positions   ///< Reported positions restrict the order, too.
};

/// The reason why the longest partial linearization cannot continue.
struct Obstacle {
    const Access* due = nullptr;           ///< Of the remaining operations, it completed first.
    const Access* blocked = nullptr;       ///< It had to come next. Null: nothing was contradicted.
    bool too_early = false;                ///< `blocked` began after `due` had completed.
    std::string_view key{};                ///< Otherwise it contradicts the state of this key...
    const history::Value* held = nullptr;  ///< ...which is this value, or absent...
    const Access* writer = nullptr;        ///< ...since this operation, if there is one.
};

struct Found {
    Verdict verdict = Verdict::valid;
    Obstacle obstacle{};
};

/// Subtracts its work from `steps`, and returns *unknown* when they run out.
[[nodiscard]] Found search_order(const Group& group, Order order, std::int64_t& steps);

}  // namespace squall::checker::key_value
