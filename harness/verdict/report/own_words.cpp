#include "harness/verdict/report/own_words.hpp"

#include <algorithm>
#include <map>
#include <set>
#include <tuple>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "checker/catalogue.hpp"
#include "harness/run/log_line.hpp"
#include "harness/verdict/report/story.hpp"
#include "harness/verdict/report/words.hpp"
#include "history/visible_text.hpp"

namespace squall::harness::report {
namespace {

struct ExcerptScope {
    std::set<NodeId> nodes{};  ///< Empty: all.
    Time from = Time::min();
    Time until = Time::max();
    Time moment{};
};

ExcerptScope excerpt_scope(const checker::Check& check,
                           const Results& results,
                           const Material& material) {
    ExcerptScope scope;
    scope.nodes.insert(check.node);
    for (const checker::TraceEventId& event : check.traced) {
        scope.nodes.insert(event.node);
    }
    for (const checker::QuotedMessage& message : check.messages) {
        scope.nodes.insert({message.from, message.to});
    }
    for (const std::uint64_t index : check.evidence) {
        const auto event =
            std::ranges::lower_bound(material.events, index, {}, &history::Event::index);
        if (event != material.events.end() && event->index == index) {
            scope.nodes.insert(event->node);
        }
    }
    scope.nodes.erase(0);
    const std::optional<Time> moment = moment_of(check, material, results.monotonic_origin);
    scope.moment = moment.value_or(material.events.empty() ? Time{} : material.events.back().time);
    if (checker::is_of_service(check.name) && check.node == 0) {
        scope.nodes.clear();
    }
    // The audit and the checks of liveness notice damage long after it was done.
    if (moment && check.detector != "audit" && !checker::is_of_service(check.name)) {
        const Duration margin = std::chrono::seconds(1);
        scope.from = begin_of(check, material.events).value_or(*moment) - margin -
                     2 * results.plan.timing.election_max;
        scope.until = *moment + margin;
    }
    return scope;
}

std::string quote_line_of(const std::string& nodes, const NodeQuote& quote) {
    return fmt::format("{} ({}): {}", nodes, when_said(quote), history::visible_line(quote.text));
}

}  // namespace

std::vector<NodeQuote> select_log_excerpts(const Results& results, const Material& material) {
    constexpr std::size_t per_node = 6;
    constexpr Time startup = std::chrono::milliseconds(100);  // The precision of `log-times`.
    const checker::Check* check = headline_check(results);
    check = check != nullptr ? check : first_violation(results, material).check;
    const ExcerptScope scope =
        check == nullptr ? ExcerptScope{} : excerpt_scope(*check, results, material);
    QuoteTally tally;
    for (const LogLine& line : material.logs) {
        const Time at = std::max(Time(line.raw_time_ns) - results.monotonic_origin, Time{});
        // Warnings at the first start concern the configuration, and every run has them.
        const bool routine =
            line.level == LogLevel::other ||
            (line.level == LogLevel::warning && at < std::min(startup, scope.moment));
        if (!routine && at >= scope.from && at <= scope.until &&
            (scope.nodes.empty() || scope.nodes.contains(line.node))) {
            tally.add(line.node, at, line.text, line.level == LogLevel::warning);
        }
    }
    std::vector<NodeQuote> quotes = tally.most_frequent(SIZE_MAX);
    std::ranges::stable_sort(quotes, {}, [&scope](const NodeQuote& quote) {
        return std::pair(quote.warning,
                         std::max({quote.first - scope.moment, scope.moment - quote.last, Time{}}));
    });
    std::map<NodeId, std::size_t> taken;
    std::erase_if(quotes, [&](const NodeQuote& quote) { return ++taken[quote.node] > per_node; });
    std::ranges::stable_sort(quotes, {}, &NodeQuote::first);
    return quotes;
}

std::string when_said(const NodeQuote& quote) {
    const std::string first = fmt::format("{:.1f} s", history::to_seconds(quote.first));
    const std::string last = fmt::format("{:.1f} s", history::to_seconds(quote.last));
    return (first == last ? first : first + " to " + last) +
           (quote.count == 1 ? "" : fmt::format(", {} times", quote.count));
}

std::vector<std::string> quote_lines(std::span<const NodeQuote> quotes, const NodeNames& names) {
    std::vector<std::string> lines;
    lines.reserve(quotes.size());
    for (const NodeQuote& quote : quotes) {
        lines.push_back(quote_line_of(names.name(quote.node), quote));
    }
    return lines;
}

std::vector<std::string> brief_quote_lines(std::span<const NodeQuote> quotes,
                                           const NodeNames& names,
                                           std::size_t most) {
    struct Shared {
        NodeQuote sum;
        std::set<std::string> nodes;
    };

    std::map<std::string, Shared> by_text;
    for (const NodeQuote& quote : quotes) {
        const auto [entry, added] =
            by_text.try_emplace(without_numbers(quote.text), Shared{quote, {}});
        NodeQuote& sum = entry->second.sum;
        sum.count += added ? 0 : quote.count;
        sum.first = std::min(sum.first, quote.first);
        sum.last = std::max(sum.last, quote.last);
        entry->second.nodes.insert(names.name(quote.node));
    }
    std::vector<const Shared*> ranked;
    ranked.reserve(by_text.size());
    for (const auto& [text, shared] : by_text) {
        ranked.push_back(&shared);
    }
    std::ranges::stable_sort(ranked, {}, [](const Shared* shared) {
        return std::tuple(shared->sum.warning, shared->nodes.size(), ~shared->sum.count);
    });
    ranked.resize(std::min(ranked.size(), most));
    std::vector<std::string> lines;
    lines.reserve(ranked.size());
    for (const Shared* shared : ranked) {
        lines.push_back(
            quote_line_of(fmt::format("{}", fmt::join(shared->nodes, " ")), shared->sum));
    }
    return lines;
}

}  // namespace squall::harness::report
