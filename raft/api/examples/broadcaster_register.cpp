// Registers that nodes change and read through broadcast messages only
// (docs/reference/api/broadcaster.md). A read is a message, too: it is answered when it is
// delivered, so it sees all that came before. It runs under test as it is:
//
//     squall run --bin build/release/examples/broadcaster_register --nodes 3
#include <cstdio>
#include <exception>
#include <string>
#include <thread>
#include <utility>
#include <variant>

#include "raft/api/broadcaster.hpp"
#include "raft/api/drawn.hpp"
#include "raft/api/examples/registers.hpp"
#include "raft/api/log_store.hpp"
#include "raft/api/maelstrom_members.hpp"
#include "raft/api/maelstrom_transport.hpp"

namespace {

using namespace squall::raft;
using api::MaelstromNode;
using api::examples::Registers;
using api::examples::Replicated;
using Kind = MaelstromNode::Kind;
using Outcome = api::Broadcast::Outcome;

class Service {
  public:
    explicit Service(MaelstromNode& clients)
        : clients_(clients),
          log_(api::data_directory(), clients.names().id),
          transport_(clients),
          broadcaster_({config_of(clients.names()), log_, transport_}),
          consumer_([this] {
              broadcaster_.deliver(
                  [this](const api::Delivery& message) { receive(message.bytes); });
          }) {}

    ~Service() {
        broadcaster_.stop();
        consumer_.join();
    }

    Service(const Service&) = delete;
    Service& operator=(const Service&) = delete;

    void serve() {
        api::serve_members(clients_, broadcaster_.node());
        while (true) {
            MaelstromNode::Event event = clients_.next(std::chrono::hours(1));
            if (const auto* message = std::get_if<MaelstromNode::Message>(&event)) {
                transport_.arrived(*message);
            } else if (const auto* request = std::get_if<MaelstromNode::Request>(&event)) {
                take(*request);
            } else if (std::holds_alternative<MaelstromNode::Ended>(event)) {
                return;
            }
        }
    }

  private:
    static replica::ReplicaConfig config_of(const MaelstromNode::Names& names) {
        replica::ReplicaConfig config;
        config.core = api::core_config(names);
        return config;
    }

    void take(const MaelstromNode::Request& request) {
        if (request.kind == Kind::leader) {
            const Status status = broadcaster_.node().status().core;
            clients_.answer_leader(request, status.leader, status.term);
            return;
        }
        std::string message = Replicated{life_, request}.encode();
        broadcaster_.broadcast(std::move(message), [this, request](const api::Broadcast& told) {
            if (told.outcome == Outcome::refused) {
                clients_.answer_error(request, MaelstromNode::Error::unavailable, told.reason);
            }
        });
    }

    /// On the consumer's thread. Registers are in memory only, so that a new life of this node
    /// begins with the first message. A service that lives longer than its messages are kept stores
    /// its state, together with the position behind which it resumes.
    void receive(const std::string& bytes) {
        if (const auto message = Replicated::decode(bytes)) {
            const replica::Reply reply = message->apply_to(registers_);
            if (message->incarnation == life_) {
                api::examples::answer(clients_, message->request, reply);
            }
        }
    }

    MaelstromNode& clients_;
    const std::uint64_t life_ = api::drawn();  ///< Only who was asked answers, and only once.
    Registers registers_;
    api::DiskLogStore log_;
    api::MaelstromTransport transport_;
    api::Broadcaster broadcaster_;
    std::thread consumer_;
};

}  // namespace

int main() {
    try {
        MaelstromNode clients;
        Service(clients).serve();
    } catch (const std::exception& error) {
        std::fprintf(stderr, "%s\n", error.what());
        return 1;
    }
}
