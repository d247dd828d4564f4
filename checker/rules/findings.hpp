// Collects violations, and tracks which rules have their evidence.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "checker/rules/rule.hpp"
#include "checker/rules/setup.hpp"

namespace squall::checker::rules {

struct Finding {
    NodeId node = 0;
    std::string reason;
    std::optional<TraceEventId> event{};  ///< Empty for a finding from messages alone.
    std::vector<QuotedMessage> messages{};
    std::string_view headline{};  ///< A literal. Empty: the rule's own.
};

class Findings {
  public:
    explicit Findings(const Setup& setup);

    void gain(Evidence evidence, bool present = true) {
        evidence_ |= present ? evidence_set({evidence}) : 0;
    }

    void lose(Evidence evidence) { evidence_ &= ~evidence_set({evidence}); }

    [[nodiscard]] bool has(Evidence evidence) const {
        return (evidence_ & evidence_set({evidence})) != 0;
    }

    [[nodiscard]] bool applies(Rule rule) const;

    /// Requires `applies(rule)`.
    void add(Rule rule, Finding finding);

    /// Records an element of Check::deviations. `behaviour` is a literal.
    void deviate(Rule rule, std::string_view behaviour) { deviations_[rule] = behaviour; }

    [[nodiscard]] bool empty() const { return violated_.empty(); }

    [[nodiscard]] std::vector<Check> checks() const;
    [[nodiscard]] std::vector<RuleStatus> statuses() const;

  private:
    [[nodiscard]] EvidenceSet lacks(const RuleEntry& entry) const;

    EvidenceSet evidence_ = 0;
    bool no_log_;
    std::set<Rule> ignored_;
    std::set<Rule> broken_;
    std::map<Rule, std::string_view> deviations_;
    std::map<std::string_view, Check> violated_;
};

}  // namespace squall::checker::rules
