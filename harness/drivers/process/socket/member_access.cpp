#include "harness/drivers/process/socket/member_access.hpp"

#include "harness/run/node_flags.hpp"

namespace squall::harness::process {

std::vector<std::string> member_arguments(
    const Plan& plan,
    const systems::SocketSystem& system,
    const MembersBook& book,
    NodeId node,
    systems::NodeLaunch launch,
    const std::function<std::string(NodeId)>& client_address) {
    const NodeIdentity& identity = book.identity(node);
    launch.node = identity.server;
    launch.listen_client = client_address(node);
    // Released versions keep the first address that they learn and advertise their listener, so
    // a joiner is given the founders' addresses too. Otherwise it could bypass the proxy.
    for (const NodeId founder : founders_of(plan)) {
        launch.peers[founder] = book.first_address(founder);
    }
    launch.peers.erase(node);
    launch.peers[identity.server] = book.address(node);
    for (NodeId other = 1; identity.joins && other <= plan.nodes; ++other) {
        if (other != node) {
            launch.join.push_back(client_address(other));
        }
    }
    return with_process_flags(system.arguments(with_flags(plan, identity.flags), launch),
                              identity.flags);
}

OperatorConnections::~OperatorConnections() {
    for (const auto& [node, connection] : connections_) {
        connection->close();
    }
}

void OperatorConnections::send(NodeId node, const MembersRequest& request) {
    auto& connection = connections_[node];
    if (!connection) {
        connection = access_.dial(node,
                                  {.received = [](const systems::FromNode&) {},
                                   .closed = [this, node](bool) { connections_.erase(node); }});
    }
    connection->send(system_.members_request(next_request_++, request));
}

}  // namespace squall::harness::process
