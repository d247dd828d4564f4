#include "harness/drivers/sim/extra/storage_drill.hpp"

#include <algorithm>
#include <array>
#include <optional>
#include <utility>

#include <fmt/format.h>

#include "harness/drivers/sim/extra/stored_state.hpp"
#include "harness/drivers/sim/extra/virtual_kernel.hpp"
#include "harness/drivers/sim/node_crash.hpp"
#include "raft/bytes.hpp"
#include "raft/crc32c.hpp"
#include "raft/snapshot_stream.hpp"
#include "raft/storage/disk_id.hpp"
#include "raft/storage/posix_disk.hpp"
#include "raft/storage/snapshot_file.hpp"

namespace squall::harness::sim {

namespace {

using raft::storage::CrashPolicy;
using raft::storage::MemoryDisk;

/// Ends a drill.
struct Breach {
    const char* rule;
    const char* headline;
    std::string detail{};
};

/// Ends a drill without a verdict.
struct BeyondModel {};

constexpr const char* confused_refusal = "a refusal to start confuses damage with a later format";

/// One start of a node on a disk.
struct Mount {
    raft::DiskId id = 0;
    raft::Recovered found;
    std::uint64_t calls_to_open = 0;
    std::uint64_t calls = 0;
    std::string failed_call;
};

class StorageDrill {
  public:
    using Batch = std::vector<raft::Persist>;

    StorageDrill(const DiskImage& image,
                 const raft::storage::StorageConfig& config,
                 Batch batch,
                 std::uint64_t seed,
                 Findings& findings)
        : findings_(findings),
          image_(image),
          config_(config),
          batches_{std::move(batch)},
          draws_(seed, "storage-drill"),
          kernel_seed_(draws_.bits()) {}

    void run() {
        MemoryDisk disk;
        load_image(disk, image_);
        before_ = mount(disk).found;
        extend_batch();
        const Mount whole = write_whole();
        const bool complex = whole.calls - whole.calls_to_open > 6;
        for (int i = 0; i < (complex ? 3 : 1); ++i) {
            interrupt(draws_.between(whole.calls_to_open, whole.calls - 1));
        }
        interrupt(draws_.between(0, whole.calls_to_open - 1));
    }

  private:
    /// Recovers and writes as raft-node does. Throws if the storage refuses without a failed call.
    Mount mount(MemoryDisk& disk,
                std::span<const Batch> batches = {},
                std::optional<std::uint64_t> failing = {}) {
        VirtualKernel kernel(disk, kernel_seed_);
        kernel.fail_call(failing.value_or(UINT64_MAX));
        Mount result;
        try {
            raft::storage::PosixDisk files(VirtualKernel::directory, kernel);
            result.id = raft::storage::identify(files, ++ids_);
            raft::storage::Storage storage(files, config_);
            result.found = storage.take_recovered();
            if (auto& snapshot = result.found.snapshot; snapshot && snapshot->stream) {
                // Its file closes with this mount.
                const auto stream = std::exchange(snapshot->stream, nullptr);
                snapshot->data =
                    std::make_shared<const std::string>(stream->read(0, stream->size()));
            }
            result.calls_to_open = kernel.calls();
            for (const Batch& batch : batches) {
                storage.write(batch);
                for (const raft::Persist& write : batch) {
                    result.id = write.disks.empty() ? result.id : write.disks.back();
                }
                result.calls = result.calls == 0 ? kernel.calls() : result.calls;
            }
            if (kernel.failed() != nullptr) {
                result.failed_call = kernel.failed();
                judge_ignored(result.failed_call);
            }
            if (batches.size() > 1) {
                check_lock(kernel);
            }
        } catch (const raft::storage::DiskError& error) {
            if (kernel.is_beyond_model(error.what())) {
                throw BeyondModel{};
            }
            if (kernel.failed() == nullptr) {
                throw;
            }
            result.failed_call = kernel.failed();
        }
        if (std::string misuse = kernel.misuse(); !misuse.empty()) {
            throw Breach{
                "file-handling", "misused a file descriptor or a directory", std::move(misuse)};
        }
        return result;
    }

    /// Durability depends neither on reserved space nor on the removal of obsolete files. The
    /// caller checks the next recovery.
    void judge_ignored(const std::string& call) {
        if (call != "fallocate" && call != "unlink") {
            throw Breach{"storage-error", "continued after a failed system call", call};
        }
        findings_.deviation("storage continues after a failed fallocate or unlink call");
    }

    static void check_lock(VirtualKernel& kernel) {
        try {
            const raft::storage::PosixDisk second(VirtualKernel::directory, kernel);
        } catch (const raft::storage::DiskError&) {
            return;
        }
        throw Breach{"directory-lock", "let another node share its directory"};
    }

    [[nodiscard]] static raft::Persist filler(raft::LogId last, std::size_t bytes) {
        raft::Persist write;
        write.append.push_back(
            {last.term, last.index + 1, raft::EntryKind::command, std::string(bytes, 'x')});
        return write;
    }

    /// Recovery deletes a snapshot that the log does not name yet, so the batch must store it
    /// again. Some batches also get an entry that spans sectors or needs a new segment.
    void extend_batch() {
        Batch& batch = batches_.front();
        for (raft::Persist& write : batch) {
            write.snapshot_stored = false;
        }
        if (draws_.percent(50)) {
            const std::size_t bytes =
                draws_.percent(50) ? draws_.between(1, 2000) : config_.segment_bytes;
            batch.push_back(filler(last_of(after_writes(before_, batch)), bytes));
        }
    }

    /// Two more batches follow, because damage to a sector of the last one looks like a torn write.
    Mount write_whole() {
        raft::Recovered expected = after_writes(before_, batches_.front());
        std::vector<Batch> batches = batches_;
        for (const std::size_t bytes : {2 * raft::storage::sector_bytes, std::size_t{1}}) {
            batches.push_back({filler(last_of(expected), bytes)});
            expected = after_writes(std::move(expected), batches.back());
        }
        MemoryDisk disk;
        load_image(disk, image_);
        Mount written = mount(disk, batches);
        static_cast<void>(disk.crash({CrashPolicy::Unsynced::drop}));
        const DiskImage image = image_of(disk);
        const Mount again = mount(disk);
        expect_same(again, written.id, expected, "after a power loss that followed the write");
        damage(image, written.id, expected);
        return written;
    }

    static void expect_same(const Mount& mounted,
                            raft::DiskId id,
                            const raft::Recovered& expected,
                            std::string_view when) {
        const std::string part = mounted.id == id ? difference(mounted.found, expected) : "disk id";
        if (!part.empty()) {
            throw Breach{"recover-written",
                         "did not recover the state that it had stored",
                         fmt::format("a different {} {}", part, when)};
        }
    }

    /// A node acts on whatever it recovers, so that must survive the next power loss.
    void interrupt(std::uint64_t call) {
        using Unsynced = CrashPolicy::Unsynced;
        constexpr std::array crashes{
            Unsynced::keep, Unsynced::drop, Unsynced::prefix, Unsynced::scatter};
        MemoryDisk disk;
        load_image(disk, image_);
        const std::string failed = mount(disk, batches_, call).failed_call;
        const Unsynced crash = draws_.one_of(crashes);
        static_cast<void>(disk.crash({crash, draws_.bits()}));
        const std::string when = fmt::format(
            "after {} at a {} call", crash == Unsynced::keep ? "an error" : "a power loss", failed);
        try {
            const Mount first = mount(disk);
            if (!is_partial_result(first.found, before_, batches_.front())) {
                throw Breach{"recover-prefix", "recovered a state that it never had", when};
            }
            const auto is_leftover = [](const std::string& name) { return name.ends_with(".tmp"); };
            const auto is_snapshot = [](const std::string& name) {
                return name.starts_with("snap-");
            };
            if (std::ranges::any_of(disk.list(), is_leftover) ||
                std::ranges::count_if(disk.list(), is_snapshot) > 1) {
                findings_.deviation("recovery keeps an unfinished or superseded file");
            }
            static_cast<void>(disk.crash({Unsynced::drop}));
            expect_same(mount(disk), first.id, first.found, "at the second start " + when);
        } catch (const raft::storage::Corruption& error) {
            throw Breach{"restart-after-crash",
                         "refused to start on an undamaged disk",
                         fmt::format("{}: {}", when, error.what())};
        }
    }

    void damage(DiskImage image, raft::DiskId id, const raft::Recovered& expected) {
        if (draws_.percent(25)) {
            open_foreign(std::move(image), last_of(expected));
            return;
        }
        const std::string harmed = damage_image(image, draws_);
        MemoryDisk disk;
        load_image(disk, image);
        try {
            expect_same(mount(disk), id, expected, "after " + harmed);
        } catch (const raft::storage::LaterVersion&) {
            findings_.deviation(confused_refusal);
        } catch (const raft::storage::Corruption&) {
            return;
        }
    }

    /// Overwrites the four bytes at `end` with the checksum of those before.
    static void seal(std::string& bytes, std::size_t end) {
        std::ranges::copy(raft::to_bytes(raft::crc32c(std::string_view(bytes).substr(0, end))),
                          bytes.begin() + static_cast<std::ptrdiff_t>(end));
    }

    /// Returns a write that no correct node makes. The storage need not notice before its recovery.
    [[nodiscard]] raft::Persist impossible_write(raft::LogId last) {
        raft::Persist write = filler(last, 1);
        raft::Entry& entry = write.append.front();
        const std::uint64_t kind = draws_.between(0, 4);
        entry.kind = kind == 0   ? static_cast<raft::EntryKind>(200)
                     : kind == 1 ? raft::EntryKind::configuration
                                 : entry.kind;
        entry.index = kind == 2   ? last.index + 2
                      : kind == 3 ? 0
                      : kind == 4 ? UINT64_MAX
                                  : entry.index;
        write.truncate_from = kind == 3 ? std::optional<raft::Index>(0) : std::nullopt;
        return write;
    }

    /// Files with correct checksums and foreign or impossible content must be refused.
    void open_foreign(DiskImage image, raft::LogId last) {
        enum Kind : std::uint8_t {
            node,
            cluster,
            later_segment,
            record,
            later_snapshot,
            short_snapshot,
            other_snapshot
        };

        constexpr std::array names{"another node",
                                   "another cluster",
                                   "a later log format",
                                   "an impossible entry",
                                   "a later snapshot format",
                                   "an incomplete snapshot",
                                   "a misnamed snapshot"};
        // A power loss may have brought older snapshots back.
        const auto snapshot = std::prev(image.lower_bound("wal-"));
        const std::uint64_t kind =
            draws_.between(0, snapshot->first.starts_with("snap-") ? other_snapshot : record);
        // The offsets are those of docs/internals/storage.md.
        if (std::string& bytes = snapshot->second; kind == later_segment) {
            image.rbegin()->second[8] = 100;
            seal(image.rbegin()->second, 80);
        } else if (kind >= later_snapshot) {
            bytes.resize(kind == short_snapshot ? 30 : bytes.size());
            bytes[7] = kind == later_snapshot ? '9' : bytes[7];
            bytes[8] = static_cast<char>(bytes[8] ^ (kind == other_snapshot ? 1 : 0));
            seal(bytes, bytes.size() - sizeof(std::uint32_t));
        }
        MemoryDisk disk;
        load_image(disk, image);
        if (kind == record) {
            mount(disk, std::array{Batch{impossible_write(last)}});
        }
        const raft::storage::StorageConfig own = config_;
        config_.node += kind == node ? 1 : 0;
        config_.cluster += kind == cluster ? 1 : 0;
        try {
            mount(disk);
        } catch (const raft::storage::Corruption& error) {
            config_ = own;
            const bool later = dynamic_cast<const raft::storage::LaterVersion*>(&error) != nullptr;
            if (kind != short_snapshot &&
                later != (kind == later_segment || kind == later_snapshot)) {
                findings_.deviation(confused_refusal);
            }
            return;
        }
        throw Breach{"foreign-files", "started with foreign or impossible files", names.at(kind)};
    }

    Findings& findings_;
    const DiskImage& image_;
    raft::storage::StorageConfig config_;
    std::vector<Batch> batches_;  ///< The one under test.
    Draws draws_;
    /// The same for all mounts, so that a call has the same number in each.
    std::uint64_t kernel_seed_;
    raft::DiskId ids_ = 0;
    raft::Recovered before_;
};

/// A run has too few compactions to distinguish spare files from a leak, so this drill makes many.
void drill_retention(raft::storage::StorageConfig config, bool restarts) {
    constexpr raft::Index compactions = 160;
    constexpr std::size_t files_max = 72;
    config.segment_bytes = 4096;
    MemoryDisk disk;
    std::optional<raft::storage::Storage> storage;
    raft::Index index = 0;
    for (raft::Index round = 0; round < compactions; ++round) {
        std::array<raft::Persist, 2> batch;
        batch[0].hard_state = {1, raft::no_node};
        // Retention may also be counted in entries. These fill more than half a segment.
        for (int i = 0; i < 64; ++i) {
            batch[0].append.push_back({1, ++index, raft::EntryKind::command, std::string(32, 'x')});
        }
        batch[1].snapshot = {{1, index}, {config.node}, std::make_shared<const std::string>("x")};
        batch[1].compact_to = index;
        if (!storage || (restarts && round % 2 == 0)) {
            if (storage) {  // A crash interrupts a snapshot.
                static_cast<void>(
                    disk.open(raft::storage::snapshot_name({1, index - 1}) + ".tmp", true));
            }
            storage.emplace(disk, config);
        }
        storage->write(batch);
    }
    if (const std::size_t files = disk.list().size(); files > files_max) {
        throw Breach{"disk-bounded",
                     "accumulated obsolete log segments or snapshots",
                     fmt::format("{} files after {} compactions", files, compactions)};
    }
}

}  // namespace

bool drill_storage(const DiskImage& image,
                   const raft::storage::StorageConfig& config,
                   std::vector<raft::Persist> batch,
                   std::uint64_t seed,
                   const ObservedNode& node,
                   Findings& findings) {
    const auto report = [&](const Breach& breach) {
        findings.violation(
            node,
            breach.rule,
            breach.headline,
            "on a copy of its disk" + (breach.detail.empty() ? "" : ": " + breach.detail));
    };
    try {
        const NodeCrashGuard guard;
        StorageDrill(image, config, std::move(batch), seed, findings).run();
        if (image.empty() && seed % 8 == 0) {
            drill_retention(config, seed % 16 == 0);
        }
    } catch (const BeyondModel&) {
        return false;
    } catch (const Breach& breach) {
        report(breach);
    } catch (const NodeCrash& crash) {
        report({"storage-crash", "crashed in a write or in recovery", crash.last_words});
    } catch (const std::exception& error) {
        report({"healthy-disk", "failed to use a healthy disk", error.what()});
    }
    return true;
}

}  // namespace squall::harness::sim
