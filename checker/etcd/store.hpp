// etcd's sequential specification. Changes can be undone, so that a search need not copy the store.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "history/etcd_report.hpp"

namespace squall::checker::etcd {

using history::etcd::Call;
using history::etcd::Entry;
using history::etcd::Report;
using history::etcd::Request;
using history::etcd::Response;
using history::etcd::Result;
using history::etcd::Step;
using history::etcd::WatchEvent;

class Store {
  public:
    /// A state to return to.
    struct Mark {
        std::int64_t revision = 1;
        std::int64_t compacted = -1;  ///< etcd lets a client compact revision 0.
        std::uint64_t hash = 0;       ///< Of the keys and leases.
        std::size_t key_changes = 0;
        std::size_t lease_changes = 0;
    };

    /// Returns etcd's response. For a range at an earlier revision, it has no result. `events` gets
    /// the changes of keys; the revision grows by one exactly if there are any.
    [[nodiscard]] Response apply(const Request& request, std::vector<WatchEvent>& events);

    [[nodiscard]] Result range(const Step& step) const;

    [[nodiscard]] std::int64_t revision() const { return now_.revision; }

    [[nodiscard]] std::uint64_t hash() const;

    [[nodiscard]] const Mark& mark() const { return now_; }

    /// Undoes all changes since the mark, which must not have been rewound past.
    void rewind(const Mark& mark);

  private:
    struct Slot {
        Entry entry;
        std::int64_t lease = 0;
    };

    [[nodiscard]] Response transact(const Request& request, std::vector<WatchEvent>& events);
    void revoke(std::int64_t lease, std::vector<WatchEvent>& events);
    void change(const std::string& key, std::optional<Slot> slot, std::vector<WatchEvent>& events);
    void toggle_lease(std::int64_t lease);

    Mark now_;
    std::map<std::string, Slot> keys_;
    std::set<std::int64_t> leases_;
    std::vector<std::pair<std::string, std::optional<Slot>>> key_changes_;  ///< With the old slots.
    std::vector<std::int64_t> lease_changes_;
};

}  // namespace squall::checker::etcd
