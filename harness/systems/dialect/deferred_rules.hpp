// Passes events to a RuleChecker in their order. Until the run's mapping is validated, they wait
// in a queue, so that the rules see the whole run or nothing.
#pragma once

#include <array>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <tuple>
#include <vector>

#include "checker/rules/rules.hpp"

namespace squall::harness::dialect {

class DeferredRules {
  public:
    using Message = checker::rules::Message;
    using NodeId = history::NodeId;

    // These have the contracts of RuleChecker. A message may change until `release`.
    void sent(const std::shared_ptr<Message>& message);
    void delivered(const std::shared_ptr<const Message>& message);
    void started(NodeId node);
    void lost_state(NodeId node);
    void clock_fault(NodeId node, bool active);
    void traced(const checker::TraceRecord& record);
    void read_began(NodeId node, std::uint64_t id);
    void read_ended(NodeId node, std::uint64_t id, bool served);
    void suspend(const std::string& missing);

    /// The node may have forwarded its open reads, and then need not confirm them itself.
    void may_have_forwarded(NodeId node) { reads_.erase(node); }

    /// Starts the checking. Call it once.
    void release(checker::rules::Setup setup, bool with_traces);

    /// Empty before `release`.
    [[nodiscard]] const std::optional<checker::rules::RuleChecker>& checker() const {
        return checker_;
    }

  private:
    using Checker = checker::rules::RuleChecker;

    template <typename Event>
    void pass(Event event);
    void mark_pre_vote(Message& response);

    std::optional<Checker> checker_;
    std::vector<std::function<void(Checker&)>> queue_;
    std::string missing_;
    bool with_traces_ = true;
    std::map<NodeId, std::set<std::uint64_t>> reads_;
    bool responses_mark_pre_votes_ = false;
    /// The unanswered requests for votes and for pre-votes, by voter, candidate and token.
    std::map<std::tuple<NodeId, NodeId, std::uint64_t>, std::array<int, 2>> ballots_;
};

}  // namespace squall::harness::dialect
