#include "harness/drivers/process/service/peer_traffic.hpp"

#include <algorithm>
#include <random>

#include <fmt/format.h>
#include <gtest/gtest.h>

#include "harness/verdict/report/basis_rows.hpp"

namespace squall::harness::process {
namespace {

constexpr std::uint32_t syn_flag = 0x02;
constexpr std::uint32_t reset_flag = 0x04;
constexpr std::uint32_t ack_flag = 0x10;

/// An Ethernet frame from this port to port 7001, with padding behind its packet.
std::string tcp_frame(std::uint32_t port,
                      std::uint32_t sequence,
                      std::uint32_t flags,
                      std::string_view data = {}) {
    std::string frame(14 + 20 + 20, '\0');
    const auto put = [&frame](std::size_t at, std::size_t size, std::size_t value) {
        for (; size > 0; --size, value >>= 8U) {
            frame[at + size - 1] = static_cast<char>(value & 0xFFU);
        }
    };
    put(12, 2, 0x0800);
    put(14, 1, 0x45);
    put(16, 2, 40 + data.size());
    put(23, 1, 6);
    put(34, 2, port);
    put(36, 2, 7001);
    put(38, 4, sequence);
    put(46, 1, 0x50);
    put(47, 1, flags);
    return frame.append(data).append("padding");
}

TEST(TcpStreams, RebuildsAStreamFromOverlappingSegmentsInAnyOrder) {
    std::mt19937 random(1);  // NOLINT(cert-msc32-c,cert-msc51-cpp)
    for (const std::uint32_t first : {0U, 12345U, UINT32_MAX - 100, UINT32_MAX}) {
        std::string sent(500, '\0');
        std::ranges::generate(sent, [&] { return static_cast<char>(random()); });
        std::vector<std::string> frames{tcp_frame(9, first, syn_flag)};
        for (std::uint32_t at = 0; at < sent.size(); at += 10) {
            for (int copy = 0; copy < 2; ++copy) {
                frames.push_back(
                    tcp_frame(9, first + 1 + at, ack_flag, sent.substr(at, 10 + random() % 30)));
            }
        }
        frames.push_back(tcp_frame(9, first + 501, reset_flag, "reason"));
        TcpStreams streams;
        ASSERT_TRUE(streams.add(1, 2, frames.front()).opened);
        std::ranges::shuffle(frames, random);
        std::string received;
        for (const std::string& frame : frames) {
            const TcpStreams::Progress progress = streams.add(1, 2, frame);
            EXPECT_FALSE(progress.opened);
            received += progress.bytes;
        }
        EXPECT_EQ(received, sent);
        EXPECT_EQ(streams.waiting_bytes(), 0U);
    }
}

TEST(TcpStreams, TellsConnectionsAndTheirDirectionsApart) {
    TcpStreams streams;
    const StreamPlace dialer = streams.add(1, 2, tcp_frame(9, 100, syn_flag)).place;
    const StreamPlace listener = streams.add(2, 1, tcp_frame(8, 100, syn_flag | ack_flag)).place;
    const StreamPlace reused = streams.add(1, 2, tcp_frame(9, 900, syn_flag)).place;
    EXPECT_TRUE(dialer.dialer && dialer.port == 7001);
    EXPECT_TRUE(!listener.dialer && listener.port == 8);
    EXPECT_EQ(std::set({dialer.stream, listener.stream, reused.stream}).size(), 3U);
    const std::string whole = tcp_frame(9, 901, ack_flag, "abc");
    for (std::size_t size = 0; size < whole.find("padding"); ++size) {
        EXPECT_EQ(streams.add(1, 2, whole.substr(0, size)).bytes, "") << size;
    }
    EXPECT_EQ(streams.add(1, 2, whole).bytes, "abc");
}

/// n1 votes in term 5 and restarts. Then its request for term 3 arrives.
RunRecord after_late_request(bool on_old_connection, std::string_view other_bytes = {}) {
    const auto request = [](int term) {
        return fmt::format(
            R"({{"raft":{{"kind":"vote_request","term":{},"log_index":0,"log_term":0}}}})", term);
    };
    RunRecord record;
    record.plan.nodes = 3;
    PeerTraffic traffic(record.plan);
    traffic.node_starts(1);
    traffic.frame_arrives({1, 2}, tcp_frame(9, 0, syn_flag));
    traffic.frame_arrives({1, 3}, tcp_frame(9, 0, syn_flag));
    traffic.frame_arrives({2, 1}, tcp_frame(8, 0, syn_flag, request(5)));
    traffic.frame_arrives(
        {1, 2},
        tcp_frame(9, 1, ack_flag, R"({"raft":{"kind":"vote_response","term":5,"granted":true}})"));
    traffic.frame_arrives({2, 1}, tcp_frame(9, 0, syn_flag, other_bytes));
    traffic.node_starts(1);
    traffic.frame_arrives({1, 3}, tcp_frame(10, 0, syn_flag));
    traffic.frame_arrives({1, 3}, tcp_frame(on_old_connection ? 9 : 10, 1, ack_flag, request(3)));
    traffic.conclude({}, nullptr, record);
    EXPECT_EQ(traffic.messages().size(), 3U);
    return record;
}

TEST(PeerTraffic, BlamesAProcessOnlyForItsOwnConnections) {
    EXPECT_EQ(checker::worst(after_late_request(true).trace_checks), checker::Verdict::valid);
    EXPECT_EQ(checker::worst(after_late_request(false).trace_checks), checker::Verdict::invalid);
}

TEST(PeerTraffic, StopsTheRulesAtAConnectionThatItCannotRead) {
    const RunRecord record = after_late_request(false, "POST /snapshot");
    EXPECT_NE(checker::worst(record.trace_checks), checker::Verdict::invalid);
    EXPECT_GT(
        std::ranges::count(record.rules, undecoded_connections, &checker::RuleStatus::missing), 0);
}

/// In each second, n1 grants a vote with 10 KiB of padding. The tenth is its second one in a term.
/// Returns the worst verdict and the row about the rules.
std::pair<checker::Verdict, std::string> after_ten_votes(std::size_t bytes_max,
                                                         Duration decoding_step) {
    RunRecord record;
    record.plan.nodes = 3;
    Time now{};
    Duration step{};
    PeerTraffic traffic(record.plan, bytes_max, [&] { return now += step; });
    for (std::uint32_t i = 1; i <= 10; ++i) {
        now = std::chrono::seconds(i);
        const NodeId candidate = i < 10 ? 2 : 3;
        const auto message = [i](std::string_view kind) {
            return fmt::format(
                R"({{"raft":{{"kind":"{}","term":{},"log_index":0,"log_term":0,"granted":true}}}}{:5120})",
                kind,
                std::min(i, 9U),
                "");
        };
        traffic.frame_arrives({candidate, 1}, tcp_frame(i, 0, syn_flag, message("vote_request")));
        traffic.frame_arrives({1, candidate}, tcp_frame(i, 0, syn_flag, message("vote_response")));
    }
    step = decoding_step;
    traffic.conclude({}, nullptr, record);
    Results results;
    results.remarks = record.remarks;
    results.basis.emplace().rules = record.rules;
    const auto rows = report::basis_rows(results);
    return {checker::worst(record.trace_checks),
            std::ranges::find(rows, "rules", &report::BasisRow::label)->text};
}

TEST(PeerTraffic, SaysUpToWhenItsLimitsLetTheRulesBeChecked) {
    const auto [whole, plain] = after_ten_votes(SIZE_MAX, {});
    EXPECT_EQ(whole, checker::Verdict::invalid);
    EXPECT_EQ(plain.find("only in the first"), std::string::npos);
    for (const auto& [verdict, row] :
         {after_ten_votes(50'000, {}), after_ten_votes(SIZE_MAX, std::chrono::seconds(3))}) {
        EXPECT_EQ(verdict, checker::Verdict::valid);
        EXPECT_NE(row.find("checked only in the first 5.0 s"), std::string::npos) << row;
    }
}

}  // namespace
}  // namespace squall::harness::process
