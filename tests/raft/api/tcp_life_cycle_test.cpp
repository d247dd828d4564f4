// A TcpTransport by itself: its options, and every order of its calls.
#include <atomic>
#include <future>
#include <memory>
#include <stdexcept>
#include <thread>
#include <vector>

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <rapidcheck/gtest.h>
#include <rapidcheck/state.h>

#include "raft/api/tcp_transport.hpp"
#include "raft/net/ask.hpp"

namespace squall::raft::api::tcp_life_cycle {
namespace {

[[nodiscard]] net::Answer request(const std::string& address, const std::string& question) {
    return net::ask(*net::parse_address(address), 1, question, std::chrono::seconds(30));
}

void discard(const Envelope&) {}

enum class Phase : std::uint8_t { listening, running, stopped };

struct Subject {
    Subject() { renew(); }

    void renew() {
        transport = std::make_unique<TcpTransport>(1, "127.0.0.1:0");
        transport->answer_questions(
            [this, own = transport.get()](const std::string& question,
                                          const TcpTransport::Reply& reply) {
                if (question == "throw") {
                    throw std::runtime_error("from the handler");
                }
                if (question == "stop") {
                    own->stop();
                }
                reply(question);
                const std::scoped_lock lock(mutex);
                last_reply = reply;
            });
    }

    std::mutex mutex;
    TcpTransport::Reply last_reply = [](const std::string&) {};
    std::unique_ptr<TcpTransport> transport;
};

using Step = rc::state::Command<Phase, Subject>;

struct Start : Step {
    void apply(Phase& phase) const override {
        phase = phase == Phase::listening ? Phase::running : phase;
    }

    void run(const Phase& phase, Subject& subject) const override {
        if (phase == Phase::listening) {
            RC_ASSERT_THROWS_AS(subject.transport->start({}), std::invalid_argument);
            subject.transport->start(discard);
        } else {
            RC_ASSERT_THROWS_AS(subject.transport->start(discard), std::logic_error);
        }
    }
};

struct Use : Step {
    void run(const Phase& phase, Subject& subject) const override {
        Membership members{1, 2};
        members.addresses[2] = subject.transport->address();
        subject.transport->know(members);
        subject.transport->send({1, 2, Heartbeat{1, 0, 0}});
        if (phase == Phase::running) {
            RC_ASSERT(
                request(subject.transport->address(), "throw").payload.value_or("none").empty());
            RC_ASSERT(request(subject.transport->address(), "x").payload.value_or("") == "x");
        } else {
            RC_ASSERT(subject.transport->reachable().empty());
        }
        const std::scoped_lock lock(subject.mutex);
        subject.last_reply("late");
    }
};

struct StopOnSeveralThreads : Step {
    void apply(Phase& phase) const override { phase = Phase::stopped; }

    void run(const Phase&, Subject& subject) const override {
        const auto stop = [&subject] {
            subject.transport->send({1, 2, Heartbeat{1, 0, 0}});
            subject.transport->stop();
            return request(subject.transport->address(), "x").payload.has_value();
        };
        auto other = std::async(std::launch::async, stop);
        RC_ASSERT_FALSE(stop());
        RC_ASSERT_FALSE(other.get());
    }
};

struct StopFromACallback : Step {
    void checkPreconditions(const Phase& phase) const override { RC_PRE(phase == Phase::running); }

    void apply(Phase& phase) const override { phase = Phase::stopped; }

    void run(const Phase&, Subject& subject) const override {
        RC_ASSERT_FALSE(request(subject.transport->address(), "stop").payload.has_value());
    }
};

struct Replace : Step {
    void apply(Phase& phase) const override { phase = Phase::listening; }

    void run(const Phase&, Subject& subject) const override { subject.renew(); }
};

RC_GTEST_PROP(TcpTransportLifeCycle, EveryCallWorksOrThrows, ()) {
    Subject subject;
    const auto steps = *rc::gen::scale(
        0.2,
        rc::state::gen::commands(
            Phase::listening,
            rc::state::gen::
                execOneOfWithArgs<Start, Use, StopOnSeveralThreads, StopFromACallback, Replace>()));
    rc::state::runAll(steps, Phase::listening, subject);
}

TEST(TcpTransportLifeCycle, ACallbackMayDestroyTheTransport) {
    auto transport = std::make_unique<TcpTransport>(1, "127.0.0.1:0");
    const std::string address = transport->address();
    std::atomic<bool> destroyed = false;
    transport->answer_questions([&](const std::string&, const TcpTransport::Reply&) {
        transport = nullptr;
        destroyed = true;
    });
    transport->start(discard);

    EXPECT_FALSE(request(address, "x").payload);
    EXPECT_TRUE(destroyed);
}

TEST(TcpTransportLifeCycle, AnExceptionFromReceiveIsLoggedAndStopsIt) {
    std::promise<std::string> logged;
    TcpOptions options;
    options.logger = [&logged](LogLevel, std::string_view line) {
        logged.set_value(std::string(line));
    };
    TcpTransport second(2, "127.0.0.1:0", {}, 1, options);
    TcpTransport first(1, "127.0.0.1:0", {{2, second.address()}});
    second.start([](const Envelope&) { throw std::runtime_error("from receive"); });
    first.start(discard);

    auto line = logged.get_future();
    while (line.wait_for(std::chrono::milliseconds(2)) != std::future_status::ready) {
        first.send({1, 2, Heartbeat{1, 0, 0}});
    }

    EXPECT_THAT(line.get(), testing::HasSubstr("from receive"));
    EXPECT_FALSE(request(second.address(), "x").payload);
}

TEST(TcpOptions, TheAdvertisedAddressIsApartFromTheListeningOne) {
    const TcpTransport fixed(1, "127.0.0.1:0", {}, 1, {"node1:7000"});
    const TcpTransport chosen(1, "127.0.0.1:0", {}, 1, {"node1:0"});

    EXPECT_EQ(fixed.address(), "node1:7000");
    EXPECT_EQ("127.0.0.1" + chosen.address().substr(5), chosen.listening_address());
    EXPECT_THROW(TcpTransport(1, "127.0.0.1:0", {}, 1, {"[::]:7000"}), std::runtime_error);
}

TEST(TcpOptions, APlainPortBeyondLoopbackIsAWarning) {
    std::vector<std::string> lines;
    TcpOptions options;
    options.logger = [&lines](LogLevel, std::string_view line) { lines.emplace_back(line); };

    TcpTransport(1, "127.0.0.1:0", {}, 1, options).stop();
    TcpTransport(1, "0.0.0.0:0", {}, 1, options).stop();

    EXPECT_THAT(lines, testing::ElementsAre(testing::ContainsRegex("0.0.0.0:.* without TLS")));

    testing::internal::CaptureStderr();
    TcpTransport(1, "0.0.0.0:0").stop();
    EXPECT_THAT(testing::internal::GetCapturedStderr(), testing::HasSubstr("without TLS"));
}

TEST(TcpOptions, UnusableTlsNeverFallsBackToPlainTcp) {
    EXPECT_THROW(TcpTransport(1, "127.0.0.1:0", {}, 1, {"", net::TlsFiles{}}), std::runtime_error);
}

}  // namespace
}  // namespace squall::raft::api::tcp_life_cycle
