#include "harness/systems/maelstrom/services.hpp"

#include <algorithm>
#include <set>
#include <string>
#include <vector>

#include <gtest/gtest.h>
#include <nlohmann/json.hpp>

#include "harness/support/failure.hpp"

namespace squall::harness::maelstrom {
namespace {

using nlohmann::json;

class Caller {
  public:
    Caller(Services& services, std::string service, std::string node)
        : services_(services), service_(std::move(service)), node_(std::move(node)) {}

    json call(json body) {
        body["msg_id"] = ++calls_;
        const json request{{"src", node_}, {"dest", service_}, {"body", body}};
        json response = json::parse(services_.respond(request.dump()).value_or(""));
        EXPECT_EQ(response["src"], service_);
        EXPECT_EQ(response["dest"], node_);
        EXPECT_EQ(response["body"]["in_reply_to"], calls_);
        return response["body"];
    }

    /// Returns 0 for a missing key.
    int read(const json& key) { return call({{"type", "read"}, {"key", key}}).value("value", 0); }

    void write(const json& key, const json& value) {
        EXPECT_EQ(call({{"type", "write"}, {"key", key}, {"value", value}})["type"], "write_ok");
    }

    /// Returns the error code, or 0.
    int cas(const json& from, const json& to, bool create = false) {
        const json body{{"type", "cas"},
                        {"key", "x"},
                        {"from", from},
                        {"to", to},
                        {"create_if_not_exists", create}};
        return call(body).value("code", 0);
    }

  private:
    Services& services_;
    std::string service_;
    std::string node_;
    int calls_ = 0;
};

/// n1 writes 1, 2, 3 and so on, and n2 reads after each write.
std::vector<int> reads_of_another_node(const std::string& service, std::uint64_t seed) {
    Services services(seed);
    Caller writer(services, service, "n1");
    Caller reader(services, service, "n2");
    std::vector<int> reads;
    for (int value = 1; value <= 200; ++value) {
        writer.write("x", value);
        reads.push_back(reader.read("x"));
    }
    return reads;
}

int stale_reads(const std::vector<int>& reads) {
    int latest = 0;
    int stale = 0;
    for (const int read : reads) {
        stale += read != ++latest ? 1 : 0;
    }
    return stale;
}

TEST(Services, LinKvComparesAndSets) {
    Services services(1);
    Caller node(services, "lin-kv", "n1");

    EXPECT_EQ(node.call({{"type", "read"}, {"key", "x"}})["code"], 20);
    EXPECT_EQ(node.cas(1, 2), 20);
    EXPECT_EQ(node.cas(1, 2, true), 0);
    EXPECT_EQ(node.cas(1, 3, true), 22);
    EXPECT_EQ(node.cas(2, 3), 0);
    EXPECT_EQ(node.cas(3, 3), 0);
    EXPECT_EQ(node.read("x"), 3);
    node.write(1, 7);
    EXPECT_EQ(node.read("1"), 0) << "a number and a string are different keys";
    EXPECT_EQ(Caller(services, "seq-kv", "n1").read("x"), 0) << "services share nothing";
    EXPECT_EQ(node.call({{"type", "ts"}})["code"], 10);
}

TEST(Services, OnlyTheWeakStoresReturnOldValues) {
    const std::vector<int> sequential = reads_of_another_node("seq-kv", 1);
    const std::vector<int> eventual = reads_of_another_node("lww-kv", 1);

    EXPECT_EQ(stale_reads(reads_of_another_node("lin-kv", 1)), 0);
    EXPECT_GT(stale_reads(sequential), 20);
    EXPECT_TRUE(std::ranges::is_sorted(sequential));
    EXPECT_GT(stale_reads(eventual), 20);
    EXPECT_FALSE(std::ranges::is_sorted(eventual));
    EXPECT_EQ(eventual, reads_of_another_node("lww-kv", 1));
    EXPECT_NE(eventual, reads_of_another_node("lww-kv", 2));
}

TEST(Services, SeqKvKeepsOneOrderAcrossKeys) {
    Services services(3);
    Caller writer(services, "seq-kv", "n1");
    Caller reader(services, "seq-kv", "n2");
    for (int value = 1; value <= 200; ++value) {
        writer.write("data", value);
        writer.write("flag", value);
        EXPECT_EQ(writer.read("flag"), value);
        const int flag = reader.read("flag");
        EXPECT_GE(reader.read("data"), flag);
    }
    reader.write("fresh", 1);
    EXPECT_EQ(reader.read("flag"), 200) << "a change moves its client to the latest state";
}

TEST(Services, OnlyLwwKvLosesIncrementsAndItConverges) {
    for (const std::string service : {"lin-kv", "seq-kv", "lww-kv"}) {
        Services services(5);
        std::vector<Caller> nodes{{services, service, "n1"}, {services, service, "n2"}};
        int increments = 0;
        for (std::size_t round = 0; round < 300; ++round) {
            Caller& node = nodes[round % 2];
            const int value = node.read("x");
            increments += node.cas(value, value + 1, true) == 0 ? 1 : 0;
        }
        std::set<int> settled;
        for (int round = 0; round < 300; ++round) {
            const int value = nodes[0].read("x");
            if (round >= 250) {
                settled.insert(value);
            }
        }

        ASSERT_EQ(settled.size(), 1U) << service;
        EXPECT_EQ(*settled.begin() < increments, service == "lww-kv") << service;
    }
}

TEST(Services, TimestampsCountFromZeroAcrossNodes) {
    Services services(1);

    EXPECT_EQ(Caller(services, "lin-tso", "n1").call({{"type", "ts"}})["ts"], 0);
    EXPECT_EQ(Caller(services, "lin-tso", "n2").call({{"type", "ts"}})["ts"], 1);
}

TEST(Services, ValuesAreComparedExactlyAndOddMessagesDoNoHarm) {
    Services services(1);
    const auto respond = [&](const std::string& body) {
        return services.respond(R"({"src":"n1","dest":"lin-kv","body":)" + body + "}").value_or("");
    };
    respond(R"({"type":"write","key":1,"value":{"b":1,"a":55340232221128654849}})");

    EXPECT_TRUE(respond(R"({"type":"cas","key":1,"from":{"a":55340232221128654850,"b":1}})")
                    .find(R"("code":22)") != std::string::npos);
    EXPECT_TRUE(respond(R"({"type":"cas","key":1,"from":{"a":55340232221128654849,"b":1}})")
                    .find("cas_ok") != std::string::npos);
    EXPECT_EQ(respond(R"({"type":"error","code":10,"in_reply_to":3})"), "");
    for (const char* body : {"null", "[1]", "{}", R"({"type":7})"}) {
        EXPECT_TRUE(respond(body).find(R"("code":10)") != std::string::npos) << body;
    }
}

TEST(Services, MemoryIsBoundedAndOverwrittenValuesAreFreed) {
    for (const char* service : {"lin-kv", "seq-kv", "lww-kv"}) {
        Services services(1, 50'000);
        Caller node(services, service, "n1");
        const auto fill = [&](bool one_key) {
            for (int i = 0; i < 200; ++i) {
                node.write(one_key ? 0 : i, std::string(1000, 'x') + std::to_string(i));
            }
        };

        fill(true);
        EXPECT_THROW(fill(false), Failure) << service;
    }
}

}  // namespace
}  // namespace squall::harness::maelstrom
