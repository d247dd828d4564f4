#include "raft/net/address.hpp"

#include <gtest/gtest.h>

namespace squall::raft::net {
namespace {

TEST(Addresses, RoundTrip) {
    for (const char* text :
         {"127.0.0.1:7000", "[::1]:0", "0.0.0.0:65535", "node1:7000", "app_raft-1.example.:1"}) {
        const auto address = parse_address(text);

        ASSERT_TRUE(address) << text;
        EXPECT_EQ(to_string(*address), text);
    }
}

TEST(Addresses, NonsenseIsNone) {
    for (const char* text : {"",
                             ":",
                             "127.0.0.1",
                             "127.0.0.1:",
                             "127.0.0.1:65536",
                             "::1:7000",
                             ":7000",
                             "[node]:7000",
                             "127.0.0.256:1",
                             "10.1:1",
                             "a b:1",
                             "a..b:1",
                             "http://a:1"}) {
        EXPECT_FALSE(parse_address(text)) << text;
    }
    EXPECT_FALSE(parse_address(std::string(250, 'a') + ":1"));
}

}  // namespace
}  // namespace squall::raft::net
