#include "checker/trace/invariant.hpp"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

namespace squall::checker {

namespace {

constexpr std::size_t sentences_max = 10;

std::string words(const TraceEventId& event) {
    return fmt::format(
        "n{} incarnation {} event {}", event.node, event.incarnation, event.sequence);
}

}  // namespace

void TraceInvariant::violate(const TraceEventId& event,
                             const TraceEventId& other,
                             const std::string& sentence,
                             std::optional<Anomaly> anomaly) {
    violated({event, other},
             other.incarnation == implied ? sentence
                                          : fmt::format("{}, against {}", sentence, words(other)),
             anomaly);
}

void TraceInvariant::violate(const TraceEventId& event,
                             const std::string& sentence,
                             std::optional<Anomaly> anomaly) {
    violated({event}, sentence, anomaly);
}

void TraceInvariant::violated(std::vector<TraceEventId> events,
                              const std::string& sentence,
                              std::optional<Anomaly> anomaly) {
    if (anomaly && std::ranges::count(ignored_, *anomaly) > 0) {
        return;
    }
    ++violations_;
    if (sentences_.size() < sentences_max) {
        // The place comes last, where `sentence_of` takes it away.
        sentences_.push_back(
            events.front().incarnation == implied
                ? fmt::format("{}: {}", property_, sentence)
                : fmt::format("{}: {} ({})", property_, sentence, words(events.front())));
    }
    if (first_.empty()) {
        first_ = std::move(events);
        anomaly_ = anomaly;
    }
}

Check TraceInvariant::check() const {
    Check check;
    check.name = name_;
    check.detector = "trace";
    if (violations_ > 0) {
        check.verdict = Verdict::invalid;
        check.reason = sentences_.front();
        check.details = sentences_;
        check.traced = first_;
        check.anomaly = anomaly_;
        check.rule = rule_;
        check.headline = headline_;
        check.node = node_;
        if (violations_ > sentences_.size()) {
            check.details.push_back(fmt::format("and {} more", violations_ - sentences_.size()));
        }
    } else if (!seen_) {
        check.verdict = needed_ ? Verdict::unknown : Verdict::valid;
        const std::string nothing = fmt::format("no {} was traced", wanted_);
        if (needed_) {
            check.reason = nothing;
        } else {
            check.idle = true;
            check.details.push_back(nothing);
        }
    }
    return check;
}

}  // namespace squall::checker
