// Throughput of the core alone, from `propose` to the leader's application: three nodes on one
// thread, logs in memory and periodic snapshots. Each client has one command in
// flight, and all waiting commands share one call. Prints commands per second of wall time.
//
//   core_bench [clients=64] [seconds=2] [1: with traces] [command bytes=8]
#include <algorithm>
#include <array>
#include <chrono>
#include <cstdint>
#include <cstdio>
#include <cstdlib>
#include <deque>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "raft/core.hpp"

namespace {

using namespace squall::raft;

constexpr Index entries_per_snapshot = 10'000;

/// A node with its log and its application, which adds up the first byte of each command.
class Node {
  public:
    Node(NodeId id, bool traces) : core_(config_of(id, traces), {}, 0, Time{}) {}

    [[nodiscard]] Core& core() { return core_; }

    [[nodiscard]] Index applied() const { return applied_.index; }

    /// False: there was nothing to do.
    bool carry_out(Time now, std::vector<Envelope>& network) {
        Ready ready = core_.take_ready();
        for (Persist& write : ready.persist) {
            store(write);
        }
        for (const Entry& entry : ready.committed) {
            if (entry.kind == EntryKind::command) {
                sum_ += static_cast<unsigned char>(entry.data.front());
            }
        }
        if (!ready.committed.empty()) {
            applied_ = ready.committed.back().id();
        }
        for (Envelope& envelope : ready.messages) {
            network.push_back(std::move(envelope));
        }
        const bool worked = !ready.persist.empty() || !ready.committed.empty();
        if (!ready.persist.empty()) {
            core_.on_persisted(now, ready.persist.back().id);
        }
        if (applied_.index >= snapshot_ + entries_per_snapshot) {
            snapshot_ = applied_.index;
            auto state = std::make_shared<const std::string>(std::to_string(sum_));
            core_.on_snapshot_taken(now, {applied_, {}, std::move(state)}, 0);
        }
        return worked;
    }

  private:
    static CoreConfig config_of(NodeId id, bool traces) {
        CoreConfig config;
        config.id = id;
        config.voters = {1, 2, 3};
        config.seed = id;
        config.traces = traces;
        return config;
    }

    void store(Persist& write) {
        while (write.truncate_from && !log_.empty() && log_.back().index >= *write.truncate_from) {
            log_.pop_back();
        }
        log_.insert(log_.end(),
                    std::make_move_iterator(write.append.begin()),
                    std::make_move_iterator(write.append.end()));
        while (write.compact_to && !log_.empty() && log_.front().index <= *write.compact_to) {
            log_.pop_front();
        }
    }

    Core core_;
    std::deque<Entry> log_;
    LogId applied_;
    Index snapshot_ = 0;
    std::uint64_t sum_ = 0;
};

class Cluster {
  public:
    explicit Cluster(bool traces) : nodes_{Node(1, traces), Node(2, traces), Node(3, traces)} {}

    /// Until one of the nodes leads.
    Node& leader() {
        while (true) {
            for (Node& node : nodes_) {
                if (node.core().status().role == Role::leader && node.applied() > 0) {
                    return node;
                }
            }
            now_ += std::chrono::milliseconds(10);
            for (Node& node : nodes_) {
                node.core().tick(now_);
            }
            round();
        }
    }

    /// Each node does what it wants, then gets what the others have sent.
    void round() {
        for (Node& node : nodes_) {
            node.carry_out(now_, network_);
        }
        for (Envelope& envelope : network_) {
            Core& receiver = nodes_[envelope.to - 1].core();
            receiver.step(now_, std::move(envelope));
        }
        network_.clear();
    }

    [[nodiscard]] Time now() const { return now_; }

  private:
    std::array<Node, 3> nodes_;
    std::vector<Envelope> network_;
    Time now_{};
};

void propose(Core& leader, Time now, Index commands, const std::string& command) {
    LogId first;
    if (leader.propose(now, std::vector<std::string>(commands, command), &first)) {
        std::fputs("the leader refused a proposal\n", stderr);
        std::exit(1);
    }
}

/// Returns commands per second.
double measure(Index clients,
               std::chrono::seconds duration,
               bool traces,
               const std::string& command) {
    using Clock = std::chrono::steady_clock;
    Cluster cluster(traces);
    Node& leader = cluster.leader();
    const Index first = leader.applied();
    Index proposed = first;
    const auto begin = Clock::now();
    while (Clock::now() - begin < duration) {
        for (int rounds = 0; rounds < 100; ++rounds) {
            if (const Index idle = leader.applied() + clients - proposed; idle > 0) {
                propose(leader.core(), cluster.now(), idle, command);
                proposed += idle;
            }
            cluster.round();
        }
    }
    const std::chrono::duration<double> took = Clock::now() - begin;
    return static_cast<double>(leader.applied() - first) / took.count();
}

}  // namespace

int main(int argc, char** argv) {
    const auto argument = [&](int position, std::uint64_t fallback) {
        return argc > position ? std::strtoull(argv[position], nullptr, 10) : fallback;
    };
    const std::chrono::seconds duration(argument(2, 2));
    const std::string command(std::max<std::size_t>(argument(4, 8), 1), '1');
    std::printf("%.0f\n", measure(argument(1, 64), duration, argument(3, 0) != 0, command));
}
