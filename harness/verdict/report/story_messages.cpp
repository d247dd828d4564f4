#include "harness/verdict/report/story_messages.hpp"

#include <algorithm>
#include <cstddef>
#include <iterator>
#include <optional>

#include "checker/catalogue.hpp"
#include "harness/verdict/report/story.hpp"

namespace squall::harness::report {

std::vector<NodeMessage> messages_of_story(const Results& results,
                                           std::span<const history::Event> events,
                                           std::span<const NodeMessage> messages,
                                           std::span<const checker::TraceRecord> traces) {
    constexpr Time before = std::chrono::milliseconds(500);
    constexpr std::size_t most = 20'000;
    const Material material{.events = events, .traces = traces};
    const FirstViolation first = first_violation(results, material);
    if (first.check == nullptr || !first.moment) {
        return {};
    }
    Time since = begin_of(*first.check, events).value_or(*first.moment);
    for (const Clue& clue : results.clues) {
        since = std::min(since, clue.at.value_or(since));
    }
    // The moment of an outage is the beginning of the period that was judged.
    const Time until = checker::is_of_service(first.check->name) ? Time::max() : *first.moment;
    std::vector<NodeMessage> kept;
    std::ranges::copy_if(messages, std::back_inserter(kept), [&](const NodeMessage& message) {
        return message.sent >= since - before && message.sent <= until;
    });
    if (kept.size() > most) {
        kept.erase(kept.begin(), kept.end() - static_cast<std::ptrdiff_t>(most));
    }
    return kept;
}

}  // namespace squall::harness::report
