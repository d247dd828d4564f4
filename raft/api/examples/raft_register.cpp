// Three nodes of one process on `Raft` (docs/reference/api/raft.md). Their calls to each other are
// plain function calls; in a real service an RPC library makes them. Every run prints the same.
#include <cstdio>
#include <list>
#include <map>

#include "raft/api/examples/registers.hpp"
#include "raft/api/raft.hpp"

namespace {

using namespace squall::raft;
using api::Raft;

std::map<NodeId, Raft*> nodes;

/// How node `self` calls the others.
class Calls final : public api::RaftNetwork {
  public:
    explicit Calls(NodeId self) : self_(self) {}

    std::optional<std::string> append_entries(NodeId to, const std::string& request) override {
        return nodes.at(to)->handle_append_entries(self_, request);
    }

    std::optional<std::string> vote(NodeId to, const std::string& request) override {
        return nodes.at(to)->handle_vote(self_, request);
    }

    std::optional<std::string> install_snapshot(NodeId to, const std::string& request) override {
        return nodes.at(to)->handle_install_snapshot(self_, request);
    }

  private:
    NodeId self_;
};

struct Member {
    explicit Member(NodeId id)
        : calls(id), raft(id, {}, calls, log, api::examples::make_registers) {
        nodes[id] = &raft;
    }

    Calls calls;
    api::MemoryLogStore log;
    Raft raft;
};

/// Does as clients do: asks any node, and then the one that it names as the leader.
template <class Ask>
replica::Reply ask_the_leader(Ask ask) {
    replica::Reply reply = ask(*nodes.at(1));
    while (reply.status != replica::ReplyStatus::ok) {
        nodes.at(1)->wait_for([](const api::Metrics& now) { return now.leader != no_node; });
        reply = ask(*nodes.at(reply.leader != no_node ? reply.leader : 1));
    }
    return reply;
}

}  // namespace

int main() {
    std::list<Member> members;
    for (const NodeId id : {1U, 2U, 3U}) {
        members.emplace_back(id);
    }
    nodes.at(1)->initialize({1, 2});

    const std::string write =
        api::examples::Registers::command_of({api::MaelstromNode::Kind::write, "x", "5"});
    ask_the_leader([&](Raft& raft) { return raft.client_write(write).get(); });
    const auto read = ask_the_leader([](Raft& raft) { return raft.client_read("x").get(); });
    std::printf("x is %s\n", read.value.value_or("missing").c_str());

    ask_the_leader([](Raft& raft) { return raft.change_membership({1, 2, 3}); });
    nodes.at(3)->wait_for(
        [](const api::Metrics& now) { return now.membership.voters.size() == 3; });
    std::printf("n3 knows %zu voters\n", nodes.at(3)->metrics().membership.voters.size());

    for (const auto& [id, raft] : nodes) {
        raft->shutdown();  // All before the first is gone, since they call each other.
    }
}
