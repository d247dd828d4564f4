#include <sstream>

#include <gtest/gtest.h>

#include "history/formats/format.hpp"

namespace squall::history::formats {
namespace {

TEST(Sniff, TellsFormatsByTheirBeginning) {
    EXPECT_EQ(sniff("{\"squall_history\":1}\n"), Format::jsonl);
    EXPECT_EQ(sniff("#hist-v1 model=reg init=0\n"), Format::hist_v1);
    EXPECT_EQ(sniff("INFO  jepsen.util - 0\t:invoke\t:read\tnil\n"), Format::jepsen_log);
    EXPECT_EQ(sniff("; note\n\n [{:process 0"), Format::knossos_edn);
    EXPECT_EQ(sniff("({:process 0"), Format::knossos_edn);
    EXPECT_EQ(sniff("[#jepsen.history.Op{:index 0"), Format::jepsen_edn);
    EXPECT_EQ(sniff("#jepsen.history.Op{:index 0"), Format::jepsen_edn);
    EXPECT_EQ(sniff("{:index 0, :f :read}"), Format::jepsen_edn);
    EXPECT_EQ(sniff("{:process 0, :type :invoke, :f :get, :key \"1\"}"), Format::porcupine_kv);
    EXPECT_EQ(sniff("3\t:invoke\t:read\tnil\n"), Format::jepsen_txt);
    EXPECT_EQ(sniff(":nemesis\t:info\t:start\tnil\n0\t"), Format::jepsen_txt);
    EXPECT_EQ(sniff(R"([ {"process": 0, "type": "ok"})"), Format::jepsen_json);
    EXPECT_EQ(sniff(R"({"type": "invoke", "value": 1})"), Format::jepsen_json);
    EXPECT_EQ(sniff(R"({"type": "invoke", "client": 0, "value": 1})"), Format::jsonl);
    EXPECT_EQ(sniff("[1, 2, 3]"), std::nullopt);
    EXPECT_EQ(sniff("[{\"process\": 0}]"), std::nullopt);
    EXPECT_EQ(sniff("{:name \"test\"}"), std::nullopt);
    EXPECT_EQ(sniff("process,type,f\n"), std::nullopt);
    EXPECT_EQ(sniff("hello"), std::nullopt);
    EXPECT_EQ(sniff(""), std::nullopt);
    EXPECT_EQ(sniff("; only a comment"), std::nullopt);
}

TEST(Sniff, EveryFormatIsFoundByItsName) {
    for (const Format format : all_formats) {
        EXPECT_EQ(find_format(to_string(format)), format);
    }
    EXPECT_EQ(find_format("csv"), std::nullopt);
}

TEST(Sniff, WhatIsNoneOfThemIsToBeNamed) {
    std::istringstream in("hello\n");

    const Imported imported = read_history(in, "h", {});

    ASSERT_TRUE(imported.error);
    EXPECT_EQ(imported.error->message(),
              "h: not in a format that squall recognises (jsonl, jepsen-edn, knossos-edn, "
              "porcupine-kv, jepsen-log, jepsen-txt, hist-v1, jepsen-json, porcupine-json); "
              "docs/reference/formats.md describes the "
              "formats, and --format selects one");
}

}  // namespace
}  // namespace squall::history::formats
