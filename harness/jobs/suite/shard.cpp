#include "harness/jobs/suite/shard.hpp"

#include <charconv>
#include <system_error>
#include <utility>

#include <fmt/format.h>

#include "harness/jobs/suite/suite_file.hpp"
#include "harness/support/failure.hpp"
#include "history/text_input.hpp"

namespace squall::harness::suite {

Shard shard_of(const std::string& text) {
    Shard shard{0, 0};
    const char* end = text.data() + text.size();
    const auto number = std::from_chars(text.data(), end, shard.number);
    if (number.ec == std::errc{} && number.ptr != end && *number.ptr == '/') {
        const auto of = std::from_chars(number.ptr + 1, end, shard.of);
        if (of.ec == std::errc{} && of.ptr == end && shard.number >= 1 &&
            shard.number <= shard.of && shard.of <= limits::cells_max) {
            return shard;
        }
    }
    throw UsageError(fmt::format(
        "--shard: \"{}\" is not a valid shard; write for example 2/5, the second of five shards",
        history::printable(text)));
}

std::vector<Cell> cells_of(const Shard& shard, std::vector<Cell> cells) {
    std::vector<Cell> own;
    for (std::size_t i = shard.number - 1; i < cells.size(); i += shard.of) {
        own.push_back(std::move(cells[i]));
    }
    return own;
}

std::string name_of(const Shard& shard, const std::string& suite) {
    return fmt::format("{}-{}-of-{}", suite, shard.number, shard.of);
}

}  // namespace squall::harness::suite
