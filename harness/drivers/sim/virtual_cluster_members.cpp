// The simulated cluster: somebody who operates it sees to it that its members are those that faults
// want. As in life, a node that only believes that it leads may be asked, too.
#include <algorithm>
#include <utility>

#include "harness/drivers/sim/virtual_cluster.hpp"
#include "harness/run/members.hpp"
#include "harness/run/server_ids.hpp"
#include "raft/membership.hpp"

namespace squall::harness::sim {

namespace {

bool has_all_disks(const VirtualNode& node) {
    const raft::Membership& members = node.members();
    return !members.voters.empty() && node.status().members_committed &&
           std::ranges::all_of(members.voters, [&members](raft::NodeId voter) {
               return members.disks.contains(voter);
           });
}

raft::MemberChange::To to_of(Place place) {
    switch (place) {
        case Place::voter:
            return raft::MemberChange::To::voter;
        case Place::learner:
            return raft::MemberChange::To::learner;
        case Place::nobody:
            return raft::MemberChange::To::nobody;
    }
    return raft::MemberChange::To::voter;
}

}  // namespace

/// Those that say so, the one of the latest term last.
std::vector<VirtualCluster::Member*> VirtualCluster::leaders() {
    std::vector<Member*> found;
    for (Member& each : members_) {
        if (each.node.running() && each.node.status().role == raft::Role::leader) {
            found.push_back(&each);
        }
    }
    std::ranges::sort(found, {}, [](const Member* leader) { return leader->node.status().term; });
    return found;
}

void VirtualCluster::on(MembersWatched&&) {
    events_.push(now_ + watch_interval, MembersWatched{});
    watch_machines();
    for (const NodeId node : members_book_.take_restarts()) {
        kill(member(node));
        restart(member(node));
    }
    for (Member& each : members_) {
        ask_for_addresses(each);
    }
    const std::vector<Member*> found = leaders();
    if (found.empty() || probing_) {
        return;
    }
    for (Member& each : members_) {
        each.knows_disks = each.knows_disks || (each.node.up() && has_all_disks(each.node));
    }
    settle_members(*found.back());
    Member& asked = *found[members_stream_.below(found.size(), 0, ++members_watched_)];
    for (Member& each : members_) {
        ask_to_join(each, asked);
    }
    ask_for_members(asked);
    for (Member& each : members_) {
        send_late_response(each, asked);
    }
}

LeaderView VirtualCluster::view_of(const Member& leader) const {
    const raft::Membership& members = leader.node.members();
    const raft::Status status = leader.node.status();
    MemberDetails details{status.members_committed,
                          members.joining,
                          members.leaving,
                          members.addresses,
                          members.priorities,
                          {},
                          members.moving};
    for (const auto& [setting, value] : members.settings) {
        details.settings[static_cast<std::uint8_t>(setting)] = value;
    }
    return {leader.node.id(),
            status.term,
            leader.node.members_settled(),
            places_of(members.voters, members.joining, members.leaving, members.learners),
            std::move(details),
            std::ranges::all_of(members_, [this](const Member& each) {
                return each.knows_disks || members_book_.identity(each.node.id()).joins;
            })};
}

std::map<raft::NodeId, std::string> VirtualCluster::founder_addresses() const {
    std::map<raft::NodeId, std::string> addresses;
    for (const NodeId founder : founders_) {
        addresses[founder] = members_book_.first_address(founder);
    }
    return addresses;
}

/// A founder is given the first addresses of all founders. A joiner has to ask.
void VirtualCluster::start_network(Member& member) {
    const NodeId id = member.node.id();
    const bool joins = members_book_.identity(id).joins;
    const auto given = joins ? std::map<raft::NodeId, std::string>{} : founder_addresses();
    peers_.start(member.node.server(), members_book_.address(id), given, member.node.bugs());
    member.admitted = !joins;
}

/// As raft-node with the client addresses of all others in `--join`.
void VirtualCluster::ask_for_addresses(Member& member) {
    const NodeId id = member.node.id();
    if (!members_book_.identity(id).joins || !member.node.running() ||
        (member.admitted && !peers_.lacks_addresses(member.node.server()))) {
        return;
    }
    const VirtualNode& asked = members_[++member.addresses_asked % members_.size()].node;
    if (asked.running()) {
        peers_.ask(member.node.server(), asked.server());
    }
}

void VirtualCluster::ask_to_join(Member& member, Member& leader) {
    const NodeId id = member.node.id();
    if (member.admitted || !member.node.running() || !leader.node.running() ||
        !members_book_.asks_to_join(id)) {
        return;
    }
    auto change =
        raft::join_request(member.node.server(), members_book_.address(id), member.node.members());
    member.admitted = !change || members_book_.identity(id).wiped;
    if (change && leader.node.members().level >= raft::determinism_level) {
        change->to = raft::MemberChange::To::member;
    }
    if (change && leader.node.offer<raft::server::MembersInput>(
                      raft::server::MembersInput{operators_token, {std::move(*change)}, {}})) {
        run_node(leader);
    }
}

void VirtualCluster::keep_response(const raft::Envelope& envelope) {
    const raft::Message& message = envelope.message;
    if (std::holds_alternative<raft::AppendReply>(message) ||
        std::holds_alternative<raft::HeartbeatReply>(message) ||
        std::holds_alternative<raft::SnapshotReply>(message) ||
        std::holds_alternative<raft::VoteReply>(message)) {
        member(node_of(envelope.from)).responses.insert_or_assign(message.index(), envelope);
    }
}

/// The network may repeat a message at any time. The worst time for one of a replaced server is
/// just after its id was added again.
void VirtualCluster::send_late_response(Member& member, const Member& leader) {
    if (member.late_responses.empty() || !leader.node.running() ||
        !std::ranges::binary_search(receivers(leader.node.members()), member.node.server())) {
        return;
    }
    for (raft::Envelope& late : std::exchange(member.late_responses, {})) {
        if (members_stream_.below(2, late.message.index() + 1, members_watched_) == 0) {
            transmit(std::move(late));
        }
    }
}

void VirtualCluster::ask_for_members(Member& leader) {
    if (!leader.node.running()) {
        return;
    }
    const MembersRequest wanted = members_book_.next_request(view_of(leader));
    raft::server::MembersInput request{operators_token, {}, {}};
    if (wanted.leader != 0) {
        request.changes = {{wanted.leader, raft::MemberChange::To::leader}};
    }
    for (const PlaceChange& change : wanted.changes) {
        request.changes.push_back({change.node, to_of(change.to), change.address, change.priority});
    }
    for (const auto& [setting, value] : wanted.settings) {
        request.settings[static_cast<raft::Setting>(setting)] = value;
    }
    if (!wanted.empty() && leader.node.offer<raft::server::MembersInput>(std::move(request))) {
        run_node(leader);
    }
}

void VirtualCluster::empty_disk(Member& member) {
    kill(member);
    if (const auto directory = members_book_.mistakes().take_retired(member.node.id())) {
        member.node.copy_files(directories_[*directory]);
    }
    member.node.replace_disk(now_);
    rules_.forget(member.node.server());
}

void VirtualCluster::write_something() {
    const std::vector<Member*> found = leaders();
    raft::server::Request request;
    request.operation = raft::server::Operation::put;
    request.key = "nobody's";
    if (!found.empty() && found.back()->node.offer<raft::replica::ClientInput>(
                              raft::server::client_input(operators_token, std::move(request)))) {
        run_node(*found.back());
    }
}

void VirtualCluster::settle_members(const Member& leader) {
    if (leader.node.status().term < latest_led_) {
        return;
    }
    const MembersBook::News news = members_book_.see(view_of(leader));
    for (const NodeId node : news.replaced) {
        Member& gone = member(node);
        empty_disk(gone);
        gone.node.join_as(members_book_.identity(node).server);
        gone.late_responses.clear();
        for (auto& [kind, response] : std::exchange(gone.responses, {})) {
            gone.late_responses.push_back(std::move(response));
        }
        if (!members_book_.awaits_addition(node)) {
            restart(gone);
        }
    }
    for (const NodeId node : news.added) {
        restart(member(node));
    }
    for (const NodeId node : news.wiped) {
        empty_disk(member(node));
        restart(member(node));
    }
    for (const NodeId node : news.moved) {
        kill(member(node));
        restart(member(node));
    }
    for (Member& each : members_) {
        update_stray(each);
    }
    for (const FaultEnded& ended : news.ended) {
        inputs_.emplace_back(ended);
    }
}

}  // namespace squall::harness::sim
