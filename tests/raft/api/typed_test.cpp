#include "raft/api/typed.hpp"

#include <cstdint>
#include <string>
#include <vector>

#include <gtest/gtest.h>

#include "raft/api/memory_network.hpp"

namespace squall::raft::api {
namespace {

using replica::ReplyStatus;

/// Appends words. Responses are prefixes, which can end inside a UTF-8 character.
struct Words {
    struct Command {
        std::string word;
        std::size_t echoed = 0;
        NLOHMANN_DEFINE_TYPE_INTRUSIVE(Command, word, echoed)
    };

    using Response = std::string;
    using Query = std::size_t;
    using QueryResponse = std::vector<std::string>;

    Response apply(const Command& command) {
        words.push_back(command.word);
        return command.word.substr(0, command.echoed);
    }

    [[nodiscard]] QueryResponse query(std::size_t most) const {
        QueryResponse first = words;
        first.resize(std::min(most, first.size()));
        return first;
    }

    std::vector<std::string> words;
    NLOHMANN_DEFINE_TYPE_INTRUSIVE(Words, words)
};

/// A client's idea of `Words`, with other types.
template <class Request, class Result>
struct Mismatched {
    using Command = Request;
    using Response = Result;
    using Query = Request;
    using QueryResponse = Result;

    Result apply(const Request& /*command*/) { return {}; }

    [[nodiscard]] Result query(const Request& /*query*/) const { return {}; }
};

struct CborCodec {
    template <class T>
    static std::string encode(const T& value) {
        std::string bytes;
        nlohmann::json::to_cbor(nlohmann::json(value), bytes);
        return bytes;
    }

    template <class T>
    static T decode(std::string_view bytes) {
        return nlohmann::json::from_cbor(bytes).get<T>();
    }
};

class NoPeers final : public RaftNetwork {
  public:
    std::optional<std::string> append_entries(NodeId, const std::string&) override { return {}; }

    std::optional<std::string> vote(NodeId, const std::string&) override { return {}; }

    std::optional<std::string> install_snapshot(NodeId, const std::string&) override { return {}; }
};

class Typed : public testing::Test {
  protected:
    Node& start(replica::MakeStateMachine make = make_typed<Words>) {
        replica::ReplicaConfig config;
        config.core.id = 1;
        config.core.voters = {1};
        node = std::make_shared<Node>(NodeParts{config, log, network.at(1), std::move(make)});
        return *node;
    }

    template <class Client>
    static void expect_round_trip(const Client& client) {
        const auto written = client.submit({"apple", 3}).get();
        EXPECT_EQ(written.status, ReplyStatus::ok) << written.message;
        EXPECT_EQ(written.value, "app");
        EXPECT_GT(written.position.index, 0U);
        EXPECT_EQ(client.query(9).get().value, std::vector<std::string>{"apple"});
    }

    MemoryNetwork network;
    MemoryLogStore log;
    std::shared_ptr<Node> node;
};

TEST_F(Typed, RoundTripOverNode) {
    expect_round_trip(TypedClient<Words>(start()));
}

TEST_F(Typed, RoundTripOverMailbox) {
    start();
    expect_round_trip(TypedClient<Words>(Mailbox(node)));
}

TEST_F(Typed, RoundTripOverRaftOnceItLeads) {
    NoPeers peers;
    Raft raft(1, {}, peers, log, make_typed<Words>);
    const TypedClient<Words> client(raft);
    const auto refused = client.submit({"early", 1}).get();
    EXPECT_EQ(refused.status, ReplyStatus::not_leader);
    EXPECT_FALSE(refused.value);

    raft.initialize({1});
    ASSERT_TRUE(raft.wait_for([](const Metrics& now) { return now.state == Role::leader; }));

    expect_round_trip(client);
}

TEST_F(Typed, OwnCodecReplacesJson) {
    expect_round_trip(TypedClient<Words, CborCodec>(start(make_typed<Words, CborCodec>)));

    EXPECT_EQ(TypedClient<Words>(*node).submit({"json", 1}).get().status, ReplyStatus::malformed);
}

TEST_F(Typed, UndecodableRequestsFailAlone) {
    start();
    const std::vector<std::string> inputs{
        "", "{", "\xff", "null", R"({"word":1,"echoed":1})", std::string(1'000'000, '[')};
    for (const std::string& bytes : inputs) {
        EXPECT_EQ(node->submit(bytes).get().status, ReplyStatus::malformed);
    }
    const TypedClient<Mismatched<std::string, int>> other(*node);
    EXPECT_EQ(other.submit("text").get().status, ReplyStatus::malformed);
    EXPECT_EQ(other.query("text").get().status, ReplyStatus::malformed);

    EXPECT_EQ(node->status().failure, "");
    expect_round_trip(TypedClient<Words>(*node));
}

TEST_F(Typed, AppliedCommandWithoutUsableResponseIsUnknown) {
    const TypedClient<Words> client(start());

    const auto unencodable = client.submit({"é", 1}).get();
    const auto undecodable =
        TypedClient<Mismatched<Words::Command, int>>(*node).submit({"b", 1}).get();
    const auto query = TypedClient<Mismatched<int, int>>(*node).query(1).get();

    EXPECT_EQ(unencodable.status, ReplyStatus::unknown);
    EXPECT_EQ(undecodable.status, ReplyStatus::unknown);
    EXPECT_TRUE(undecodable.message.starts_with("cannot decode the response"));
    EXPECT_EQ(query.status, ReplyStatus::malformed);
    EXPECT_EQ(client.query(9).get().value, (std::vector<std::string>{"é", "b"}));
}

TEST_F(Typed, MisuseThrowsAndSendsNothing) {
    const TypedClient<Words> client(start());

    EXPECT_THROW(static_cast<void>(client.submit({"\xff", 1})), std::invalid_argument);
    EXPECT_THROW(client.submit({"a", 1}, nullptr), std::invalid_argument);

    expect_round_trip(client);
}

TEST(TypedStateMachine, SnapshotOfACopyRestoresTheStateOfThatMoment) {
    TypedStateMachine<Words> machine(Words{{"a"}});
    const auto copy = machine.copy();
    ASSERT_TRUE(machine.apply(JsonCodec::encode(Words::Command{"b", 0})));

    EXPECT_FALSE(machine.restore(R"({"words":7})"));
    ASSERT_TRUE(machine.restore(copy->snapshot()));

    EXPECT_EQ(machine.state().words, std::vector<std::string>{"a"});
}

TEST(JsonCodec, LimitsNestingButNotBracketsInStrings) {
    const auto nested = [](std::size_t depth) {
        return std::string(depth, '[') + std::string(depth, ']');
    };
    const std::string text = "\"" + nested(1000);

    EXPECT_TRUE(JsonCodec::decode<nlohmann::json>(nested(JsonCodec::max_depth)).is_array());
    EXPECT_THROW(
        static_cast<void>(JsonCodec::decode<nlohmann::json>(nested(JsonCodec::max_depth + 1))),
        std::invalid_argument);
    EXPECT_EQ(JsonCodec::decode<std::string>(JsonCodec::encode(text)), text);
}

}  // namespace
}  // namespace squall::raft::api
