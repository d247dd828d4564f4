// The check "member-roles" for a service: no member disappears from the list of members, or loses
// its mark `joined`, unless the operator has asked for its removal. Pure.
//
// A list may lag, for example while a restarted node replays its log, so lists are compared only
// within one life of one node. A list may also show an addition that is later overwritten, so a
// member counts only once every member has listed it.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>

#include "checker/check.hpp"
#include "harness/systems/services/membership.hpp"

namespace squall::harness::services {

class ListedRoles {
  public:
    void removal_requested(const std::string& id) { removed_.insert(id); }

    /// The node's later lists belong to another life than its earlier ones.
    void restarted(NodeId node) { latest_.erase(node); }

    void see(NodeId observer, const MemberList& members);

    /// The check is idle if no member was ever listed by all members.
    [[nodiscard]] checker::Check check() const;

  private:
    [[nodiscard]] bool lists(NodeId observer, NodeId node, const std::string& id) const;

    std::map<NodeId, MemberList> latest_;  ///< By the node that responded.
    std::set<std::string> established_;    ///< The ids that all members have listed as joined.
    std::set<std::string> removed_;
    std::uint64_t lists_ = 0;
    checker::Check check_{.name = "member-roles", .detector = "trace"};
};

}  // namespace squall::harness::services
