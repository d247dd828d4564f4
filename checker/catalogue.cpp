#include "checker/catalogue.hpp"

#include <algorithm>
#include <array>

namespace squall::checker {

namespace {

using enum CheckKind;

constexpr bool one_way = true;
constexpr bool several_ways = false;
constexpr bool a_rule = true;

constexpr std::array check_entries{
    CheckEntry{"no-crash",
               safety,
               several_ways,
               "No node exits unexpectedly, whether through an assertion, a signal or a failure to "
               "start."},
    CheckEntry{"state-machine",
               safety,
               several_ways,
               "A state machine is deterministic, throws nothing, is not changed by queries, and "
               "behaves the same after it was restored from its snapshot."},
    CheckEntry{"durable-hard-state",
               safety,
               one_way,
               "A node that restarts must still know its term and its vote. Otherwise, it can vote "
               "twice in one term."},
    CheckEntry{"stray-machines",
               safety,
               one_way,
               "A replaced machine never leads, and a node with the log of another cluster never "
               "follows."},
    CheckEntry{"durable-acknowledgement",
               safety,
               one_way,
               "A node that has granted a vote or acknowledged entries still has them on its disk "
               "after a restart."},
    CheckEntry{"vote-once", safety, one_way, "A node votes at most once in a term."},
    CheckEntry{"election-safety", safety, one_way, "A term has at most one leader."},
    CheckEntry{"leader-append-only",
               safety,
               one_way,
               "A leader never overwrites or deletes entries of its log."},
    CheckEntry{
        "truncate-on-conflict",
        safety,
        one_way,
        "A follower deletes entries of its log only where a leader's entries conflict with them."},
    CheckEntry{"log-matching",
               safety,
               one_way,
               "If two logs contain an entry with the same index and term, they are identical up "
               "to that entry."},
    CheckEntry{"membership",
               safety,
               several_ways,
               "Nodes use the latest configuration in their logs, and a quorum of the old members "
               "always overlaps a quorum of the new ones."},
    CheckEntry{"leader-completeness",
               safety,
               one_way,
               "A leader has every entry that was committed in an earlier term."},
    CheckEntry{"commit-certificate",
               safety,
               several_ways,
               "A leader may commit entries only when a majority has them on disk, and only "
               "together with an entry of its own term."},
    CheckEntry{"applied-hash",
               safety,
               one_way,
               "All nodes apply the same entry at each index, and have the same state afterwards."},
    CheckEntry{
        "exactly-once", safety, one_way, "A request that a client retries takes effect only once."},
    CheckEntry{"monotone-commit-and-applied",
               safety,
               one_way,
               "The commit index and the applied index never decrease."},
    CheckEntry{"one-leader-per-term", safety, one_way, "A term has at most one leader."},
    CheckEntry{"linearizable",
               safety,
               several_ways,
               "Every operation must appear to take effect at one moment between its invocation "
               "and its response. For example, a read must see every write that was acknowledged "
               "before the read began, or a later one."},
    CheckEntry{"transactions",
               safety,
               several_ways,
               "Every transaction must appear to take effect at one moment between its invocation "
               "and its response, with all of its reads and writes."},
    CheckEntry{"consistency",
               safety,
               several_ways,
               "Reads and writes of registers satisfy the chosen consistency model."},
    CheckEntry{"bank",
               safety,
               several_ways,
               "Transfers between accounts never change the total balance that a read returns."},
    CheckEntry{"unique-ids", safety, one_way, "No id is given to two clients."},
    CheckEntry{
        "mutual-exclusion", safety, one_way, "No two clients hold one lock at the same time."},
    CheckEntry{"fencing",
               safety,
               one_way,
               "Each acquisition of a lock gets a greater fencing token than all earlier ones, so "
               "the guarded resource can reject a client that has lost the lock without noticing."},
    CheckEntry{"watch",
               safety,
               several_ways,
               "Clients that watch a key see every change of it once, in order and without gaps."},
    CheckEntry{"claimed-order",
               safety,
               several_ways,
               "Responses report the log position of their operation. These positions must be "
               "consistent with a single log and with the real-time order of operations."},
    CheckEntry{"durability",
               safety,
               several_ways,
               "Every acknowledged write to a write-once key, set or list appears exactly once in "
               "all later reads, and nothing else does."},
    CheckEntry{
        "replicas",
        safety,
        one_way,
        "After all faults are healed, the replicas agree and hold every acknowledged write."},
    CheckEntry{"term-growth",
               service,
               one_way,
               "An isolated node must not keep increasing its term. Pre-vote prevents this."},
    CheckEntry{"convergence",
               service,
               one_way,
               "When all faults are healed, every node applies all committed entries."},
    CheckEntry{"progress",
               service,
               several_ways,
               "When all faults are healed, the cluster soon serves writes and reads again."},
    CheckEntry{"availability",
               service,
               several_ways,
               "While a majority is up and connected, clients are served, except for the time that "
               "elections take."},
    CheckEntry{
        "catch-up",
        service,
        one_way,
        "A node that returns over slow links becomes a voter while the clients keep writing."},
    CheckEntry{"ok-fraction",
               service,
               one_way,
               "The share of successful operations is at least what --availability requires."},
    CheckEntry{
        "protocol",
        safety,
        several_ways,
        "The messages of the program are well-formed, and its responses match the requests."},
    CheckEntry{"answers",
               safety,
               one_way,
               "A node responds to each request once, on the connection that carried the request."},
    CheckEntry{"unanswered",
               service,
               one_way,
               "When all faults are healed, every request gets a response."},
    CheckEntry{"bounded-resources",
               safety,
               several_ways,
               "The data that a node keeps in memory does not grow far beyond the limits that the "
               "node declares."},
    // These follow the checks of their consequences, which keep naming the failures that have some.
    CheckEntry{"vote-rules",
               safety,
               several_ways,
               "A node votes durably, only for an up-to-date candidate, and not while it hears a "
               "leader. A candidate leads only with the votes of a quorum.",
               a_rule},
    CheckEntry{"log-rules",
               safety,
               several_ways,
               "A node acknowledges only durable entries and commits only what a leader committed. "
               "Its configuration and its snapshots agree with the log.",
               a_rule},
    CheckEntry{"read-rules",
               safety,
               several_ways,
               "A read reflects every committed entry, and a quorum or a lease confirms the leader "
               "that serves it.",
               a_rule},
    CheckEntry{"participation",
               service,
               several_ways,
               "A node responds to candidates, campaigns only after a pre-vote, and steps down "
               "neither too early nor too late.",
               a_rule},
    CheckEntry{"step-rules",
               safety,
               several_ways,
               "A node responds to each message as the protocol requires, and keeps its timeouts, "
               "size limits and client sessions.",
               a_rule},
    CheckEntry{"storage-rules",
               safety,
               several_ways,
               "Storage stops at a failed system call, recovers from a crash at any point, detects "
               "damage and deletes obsolete files.",
               a_rule},
    CheckEntry{"input-rules",
               safety,
               several_ways,
               "A node rejects damaged frames and messages that no correct node sends.",
               a_rule},
    CheckEntry{"features",
               service,
               several_ways,
               "After all faults are healed, forwarding, transfers, settings, limits and the other "
               "features work as documented.",
               a_rule},
    CheckEntry{"node-log",
               safety,
               several_ways,
               "No node logs a line that matches a failure pattern of the service definition."},
    CheckEntry{"user-checker",
               safety,
               several_ways,
               "The checker command of the service definition accepts the run."},
    CheckEntry{"links",
               coverage,
               several_ways,
               "Link faults must take effect, unless the nodes need no messages to each other."},
    CheckEntry{"capabilities",
               coverage,
               several_ways,
               "The machine allows the mechanisms that the planned faults need."},
    CheckEntry{"history",
               coverage,
               several_ways,
               "The history is possible: no client has more than one open operation."},
    CheckEntry{"determinism",
               coverage,
               one_way,
               "A host of the simulator gives the same output for the same input in a new process, "
               "so that its runs can be repeated."},
    CheckEntry{"coverage",
               coverage,
               several_ways,
               "A verdict means something only if the faults took effect and enough operations "
               "succeeded."},
};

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
