// The disk of a simulated node: a page cache and a platter in memory under a clock of their own.
// Calls are executed at once and logged with their virtual start and end, one after the other; the
// node learns of the end when it comes. A crash at a time t keeps the calls that had begun before t
// (a sync only if it had ended), and a power loss then loses, tears or reorders what was not
// synced, by seed.
//
// It is passive: faults are rules that somebody sets. Every File must be gone before a crash.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "history/random.hpp"
#include "nemesis/disk_effect.hpp"
#include "nemesis/fault.hpp"
#include "raft/storage/memory_disk.hpp"

namespace squall::harness::sim {

using history::Duration;
using history::NodeId;
using history::Time;
using nemesis::DiskCounters;

struct DiskCall {
    enum class Kind : std::uint8_t {
        write,
        allocate,
        sync,
        directory_change,
        directory_sync,
        rename
    };

    Kind kind = Kind::write;
    Time start{};
    Duration took{};
    Duration delay{};  ///< The part of `took` that a fault added.
    Time end{};        ///< The end of time while it is stuck.
    bool failed = false;
    std::string file{};  ///< Only after `name_calls`. For a rename, the new name.
};

/// Files with another crash model than MemoryDisk. They use a VirtualDisk only for time and faults.
class DiskContents {
  public:
    DiskContents() = default;
    DiskContents(const DiskContents&) = delete;
    DiskContents& operator=(const DiskContents&) = delete;
    virtual ~DiskContents() = default;

    /// Of the calls since the previous `settle`, only the first `calls` take effect.
    virtual void settle(std::size_t calls) = 0;

    virtual raft::storage::CrashLosses lose_power(std::uint64_t bits) = 0;

    /// Flips a bit or cuts a file short, durably. Returns false if there is no data.
    virtual bool corrupt(std::uint64_t bits, bool truncates, bool any_file) = 0;
};

class VirtualDisk final : public raft::storage::Disk {
  public:
    VirtualDisk(std::uint64_t seed, NodeId node);

    // ---- for the storage

    [[nodiscard]] std::unique_ptr<raft::storage::File> open(const std::string& name,
                                                            bool create) override;
    void rename(const std::string& from, const std::string& to) override;
    void remove(const std::string& name) override;
    [[nodiscard]] std::vector<std::string> list() override;
    void sync_directory() override;

    /// Until `replace`, crashes and bit flips go to `contents`, which must outlive their use.
    void hold(DiskContents& contents) { contents_ = &contents; }

    /// Accounts for one call of those contents. Throws DiskError as the rule says.
    void perform(DiskCall::Kind kind, bool needs_room, std::string_view file);

    // ---- for the node

    /// Calls come now; those before have ended.
    void begin(Time now);

    /// When the last call since `begin` ends: the end of time when one is stuck. The time of
    /// `begin` without any.
    [[nodiscard]] Time idle_at() const { return idle_at_; }

    /// The calls since `begin`.
    [[nodiscard]] const std::vector<DiskCall>& calls() const { return calls_; }

    /// Only triggers need DiskCall::file, which costs an allocation.
    void name_calls() { names_calls_ = true; }

    enum class Crash : std::uint8_t { process, power };

    /// The calls since `begin` end here.
    void crash(Time now, Crash kind);

    /// An empty one takes its place. Every File must be gone.
    void replace(Time now);

    // ---- for faults

    /// Calls from now on obey it. A rule that lets syncs end again ends a stuck one soon, and
    /// syncs that have not begun lose the delay of the former rule.
    void set_rule(Time now, const nemesis::DiskRule& rule);

    /// Flips one bit of what is synced, chosen by seed: of the logs and snapshots that are there.
    /// Nothing happens to an empty disk.
    void flip_a_bit();

    /// Does the fault's damage to synced data. Only DiskContents can be truncated.
    void corrupt(const nemesis::PowerFault& loss);

    /// The files, for changes from outside the node that take no time. Every File must be gone.
    [[nodiscard]] raft::storage::MemoryDisk& files() { return disk_; }

    /// Some bit of it was flipped.
    [[nodiscard]] bool rotten() const {
        return counters_.bits_flipped + counters_.files_truncated > 0;
    }

    [[nodiscard]] const DiskCounters& counters() const { return counters_; }

    /// The syncs of files and of the directory that were requested so far.
    [[nodiscard]] std::uint64_t syncs() const { return syncs_; }

  private:
    class OpenFile;

    enum Draw : std::uint64_t { latency, fault, crash_choice, flip, draws };

    /// Takes note of a call and its time; throws what a rule says, as the call would.
    void call(DiskCall::Kind kind, bool needs_room, std::string_view file);
    [[nodiscard]] Duration usual_duration(DiskCall::Kind kind);
    [[noreturn]] void fail(const char* what);
    [[nodiscard]] std::uint64_t draw(Draw what);
    [[nodiscard]] bool happens(double probability);

    history::Stream stream_;
    NodeId node_;
    std::vector<std::uint64_t> drawn_ = std::vector<std::uint64_t>(draws);
    raft::storage::MemoryDisk disk_;
    DiskContents* contents_ = nullptr;
    nemesis::DiskRule rule_;
    Time idle_at_{};
    std::vector<DiskCall> calls_;
    DiskCounters counters_;
    std::uint64_t syncs_ = 0;
    bool names_calls_ = false;
};

}  // namespace squall::harness::sim
