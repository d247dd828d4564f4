#include "harness/drivers/disk/faulty_device.hpp"

#include <algorithm>

namespace squall::harness::disk {

FaultyDevice::Refusal FaultyDevice::change(Time now, bool needs_room) {
    if (needs_room && rule_.full) {
        ++counters_.refusals_for_room;
        latest_error_ = now;
        return Refusal::no_space;
    }
    if (happens(rule_.write_error)) {
        ++counters_.write_errors;
        latest_error_ = now;
        return Refusal::io_error;
    }
    return Refusal::none;
}

void FaultyDevice::begin_sync(Time now, std::uint64_t id) {
    counters_.syncs_delayed += rule_.sync_delay > history::Duration::zero() ? 1 : 0;
    counters_.syncs_stuck += rule_.stuck ? 1 : 0;
    syncs_held_ += hold_ ? 1 : 0;
    pending_.emplace(id, Pending{now + rule_.sync_delay, rule_.stuck, hold_});
}

std::vector<FaultyDevice::EndedSync> FaultyDevice::take_ended_syncs(Time now) {
    std::vector<EndedSync> ended;
    for (const auto& [id, sync] : pending_) {
        if (sync.due <= now && !blocked(sync)) {
            ended.push_back({id, happens(rule_.sync_error)});
        }
    }
    for (const EndedSync& sync : ended) {
        pending_.erase(sync.id);
        if (sync.failed) {
            ++counters_.sync_errors;
            latest_error_ = now;
        }
    }
    return ended;
}

void FaultyDevice::abandon_sync(std::uint64_t id) {
    pending_.erase(id);
}

std::optional<Time> FaultyDevice::next_end() const {
    std::optional<Time> next;
    for (const auto& [id, sync] : pending_) {
        if (!blocked(sync)) {
            next = std::min(next.value_or(sync.due), sync.due);
        }
    }
    return next;
}

bool FaultyDevice::happens(double probability) {
    return probability > 0 && stream_.unit(0, draws_++) < probability;
}

}  // namespace squall::harness::disk
