// Nodes of one process on a network that loses the messages that a test selects.
#pragma once

#include <chrono>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <stdexcept>
#include <thread>
#include <utility>
#include <vector>

#include "raft/api/memory_network.hpp"
#include "raft/api/node.hpp"

namespace squall::raft::api {

/// Throws if the condition does not become true within a generous deadline.
inline void await_condition(const std::function<bool()>& condition) {
    const auto deadline = std::chrono::steady_clock::now() + std::chrono::seconds(40);
    while (!condition()) {
        if (std::chrono::steady_clock::now() > deadline) {
            throw std::runtime_error("the condition did not become true");
        }
        std::this_thread::sleep_for(std::chrono::milliseconds(1));
    }
}

class NodeCluster {
  public:
    using Filter = std::function<bool(const Envelope&)>;

    explicit NodeCluster(replica::MakeStateMachine make) : make_(std::move(make)) {
        config.core.heartbeat_interval = std::chrono::milliseconds(20);
    }

    /// With the node's store in `logs`, or a new one in memory.
    [[nodiscard]] NodeParts parts(NodeId id, std::vector<NodeId> voters) {
        if (!logs.contains(id)) {
            logs.emplace(id, std::make_unique<MemoryLogStore>());
        }
        NodeParts made{config, *logs.at(id), ends_.try_emplace(id, *this, id).first->second, make_};
        made.config.core.id = id;
        made.config.core.voters = std::move(voters);
        return made;
    }

    Node& start(NodeParts made) {
        std::unique_ptr<Node>& node = nodes[made.config.core.id];
        node.reset();
        node = std::make_unique<Node>(std::move(made));
        return *node;
    }

    /// Starts node 1 as the only voter, so that it leads, and adds the others as learners.
    void start_with_learners(const std::vector<NodeId>& learners) {
        static_cast<void>(start(parts(1, {1})).submit("0").get());
        for (const NodeId id : learners) {
            Node& node = start(parts(id, {}));
            change({id, MemberChange::To::learner});
            static_cast<void>(node.query("0").get());
        }
    }

    void change(const MemberChange& wish) {
        await_condition([&] {
            return nodes.at(1)->change_members({wish}).get().status == replica::ReplyStatus::ok;
        });
    }

    /// The filter runs under a mutex.
    void lose(Filter filter) {
        const std::scoped_lock lock(mutex_);
        filter_ = std::move(filter);
    }

    Node& operator[](NodeId id) { return *nodes.at(id); }

  private:
    class End final : public Transport {
      public:
        End(NodeCluster& cluster, NodeId id) : cluster_(cluster), inner_(cluster.network_.at(id)) {}

        void start(Receive receive) override { inner_.start(std::move(receive)); }

        void stop() override { inner_.stop(); }

        void send(const Envelope& message) override {
            const std::scoped_lock lock(cluster_.mutex_);
            if (!cluster_.filter_ || !cluster_.filter_(message)) {
                inner_.send(message);
            }
        }

      private:
        NodeCluster& cluster_;
        Transport& inner_;
    };

    replica::MakeStateMachine make_;
    std::mutex mutex_;
    Filter filter_;
    MemoryNetwork network_;
    std::map<NodeId, End> ends_;

  public:
    replica::ReplicaConfig config;
    std::map<NodeId, std::unique_ptr<LogStore>> logs;
    std::map<NodeId, std::unique_ptr<Node>> nodes;  ///< Last: they use all of the above.
};

}  // namespace squall::raft::api
