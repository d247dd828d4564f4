#include "harness/verdict/judge/majorities.hpp"

#include <vector>

namespace squall::harness {

std::uint32_t connected_majorities(const nemesis::ActiveFaults& faults,
                                   const std::set<NodeId>& gone,
                                   std::uint32_t nodes) {
    const auto hear = [&](NodeId a, NodeId b) {
        return !faults.rule({a, b}).cut && !faults.rule({b, a}).cut;
    };
    // Sets of nodes as bits: a plan has nine nodes at most.
    std::vector<std::uint32_t> heard(nodes, 0);
    std::uint32_t running = 0;
    for (NodeId a = 1; a <= nodes; ++a) {
        const bool runs = !faults.down(a) && !faults.paused(a) && !gone.contains(a) &&
                          faults.disk(a) == nemesis::DiskRule{};
        running |= (runs ? 1U : 0U) << (a - 1);
        for (NodeId b = 1; b <= nodes; ++b) {
            heard[a - 1] |= (a == b || hear(a, b) ? 1U : 0U) << (b - 1);
        }
    }
    std::uint32_t members = 0;
    for (std::uint32_t set = running; set > 0; set = (set - 1) & running) {
        bool together = 2 * static_cast<std::uint32_t>(__builtin_popcount(set)) > nodes;
        for (std::uint32_t node = 0; together && node < nodes; ++node) {
            together = ((set >> node) & 1U) == 0 || (set & ~heard[node]) == 0;
        }
        members |= together ? set : 0;
    }
    return members;
}

bool is_undisturbed(std::uint32_t members,
                    const nemesis::ActiveFaults& faults,
                    std::uint32_t nodes) {
    const auto is_member = [members](NodeId node) { return ((members >> (node - 1)) & 1U) != 0; };
    for (NodeId from = 1; from <= nodes; ++from) {
        const bool runs = !faults.down(from) && !faults.paused(from);
        for (NodeId to = 1; runs && to <= nodes; ++to) {
            if (from != to && is_member(to) && faults.rule({from, to}).cut == is_member(from)) {
                return false;
            }
        }
    }
    return true;
}

}  // namespace squall::harness
