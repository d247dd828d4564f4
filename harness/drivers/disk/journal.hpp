// The metadata journal of one disk, as on ext4 with data=ordered. Its entries are the changes of
// names and sizes, and a power loss keeps a prefix of them. File data is in UnsyncedFile.
//
// With strict names, or without Rules::ordered_journal, there is no shared order: the names follow
// UnsyncedNames, and each file decides on its own sizes.
#pragma once

#include <optional>
#include <vector>

#include "harness/drivers/disk/unsynced_file.hpp"
#include "harness/drivers/disk/unsynced_names.hpp"

namespace squall::harness::disk {

class Journal {
  public:
    explicit Journal(Rules rules) : rules_(rules), names_(rules.strict_names) {}

    /// Returns the position of a change that is no entry, such as a write. ext4 journals the blocks
    /// and the size of a write only at writeback, so later entries can survive without it.
    [[nodiscard]] Position stamp() { return rules_.ordered_journal ? ++latest_ : 0; }

    /// Returns the position of a new entry for a size or an allocation.
    [[nodiscard]] Position add_entry();

    /// Adds an entry for UnsyncedNames::add. The caller touches the inodes with the result.
    Position add_names(std::vector<Rebinding> rebindings, bool unlinks_directory = false);

    /// Syncs the file, and commits the journal if the file needs that.
    void sync_file(UnsyncedFile& file, SyncScope scope);

    void sync_directory(InodeId directory);

    /// Makes all names and all entries durable, but no data.
    void sync_all();

    /// Makes the entries up to this position durable, if there is a shared order.
    void commit(Position last);

    /// Whether a sync of the file would still commit anything.
    [[nodiscard]] bool awaits(const UnsyncedFile& file) const {
        return shared() && file.needs({}) > committed_;
    }

    /// Returns the last position that survives a power loss, for UnsyncedFile::lose.
    [[nodiscard]] std::optional<Position> cut(Fate fate) const;

    /// Loses the names after `cut(fate)`. Afterwards all entries count as durable.
    [[nodiscard]] UnsyncedNames::Loss lose(Fate fate);

    [[nodiscard]] const UnsyncedNames& names() const { return names_; }

    /// See UnsyncedNames::take_released.
    [[nodiscard]] std::vector<InodeId> take_released() { return names_.take_released(); }

  private:
    [[nodiscard]] bool shared() const { return rules_.ordered_journal && !rules_.strict_names; }

    Rules rules_;
    UnsyncedNames names_;
    std::vector<Position> entries_;  ///< Uncommitted, ascending.
    Position latest_ = 0;
    Position committed_ = 0;
    Position latest_sync_ = 0;
};

}  // namespace squall::harness::disk
