#include "harness/support/suggestion.hpp"

#include <algorithm>
#include <numeric>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

namespace squall::harness {

namespace {

/// Levenshtein's, with two letters that changed places as one mistake.
std::size_t distance(std::string_view a, std::string_view b) {
    std::vector<std::size_t> before(b.size() + 1);  // Of one letter of `a` less than `row`.
    std::vector<std::size_t> row(b.size() + 1);
    std::iota(row.begin(), row.end(), std::size_t{0});
    for (std::size_t i = 0; i < a.size(); ++i) {
        std::vector<std::size_t> next(b.size() + 1, i + 1);
        for (std::size_t j = 0; j < b.size(); ++j) {
            next[j + 1] = std::min({row[j + 1] + 1, next[j] + 1, row[j] + (a[i] == b[j] ? 0 : 1)});
            if (i > 0 && j > 0 && a[i] == b[j - 1] && a[i - 1] == b[j]) {
                next[j + 1] = std::min(next[j + 1], before[j - 1] + 1);
            }
        }
        before = std::exchange(row, std::move(next));
    }
    return row.back();
}

}  // namespace

std::string suggestion(std::string_view word, const std::vector<std::string>& names) {
    constexpr std::size_t word_max = 60;
    const std::string* best = nullptr;
    std::size_t closest = std::min<std::size_t>(3, word.size() / 2 + 1);
    for (const std::string& name : names) {
        if (word.size() <= word_max && name.size() <= word_max) {
            if (const std::size_t far = distance(word, name); far < closest) {
                closest = far;
                best = &name;
            }
        }
    }
    if (best != nullptr) {
        return fmt::format("; did you mean \"{}\"?", *best);
    }
    return names.empty() ? "" : fmt::format("; choose from {}", fmt::join(names, ", "));
}

}  // namespace squall::harness
