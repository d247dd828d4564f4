// The life cycle of Node. Transports and log stores are reused by later nodes; one store is in
// memory, one on disk, and one on disk is opened again for each start.
#include <algorithm>
#include <map>
#include <vector>

#include <rapidcheck.h>

#include "raft/api/memory_network.hpp"
#include "raft/api/node.hpp"
#include "tests/raft/api/life_cycle.hpp"
#include "tests/raft/api/member_setup.hpp"

namespace squall::raft::api::member_test {
namespace {

class Nodes final : public Subject {
  public:
    Nodes() {
        for (NodeId id = 1; id <= life_cycle_nodes; ++id) {
            open_store(id);
        }
    }

    void found(NodeId id) override {
        places_.at(id).first_voters = {id};
        restart(id);
    }

    void join(NodeId id, NodeId through) override {
        Place& place = places_.at(id);
        place.node = nullptr;
        place = {};
        std::filesystem::remove_all(scratch_.of(id));
        open_store(id);
        restart(id);
        RC_ASSERT(eventually([&] {
            const auto reply = awaited(places_.at(through).node->change_members({{id}}));
            return reply.status == replica::ReplyStatus::ok;
        }));
        RC_ASSERT(eventually([&] {
            const NodeStatus status = places_.at(through).node->status();
            return status.settled && std::ranges::binary_search(status.members.voters, id);
        }));
    }

    void restart(NodeId id) override {
        Place& place = places_.at(id);
        stop(id);
        if (id == reopened) {
            place.node = nullptr;
            open_store(id);
        }
        // The previous node still exists while the next one takes over its store.
        place.node = std::make_shared<Node>(parts_of(id));
    }

    void fail_to_start(NodeId id, bool running, unsigned way) override {
        NodeParts bad = parts_of(id);
        if (running) {
            RC_ASSERT_THROWS_AS(Node{bad}, std::logic_error);
            return;
        }
        stop(id);
        if (way == 0) {
            bad.config.core.id = no_node;
        } else if (way == 1) {
            bad.make_state_machine = nullptr;
        } else {
            bad.make_state_machine = [] { return std::unique_ptr<Text>(); };
        }
        RC_ASSERT_THROWS_AS(Node{bad}, std::invalid_argument);
    }

    void remove(NodeId id, bool, NodeId through) override {
        const auto reply = Mailbox(places_.at(through).node).remove(id, long_enough);
        RC_ASSERT(reply.status == replica::ReplyStatus::ok);
    }

    void stop(NodeId id) override {
        if (const auto& node = places_.at(id).node) {
            node->stop();
        }
    }

    void destroy(NodeId id) override { places_.at(id).node = nullptr; }

    void send(NodeId id, std::string command, Done done) override {
        if (const auto& node = places_.at(id).node) {
            node->submit(std::move(command), std::move(done));
        } else {
            done(refusal(replica::ReplyStatus::overloaded, "there is no node"));
        }
    }

    std::future<replica::Reply> query(NodeId id) override { return places_.at(id).node->query(""); }

  private:
    static constexpr NodeId in_memory = 1;
    static constexpr NodeId reopened = 3;

    struct Place {
        std::vector<NodeId> first_voters;
        std::unique_ptr<LogStore> store;
        std::shared_ptr<Node> node;
    };

    void open_store(NodeId id) {
        std::unique_ptr<LogStore>& store = places_[id].store;
        store = nullptr;
        if (id == in_memory) {
            store = std::make_unique<MemoryLogStore>();
        } else {
            store = std::make_unique<DiskLogStore>(scratch_.of(id), id);
        }
    }

    NodeParts parts_of(NodeId id) {
        const MemberParts common = parts();
        NodeParts node{
            common.config, *places_.at(id).store, network_.at(id), common.make_state_machine};
        node.config.core.id = id;
        node.config.core.voters = places_.at(id).first_voters;
        node.config.snapshot_interval = 8;
        node.config.core.compaction_margin = 0;
        return node;
    }

    Scratch scratch_;
    MemoryNetwork network_;
    std::map<NodeId, Place> places_;
};

TEST(NodeLifeCycle, KeepsConfirmedCommandsAndCompletesEveryRequest) {
    check_life_cycle([] { return std::make_unique<Nodes>(); });
}

}  // namespace
}  // namespace squall::raft::api::member_test
