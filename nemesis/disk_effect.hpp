// Measures the effect of disk rules, in the same terms for the simulator and for real processes.
#pragma once

#include <cstdint>
#include <map>
#include <string>

#include "nemesis/fault.hpp"

namespace squall::nemesis {

/// The effects of all faults on the disk of one node since the start of the run.
struct DiskCounters {
    std::int64_t syncs_delayed = 0;
    std::int64_t syncs_stuck = 0;
    std::int64_t sync_errors = 0;
    std::int64_t write_errors = 0;
    std::int64_t refusals_for_room = 0;
    std::int64_t bytes_lost = 0;
    std::int64_t directory_changes_lost = 0;
    std::int64_t bits_flipped = 0;
    std::int64_t files_truncated = 0;
};

/// Adds the growth of those counters that `rule` can affect. Overlapping faults share a disk.
void add_disk_effect(std::map<std::string, std::int64_t>& effect,
                     const DiskRule& rule,
                     const DiskCounters& before,
                     const DiskCounters& after);

}  // namespace squall::nemesis
