#include "checker/catalogue.hpp"

#include <algorithm>
#include <array>

namespace squall::checker {

namespace {

using enum CheckKind;
using enum Severity;
using enum history::Ability;

// clang-format off
constexpr std::array check_entries{
    CheckEntry{.name = "no-crash", .kind = safety,
        .meaning = "No node exits unexpectedly, whether through an assertion, a signal or a "
                   "failure to start.",
        .severity = crash, .live = true},
    CheckEntry{.name = "state-machine", .kind = safety,
        .meaning = "A state machine is deterministic, throws nothing, is not changed by queries, "
                   "and behaves the same after it was restored from its snapshot.",
        .severity = lost_write, .needs = {state_machine}, .condition = "squall::testing"},
    CheckEntry{.name = "durable-hard-state", .kind = safety, .one_way = true,
        .meaning = "A node that restarts must still know its term and its vote. Otherwise, it can "
                   "vote twice in one term.",
        .severity = two_leaders, .needs = {traces}, .live = true,
        .trace_types = {"init", "hard_state"},
        .headline = "{} forgot its term or its vote"},
    CheckEntry{.name = "stray-machines", .kind = safety, .one_way = true,
        .meaning = "A replaced machine never leads, and a node with the log of another cluster "
                   "never follows.",
        .severity = lost_write, .needs = {own_raft}, .condition = "--faults operator",
        .headline = "an old or foreign machine beside {} took part in the cluster, or crashed"},
    CheckEntry{.name = "member-roles", .kind = safety, .one_way = true,
        .meaning = "A node becomes a voter, a learner or no member only if the operator has asked "
                   "for it.",
        .severity = two_leaders, .needs = {members},
        .condition = "--faults member; for a service, check_roles",
        .headline = "the role of {} changed without a request"},
    CheckEntry{.name = "durable-acknowledgement", .kind = safety, .one_way = true,
        .meaning = "A node that has granted a vote or acknowledged entries still has them on its "
                   "disk after a restart.",
        .severity = lost_write, .needs = {messages}, .live = true,
        .condition = "a restart",
        .headline = "the disk of {} contradicts what it had acknowledged"},
    CheckEntry{.name = "vote-once", .kind = safety, .one_way = true,
        .meaning = "A node votes at most once in a term.",
        .severity = two_leaders, .needs = {traces}, .live = true,
        .trace_types = {"init", "hard_state"},
        .headline = "{} voted twice in one term"},
    CheckEntry{.name = "election-safety", .kind = safety, .one_way = true,
        .meaning = "A term has at most one leader.",
        .severity = two_leaders, .needs = {traces}, .live = true, .trace_types = {"role"},
        .headline = "one term had two leaders"},
    CheckEntry{.name = "leader-append-only", .kind = safety, .one_way = true,
        .meaning = "A leader never overwrites or deletes entries of its log.",
        .severity = lost_write, .needs = {traces}, .trace_types = {"role", "append"},
        .headline = "leader {} replaced entries of its own log"},
    CheckEntry{.name = "truncate-on-conflict", .kind = safety, .one_way = true,
        .meaning = "A follower deletes entries of its log only where a leader's entries conflict "
                   "with them.",
        .severity = lost_write, .needs = {traces}, .trace_types = {"append"},
        .headline = "{} deleted entries that its leader had not contradicted"},
    CheckEntry{.name = "log-matching", .kind = safety, .one_way = true,
        .meaning = "If two logs contain an entry with the same index and term, they are identical "
                   "up to that entry.",
        .severity = lost_write, .needs = {traces}, .trace_types = {"append"},
        .headline = "two logs differ below an entry that both have"},
    CheckEntry{.name = "membership", .kind = safety,
        .meaning = "Nodes use the latest configuration in their logs, and a quorum of the old "
                   "members always overlaps a quorum of the new ones.",
        .severity = two_leaders, .needs = {traces},
        .trace_types = {"configuration", "append", "commit"},
        .headline = "a node broke the rules of membership changes"},
    CheckEntry{.name = "leader-completeness", .kind = safety, .one_way = true,
        .meaning = "A leader has every entry that was committed in an earlier term.",
        .severity = lost_write, .needs = {traces}, .trace_types = {"role", "append", "commit"},
        .headline = "{} led without an entry that was committed in an earlier term"},
    CheckEntry{.name = "commit-certificate", .kind = safety,
        .meaning = "A leader may commit entries only when a majority has them on disk, and only "
                   "together with an entry of its own term.",
        .severity = lost_write, .needs = {traces},
        .trace_types = {"init", "append", "commit", "durable"},
        .headline = "a commit broke Raft's commit rules"},
    CheckEntry{.name = "applied-hash", .kind = safety, .one_way = true,
        .meaning = "All nodes apply the same entry at each index, and have the same state "
                   "afterwards.",
        .severity = lost_write, .needs = {traces}, .trace_types = {"apply"},
        .headline = "applied entries or states differ at one index"},
    CheckEntry{.name = "exactly-once", .kind = safety, .one_way = true,
        .meaning = "A request that a client retries takes effect only once.",
        .severity = lost_write, .needs = {traces}, .condition = "traced session effects",
        .headline = "a request took effect twice, or only on some nodes"},
    CheckEntry{.name = "monotone-commit-and-applied", .kind = safety, .one_way = true,
        .meaning = "The commit index and the applied index never decrease.",
        .severity = lost_write, .needs = {traces}, .trace_types = {"apply"},
        .headline = "{} decreased its commit index or applied index"},
    CheckEntry{.name = "one-leader-per-term", .kind = safety, .one_way = true,
        .meaning = "A term has at most one leader.",
        .severity = two_leaders, .live = true, .workloads = {"election"},
        .headline = "clients observed two leaders in one term"},
    CheckEntry{.name = "linearizable", .kind = safety,
        .meaning = "Every operation must appear to take effect at one moment between its "
                   "invocation and its response. For example, a read must see every write that "
                   "was acknowledged before the read began, or a later one.",
        .severity = lost_write, .live = true,
        .condition = "a workload that has a model, or key-value"},
    CheckEntry{.name = "transactions", .kind = safety,
        .meaning = "Every transaction must appear to take effect at one moment between its "
                   "invocation and its response, with all of its reads and writes.",
        .severity = lost_write, .workloads = {"list-append", "rw-register", "multi-register"}},
    CheckEntry{.name = "consistency", .kind = safety,
        .meaning = "Reads and writes of registers satisfy the chosen consistency model.",
        .severity = lost_write, .condition = "--consistency-models"},
    CheckEntry{.name = "bank", .kind = safety,
        .meaning = "Transfers between accounts never change the total balance that a read "
                   "returns.",
        .severity = lost_write, .workloads = {"bank"},
        .headline = "a read returned balances that the transfers cannot explain"},
    CheckEntry{.name = "unique-ids", .kind = safety, .one_way = true,
        .meaning = "No id is given to two clients.",
        .severity = lost_write, .workloads = {"unique-ids"},
        .headline = "an id that must be unique was given out twice"},
    CheckEntry{.name = "mutual-exclusion", .kind = safety, .one_way = true,
        .meaning = "No two clients hold one lock at the same time.",
        .severity = two_leaders, .workloads = {"lock"},
        .headline = "two clients held one lock at the same time"},
    CheckEntry{.name = "fencing", .kind = safety, .one_way = true,
        .meaning = "Each acquisition of a lock gets a greater fencing token than all earlier "
                   "ones, so the guarded resource can reject a client that has lost the lock "
                   "without noticing.",
        .severity = two_leaders, .workloads = {"lock", "fenced-lock"},
        .headline = "a fencing token did not grow, or a former holder released another client's "
                    "lock"},
    CheckEntry{.name = "watch", .kind = safety,
        .meaning = "Clients that watch a key see every change of it once, in order and without "
                   "gaps.",
        .severity = stale_read, .workloads = {"watch", "key-value"},
        .headline = "a watch contradicts the writes or another watch"},
    CheckEntry{.name = "claimed-order", .kind = safety,
        .meaning = "Responses report the log position of their operation. These positions must be "
                   "consistent with a single log and with the real-time order of operations.",
        .severity = lost_write, .needs = {positions},
        .condition = "a workload that has a model, or key-value"},
    CheckEntry{.name = "durability", .kind = safety,
        .meaning = "Every acknowledged write to a write-once key, set or list appears exactly "
                   "once in all later reads, and nothing else does.",
        .severity = lost_write, .condition = "real processes or --write-once-rate",
        .headline = "a read returned a value that no client had written"},
    CheckEntry{.name = "replicas", .kind = safety, .one_way = true,
        .meaning = "After all faults are healed, the replicas agree and hold every acknowledged "
                   "write.",
        .severity = lost_write, .condition = "real processes or --write-once-rate",
        .headline = "the replicas differ after healing"},
    CheckEntry{.name = "term-growth", .kind = service, .one_way = true,
        .meaning = "An isolated node must not keep increasing its term. Pre-vote prevents this.",
        .severity = slow, .needs = {traces}, .trace_types = {"role", "hard_state"},
        .condition = "pre-votes",
        .headline = "{} kept increasing its term without any other node taking part"},
    CheckEntry{.name = "convergence", .kind = service, .one_way = true,
        .meaning = "When all faults are healed, every node serves or redirects, catches up and is a "
                   "member, and a failover succeeds.",
        .severity = no_progress,
        .headline = "the cluster did not converge within the bound after healing"},
    CheckEntry{.name = "progress", .kind = service,
        .meaning = "When all faults are healed, the cluster soon serves writes and reads again.",
        .severity = no_progress,
        .headline = "the cluster did not recover within the bound after healing"},
    // Squall knows the timing of exactly those systems whose snapshots it configures.
    CheckEntry{.name = "availability", .kind = service,
        .meaning = "While a majority is up and connected, clients are served, except for the time "
                   "that elections take.",
        .severity = no_progress, .needs = {snapshots},
        .headline = "reads or writes stalled beyond the bound, although a majority was up and "
                    "connected"},
    CheckEntry{.name = "catch-up", .kind = service, .one_way = true,
        .meaning = "A node that returns over slow links becomes a voter while the clients keep "
                   "writing.",
        .severity = no_progress, .needs = {members, delays}, .condition = "--faults catch-up",
        .headline = "{} did not catch up under load"},
    CheckEntry{.name = "stable-leader", .kind = service, .one_way = true,
        .meaning = "Large messages on narrow links cause no elections, if the links lose nothing "
                   "and have the bandwidth that the system asks for.",
        .severity = slow, .needs = {own_raft}, .condition = "--faults bandwidth",
        .headline = "the leader changed repeatedly, although the links were only narrow"},
    CheckEntry{.name = "ok-fraction", .kind = service, .one_way = true,
        .meaning = "The share of successful operations is at least what --availability requires.",
        .severity = no_progress, .needs = {command}, .condition = "--availability",
        .headline = "fewer operations succeeded than --availability requires"},
    CheckEntry{.name = "protocol", .kind = safety,
        .meaning = "The messages of the program are well-formed, and its responses match the "
                   "requests.",
        .severity = crash, .needs = {command}, .live = true,
        .headline = "{} sent a message that the protocol does not allow"},
    CheckEntry{.name = "answers", .kind = safety, .one_way = true,
        .meaning = "A node responds to each request once, on the connection that carried the "
                   "request.",
        .severity = lost_write, .needs = {own_raft}, .live = true,
        .headline = "{} sent a response that matches no open request"},
    CheckEntry{.name = "unanswered", .kind = service, .one_way = true,
        .meaning = "When all faults are healed, every request gets a response.",
        .severity = no_progress, .needs = {simulation},
        .condition = "the feature responses, for a host",
        .headline = "{} left a request unanswered after healing"},
    CheckEntry{.name = "bounded-resources", .kind = safety,
        .meaning = "The data that a node keeps in memory does not grow far beyond the limits that "
                   "the node declares.",
        .severity = slow, .needs = {traces}, .condition = "traced bounds",
        .headline = "{} reported a size far beyond its declared limit"},
    // These follow the checks of their consequences, which keep naming the failures that have some.
    CheckEntry{.name = "vote-rules", .kind = safety,
        .meaning = "A node votes durably, only for an up-to-date candidate, and not while it "
                   "hears a leader. A candidate leads only with the votes of a quorum.",
        .rule = true, .severity = two_leaders, .needs = {messages}, .live = true,
        .condition = "several nodes",
        .headline = "{} voted, campaigned or led against the rules of elections"},
    CheckEntry{.name = "log-rules", .kind = safety,
        .meaning = "A node acknowledges only durable entries and commits only what a leader "
                   "committed. Its configuration and its snapshots agree with the log.",
        .rule = true, .severity = lost_write, .needs = {messages}, .live = true,
        .condition = "several nodes",
        .headline = "the state or a message of {} contradicts the log"},
    CheckEntry{.name = "read-rules", .kind = safety,
        .meaning = "A read reflects every committed entry, and a quorum or a lease confirms the "
                   "leader that serves it.",
        .rule = true, .severity = stale_read, .needs = {messages}, .live = true,
        .condition = "declared quorum reads",
        .headline = "{} served a read that could have been stale"},
    CheckEntry{.name = "participation", .kind = service,
        .meaning = "A node responds to candidates, campaigns only after a pre-vote, and steps "
                   "down neither too early nor too late.",
        .rule = true, .severity = slow, .needs = {messages}, .live = true,
        .condition = "declared pre-votes or check-quorum",
        .headline = "{} broke a rule that keeps the cluster available"},
    CheckEntry{.name = "step-rules", .kind = safety,
        .meaning = "A node responds to each message as the protocol requires, and keeps its "
                   "timeouts, size limits and client sessions.",
        .rule = true, .severity = slow, .needs = {simulation, own_raft},
        .condition = "extra_checks in the plan",
        .headline = "{} took a step that endangers safety or liveness"},
    CheckEntry{.name = "storage-rules", .kind = safety,
        .meaning = "Storage stops at a failed system call, recovers from a crash at any point, "
                   "detects damage and deletes obsolete files.",
        .rule = true, .severity = lost_write, .needs = {simulation, own_raft},
        .condition = "extra_checks in the plan",
        .headline = "the storage of {} mishandles a crash, an error or its files"},
    CheckEntry{.name = "input-rules", .kind = safety,
        .meaning = "A node rejects damaged frames and messages that no correct node sends.",
        .rule = true, .severity = crash, .needs = {simulation, own_raft},
        .condition = "extra_checks in the plan",
        .headline = "{} did not reject invalid input"},
    CheckEntry{.name = "features", .kind = service,
        .meaning = "After all faults are healed, forwarding, transfers, settings, limits and the "
                   "other features work as documented.",
        .rule = true, .severity = no_progress, .needs = {simulation, own_raft},
        .condition = "extra_checks in the plan",
        .headline = "a feature did not work in a healthy cluster"},
    CheckEntry{.name = "node-log", .kind = safety,
        .meaning = "No node logs a line that matches a failure pattern of the service definition.",
        .severity = crash, .needs = {definition}, .condition = "log.failure"},
    CheckEntry{.name = "user-checker", .kind = safety,
        .meaning = "The checker command of the service definition accepts the run.",
        .severity = lost_write, .needs = {definition}, .condition = "[checker]"},
    CheckEntry{.name = "links", .kind = coverage,
        .meaning = "Link faults must take effect, unless the nodes need no messages to each "
                   "other.",
        .needs = {stdio}, .condition = "nodes that need no links"},
    CheckEntry{.name = "kills", .kind = coverage,
        .meaning = "The default faults kill nodes only if the program writes to its data "
                   "directory.",
        .needs = {stdio}, .condition = "empty data directories"},
    CheckEntry{.name = "local-reads", .kind = coverage,
        .meaning = "A leader that serves reads without a round of messages needs leases.",
        .needs = {messages, program}, .condition = "leaders that read locally"},
    CheckEntry{.name = "commit-count", .kind = coverage,
        .meaning = "A commit field that exceeds the last index of idle leaders must be a count.",
        .needs = {messages, program}, .condition = "a commit field that counts"},
    CheckEntry{.name = "message-mapping", .kind = coverage,
        .meaning = "A given mapping fits the program's messages.",
        .needs = {messages, program}, .condition = "a mapping that does not fit"},
    CheckEntry{.name = "capabilities", .kind = coverage,
        .meaning = "The machine allows the mechanisms that the planned faults need.",
        .needs = {processes}, .condition = "a refused mechanism"},
    CheckEntry{.name = "history", .kind = coverage,
        .meaning = "The history is possible: no client has more than one open operation.",
        .condition = "a malformed history"},
    CheckEntry{.name = "determinism", .kind = coverage, .one_way = true,
        .meaning = "A host of the simulator gives the same output for the same input in a new "
                   "process, so that its runs can be repeated.",
        .needs = {simulation, program}},
    CheckEntry{.name = "coverage", .kind = coverage,
        .meaning = "A verdict means something only if the faults took effect and enough "
                   "operations succeeded."},
};
// clang-format on

}  // namespace

std::span<const CheckEntry> catalogue() {
    return check_entries;
}

const CheckEntry* find_check(std::string_view name) {
    const auto* found = std::ranges::find(check_entries, name, &CheckEntry::name);
    return found == check_entries.end() ? nullptr : found;
}

std::size_t distance_from_cause(std::string_view name) {
    return static_cast<std::size_t>(std::ranges::find(check_entries, name, &CheckEntry::name) -
                                    check_entries.begin());
}

bool is_of_service(std::string_view name) {
    const CheckEntry* entry = find_check(name);
    return entry != nullptr && entry->kind == service;
}

}  // namespace squall::checker
