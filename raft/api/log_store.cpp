#include "raft/api/log_store.hpp"

#include <filesystem>
#include <mutex>
#include <stdexcept>
#include <utility>

#include "raft/api/drawn.hpp"
#include "raft/runtime/worker.hpp"
#include "raft/storage/disk_id.hpp"
#include "raft/storage/posix_disk.hpp"
#include "raft/storage/snapshot_file.hpp"
#include "raft/storage/storage.hpp"

namespace squall::raft::api {

namespace {

[[nodiscard]] const std::string& made(const std::string& directory) {
    if (directory.empty()) {
        throw std::invalid_argument("a DiskLogStore needs a directory");
    }
    std::filesystem::create_directories(directory);
    return directory;
}

/// Closes snapshot files on a thread of its own. Closing the last descriptor of a large deleted
/// file frees its blocks, which can take longer than an election timeout.
class FileCloser : public std::enable_shared_from_this<FileCloser> {
  public:
    using Source = std::shared_ptr<const SnapshotSource>;

    /// The same source, which is released here when its last user is gone.
    [[nodiscard]] Source adopt(Source source) {
        const SnapshotSource* const pointer = source.get();
        return {pointer,
                [weak = weak_from_this(), held = std::move(source)](const SnapshotSource*) mutable {
                    if (const std::shared_ptr<FileCloser> self = weak.lock()) {
                        std::vector<Source> job;
                        job.push_back(std::move(held));
                        const std::scoped_lock lock(self->mutex_);
                        self->worker_.submit(std::move(job));
                    }
                }};
    }

  private:
    std::mutex mutex_;
    runtime::Worker<Source> worker_{"raft-close", [](const std::vector<Source>&) { return true; }};
};

class AdoptingSink final : public SnapshotSink {
  public:
    AdoptingSink(std::unique_ptr<SnapshotSink> inner, FileCloser& closer)
        : inner_(std::move(inner)), closer_(closer) {}

    void append(std::string_view bytes) override { inner_->append(bytes); }

    [[nodiscard]] FileCloser::Source finish() override { return closer_.adopt(inner_->finish()); }

  private:
    std::unique_ptr<SnapshotSink> inner_;
    FileCloser& closer_;
};

}  // namespace

void keep(Recovered& stored, const Persist& write) {
    std::vector<Entry>& entries = stored.entries;
    if (write.snapshot) {
        stored.snapshot = write.snapshot;
    }
    if (write.discard_log) {
        entries.clear();
    }
    stored.hard_state = write.hard_state.value_or(stored.hard_state);
    if (write.truncate_from) {
        std::erase_if(entries,
                      [&](const Entry& entry) { return entry.index >= *write.truncate_from; });
    }
    entries.insert(entries.end(), write.append.begin(), write.append.end());
    if (write.compact_to) {
        std::erase_if(entries,
                      [&](const Entry& entry) { return entry.index <= *write.compact_to; });
    }
}

MemoryLogStore::MemoryLogStore() : disk_(drawn()) {}

void MemoryLogStore::store(const Persist& write) {
    if (!write.disks.empty()) {
        disks_ = write.disks;
    }
    keep(stored_, write);
}

void MemoryLogStore::adopt(Persist&& write) {
    std::vector<Entry> entries = std::exchange(write.append, {});
    store(write);  // A write never compacts the entries that it appends.
    std::ranges::move(entries, std::back_inserter(stored_.entries));
}

void MemoryLogStore::write(std::span<const Persist> writes) {
    for (const Persist& one : writes) {
        store(one);
    }
}

class DiskLogStore::Impl {
  public:
    Impl(const std::string& directory, NodeId id)
        : id_(id),
          disk_(std::make_shared<storage::PosixDisk>(made(directory))),
          storage_(open()),
          disk_id_(storage::identify(*disk_, drawn())) {}

    /// A Storage hands out its contents once, and is unusable after an error. So every later node
    /// reads the directory again.
    [[nodiscard]] Recovered recover() {
        if (std::exchange(used_, true)) {
            // Waits for the removal of temporary files, which recovery would attempt as well.
            closer_ = std::make_shared<FileCloser>();
            storage_.reset();
            storage_ = open();
        }
        Recovered recovered = storage_->take_recovered();
        if (recovered.snapshot && recovered.snapshot->stream) {
            recovered.snapshot->stream = closer_->adopt(std::move(recovered.snapshot->stream));
        }
        return recovered;
    }

    void write(std::span<const Persist> writes) {
        used_ = true;
        if (storage_ == nullptr) {
            throw std::logic_error("the log store failed to recover and cannot be written");
        }
        storage_->write(writes);
    }

    [[nodiscard]] std::unique_ptr<SnapshotSink> open_sink(LogId last, const Membership& members) {
        return std::make_unique<AdoptingSink>(storage::open_snapshot_sink(disk_, last, members),
                                              *closer_);
    }

    [[nodiscard]] DiskId disk_id() const { return disk_id_; }

    [[nodiscard]] std::vector<DiskId> disk_ids() const { return storage::disk_ids(*disk_); }

  private:
    [[nodiscard]] std::unique_ptr<storage::Storage> open() const {
        return std::make_unique<storage::Storage>(
            storage::with_its_log(*disk_),
            storage::StorageConfig{.node = id_, .salt_seed = drawn()});
    }

    NodeId id_;
    std::shared_ptr<storage::Disk> disk_;
    std::unique_ptr<storage::Storage> storage_;
    DiskId disk_id_;
    bool used_ = false;
    std::shared_ptr<FileCloser> closer_ = std::make_shared<FileCloser>();
};

DiskLogStore::DiskLogStore(const std::string& directory, NodeId id)
    : impl_(std::make_unique<Impl>(directory, id)) {}

DiskLogStore::~DiskLogStore() = default;

Recovered DiskLogStore::recover() {
    return impl_->recover();
}

void DiskLogStore::write(std::span<const Persist> writes) {
    impl_->write(writes);
}

OpenSnapshotSink DiskLogStore::snapshot_sink_opener() {
    return std::bind_front(&Impl::open_sink, impl_.get());
}

DiskId DiskLogStore::disk() const {
    return impl_->disk_id();
}

std::vector<DiskId> DiskLogStore::disks() const {
    return impl_->disk_ids();
}

}  // namespace squall::raft::api
