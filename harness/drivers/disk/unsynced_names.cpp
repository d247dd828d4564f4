#include "harness/drivers/disk/unsynced_names.hpp"

#include <algorithm>

#include "history/random.hpp"

namespace squall::harness::disk {

void UnsyncedNames::add(std::vector<Rebinding> rebindings, bool unlinks_directory, Position at) {
    bool after_all = !strict_ || unlinks_directory;
    for (const Rebinding& each : rebindings) {
        after_all = after_all || each.entry.directory != rebindings.front().entry.directory;
        for (const InodeId inode : {each.entry.directory, each.from, each.to}) {
            ++references_[inode];
        }
    }
    calls_.push_back({std::move(rebindings), after_all, at});
}

void UnsyncedNames::release(const Call& call) {
    for (const Rebinding& each : call.rebindings) {
        for (const InodeId inode : {each.entry.directory, each.from, each.to}) {
            if (--references_[inode] == 0) {
                references_.erase(inode);
                released_.push_back(inode);
            }
        }
    }
}

void UnsyncedNames::sync(InodeId inode) {
    // Calls with the same entry are in the same directory, so they are committed together.
    bool all_earlier = !strict_;
    std::vector<Call> left;
    std::ranges::reverse(calls_);
    for (Call& call : calls_) {
        const auto inside = [inode](const Rebinding& each) {
            return each.entry.directory == inode;
        };
        if (all_earlier || std::ranges::any_of(call.rebindings, inside)) {
            all_earlier = all_earlier || call.after_all;
            release(call);
        } else {
            left.push_back(std::move(call));
        }
    }
    std::ranges::reverse(left);
    calls_ = std::move(left);
}

void UnsyncedNames::sync_all() {
    commit(end_of_journal);
}

void UnsyncedNames::commit(Position last) {
    const auto later = std::ranges::upper_bound(calls_, last, {}, &Call::at);
    std::for_each(calls_.begin(), later, [this](const Call& call) { release(call); });
    calls_.erase(calls_.begin(), later);
}

UnsyncedNames::Loss UnsyncedNames::lose(Fate fate) {
    const history::Stream stream(fate.bits, "names");
    const bool scatters = strict_ && fate.survival == Survival::scatter;
    const std::size_t prefix = scatters ? calls_.size() : surviving_prefix(fate, calls_.size());
    Loss loss;
    std::map<Entry, Rebinding> undo;
    for (std::size_t i = 0; i < calls_.size(); ++i) {
        const Call& call = calls_[i];
        const bool depends_on_lost = (call.after_all && loss.calls > 0) ||
                                     std::ranges::any_of(call.rebindings, [&](const auto& each) {
                                         return undo.contains(each.entry);
                                     });
        if (i < prefix && !depends_on_lost && (!scatters || stream.below(2, 1, i) == 0)) {
            continue;
        }
        ++loss.calls;
        for (const Rebinding& each : call.rebindings) {
            undo.try_emplace(each.entry, Rebinding{each.entry, 0, each.from}).first->second.from =
                each.to;
        }
    }
    for (auto& [entry, rebinding] : undo) {
        if (rebinding.from != rebinding.to) {
            loss.undo.push_back(std::move(rebinding));
        }
    }
    sync_all();
    return loss;
}

}  // namespace squall::harness::disk
