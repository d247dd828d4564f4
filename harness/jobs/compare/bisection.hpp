// Which of many commits brought a failure that does not come in every run? Decides what is tried
// next, and how often a commit must survive to count as good. Pure.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <vector>

namespace squall::harness::compare {

/// So many clean runs that a commit with a failure of this rate survives them with a probability of
/// 1 % at most. `failed` of `runs` failed where the failure is known to be; 0 failed: no number is
/// enough.
[[nodiscard]] std::optional<std::uint64_t> clean_runs_needed(std::uint64_t failed,
                                                             std::uint64_t runs);

class Bisection {
  public:
    enum class Commit : std::uint8_t { unknown, good, bad, untestable };

    /// In the order in which they were made: the first one is good, the last one bad. At least two.
    explicit Bisection(std::size_t commits);

    /// The one to try now; nothing when the answer is as exact as it can be.
    [[nodiscard]] std::optional<std::size_t> next() const;

    /// `judged`: not unknown.
    void judge(std::size_t commit, Commit judged) { commits_.at(commit) = judged; }

    /// The first bad one, and before it those that could not be tested and may be it as well.
    [[nodiscard]] std::vector<std::size_t> suspects() const;

    /// How many tries are left, if all can be tested.
    [[nodiscard]] std::size_t tries_left() const;

  private:
    /// The last good one before the first bad one, and that.
    [[nodiscard]] std::pair<std::size_t, std::size_t> bounds() const;

    std::vector<Commit> commits_;
};

}  // namespace squall::harness::compare
