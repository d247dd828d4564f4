// Decides among plans that fail only now and then, as on real processes: which of them runs next,
// and which is the first that fails often enough. Several runs may go on at once. Pure: it knows
// the plans by their numbers only.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <vector>

namespace squall::harness::shrink {

struct Rate {
    std::uint64_t failed = 0;
    std::uint64_t runs = 0;
};

/// A plan wins with `failures` in at most `runs` runs. A low bar lets plans win that fail rarely; a
/// high one refuses some that fail often enough.
struct Bar {
    std::uint64_t runs = 4;
    std::uint64_t failures = 3;  ///< 0: no plan wins, and all get their `runs` in turn.
};

class Race {
  public:
    /// `known` has what earlier runs of each plan came to. The plans that are liked best come
    /// first: one wins when all before it have lost.
    Race(const std::vector<Rate>& known, const Bar& bar);

    /// The plan whose run should begin now. Nothing: a run that goes on has to end first, or the
    /// race is over.
    [[nodiscard]] std::optional<std::size_t> next() const;

    void begun(std::size_t plan) { ++entries_[plan].under_way; }

    void ended(std::size_t plan, bool failed);

    [[nodiscard]] bool runs(std::size_t plan) const { return entries_[plan].under_way > 0; }

    /// Its run said nothing about the plan.
    void void_run(std::size_t plan) { --entries_[plan].under_way; }

    [[nodiscard]] std::optional<std::size_t> winner() const;

    [[nodiscard]] bool over() const;

    /// Of all plans, whether or not they have won, the one that failed in the largest share of its
    /// runs; nothing if none failed.
    [[nodiscard]] std::optional<std::size_t> leading() const;

    [[nodiscard]] const Rate& rate(std::size_t plan) const { return entries_[plan].rate; }

    [[nodiscard]] std::size_t size() const { return entries_.size(); }

  private:
    struct Entry {
        Rate rate;
        std::uint64_t under_way = 0;
    };

    [[nodiscard]] bool has_won(const Entry& entry) const;
    [[nodiscard]] bool has_lost(const Entry& entry) const;

    [[nodiscard]] std::uint64_t holds_allowed() const { return bar_.runs - bar_.failures; }

    std::vector<Entry> entries_;
    Bar bar_;
};

}  // namespace squall::harness::shrink
