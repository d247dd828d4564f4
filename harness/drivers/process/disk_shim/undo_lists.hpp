// Notes what is about to change in the files of one folder, until it is synced. Nothing here
// changes errno or the program's file locks.
#pragma once

#include <cstddef>
#include <cstdint>
#include <sys/types.h>

#include "harness/drivers/process/disk_shim/undo_record.hpp"

namespace squall::harness::process::disk_shim {

/// One change of a file. If the file is watched, its other changes wait while this object lives, in
/// all processes. If a note cannot be written, the file counts as unobserved.
class Change {
  public:
    explicit Change(int fd);
    ~Change();
    Change(const Change&) = delete;
    Change& operator=(const Change&) = delete;

    /// Before `count` bytes are written at `offset`; at the file's position if that is negative.
    /// `flags` are those of pwritev2.
    void note_write(off_t offset, std::size_t count, int flags = 0);
    /// Before the file gets another size.
    void note_size(off_t size);
    /// Before the file grows to at least this size.
    void note_growth(off_t size);

  private:
    friend class Sync;

    void note(UndoRecord record, std::uint64_t end);

    int fd_;
    int list_ = -1;
    ListHeader header_;
};

/// Of one sync: what was noted before it began is durable once it has succeeded.
class Sync {
  public:
    explicit Sync(int fd);
    void succeeded() const;

  private:
    int fd_;
    ListHeader before_;
};

/// All files are durable, or nobody can say which: memory maps are synced by their addresses.
void all_synced();

}  // namespace squall::harness::process::disk_shim
