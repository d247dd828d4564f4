#include "harness/verdict/judge/loss_words.hpp"

#include <algorithm>
#include <array>
#include <string_view>
#include <utility>

#include <fmt/format.h>

#include "history/visible_text.hpp"

namespace squall::harness {
namespace {

constexpr std::size_t loss_ranges_shown = 4;

constexpr std::array<std::pair<std::string_view, std::string_view>, 9> loss_phrases{{
    {"write", "lost"},
    {"resize", "size change lost"},
    {"creation", "creation lost"},
    {"removal", "removal lost"},
    {"replacement", "replacement lost"},
    {"failed-sync", "not written by a failed fsync"},
    {"bit-flip", "hit by a bit flip"},
    {"truncation", "cut off"},
    {"unobserved", "changed unseen, left intact"},
}};

}  // namespace

std::string loss_words(const history::FileLoss& loss, const NodeNames& names) {
    std::string ranges;
    for (std::size_t i = 0; i < std::min(loss.ranges.size(), loss_ranges_shown); ++i) {
        const auto [begin, end] = loss.ranges[i];
        ranges += i > 0 ? ", " : (loss.ranges.size() == 1 && end == begin + 1 ? "byte " : "bytes ");
        ranges += end <= begin + 1 ? fmt::to_string(begin) : fmt::format("{}-{}", begin, end - 1);
    }
    if (loss.ranges.size() > loss_ranges_shown) {
        ranges += fmt::format(" and more up to {}", loss.ranges.back().end - 1);
    }
    const auto* known = std::ranges::find_if(
        loss_phrases, [&loss](const auto& entry) { return entry.first == loss.kind; });
    return history::visible_line(
        fmt::format("{} {}: {}{}{}",
                    names.name(loss.node),
                    loss.file,
                    ranges,
                    ranges.empty() ? "" : " ",
                    known == loss_phrases.end() ? std::string_view(loss.kind) : known->second));
}

}  // namespace squall::harness
