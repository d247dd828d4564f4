#include "harness/services/pattern.hpp"

#include "harness/bounded_regex.hpp"

namespace squall::harness::services {

namespace {

/// The library's matcher recurses with the length of what it matches.
constexpr std::size_t bytes_max = 4096;

}  // namespace

Pattern::Pattern(const std::string& text) {
    if (!text.empty()) {
        expression_ = bounded_regex(text);
    }
}

std::string Pattern::group_in(std::string_view text) const {
    text = text.substr(0, bytes_max);
    std::match_results<std::string_view::const_iterator> found;
    return expression_ && std::regex_search(text.begin(), text.end(), found, *expression_) &&
                   found.size() > 1
               ? found[1].str()
               : "";
}

bool Pattern::fits(std::string_view text) const {
    text = text.substr(0, bytes_max);
    return !expression_ || std::regex_search(text.begin(), text.end(), *expression_);
}

}  // namespace squall::harness::services
