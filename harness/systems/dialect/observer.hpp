// Follows the JSON messages between the nodes of a user's Raft during one run: decodes them, has
// Raft's rules checked, and derives roles and terms. Pure.
//
// Calls must keep the order that RuleChecker requires.
#pragma once

#include <cstdint>
#include <memory>
#include <string_view>
#include <vector>

#include "harness/run/node_message.hpp"
#include "harness/run/record.hpp"
#include "harness/systems/dialect/deferred_rules.hpp"

namespace squall::harness::dialect {

/// A message in flight, which its copies share. Null: it is of no interest to the rules.
using Decoded = std::shared_ptr<const checker::rules::Message>;

/// What the latest messages of a node's current process say about it.
struct Standing {
    std::uint64_t term = 0;
    std::string_view role = "unknown";  ///< Or "leader", "candidate" or "follower".
};

/// Returns the plan's founders as voters, which are `unknown` if it changes members, and its
/// ignored checks and variants.
[[nodiscard]] checker::rules::Setup setup_for(const Plan& plan);

class Observer {
  public:
    /// Decodes by standard fields, by Plan::message_mapping, or else by a guess. The mapping's
    /// features add to those of `setup`. Throws UsageError if it is malformed. Without `timed`,
    /// the times of sending are unknown, and so the mapping's timeouts are ignored.
    Observer(const Plan& plan, checker::rules::Setup setup, bool timed = true);
    Observer(const Observer&) = delete;
    Observer& operator=(const Observer&) = delete;
    ~Observer();

    /// `line` is the whole envelope, and is valid JSON. It is parsed only here.
    [[nodiscard]] Decoded sent(NodeId from, NodeId to, std::string_view line, Time now);
    void delivered(const Decoded& message);
    /// Also counts a harmless message, which is null, as a sign of life.
    void delivered(NodeId from, NodeId to, const Decoded& message);
    void started(NodeId node);

    /// Takes all other events: traces, lost state, clock faults and reads.
    [[nodiscard]] DeferredRules& rules();
    /// Whether leaders serve reads without a round of messages, and no feature accounts for that.
    [[nodiscard]] bool reads_locally() const;

    [[nodiscard]] Standing standing(NodeId node) const;
    [[nodiscard]] bool holds() const;
    /// A violation that may come from a wrong guess is *unknown* until `conclude` decides.
    [[nodiscard]] std::vector<checker::Check> checks() const;

    /// Merges the findings into `trace_checks`, and fills `rules` and `guessed_mapping`.
    void conclude(RunRecord& record);

  private:
    struct Parts;
    std::unique_ptr<Parts> parts_;
};

/// Gives a line of the message log the standard name, term and indices, unless `message` is null.
void annotate(NodeMessage& logged, const Decoded& message);

}  // namespace squall::harness::dialect
