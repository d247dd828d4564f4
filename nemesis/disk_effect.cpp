#include "nemesis/disk_effect.hpp"

namespace squall::nemesis {

void add_disk_effect(std::map<std::string, std::int64_t>& effect,
                     const DiskRule& rule,
                     const DiskCounters& before,
                     const DiskCounters& after) {
    if (rule.sync_delay > Duration::zero()) {
        effect["syncs_delayed"] += after.syncs_delayed - before.syncs_delayed;
    }
    if (rule.stuck) {
        effect["syncs_stuck"] += after.syncs_stuck - before.syncs_stuck;
    }
    if (rule.sync_error > 0) {
        effect["sync_errors"] += after.sync_errors - before.sync_errors;
    }
    if (rule.write_error > 0) {
        effect["write_errors"] += after.write_errors - before.write_errors;
    }
    if (rule.full) {
        effect["writes_without_room"] += after.refusals_for_room - before.refusals_for_room;
    }
}

}  // namespace squall::nemesis
