#include "harness/verdict/judge/stable_leader.hpp"

#include <algorithm>
#include <cmath>
#include <set>

#include <fmt/core.h>

#include "harness/verdict/judge/machine_lag.hpp"

namespace squall::harness {

namespace {

/// One late heartbeat and a split vote can cost two terms.
constexpr std::uint64_t new_terms_max = 2;

/// Returns the faults that do nothing but limit links to a sufficient bandwidth, and whose queues
/// never overflowed.
std::set<FaultId> harmless_limits(const RunRecord& record) {
    const std::uint32_t sufficient = sufficient_kbit_per_s(record.plan);
    const auto harmless = [sufficient](const auto& entry) {
        const nemesis::LinkRule& rule = entry.second;
        return rule.kbit_per_s >= sufficient &&
               rule == nemesis::LinkRule{.kbit_per_s = rule.kbit_per_s, .queue = rule.queue};
    };
    std::set<FaultId> ids;
    for (const nemesis::PlannedFault& fault : record.realised.faults) {
        const auto* links =
            fault.action ? std::get_if<nemesis::LinkFault>(&*fault.action) : nullptr;
        if (links != nullptr && std::ranges::all_of(links->rules, harmless)) {
            ids.insert(fault.id);
        }
    }
    for (const history::Event& event : record.events) {
        if (!event.fault) {
            continue;
        }
        const auto lost = event.fault->effect.find("messages_overflowed");
        if (lost != event.fault->effect.end() && lost->second > 0) {
            ids.erase(event.fault->id);
        }
    }
    return ids;
}

}  // namespace

std::uint32_t sufficient_kbit_per_s(const Plan& plan) {
    const double seconds = std::max(history::to_seconds(plan.timing.election_min), 1e-3);
    return static_cast<std::uint32_t>(
        std::ceil(plan.facts().link_bytes_per_timeout * 8e-3 / seconds));
}

std::optional<checker::Check> stable_leader_check(const RunRecord& record) {
    if (std::ranges::count(record.realised.faults, "bandwidth", &nemesis::PlannedFault::name) ==
            0 ||
        sufficient_kbit_per_s(record.plan) == 0) {
        return std::nullopt;
    }
    checker::Check check{.name = "stable-leader", .detector = "availability"};
    const std::set<FaultId> harmless = harmless_limits(record);
    bool limited = false;
    const history::Event* first = nullptr;
    const history::Event* last = nullptr;
    std::uint64_t first_term = 0;
    std::uint64_t last_term = 0;
    for (const history::Event& event : record.events) {
        if (event.fault && !harmless.contains(event.fault->id)) {
            break;
        }
        limited = limited || event.fault;
        if (event.position && event.position->term > last_term) {
            last = &event;
            last_term = event.position->term;
            if (first == nullptr || !limited) {
                first = last;
                first_term = last_term;
            }
        }
    }
    if (!limited || first == nullptr || !record.unplanned_exits.empty() ||
        worst_lag(record, first->time, last->time) > record.plan.timing.heartbeat) {
        check.idle = true;
        check.details = {
            "not checked: links were too narrow, or other faults or a busy machine interfered"};
    } else if (last_term - first_term > new_terms_max) {
        check.verdict = checker::Verdict::invalid;
        check.reason = fmt::format(
            "the term rose from {} to {}, although the links lost nothing and carried {} kbit/s or "
            "more",
            first_term,
            last_term,
            sufficient_kbit_per_s(record.plan));
        check.evidence = {first->index, last->index};
    }
    return check;
}

}  // namespace squall::harness
