// Three nodes of a Raft in one thread, without disk, network and clock: the loop around a `Core`
// (docs/reference/api/core.md). Two of them elect a leader and take commands. Then the third one
// joins, is given the leadership and serves a read. Every run prints the same.
#include <algorithm>
#include <cstdio>
#include <deque>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "raft/core.hpp"

namespace {

using namespace squall::raft;

struct Cluster {
    Time now{};
    std::map<NodeId, Core> nodes;
    std::map<NodeId, std::string> states;  ///< All commands, one after the other.
    std::deque<Envelope> network;

    /// Does what the nodes want until none wants anything.
    void settle() {
        for (bool busy = true; busy;) {
            busy = false;
            for (auto& [id, core] : nodes) {
                const Ready ready = core.take_ready();
                for (const Persist& write : ready.persist) {
                    core.on_persisted(now, write.id);  // Whoever has a disk writes it there first.
                }
                network.insert(network.end(), ready.messages.begin(), ready.messages.end());
                for (const Entry& entry : ready.committed) {
                    states[id] += entry.kind == EntryKind::command ? entry.data : "";
                }
                for (const ReadState& read : ready.reads) {
                    std::printf("n%u reads %s\n", id, read.confirmed ? states[id].c_str() : "-");
                }
                busy |= !ready.persist.empty() || !ready.messages.empty();
            }
            for (; !network.empty(); network.pop_front()) {
                nodes.at(network.front().to).step(now, std::move(network.front()));
            }
        }
    }

    /// Goes on to the next moment at which a node wants to act.
    void pass_time() {
        now = Time::max();
        for (const auto& [id, core] : nodes) {
            now = std::min(now, core.next_deadline());
        }
        for (auto& [id, core] : nodes) {
            core.tick(now);
        }
        settle();
    }

    /// Asks nodes again and again until the one that leads has accepted.
    template <class Ask>
    void until_accepted(Ask ask) {
        while (std::ranges::none_of(nodes, [&](auto& node) { return ask(node.second); })) {
            pass_time();
        }
        settle();
    }
};

}  // namespace

int main() {
    Cluster cluster;
    for (const NodeId id : {1U, 2U, 3U}) {
        CoreConfig config;
        config.id = id;
        config.seed = id;
        config.voters = id == 3 ? std::vector<NodeId>{} : std::vector<NodeId>{1, 2};
        cluster.nodes.emplace(id, Core(config, Recovered{}, 0, cluster.now));
    }

    LogId entry;
    const std::vector<MemberChange> third{{3, MemberChange::To::voter}};
    cluster.until_accepted([&](Core& core) {
        return !core.propose(cluster.now, {"a", "b"}, &entry);
    });
    cluster.until_accepted(
        [&](Core& core) { return !core.change_members(cluster.now, third, &entry); });
    cluster.until_accepted([&](Core& core) { return !core.transfer_leadership(cluster.now, 3); });
    cluster.until_accepted([&](Core& core) { return core.read_index(cluster.now).has_value(); });
}
