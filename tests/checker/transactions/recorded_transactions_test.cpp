// Histories of transactions with known anomalies, most of them from Elle's tests. They lie beside
// the source tree, not in it; where they are missing the test is skipped.
#include <algorithm>
#include <fstream>
#include <set>

#include <gtest/gtest.h>
#include <nlohmann/json.hpp>

#include "checker/transactions/check.hpp"
#include "history/formats/format.hpp"
#include "tests/checker/transactions/small_history.hpp"
#include "tests/test_data.hpp"

namespace squall::checker::transactions {
namespace {

using Json = nlohmann::json;
using testing::Names;

Names names_in(const Json& entry, const char* field) {
    return entry.contains(field) ? entry[field].get<Names>() : Names{};
}

/// The manifest follows a version of Elle in which two models allow `internal`.
Names may_hold(const Json& entry) {
    Names names = names_in(entry, "may_hold");
    if (names_in(entry, "anomalies").contains("internal") && names.erase("repeatable-read") > 0) {
        names.erase("consistent-view");
        names.insert("cursor-stability");
    }
    return names;
}

void expect_findings(const Json& entry, const TransactionsResult& result) {
    const Names expected = names_in(entry, "anomalies");
    const Names allowed = names_in(entry, "may_also");
    Names found;
    for (const Finding& finding : result.findings) {
        found.insert(finding.name);
        EXPECT_TRUE(expected.contains(finding.name) || allowed.contains(finding.name))
            << finding.name;
        const auto smallest = entry.value("smallest_cycle", Json::object());
        if (smallest.value("anomaly", "") == finding.name) {
            EXPECT_EQ(finding.dependencies.size(), smallest["edges"].size()) << finding.name;
        }
    }
    EXPECT_TRUE(std::ranges::includes(found, expected)) << ::testing::PrintToString(found);
}

TEST(RecordedTransactions, HaveTheirKnownAnomalies) {
    const auto folder = squall::test_data::folder() / "histories/elle";
    std::ifstream manifest(folder / "MANIFEST.json");
    if (!manifest) {
        GTEST_SKIP() << squall::test_data::missing;
    }

    const Json entries = Json::parse(manifest)["entries"];
    EXPECT_GE(entries.size(), 61);
    for (const Json& entry : entries) {
        SCOPED_TRACE(entry["path"]);
        history::formats::ReadOptions reading;
        reading.transactions = true;
        const auto imported =
            history::formats::read_history_file(folder / entry["path"].get<std::string>(), reading);
        ASSERT_FALSE(imported.error) << imported.error->message();
        ASSERT_TRUE(imported.transactions);

        const TransactionsResult result = check_transactions(*imported.transactions, {});

        EXPECT_EQ(to_string(imported.transactions->kind), entry["workload"]);
        expect_findings(entry, result);
        EXPECT_EQ(testing::names_of(result.violated), names_in(entry, "not"));
        EXPECT_EQ(testing::names_of(result.may_hold), may_hold(entry));
        EXPECT_EQ(result.verdict == Verdict::valid, entry["not"].empty());
    }
}

}  // namespace
}  // namespace squall::checker::transactions
