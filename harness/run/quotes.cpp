#include "harness/run/quotes.hpp"

#include <algorithm>
#include <functional>
#include <tuple>

#include "harness/run/log_line.hpp"
#include "history/utf8.hpp"

namespace squall::harness {

void QuoteTally::add(history::NodeId node, history::Time at, std::string_view text, bool warning) {
    constexpr std::size_t text_bytes_max = 300;
    constexpr std::size_t kinds_max = 256;
    std::map<std::string, NodeQuote>& kinds = by_node_[node];
    std::string kind = without_numbers(text.substr(0, text_bytes_max));
    if (const auto known = kinds.find(kind); known != kinds.end()) {
        ++known->second.count;
        known->second.last = at;
        return;
    }
    // A text that is new every time must not crowd out one that begins to repeat later.
    if (kinds.size() == kinds_max) {
        kinds.erase(std::ranges::min_element(kinds, {}, [](const auto& entry) {
            return std::tuple(!entry.second.warning, entry.second.count, entry.second.last);
        }));
    }
    kinds.emplace(
        std::move(kind),
        NodeQuote{node, history::utf8::shortened(text, text_bytes_max, "..."), 1, at, at, warning});
}

std::vector<NodeQuote> QuoteTally::most_frequent(std::size_t per_node) const {
    std::vector<NodeQuote> all;
    for (const auto& [node, kinds] : by_node_) {
        std::vector<NodeQuote> own;
        own.reserve(kinds.size());
        for (const auto& [kind, quote] : kinds) {
            own.push_back(quote);
        }
        std::ranges::stable_sort(own, std::greater(), &NodeQuote::count);
        own.resize(std::min(own.size(), per_node));
        all.insert(all.end(), own.begin(), own.end());
    }
    return all;
}

}  // namespace squall::harness
