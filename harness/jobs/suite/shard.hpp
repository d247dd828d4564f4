// A part of a suite, for one of several machines. Pure.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "harness/jobs/suite/cells.hpp"

namespace squall::harness::suite {

struct Shard {
    std::uint32_t number = 1;  ///< From 1.
    std::uint32_t of = 1;
    friend bool operator==(const Shard&, const Shard&) = default;
};

/// "2/5". Throws UsageError.
[[nodiscard]] Shard shard_of(const std::string& text);

/// Every `of`-th cell, so that cells that are alike are spread.
[[nodiscard]] std::vector<Cell> cells_of(const Shard& shard, std::vector<Cell> cells);

/// Under which the part is stored: "nightly-2-of-5".
[[nodiscard]] std::string name_of(const Shard& shard, const std::string& suite);

}  // namespace squall::harness::suite
