#include "raft/replica/state_comparison.hpp"

#include <cstdint>
#include <numeric>
#include <vector>

#include <gtest/gtest.h>

namespace squall::raft::replica {
namespace {

/// Applies 50,000 entries in batches, each with its index as the hash. A quorum's state arrives
/// after `heard_at` entries.
Index divergence(StateHash quorum, Index heard_at, std::size_t batch) {
    Membership members{1, 2, 3};
    members.cluster = 7;
    Envelope heartbeat{.from = 2, .to = 1, .message = Heartbeat{.state = quorum}};
    heartbeat.cluster = members.cluster;
    StateComparison comparison(1);
    comparison.applied({0, 0});
    std::vector<std::uint64_t> hashes(batch);
    for (Index last = 0; last <= 50'000; last += batch) {
        if (last == heard_at) {
            comparison.receive(heartbeat, {}, members);
        }
        std::iota(hashes.begin(), hashes.end(), last + 1);
        comparison.applied(last + 1, hashes);
    }
    return comparison.diverged_at();
}

TEST(StateComparison, FindsADifferenceWhateverTheBatchSize) {
    for (const std::size_t batch : {1U, 1000U, 25'000U, 50'000U}) {
        for (const auto& [index, heard_at] :
             std::vector<std::pair<Index, Index>>{{1, 0},
                                                  {16'383, 0},
                                                  {16'384, 0},
                                                  {40'000, 0},
                                                  {33'617, 50'000},
                                                  {49'999, 50'000}}) {
            SCOPED_TRACE(::testing::Message() << "batch " << batch << ", index " << index);
            EXPECT_EQ(divergence({index, index}, heard_at, batch), 0U);
            EXPECT_EQ(divergence({index, index + 1}, heard_at, batch), index);
        }
    }
}

TEST(StateComparison, DoesNotCompareAStateThatItHasForgotten) {
    EXPECT_EQ(divergence({33'616, 33'616}, 50'000, 1000), 0U);
    EXPECT_EQ(divergence({33'616, 1}, 50'000, 1000), 0U);
}

}  // namespace
}  // namespace squall::raft::replica
