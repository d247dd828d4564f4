#include "harness/jobs/suite/cell_notes.hpp"

#include <cstddef>
#include <map>

#include <fmt/format.h>

namespace squall::harness::suite {

std::vector<CellNote> cell_notes(const SuiteSummary& summary) {
    std::map<std::string, std::size_t> without_turn;  // By reason.
    for (const CellLine& cell : summary.cells) {
        if (cell.state != store::CellState::done) {
            ++without_turn[cell.reason];
        }
    }
    std::vector<CellNote> notes;
    std::map<std::string, std::vector<std::string>> qualified;  // Valid cells, by note.
    for (const CellLine& cell : summary.cells) {
        if (cell.state != store::CellState::done) {
            std::size_t& count = without_turn.at(cell.reason);
            if (count > 0) {
                notes.push_back(
                    {"not run",
                     count == 1 ? cell.name : fmt::format("{} cells did not run", count),
                     cell.reason.empty() ? "the suite has not finished" : cell.reason});
            }
            count = 0;
        } else if (cell.verdict == "void" || cell.verdict == "unknown") {
            notes.push_back({cell.verdict, cell.name, cell.reason});
        } else if (cell.verdict == "valid" && !cell.reason.empty()) {
            qualified[cell.reason].push_back(cell.name);
        }
    }
    for (const auto& [note, cells] : qualified) {
        notes.push_back({"valid",
                         cells.size() == 1 ? cells.front() : fmt::format("{} cells", cells.size()),
                         note});
    }
    return notes;
}

}  // namespace squall::harness::suite
