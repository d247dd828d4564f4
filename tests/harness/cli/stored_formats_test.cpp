// Files that released versions wrote, one of every format (tests/formats): this version opens them
// whole. And what a later version wrote is said to be that.
#include <sstream>

#include <nlohmann/json.hpp>

#include "harness/jobs/scorecard/json.hpp"
#include "harness/jobs/suite/sweep_summary.hpp"
#include "harness/verdict/store/sqlite.hpp"
#include "harness/verdict/store/sqlite_store.hpp"
#include "raft/server/server.hpp"
#include "raft/storage/disk_id.hpp"
#include "raft/storage/memory_disk.hpp"
#include "raft/storage/posix_disk.hpp"
#include "raft/storage/segment.hpp"
#include "raft/storage/storage.hpp"
#include "tests/harness/cli/command.hpp"

namespace squall::harness::cli {
namespace {

class StoredFormats : public Command {
  protected:
    StoredFormats() {
        fs::copy(STORED_FORMATS "/0.1.0", directory_, fs::copy_options::recursive);
        for (const fs::directory_entry& entry : fs::recursive_directory_iterator(directory_)) {
            fs::permissions(entry.path(), fs::perms::owner_write, fs::perm_options::add);
        }
    }

    /// Function, key and value of every invocation, in order.
    [[nodiscard]] std::string asked(const std::string& history) const {
        std::istringstream in(read(history));
        std::string all;
        for (std::string line; std::getline(in, line);) {
            const auto event = nlohmann::json::parse(line);
            if (event.value("type", "") == "invoke") {
                all += event.value("function", "") + " " + event["key"].dump() + " " +
                       event.value("value", nlohmann::json()).dump() + "\n";
            }
        }
        return all;
    }

    void expect_later(const std::string& command,
                      const std::string& file,
                      const std::string& field) {
        const std::string text = read(file);
        std::string next = text;
        const std::size_t at = next.find("\"" + field + "\":");
        ASSERT_NE(at, std::string::npos) << file;
        next[next.find('1', at + field.size())] = '2';
        write(file, next);

        const Outcome outcome = squall(command);

        EXPECT_NE(outcome.output.find("version 2 was written by a later squall"), std::string::npos)
            << command << ": " << outcome.output;
        write(file, text);
    }
};

TEST_F(StoredFormats, ARunIsJudgedReportedAndTracedAsBefore) {
    // One judges the history anew; the other repeats what was said.
    for (const auto& [command, said] : {std::pair("check run", "key k0: c1 read nil (#3)"),
                                        std::pair("report run", "key k0: read op #3")}) {
        const Outcome outcome = squall(command);
        EXPECT_EQ(outcome.code, 1) << outcome.output;
        EXPECT_NE(outcome.output.find(said), std::string::npos) << outcome.output;
        EXPECT_EQ(outcome.output.find("cannot be read"), std::string::npos) << outcome.output;
    }
    const Outcome traces = squall("traces run");
    EXPECT_EQ(traces.code, 0) << traces.output;
    EXPECT_NE(traces.output.find("events of 2 nodes"), std::string::npos) << traces.output;
}

TEST_F(StoredFormats, PlansAskForTheSameAgain) {
    EXPECT_EQ(squall("sim --plan run/plan.json --no-shrink --out again").code, 1);
    EXPECT_EQ(asked("again/history.jsonl"), asked("run/history.jsonl"));

    const Outcome outcome = squall("sim --plan faults.json --no-shrink --out faults");
    expect_refused(2, outcome, "UNKNOWN: coverage: no pause could be injected");
    const auto stored = nlohmann::json::parse(read("faults.json"));
    const auto run = nlohmann::json::parse(read("faults/plan.json"));
    for (const auto& [field, value] : stored.items()) {
        EXPECT_EQ(run.value(field, nlohmann::json()), value) << field;
    }
}

TEST_F(StoredFormats, SummariesScoresAndSuitesAreRead) {
    EXPECT_EQ(suite::sweep_from_json(read("sweep.json"), "sweep.json").ok_operations, 407U);
    const auto zoo = nlohmann::json::parse(read("zoo-bug.json"));
    EXPECT_EQ(score_from_json(read("zoo-bug.json"), "zoo-bug.json", zoo["settings"]).slug,
              "stale-read");
    const Outcome suite = squall("suite suite.toml --dry-run");
    EXPECT_EQ(suite.code, 0) << suite.output;
    EXPECT_NE(suite.output.find("sim/raft-node/register/kill/n3/stale"), std::string::npos);
}

TEST_F(StoredFormats, TheStoreOfNightsIsReadAndWritten) {
    const std::string path = directory_ + "/suites.db";
    // Its rows come in the order of the names of their tables.
    store::Database(path).run("PRAGMA foreign_keys = OFF;" + read("suites.sql"));

    const auto opened = store::open_sqlite_store(path);

    ASSERT_EQ(opened->suites("night", 9).size(), 1U);
    EXPECT_EQ(opened->cells(1).size(), 2U);
    EXPECT_EQ(opened->failures(9).at(0).failure.signature,
              "linearizable: read behind, served by no leader");
    EXPECT_EQ(opened->past(0).at("sim/raft-node/register/kill/n3/default").seeds, 5U);
}

TEST_F(StoredFormats, ALogOfVersionTwoKeepsItsMembersAndItsDisk) {
    fs::copy(STORED_FORMATS "/0.2.0/raft", directory_ + "/second");
    raft::storage::PosixDisk disk(directory_ + "/second");

    const raft::Recovered found =
        raft::storage::Storage(disk, {.node = 1, .cluster = 15}).take_recovered();

    EXPECT_EQ(found.entries.back().index, 36U);
    EXPECT_EQ(found.snapshot.value().members.disks.at(1), raft::storage::identify(disk, 1));
}

TEST_F(StoredFormats, ALogOfVersionThreeKeepsItsIdentityAndItsOnlyDiskId) {
    fs::copy(STORED_FORMATS "/0.3.0/raft", directory_ + "/third");
    raft::storage::PosixDisk disk(directory_ + "/third");

    const raft::Recovered found =
        raft::storage::Storage(disk, {.node = 1, .cluster = 16}).take_recovered();

    const raft::Membership& members = found.snapshot.value().members;
    EXPECT_EQ(members.level, raft::identity_level);
    EXPECT_NE(members.cluster, 0U);
    EXPECT_EQ(raft::storage::disk_ids(disk), std::vector{members.disks.at(1)});
}

TEST_F(StoredFormats, ANodeFindsItsLogAndItsSnapshot) {
    raft::storage::MemoryDisk disk;
    std::optional<raft::storage::SegmentHeader> first_header;
    for (const fs::directory_entry& entry : fs::directory_iterator(directory_ + "/raft")) {
        const std::string name = entry.path().filename().string();
        const std::string bytes = read("raft/" + name);
        static_cast<void>(disk.open(name, true));
        disk.set_contents(name, bytes);
        first_header = first_header ? first_header : raft::storage::decode_segment_header(bytes);
    }
    disk.sync_directory();
    ASSERT_TRUE(first_header);

    raft::storage::Storage storage(disk,
                                   {.node = first_header->node,
                                    .cluster = first_header->cluster,
                                    .segment_bytes = 4096,
                                    .bugs = {}});
    const raft::Recovered found = storage.take_recovered();

    ASSERT_TRUE(found.snapshot);
    EXPECT_EQ(found.snapshot->last, (raft::LogId{1, 5}));
    ASSERT_FALSE(found.entries.empty());
    EXPECT_EQ(found.entries.back().index, 9U);
    raft::server::KeyValueState state(100);
    EXPECT_TRUE(state.decode(*found.snapshot->data, found.snapshot->last));
}

TEST_F(StoredFormats, WhatALaterVersionWroteIsSaidToBeThat) {
    expect_later("sim --plan run/plan.json", "run/plan.json", "squall_plan");
    expect_later("check run/history.jsonl", "run/history.jsonl", "squall_history");
    expect_later("traces run", "run/nodes/1/trace/trace-1.jsonl", "squall_trace");
    expect_later("report run", "run/results.json", "squall_results");
    // The first release wrote messages without a version.
    ASSERT_EQ(squall("sim --plan run/plan.json --no-shrink --out again").code, 1);
    expect_later("report again", "again/messages.jsonl", "squall_messages");
}

}  // namespace
}  // namespace squall::harness::cli
