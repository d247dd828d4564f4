#include "harness/drivers/sim/extra/stored_state.hpp"

#include <algorithm>

#include "raft/snapshot_stream.hpp"

namespace squall::harness::sim {

namespace {

/// Applies the records in the order of docs/internals/storage.md, until `stops` returns true.
template <typename Stops>
bool replay_records(raft::Recovered& state,
                    std::span<const raft::Persist> writes,
                    const Stops& stops) {
    for (const raft::Persist& write : writes) {
        state.hard_state = write.hard_state.value_or(state.hard_state);
        if (stops()) {
            return true;
        }
        if (write.snapshot) {
            state.snapshot = write.snapshot;
            state.entries.resize(write.discard_log ? 0 : state.entries.size());
        }
        if (stops()) {
            return true;
        }
        std::erase_if(state.entries, [&write](const raft::Entry& entry) {
            return write.truncate_from && entry.index >= *write.truncate_from;
        });
        for (const raft::Entry& entry : write.append) {
            if (stops()) {
                return true;
            }
            state.entries.push_back(entry);
        }
        if (stops()) {
            return true;
        }
    }
    return false;
}

std::string contents_of(const raft::Snapshot& snapshot) {
    return raft::read_snapshot(snapshot, 0, raft::snapshot_size(snapshot));
}

}  // namespace

raft::LogId last_of(const raft::Recovered& state) {
    const raft::LogId covered = state.snapshot ? state.snapshot->last : raft::LogId{};
    return state.entries.empty() ? covered : state.entries.back().id();
}

raft::Recovered after_writes(raft::Recovered state, std::span<const raft::Persist> writes) {
    replay_records(state, writes, [] { return false; });
    return state;
}

std::string difference(const raft::Recovered& found, const raft::Recovered& expected) {
    if (found.hard_state != expected.hard_state) {
        return "term or vote";
    }
    if (found.snapshot && expected.snapshot
            ? found.snapshot->last != expected.snapshot->last ||
                  found.snapshot->members != expected.snapshot->members ||
                  contents_of(*found.snapshot) != contents_of(*expected.snapshot)
            : found.snapshot || expected.snapshot) {
        return "snapshot";
    }
    const std::size_t missing =
        expected.entries.size() - std::min(found.entries.size(), expected.entries.size());
    const raft::Index covered = found.snapshot ? found.snapshot->last.index : 0;
    const bool same =
        std::ranges::equal(found.entries, std::span(expected.entries).subspan(missing)) &&
        (missing == 0 || expected.entries[missing - 1].index <= covered);
    return same ? "" : "log";
}

bool is_partial_result(const raft::Recovered& found,
                       raft::Recovered before,
                       std::span<const raft::Persist> writes) {
    const auto reached = [&] { return difference(found, before).empty(); };
    return reached() || replay_records(before, writes, reached);
}

}  // namespace squall::harness::sim
