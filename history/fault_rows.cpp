#include "history/fault_rows.hpp"

namespace squall::history {

std::vector<FaultRow> fault_rows(std::span<const Event> events) {
    std::vector<FaultRow> rows;
    std::map<std::uint64_t, std::size_t> row_of;
    for (const Event& event : events) {
        if (!event.fault) {
            continue;
        }
        const FaultRecord& fault = *event.fault;
        const auto begun = row_of.find(fault.id);
        if (fault.phase != FaultPhase::end) {
            row_of[fault.id] = rows.size();
            rows.push_back({.id = fault.id,
                            .name = fault.name,
                            .detail = fault.detail,
                            .targets = fault.targets,
                            .skipped = fault.phase == FaultPhase::skipped,
                            .begin = event.time,
                            .end = std::nullopt,
                            .effect = {}});
        } else if (begun != row_of.end()) {
            rows[begun->second].end = event.time;
            rows[begun->second].effect = fault.effect;
            rows[begun->second].lost = fault.lost;
        }
    }
    return rows;
}

}  // namespace squall::history
