// Faults on single messages and message types, and partitions by role.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "harness/drivers/sim/codec_audit.hpp"
#include "harness/drivers/sim/simulate.hpp"
#include "harness/drivers/sim/virtual_network.hpp"
#include "harness/search/bursts.hpp"
#include "harness/support/failure.hpp"
#include "nemesis/fault_class.hpp"
#include "raft/message.hpp"
#include "tests/harness/sim/plans.hpp"

namespace squall::harness::sim {
namespace {

using nemesis::Link;
using nemesis::MessageRule;
using std::chrono::seconds;
using ::testing::ElementsAre;
using ::testing::IsEmpty;
using ::testing::UnorderedElementsAre;
using Effect = MessageRule::Effect;

/// Sends the types a, b, a, b. Returns the arrivals of each in whole seconds.
std::vector<std::string> arrivals_under(const MessageRule& rule) {
    VirtualNetwork network(1, 2);
    network.set_rule({1, 2}, {.message = rule}, true);
    std::vector<std::string> arrivals;
    for (const char* type : {"a", "b", "a", "b"}) {
        std::string& text = arrivals.emplace_back();
        const auto sent = network.send({}, {1, 2}, true, type);
        for (const auto& delivery : sent.all()) {
            text += std::to_string(delivery.at / seconds(1));
        }
    }
    return arrivals;
}

TEST(MessageRule, AffectsOnlyItsTypeAndLetsOthersPass) {
    EXPECT_THAT(arrivals_under({Effect::hold, "b", false, seconds(2)}),
                ElementsAre("0", "2", "0", "2"));
    EXPECT_THAT(arrivals_under({Effect::hold, "b", true, seconds(2)}),
                ElementsAre("0", "2", "0", "0"));
    EXPECT_THAT(arrivals_under({Effect::drop, "", false}), ElementsAre("", "0", "", "0"));
    EXPECT_THAT(arrivals_under({Effect::duplicate, "", true, seconds(3)}),
                ElementsAre("03", "0", "0", "0"));
    EXPECT_THAT(arrivals_under({Effect::drop, "c", false}), ElementsAre("0", "0", "0", "0"));
}

TEST(MessageRule, TakesEffectAndSurvivesThePlanFormat) {
    nemesis::LinkFault links;
    for (const Link link : {Link{1, 2}, Link{2, 1}, Link{1, 3}, Link{3, 1}}) {
        links.rules[link].message = {Effect::hold, "append_reply", false, seconds(1)};
    }
    const Plan plan = plan_with("message", links);
    std::string text = to_json(plan);

    EXPECT_EQ(plan_from_json(text, "plan").faults.front().action, nemesis::Action(links));
    EXPECT_THAT(problems(simulate(plan).record), IsEmpty());

    text.replace(text.find("\"hold\""), 6, "\"keep\"");
    EXPECT_THAT(
        [&] { static_cast<void>(plan_from_json(text, "plan")); },
        ::testing::ThrowsMessage<Failure>(::testing::HasSubstr("must be hold, drop or duplicate")));
}

TEST(MessageFaults, ExposeAnAppendFromAnEarlierTerm) {
    const auto failures = [](const char* bug, const std::vector<std::string>& classes) {
        int count = 0;
        for (std::uint64_t seed = 1; seed <= 30; ++seed) {
            Plan plan = calm_plan(seed);
            plan.time_limit = seconds(8);
            plan.bug = bug;
            plan.fault_classes = classes;
            plan.fault_interval = seconds(1);
            materialise_faults(plan);
            count += problems(simulate(plan).record).empty() ? 0 : 1;
        }
        return count;
    };
    EXPECT_GT(failures("stale-leader-ae-accepted", {"message"}), 0);
    EXPECT_EQ(failures("stale-leader-ae-accepted", {}), 0);
    EXPECT_EQ(failures("", {"message"}), 0);
}

TEST(CodecAudit, DetectsAMessageThatChangesOnTheWire) {
    const auto heartbeat = [](std::uint64_t round) {
        return std::array{raft::Envelope{1, 2, raft::Heartbeat{.term = 1, .round = round}}};
    };
    EXPECT_NO_THROW(CodecAudit().check(heartbeat(1)));
    const NodeCrashGuard guard;
    EXPECT_THROW(CodecAudit().check(heartbeat(std::uint64_t{1} << 60U)), NodeCrash);
}

template <std::size_t... index>
std::vector<std::string_view> raft_message_types(std::index_sequence<index...> /*all*/) {
    return {raft::name_of(raft::Message(std::in_place_index<index>))...};
}

TEST(MessageRule, TheSearchKnowsEveryTypeOfOurRaft) {
    EXPECT_THAT(raft_message_types(std::make_index_sequence<std::variant_size_v<raft::Message>>()),
                ::testing::ElementsAreArray(Plan().facts().message_types));
}

std::vector<std::string> cuts_of(const char* shape, NodeId leader) {
    const auto fault =
        nemesis::find_fault_class("partition")
            ->resolve({.name = "partition", .shape = shape, .nodes = {3}}, {{1, 2, 3}, leader, {}});
    std::vector<std::string> cuts;
    if (fault) {
        for (const auto& [link, rule] : std::get<nemesis::LinkFault>(fault->action).rules) {
            cuts.push_back(std::to_string(link.from) + std::to_string(link.to));
        }
    }
    return cuts;
}

TEST(PartitionByRole, FollowsTheLeader) {
    EXPECT_THAT(cuts_of("followers", 2), UnorderedElementsAre("13", "31"));
    EXPECT_THAT(cuts_of("leader-from-one", 2), UnorderedElementsAre("23", "32"));
    EXPECT_THAT(cuts_of("leader-with-one", 2), UnorderedElementsAre("12", "21", "13", "31"));
    EXPECT_THAT(cuts_of("followers", 0), IsEmpty());
}

}  // namespace
}  // namespace squall::harness::sim
