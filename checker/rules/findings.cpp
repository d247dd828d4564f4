#include "checker/rules/findings.hpp"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "history/assert.hpp"

namespace squall::checker::rules {

Findings::Findings(const Setup& setup)
    : evidence_(setup.steps ? ~EvidenceSet{0} << static_cast<unsigned>(Evidence::steps)
                            : evidence_set({Evidence::all_messages, Evidence::intact_disks})),
      no_log_(setup.variants.no_log) {
    lose(Evidence::restarts);
    lose(Evidence::leases);
    lose(Evidence::reads);
    gain(Evidence::intact_history);
    gain(Evidence::pre_vote, setup.features.pre_vote);
    gain(Evidence::check_quorum, setup.features.check_quorum);
    gain(Evidence::stickiness, setup.features.stickiness);
    gain(Evidence::read_index, setup.features.read_index);
    gain(Evidence::leases, setup.lease > Duration{});
    gain(Evidence::lease_clocks, !setup.features.leases || setup.lease > Duration{});
    gain(Evidence::members, setup.members != Members::unknown);
    gain(Evidence::durable_votes, setup.traces_hard_state);
    gain(Evidence::durable_log, setup.traces_durable);
    gain(Evidence::timeouts, setup.election_min > Duration{} && setup.election_max > Duration{});
    for (const RuleEntry& entry : rule_table()) {
        if (std::ranges::count(setup.ignored, entry.name) > 0) {
            ignored_.insert(entry.rule);
        }
    }
}

EvidenceSet Findings::lacks(const RuleEntry& entry) const {
    // Appends show that heartbeats come from leaders, and not from a failure detector.
    const bool by_heartbeats = no_log_ && entry.rule == Rule::one_leader;
    return entry.needs & ~evidence_ & ~(by_heartbeats ? evidence_set({Evidence::appends}) : 0);
}

bool Findings::applies(Rule rule) const {
    const RuleEntry& entry = entry_of(rule);
    return lacks(entry) == 0 && !(entry.inferred && has(Evidence::steps)) &&
           !ignored_.contains(rule);
}

void Findings::add(Rule rule, Finding finding) {
    auto& [node, reason, event, messages, headline] = finding;
    SQUALL_ASSERT(applies(rule));
    constexpr std::size_t details_max = 10;
    const RuleEntry& entry = entry_of(rule);
    const bool new_rule = broken_.insert(rule).second;
    Check& check = violated_[entry.check];
    if (check.verdict == Verdict::invalid) {
        if (new_rule || (check.details.size() < details_max &&
                         std::ranges::count(check.details, reason) == 0)) {
            check.details.push_back(std::move(reason));
        }
        return;
    }
    check.name = entry.check;
    check.detector = has(Evidence::steps) ? "trace" : "messages";
    check.verdict = Verdict::invalid;
    check.rule = entry.name;
    // Messages show that a node acts as a leader, but not which role it believes it has.
    check.headline =
        rule == Rule::election_quorum && !has(Evidence::steps)
            ? "{} sent appends or heartbeats in a term for which it lacked a quorum of votes"
        : headline.empty() ? entry.headline
                           : headline;
    check.node = node;
    check.details = {reason, fmt::format("rule {} (dissertation {})", entry.name, entry.section)};
    check.reason = std::move(reason);
    for (const QuotedMessage& message : messages) {
        check.details.push_back(fmt::format("{:.3f} s, n{} to n{}: {}",
                                            history::to_seconds(message.sent),
                                            message.from,
                                            message.to,
                                            message.text));
    }
    check.messages = std::move(messages);
    if (event) {
        check.traced = {*event};
    }
}

std::vector<Check> Findings::checks() const {
    std::vector<Check> checks;
    for (const RuleEntry& entry : rule_table()) {
        if (std::ranges::count(checks, entry.check, &Check::name) > 0) {
            continue;
        }
        if (const auto found = violated_.find(entry.check); found != violated_.end()) {
            checks.push_back(found->second);
        } else if (applies(entry.rule)) {
            checks.push_back({.name = std::string(entry.check),
                              .detector = has(Evidence::steps) ? "trace" : "messages"});
        } else if (has(Evidence::steps) && !has(Evidence::reads) &&
                   entry.rule == Rule::read_committed) {
            // Released results always have this check.
            checks.push_back({.name = std::string(entry.check),
                              .detector = "trace",
                              .idle = true,
                              .details = {"no node received a read"}});
        }
    }
    for (const auto& [rule, behaviour] : deviations_) {
        if (const auto check = std::ranges::find(checks, entry_of(rule).check, &Check::name);
            check != checks.end() && !broken_.contains(rule)) {
            check->deviations.emplace_back(behaviour);
        }
    }
    return checks;
}

std::vector<RuleStatus> Findings::statuses() const {
    std::vector<RuleStatus> statuses;
    for (const RuleEntry& entry : rule_table()) {
        const EvidenceSet missing = broken_.contains(entry.rule) ? 0 : lacks(entry);
        if (!entry.inferred || !has(Evidence::steps)) {
            statuses.push_back(
                {std::string(entry.name),
                 std::string(ignored_.contains(entry.rule) ? "removal from --ignore-check"
                                                           : first_evidence(missing))});
        }
    }
    return statuses;
}

}  // namespace squall::checker::rules
