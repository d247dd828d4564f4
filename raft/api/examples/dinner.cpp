// Three guests have to eat the same dish (docs/reference/api/broadcaster.md). Each proposes one,
// and the first that is delivered is eaten. Which one that is differs from run to run, but never
// between guests.
#include <chrono>
#include <cstdio>
#include <deque>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "raft/api/broadcaster.hpp"
#include "raft/api/memory_network.hpp"

namespace {

using namespace squall::raft;

struct Guest {
    Guest(api::MemoryNetwork& network, NodeId id)
        : broadcaster({config_of(id), log, network.at(id)}) {}

    static replica::ReplicaConfig config_of(NodeId id) {
        replica::ReplicaConfig config;
        config.core.id = id;
        config.core.voters = {1, 2, 3};
        return config;
    }

    api::MemoryLogStore log;
    api::Broadcaster broadcaster;
};

}  // namespace

int main() {
    const std::vector<std::string> dishes{"soup", "pizza", "noodles"};
    api::MemoryNetwork network;
    std::deque<Guest> guests;
    for (const NodeId id : {1U, 2U, 3U}) {
        guests.emplace_back(network, id);
    }

    for (std::size_t i = 0; i < guests.size(); ++i) {
        guests[i].broadcaster.broadcast(dishes[i]);
    }

    for (std::size_t i = 0; i < guests.size(); ++i) {
        const auto choice = guests[i].broadcaster.next(std::chrono::minutes(1));
        std::printf("guest %zu eats %s\n", i + 1, choice ? choice->bytes.c_str() : "nothing");
    }
}
