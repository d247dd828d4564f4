// One node of the simulated cluster: a raft::server::Server and its Storage over a virtual disk,
// with what the operating system does to a process: it is killed, started, stopped and continued,
// and its log thread writes one group at a time. A disk that reports an error ends it.
//
// It is passive: it knows no event queue, no network and no clients. Whoever drives it calls `step`
// when there is input, and asks it afterwards what must happen next.
//
// A kill loses what was not yet handed to the disk; a loss of power also what was not synced.
#pragma once

#include <algorithm>
#include <cstdint>
#include <limits>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "harness/drivers/sim/application.hpp"
#include "harness/drivers/sim/extra/storage_rules.hpp"
#include "harness/drivers/sim/observed_cluster.hpp"
#include "harness/drivers/sim/virtual_machine.hpp"
#include "harness/run/plan/plan.hpp"
#include "history/random.hpp"
#include "raft/server/server.hpp"
#include "raft/storage/storage.hpp"

namespace squall::harness::sim {

class VirtualNode final : public VirtualMachine {
  public:
    /// Throws UsageError when this build does not know the plan's bug.
    VirtualNode(const Plan& plan,
                NodeId id,
                bool assertions_off = false,
                Application* application = nullptr);

    // ---- the process

    struct Refusal {
        std::string problem;
        bool disk_error = false;  ///< A call failed: another start may succeed.
    };

    /// Takes the timeouts and limits for the next start from the plan.
    void configure(const Plan& plan, bool ignores_settings = false);

    /// Only when not up. Why the node refuses to start; nothing when it runs.
    [[nodiscard]] std::optional<Refusal> start(Time now);

    /// Its disk is empty from now on. Only when not up.
    void replace_disk(Time now);

    /// From its next start on it has this id and waits to be added. Only with an empty disk.
    void join_as(raft::NodeId server);

    /// These three only when not up. `choice` is for `choose_damage`.
    void copy_files(raft::storage::MemoryDisk& to);
    /// Replaces the node's files. The trace then says that its earlier promises are void.
    void restore_files(Time now, raft::storage::MemoryDisk& from);
    void damage(std::uint32_t choice);
    /// Puts the damaged file back, unless the node has started without it. Returns whether it did.
    [[nodiscard]] bool undo_damage();

    [[nodiscard]] const raft::server::ServerConfig& server_config() const { return server_config_; }

    [[nodiscard]] const raft::storage::StorageConfig& storage_config() const {
        return storage_config_;
    }

    [[nodiscard]] const raft::zoo::Bugs& bugs() const { return server_config_.core.bugs; }

    /// Goes on with what has piled up, not necessarily all of it at once. Only when paused.
    void resume() override;

    /// What the Raft calls it: another one since its disk was replaced.
    [[nodiscard]] raft::NodeId server() const { return server_config_.core.id; }

    /// The newest, if the node has moved. Only when up.
    [[nodiscard]] raft::DiskId disk_id() const { return server_->disks().back(); }

    /// Only when up.
    [[nodiscard]] bool has_disk(raft::DiskId disk) const {
        return std::ranges::count(server_->disks(), disk) > 0;
    }

    /// Only when up.
    [[nodiscard]] raft::Status status() const { return server_->status(); }

    [[nodiscard]] raft::Index applied() const override { return status().applied; }

    [[nodiscard]] std::optional<raft::Standing> claimed_standing() const override {
        return server_->standing();
    }

    /// Only when up, as the next one.
    [[nodiscard]] const raft::Membership& members() const { return server_->members(); }

    [[nodiscard]] const std::vector<raft::Progress>& progress() const {
        return server_->progress();
    }

    [[nodiscard]] bool members_settled() const { return server_->members_settled(); }

    // ---- input and output

    /// Puts an input of that kind before the node; only when up. False: there is no room (a paused
    /// node whose peers' and clients' buffers are full), the input is lost.
    template <typename Kind, typename... Parts>
    [[nodiscard]] bool offer(Parts&&... parts) {
        if (inbox_.size() >= inbox_max) {
            return false;
        }
        inbox_.emplace_back(std::in_place_type<Kind>, std::forward<Parts>(parts)...);
        return true;
    }

    [[nodiscard]] bool has_input() const { return !inbox_.empty(); }

    /// Returns whether the next input would get a step at once, with no other work in it.
    [[nodiscard]] bool idle(Time now) const {
        return running() && inbox_.empty() && batch_max_ == no_limit && now >= busy_until_ &&
               next_deadline(now) > now;
    }

    /// Until when it is busy with its last batch.
    [[nodiscard]] Time busy_until() const { return busy_until_; }

    /// Handles what is in the inbox, and the timer when it is due; only when running. Right after a
    /// pause some of the inbox may be left. The writes that it asks for are queued.
    /// The result is valid until the next step.
    [[nodiscard]] raft::server::Output& step(Time now);

    /// Limits the values in the responses of the next step, as Replica::step does.
    void set_reply_room(std::size_t bytes) { reply_room_ = bytes; }

    [[nodiscard]] Time own_deadline() const override { return server_->next_deadline(); }

    /// The writes that the last step asked for.
    [[nodiscard]] std::span<const raft::Persist> asked() const {
        return std::span(queued_writes_).last(asked_);
    }

    /// The step that was just taken, at true time `now`. Valid until its writes begin.
    [[nodiscard]] ObservedStep last_step(Time now) const {
        return {.config = server_config_.core,
                .incarnation = incarnation_,
                .now = now + clock_reading().offset,
                .inputs = batch_,
                .writes = asked(),
                .output = output_,
                .standing = server_->standing(),
                .members = members(),
                .found = found_,
                .damaged = disk_.rotten(),
                .disks = server_->disks(),
                .lost_data = restored_ && status().lost_data};
    }

    /// What the last start found.
    [[nodiscard]] const FoundOnDisk& found() const { return found_; }

    // ---- the disk

    /// Whether `begin_write` has something to do.
    [[nodiscard]] bool can_write() const {
        return (!queued_writes_.empty() || snapshot_state_ == SnapshotState::encoded) &&
               writing_.empty() && snapshot_state_ != SnapshotState::storing && doom_.empty();
    }

    /// Returns when the snapshot that the last step began will be encoded, if it began one.
    [[nodiscard]] std::optional<Time> take_snapshot_due() {
        return std::exchange(snapshot_due_, std::nullopt);
    }

    /// That time has come: the next write stores the snapshot's file.
    void snapshot_encoded() { snapshot_state_ = SnapshotState::encoded; }

    /// Hands the queued writes to the disk if it is idle: when that ends (the end of time while the
    /// disk is stuck), or nothing to do. Only when running. If `rules` is not null, it sees
    /// the write, as one of `observed`.
    [[nodiscard]] std::optional<Time> begin_write(Time now,
                                                  StorageRules* rules = nullptr,
                                                  const ObservedNode* observed = nullptr);

    /// The write that was begun has ended: it is durable, or the node is doomed. A paused node
    /// learns it when it goes on.
    void end_write();

    [[nodiscard]] std::optional<Time> set_disk_rule(Time now,
                                                    const nemesis::DiskRule& rule) override;

  private:
    static constexpr std::size_t no_limit = std::numeric_limits<std::size_t>::max();
    /// What the buffers between a paused node and the others hold.
    static constexpr std::size_t inbox_max = 20'000;

    Application* application_;
    raft::server::ServerConfig server_config_;
    raft::storage::StorageConfig storage_config_;
    history::Stream stream_;

    std::uint64_t disks_ = 0;  ///< That it has had.
    std::unique_ptr<raft::storage::Storage> storage_;
    std::optional<raft::replica::Replica> server_;

    std::vector<raft::server::Input> inbox_;
    std::vector<raft::server::Input> batch_;  ///< What the last step took out of it.
    std::size_t batch_max_ = no_limit;        ///< Of the next step.
    raft::server::Output output_;             ///< Of the last one.
    std::size_t reply_room_ = no_limit;
    Time busy_until_{};
    std::uint64_t steps_ = 0;

    void forget() override;
    [[nodiscard]] raft::DiskId next_disk();

    FoundOnDisk found_;
    std::vector<raft::Persist> queued_writes_;
    std::size_t asked_ = 0;
    std::vector<raft::Persist> writing_;
    std::string write_error_;  ///< That the write under way will end with.

    enum class SnapshotState : std::uint8_t { waiting, encoded, storing };

    history::Stream snapshot_stream_;
    Duration snapshot_time_;
    raft::Snapshot snapshot_;
    SnapshotState snapshot_state_ = SnapshotState::waiting;
    std::optional<Time> snapshot_due_;
    std::optional<std::pair<std::string, std::string>> undamaged_;  ///< Name and contents.
    bool emptied_ = false;   ///< The disk was replaced since the last step.
    bool restored_ = false;  ///< `restore_files` was called.
};

}  // namespace squall::harness::sim
