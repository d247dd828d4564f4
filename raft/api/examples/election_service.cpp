// Processes that elect a leader and do nothing else. Squall tests that no term has two:
//
//     squall run --bin build/release/examples/election_service -w election --nodes 3
#include <cstdio>
#include <exception>
#include <variant>

#include "raft/api/election.hpp"
#include "raft/api/log_store.hpp"
#include "raft/api/maelstrom.hpp"

namespace {

using namespace squall::raft;
using api::MaelstromNode;

void serve(MaelstromNode& clients) {
    const NodeId self = clients.names().id;
    api::DiskLogStore log(api::data_directory(), self);
    api::Election election(
        {.id = self,
         .nodes = clients.names().everybody,
         .send = [&clients](NodeId to, std::string_view bytes) { clients.send(to, bytes); },
         .log = &log,
         .traces = true});

    while (true) {
        const MaelstromNode::Event event = clients.next(std::chrono::hours(1));
        if (const auto* message = std::get_if<MaelstromNode::Message>(&event)) {
            election.arrived(message->from, message->bytes);
        } else if (const auto* request = std::get_if<MaelstromNode::Request>(&event)) {
            if (request->kind == MaelstromNode::Kind::leader) {
                const api::ElectionStatus status = election.status();
                clients.answer_leader(*request, status.leader, status.term);
            } else {
                clients.answer_error(
                    *request, MaelstromNode::Error::unavailable, "this program only elects");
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
