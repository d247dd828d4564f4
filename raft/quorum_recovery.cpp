#include "raft/quorum_recovery.hpp"

#include <algorithm>
#include <iterator>

#include "raft/assert.hpp"
#include "raft/log.hpp"
#include "raft/membership.hpp"
#include "raft/random.hpp"

namespace squall::raft {

QuorumRecovery plan_quorum_recovery(const Recovered& stored, NodeId self, DiskId disk) {
    // Former members may hold elections among themselves. Their terms must stay below the new ones.
    constexpr Term term_gap = 1'000'000;
    ASSERT(self != no_node && disk != 0);
    const Snapshot snapshot = stored.snapshot.value_or(Snapshot{});
    const Log log(snapshot.last, stored.entries);
    QuorumRecovery recovery{log.last(), snapshot.members, {}};
    if (const Index at = log.last_configuration(log.last().index); at > snapshot.last.index) {
        recovery.before = decode_membership(log.at(at).data).value_or(Membership());
    }
    const Membership& before = recovery.before;

    Membership alone{self};
    alone.level = std::max(identity_level, before.level);
    const std::uint64_t drawn = random_bits({disk});
    alone.cluster = before.cluster == 0 ? drawn | 1U : before.cluster ^ (1 + drawn % recovery_bits);
    alone.disks[self] = disk;
    alone.settings = before.settings;
    if (before.addresses.contains(self)) {
        alone.addresses[self] = before.addresses.at(self);
    }
    std::ranges::set_union(receivers(before), before.removed, std::back_inserter(alone.removed));
    std::erase(alone.removed, self);
    alone.removed.resize(std::min(alone.removed.size(), max_members));

    Persist& write = recovery.write;
    if (log.discarded()) {
        write.snapshot = snapshot;
        write.snapshot_stored = write.discard_log = true;
    }
    const Term term = std::max(stored.hard_state.term, log.last().term) + term_gap;
    write.hard_state = HardState{term, self};
    write.append = {{term, log.last().index + 1, EntryKind::configuration, encode(alone)}};
    return recovery;
}

}  // namespace squall::raft
