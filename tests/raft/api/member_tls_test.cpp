// Discovery, admission and replication of Member over mutual TLS.
#include <atomic>

#include "tests/raft/api/member_setup.hpp"
#include "tests/raft/net/certificates.hpp"

namespace squall::raft::api::member_test {
namespace {

TEST(MemberTls, AdmitsOnlyCertificatesOfItsAuthority) {
    net::test::Authority authority;
    net::test::Authority foreign;
    std::atomic<int> warnings = 0;
    MemberParts trusted = parts();
    trusted.network.tls = authority.issue();
    trusted.logger = [&](LogLevel level, std::string_view) {
        warnings += level == LogLevel::warning ? 1 : 0;
    };
    MemberParts plain = parts();
    plain.patience = std::chrono::milliseconds(300);
    MemberParts stranger = plain;
    stranger.network.tls = foreign.issue(authority);
    Member one(trusted);
    Member two(trusted);
    one.lead(1);

    const auto refusing =
        find_leader_info({one.address()}, std::chrono::seconds(1), 1, stranger.network);
    const auto leader = find_leader_info({one.address()}, long_enough, 1, trusted.network);

    ASSERT_TRUE(refusing) << "a wrong certificate must not lead to a second cluster";
    EXPECT_EQ(refusing->id, no_node);
    ASSERT_TRUE(leader);
    EXPECT_THROW(Member(stranger).join(3, *leader), std::runtime_error);
    EXPECT_THROW(Member(plain).join(3, *leader), std::runtime_error);
    EXPECT_GT(warnings, 0);
    two.join(2, *leader);
    EXPECT_EQ(awaited(two.mailbox().send("a")).value, "a");
    EXPECT_EQ(one.mailbox().status().members.size(), 2U);
}

}  // namespace
}  // namespace squall::raft::api::member_test
