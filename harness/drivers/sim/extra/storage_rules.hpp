// Check "storage-rules": drills a sample of the writes, and watches the files of each node.
#pragma once

#include <cstdint>
#include <map>
#include <span>
#include <string>
#include <vector>

#include "harness/drivers/sim/extra/findings.hpp"
#include "harness/drivers/sim/extra/storage_drill.hpp"
#include "harness/drivers/sim/observed_cluster.hpp"
#include "harness/run/plan/draws.hpp"
#include "raft/storage/disk.hpp"

namespace squall::harness::sim {

class StorageRules {
  public:
    explicit StorageRules(std::uint64_t seed) : draws_(seed, "storage-rules") {}

    /// The storage is about to write `batch`. The disk, which is only read, must be undamaged.
    void before_write(raft::storage::Disk& disk,
                      const raft::storage::StorageConfig& config,
                      std::span<const raft::Persist> batch,
                      const ObservedNode& node);

    /// The storage has written `batch` without an error.
    void after_write(raft::storage::Disk& disk,
                     std::span<const raft::Persist> batch,
                     const ObservedNode& node);

    [[nodiscard]] checker::Check check() const;

  private:
    struct Files {
        std::uint64_t incarnation = 0;
        raft::Index highest = 0;                    ///< Of any entry that the node has written.
        std::map<std::string, raft::Index> sealed;  ///< `highest` when a segment had a successor.
        raft::Index compacted = 0;                  ///< By the previous compaction.
        bool second_format = false;
    };

    void judge_space(Files& files, const std::vector<std::string>& names, raft::Index compact_to);

    Findings findings_{"storage-rules",
                       "Storage (docs/internals/storage.md)",
                       "write that the simulated system calls support"};
    Draws draws_;
    int drills_ = 0;
    int undecided_drills_ = 0;
    std::map<history::NodeId, Files> files_;
};

}  // namespace squall::harness::sim
