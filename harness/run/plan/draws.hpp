// A sequence of random choices that is a function of a seed and a purpose.
#pragma once

#include <chrono>
#include <cstdint>
#include <string_view>

#include "history/event.hpp"
#include "history/random.hpp"

namespace squall::harness {

class Draws {
  public:
    explicit Draws(std::uint64_t seed, std::string_view purpose = "swarm")
        : stream_(seed, purpose) {}

    /// Uniform in [low, high].
    std::uint64_t between(std::uint64_t low, std::uint64_t high) {
        return low + stream_.below(high - low + 1, 0, next_++);
    }

    std::chrono::milliseconds time(std::uint64_t low_ms, std::uint64_t high_ms) {
        return std::chrono::milliseconds(static_cast<std::int64_t>(between(low_ms, high_ms)));
    }

    /// Between `low` and `high` percent of `unit`.
    history::Duration share(history::Duration unit, std::uint64_t low, std::uint64_t high) {
        return unit * static_cast<std::int64_t>(between(low, high)) / 100;
    }

    bool percent(std::uint64_t chance) { return between(0, 99) < chance; }

    std::uint64_t bits() { return between(0, UINT32_MAX); }

    /// `values` must not be empty.
    template <typename Values>
    typename Values::value_type one_of(const Values& values) {
        return values[between(0, values.size() - 1)];
    }

  private:
    history::Stream stream_;
    std::uint64_t next_ = 0;
};

}  // namespace squall::harness
