// Admits only the restores that a cluster can notice. No Raft survives a node that forgets entries
// or votes unseen, so the node must return to a leader that remembers what it had acknowledged.
// A wiped node must also catch up before any other fault. Stored and shrunk plans obey this too.
// Part of FaultBook; pure.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

#include "harness/run/serving.hpp"
#include "harness/run/watch.hpp"
#include "nemesis/active_faults.hpp"

namespace squall::harness {

class BackupGuard {
  public:
    /// All arguments must outlive it.
    BackupGuard(const Plan& plan,
                const ClusterWatch& watch,
                const ServingMeter& serving,
                const nemesis::ActiveFaults& active)
        : plan_(plan), watch_(watch), serving_(serving), active_(active) {}

    /// Follows a restored node until its leader has had time to reach it.
    void advance(Time now);

    /// Returns why the fault must not begin now, or nothing.
    [[nodiscard]] std::string_view obstacle(Time now,
                                            const nemesis::Fault& fault,
                                            Duration duration) const;

    void began(Time now, const nemesis::Action& action);
    void ended(Time now, const nemesis::Action& action);

    /// Returns the node that has a backup, or 0.
    [[nodiscard]] NodeId backed_up() const { return backup_ ? backup_->node : 0; }

  private:
    struct Backup {
        NodeId node = 0;
        Time taken{};
        std::uint64_t term = 0;
        std::uint64_t leader_changes = 0;
    };

    [[nodiscard]] std::string_view obstacle_to_restore(Time now,
                                                       NodeId node,
                                                       bool clones,
                                                       Duration duration) const;

    [[nodiscard]] bool is_calm(Time now, Time serving_since) const;

    const Plan& plan_;
    const ClusterWatch& watch_;
    const ServingMeter& serving_;
    const nemesis::ActiveFaults& active_;
    std::optional<Backup> backup_;
    NodeId restored_ = 0;  ///< Its leader may not have noticed yet.
    Time noticed_at_{};
    std::uint64_t lost_index_ = 0;  ///< A wiped node must apply this again.
    Time calm_at_{};                ///< From then on, earlier faults no longer threaten the leader.
};

}  // namespace squall::harness
