// Elections with threads and real time: no test here depends on how long something takes, only on
// what comes in the end. elector_test.cpp has the rules themselves.
#include "raft/api/election.hpp"

#include <atomic>
#include <future>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <stdexcept>
#include <string>
#include <thread>
#include <vector>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "raft/api/elector.hpp"

namespace squall::raft::api {
namespace {

using namespace std::chrono_literals;
using ::testing::HasSubstr;

void send_nowhere(NodeId /*to*/, std::string_view /*bytes*/) {}

/// Leads alone.
ElectionParts alone(LogStore* log = nullptr) {
    return {.id = 7,
            .min_node = 0,
            .election_timeout = 15ms,
            .heartbeat_interval = 5ms,
            .send = send_nowhere,
            .log = log};
}

ElectionStatus once_it_leads(const Election& election) {
    ElectionStatus status = election.status();
    while (status.leader == no_node) {
        std::this_thread::sleep_for(std::chrono::milliseconds(1));
        status = election.status();
    }
    return status;
}

class ThreeElections {
  public:
    ThreeElections() {
        for (const NodeId id : {1U, 2U, 3U}) {
            nodes_[id] = std::make_unique<Election>(ElectionParts{
                .id = id, .min_node = 2, .send = [this, id](NodeId to, std::string_view bytes) {
                    nodes_.at(to)->arrived(id, bytes);
                }});
        }
        for (auto& [id, node] : nodes_) {
            for (const NodeId other : {1U, 2U, 3U}) {
                node->add_node(other);
            }
        }
    }

    ~ThreeElections() {
        for (auto& [id, node] : nodes_) {
            node->stop();
        }
    }

    ThreeElections(const ThreeElections&) = delete;
    ThreeElections& operator=(const ThreeElections&) = delete;

    Election& operator[](NodeId id) { return *nodes_.at(id); }

    /// As soon as all that still take part name the same one of them.
    NodeId leader() {
        while (true) {
            std::set<NodeId> taking_part;
            std::set<NodeId> named;
            for (const auto& [id, node] : nodes_) {
                if (const ElectionStatus status = node->status(); !status.ended) {
                    taking_part.insert(id);
                    named.insert(status.leader);
                }
            }
            if (named.size() == 1 && taking_part.contains(*named.begin())) {
                return *named.begin();
            }
            std::this_thread::sleep_for(std::chrono::milliseconds(1));
        }
    }

  private:
    std::map<NodeId, std::unique_ptr<Election>> nodes_;
};

TEST(Election, AnotherNodeLeadsWhenTheLeaderLeaves) {
    ThreeElections nodes;
    const NodeId first = nodes.leader();

    nodes[first].remove_node(first);
    while (!nodes[first].status().ended) {
        std::this_thread::sleep_for(std::chrono::milliseconds(1));
    }

    EXPECT_EQ(nodes[first].status().leader, no_node);
    EXPECT_NE(nodes.leader(), first);
}

TEST(Election, WithAMessageTimeoutABlockedSendDelaysOnlyItsOwnPeer) {
    std::promise<void> release;
    const std::shared_future<void> released = release.get_future();
    std::atomic<bool> blocked = false;
    std::atomic<int> sent_meanwhile = 0;
    std::atomic<bool> warned = false;
    ElectionParts parts = alone();
    parts.nodes = {2, 3};
    parts.message_timeout = 20ms;
    parts.send = [&](NodeId to, std::string_view) {
        if (to == 2) {
            blocked = true;
            released.wait();
        } else if (blocked) {
            ++sent_meanwhile;
        }
    };
    parts.logger = [&](LogLevel, std::string_view line) {
        if (line.ends_with("to node 2 after message_timeout")) {
            warned = true;
        }
    };
    const Election election(std::move(parts));

    // Requests for votes are at least 15 ms apart, so the first ones to node 2 have expired by
    // then.
    while (sent_meanwhile < 8) {
        std::this_thread::sleep_for(1ms);
    }
    release.set_value();
    while (!warned) {
        std::this_thread::sleep_for(1ms);
    }
    EXPECT_FALSE(election.status().ended);
}

TEST(Election, WithAMessageTimeoutSendMayStopTheElectionOrThrow) {
    for (const std::string failure : {"", "no route"}) {
        std::promise<std::string> ended;
        ElectionParts parts = alone();
        parts.min_node = 1;
        parts.message_timeout = Duration::max();
        std::optional<Election> election;
        parts.send = [&](NodeId, std::string_view) {
            if (!failure.empty()) {
                throw std::runtime_error(failure);
            }
            election->stop();
        };
        parts.on_change = [&](const ElectionStatus& status) { ended.set_value(status.failure); };
        election.emplace(std::move(parts)).add_node(2);

        EXPECT_EQ(ended.get_future().get(), failure);
        election->stop();
    }
}

TEST(Election, RefusesANegativeMessageTimeout) {
    ElectionParts parts = alone();
    parts.message_timeout = -1ms;
    EXPECT_THROW(Election{parts}, std::invalid_argument);
}

TEST(Election, TellsEachChange) {
    std::vector<ElectionStatus> told;
    ElectionParts parts = alone();
    parts.on_change = [&told](const ElectionStatus& status) { told.push_back(status); };

    {
        Election election(std::move(parts));
        once_it_leads(election);
        election.stop();
    }

    // A busy machine may have kept it from saying that it leads in time, so there may be more.
    ASSERT_GE(told.size(), 2U);
    EXPECT_EQ(told.front().leader, 7);
    EXPECT_EQ(owner_of(told.front().term), 7);
    EXPECT_EQ(told.back(), (ElectionStatus{.ended = true}));
}

/// Polling could miss the first term, so this listens for changes.
Term first_term_led(LogStore* log) {
    Term first = 0;
    ElectionParts parts = alone(log);
    parts.on_change = [&first](const ElectionStatus& status) {
        if (first == 0 && status.leader != no_node) {
            first = status.term;
        }
    };
    once_it_leads(Election(std::move(parts)));
    return first;
}

TEST(Election, OnlyALogStoreKeepsTermsFromBeingLedTwice) {
    MemoryLogStore log;

    const Term first = first_term_led(&log);
    const Term second = first_term_led(&log);
    const Term forgotten = first_term_led(nullptr);

    EXPECT_GT(second, first);
    EXPECT_EQ(forgotten, first);
}

TEST(Election, DropsNonsense) {
    Election election(alone());
    election.add_node(8);

    election.arrived(8, "");
    election.arrived(8, "nonsense");
    election.arrived(8, encode(Message(AppendRequest{})));
    election.arrived(9, encode(Message(Heartbeat{election_ids_end + 9})));
    election.remove_node(8);

    EXPECT_EQ(once_it_leads(election).leader, 7);
}

std::string why_not(ElectionParts parts) {
    try {
        const Election election(std::move(parts));
    } catch (const std::invalid_argument& error) {
        return error.what();
    }
    return "it started";
}

TEST(Election, SaysInWordsWhyItCannotStart) {
    MemoryLogStore of_a_node;
    Persist write;
    write.append.push_back({1, 1, EntryKind::noop, {}});
    of_a_node.write({&write, 1});

    EXPECT_THAT(why_not({.id = 0, .send = send_nowhere}), HasSubstr("an id from 1 to 99999"));
    EXPECT_THAT(why_not({.id = 1, .nodes = {100'000}, .send = send_nowhere}),
                HasSubstr("node 100000"));
    EXPECT_THAT(why_not({.id = 1}), HasSubstr("needs `send`"));
    EXPECT_THAT(why_not({.id = 1, .heartbeat_interval = 200ms, .send = send_nowhere}),
                HasSubstr("at most a third"));
    EXPECT_THAT(why_not({.id = 1, .min_node = 3, .max_node = 2, .send = send_nowhere}),
                HasSubstr("no node could ever be elected"));
    EXPECT_THAT(why_not(alone(&of_a_node)), HasSubstr("holds the log of a `Node`"));
}

TEST(Election, RefusesMoreNodesThanItWasMadeFor) {
    Election election({.id = 1, .nodes = {1, 2}, .max_node = 2, .send = send_nowhere});

    election.add_node(3);
    election.add_node(3);
    EXPECT_THROW(election.add_node(4), std::invalid_argument);
    election.remove_node(2);
    election.add_node(4);
}

class DeadLogStore final : public LogStore {
  public:
    [[nodiscard]] Recovered recover() override { return {}; }

    void write(std::span<const Persist> /*writes*/) override {
        throw std::runtime_error("the disk is gone");
    }
};

TEST(Election, NeverLeadsOnWhatItCouldNotKeep) {
    DeadLogStore log;
    const Election election(alone(&log));

    while (!election.status().ended) {
        std::this_thread::sleep_for(std::chrono::milliseconds(1));
    }

    EXPECT_EQ(election.status().failure, "the disk is gone");
    EXPECT_EQ(election.status().leader, no_node);
}

}  // namespace
}  // namespace squall::raft::api
