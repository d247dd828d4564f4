// The service of node_register behind a mailbox, to test what stands between the two:
//
//     squall run --bin build/release/examples/mailbox_register --nodes 3
#include <cstdio>
#include <exception>
#include <memory>
#include <utility>
#include <variant>

#include "raft/api/examples/registers.hpp"
#include "raft/api/log_store.hpp"
#include "raft/api/maelstrom_members.hpp"
#include "raft/api/maelstrom_transport.hpp"
#include "raft/api/mailbox.hpp"
#include "raft/api/node.hpp"

namespace {

using namespace squall::raft;
using api::MaelstromNode;

void serve(MaelstromNode& clients) {
    replica::ReplicaConfig config;
    config.core = api::core_config(clients.names());
    api::DiskLogStore log(api::data_directory(), config.core.id);
    api::MaelstromTransport transport(clients);
    const auto node = std::make_shared<api::Node>(
        api::NodeParts{config, log, transport, api::examples::make_registers});
    const api::Mailbox mailbox(node);
    api::serve_members(clients, *node);

    while (true) {
        MaelstromNode::Event event = clients.next(std::chrono::hours(1));
        if (const auto* message = std::get_if<MaelstromNode::Message>(&event)) {
            transport.arrived(*message);
        } else if (auto* request = std::get_if<MaelstromNode::Request>(&event)) {
            const auto answer = [&clients, request = *request](const replica::Reply& reply) {
                api::examples::answer(clients, request, reply);
            };
            if (request->kind == MaelstromNode::Kind::leader) {
                const Status status = node->status().core;
                clients.answer_leader(*request, status.leader, status.term);
            } else if (request->kind == MaelstromNode::Kind::read) {
                mailbox.query(request->key, answer);
            } else {
                mailbox.send(api::examples::Registers::command_of(*request), answer);
            }
        } else if (std::holds_alternative<MaelstromNode::Ended>(event)) {
            return;
        }
    }
}

}  // namespace

int main() {
    try {
        MaelstromNode clients;
        serve(clients);
    } catch (const std::exception& error) {
        std::fprintf(stderr, "%s\n", error.what());
        return 1;
    }
}
