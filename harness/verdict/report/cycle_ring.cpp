#include "harness/verdict/report/cycle_ring.hpp"

#include <algorithm>
#include <cmath>
#include <numbers>

#include "harness/verdict/report/escape.hpp"

namespace squall::harness::report {
namespace {

using checker::transactions::Finding;
using checker::transactions::ToldDependency;

constexpr double ring_node_radius = 21;
constexpr double ring_margin = 66;

/// Of a larger ring nothing could be read; the sentences are there all the same.
constexpr std::size_t ring_nodes_max = 24;

RingPoint operator+(RingPoint a, RingPoint b) {
    return {a.x + b.x, a.y + b.y};
}

RingPoint operator-(RingPoint a, RingPoint b) {
    return {a.x - b.x, a.y - b.y};
}

RingPoint operator*(RingPoint a, double factor) {
    return {a.x * factor, a.y * factor};
}

RingPoint unit(RingPoint point) {
    return point * (1 / std::max(std::hypot(point.x, point.y), 1e-9));
}

std::string_view kind_of(const ToldDependency& dependency) {
    return dependency.kind.starts_with("rw")  ? "missed"
           : dependency.kind.starts_with("w") ? "data"
                                              : "order";
}

RingArrow arrow_between(RingPoint from,
                        RingPoint to,
                        double bend,
                        const ToldDependency& dependency) {
    const RingPoint along = unit(to - from);
    const RingPoint outwards{along.y, -along.x};
    const RingPoint control = (from + to) * 0.5 + outwards * (2 * bend);
    const RingPoint direction = unit(to - control);
    const RingPoint tip = to - direction * (ring_node_radius + 1);
    const RingPoint end = tip - direction * 9;
    const RingPoint side{direction.y * 5, -direction.x * 5};
    return {.kind = kind_of(dependency),
            .begin = from + unit(control - from) * ring_node_radius,
            .control = control,
            .end = end,
            .head = {tip, end + side, end - side},
            .label_at = (from + to) * 0.5 + outwards * (bend + 2),
            .label = shortened(dependency.kind, 14)};
}

}  // namespace

CycleRing cycle_ring(const Finding& finding) {
    const std::size_t size = finding.dependencies.size();
    if (size == 0 || size > ring_nodes_max) {
        return {};
    }
    const double radius = std::max(70.0, 24.0 * static_cast<double>(size));
    CycleRing ring{.half_width = radius + ring_margin,
                   .half_height = radius + ring_node_radius + (size == 2 ? 4 : 24),
                   .node_radius = ring_node_radius};
    for (std::size_t i = 0; i < size; ++i) {
        const double turn =
            2 * std::numbers::pi * static_cast<double>(i) / static_cast<double>(size);
        ring.nodes.push_back({radius * std::sin(turn), -radius * std::cos(turn)});
        ring.names.push_back(finding.transactions[finding.dependencies[i].from].name);
    }
    for (std::size_t i = 0; i < size; ++i) {
        ring.arrows.push_back(arrow_between(ring.nodes[i],
                                            ring.nodes[(i + 1) % size],
                                            size == 2 ? 62 : 30,
                                            finding.dependencies[i]));
    }
    return ring;
}

}  // namespace squall::harness::report
