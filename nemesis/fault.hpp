// What can be done to a cluster, as values. A small closed set of primitives; everything richer (a
// ring of partitions, a crash loop, a subset restart) is a composition of them over time. Nothing
// here acts.
#pragma once

#include <array>
#include <compare>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "history/event.hpp"
#include "nemesis/jitter.hpp"

namespace squall::nemesis {

using history::Duration;
using history::NodeId;
using history::Time;

/// Joins the injection and the healing of one fault. Unique in a plan, from 1.
using FaultId = std::uint64_t;

/// One direction between two nodes.
struct Link {
    NodeId from = 0;
    NodeId to = 0;
    friend auto operator<=>(const Link&, const Link&) = default;
};

/// What happens to one message, or to the messages of one type, while all others pass. The
/// packets of a service have no types, so it does not apply to them.
struct MessageRule {
    enum class Effect : std::uint8_t { none, hold, drop, duplicate };
    Effect effect = Effect::none;
    std::string type{};  ///< Empty: the type of the next message on the link.
    bool once = false;   ///< Only the first matching message is affected.
    Duration delay{};    ///< Of a held message, or of a copy.

    friend auto operator<=>(const MessageRule&, const MessageRule&) = default;
};

/// What happens to whole messages on a link. Probabilities in [0, 1].
struct LinkRule {
    bool cut = false;   ///< Everything that arrives is dropped, and so is what was still queued.
    Duration delay{};   ///< Added to every message...
    Duration jitter{};  ///< ...plus something in [0, jitter); order is kept.
    JitterLaw law = JitterLaw::uniform;  ///< Of what `jitter` bounds.
    double drop = 0;                     ///< Lost.
    double duplicate = 0;  ///< Delivered twice, the copy right after or later by up to `jitter`.
    double reorder = 0;  ///< Overtaken: held back by up to `delay + jitter` (at least 10 ms) while
                         ///< others pass.
    MessageRule message{};
    std::uint32_t kbit_per_s = 0;  ///< The bandwidth. 0: unlimited.
    /// With a bandwidth, a message is dropped if it would wait longer than this for earlier ones.
    Duration queue{};

    friend bool operator==(const LinkRule&, const LinkRule&) = default;
};

/// Both rules at once: cuts win, delays add up, the heavier tail wins, probabilities combine as
/// independent. Of two message rules, only the greater applies. The lower bandwidth applies with
/// its queue.
[[nodiscard]] LinkRule combine(const LinkRule& a, const LinkRule& b);

struct LinkFault {
    std::map<Link, LinkRule> rules;
    friend bool operator==(const LinkFault&, const LinkFault&) = default;
};

/// SIGKILL now; started again when healed (and no other kill holds the node down).
struct KillFault {
    std::vector<NodeId> nodes;
    friend bool operator==(const KillFault&, const KillFault&) = default;
};

/// SIGSTOP now, SIGCONT when healed.
struct PauseFault {
    std::vector<NodeId> nodes;
    friend bool operator==(const PauseFault&, const PauseFault&) = default;
};

/// How the clocks of a node run. Monotonic time never goes backwards, whatever the rules.
struct ClockRule {
    double rate = 1;           ///< Seconds on the node's clocks per true second; 0: they stand.
    Duration realtime_jump{};  ///< CLOCK_REALTIME jumps by this, either way, and back at the end.
    friend bool operator==(const ClockRule&, const ClockRule&) = default;
};

/// Both rules at once: rates multiply, jumps add up.
[[nodiscard]] ClockRule combine(const ClockRule& a, const ClockRule& b);

struct ClockFault {
    std::map<NodeId, ClockRule> rules;
    friend bool operator==(const ClockFault&, const ClockFault&) = default;
};

/// How the disk of a node behaves. Probabilities in [0, 1], of each call.
struct DiskRule {
    Duration sync_delay{};   ///< Every fsync takes this much longer.
    bool stuck = false;      ///< No fsync ends before the fault does.
    double sync_error = 0;   ///< fsync reports EIO, and what it was to write is never written.
    double write_error = 0;  ///< A write or a change of the directory reports EIO.
    bool full = false;       ///< Nothing that needs room succeeds (ENOSPC).
    friend bool operator==(const DiskRule&, const DiskRule&) = default;
};

/// Both rules at once: delays add up, probabilities combine as independent.
[[nodiscard]] DiskRule combine(const DiskRule& a, const DiskRule& b);

struct DiskFault {
    std::map<NodeId, DiskRule> rules;
    friend bool operator==(const DiskFault&, const DiskFault&) = default;
};

/// The machine loses its power now, and what was not synced is lost, torn or reordered; started
/// again when healed (and nothing else holds the node down).
struct PowerFault {
    std::vector<NodeId> nodes;
    std::uint32_t bit_flips = 0;    ///< In each node's files meanwhile, however well synced.
    std::uint32_t truncations = 0;  ///< Files cut short on each node. Real processes only.

    /// Damage selects among files instead of bytes. Real processes only.
    bool any_file = false;

    /// Whether synced data is damaged too.
    [[nodiscard]] bool corrupts() const { return bit_flips > 0 || truncations > 0; }

    friend bool operator==(const PowerFault&, const PowerFault&) = default;
};

/// What becomes of a member of the cluster.
enum class MemberWay : std::uint8_t {
    leader,  ///< It is a voter as before, and the leader hands over to it.
    voter,   ///< It is a voter as before; the fault's Procedure has the changes.
    /// It loses its disk and restarts with its old command line. Healing replaces it.
    wiped,
    learner,  ///< It receives the log and does not vote.
    removed,  ///< It is no member any more, but runs on with what it knows.
    /// At time 0: it is not among the founders and joins when healed. Later: as removed.
    joining,
    replaced  ///< As removed; then its disk is emptied.
};

/// The name of the enumerator, for files.
[[nodiscard]] std::string_view to_string(MemberWay way);
[[nodiscard]] std::optional<MemberWay> find_member_way(std::string_view name);

/// The id of a replaced node. `usual` is a new one in the simulator and the same on real processes.
enum class ReplacementId : std::uint8_t { usual, same, fresh };

/// A careless action of an operator; harness/run/mistakes.hpp carries it out.
enum class Mistake : std::uint8_t {
    none,
    old_machine,  ///< A directory that the node had before a replacement starts beside it.
    foreign,      ///< The directory of another cluster starts beside it, and may be added.
    damage,       ///< It restarts with one file truncated or deleted.
    request,      ///< An arbitrary administrative request, which stands until healed.
    original,     ///< It moves with a copy of its directory, and the original starts again.
    backup,       ///< Its directory is copied, and later replaced by the copy.
    clone,        ///< A copy of its directory starts beside it at another address.
    join          ///< It is emptied, added as a learner, and then started with --join.
};

/// In files and as shapes, in the order of the enumerators.
inline constexpr std::array<std::string_view, 9> mistake_names{
    "none", "old-machine", "foreign", "damage", "request", "original", "backup", "clone", "join"};

/// A flag of raft-node with another value than the plan's.
struct FlagChange {
    std::string name;           ///< One of `flag_names`.
    std::uint32_t percent = 0;  ///< Of the plan's value. The result is at least a usable minimum.
    friend bool operator==(const FlagChange&, const FlagChange&) = default;
};

/// "timeouts" stands for the heartbeat interval and both election timeouts.
inline constexpr std::array<std::string_view, 14> flag_names{"timeouts",
                                                             "snapshot-interval",
                                                             "compaction-margin",
                                                             "segment-bytes",
                                                             "max-inflight",
                                                             "max-append-bytes",
                                                             "snapshot-chunk-bytes",
                                                             "max-uncommitted-bytes",
                                                             "max-sessions",
                                                             "max-waiting",
                                                             "max-clients",
                                                             "stop-grace-ms",
                                                             "stall-timeout-ms",
                                                             "seed"};

/// The steps that an operator adds to a change of members. Defaults mean no step.
struct Procedure {
    ReplacementId id = ReplacementId::usual;
    bool new_address = false;    ///< A voter moves with its data; a replacement starts there.
    std::uint32_t priority = 0;  ///< Remains after healing.
    bool absent_joiner = false;  ///< Adds a member that never starts. Remains after healing.
    // Replicated settings, until healed.
    std::uint32_t timing_percent = 0;  ///< Of the plan's heartbeat and election timeouts.
    std::uint32_t clock_drift_permille = 0;
    std::uint32_t max_append_bytes = 0;
    std::uint32_t max_uncommitted_bytes = 0;
    Mistake mistake = Mistake::none;
    std::uint32_t choice = 0;  ///< Random bits for the details of the mistake.
    /// The nodes restart with these flags one after another, and again without them when healed.
    std::vector<FlagChange> flags{};
    /// A replicated setting, of the shortest election timeout. Plans without leases ignore it.
    std::uint32_t lease_percent = 0;

    /// Returns whether the timeouts are so short or long that the cluster need not make progress.
    [[nodiscard]] bool unworkable() const {
        return timing_percent != 0 && (timing_percent < 50 || timing_percent > 200);
    }

    friend bool operator==(const Procedure&, const Procedure&) = default;
};

/// Nodes change their place in the cluster now, and become voters again when healed. Somebody who
/// operates the cluster asks its leader for that until it is so.
struct MemberFault {
    std::vector<NodeId> nodes;
    MemberWay way = MemberWay::removed;
    Procedure procedure{};
    friend bool operator==(const MemberFault&, const MemberFault&) = default;
};

/// The program that a node runs after a restart.
enum class NodeVersion : std::uint8_t { unchanged, current, previous };

/// A setting that may change whenever a node starts. Nodes begin with the first value.
struct ChangeableSetting {
    std::string name;
    std::vector<std::string> values;  ///< At least two. Those of a host are JSON text.
};

struct SettingChange {
    std::string name;
    std::string value;
    friend bool operator==(const SettingChange&, const SettingChange&) = default;
};

/// The latest value of each setting that faults have changed on one node.
using ChangedSettings = std::map<std::string, std::string>;

/// Whether the data directory of a stopped node is copied, replaced by that copy, or emptied.
enum class BackupStep : std::uint8_t { none, take, restore, wipe };

/// A graceful stop now, or a kill in the simulator; started again when healed. The changes of
/// version and settings are permanent.
struct RestartFault {
    std::vector<NodeId> nodes;
    NodeVersion version = NodeVersion::unchanged;
    std::vector<SettingChange> settings{};
    BackupStep backup = BackupStep::none;  ///< Any other step has exactly one node.
    friend bool operator==(const RestartFault&, const RestartFault&) = default;
};

/// Runs the `inject` hook of a service's [fault.NAME] for each node, and its `heal` hook when
/// healed.
struct HookFault {
    std::vector<NodeId> nodes;
    std::string name;
    friend bool operator==(const HookFault&, const HookFault&) = default;
};

enum class NodePart : std::uint8_t { threads, storage, apply };

/// In files, shapes and messages, in the order of the enumerators.
inline constexpr std::array<std::string_view, 3> node_part_names{"threads", "storage", "apply"};

/// One part of hosted nodes is held up until healed, while the rest keeps running.
struct StallFault {
    std::vector<NodeId> nodes;
    NodePart part = NodePart::threads;
    std::uint32_t seed = 0;
    /// A thread sleeps at one scheduling point in `one_in`, for up to `max_ms`.
    std::uint32_t one_in = 60;
    std::uint32_t max_ms = 800;
    friend bool operator==(const StallFault&, const StallFault&) = default;
};

/// An operator calls one of the actions that a host declares.
struct CallFault {
    std::vector<NodeId> nodes;
    std::string name;
    std::uint32_t seed = 0;
    Duration period{};  ///< The call is repeated until healed. 0: it is made once.
    friend bool operator==(const CallFault&, const CallFault&) = default;
};

using Action = std::variant<LinkFault,
                            KillFault,
                            PauseFault,
                            ClockFault,
                            DiskFault,
                            PowerFault,
                            MemberFault,
                            RestartFault,
                            HookFault,
                            StallFault,
                            CallFault>;

/// A fault with everything decided: what a cluster is asked to inject.
struct Fault {
    std::string name;    ///< Its class.
    std::string detail;  ///< In words: "cut {n1 n2} | {n3 n4 n5}".
    std::vector<NodeId> targets;
    Action action;
    bool triggered = false;  ///< An event chose the moment, so a power loss waits for no write.
};

/// What a node does to fire a trigger: it sends a message to a peer, or calls its disk.
/// `start` is any disk call of the next process that starts.
enum class TriggerEvent : std::uint8_t { message, write, fsync, rename, start };

/// The target of a triggered fault: the node that had the event, the receiver of its message, both,
/// or the nodes that the entry would hit without a trigger. Only `planned` uses its `action`.
enum class TriggerTarget : std::uint8_t { source, receiver, both, planned };

/// In files, in the order of the enumerators.
inline constexpr std::array<std::string_view, 5> trigger_event_names{
    "message", "write", "fsync", "rename", "start"};
inline constexpr std::array<std::string_view, 4> trigger_target_names{
    "source", "receiver", "both", "planned"};

/// The event that a fault waits for, from its planned time on. Entries with equal times and
/// conditions follow the same event.
struct Trigger {
    TriggerEvent event = TriggerEvent::message;
    /// A message's type or kind (nemesis/armed_triggers.hpp), or a part of a file's name. Empty:
    /// any.
    std::string kind{};
    NodeId node = 0;  ///< Only this node's events match. 0: those of all nodes.
    /// An event matches only if its node had none of the same kind for this long.
    Duration quiet{};
    std::uint32_t skip = 0;  ///< The number of matching events that pass first.
    Duration within{};       ///< The fault is skipped if no event comes in this time.
    Duration delay{};        ///< From the event to the injection.
    TriggerTarget target = TriggerTarget::source;
    Duration waited{};  ///< Realised: from the planned time to the injection.
    friend bool operator==(const Trigger&, const Trigger&) = default;
};

/// An event that fired the trigger of fault `id`.
struct Triggered {
    FaultId id = 0;
    NodeId node = 0;
    NodeId receiver = 0;        ///< 0 for disk events.
    std::string kind{};         ///< The message's kind, or the file's name.
    std::uint32_t skipped = 0;  ///< The messages of this kind that the trigger let pass.
};

/// An entry of a plan's schedule: when, and what kind. The class resolves it to a Fault when its
/// time comes, since "the leader" is known only then; a realised plan carries the action itself.
struct PlannedFault {
    FaultId id = 0;
    std::string name;   ///< Fault class.
    std::string shape;  ///< Meaning per class: "one", "majority", "ring", "leader", "delay"...
    Time at{};          ///< Since the start of the main phase.
    Duration duration{};
    std::uint64_t draw = 0;        ///< Random bits for the choice among targets.
    std::vector<NodeId> nodes;     ///< Explicit targets; empty = resolve by shape and draw.
    std::optional<Action> action;  ///< Realised: inject exactly this.
    std::string detail;            ///< Realised: in words.
    /// Goes on with the injection that the entry of its class before it belongs to: hits the same
    /// nodes, and that entry ends the moment this one begins.
    bool continues = false;
    std::optional<Trigger> when{};
};

/// What is known of the cluster when a fault is resolved.
struct ClusterView {
    std::vector<NodeId> nodes;  ///< All, ascending.
    NodeId leader = 0;          ///< 0: unknown.
    std::vector<NodeId> down;   ///< Ascending.
    std::vector<ChangeableSetting> settings{};
    std::map<NodeId, ChangedSettings> changed{};
    NodeId backed_up = 0;  ///< The node whose backup may be restored, or 0.
};

}  // namespace squall::nemesis
