// Where everything stands in the picture of a cycle of transactions: in a ring, in their order. Two
// pages draw it.
#pragma once

#include <array>
#include <string>
#include <string_view>
#include <vector>

#include "checker/transactions/story.hpp"

namespace squall::harness::report {

struct RingPoint {
    double x = 0;
    double y = 0;
};

/// Bent outwards, so that two transactions have two arrows.
struct RingArrow {
    std::string_view kind;  ///< missed (a read that lacks a write), data or order.
    RingPoint begin;
    RingPoint control;  ///< Of the quadratic curve.
    RingPoint end;
    std::array<RingPoint, 3> head;
    RingPoint label_at;
    std::string label;
};

struct CycleRing {
    /// The middle is at 0, 0.
    double half_width = 0;
    double half_height = 0;
    double node_radius = 0;
    std::vector<RingPoint> nodes;
    std::vector<std::string> names;  ///< Of the nodes.
    std::vector<RingArrow> arrows;   ///< From each node to the next one.
};

/// Without nodes, if it has no cycle, or one that is too long to be read.
[[nodiscard]] CycleRing cycle_ring(const checker::transactions::Finding& finding);

}  // namespace squall::harness::report
