#include "harness/drivers/process/stdio/stdio_members.hpp"

#include <utility>

#include <fmt/format.h>

#include "harness/support/failure.hpp"
#include "harness/systems/maelstrom/members.hpp"
#include "history/visible_text.hpp"

namespace squall::harness::process {

namespace {

/// Programs have no settings that the operator could change.
Plan without_lease(Plan plan) {
    plan.lease = {};
    return plan;
}

}  // namespace

StdioMembers::StdioMembers(const Plan& plan, Send send, MembersOperator::Events events)
    : names_(plan),
      send_(std::move(send)),
      operator_(
          without_lease(plan),
          [](NodeId, std::uint32_t) { return std::string(); },
          [this](NodeId node, const MembersRequest& request) {
              send_(node, maelstrom::change_members_line(node, names_, request));
          },
          std::move(events)) {}

void StdioMembers::look(NodeId node) {
    if (unseen_.erase(node) > 0 && latest_.contains(node)) {
        const Observed observed = latest_.at(node);  // The operator may end this very node.
        operator_.see(observed);
    }
    send_(node, maelstrom::members_line(node, names_));
}

void StdioMembers::heard(NodeId node, std::string_view line) {
    if (const auto observed = maelstrom::read_members(line, node, names_)) {
        latest_[node] = *observed;
        unseen_.insert(node);
    } else {
        rejection_ = history::visible_line(line.substr(0, 300));
    }
}

const Observed* StdioMembers::latest(NodeId node) const {
    const auto found = latest_.find(node);
    return found == latest_.end() ? nullptr : &found->second;
}

std::string StdioMembers::awaits() const {
    if (!latest_.empty()) {
        return {};
    }
    std::string problem =
        "the faults member and transfer need a program that responds to `members` "
        "(docs/reference/maelstrom.md#membership; SQUALL_EXIT_CODES=0.1 makes this a usage error)";
    if (!rejection_.empty()) {
        throw Failure(fmt::format("{}; it responded: {}", problem, rejection_));
    }
    return problem;
}

}  // namespace squall::harness::process
