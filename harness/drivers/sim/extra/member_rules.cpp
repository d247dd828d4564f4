#include "harness/drivers/sim/extra/member_rules.hpp"

#include <algorithm>
#include <iterator>

#include <fmt/format.h>

#include "harness/run/server_ids.hpp"

namespace squall::harness::sim {

namespace {

[[nodiscard]] bool is_elector(const raft::Membership& members, raft::NodeId server) {
    return std::ranges::count(members.voters, server) +
               std::ranges::count(members.outgoing, server) >
           0;
}

[[nodiscard]] bool is_member(const raft::Membership& members, raft::NodeId server) {
    return is_elector(members, server) || std::ranges::count(members.learners, server) +
                                                  std::ranges::count(members.joining, server) >
                                              0;
}

/// Requires a configuration entry above the node's base.
[[nodiscard]] raft::Membership previous_members(const ObservedStep& step,
                                                const ObservedNode& node,
                                                const ObservedCluster& cluster) {
    if (node.configurations.size() > 1) {
        return *std::next(node.configurations.rbegin())->second;
    }
    const raft::Membership* committed = cluster.committed_members(node.base);
    return committed == nullptr ? raft::Membership(step.config.voters) : *committed;
}

/// The configuration may name a former server with the node's id.
[[nodiscard]] bool may_be_mistaken(const ObservedStep& step, bool newcomer) {
    const auto disk = step.members.disks.find(step.config.id);
    return disk == step.members.disks.end() ? newcomer : !step.has_disk(disk->second);
}

[[nodiscard]] bool may_campaign(const ObservedStep& step,
                                const ObservedNode& node,
                                const ObservedCluster& cluster) {
    const raft::NodeId self = step.config.id;
    // §4.2.2: a removed server may be needed until its removal is committed.
    const bool leaving = !node.configurations.empty() &&
                         node.configurations.rbegin()->first > node.commit &&
                         is_elector(previous_members(step, node, cluster), self);
    return is_elector(step.members, self) || leaving;
}

/// The node is a leader that has just appended a configuration.
void judge_configuration(const ObservedStep& step,
                         const ObservedNode& node,
                         const ObservedCluster& cluster,
                         Findings& findings) {
    const raft::Membership& members = step.members;
    const auto judge_strangers = [&](const auto& map) {
        constexpr std::ptrdiff_t changes_max = 16;
        for (const auto& entry : map) {
            const auto latest = node.configurations.rbegin();
            const auto changes = std::distance(
                latest, std::find_if(latest, node.configurations.rend(), [&](const auto& each) {
                    return is_member(*each.second, entry.first);
                }));
            if (changes >= changes_max) {
                findings.violation(
                    node, "former-members", "accumulated the data of former members");
            } else if (changes > 0) {
                findings.deviation(
                    "a configuration keeps the address, disk or priority of a former member");
            }
        }
    };
    judge_strangers(members.addresses);
    judge_strangers(members.disks);
    judge_strangers(members.priorities);
    if (members.level == raft::first_level) {
        findings.violation(node,
                           "configuration-version",
                           "appended a configuration without raising the cluster version");
    }
    if (node.configurations.size() < 2) {
        return;
    }
    const auto& [index, before] = *std::next(node.configurations.rbegin());
    for (const raft::NodeId voter : members.voters) {
        const ObservedNode* promoted = is_elector(before, voter) ? &node : cluster.find(voter);
        // §4.2.1 leaves the threshold open. Commits may stall until the new voter has the rest.
        constexpr raft::Index lag_max = 256;
        const raft::Index last = promoted == nullptr ? 0 : promoted->last.index;
        if (last == 0 && index > lag_max) {
            findings.violation(node,
                               "promotion-lag",
                               "promoted a server that had none of a long log",
                               fmt::format("n{} lacked {} entries", node_of(voter), index));
        } else if (last < index) {
            findings.deviation("a leader promotes a server before it has fully caught up");
        }
    }
}

}  // namespace

void MemberRules::observe(const ObservedStep& step,
                          const ObservedNode& node,
                          const ObservedCluster& cluster,
                          bool timer,
                          Findings& findings) {
    const bool was_newcomer = node.started || newcomers_.contains(step.config.id);
    const bool newcomer = is_newcomer(step, node);
    if (newcomer || (node.started && node.last.index == 0 && step.incarnation > 1)) {
        ever_new_.insert(step.config.id);
    }
    const auto disk = step.members.disks.find(step.config.id);
    const bool recorded = disk != step.members.disks.end() && step.has_disk(disk->second);
    for (const raft::Persist& write : step.writes) {
        if (was_newcomer && newcomer && write.hard_state &&
            write.hard_state->voted_for == raft::no_node) {
            findings.violation(
                node,
                "newcomer-mark",
                "stored a term without the mark of a server that is still catching up");
        } else if (write.hard_state && write.hard_state->voted_for == raft::joining_mark &&
                   recorded && !node.reconfigured && is_elector(step.members, step.config.id)) {
            findings.deviation("a voter stores the mark of a server that is still catching up");
        }
    }
    // Within one write, the hard state becomes durable before the entries.
    if (const raft::Persist* write = step.writes.empty() ? nullptr : step.writes.data();
        write != nullptr && was_newcomer && !node.started && step.inputs.size() == 1 &&
        write->hard_state && write->hard_state->voted_for == raft::no_node &&
        !write->append.empty()) {
        findings.violation(
            node,
            "newcomer-mark",
            "cleared the mark of a server that is catching up before its entries were durable");
    }
    const bool named =
        recorded || (!step.config.voters.empty() && !ever_new_.contains(step.config.id));
    if (!timer && named && !step.lost_data && !step.inputs.empty() &&
        !may_be_mistaken(step, newcomer) && may_campaign(step, node, cluster)) {
        findings.violation(node,
                           "election-timer",
                           "has no election timer, although it may be needed as a candidate");
    }
    if (node.role_changed && node.standing.role == raft::Role::pre_candidate &&
        !node.reconfigured) {
        if (may_be_mistaken(step, newcomer)) {
            findings.violation(
                node,
                "candidate-identity",
                "campaigned in a configuration that may mean a former server with its id");
        } else if (!may_campaign(step, node, cluster)) {
            // A pre-vote changes no state, and "membership" covers elections.
            findings.deviation("a node requests pre-votes without being a voter");
        }
    }
    if (node.reconfigured && !node.role_changed && !node.configurations.empty() &&
        node.standing.role == raft::Role::leader) {
        judge_configuration(step, node, cluster, findings);
    }
}

bool MemberRules::is_newcomer(const ObservedStep& step, const ObservedNode& node) {
    const raft::NodeId self = step.config.id;
    if (node.started) {
        const bool empty = step.found.hard_state == raft::HardState{} && step.found.last() == 0;
        newcomers_.erase(self);
        if (step.found.hard_state.voted_for == raft::joining_mark ||
            (empty && step.config.voters.empty())) {
            newcomers_.insert(self);
        }
    }
    for (const raft::replica::Input& input : step.inputs) {
        const auto* peer = std::get_if<raft::replica::PeerInput>(&input);
        if (peer != nullptr && peer->envelope.cluster != 0 && peer->envelope.disk == 0) {
            ever_new_.insert(self);  // It is being added, whatever its command line says.
        }
        if (peer == nullptr || !is_leader_request(peer->envelope.message)) {
            continue;
        }
        const auto* append = std::get_if<raft::AppendRequest>(&peer->envelope.message);
        if (!is_from_leader(step, peer->envelope)) {
            // A founder learns from this that it has lost its data.
            if (node.last.index == 0 && step.config.voters.size() != 1) {
                newcomers_.insert(self);
            }
        } else if (append != nullptr &&
                   (step.inputs.size() > 1 ||
                    (node.last.term >= append->term && node.last.index >= append->commit))) {
            newcomers_.erase(self);
        }
    }
    return newcomers_.contains(self);
}

}  // namespace squall::harness::sim
