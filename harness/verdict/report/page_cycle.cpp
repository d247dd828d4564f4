#include <cmath>

#include <nlohmann/json.hpp>

#include "harness/verdict/judge/workload_checks.hpp"
#include "harness/verdict/report/cycle_ring.hpp"
#include "harness/verdict/report/escape.hpp"
#include "harness/verdict/report/page_data.hpp"

namespace squall::harness::report {
namespace {

using Json = nlohmann::ordered_json;

constexpr std::size_t cycle_text_max = 500;

Json to_json(const RingPoint& point) {
    return {std::lround(point.x), std::lround(point.y)};
}

Json to_json(const CycleRing& ring) {
    Json nodes = Json::array();
    for (std::size_t i = 0; i < ring.nodes.size(); ++i) {
        nodes.push_back({to_json(ring.nodes[i]), ring.names[i]});
    }
    Json arrows = Json::array();
    for (const RingArrow& arrow : ring.arrows) {
        Json head = Json::array();
        for (const RingPoint& corner : arrow.head) {
            head.push_back(to_json(corner));
        }
        arrows.push_back({arrow.kind,
                          {to_json(arrow.begin), to_json(arrow.control), to_json(arrow.end)},
                          head,
                          to_json(arrow.label_at),
                          arrow.label});
    }
    return {{"width", std::lround(ring.half_width)},
            {"height", std::lround(ring.half_height)},
            {"radius", std::lround(ring.node_radius)},
            {"nodes", nodes},
            {"arrows", arrows}};
}

}  // namespace

Json page_cycle(const Results& results, std::span<const history::Operation> operations) {
    for (const checker::Check& check : results.checks) {
        if (check.detector != "transactions" || check.verdict != checker::Verdict::invalid) {
            continue;
        }
        const auto finding = worst_finding(results.plan, operations);
        if (!finding) {
            continue;
        }
        Json transactions = Json::array();
        for (const checker::transactions::ToldTransaction& each : finding->transactions) {
            transactions.push_back(
                {each.name, shortened(each.steps, cycle_text_max), each.event, each.client});
        }
        Json sentences = Json::array();
        for (const std::string& sentence : finding->sentences) {
            sentences.push_back(shortened(sentence, cycle_text_max));
        }
        return {{"check", check.name},
                {"ring", to_json(cycle_ring(*finding))},
                {"transactions", transactions},
                {"sentences", sentences}};
    }
    return {};
}

}  // namespace squall::harness::report
