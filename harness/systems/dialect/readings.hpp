// Checks Raft's rules, and separates violations from the effects of a wrongly guessed offset. Pure.
//
// After a violation, the run is checked again under each other plausible offset (offsets.hpp). A
// violation that one of them removes is a doubt, unless the traffic decides the offset.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <utility>
#include <vector>

#include "checker/rules/rules.hpp"
#include "harness/systems/dialect/offsets.hpp"

namespace squall::harness::dialect {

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
    [[nodiscard]] bool doubts_commit(Offsets offsets,
                                     const std::vector<checker::Check>& checks) const;

    checker::rules::Setup setup_;
    Checker rules_;
    Offsets established_;
    std::map<Offsets, Checker> others_;  ///< By the difference to `established_`.
    std::vector<Step> journal_;          ///< The whole run, or nothing once it has no room.
    std::size_t journal_room_;
    OffsetEvidence evidence_;
    bool concluded_ = false;
};

}  // namespace squall::harness::dialect
