#include "harness/systems/dialect/acknowledged_index.hpp"

#include <algorithm>
#include <set>

#include "harness/systems/dialect/decode.hpp"

namespace squall::harness::dialect {
namespace {

constexpr std::string_view match_words =
    "matchindex match matched matchedindex matchlen ack acked ackindex ackedlen acklen "
    "lastmatchindex lastappended";

/// Returns -1 unless the number always ends a received append. Otherwise it counts the values
/// that an echoed field cannot explain. With `zero_is_empty`, a field of 0 may lack the offset.
int support(const Number& number, std::span<const Acknowledgement> all, bool zero_is_empty) {
    std::set<std::int64_t> fresh;
    for (const Acknowledgement& each : all) {
        const std::int64_t value = value_of(number, *each.body).value_or(0);
        const bool empty = zero_is_empty && integer_of((*each.body)[number.path]) == 0 &&
                           std::ranges::count(each.ends, 0) > 0;
        if (!empty && std::ranges::count(each.ends, value) == 0) {
            return -1;
        }
        if (value > each.stated && each.stated > 0) {
            fresh.insert(value);
        }
    }
    return static_cast<int>(fresh.size());
}

}  // namespace

Number acknowledged_index(const MessageType& type,
                          std::span<const Acknowledgement> all,
                          std::int64_t origin,
                          bool has_token) {
    std::vector<Number> fitting;
    const auto consider = [&](const std::string& path, const std::string& addend, int needed) {
        // It is the last index or the next one.
        for (const std::int64_t offset : {-origin, -origin - 1}) {
            const Number number{.path = path, .addend = addend, .offset = offset};
            if (!path.empty() && support(number, all, false) >= needed) {
                fitting.push_back(number);
            }
        }
    };
    const std::string match = type.find(match_words);
    consider(match, "", 0);
    // A lower reading also fits while entries arrive one at a time, so the highest one wins.
    constexpr std::int64_t excess_max = 4;
    for (std::int64_t excess = -1; !match.empty() && excess <= excess_max; ++excess) {
        const Number number{.path = match, .offset = -origin - excess};
        if (support(number, all, true) >= 2) {
            return number;
        }
        if (excess >= 0 && !fitting.empty()) {
            break;
        }
    }
    const std::string count =
        type.find("count n numentries nentries entriescount entrycount entrieslen");
    if (fitting.empty() && !count.empty()) {
        consider(type.find("previndex prev"), count, 0);
    }
    // Until logs diverge, a follower's log length equals its match index. A leader that has a
    // token need not rely on such a field, but one without a token has nothing else.
    if (fitting.empty() && !has_token) {
        consider(type.find("nextindex next"), "", 0);
    }
    if (fitting.empty() && !has_token) {
        for (const MessageType::Field& field : type.fields()) {
            if (!names_token(field.word) && !contains_any(field.word, "term hint conflict")) {
                consider(field.path, "", 2);
            }
        }
    }
    return fitting.size() == 1 ? fitting.front() : Number{};
}

}  // namespace squall::harness::dialect
