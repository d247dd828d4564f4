// The lines of a host: the fast scanner against a general parser, and the errors for bad lines.
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <nlohmann/json.hpp>

#include "harness/drivers/lockstep/effects.hpp"
#include "harness/drivers/lockstep/hello.hpp"
#include "harness/drivers/lockstep/line_scan.hpp"
#include "harness/support/overloaded.hpp"

namespace squall::harness::lockstep {
namespace {

/// Returns whether the scanner took the line, in which case it must agree with the parser.
bool scanned_like_parsed(const std::string& line) {
    ScannedLine scanned;
    if (!scanned.scan(line)) {
        return false;
    }
    const nlohmann::json expected{
        {"src", scanned.src}, {"dest", scanned.dest}, {"body", scanned.body()}};
    EXPECT_EQ(nlohmann::json::parse(line, nullptr, false), expected) << line;
    return true;
}

TEST(LineScan, AgreesWithTheParserAfterEveryEditOfOneByte) {
    const std::string line =
        R"({"src":"n1", "dest":"n2","body":{"type":"a","n":-10,"s":"x\"\n","l":[0,[],{"k":null}],"b":true}})";
    ASSERT_TRUE(scanned_like_parsed(line));
    int taken = 0;

    for (std::size_t at = 0; at <= line.size(); ++at) {
        scanned_like_parsed(line.substr(0, at));
        scanned_like_parsed(std::string(line).erase(at, 1));
        for (int byte = 0; byte < 256; ++byte) {
            const std::string letter(1, static_cast<char>(byte));
            taken += scanned_like_parsed(std::string(line).insert(at, letter)) ? 1 : 0;
            taken += scanned_like_parsed(std::string(line).replace(at, 1, letter)) ? 1 : 0;
        }
    }

    EXPECT_GT(taken, 1000);
}

std::string problem_with(const std::string& line) {
    try {
        static_cast<void>(read_effect(line, "n1", 3, {.traces = {"role"}}));
    } catch (const HostFailure& failure) {
        return failure.problem;
    }
    return "none";
}

std::string to_squall(const std::string& fields) {
    return R"({"src":"n1","dest":"squall","body":{)" + fields + "}}";
}

TEST(HostLines, ABadLineIsQuotedWithItsField) {
    const std::vector<std::pair<std::string, std::string>> cases{
        {"started", "logs belong on standard error"},
        {R"({"src":"n2","dest":"n1","body":{"type":"a"}})", "src: must be n1"},
        {R"({"src":"n1","dest":"n4","body":{"type":"a"}})", "dest: is neither a node"},
        {R"({"src":"n1","dest":"n2","body":{"type":"a"}} more)", "text follows"},
        {R"({"src":"n1","dest":"squall","body":7})", "type: is missing"},
        {to_squall(R"("type":"step_ok","wake":"soon")"), "wake: must be nanoseconds"},
        {to_squall(R"("type":"write","file":"a/b","data":"")"), "file: must be a file name"},
        {to_squall(R"("type":"write","file":"a","base64":"?")"), "base64: is not"},
        {to_squall(R"("type":"write","file":"a","data":"","offset":-1)"),
         "offset: not a non-negative"},

        {to_squall(R"("type":"role","role":"king","term":1,"leader":1)"), "role: must be"},
        {to_squall(R"("type":"role","role":"follower","term":1,"leader":4)"), "no node 4"},
        {to_squall(R"("type":"members","voters":[1],"learners":[],"pending":false)"), "node names"},
        {to_squall(R"("type":"fsync")"), "is not in the protocol"}};

    for (const auto& [line, words] : cases) {
        EXPECT_THAT(problem_with(line),
                    testing::AllOf(testing::HasSubstr(words), testing::EndsWith(line)));
    }
}

/// Returns the fields of a frequent effect, or the word "refused".
std::string fields_read_from(const std::string& line) {
    const auto of_event =
        Overloaded{[](const checker::TraceAppend& e) {
                       return nlohmann::json{"append", e.first, e.terms};
                   },
                   [](const checker::TraceDurable& e) {
                       return nlohmann::json{"durable", e.term, e.index};
                   },
                   [](const checker::TraceCommit& e) {
                       return nlohmann::json{"commit", e.index, e.term, e.match};
                   },
                   [](const checker::TraceApply& e) {
                       return nlohmann::json{"apply", e.first, e.terms, e.hashes, e.effects.size()};
                   },
                   [](const auto&) { return nlohmann::json(); }};
    try {
        const Effect effect =
            read_effect(line, "n1", 3, {.traces = {"append", "durable", "commit", "apply"}});
        if (const auto* disk = std::get_if<DiskOperation>(&effect)) {
            return testing::PrintToString(
                std::tuple(static_cast<int>(disk->kind), disk->file, disk->text, disk->number));
        }
        return std::visit(of_event, std::get<checker::TraceBody>(effect)).dump();
    } catch (const HostFailure&) {
        return "refused";
    }
}

TEST(HostLines, FrequentEffectsAgreeWithTheGeneralReaderAfterEditsOfOneByte) {
    for (const std::string fields :
         {R"("type":"write","file":"a","base64":"YWI=","offset":10)",
          R"("type":"sync","file":"a","id":10)",
          R"("type":"append","first":10,"terms":[1,2])",
          R"("type":"durable","term":10,"index":2)",
          R"("type":"commit","index":10,"term":2,"match":{"1":5,"2":6})",
          R"("type":"apply","first":10,"terms":[1],"hashes":["0123456789abcdef"])"}) {
        ASSERT_NE(fields_read_from(to_squall(fields)), "refused") << fields;
        const auto expect_agreement = [](const std::string& edited) {
            // The scanner leaves a line with an unknown member to the general reader.
            const std::string line = to_squall(edited);
            EXPECT_EQ(fields_read_from(line), fields_read_from(R"({"id":1,)" + line.substr(1)))
                << line;
        };
        for (std::size_t at = fields.find(','); at < fields.size(); ++at) {
            expect_agreement(std::string(fields).erase(at, 1));
            for (const char letter : std::string_view(R"(019a-/\" ,=)")) {
                expect_agreement(std::string(fields).insert(at, 1, letter));
                expect_agreement(std::string(fields).replace(at, 1, 1, letter));
            }
        }
    }
}

TEST(HostLines, UnusualButValidLinesAreTaken) {
    for (const std::string& line :
         {to_squall(R"("type":"step_ok","wake":1.5e9,"later":[1.0])"),
          to_squall(R"("type":"durable","note":"undeclared")"),
          to_squall(R"("type":"write","file":"\u00e9","data":"\u0000")"),
          std::string(R"({"id":1,"src":"n1","dest":"n1003","body":{}})") + "\r"}) {
        EXPECT_EQ(problem_with(line), "none");
    }
}

TEST(Hello, AFeatureMayDependOnSettings) {
    const HostOffer offer =
        read_offer(R"({"body":{"type":"hello_ok","version":1,"settings":{"a":[1,2]},)"
                   R"("features":{"leases":{"a":2},"pre_vote":true,"responses":false}}})",
                   {});
    Plan plan;
    plan.host_settings = {{"a", "1"}};

    EXPECT_TRUE(has_feature(offer, plan, "pre_vote"));
    EXPECT_FALSE(has_feature(offer, plan, "responses"));
    EXPECT_FALSE(has_feature(offer, plan, "leases"));
    plan.host_settings["a"] = "2";
    EXPECT_TRUE(has_feature(offer, plan, "leases"));
    plan.host_node_settings["a"] = {{"2"}, {"2", "1"}};
    EXPECT_FALSE(has_feature(offer, plan, "leases"));
}

TEST(Hello, ABadOfferNamesItsField) {
    const std::vector<std::pair<std::string, std::string>> cases{
        {R"("version":2)", "version: must be 1"},
        {R"("version":1,"faults":["partitoin"])", "partition"},
        {R"("version":1,"faults":["member"])", "need \"role\""},
        {R"("version":1,"workloads":[])", "at least one"},
        {R"("version":1,"traces":"role")", "traces: must be a list"},
        {R"("version":1,"features":["prevote"])", "pre_vote"},
        {R"("version":1,"features":{"prevote":true})", "pre_vote"},
        {R"("version":1,"features":{"leases":1})", "features.leases: must be"},
        {R"("version":1,"features":{"leases":{"a":1}})", "under settings"},
        {R"("version":1,"settings":{"a":[]})", "settings.a: must be a list"},
        {R"("version":1,"stalls":["aply"])", "apply"},
        {R"("version":1,"actions":["a:b"])", "actions: each name"},
        {R"("version":1,"connections":1)", "true or false"},
        {R"("version":1,"procedures":true)", "member"},
        {R"("version":1,"wipes":true)", "needs restores"},
        {R"("version":1,"lease":{"length":"heartbeat_ms"})", "lease.length: must be"},
        {R"("version":1,"lease":{"length":5,"drift":1})", "drift_percent"},
        {R"("version":1,"lease":{"length":5,"drift_percent":-1})", "from 0 to 50"},
        {R"("version":1,"setting_scopes":{"a":"node"})", "under settings"},
        {R"("version":1,"settings":{"a":[1]},"setting_scopes":{"a":1})", "start"},
        {R"("version":1,"setting_excludes":[1])", "list of objects"},
        {R"("version":1,"setting_excludes":[{"settings":{},"faults":["paus"]}])", "pause"},
        {R"("version":1,"election_timeout_ms":0.3)", "from 50"}};
    constexpr std::array<std::string_view, 1> workloads{"lin-kv"};

    for (const auto& [fields, words] : cases) {
        try {
            static_cast<void>(
                read_offer(R"({"body":{"type":"hello_ok",)" + fields + "}}", workloads));
            ADD_FAILURE() << fields;
        } catch (const HostFailure& failure) {
            EXPECT_THAT(failure.problem, testing::HasSubstr(words));
        }
    }
}

}  // namespace
}  // namespace squall::harness::lockstep
