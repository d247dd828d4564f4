// Carries out member faults on a Maelstrom program: polls the nodes for their members and sends the
// operator's requests to the leader. Exists only in runs with such faults.
#pragma once

#include <functional>
#include <map>
#include <set>
#include <string>
#include <string_view>

#include "harness/drivers/process/link/members_operator.hpp"
#include "harness/run/node_names.hpp"

namespace squall::harness::process {

class StdioMembers {
  public:
    /// Writes a line to a node, if that is serving.
    using Send = std::function<void(NodeId, const std::string& line)>;

    StdioMembers(const Plan& plan, Send send, MembersOperator::Events events);

    [[nodiscard]] const MembersBook& book() const { return operator_.book(); }

    [[nodiscard]] MembersOperator& members_operator() { return operator_; }

    /// Whether the node's next incarnation must wait to be added.
    [[nodiscard]] bool joins(NodeId node) const { return operator_.book().identity(node).joins; }

    /// Acts on the node's latest response, which may stop and start nodes, and polls it again.
    void look(NodeId node);

    /// Keeps the response to a poll.
    void heard(NodeId node, std::string_view line);

    void node_ended(NodeId node) { latest_.erase(node); }

    /// Returns the latest response of the node's current incarnation, or null.
    [[nodiscard]] const Observed* latest(NodeId node) const;

    /// As Wiring::awaits. Throws Failure if the program has rejected the poll.
    [[nodiscard]] std::string awaits() const;

  private:
    NodeNames names_;
    Send send_;
    MembersOperator operator_;
    std::map<NodeId, Observed> latest_;
    std::set<NodeId> unseen_;  ///< The operator has not seen their latest response.
    std::string rejection_;
};

}  // namespace squall::harness::process
