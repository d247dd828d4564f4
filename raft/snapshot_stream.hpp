// Snapshot data that is kept outside memory. The core reads and writes it in chunks through these
// interfaces; the storage implements them.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <string_view>

#include "raft/types.hpp"

namespace squall::raft {

/// The immutable data of one snapshot. Several threads may read it at once.
class SnapshotSource {
  public:
    SnapshotSource() = default;
    virtual ~SnapshotSource() = default;
    SnapshotSource(const SnapshotSource&) = delete;
    SnapshotSource& operator=(const SnapshotSource&) = delete;

    [[nodiscard]] virtual std::uint64_t size() const = 0;

    /// Returns `count` bytes from `offset`, or fewer at the end. Requires `offset <= size()`.
    /// Throws if they cannot be read.
    [[nodiscard]] virtual std::string read(std::uint64_t offset, std::size_t count) const = 0;
};

/// Receives the data of one snapshot in order, on one thread. Both calls throw on failure.
/// Destroying it before `finish` discards the data.
class SnapshotSink {
  public:
    SnapshotSink() = default;
    virtual ~SnapshotSink() = default;
    SnapshotSink(const SnapshotSink&) = delete;
    SnapshotSink& operator=(const SnapshotSink&) = delete;

    virtual void append(std::string_view bytes) = 0;

    /// The last call. The result becomes the node's snapshot only when a Persist names it.
    [[nodiscard]] virtual std::shared_ptr<const SnapshotSource> finish() = 0;
};

/// Begins the snapshot that ends at `last`. Several sinks may be open, on different threads.
using OpenSnapshotSink =
    std::function<std::unique_ptr<SnapshotSink>(LogId last, const Membership& members)>;

[[nodiscard]] inline Snapshot streamed_snapshot(LogId last,
                                                Membership members,
                                                std::shared_ptr<const SnapshotSource> source) {
    return {last, std::move(members), std::make_shared<const std::string>(), std::move(source)};
}

[[nodiscard]] inline std::uint64_t snapshot_size(const Snapshot& snapshot) {
    return snapshot.stream ? snapshot.stream->size() : snapshot.data->size();
}

/// As SnapshotSource::read, for a snapshot of either kind.
[[nodiscard]] inline std::string read_snapshot(const Snapshot& snapshot,
                                               std::uint64_t offset,
                                               std::size_t count) {
    return snapshot.stream ? snapshot.stream->read(offset, count)
                           : snapshot.data->substr(offset, count);
}

}  // namespace squall::raft
