// The files of a hosted node under the disk model of real processes (harness/drivers/disk), for all
// its lives on one disk. An operation is checked and timed at once, but applied only when the
// virtual disk knows that no crash came first. That suffices, because a host reads only at its
// start.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "harness/drivers/disk/journal.hpp"
#include "harness/drivers/lockstep/effects.hpp"
#include "harness/drivers/lockstep/hosted_files.hpp"
#include "harness/drivers/sim/virtual_disk.hpp"

namespace squall::harness::lockstep {

class JournaledFiles final : public sim::DiskContents {
  public:
    /// Becomes the contents of `device`, which must outlive it. If `nested`, names encode
    /// directories as in hosts/emulator/disk.hpp.
    JournaledFiles(sim::VirtualDisk& device,
                   bool strict_names,
                   std::uint64_t seed,
                   bool nested = false);

    /// These three are as in HostedFiles.
    [[nodiscard]] std::string to_json(bool sparse = false) const;
    [[nodiscard]] FileContents contents() const;
    void execute(const DiskOperation& operation);

    void settle(std::size_t calls) override;
    raft::storage::CrashLosses lose_power(std::uint64_t bits) override;
    bool corrupt(std::uint64_t bits, bool truncates, bool any_file) override;

  private:
    struct File {
        std::string bytes;
        disk::UnsyncedFile unsynced{0};
        bool linked = false;
    };

    void submit(DiskOperation operation, sim::DiskCall::Kind kind, bool needs_room = false);
    void submit_write(const DiskOperation& operation);
    void apply(const DiskOperation& operation);
    void write(File& file, std::uint64_t offset, std::string_view bytes);
    void truncate(File& file, std::uint64_t size);
    void change_names(const std::vector<disk::Rebinding>& rebindings);
    void rebind(const std::vector<disk::Rebinding>& rebindings);
    void release_files();
    void read_sizes();
    [[nodiscard]] disk::InodeId find(const std::string& name) const;

    [[nodiscard]] disk::Entry entry_of(const std::string& name) const;

    static constexpr disk::InodeId directory = 1;

    sim::VirtualDisk& device_;
    disk::Journal journal_;
    history::Stream tears_;
    bool nested_;
    std::map<std::string, disk::InodeId> names_;
    std::map<disk::InodeId, File> files_;
    disk::InodeId latest_inode_ = directory;
    std::vector<DiskOperation> pending_;          ///< One for each successful call of the device.
    std::map<std::string, std::uint64_t> sizes_;  ///< As they will be after `pending_`.
};

}  // namespace squall::harness::lockstep
