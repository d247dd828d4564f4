#include "harness/drivers/process/link/members_operator.hpp"

#include <utility>

namespace squall::harness::process {

MembersOperator::MembersOperator(const Plan& plan,
                                 MembersBook::AddressOf address_of,
                                 Send send,
                                 Events events)
    : nodes_(plan.nodes),
      send_(std::move(send)),
      events_(std::move(events)),
      book_(plan, nemesis::ReplacementId::same, std::move(address_of)) {
    for (NodeId node = 1; node <= plan.nodes; ++node) {
        if (book_.identity(node).joins) {
            informed_.insert(node);  // It will never campaign in a configuration without disks.
            gone_.insert(node);
        }
    }
}

void MembersOperator::heal(FaultId id) {
    book_.heal(id);
    for (const NodeId node : book_.take_restarts()) {
        if (!gone_.contains(node)) {
            events_.restart(node, false);
        }
    }
    bring_back();
}

void MembersOperator::bring_back() {
    for (auto node = gone_.begin(); node != gone_.end();) {
        if (book_.wanted_place(*node) == Place::nobody || book_.awaits_addition(*node)) {
            ++node;
            continue;
        }
        const NodeId back = *node;
        node = gone_.erase(node);
        events_.back(back);
    }
}

void MembersOperator::see(const Observed& observed) {
    if (!observed.members) {
        return;
    }
    if (!gone_.contains(observed.node)) {
        book_.mistakes().see_node(
            observed.node, observed.members->affiliation, observed.members->details.addresses);
    }
    book_.see_commit(observed.node, observed.members->commit);
    if (observed.members->knows_disks) {
        informed_.insert(observed.node);
    }
    if (observed.role == "leader") {
        const LeaderView leader{observed.node,
                                observed.term,
                                observed.members->settled,
                                observed.members->places,
                                observed.members->details,
                                informed_.size() == nodes_};
        settle(leader);
        ask(leader);
    }
}

void MembersOperator::settle(const LeaderView& leader) {
    const MembersBook::News news = book_.see(leader);
    for (const NodeId node : news.replaced) {
        gone_.insert(node);
        events_.gone(node);
    }
    if (!news.replaced.empty() || !news.added.empty()) {
        bring_back();
    }
    for (const NodeId node : news.wiped) {
        events_.restart(node, true);
    }
    for (const NodeId node : news.moved) {
        events_.restart(node, false);
    }
    for (const FaultEnded& ended : news.ended) {
        events_.ended(ended);
    }
}

void MembersOperator::ask(const LeaderView& leader) {
    const MembersRequest wanted = book_.next_request(leader);
    if (!wanted.empty()) {
        send_(leader.node, wanted);
    }
}

}  // namespace squall::harness::process
