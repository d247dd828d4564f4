// Nodes of one process that call each other's handlers directly. No test here depends on how long
// something takes, only on what comes in the end.
#include "raft/api/raft.hpp"

#include <array>
#include <atomic>
#include <map>
#include <memory>
#include <mutex>
#include <shared_mutex>
#include <stdexcept>
#include <string>

#include <gtest/gtest.h>

#include "raft/api/calls.hpp"

namespace squall::raft::api::raft_test {
namespace {

using replica::Reply;
using replica::ReplyStatus;
using std::chrono::minutes;

/// Appends TEXT for a command "OFFSET:TEXT" and answers with the total length. The offset makes it
/// safe to repeat a command whose outcome is unknown after a change of leader.
class Text final : public replica::StateMachine {
  public:
    std::optional<replica::Outcome> apply(std::string_view command) override {
        const std::string offset = std::to_string(text_.size()) + ":";
        if (command.starts_with(offset)) {
            text_ += command.substr(offset.size());
        }
        return replica::Outcome{true, std::to_string(text_.size())};
    }

    [[nodiscard]] std::optional<std::string> query(std::string_view) const override {
        return text_;
    }

    [[nodiscard]] std::string snapshot() const override { return text_; }

    [[nodiscard]] bool restore(std::string_view bytes) override {
        text_ = bytes;
        return true;
    }

  private:
    std::string text_;
};

class Cluster {
  public:
    /// What happens to calls that node 3 should get, or would make.
    enum class Third { works, throws, hangs };

    explicit Cluster(NodeId size) {
        for (NodeId id = 1; id <= size; ++id) {
            start(id);
        }
    }

    ~Cluster() {
        third = Third::works;
        third.notify_all();
        for (const auto& [id, raft] : rafts_) {
            raft->shutdown();
        }
    }

    Cluster(const Cluster&) = delete;
    Cluster& operator=(const Cluster&) = delete;

    void start(NodeId id) {
        replica::ReplicaConfig config;
        config.core.heartbeat_interval = std::chrono::milliseconds(20);
        config.core.election_timeout_min = std::chrono::milliseconds(100);
        config.core.election_timeout_max = std::chrono::milliseconds(200);
        config.core.compaction_margin = 0;
        config.snapshot_interval = 10;
        ends_[id] = std::make_unique<End>(*this, id);
        auto raft = std::make_unique<Raft>(
            id, config, *ends_[id], logs_[id], [] { return std::make_unique<Text>(); });
        const std::unique_lock lock(mutex_);
        rafts_[id] = std::move(raft);
    }

    void stop(NodeId id) {
        rafts_.at(id)->shutdown();
        const std::unique_lock lock(mutex_);
        rafts_.erase(id);
    }

    Raft& operator[](NodeId id) { return *rafts_.at(id); }

    /// As soon as somebody leads. It may not do so for long.
    Raft& leader() {
        while (true) {
            for (const auto& [id, raft] : rafts_) {
                if (raft->metrics().state == Role::leader) {
                    return *raft;
                }
            }
            std::this_thread::sleep_for(std::chrono::milliseconds(1));
        }
    }

    /// Asks whoever leads until it is done.
    template <typename Ask>
    Reply ask(const Ask& call) {
        while (true) {
            Reply reply = call(leader());
            if (reply.status == ReplyStatus::ok) {
                return reply;
            }
        }
    }

    Reply write(const std::string& text) {
        const std::string command = std::to_string(written_) + ":" + text;
        written_ += text.size();
        return ask([&](Raft& raft) { return raft.client_write(command).get(); });
    }

    Reply read() {
        return ask([](Raft& raft) { return raft.client_read("").get(); });
    }

    std::atomic<Third> third = Third::works;
    std::atomic<int> snapshot_calls = 0;

  private:
    using Handler = std::optional<std::string> (Raft::*)(NodeId, std::string_view);

    class End final : public RaftNetwork {
      public:
        End(Cluster& cluster, NodeId from) : cluster_(cluster), from_(from) {}

        std::optional<std::string> append_entries(NodeId to, const std::string& request) override {
            return cluster_.call(from_, to, &Raft::handle_append_entries, request);
        }

        std::optional<std::string> vote(NodeId to, const std::string& request) override {
            return cluster_.call(from_, to, &Raft::handle_vote, request);
        }

        std::optional<std::string> install_snapshot(NodeId to,
                                                    const std::string& request) override {
            ++cluster_.snapshot_calls;
            return cluster_.call(from_, to, &Raft::handle_install_snapshot, request);
        }

      private:
        Cluster& cluster_;
        NodeId from_;
    };

    std::optional<std::string> call(NodeId from,
                                    NodeId to,
                                    Handler handler,
                                    const std::string& request) {
        if (from == 3 || to == 3) {
            third.wait(Third::hangs);
            if (third == Third::throws) {
                throw std::runtime_error("connection refused");
            }
        }
        const std::shared_lock lock(mutex_);
        const auto raft = rafts_.find(to);
        return raft == rafts_.end() ? std::nullopt : ((*raft->second).*handler)(from, request);
    }

    std::size_t written_ = 0;
    std::shared_mutex mutex_;  ///< Of `rafts_`, for the threads that make calls.
    std::map<NodeId, MemoryLogStore> logs_;
    std::map<NodeId, std::unique_ptr<End>> ends_;
    std::map<NodeId, std::unique_ptr<Raft>> rafts_;
};

TEST(Raft, OneNodeBeginsTheClusterForAll) {
    Cluster cluster(3);

    const Reply begun = cluster[1].initialize({1, 2, 3});

    EXPECT_EQ(begun.status, ReplyStatus::ok);
    EXPECT_TRUE(begun.applied);
    EXPECT_EQ(cluster.write("a").value, "1");
    EXPECT_EQ(cluster.write("b").value, "2");
    EXPECT_EQ(cluster.read().value, "ab");
    for (const NodeId id : {1U, 2U, 3U}) {
        EXPECT_TRUE(cluster[id].wait_for(
            [](const Metrics& now) {
                return now.membership.voters == std::vector<NodeId>{1, 2, 3};
            },
            minutes(1)));
    }
    EXPECT_FALSE(cluster[2].initialize({1, 2, 3}).applied);
}

TEST(Raft, AllNodesMayBeginTheSameCluster) {
    Cluster cluster(3);
    std::vector<std::future<Reply>> begun;

    for (const NodeId id : {1U, 2U, 3U}) {
        begun.push_back(std::async(std::launch::async, [&cluster, id] {
            return cluster[id].initialize({3, 1, 2});
        }));
    }

    for (std::future<Reply>& reply : begun) {
        EXPECT_EQ(reply.get().status, ReplyStatus::ok);
    }
    EXPECT_EQ(cluster.write("a").value, "1");
    EXPECT_EQ(cluster.read().value, "a");
}

TEST(Raft, NoClusterBeginsWithImpossibleMembers) {
    Cluster cluster(1);

    for (const Membership& members :
         {Membership{}, Membership{2, 3}, Membership{1, 1}, Membership{0, 1}}) {
        const Reply reply = cluster[1].initialize(members);
        EXPECT_EQ(reply.status, ReplyStatus::malformed);
        EXPECT_NE(reply.message.find("1, this node's"), std::string::npos) << reply.message;
    }

    EXPECT_TRUE(cluster[1].initialize({1}).applied);
    EXPECT_EQ(cluster.write("a").value, "1");
}

TEST(Raft, WhoeverVotedForACandidateThatVanishedCanStillBegin) {
    Cluster cluster(3);
    const std::string request = encode(Envelope{1, 2, VoteRequest{5}});
    const std::optional<std::string> reply = cluster[2].handle_vote(1, encode_call({&request, 1}));
    const std::vector<Envelope> answers = decode_call(reply.value(), 2, 1).value();
    ASSERT_EQ(answers.size(), 1U);
    ASSERT_TRUE(std::get<VoteReply>(answers[0].message).granted);

    EXPECT_TRUE(cluster[2].initialize({1, 2, 3}, minutes(1)).applied);

    EXPECT_EQ(cluster.write("a").value, "1");
}

TEST(Raft, AFollowerNamesTheLeader) {
    Cluster cluster(3);
    EXPECT_EQ(cluster[2].client_write("x").get().message,
              "no leader is known here; try again soon");
    cluster[1].initialize({1, 2, 3});
    cluster.write("a");

    Reply refused;
    do {
        const NodeId follower = cluster.leader().metrics().id % 3 + 1;
        refused = cluster[follower].client_write("x").get();
    } while (refused.status != ReplyStatus::not_leader || refused.leader == no_node);

    EXPECT_EQ(refused.message, "forward to leader n" + std::to_string(refused.leader));
}

TEST(Raft, MembershipChanges) {
    Cluster cluster(4);
    cluster[1].initialize({1, 2, 3});
    for (int i = 0; i < 30; ++i) {
        cluster.write("x");
    }

    cluster.ask([](Raft& leader) { return leader.add_learner(4, "host:4", minutes(1)); });
    EXPECT_TRUE(cluster[4].wait_for(
        [](const Metrics& now) { return now.membership.addresses.contains(4); }, minutes(1)));
    cluster.ask([](Raft& leader) { return leader.add_learner(2, "", minutes(1)); });
    EXPECT_EQ(cluster.leader().metrics().membership.learners, std::vector<NodeId>{4})
        << "a voter stays one";
    EXPECT_GT(cluster.snapshot_calls, 0) << "the log no longer has its first entries";
    cluster.ask([](Raft& leader) { return leader.change_membership({2, 3, 4}, minutes(1)); });
    cluster.stop(1);
    Reply nobody;
    do {
        nobody = cluster.leader().change_membership({}, minutes(1));
    } while (nobody.status == ReplyStatus::not_leader);

    EXPECT_EQ(nobody.status, ReplyStatus::malformed);
    EXPECT_EQ(cluster.write("x").value, "31");
    const Metrics now = cluster.leader().metrics();
    EXPECT_EQ(now.membership.voters, (std::vector<NodeId>{2, 3, 4}));
    EXPECT_TRUE(now.membership.learners.empty());
}

TEST(Raft, AHangingNodeDelaysNobodyElse) {
    Cluster cluster(3);
    cluster[1].initialize({1, 2, 3});
    cluster.write("a");

    cluster.third = Cluster::Third::hangs;

    for (int i = 0; i < 50; ++i) {
        cluster.write("x");
    }
    EXPECT_EQ(cluster.read().value->size(), 51U);
}

TEST(Raft, FailedCallsAreLostMessagesAndCanBeSeen) {
    Cluster cluster(3);
    cluster.third = Cluster::Third::throws;

    cluster[1].initialize({1, 2, 3});

    EXPECT_EQ(cluster.write("a").value, "1");
    std::string problem;
    while (problem.find("to n3 failed: connection refused") == std::string::npos) {
        problem = cluster.leader().metrics().problem;
    }
    cluster.third = Cluster::Third::works;
    EXPECT_TRUE(
        cluster[3].wait_for([](const Metrics& now) { return now.last_applied > 0; }, minutes(1)));
}

TEST(Raft, BytesThatAreNoRequestAreRefusedInWords) {
    Cluster cluster(1);

    EXPECT_FALSE(cluster[1].handle_append_entries(2, "hello"));

    EXPECT_EQ(
        cluster[1].metrics().problem,
        "a call of n2 brought 5 bytes that are not a request. The handlers have to get exactly "
        "the bytes that the network was given there.");
}

TEST(Raft, AStoppedNodeAnswersNoCalls) {
    Cluster cluster(1);

    cluster[1].shutdown();

    EXPECT_FALSE(cluster[1].handle_vote(2, ""));
    EXPECT_EQ(cluster[1].client_write("x").get().message, "the node has stopped");
    EXPECT_FALSE(cluster[1].next_metrics(cluster[1].metrics()));
}

TEST(Raft, ComesBackWithWhatItsStorageHolds) {
    Cluster cluster(1);
    cluster[1].initialize({1});
    for (int i = 0; i < 25; ++i) {
        cluster.write("x");
    }

    cluster.stop(1);
    cluster.start(1);

    EXPECT_FALSE(cluster[1].initialize({1}).applied);
    EXPECT_EQ(cluster.write("x").value, "26");
}

TEST(Raft, MetricsAreAStream) {
    Cluster cluster(3);
    Metrics seen = cluster[2].metrics();
    EXPECT_TRUE(seen.membership.voters.empty());

    cluster[1].initialize({1, 2, 3});
    const Index written = cluster.write("a").position.index;

    while (seen.last_applied < written) {
        const std::optional<Metrics> next = cluster[2].next_metrics(seen, minutes(1));
        ASSERT_TRUE(next);
        EXPECT_NE(*next, seen);
        EXPECT_GE(next->term, seen.term);
        seen = *next;
    }
    EXPECT_EQ(seen.membership.voters, (std::vector<NodeId>{1, 2, 3}));
    while (cluster.leader().metrics().replication[2] < written &&
           cluster.leader().metrics().id != 2) {
        std::this_thread::sleep_for(std::chrono::milliseconds(1));
    }
}

/// Fails at once.
class FailingLogStore final : public LogStore {
  public:
    [[nodiscard]] Recovered recover() override { return {}; }

    void write(std::span<const Persist>) override { throw std::runtime_error("the disk is gone"); }
};

TEST(Raft, SaysThatItsStorageFailed) {
    class Nobody final : public RaftNetwork {
        std::optional<std::string> append_entries(NodeId, const std::string&) override {
            return std::nullopt;
        }

        std::optional<std::string> vote(NodeId, const std::string&) override {
            return std::nullopt;
        }

        std::optional<std::string> install_snapshot(NodeId, const std::string&) override {
            return std::nullopt;
        }
    } nobody;

    FailingLogStore storage;
    Raft raft(1, {}, nobody, storage, [] { return std::make_unique<Text>(); });

    EXPECT_NE(raft.initialize({1}).status, ReplyStatus::malformed);

    const auto failed = [](const Metrics& now) { return !now.failure.empty(); };
    EXPECT_EQ(raft.wait_for(failed, minutes(1)).value().failure, "the disk is gone");
    EXPECT_FALSE(raft.wait_for([](const Metrics&) { return false; }, minutes(1)));
}

}  // namespace
}  // namespace squall::raft::api::raft_test
