// A replicated service on `Node`: the state machine is all that is its own. It runs under test as
// it is:
//
//     squall run --bin build/release/examples/node_register --nodes 3
#include <cstdio>
#include <exception>
#include <utility>
#include <variant>

#include "raft/api/examples/registers.hpp"
#include "raft/api/log_store.hpp"
#include "raft/api/maelstrom_members.hpp"
#include "raft/api/maelstrom_transport.hpp"
#include "raft/api/node.hpp"

namespace {

using namespace squall::raft;
using api::MaelstromNode;

void serve(MaelstromNode& clients) {
    replica::ReplicaConfig config;
    config.core = api::core_config(clients.names());
    api::DiskLogStore log(api::data_directory(), config.core.id);
    api::MaelstromTransport transport(clients);
    api::Node node({config, log, transport, api::examples::make_registers});
    api::serve_members(clients, node);

    while (true) {
        MaelstromNode::Event event = clients.next(std::chrono::hours(1));
        if (const auto* message = std::get_if<MaelstromNode::Message>(&event)) {
            transport.arrived(*message);
        } else if (auto* request = std::get_if<MaelstromNode::Request>(&event)) {
            const auto answer = [&clients, request = *request](const replica::Reply& reply) {
                api::examples::answer(clients, request, reply);
            };
            if (request->kind == MaelstromNode::Kind::leader) {
                const Status status = node.status().core;
                clients.answer_leader(*request, status.leader, status.term);
            } else if (request->kind == MaelstromNode::Kind::read) {
                node.query(request->key, answer);
            } else {
                node.submit(api::examples::Registers::command_of(*request), answer);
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
