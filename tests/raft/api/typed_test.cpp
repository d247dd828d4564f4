#include "raft/api/typed.hpp"

#include <cmath>
#include <cstdint>
#include <limits>
#include <string>
#include <vector>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "raft/api/memory_network.hpp"
#include "tests/raft/api/member_setup.hpp"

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

struct Gauge : Mismatched<int, int> {
    std::vector<double> values;
    nlohmann::json extra;
    NLOHMANN_DEFINE_TYPE_INTRUSIVE(Gauge, values, extra)
};

template <class State>
State through_snapshot(const State& state) {
    TypedStateMachine<State> restored;
    EXPECT_TRUE(restored.restore(TypedStateMachine<State>(state).snapshot()));
    return restored.state();
}

TEST(TypedStateMachine, SnapshotsKeepValuesThatJsonTextLacks) {
    const double infinity = std::numeric_limits<double>::infinity();
    const std::vector<double> values{infinity, -infinity, 0.1, 1e-320};

    EXPECT_EQ(through_snapshot(Gauge{{}, values, {}}).values, values);
    EXPECT_TRUE(std::isnan(through_snapshot(Gauge{{}, {std::nan("")}, {}}).values.at(0)));
    EXPECT_EQ(through_snapshot(Words{{"\xff"}}).words.at(0), "\xff");
    // As text, these two would be read back without an error, but changed.
    EXPECT_TRUE(through_snapshot(Gauge{{}, {}, infinity}).extra.is_number());
    EXPECT_TRUE(through_snapshot(Gauge{{}, {}, nlohmann::json::binary({1})}).extra.is_binary());
}

TEST(TypedStateMachine, OrdinarySnapshotsKeepTheFirstFormat) {
    const std::string released = R"({"extra":null,"values":[0.5]})";
    TypedStateMachine<Gauge> machine;

    ASSERT_TRUE(machine.restore(released));

    EXPECT_EQ(machine.snapshot(), released);
}

/// Reads `null` as NaN, as programs for format 1 may do.
struct Ratio : Mismatched<int, int> {
    double value = 0;

    friend void to_json(nlohmann::json& tree, const Ratio& ratio) { tree = ratio.value; }

    friend void from_json(const nlohmann::json& tree, Ratio& ratio) {
        ratio.value = tree.is_null() ? std::nan("") : tree.get<double>();
    }
};

TEST(TypedStateMachine, AStateThatRestoresItsOwnNanKeepsTheFirstFormat) {
    EXPECT_EQ(TypedStateMachine<Ratio>(Ratio{{}, -std::nan("")}).snapshot(), "null");
    EXPECT_EQ(through_snapshot(Ratio{{}, HUGE_VAL}).value, HUGE_VAL);
}

TEST(TypedStateMachine, DamagedBinarySnapshotsAreRefused) {
    const std::string whole = TypedStateMachine<Words>(Words{{"\xff"}}).snapshot();
    TypedStateMachine<Words> machine;

    for (std::size_t size = 0; size < whole.size(); ++size) {
        EXPECT_FALSE(machine.restore(whole.substr(0, size))) << size;
    }
    EXPECT_FALSE(machine.restore(whole + "x"));
    EXPECT_FALSE(machine.restore(whole.substr(0, 2) + std::string(1'000'000, '\x91')));
}

/// Encodes the state wrongly, and everything else as JSON.
struct OneWayCodec : JsonCodec {
    using JsonCodec::encode;

    static std::string encode(const Words& /*state*/) { return "{}"; }
};

template <bool Seeks>
struct StreamedWords : Words {
    void save(std::ostream& out) const {
        for (const std::string& word : words) {
            out << word << '\n';
        }
    }

    bool load(std::istream& in) {
        if (Seeks && !in.seekg(0)) {
            return false;
        }
        for (std::string word; std::getline(in, word);) {
            words.push_back(word);
        }
        return true;
    }
};

/// A broken state machine stops at its first snapshot. Its correction recovers from the log, and
/// then from a snapshot of its own.
void expect_recovery_after(const replica::MakeStateMachine& broken,
                           const replica::MakeStateMachine& corrected) {
    const member_test::Scratch scratch;
    MemoryNetwork network;
    replica::ReplicaConfig config;
    config.core.id = 1;
    config.core.voters = {1};
    config.core.compaction_margin = 0;
    config.snapshot_interval = 6;
    {
        DiskLogStore log(scratch.of(1), 1);
        Node node({config, log, network.at(1), broken});
        for (int i = 0; i < 6; ++i) {
            TypedClient<Words>(node).submit({"kept", 0}).wait();
        }
        ASSERT_TRUE(member_test::eventually([&] { return node.status().stopped; }));
        EXPECT_THAT(node.status().failure, testing::HasSubstr("cannot be read back"));
    }
    for (const bool has_snapshot : {false, true}) {
        DiskLogStore log(scratch.of(1), 1);
        Node node({config, log, network.at(1), corrected});
        EXPECT_TRUE(!has_snapshot || node.status().core.snapshot > 0);
        EXPECT_EQ(TypedClient<Words>(node).query(2).get().value,
                  std::vector<std::string>(2, "kept"));
        ASSERT_TRUE(member_test::eventually([&] { return node.status().core.snapshot > 0; }));
    }
}

TEST(TypedStateMachine, AnUnreadableSnapshotNeverReplacesTheLog) {
    expect_recovery_after(make_typed<Words, OneWayCodec>, make_typed<Words>);
}

TEST(TypedStateMachine, AnUnreadableStreamedSnapshotNeverReplacesTheLog) {
    expect_recovery_after(make_streaming_typed<StreamedWords<true>>,
                          make_streaming_typed<StreamedWords<false>>);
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

struct RenamedWords : Words {
    struct Command {
        std::string text;
        NLOHMANN_DEFINE_TYPE_INTRUSIVE(Command, text)
    };

    Response apply(const Command& command) { return Words::apply({command.text}); }
};

TEST_F(Typed, ANodeStopsInsteadOfSkippingACommittedCommand) {
    expect_round_trip(TypedClient<Words>(start()));
    node.reset();
    EXPECT_EQ(start(make_typed<RenamedWords>).query("9").get().value, std::nullopt);
    EXPECT_NE(node->status().failure.find("cannot be decoded"), std::string::npos);
    node.reset();
    EXPECT_EQ(start().query("9").get().value, R"(["apple"])");
}

TEST_F(Typed, GarbageThatAnEarlierReleaseLoggedDoesNotStopTheNode) {
    Persist write;
    write.append = {
        {1, 1, EntryKind::command, replica::encode_command({7, 1}, std::string("\1\0\0\0?", 5))}};
    log.write({&write, 1});
    expect_round_trip(TypedClient<Words>(start()));
}

}  // namespace
}  // namespace squall::raft::api
