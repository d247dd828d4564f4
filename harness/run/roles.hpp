// The check "member-roles": no server gains or loses a role unless the operator has asked for it.
// Pure.
//
// A request may take effect long after it was sent, and a change may pass through other roles. So a
// server may rise to the highest role that was ever requested for it, and fall to the lowest. Some
// libraries can demote a voter only by removing it, and remove a learner only by promoting it, so
// those requests allow these roles too. A new leader may not have applied all changes yet, so its
// first view may show any earlier role.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>

#include "checker/check.hpp"
#include "harness/run/operator_types.hpp"

namespace squall::harness {

class RoleCheck {
  public:
    void requested(const MembersRequest& request);

    /// Whether the server may ask to become a voter by itself, because it is started with --join
    /// and may be no member.
    void may_join(ServerId server, bool may) { servers_[server].joins = may; }

    /// The terms of the views must not decrease.
    void see(const LeaderView& leader);

    /// Returns nothing if no role has changed.
    [[nodiscard]] std::optional<checker::Check> check() const;

  private:
    struct Server {
        Place place = Place::nobody;
        std::optional<Place> highest;
        std::optional<Place> lowest;
        std::set<Place> held;  ///< Its earlier roles.
        bool joins = false;
        bool leaves_as_learner = false;  ///< Until it is gone.
    };

    std::map<ServerId, Server> servers_;
    std::optional<std::uint64_t> term_;  ///< Of the latest view.
    std::uint64_t changes_ = 0;
    checker::Check check_{.name = "member-roles", .detector = "trace"};
};

}  // namespace squall::harness
