// Applies a DiskRule to the calls of a real node: decides which ones fail and when a sync ends, and
// counts the effects. It knows nothing about files.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <vector>

#include "history/random.hpp"
#include "nemesis/disk_effect.hpp"

namespace squall::harness::disk {

using history::Time;

class FaultyDevice {
  public:
    explicit FaultyDevice(std::uint64_t seed) : stream_(seed, "device") {}

    /// Applies to later calls. A rule that is not stuck also releases the stuck syncs.
    void set_rule(const nemesis::DiskRule& rule) { rule_ = rule; }

    /// While this is set, no sync ends. It precedes a power loss and counts as no rule's effect.
    void hold_syncs(bool hold) { hold_ = hold; }

    enum class Refusal : std::uint8_t { none, io_error, no_space };

    /// Decides on a write or on a change of a size or a directory.
    [[nodiscard]] Refusal change(Time now, bool needs_room);

    /// `id` is unique among the pending syncs.
    void begin_sync(Time now, std::uint64_t id);

    struct EndedSync {
        std::uint64_t id = 0;
        bool failed = false;
    };

    /// Removes and returns the pending syncs that are over, by ascending id.
    [[nodiscard]] std::vector<EndedSync> take_ended_syncs(Time now);

    /// The sync never ends, because its process was killed.
    void abandon_sync(std::uint64_t id);

    /// The end of the earliest delay, unless syncs are stuck or held.
    [[nodiscard]] std::optional<Time> next_end() const;

    /// The number of syncs that began under `hold_syncs`, since the start.
    [[nodiscard]] std::int64_t syncs_held() const { return syncs_held_; }

    [[nodiscard]] const nemesis::DiskCounters& counters() const { return counters_; }

    /// The time of the latest injected error since `forget_errors`.
    [[nodiscard]] std::optional<Time> latest_error() const { return latest_error_; }

    /// The node is told of an earlier error through another descriptor.
    void repeat_error(Time now) { latest_error_ = now; }

    void forget_errors() { latest_error_.reset(); }

  private:
    struct Pending {
        Time due{};
        bool stuck = false;
        bool held = false;
    };

    [[nodiscard]] bool blocked(const Pending& sync) const {
        return (sync.stuck && rule_.stuck) || (sync.held && hold_);
    }

    [[nodiscard]] bool happens(double probability);

    history::Stream stream_;
    std::uint64_t draws_ = 0;
    nemesis::DiskRule rule_;
    bool hold_ = false;
    std::map<std::uint64_t, Pending> pending_;
    nemesis::DiskCounters counters_;
    std::int64_t syncs_held_ = 0;
    std::optional<Time> latest_error_;
};

}  // namespace squall::harness::disk
