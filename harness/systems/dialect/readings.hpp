// Checks Raft's rules, and separates violations from the effects of a wrongly guessed offset. Pure.
//
// An empty log is often written as 0 whatever a field counts, so the first messages cannot show
// every offset. After a violation, the run is therefore checked again under each other plausible
// offset. A violation that one of them removes is a doubt, unless the traffic decides the offset.
//
// Idle leaders decide that of the commit field: once everything is replicated, an index equals the
// last index of the log, and a count exceeds it.
#pragma once

#include <compare>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <utility>
#include <vector>

#include "checker/rules/rules.hpp"

namespace squall::harness::dialect {

/// Amounts that are added to decoded indices.
struct Offsets {
    std::int64_t commit = 0;
    std::int64_t candidate = 0;  ///< The last index in a vote request.
    std::int64_t snapshot = 0;

    friend auto operator<=>(const Offsets&, const Offsets&) = default;
};

class Readings {
  public:
    using Checker = checker::rules::RuleChecker;
    using Message = checker::rules::Message;

    struct Outcome {
        std::vector<checker::Check> checks;  ///< Doubtful violations are *unknown*.
        Offsets doubted{};                   ///< They would remove those violations.
    };

    /// Only a `guessed` mapping is doubted.
    Readings(checker::rules::Setup setup, bool guessed);

    /// The message must not change afterwards.
    void sent(const std::shared_ptr<const Message>& message);
    void delivered(const std::shared_ptr<const Message>& message);

    /// Passes any other event, as a function of a Checker that has no other effect.
    template <typename Event>
    void apply(Event event) {
        record([event = std::move(event)](Checker& rules, const Offsets&) { event(rules); }, 1);
    }

    /// Lets the traffic decide at the end of the run. Returns the offsets that it has established.
    Offsets conclude();

    [[nodiscard]] Outcome outcome() const;

    [[nodiscard]] std::vector<checker::RuleStatus> statuses() const { return rules_.statuses(); }

  private:
    using Step = std::function<void(Checker&, const Offsets&)>;

    template <typename Event>
    void record(Event event, std::size_t weight) {
        event(rules_, established_);
        if (journal_room_ > 0 || !others_.empty()) {
            keep(std::move(event), weight);
        }
    }

    void keep(Step step, std::size_t weight);
    void try_offsets();
    void replay(Offsets offsets);
    void follow_idle_leader(const Message& request);
    [[nodiscard]] std::size_t idle_periods(std::int64_t excess) const;
    [[nodiscard]] bool doubts_commit(const std::vector<checker::Check>& checks) const;

    checker::rules::Setup setup_;
    Checker rules_;
    Offsets established_;
    std::map<Offsets, Checker> others_;  ///< By the difference to `established_`.
    std::vector<Step> journal_;          ///< The whole run, or nothing once it has no room.
    std::size_t journal_room_;
    bool snapshots_ = false;
    bool concluded_ = false;

    checker::rules::LogId end_;  ///< The newest leader's term, and the last index that it has sent.
    /// By receiver: `end_` and the commit field of the latest request without entries.
    std::map<history::NodeId, std::pair<checker::rules::LogId, checker::rules::Index>> heartbeats_;
    /// By the `end_` of each idle period: how far the commit field exceeded it.
    std::map<checker::rules::LogId, std::int64_t> excesses_;
    std::int64_t excess_ = 1;  ///< The first positive one, if there is any.
};

}  // namespace squall::harness::dialect
