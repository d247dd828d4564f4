// Passes events to a RuleChecker in their order. Until the run's mapping is validated, they wait
// in a queue, so that the rules see the whole run or nothing.
#pragma once

#include <array>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <tuple>
#include <vector>

#include "harness/systems/dialect/open_reads.hpp"
#include "harness/systems/dialect/readings.hpp"

namespace squall::harness::dialect {

class DeferredRules {
  public:
    using Message = checker::rules::Message;
    using NodeId = history::NodeId;

    /// `checks_reads`: the rules need the reads.
    explicit DeferredRules(bool checks_reads) : checks_reads_(checks_reads) {}

    // These have the contracts of RuleChecker. A message may change until `release`.
    void sent(const std::shared_ptr<Message>& message);
    void delivered(const std::shared_ptr<const Message>& message);
    void delivered_other(NodeId from, NodeId to);
    void started(NodeId node);
    void lost_state(NodeId node);
    void clock_fault(NodeId node, bool active);
    void called(NodeId node);
    void traced(const checker::TraceRecord& record);
    void read_began(NodeId node, std::uint64_t id);
    void read_ended(NodeId node, std::uint64_t id, bool served);
    void suspend(const std::string& missing);

    /// The node may have forwarded its open reads, and then need not confirm them itself.
    void may_have_forwarded(NodeId node) { reads_.forget(node); }

    [[nodiscard]] const OpenReads& reads() const { return reads_; }

    /// Starts the checking. Call it once.
    void release(checker::rules::Setup setup, bool with_traces, bool guessed);

    /// Empty before `release`.
    [[nodiscard]] std::optional<Readings>& checker() { return checker_; }

  private:
    using Checker = checker::rules::RuleChecker;

    template <typename Event>
    void pass(Event event);
    template <typename Event>
    void pass_to_all(const Event& event);
    void mark_pre_vote(Message& response);

    std::optional<Readings> checker_;
    std::vector<std::function<void(Readings&)>> queue_;
    std::string missing_;
    bool with_traces_ = true;
    bool checks_reads_;
    OpenReads reads_;
    bool responses_mark_pre_votes_ = false;
    /// The unanswered requests for votes and for pre-votes, by voter, candidate and token.
    std::map<std::tuple<NodeId, NodeId, std::uint64_t>, std::array<int, 2>> ballots_;
};

}  // namespace squall::harness::dialect
