// Finds a seed under which an injected bug shows. The seed in recorded_seeds.inc is tried first, so
// a test usually needs one simulation. An outdated entry only costs time, because the search then
// covers the whole range. scripts/refresh-digests rewrites the entries.
#pragma once

#include <cstdint>
#include <cstdlib>
#include <fstream>
#include <functional>
#include <map>
#include <optional>
#include <string>

namespace squall::recorded_seeds {

struct Range {
    std::uint64_t first = 1;
    std::uint64_t last = 1;
};

/// Returns a seed of the range for which `shows` is true; it was the argument of the last call.
/// `name` identifies the search among all tests. If SQUALL_RECORD_SEEDS names a file, the result is
/// the lowest such seed, and its entry is appended there.
inline std::optional<std::uint64_t> find(const std::string& name,
                                         Range range,
                                         const std::function<bool(std::uint64_t)>& shows) {
    static const std::map<std::string, std::uint64_t> recorded{
#include "tests/recorded_seeds.inc"
    };
    const char* record_to = std::getenv("SQUALL_RECORD_SEEDS");
    if (const auto entry = recorded.find(name); record_to == nullptr && entry != recorded.end()) {
        const std::uint64_t seed = entry->second;
        if (seed >= range.first && seed <= range.last && shows(seed)) {
            return seed;
        }
    }
    for (std::uint64_t seed = range.first; seed <= range.last; ++seed) {
        if (shows(seed)) {
            if (record_to != nullptr && seed != range.first) {
                std::ofstream(record_to, std::ios::app)
                    << "{\"" << name << "\", " << seed << "},\n";
            }
            return seed;
        }
    }
    return std::nullopt;
}

}  // namespace squall::recorded_seeds
