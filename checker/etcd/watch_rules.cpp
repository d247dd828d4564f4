#include "checker/etcd/watch_rules.hpp"

#include <algorithm>
#include <set>

#include <fmt/format.h>

#include "checker/etcd/findings.hpp"
#include "checker/explain/abridged.hpp"

namespace squall::checker::etcd {
namespace {

using history::etcd::Watch;
using history::etcd::WatchResponse;

bool selects(const Watch& watch, const WatchEvent& event) {
    return watch.prefix ? event.key.starts_with(watch.key) : event.key == watch.key;
}

std::string event_text(const WatchEvent& event) {
    const std::string key = abridged(event.key);
    return event.value ? fmt::format("the {} of {} = {} at revision {}",
                                     event.created ? "creation" : "update",
                                     key,
                                     abridged(*event.value),
                                     event.revision)
                       : fmt::format("the deletion of {} at revision {}", key, event.revision);
}

Check broken_watch(const Watch& watch, std::size_t line, const std::string& what) {
    return violation("watch",
                     fmt::format("the watch of {}{} ({}:{}) {}",
                                 watch.prefix ? "the prefix " : "",
                                 abridged(watch.key),
                                 watch.file,
                                 line,
                                 what));
}

/// Returns what is wrong with the next event of a watch, if anything.
class WatchOrder {
  public:
    explicit WatchOrder(const Watch& watch) : watch_(watch) {}

    std::string add(const WatchEvent& event, bool begins_response) {
        if (event.revision != revision_) {
            keys_.clear();
        }
        const std::int64_t previous = std::exchange(revision_, event.revision);
        if (!selects(watch_, event)) {
            return ", which it does not select";
        }
        if (event.revision < std::max<std::int64_t>(watch_.start, 2)) {
            return fmt::format(", before its start at {}", std::max<std::int64_t>(watch_.start, 2));
        }
        if (event.revision < previous) {
            return fmt::format(" after an event at revision {}", previous);
        }
        if (!keys_.insert(event.key).second) {
            return " twice";
        }
        if (begins_response && event.revision == previous) {
            return " apart from the other events of that revision";
        }
        return event.revision <= progress_ ? fmt::format(" after announcing revision {}", progress_)
                                           : "";
    }

    /// Returns the later revision that the watch had already reached, if any.
    std::optional<std::int64_t> announce(std::int64_t progress) {
        const std::int64_t reached = std::max(revision_, std::exchange(progress_, progress));
        return progress < reached ? std::optional(reached) : std::nullopt;
    }

  private:
    const Watch& watch_;
    std::int64_t revision_ = 0;
    std::int64_t progress_ = 0;
    std::set<std::string> keys_;  ///< Of the events at `revision_`.
};

}  // namespace

std::optional<Check> check_watch_alone(const Watch& watch) {
    WatchOrder order(watch);
    for (const WatchResponse& response : watch.responses) {
        for (const WatchEvent& event : response.events) {
            if (const std::string wrong = order.add(event, &event == response.events.data());
                !wrong.empty()) {
                return broken_watch(watch, response.line, "delivered " + event_text(event) + wrong);
            }
        }
        if (const auto reached =
                response.progress ? order.announce(*response.progress) : std::nullopt) {
            return broken_watch(
                watch,
                response.line,
                fmt::format(
                    "announced revision {} after it had reached {}", *response.progress, *reached));
        }
    }
    return std::nullopt;
}

WatchedEvents::WatchedEvents(const Report& report, bool with_watches) : report_(report) {
    for (const Watch& watch : with_watches ? report.watches : std::span<const Watch>()) {
        Span span{&watch, watch.start, 0, {}};
        for (const WatchResponse& response : watch.responses) {
            for (const WatchEvent& event : response.events) {
                span.delivered.push_back({&event, response.line});
                span.first = span.first == 0 ? event.revision : span.first;
                span.last = event.revision;
                last_revision_ = std::max(last_revision_, event.revision);
            }
            if (response.progress && *response.progress < INT64_MAX) {
                span.first = span.first == 0 ? *response.progress + 1 : span.first;
                span.last = *response.progress;
            }
        }
        if (span.first != 0) {
            spans_.push_back(std::move(span));
        }
    }
}

bool WatchedEvents::agree(std::int64_t revision,
                          std::span<const WatchEvent> events,
                          std::optional<Check>* why) const {
    return std::ranges::all_of(spans_, [&](const Span& span) {
        return revision < span.first || revision > span.last || agree(span, revision, events, why);
    });
}

bool WatchedEvents::agree(const Span& span,
                          std::int64_t revision,
                          std::span<const WatchEvent> events,
                          std::optional<Check>* why) const {
    const Watch& watch = *span.watch;
    auto next = std::ranges::lower_bound(
        span.delivered, revision, {}, [](const Delivered& one) { return one.event->revision; });
    const auto has_more = [&] {
        return next != span.delivered.end() && next->event->revision == revision;
    };
    const auto refuse = [&](const auto& words) {
        if (why != nullptr) {
            const bool ended = next == span.delivered.end();
            *why = broken_watch(watch, ended ? watch.responses.back().line : next->line, words());
        }
        return false;
    };
    for (const WatchEvent& expected : events) {
        if (!selects(watch, expected)) {
            continue;
        }
        if (!has_more()) {
            return refuse([&] { return "skipped " + event_text(expected); });
        }
        const WatchEvent& event = *next->event;
        if (event.key != expected.key || event.value != expected.value ||
            (report_.has_creations && event.created != expected.created)) {
            return refuse([&] {
                return fmt::format(
                    "delivered {} instead of {}", event_text(event), event_text(expected));
            });
        }
        // The previous value may be missing, because a compaction can remove it.
        if (watch.with_previous && event.previous &&
            !(expected.previous && same_entry(*event.previous, *expected.previous, report_))) {
            return refuse([&] {
                return fmt::format("delivered {} with the previous value {} instead of {}",
                                   event_text(event),
                                   text_of(*event.previous),
                                   expected.previous ? text_of(*expected.previous) : "none");
            });
        }
        ++next;
    }
    return !has_more() || refuse([&] {
        return fmt::format("delivered {}, which no request explains", event_text(*next->event));
    });
}

}  // namespace squall::checker::etcd
