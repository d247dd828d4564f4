// Checks Raft's rules for any implementation, from the messages between nodes and from node events.
// Pure.
//
// The order of calls must respect causality and nothing more. A node may handle and send messages
// in any order, as a program with threads does, and may ignore any message that was delivered.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "checker/rules/message.hpp"
#include "checker/rules/setup.hpp"
#include "checker/trace/trace.hpp"

namespace squall::checker::rules {

struct Recovered;
struct Step;

class RuleChecker {
  public:
    explicit RuleChecker(Setup setup);
    ~RuleChecker();
    RuleChecker(RuleChecker&&) noexcept;
    RuleChecker& operator=(RuleChecker&&) noexcept;

    /// Reports a message once, before faults act on it. Only messages that never arrive may be
    /// left out.
    void sent(const Message& message);
    /// Reports each copy, no later than the receiver can read it.
    void delivered(const Message& message);
    /// Reports a harmless message instead, which a leader may take for a sign of life.
    void delivered_other(NodeId from, NodeId to);

    /// A process starts. Call it after all that its predecessor sent, and before all that the new
    /// process receives, sends or traces.
    void started(NodeId node);
    /// The node may lose or has lost durable state through no fault of its own: a wiped or
    /// corrupted disk, or a restart of a program that promises no durability. Its promises are
    /// void, also at its next start, and so are the rules that rest on them.
    void lost_state(NodeId node);
    /// A clock fault, a pause or a disk fault (including errors) begins, or the last one ends.
    /// Meanwhile timeouts are not checked. The node may reject entries until it accepts one
    /// afterwards.
    void clock_fault(NodeId node, bool active);
    /// An operator's call is about to reach the node, and may make it campaign.
    void called(NodeId node);
    /// Ends all checking, because the source can no longer keep this contract. Findings stay.
    /// `missing` is a noun phrase for RuleStatus.
    void suspend(std::string missing);

    /// Reports a node event at any time before the messages that result from it. Traces and
    /// messages must use the same ids.
    void traced(const TraceRecord& record);

    /// A linearizable read that bypasses the log is about to reach the node.
    void read_began(NodeId node, std::uint64_t id);
    /// `index` is the position that a successful response reports, if any.
    void read_ended(NodeId node, std::uint64_t id, bool served, std::optional<Index> index = {});

    /// Replaces `sent`, `delivered`, `started` and `traced` if Setup::steps is set.
    void step(const Step& step);
    /// Precedes the first step of each process.
    void recovered(NodeId node, std::uint64_t incarnation, const Recovered& found);

    [[nodiscard]] bool holds() const;
    /// One element for each check with a rule that had its evidence. None is *unknown*.
    [[nodiscard]] std::vector<Check> checks() const;
    [[nodiscard]] std::vector<RuleStatus> statuses() const;

  private:
    struct Parts;
    std::unique_ptr<Parts> parts_;
};

/// Returns whether RuleChecker::traced uses this kind of event.
[[nodiscard]] bool uses_trace(const TraceRecord& record);

/// Adds `more` to `checks`. Of two with one name, the new one replaces an idle one, and as a
/// violation any other than a violation.
void merge_checks(std::vector<Check>& checks, std::vector<Check> more);

/// Returns the statuses of a run whose messages were not decoded.
[[nodiscard]] std::vector<RuleStatus> unchecked_rules(const std::string& missing);

/// Returns the check to which a rule belongs, or "" if there is no such rule.
[[nodiscard]] std::string_view check_of_rule(std::string_view rule);

}  // namespace squall::checker::rules
