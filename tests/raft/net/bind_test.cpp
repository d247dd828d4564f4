#include "raft/net/bind.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace squall::raft::net {
namespace {

TEST(Bind, WarnsOnlyIfLoopbackIsUnexpectedForTheName) {
    const auto logged = [](const std::string& host, const char* ip) {
        std::string text;
        const Logger logger = [&](LogLevel level, std::string_view line) {
            text.append(level == LogLevel::warning ? "warning: " : "").append(line);
        };
        report_resolution(logger, {host, 7000}, boost::asio::ip::make_address(ip), "peers");
        return text;
    };

    EXPECT_THAT(logged("db1", "127.0.1.1"),
                testing::StartsWith("warning: db1:7000 (peers) resolves to 127.0.1.1, which"));
    EXPECT_EQ(logged("db1", "192.0.2.1"), "db1:7000 (peers) resolves to 192.0.2.1");
    EXPECT_EQ(logged("localhost", "127.0.0.1"), "");
    EXPECT_EQ(logged("127.0.1.1", "127.0.1.1"), "");
}

}  // namespace
}  // namespace squall::raft::net
