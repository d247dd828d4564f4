// One node inside a host: its waiting input, and the effects of its last step in their order. An
// effect is released only when the blocking disk operations before it have finished. It is passive,
// and does not talk to the host itself.
#pragma once

#include <cstdint>
#include <deque>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "harness/drivers/lockstep/effects.hpp"
#include "harness/drivers/lockstep/hosted_files.hpp"
#include "harness/drivers/lockstep/journaled_files.hpp"
#include "harness/drivers/sim/virtual_machine.hpp"
#include "harness/run/plan/plan.hpp"

namespace squall::harness::lockstep {

class HostedNode final : public sim::VirtualMachine {
  public:
    /// `plan` must outlive it.
    HostedNode(const Plan& plan, NodeId id, bool traces_roles, bool reorders_syncs = false);

    /// Only when not up. The `changed` settings take precedence over the plan's. `more_fields`
    /// are added to `start`, each after a comma.
    void start(Time now,
               const nemesis::ChangedSettings& changed = {},
               std::string_view more_fields = {});

    [[nodiscard]] bool has_used_disk() const { return used_disk_; }

    /// Only when up.
    [[nodiscard]] FileContents files() const {
        return journaled_ ? journaled_->contents() : life_.files->contents();
    }

    /// Replaces all files, durably and without taking virtual time. Only when not up.
    void restore(Time now, const FileContents& backup);

    /// From its next start on, it has an empty disk and this id, and waits to be added. Only when
    /// not up.
    void replace(Time now, ServerId server);

    void resume() override;

    [[nodiscard]] ServerId server() const { return server_; }

    [[nodiscard]] const std::string& name() const { return name_; }

    /// Returns a line from Squall to this node. `fields` is the content of the body's braces.
    [[nodiscard]] std::string line_from_squall(std::string_view fields) const;

    /// Queues a line without its newline. As in a real process, it is lost if the buffers are full.
    void offer(std::string line);

    /// Queues a line that is never lost.
    void deliver(std::string line);

    [[nodiscard]] bool has_room() const;

    void deadline_reached() { life_.due = true; }

    [[nodiscard]] bool wants_step() const {
        return (life_.due || !life_.inbox.empty()) && !life_.stepping && !life_.blocked &&
               life_.effects.empty();
    }

    /// The latest line of the inbox asks for a change of members.
    void note_request() { life_.lines_to_request = life_.inbox.size(); }

    /// Whether `members` may not reflect such a request yet.
    [[nodiscard]] bool holds_request() const {
        return life_.lines_to_request > 0 ||
               (life_.steps_on_request && (life_.stepping || !life_.effects.empty()));
    }

    [[nodiscard]] bool in_first_step() const { return life_.steps == 1; }

    [[nodiscard]] bool stepping() const { return life_.stepping; }

    /// The end of the latest step in virtual time.
    [[nodiscard]] Time busy_until() const { return busy_until_; }

    [[nodiscard]] std::size_t waiting_bytes() const { return life_.waiting_bytes; }

    /// Returns the input of a step. Only if it wants one.
    [[nodiscard]] std::string begin_step(Time now);
    /// Takes the effects of that step, at any time before its end. Throws HostFailure if the node
    /// spins.
    void add(Effect&& effect);

    /// Only from now on do its effects and its deadline count.
    void end_step() { life_.stepping = false; }

    /// Returns the next released effect, which is never a disk operation.
    [[nodiscard]] std::optional<Effect> next_effect();

    [[nodiscard]] const std::deque<Effect>& later_effects() const { return life_.effects; }

    /// Queues the independent syncs whose delay has passed. Returns the time for the next call, if
    /// that has changed.
    [[nodiscard]] std::optional<Time> release_syncs(Time now);

    /// Hands the next operations to an idle disk, and returns their end. Throws HostFailure.
    [[nodiscard]] std::optional<Time> begin_write(Time now);
    /// The operations have finished, or the node is doomed.
    void end_write();

    /// Follows a released trace event, and marks the first one after a replacement.
    void follow(checker::TraceBody& event);

    [[nodiscard]] std::optional<raft::Standing> claimed_standing() const override {
        return traces_roles_ ? std::optional(life_.standing) : life_.inferred;
    }

    /// Takes the role that the node's messages imply. Traced roles have precedence.
    void infer_role(std::string_view role, std::uint64_t term);

    [[nodiscard]] raft::Index applied() const override { return life_.applied; }

    [[nodiscard]] const std::optional<MembersReport>& members() const { return life_.members; }

    /// Whether the node reports these members, and its traces show no unsaved configuration.
    [[nodiscard]] bool has_saved(const Places& places) const {
        return life_.members && life_.members->places == places &&
               life_.durable >= life_.configured;
    }

    void set_members(MembersReport report) { life_.members = std::move(report); }

  private:
    /// Consecutive disk operations, up to the first sync.
    using Write = std::vector<DiskOperation>;

    /// An asynchronous sync that operations on other files may overtake. It saves nothing yet.
    struct SlowSync {
        DiskOperation operation;
        Duration delay{};
        std::optional<Time> due{};
    };

    /// The state that a kill destroys.
    struct Life {
        std::unique_ptr<HostedFiles> files;
        std::string start_line;  ///< Until the first step.
        std::deque<std::string> inbox;
        std::size_t batch_max = SIZE_MAX;
        std::size_t lines_to_request = 0;  ///< Of the inbox, up to the latest noted request.
        bool steps_on_request = false;     ///< The latest step took such a line.
        std::size_t waiting_bytes = 0;     ///< Of the inbox and the queued writes.
        bool due = false;
        bool stepping = false;
        std::uint64_t steps = 0;
        Time wake = Time::max();
        Time stepped_at{};          ///< On its own clock.
        std::uint32_t overdue = 0;  ///< Consecutive steps whose `wake` had already passed.
        std::deque<Effect> effects;
        std::deque<Write> writes;
        std::vector<SlowSync> slow_syncs;  ///< At most one for each file.
        Time sync_alarm{};
        bool writing = false;  ///< The first of `writes` is on the disk.
        bool blocked = false;  ///< Until the last of `writes` has finished.
        std::string write_error;
        raft::Standing standing;
        std::optional<raft::Standing> inferred;
        std::uint64_t applied = 0;
        std::uint64_t durable = 0;     ///< The last index on its disk.
        std::uint64_t configured = 0;  ///< The index of its configuration.
        std::optional<MembersReport> members;
    };

    [[nodiscard]] Time own_deadline() const override {
        return life_.due || life_.stepping ? Time::max() : life_.wake;
    }

    void forget() override;
    void open_files();
    void queue(Write write);
    [[nodiscard]] Duration draw_sync_delay();

    const Plan& plan_;
    bool traces_roles_;
    bool reorders_syncs_;
    std::uint64_t syncs_ = 0;
    history::Stream stream_;
    Duration step_max_;
    ServerId server_;
    std::string name_;
    bool emptied_ = false;   ///< No `init` was traced since the disk was replaced.
    bool replaced_ = false;  ///< Then it joins, even with the id of a founder.
    bool used_disk_ = false;
    bool unsynced_truncation_ = false;
    std::optional<JournaledFiles> journaled_;  ///< With `ordered_journal`, in place of Life::files.
    std::uint64_t steps_ = 0;
    Time busy_until_{};
    Life life_;
};

}  // namespace squall::harness::lockstep
