// The changes of directory entries that are not durable yet. Each system call survives whole or not
// at all, and only together with the calls that it depends on.
#pragma once

#include <compare>
#include <cstdint>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "harness/drivers/disk/position.hpp"
#include "harness/drivers/disk/survival.hpp"

namespace squall::harness::disk {

/// Never reused. 0 is none.
using InodeId = std::uint64_t;

struct Entry {
    InodeId directory = 0;
    std::string name;
    friend auto operator<=>(const Entry&, const Entry&) = default;
};

/// An entry that changes from one inode to another.
struct Rebinding {
    Entry entry;
    InodeId from = 0;
    InodeId to = 0;
    friend bool operator==(const Rebinding&, const Rebinding&) = default;
};

class UnsyncedNames {
  public:
    /// Without `strict`, each call depends on all earlier ones,
    /// and `sync` commits them all. With it, a call depends on earlier ones with the same entry,
    /// and only a sync of its directory commits it.
    explicit UnsyncedNames(bool strict) : strict_(strict) {}

    /// Records one system call. A call that spans directories, or moves or removes one, depends on
    /// all earlier calls. Otherwise a loss could detach a durable file or create a cycle.
    void add(std::vector<Rebinding> rebindings, bool unlinks_directory = false, Position at = 0);

    /// Records an fsync of this directory.
    void sync(InodeId inode);

    void sync_all();

    /// Makes the calls up to this position durable.
    void commit(Position last);

    struct Loss {
        std::vector<Rebinding> undo;  ///< At most one for each entry.
        std::uint64_t calls = 0;
    };

    /// Afterwards all names count as durable.
    [[nodiscard]] Loss lose(Fate fate);

    [[nodiscard]] std::size_t size() const { return calls_.size(); }

    /// Whether a loss could still need the inode.
    [[nodiscard]] bool refers_to(InodeId inode) const { return references_.contains(inode); }

    /// Returns the inodes for which `refers_to` became false since the previous call.
    [[nodiscard]] std::vector<InodeId> take_released() { return std::exchange(released_, {}); }

  private:
    struct Call {
        std::vector<Rebinding> rebindings;
        bool after_all = false;  ///< It depends on all earlier calls.
        Position at = 0;
    };

    void release(const Call& call);

    bool strict_;
    std::vector<Call> calls_;
    std::map<InodeId, std::size_t> references_;
    std::vector<InodeId> released_;
};

}  // namespace squall::harness::disk
