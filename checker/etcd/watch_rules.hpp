// The guarantees of etcd's watches: https://etcd.io/docs/v3.6/learning/api_guarantees/#watch-apis
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <vector>

#include "checker/check.hpp"
#include "checker/etcd/store.hpp"

namespace squall::checker::etcd {

/// Checks what a watch shows on its own: filter, order, uniqueness, atomicity and progress.
[[nodiscard]] std::optional<Check> check_watch_alone(const history::etcd::Watch& watch);

/// Compares the events of a revision with those of every watch that spans it.
class WatchedEvents {
  public:
    /// Every watch must have passed `check_watch_alone`. The report must outlive this object.
    WatchedEvents(const Report& report, bool with_watches);

    /// Returns 0 if no watch has an event.
    [[nodiscard]] std::int64_t last_revision() const { return last_revision_; }

    [[nodiscard]] std::size_t size() const { return spans_.size(); }

    /// Returns whether the watches delivered exactly these events. If not, and `why` is not null,
    /// it gets the violation.
    [[nodiscard]] bool agree(std::int64_t revision,
                             std::span<const WatchEvent> events,
                             std::optional<Check>* why) const;

  private:
    struct Delivered {
        const WatchEvent* event;
        std::size_t line;
    };

    /// A watch must have all events from `first` to `last`.
    struct Span {
        const history::etcd::Watch* watch;
        std::int64_t first;
        std::int64_t last;
        std::vector<Delivered> delivered;
    };

    [[nodiscard]] bool agree(const Span& span,
                             std::int64_t revision,
                             std::span<const WatchEvent> events,
                             std::optional<Check>* why) const;

    const Report& report_;
    std::vector<Span> spans_;
    std::int64_t last_revision_ = 0;
};

}  // namespace squall::checker::etcd
