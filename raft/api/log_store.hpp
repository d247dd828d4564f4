// Where a node keeps what it must not forget. Shipped are a store on disk and one in memory. Your
// own needs `recover`, `write` and, to be safe, `disk` and `disks`; `keep` says what a write means.
#pragma once

#include <cstdint>
#include <memory>
#include <span>
#include <string>
#include <vector>

#include "raft/persist.hpp"
#include "raft/snapshot_stream.hpp"
#include "raft/types.hpp"

namespace squall::raft::api {

class LogStore {
  public:
    /// Where a node calls `write`.
    enum class Threading : std::uint8_t {
        unspecified,  ///< As `concurrent`, with a warning when the node starts.
        /// On its own thread, concurrently with the state machine, the transport and the callbacks.
        concurrent,
        /// On the node's thread, which also takes all snapshots. The store may then share unlocked
        /// state with the state machine, but a slow write delays heartbeats.
        serial
    };

    LogStore() = default;
    virtual ~LogStore() = default;
    LogStore(const LogStore&) = delete;
    LogStore& operator=(const LogStore&) = delete;

    /// Returns everything that was written before. Each node calls it once, from its constructor,
    /// which passes exceptions on. A store serves one running node at a time, and must outlive it.
    [[nodiscard]] virtual Recovered recover() = 0;

    /// Returns when all of it is durable, in this order. Throws when that fails: the node then
    /// stops for good, because it no longer knows what it has promised. One thread calls it at a
    /// time; `threading` says which.
    virtual void write(std::span<const Persist> writes) = 0;

    /// Tells this disk from every other, so that a node that lost its own is noticed: a random
    /// number that is created with the store, and is durable before it is returned. It may be
    /// called before `recover`. With 0, the node warns, because the cluster then gets no identity
    /// and accepts an emptied or foreign store. A node that reuses an id must then set
    /// CoreConfig::replaced, or it may vote as its predecessor.
    [[nodiscard]] virtual DiskId disk() const { return 0; }

    /// Returns the last nonempty Persist::disks that `write` has stored, or else `{disk()}`. A node
    /// whose address changes thereby gets a new id, and the cluster refuses copies of its store.
    /// It may be called before `recover`. With an empty result, the node warns and keeps its id.
    /// Implement it for all members before moving one.
    [[nodiscard]] virtual std::vector<DiskId> disks() const { return {}; }

    /// Opens sinks for the snapshots of a StreamingStateMachine; `write` then receives them in
    /// `Snapshot::stream`, and `recover` may return them there. Empty: snapshots are strings.
    [[nodiscard]] virtual OpenSnapshotSink snapshot_sink_opener() { return {}; }

    /// Must return the same value on every call.
    [[nodiscard]] virtual Threading threading() const { return Threading::unspecified; }
};

/// Carries out `write` on what was stored before it, except for Persist::disks.
void keep(Recovered& stored, const Persist& write);

/// Survives the node, but not the process: for tests, and for clusters whose members never all stop
/// at once and join anew when they come back.
class MemoryLogStore final : public LogStore {
  public:
    MemoryLogStore();

    /// As `write`, without copying the entries.
    void adopt(Persist&& write);

    [[nodiscard]] Recovered recover() override { return stored_; }

    void write(std::span<const Persist> writes) override;

    /// A new one is another disk: who comes back with it has forgotten its votes.
    [[nodiscard]] DiskId disk() const override { return disk_; }

    [[nodiscard]] std::vector<DiskId> disks() const override { return disks_; }

    [[nodiscard]] Threading threading() const override { return Threading::concurrent; }

  private:
    void store(const Persist& write);

    DiskId disk_;
    std::vector<DiskId> disks_{disk_};
    Recovered stored_;
};

/// The write-ahead log and snapshots of docs/internals/storage.md in a directory of its own.
class DiskLogStore final : public LogStore {
  public:
    /// Creates the directory where it is missing. Throws std::invalid_argument for an empty
    /// name, storage::Corruption, or storage::DiskError, also if another store has it open.
    DiskLogStore(const std::string& directory, NodeId id);
    ~DiskLogStore() override;

    [[nodiscard]] Recovered recover() override;
    void write(std::span<const Persist> writes) override;
    [[nodiscard]] DiskId disk() const override;
    [[nodiscard]] std::vector<DiskId> disks() const override;
    [[nodiscard]] OpenSnapshotSink snapshot_sink_opener() override;

    [[nodiscard]] Threading threading() const override { return Threading::concurrent; }

  private:
    class Impl;
    std::unique_ptr<Impl> impl_;
};

}  // namespace squall::raft::api
