#include "harness/drivers/sim/virtual_node.hpp"

#include <algorithm>
#include <exception>
#include <iterator>
#include <utility>

#include "harness/drivers/sim/between.hpp"
#include "harness/drivers/sim/streamed_store.hpp"
#include "harness/run/mistakes.hpp"
#include "harness/support/failure.hpp"
#include "raft/storage/disk_id.hpp"
#include "raft/storage/snapshot_file.hpp"

namespace squall::harness::sim {

using std::chrono::microseconds;

namespace {

/// How long a batch keeps a node busy. What arrives meanwhile makes the next batch.
constexpr Duration service_min = microseconds(5);
constexpr Duration service_max = microseconds(50);

/// What a node's random bits are used for; each counts its own ordinals.
enum Draw : std::uint64_t { service, resume, core_seed, draws };

raft::zoo::Bugs bugs_of(const Plan& plan) {
    raft::zoo::Bugs bugs;
    if (plan.bug.empty()) {
        return bugs;
    }
    if (!raft::zoo::Bugs::compiled_in) {
        throw UsageError("bug '" + plan.bug + "': this build has none; build with SQUALL_ZOO=ON");
    }
    const std::optional<raft::zoo::Bug> bug = raft::zoo::find(plan.bug);
    if (!bug) {
        throw UsageError("bug '" + plan.bug + "' is not known; `squall list` names them");
    }
    bugs.enable(*bug);
    return bugs;
}

void put_file(raft::storage::Disk& disk, const std::string& name, std::string_view contents) {
    const std::unique_ptr<raft::storage::File> file = disk.open(name, true);
    file->write(0, contents);
    file->sync_data();
    disk.sync_directory();
}

}  // namespace

VirtualNode::VirtualNode(const Plan& plan, NodeId id, bool assertions_off, Application* application)
    : VirtualMachine(plan.seed, id),
      application_(application),
      stream_(plan.seed, "node"),
      snapshot_stream_(plan.seed, "snapshots"),
      snapshot_time_(plan.snapshot_time) {
    raft::zoo::Bugs bugs = bugs_of(plan);
    if (assertions_off) {
        bugs.switch_assertions_off();
    }
    raft::CoreConfig& core = server_config_.core;
    core.id = id;
    core.voters = founders_of(plan);
    configure(plan);
    core.bugs = bugs;
    core.whole_envelopes = true;
    if (plan.streamed_snapshots && application == nullptr) {
        core.open_snapshot_sink = [](raft::LogId, const raft::Membership&) {
            return std::make_unique<MemorySink>();
        };
    }
    core.disk = next_disk();
    core.raises_level = needs_newest_level(plan);
    if (core.raises_level && !needs_members(plan)) {
        // Transactions are served from the start, even if somebody never comes up.
        core.begins_at = raft::newest_level;
    }
    server_config_.snapshots_aside = true;
    // squall::testing compares the replicas itself, and explains a difference.
    server_config_.compares_states = application == nullptr;
    storage_config_.node = id;
    storage_config_.cluster = 1;
    storage_config_.salt_seed = history::Stream(plan.seed, "salt").bits(id, 0);
    storage_config_.bugs = bugs;
}

void VirtualNode::configure(const Plan& plan, bool ignores_settings) {
    raft::CoreConfig& core = server_config_.core;
    core.ignores_settings = ignores_settings;
    core.heartbeat_interval = plan.timing.heartbeat;
    core.election_timeout_min = plan.timing.election_min;
    core.election_timeout_max = plan.timing.election_max;
    core.compaction_margin = plan.compaction_margin();
    const NodeLimits limits = plan.limits.value_or(NodeLimits{});
    core.max_inflight_messages = limits.max_inflight;
    core.max_append_bytes = limits.max_append_bytes;
    core.snapshot_chunk_bytes = limits.snapshot_chunk_bytes;
    core.max_uncommitted_bytes = limits.max_uncommitted_bytes;
    server_config_.max_sessions = limits.max_sessions;
    server_config_.session_guard = limits.session_guard;
    server_config_.max_waiting = limits.max_waiting;
    server_config_.snapshot_interval = plan.snapshot_interval;
    storage_config_.segment_bytes = limits.segment_bytes;
}

std::optional<VirtualNode::Refusal> VirtualNode::start(Time now) {
    ++incarnation_;
    disk_.begin(now);
    raft::server::ServerConfig config = server_config_;
    config.core.seed = stream_.bits(id_ * draws + Draw::core_seed, incarnation_);
    try {
        storage_ = std::make_unique<raft::storage::Storage>(disk_, storage_config_);
        if (config.core.raises_level) {
            // A deleted id must not come back by chance.
            const raft::DiskId drawn = undamaged_ ? next_disk() : config.core.disk;
            server_config_.core.disk = config.core.disk = raft::storage::identify(disk_, drawn);
            config.core.disks = raft::storage::disk_ids(disk_);
            config.core.new_disk_seed = config.core.seed | 1U;
        }
        raft::Recovered recovered = storage_->take_recovered();
        found_ = FoundOnDisk::of(recovered);
        if (config.core.open_snapshot_sink) {
            const auto make = [this] {
                return std::make_unique<StreamedStore>(raft::server::make_key_value_store(bugs()));
            };
            server_.emplace(config, make, std::move(recovered), read_clock(now));
        } else if (application_ == nullptr) {
            server_.emplace(raft::server::Server(config, std::move(recovered), read_clock(now)));
        } else {
            const auto make = [this] { return application_->make_state_machine(id_); };
            server_.emplace(config, make, std::move(recovered), read_clock(now));
        }
    } catch (const raft::storage::DiskError& error) {
        crash(disk_.idle_at(), VirtualDisk::Crash::process);
        return Refusal{error.what(), true};
    } catch (const std::exception& error) {
        crash(disk_.idle_at(), VirtualDisk::Crash::process);
        return Refusal{error.what(), false};
    }
    up_ = true;
    undamaged_.reset();
    busy_until_ = disk_.idle_at();
    return std::nullopt;
}

/// Never the same twice in a cluster.
raft::DiskId VirtualNode::next_disk() {
    return (history::Stream(storage_config_.salt_seed, "disk").bits(id_, ++disks_) << 1U) | 1U;
}

void VirtualNode::replace_disk(Time now) {
    disk_.replace(now);
    server_config_.core.disk = next_disk();
    emptied_ = true;
}

void VirtualNode::copy_files(raft::storage::MemoryDisk& to) {
    for (const std::string& name : disk_.list()) {
        put_file(to, name, disk_.files().contents(name));
    }
}

void VirtualNode::restore_files(Time now, raft::storage::MemoryDisk& from) {
    disk_.replace(now);
    for (const std::string& name : from.list()) {
        put_file(disk_.files(), name, from.contents(name));
    }
    disk_.files().mark();
    emptied_ = restored_ = true;
}

void VirtualNode::damage(std::uint32_t choice) {
    raft::storage::MemoryDisk& files = disk_.files();
    std::map<std::string, std::uint64_t> used;
    for (const std::string& name : files.list()) {
        used[name] = files.contents(name).find_last_not_of('\0') + 1;
    }
    const FileDamage chosen = choose_damage(used, choice);
    const auto& [name, contents] = undamaged_.emplace(chosen.name, files.contents(chosen.name));
    files.remove(name);
    files.sync_directory();
    if (chosen.kept_bytes) {
        put_file(files, name, std::string_view(contents).substr(0, *chosen.kept_bytes));
    }
}

bool VirtualNode::undo_damage() {
    const auto file = std::exchange(undamaged_, std::nullopt);
    if (file) {
        put_file(disk_.files(), file->first, file->second);
        disk_.files().mark();
    }
    return file.has_value();
}

void VirtualNode::join_as(raft::NodeId server) {
    server_config_.core.id = server;
    storage_config_.node = server;
    server_config_.core.voters.clear();
    server_config_.core.replaced = true;
}

void VirtualNode::forget() {
    writing_.clear();
    queued_writes_.clear();
    inbox_.clear();
    batch_max_ = no_limit;
    server_.reset();

    storage_.reset();
    write_error_.clear();
    snapshot_state_ = SnapshotState::waiting;
    snapshot_due_.reset();
}

void VirtualNode::resume() {
    VirtualMachine::resume();
    // Timers and sockets are ready at once: how much has been read from them when the process first
    // looks at its clock is chance.
    const std::uint64_t bits = stream_.bits(id_ * draws + Draw::resume, steps_);
    if ((bits & 1U) == 0) {
        batch_max_ = (bits >> 1U) % (inbox_.size() + 1);
    }
}

raft::server::Output& VirtualNode::step(Time now) {
    batch_.clear();
    if (inbox_.size() <= batch_max_) {
        batch_.swap(inbox_);
    } else {
        const auto end = inbox_.begin() + static_cast<std::ptrdiff_t>(batch_max_);
        batch_.assign(std::move_iterator(inbox_.begin()), std::move_iterator(end));
        inbox_.erase(inbox_.begin(), end);
    }
    batch_max_ = no_limit;
    server_->step(read_clock(now), batch_, output_, std::exchange(reply_room_, no_limit));
    // The rules hold for the messages that a node accepts. They model requests for another disk.
    for (const std::size_t dropped : output_.dropped_inputs) {
        const raft::Envelope& envelope =
            std::get<raft::server::PeerInput>(batch_[dropped]).envelope;
        if (envelope.disk == 0 || has_disk(envelope.disk) ||
            raft::is_from_follower(envelope.message)) {
            batch_[dropped] = raft::server::TickInput{};
        }
    }
    asked_ = output_.persist.size();
    for (raft::Persist& persist : output_.persist) {
        queued_writes_.push_back(std::move(persist));
    }
    if (std::exchange(emptied_, false)) {
        // A founder that was wiped cannot know it, but the trace checker must.
        std::get<raft::InitTrace>(output_.trace.front()).replaced = true;
    }
    if (output_.snapshot && snapshot_time_ == Duration::zero()) {
        inbox_.emplace_back(raft::server::SnapshotInput{make_snapshot(*output_.snapshot)});
    } else if (output_.snapshot) {
        snapshot_ = make_snapshot(*output_.snapshot);
        snapshot_due_ = now + between(snapshot_stream_.bits(id_, steps_), {}, snapshot_time_);
    }
    const std::uint64_t bits = stream_.bits(id_ * draws + Draw::service, ++steps_);
    busy_until_ = now + between(bits, service_min, service_max);
    return output_;
}

std::optional<Time> VirtualNode::begin_write(Time now,
                                             StorageRules* rules,
                                             const ObservedNode* observed) {
    if (!can_write()) {
        return std::nullopt;
    }
    disk_.begin(now);
    try {
        if (snapshot_state_ == SnapshotState::encoded) {
            snapshot_state_ = SnapshotState::storing;
            raft::storage::store_snapshot(disk_, snapshot_);
        } else {
            writing_.swap(queued_writes_);
            const bool checked = rules != nullptr && observed != nullptr && !disk_.rotten();
            if (checked) {
                rules->before_write(disk_, storage_config_, writing_, *observed);
            }
            storage_->write(writing_);
            if (checked) {
                rules->after_write(disk_, writing_, *observed);
            }
        }
    } catch (const raft::storage::DiskError& error) {
        write_error_ = error.what();
    }
    return disk_.idle_at();
}

void VirtualNode::end_write() {
    if (writing_.empty() && snapshot_state_ != SnapshotState::storing) {
        return;  // It was the recovery that was stuck.
    }
    if (!write_error_.empty()) {
        doom_ = std::exchange(write_error_, {});
        return;
    }
    if (snapshot_state_ == SnapshotState::storing) {
        snapshot_state_ = SnapshotState::waiting;
        inbox_.emplace_back(raft::server::SnapshotInput{std::exchange(snapshot_, {}), true});
        return;
    }
    // Not through `offer`: what the log thread tells the Raft thread has room of its own.
    inbox_.emplace_back(raft::server::PersistedInput{writing_.back().id});
    writing_.clear();
}

std::optional<Time> VirtualNode::set_disk_rule(Time now, const nemesis::DiskRule& rule) {
    const std::optional<Time> end = VirtualMachine::set_disk_rule(now, rule);
    if (end && busy_until_ == Time::max()) {
        busy_until_ = *end;  // It was stuck in its recovery.
    }
    return end;
}

}  // namespace squall::harness::sim
