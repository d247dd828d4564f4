#include "harness/drivers/disk/byte_ranges.hpp"

#include <algorithm>

namespace squall::harness::disk {

std::vector<ByteRange> merged(std::vector<ByteRange> ranges) {
    std::erase_if(ranges, [](ByteRange range) { return range.begin == range.end; });
    std::ranges::sort(ranges, {}, &ByteRange::begin);
    std::vector<ByteRange> joined;
    for (const ByteRange& range : ranges) {
        if (!joined.empty() && range.begin <= joined.back().end) {
            joined.back().end = std::max(joined.back().end, range.end);
        } else {
            joined.push_back(range);
        }
    }
    return joined;
}

}  // namespace squall::harness::disk
