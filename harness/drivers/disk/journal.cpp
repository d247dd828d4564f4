#include "harness/drivers/disk/journal.hpp"

#include <algorithm>
#include <stdexcept>
#include <utility>

namespace squall::harness::disk {

Position Journal::add_entry() {
    return shared() ? entries_.emplace_back(stamp()) : stamp();
}

Position Journal::add_names(std::vector<Rebinding> rebindings, bool unlinks_directory) {
    const Position at = add_entry();
    names_.add(std::move(rebindings), unlinks_directory, at);
    return at;
}

// ext4 commits the whole running transaction if that holds the file's change. Any sync in between
// may have ended the transaction, and then only the entries up to that change are certain.
void Journal::sync_file(UnsyncedFile& file, SyncScope scope) {
    const Position needed = file.needs(scope);
    if (needed > latest_) {
        throw std::logic_error("the file belongs to another journal");
    }
    commit(needed > std::max(latest_sync_, committed_) ? latest_ : needed);
    latest_sync_ = latest_;
    if (!rules_.ordered_journal && !rules_.strict_names) {
        names_.sync_all();
    }
    scope.range ? file.sync(*scope.range) : file.sync();
}

void Journal::sync_directory(InodeId directory) {
    commit(latest_);
    names_.sync(directory);
}

void Journal::sync_all() {
    commit(latest_);
    names_.sync_all();
}

void Journal::commit(Position last) {
    if (shared()) {
        committed_ = std::clamp(last, committed_, latest_);
        entries_.erase(entries_.begin(), std::ranges::upper_bound(entries_, committed_));
        names_.commit(committed_);
    }
}

std::optional<Position> Journal::cut(Fate fate) const {
    if (!shared()) {
        return std::nullopt;
    }
    const std::size_t kept = surviving_prefix(fate, entries_.size());
    return kept < entries_.size() ? entries_[kept] - 1 : end_of_journal;
}

UnsyncedNames::Loss Journal::lose(Fate fate) {
    if (const std::optional<Position> last = cut(fate)) {
        commit(*last);
        fate = {Survival::none};
    }
    UnsyncedNames::Loss loss = names_.lose(fate);
    sync_all();
    return loss;
}

}  // namespace squall::harness::disk
