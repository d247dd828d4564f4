// The program's side of Maelstrom's protocol, through real pipes.
#include "raft/api/maelstrom.hpp"

#include <array>
#include <chrono>
#include <fcntl.h>
#include <memory>
#include <optional>
#include <poll.h>
#include <stdexcept>
#include <thread>
#include <unistd.h>
#include <utility>
#include <vector>

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <nlohmann/json.hpp>

#include "raft/api/maelstrom_members.hpp"

namespace squall::raft::api {
namespace {

using namespace std::chrono_literals;
using nlohmann::json;
using testing::ElementsAre;
using testing::HasSubstr;

/// Longer than any machine needs; nothing waits for it to pass.
constexpr auto long_enough = 30s;

class Pipe {
  public:
    Pipe() {
        if (::pipe2(ends_.data(), O_CLOEXEC) != 0) {
            throw std::runtime_error("no pipe");
        }
    }

    ~Pipe() {
        close_reader();
        close_writer();
    }

    Pipe(const Pipe&) = delete;
    Pipe& operator=(const Pipe&) = delete;

    [[nodiscard]] int reader() const { return ends_[0]; }

    [[nodiscard]] int writer() const { return ends_[1]; }

    void close_reader() { close_end(0); }

    void close_writer() { close_end(1); }

    void write(std::string_view text) const {
        while (!text.empty()) {
            const ssize_t written = ::write(writer(), text.data(), text.size());
            ASSERT_GT(written, 0);
            text.remove_prefix(static_cast<std::size_t>(written));
        }
    }

    /// The next line, as JSON; null when the writer is gone.
    [[nodiscard]] json read() {
        while (text_.find('\n') == std::string::npos) {
            std::array<char, 4096> buffer{};
            const ssize_t got = ::read(reader(), buffer.data(), buffer.size());
            if (got <= 0) {
                return nullptr;
            }
            text_.append(buffer.data(), static_cast<std::size_t>(got));
        }
        const std::string line = text_.substr(0, text_.find('\n'));
        text_.erase(0, line.size() + 1);
        return json::parse(line);
    }

  private:
    void close_end(std::size_t end) {
        if (ends_[end] >= 0) {
            ::close(std::exchange(ends_[end], -1));
        }
    }

    std::array<int, 2> ends_{-1, -1};
    std::string text_;
};

std::string line_from(const std::string& from, const std::string& body) {
    return fmt::format("{{\"src\":\"{}\",\"dest\":\"n2\",\"body\":{}}}\n", from, body);
}

const std::string init =
    line_from("c0", R"({"type":"init","msg_id":1,"node_id":"n2","node_ids":["n1","n2","n3"]})");

/// A node that has got its init, and its other side.
struct Started {
    Pipe input;
    Pipe output;
    std::unique_ptr<MaelstromNode> node;
    json answer_to_init;

    Started() {
        input.write(init);
        node = std::make_unique<MaelstromNode>(input.reader(), output.writer());
        answer_to_init = output.read();
    }

    template <typename Event>
    Event expect(const std::string& from, const std::string& body) {
        input.write(line_from(from, body));
        auto event = node->next(long_enough);
        if (!std::holds_alternative<Event>(event)) {
            ADD_FAILURE() << "another event, " << event.index() << ", for " << body;
            return {};
        }
        return std::get<Event>(std::move(event));
    }

    json answered() {
        const json line = output.read();
        EXPECT_EQ(line.at("src"), "n2");
        EXPECT_EQ(line.at("dest"), "c7");
        return line.at("body");
    }
};

std::string why_not(const std::string& text) {
    Pipe input;
    const Pipe output;
    input.write(text);
    input.close_writer();
    try {
        const MaelstromNode node(input.reader(), output.writer());
    } catch (const std::runtime_error& error) {
        return error.what();
    }
    return "it started";
}

using Request = MaelstromNode::Request;
using Kind = MaelstromNode::Kind;

TEST(MaelstromMembers, OnlyWellFormedChangesReachTheProgram) {
    Started started;
    std::vector<std::vector<MemberChange>> requested;
    serve_members(
        *started.node,
        [] {
            return MembersView{true, 7, {1, 2, 99}, true};
        },
        [&](std::vector<MemberChange> changes) { requested.push_back(std::move(changes)); });

    for (const std::string changes :
         {"7", "[1]", R"({"n1":1})", R"({"n1":"voter","n9":"voter"})", R"({"n3":"learner"})"}) {
        started.input.write(
            line_from("c0", R"({"type":"change_members","changes":)" + changes + "}"));
    }
    started.input.write(line_from("c0", R"({"type":"members","msg_id":5})"));
    started.input.close_writer();
    ASSERT_TRUE(std::holds_alternative<MaelstromNode::Ended>(started.node->next(long_enough)));

    EXPECT_THAT(requested, ElementsAre(ElementsAre(MemberChange{3, MemberChange::To::learner})));
    const json body = started.output.read()["body"];
    EXPECT_EQ(body["in_reply_to"], 5);
    EXPECT_EQ(body["voters"], json({"n1", "n2"}));
    EXPECT_EQ(body["replaceable"], false);
}

TEST(MaelstromNode, LearnsWhoItIsAndAnswersInit) {
    const Started started;

    EXPECT_EQ(started.answer_to_init,
              json::parse(R"({"src":"n2","dest":"c0","body":{"type":"init_ok","in_reply_to":1}})"));
    EXPECT_EQ(started.node->names().self, "n2");
    EXPECT_EQ(started.node->names().id, 2);
    EXPECT_THAT(started.node->names().everybody, ElementsAre(1, 2, 3));
    EXPECT_EQ(started.node->name_of(3), "n3");
}

TEST(MaelstromNode, SaysInWordsWhyItCannotStart) {
    EXPECT_THAT(why_not(""), HasSubstr("ended before `init`"));
    EXPECT_THAT(why_not("hello\n"), HasSubstr("not an `init` message: hello. This program speaks"));
    EXPECT_THAT(why_not(line_from("c1", R"({"type":"read","msg_id":1,"key":1})")),
                HasSubstr("not an `init` message"));
    EXPECT_THAT(
        why_not(line_from("c0", R"({"type":"init","msg_id":1,"node_id":"n4","node_ids":["n1"]})")),
        HasSubstr("node_id is not among node_ids"));
}

TEST(MaelstromNode, RefusesRequestsThatItCannotExpress) {
    Started started;

    for (const char* body : {R"({"type":"txn","msg_id":2,"txn":[["append",1,2]]})",
                             R"({"type":"generate","msg_id":2})",
                             R"({"type":"status","msg_id":2})",
                             R"({"type":"broadcast","msg_id":2,"message":1})"}) {
        started.input.write(line_from("c7", body));
        ASSERT_EQ(started.expect<Request>("c7", R"({"type":"read","msg_id":3,"key":1})").kind,
                  Kind::read)
            << body;
        EXPECT_EQ(started.answered().at("code"), 10) << body;
    }
}

TEST(MaelstromNode, ReportsMisuse) {
    Started started;
    const auto read = started.expect<Request>("c7", R"({"type":"read","msg_id":3,"key":1})");
    const std::string deep = std::string(1'000'000, '[') + std::string(1'000'000, ']');

    EXPECT_FALSE(started.node->send(no_node, "x"));
    EXPECT_FALSE(started.node->send(4, "x"));
    EXPECT_THROW(started.node->answer_leader(read, 4, 1), std::out_of_range);
    EXPECT_THROW(started.node->answer_done({}), std::invalid_argument);
    EXPECT_THROW(started.node->answer_value(read, deep), std::invalid_argument);
    EXPECT_THROW(MaelstromNode(started.input.reader(), -1), std::invalid_argument);
    EXPECT_TRUE(std::holds_alternative<MaelstromNode::Nothing>(
        started.node->next(std::chrono::nanoseconds::min())));
}

TEST(MaelstromNode, CarriesAnyBytesToAndFromOtherNodes) {
    Started started;
    std::string bytes;
    for (int byte = 0; byte < 256; ++byte) {
        bytes += static_cast<char>(byte);
    }

    EXPECT_TRUE(started.node->send(3, bytes));
    json line = started.output.read();
    EXPECT_EQ(line.at("dest"), "n3");
    line["src"] = "n1";
    line["dest"] = "n2";
    started.input.write(line.dump() + "\n");
    const auto event = started.node->next(long_enough);

    ASSERT_TRUE(std::holds_alternative<MaelstromNode::Message>(event));
    EXPECT_EQ(std::get<MaelstromNode::Message>(event).from, 1);
    EXPECT_EQ(std::get<MaelstromNode::Message>(event).bytes, bytes);
}

TEST(MaelstromNode, HandsOutRequestsAndWritesTheirAnswers) {
    Started started;
    MaelstromNode& node = *started.node;

    const auto read = started.expect<Request>("c7", R"({"type":"read","msg_id":4,"key":"k"})");
    EXPECT_EQ(read.kind, Kind::read);
    EXPECT_EQ(read.key, "\"k\"");
    node.answer_value(read, "[1,\n\"a\"]");
    EXPECT_EQ(started.answered(),
              json::parse(R"({"type":"read_ok","value":[1,"a"],"in_reply_to":4})"));

    const auto write =
        started.expect<Request>("c7", R"({"type":"write","msg_id":5,"key":1,"value":"v"})");
    EXPECT_EQ(write.kind, Kind::write);
    EXPECT_EQ(write.key, "1");
    EXPECT_EQ(write.value, "\"v\"");
    node.answer_done(write);
    EXPECT_EQ(started.answered(), json::parse(R"({"type":"write_ok","in_reply_to":5})"));

    const auto cas = started.expect<Request>(
        "c7", R"({"type":"cas","msg_id":6,"key":1,"from":2,"to":3,"create_if_not_exists":true})");
    EXPECT_EQ(cas.kind, Kind::cas);
    EXPECT_EQ(cas.expected, "2");
    EXPECT_EQ(cas.value, "3");
    EXPECT_TRUE(cas.create);
    node.answer_done(cas);
    EXPECT_EQ(started.answered(), json::parse(R"({"type":"cas_ok","in_reply_to":6})"));
    node.answer_error(cas, MaelstromNode::Error::other_value, "it is 4");
    EXPECT_EQ(started.answered(),
              json::parse(R"({"type":"error","code":22,"text":"it is 4","in_reply_to":6})"));

    const auto leader = started.expect<Request>("c7", R"({"type":"leader","msg_id":7})");
    EXPECT_EQ(leader.kind, Kind::leader);
    node.answer_leader(leader, 3, 9);
    EXPECT_EQ(started.answered(),
              json::parse(R"({"type":"leader_ok","leader":"n3","term":9,"in_reply_to":7})"));
    node.answer_leader(leader, no_node, 9);
    EXPECT_EQ(started.answered().at("leader"), nullptr);
}

TEST(MaelstromNode, RefusesAValueThatIsNoJson) {
    Started started;
    const auto read = started.expect<Request>("c7", R"({"type":"read","msg_id":4,"key":"k"})");

    EXPECT_THROW(started.node->answer_value(read, "plain"), std::invalid_argument);
}

TEST(MaelstromNode, AnswersByItselfWhatTheProgramNeedNotKnow) {
    Started started;
    started.input.write(line_from("c7", R"({"type":"write","msg_id":1,"key":1})"));
    started.input.write(line_from("c7", R"({"type":"dance","msg_id":2})"));
    started.input.write(line_from("c7", R"({"type":"echo","msg_id":3,"echo":[1]})"));
    started.input.write(line_from(
        "c7", fmt::format(R"({{"type":"read","msg_id":4,"key":"{}"}})", std::string(5000, 'k'))));
    started.input.write("nonsense\n");

    const auto event = started.node->next(0s);

    EXPECT_TRUE(std::holds_alternative<MaelstromNode::Nothing>(event));
    EXPECT_EQ(started.answered().at("code"), 12);
    EXPECT_EQ(started.answered().at("code"), 10);
    EXPECT_EQ(started.answered().at("echo"), json::parse("[1]"));
    EXPECT_EQ(started.answered().at("code"), 12);
}

TEST(MaelstromNode, TellsPatienceThatIsOverFromTheEndOfTheInput) {
    Started started;

    const auto nothing = started.node->next(1ms);
    started.input.write(line_from("n3", R"({"type":"raft","frame":""})"));
    started.input.close_writer();
    const auto last = started.node->next(long_enough);
    const auto end = started.node->next(std::chrono::nanoseconds::max());

    EXPECT_TRUE(std::holds_alternative<MaelstromNode::Nothing>(nothing));
    EXPECT_TRUE(std::holds_alternative<MaelstromNode::Message>(last));
    EXPECT_TRUE(std::holds_alternative<MaelstromNode::Ended>(end));
}

TEST(MaelstromNode, NeverWaitsForWhoeverReadsItsOutput) {
    Started started;
    const std::string large(std::size_t{4} << 20U, 'x');

    int sent = 0;
    while (started.node->send(1, large)) {
        ++sent;
    }
    EXPECT_GT(sent, 5);
    EXPECT_LT(sent, 20);
    EXPECT_FALSE(started.node->send(1, large + "x"));

    started.output.close_reader();
    started.node.reset();  // Ends although nobody took the messages.
}

TEST(MaelstromNode, WritesFromManyThreadsWholeLines) {
    Started started;
    constexpr int each = 200;
    const std::string bytes(3000, 'x');

    std::vector<std::thread> threads;
    threads.reserve(4);
    for (int thread = 0; thread < 4; ++thread) {
        threads.emplace_back([&] {
            for (int i = 0; i < each; ++i) {
                started.node->send(1, bytes);
            }
        });
    }
    for (int i = 0; i < 4 * each; ++i) {
        EXPECT_EQ(started.output.read().at("dest"), "n1");
    }
    for (std::thread& thread : threads) {
        thread.join();
    }
}

TEST(MaelstromNode, DurableDataGoesWhereSquallSays) {
    ::unsetenv("RAFT_DATA_DIR");
    ::setenv("SQUALL_DATA_DIR", "/some/where", 1);
    EXPECT_EQ(data_directory(), "/some/where");
    ::unsetenv("SQUALL_DATA_DIR");
    EXPECT_THROW(static_cast<void>(data_directory()), std::runtime_error);
}

}  // namespace
}  // namespace squall::raft::api
