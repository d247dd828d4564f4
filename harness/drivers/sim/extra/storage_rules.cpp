#include "harness/drivers/sim/extra/storage_rules.hpp"

#include <algorithm>
#include <utility>
#include <vector>

#include "raft/bytes.hpp"

namespace squall::harness::sim {

namespace {

/// In percent. Rare kinds of writes have the most system calls and the fewest tests.
[[nodiscard]] std::uint64_t drill_chance(const raft::Persist& write) {
    constexpr std::size_t large = std::size_t{1} << 20U;
    if (!write.append.empty() && write.append.front().data.size() > large) {
        return 0;
    }
    return write.discard_log || write.truncate_from ? 60
           : write.snapshot                         ? 8
           : write.hard_state                       ? 3
                                                    : 1;
}

[[nodiscard]] bool needs_second_format(const raft::Persist& write) {
    return (write.snapshot && write.snapshot->members.level > raft::first_level) ||
           std::ranges::count(write.append, raft::EntryKind::configuration, &raft::Entry::kind) > 0;
}

}  // namespace

void StorageRules::before_write(raft::storage::Disk& disk,
                                const raft::storage::StorageConfig& config,
                                std::span<const raft::Persist> batch,
                                const ObservedNode& node) {
    constexpr int drills_max = 6;
    Files& files = files_[node.event.node];
    std::uint64_t chance = 0;
    for (const raft::Persist& write : batch) {
        chance = std::max(chance, drill_chance(write));
        files.highest =
            std::max(files.highest, write.append.empty() ? 0 : write.append.back().index);
        files.second_format = files.second_format || needs_second_format(write);
    }
    // The first write of a run also stands for the creation of a directory.
    const bool first =
        drills_ == 0 && node.durable_last == 0 && node.durable_state == raft::HardState{};
    if (drills_ == drills_max || !(first || draws_.percent(chance))) {
        return;
    }
    ++drills_;
    DiskImage image;
    for (const std::string& name : first ? std::vector<std::string>{} : disk.list()) {
        const auto file = disk.open(name, false);
        image.emplace(name, file->read(0, file->size()));
    }
    if (drill_storage(
            image, config, {batch.begin(), batch.end()}, draws_.bits(), node, findings_)) {
        findings_.seen();
    } else {
        ++undecided_drills_;
    }
}

checker::Check StorageRules::check() const {
    checker::Check result = findings_.check();
    if (undecided_drills_ > 0) {
        result.details.push_back("drills that ended at a system call that is not simulated: " +
                                 std::to_string(undecided_drills_));
    }
    return result;
}

void StorageRules::after_write(raft::storage::Disk& disk,
                               std::span<const raft::Persist> batch,
                               const ObservedNode& node) {
    Files& files = files_[node.event.node];
    if (std::exchange(files.incarnation, node.event.incarnation) != node.event.incarnation) {
        files.sealed.clear();  // The disk may be another one.
    }
    for (const raft::Persist& write : batch) {
        if (!write.snapshot && !needs_second_format(write)) {
            continue;
        }
        const std::vector<std::string> names = disk.list();
        // The previous release must be able to read the files exactly until members can change.
        constexpr std::size_t version_offset = 8;
        const bool second = disk.open(names.back(), false)->read(version_offset, 1) != "\1";
        if (second ? !files.second_format : needs_second_format(write)) {
            findings_.violation(node,
                                "log-format",
                                second ? "left the log format that the first release reads"
                                       : "wrote members into a log of the first format");
        }
        if (write.compact_to) {
            judge_space(files, names, *write.compact_to);
        }
    }
}

/// Files usually go by the compaction after the one that makes them obsolete. The drill bounds
/// their number.
void StorageRules::judge_space(Files& files,
                               const std::vector<std::string>& names,
                               raft::Index compact_to) {
    constexpr std::ptrdiff_t snapshots_max = 3;
    if (std::ranges::count_if(names, [](const std::string& name) {
            return name.starts_with("snap-");
        }) > snapshots_max) {
        findings_.deviation("a node keeps superseded snapshots");
    }
    for (const std::string& name : std::span(names).first(names.size() - 1)) {
        const auto sealed = files.sealed.find(name);
        if (sealed != files.sealed.end() && sealed->second < files.compacted) {
            findings_.deviation("a node keeps log segments that compaction has made obsolete");
        }
        if (name.starts_with("wal-")) {
            files.sealed.try_emplace(name, files.highest);
        }
    }
    files.compacted = compact_to;
}

}  // namespace squall::harness::sim
