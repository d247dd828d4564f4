// Adapts Broadcaster, Raft, commands and Election to the state-machine test of api_life_cycle.hpp.
#include "tests/raft/api/api_life_cycle.hpp"

#include <array>
#include <mutex>
#include <shared_mutex>
#include <sstream>

#include <gtest/gtest.h>

#include "raft/api/broadcaster.hpp"
#include "raft/api/commands.hpp"
#include "raft/api/memory_network.hpp"
#include "raft/api/named_election.hpp"
#include "raft/api/raft.hpp"

namespace squall::raft::api::api_life_cycle {
namespace {

using replica::ReplyStatus;

constexpr auto attempt_timeout = std::chrono::milliseconds(200);
constexpr Index snapshot_interval = 4;

/// The objects of a subject. Other nodes may use one while the test replaces it.
template <typename Object>
class Places {
  public:
    ~Places() {
        for (const NodeId place : {1U, 2U, 3U}) {
            put(place, nullptr);
        }
    }

    /// Destroys the previous object once no `visit` uses it.
    void put(NodeId place, std::unique_ptr<Object> object) {
        const std::unique_lock lock(mutexes_.at(place));
        objects_.at(place).swap(object);
    }

    /// For the test's threads, which know that there is an object.
    Object& operator[](NodeId place) { return *objects_.at(place); }

    template <typename Use>
    void visit(NodeId place, const Use& use) {
        const std::shared_lock lock(mutexes_.at(place));
        if (objects_.at(place) != nullptr) {
            use(*objects_.at(place));
        }
    }

  private:
    std::array<std::shared_mutex, 4> mutexes_;
    std::array<std::unique_ptr<Object>, 4> objects_;
};

/// An action that a node's thread runs once, when it next passes by.
class Hook {
  public:
    void set(std::function<void()> action) {
        const std::scoped_lock lock(mutex_);
        action_ = std::move(action);
    }

    void run() {
        std::unique_lock lock(mutex_);
        const std::function<void()> action = std::exchange(action_, nullptr);
        lock.unlock();
        if (action) {
            action();
        }
    }

  private:
    std::mutex mutex_;
    std::function<void()> action_;
};

replica::ReplicaConfig replica_config(const CoreConfig& core) {
    replica::ReplicaConfig config;
    config.core = core;
    config.snapshot_interval = snapshot_interval;
    return config;
}

std::set<NodeId> settled_voters(const Membership& members) {
    const bool settled = !members.joint() && members.joining.empty() && members.leaving.empty();
    return settled ? std::set(members.voters.begin(), members.voters.end()) : std::set<NodeId>();
}

MemberChange change_of(NodeId node, const std::set<NodeId>& voters) {
    return {node, voters.contains(node) ? MemberChange::To::voter : MemberChange::To::nobody};
}

/// The callback calls `action` only after `request` has returned, so that it may destroy the node.
template <typename Request>
void after_request(const Request& request, std::function<void()> action) {
    std::promise<void> returned;
    request([action = std::move(action), ready = returned.get_future().share()](const auto&) {
        ready.wait();
        action();
    });
    returned.set_value();
}

class Broadcasters final : public Subject {
  public:
    void start(NodeId place,
               const CoreConfig& config,
               LogStore& log,
               const std::set<NodeId>&) override {
        nodes_.put(
            place,
            std::make_unique<Broadcaster>(BroadcasterParts{.config = replica_config(config),
                                                           .log = log,
                                                           .transport = network_.at(place),
                                                           .request_timeout = attempt_timeout}));
        views_.at(place).clear();
    }

    void stop(NodeId place) override { nodes_[place].stop(); }

    void destroy(NodeId place) override { nodes_.put(place, nullptr); }

    void in_callback(NodeId place, std::function<void()> action) override {
        after_request([&](const auto& done) { nodes_[place].broadcast("", done); },
                      std::move(action));
    }

    Written write(NodeId place, const std::string& value) override {
        const Broadcast::Outcome outcome = nodes_[place].broadcast(value).get().outcome;
        return outcome == Broadcast::Outcome::ordered   ? Written::done
               : outcome == Broadcast::Outcome::refused ? Written::refused
                                                        : Written::unknown;
    }

    std::vector<std::string> view(NodeId place) override {
        while (const auto message = nodes_[place].next({})) {
            if (!message->bytes.empty()) {
                views_.at(place).push_back(message->bytes);
            }
        }
        return views_.at(place);
    }

    std::optional<std::string> end(NodeId place) override {
        if (!nodes_[place].node().status().stopped) {
            return std::nullopt;
        }
        try {
            nodes_[place].deliver([](const Delivery&) {});
        } catch (const std::runtime_error& error) {
            return error.what();
        }
        return "";
    }

    void change(NodeId place, NodeId node, const std::set<NodeId>& voters) override {
        if (nodes_[place].node().status().core.role == Role::leader) {
            nodes_[place].node().change_members({change_of(node, voters)}).wait();
        }
    }

    std::set<NodeId> voters(NodeId place) override {
        const NodeStatus status = nodes_[place].node().status();
        return status.settled ? settled_voters(status.members) : std::set<NodeId>();
    }

  private:
    MemoryNetwork network_;
    std::array<std::vector<std::string>, 4> views_;
    Places<Broadcaster> nodes_;
};

TEST(BroadcasterLifeCycle, FollowsTheModel) {
    check([] { return std::make_unique<Broadcasters>(); });
}

/// The commands, each followed by a space. The test reads them without asking a leader.
class Words final : public replica::StateMachine {
  public:
    struct Shared {
        std::mutex mutex;
        std::string text;
    };

    explicit Words(std::shared_ptr<Shared> shared) : shared_(std::move(shared)) {}

    std::optional<replica::Outcome> apply(std::string_view command) override {
        text_ += std::string(command) + ' ';
        const std::scoped_lock lock(shared_->mutex);
        shared_->text = text_;
        return replica::Outcome{};
    }

    [[nodiscard]] std::optional<std::string> query(std::string_view) const override {
        return text_;
    }

    [[nodiscard]] std::string snapshot() const override { return text_; }

    [[nodiscard]] bool restore(std::string_view bytes) override {
        text_ = bytes;
        const std::scoped_lock lock(shared_->mutex);
        shared_->text = text_;
        return true;
    }

  private:
    std::string text_;
    std::shared_ptr<Shared> shared_;
};

class Rafts final : public Subject {
  public:
    void start(NodeId place,
               const CoreConfig& config,
               LogStore& log,
               const std::set<NodeId>&) override {
        const auto words = std::make_shared<Words::Shared>();
        nodes_.put(place,
                   std::make_unique<Raft>(
                       config.id, replica_config(config), calls_.at(place - 1), log, [words] {
                           return std::make_unique<Words>(words);
                       }));
        words_.at(place) = words;
    }

    void found() override { nodes_[1].initialize({1, 2, 3}, Raft::Patience::max()); }

    void stop(NodeId place) override { nodes_[place].shutdown(); }

    void destroy(NodeId place) override { nodes_.put(place, nullptr); }

    void in_callback(NodeId place, std::function<void()> action) override {
        after_request([&](const auto& done) { nodes_[place].client_read("", done); },
                      std::move(action));
    }

    Written write(NodeId place, const std::string& value) override {
        const ReplyStatus status = nodes_[place].client_write(value).get().status;
        return status == ReplyStatus::ok        ? Written::done
               : status == ReplyStatus::unknown ? Written::unknown
                                                : Written::refused;
    }

    std::vector<std::string> view(NodeId place) override {
        const std::scoped_lock lock(words_.at(place)->mutex);
        std::istringstream text(words_.at(place)->text);
        return {std::istream_iterator<std::string>(text), {}};
    }

    std::optional<std::string> end(NodeId place) override {
        const bool stopped =
            nodes_[place].client_read("").get().message.starts_with("the node has stopped");
        return stopped ? std::optional(nodes_[place].metrics().failure) : std::nullopt;
    }

    void change(NodeId place, NodeId, const std::set<NodeId>& voters) override {
        static_cast<void>(nodes_[place].change_membership(voters, attempt_timeout));
    }

    std::set<NodeId> voters(NodeId place) override {
        const Metrics metrics = nodes_[place].metrics();
        return metrics.settled ? settled_voters(metrics.membership) : std::set<NodeId>();
    }

  private:
    class Calls final : public RaftNetwork {
      public:
        Calls(Places<Raft>& nodes, NodeId self) : nodes_(nodes), self_(self) {}

        std::optional<std::string> append_entries(NodeId to, const std::string& request) override {
            return call(to, &Raft::handle_append_entries, request);
        }

        std::optional<std::string> vote(NodeId to, const std::string& request) override {
            return call(to, &Raft::handle_vote, request);
        }

        std::optional<std::string> install_snapshot(NodeId to,
                                                    const std::string& request) override {
            return call(to, &Raft::handle_install_snapshot, request);
        }

      private:
        std::optional<std::string> call(NodeId to,
                                        decltype(&Raft::handle_vote) handler,
                                        const std::string& request) {
            std::optional<std::string> reply;
            nodes_.visit(to, [&](Raft& raft) { reply = (raft.*handler)(self_, request); });
            if (!reply) {
                throw to;  // Any exception is a failed call.
            }
            return reply;
        }

        Places<Raft>& nodes_;
        NodeId self_;
    };

    std::array<Calls, 3> calls_{{{nodes_, 1}, {nodes_, 2}, {nodes_, 3}}};
    std::array<std::shared_ptr<Words::Shared>, 4> words_;
    Places<Raft> nodes_;
};

TEST(RaftLifeCycle, FollowsTheModel) {
    check([] { return std::make_unique<Rafts>(); });
}

/// The transport is the only user code on the thread of a command log.
class HookedTransport final : public Transport {
  public:
    explicit HookedTransport(Transport& inner) : inner_(inner) {}

    void start(Receive receive) override { inner_.start(std::move(receive)); }

    void send(const Envelope& message) override {
        hook.run();
        inner_.send(message);
    }

    void stop() override { inner_.stop(); }

    Hook hook;

  private:
    Transport& inner_;
};

class CommandLogs final : public Subject {
  public:
    void start(NodeId place,
               const CoreConfig& config,
               LogStore& log,
               const std::set<NodeId>&) override {
        nodes_.put(place,
                   std::make_unique<commands::Commands>(
                       commands::run({.core = config,
                                      .log = log,
                                      .transport = transports_.at(place - 1),
                                      .snapshot_interval = snapshot_interval})));
        views_.at(place).clear();
    }

    void stop(NodeId place) override { nodes_[place].client.stop(); }

    void destroy(NodeId place) override { nodes_.put(place, nullptr); }

    void in_callback(NodeId place, std::function<void()> action) override {
        transports_.at(place - 1).hook.set(std::move(action));
    }

    Written write(NodeId place, const std::string& value) override {
        const auto response = nodes_[place].client.commit_cmd(value, attempt_timeout);
        const auto* error = std::get_if<commands::Error>(&response);
        return std::holds_alternative<commands::Appended>(response) ? Written::done
               : error != nullptr && error->may_take_effect         ? Written::unknown
                                                                    : Written::refused;
    }

    std::vector<std::string> view(NodeId place) override {
        while (const auto command = nodes_[place].committed.next({})) {
            views_.at(place).push_back(command->bytes);
        }
        return views_.at(place);
    }

    std::optional<std::string> end(NodeId place) override {
        commands::Client& client = nodes_[place].client;
        const auto response = client.current(attempt_timeout);
        const auto* error = std::get_if<commands::Error>(&response);
        if (error == nullptr || !error->text.starts_with("the node has stopped")) {
            return std::nullopt;
        }
        EXPECT_EQ(client.status().role, Role::follower);
        EXPECT_EQ(client.status().leader, no_node);
        return client.failure();
    }

    void change(NodeId place, NodeId node, const std::set<NodeId>& voters) override {
        const auto response =
            nodes_[place].client.change_members({change_of(node, voters)}, attempt_timeout);
        if (const auto* members = std::get_if<Membership>(&response)) {
            EXPECT_EQ(settled_voters(*members), voters);
        }
    }

    std::set<NodeId> voters(NodeId place) override {
        const commands::Client& client = nodes_[place].client;
        const std::set<NodeId> voters = settled_voters(client.members());
        return client.status().members_committed ? voters : std::set<NodeId>();
    }

    [[nodiscard]] bool may_destroy_in_callback() const override { return false; }

  private:
    MemoryNetwork network_;
    std::array<HookedTransport, 3> transports_{HookedTransport(network_.at(1)),
                                               HookedTransport(network_.at(2)),
                                               HookedTransport(network_.at(3))};
    std::array<std::vector<std::string>, 4> views_;
    Places<commands::Commands> nodes_;
};

TEST(CommandLogLifeCycle, FollowsTheModel) {
    check([] { return std::make_unique<CommandLogs>(); });
}

struct Numbered {
    using Api = Election;
    using Parts = ElectionParts;

    static NodeId id(NodeId place) { return place; }

    static NodeId place(NodeId id) { return id; }
};

struct Named {
    using Api = NamedElection;
    using Parts = NamedElectionParts;

    static std::string id(NodeId place) { return std::string().append(place, 'x'); }

    static NodeId place(const std::string& id) { return static_cast<NodeId>(id.size()); }
};

/// A write is done if the node knows a leader, and a view is that leader with its term.
template <typename Ids>
class Elections final : public Subject {
  public:
    void start(NodeId place,
               const CoreConfig& config,
               LogStore& log,
               const std::set<NodeId>& members) override {
        typename Ids::Parts parts{.id = Ids::id(config.id),
                                  .election_timeout = config.election_timeout_min,
                                  .heartbeat_interval = config.heartbeat_interval,
                                  .send =
                                      [this, place](const auto& to, std::string_view bytes) {
                                          nodes_.visit(Ids::place(to), [&](auto& node) {
                                              node.arrived(Ids::id(place), bytes);
                                          });
                                          hooks_.at(place).run();
                                      },
                                  .log = &log};
        for (const NodeId member : members) {
            parts.nodes.push_back(Ids::id(member));
        }
        nodes_.put(place, std::make_unique<typename Ids::Api>(std::move(parts)));
        voters_.at(place) = members;
    }

    void stop(NodeId place) override { nodes_[place].stop(); }

    void destroy(NodeId place) override { nodes_.put(place, nullptr); }

    void in_callback(NodeId place, std::function<void()> action) override {
        hooks_.at(place).set(std::move(action));
    }

    Written write(NodeId place, const std::string&) override {
        return Ids::place(nodes_[place].status().leader) == no_node ? Written::refused
                                                                    : Written::done;
    }

    std::vector<std::string> view(NodeId place) override {
        const auto status = nodes_[place].status();
        const NodeId leader = Ids::place(status.leader);
        bool leads = false;
        nodes_.visit(leader, [&](const auto& node) { leads = node.status() == status; });
        if (!leads) {
            return {};
        }
        EXPECT_EQ(leaders_.try_emplace(status.term, leader).first->second, leader);
        return {std::to_string(leader), std::to_string(status.term)};
    }

    std::optional<std::string> end(NodeId place) override {
        const auto status = nodes_[place].status();
        return status.ended ? std::optional(status.failure) : std::nullopt;
    }

    void change(NodeId place, NodeId node, const std::set<NodeId>& voters) override {
        voters.contains(node) ? nodes_[place].add_node(Ids::id(node))
                              : nodes_[place].remove_node(Ids::id(node));
        voters_.at(place) = voters;
    }

    std::set<NodeId> voters(NodeId place) override { return voters_.at(place); }

    [[nodiscard]] bool replicates() const override { return false; }

  private:
    std::array<Hook, 4> hooks_;
    std::array<std::set<NodeId>, 4> voters_;
    std::map<Term, NodeId> leaders_;
    Places<typename Ids::Api> nodes_;
};

TEST(ElectionLifeCycle, FollowsTheModel) {
    check([] { return std::make_unique<Elections<Numbered>>(); });
}

TEST(ElectionLifeCycle, FollowsTheModelWithNames) {
    check([] { return std::make_unique<Elections<Named>>(); });
}

}  // namespace
}  // namespace squall::raft::api::api_life_cycle
