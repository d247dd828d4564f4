#include "harness/process/link/members_operator.hpp"

#include <utility>

namespace squall::harness::process {

MembersOperator::MembersOperator(boost::asio::io_context& io,
                                 const Plan& plan,
                                 const systems::SocketSystem& system,
                                 std::map<NodeId, Endpoint> nodes,
                                 MembersBook::AddressOf address_of,
                                 Events events)
    : io_(io),
      system_(system),
      nodes_(std::move(nodes)),
      events_(std::move(events)),
      book_(plan, nemesis::ReplacementId::same, std::move(address_of)) {
    for (NodeId node = 1; node <= plan.nodes; ++node) {
        if (book_.identity(node).joins) {
            informed_.insert(node);  // It will never campaign in a configuration without disks.
            gone_.insert(node);
        }
    }
}

MembersOperator::~MembersOperator() {
    for (const auto& [node, connection] : connections_) {
        connection->close();
    }
}

void MembersOperator::heal(FaultId id) {
    book_.heal(id);
    bring_back();
}

void MembersOperator::bring_back() {
    for (auto node = gone_.begin(); node != gone_.end();) {
        if (book_.wanted_place(*node) == Place::nobody) {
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
    if (observed.members->knows_disks) {
        informed_.insert(observed.node);
    }
    if (observed.role == "leader") {
        const LeaderView leader{observed.node,
                                observed.term,
                                observed.members->settled,
                                observed.members->places,
                                observed.members->details,
                                informed_.size() == nodes_.size()};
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
    if (!news.replaced.empty()) {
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
        send(leader.node, system_.members_request(next_request_++, wanted));
    }
}

void MembersOperator::send(NodeId node, const std::string& bytes) {
    auto& connection = connections_[node];
    if (!connection) {
        // Nobody waits for the answers: what the leader says next shows what became of it.
        connection = open_connection(io_,
                                     system_,
                                     node,
                                     nodes_.at(node),
                                     {.received = [](const systems::FromNode&) {},
                                      .closed = [this, node](bool) { connections_.erase(node); }});
    }
    connection->send(bytes);
}

}  // namespace squall::harness::process
