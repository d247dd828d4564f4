// Somebody who operates the cluster of a described service: asks its members who belongs to it, and
// has nodes leave and come back as Membership decides.
#pragma once

#include <map>
#include <memory>
#include <optional>

#include "harness/drivers/process/link/members_operator.hpp"
#include "harness/drivers/process/service/service_hooks.hpp"
#include "harness/systems/services/listed_roles.hpp"
#include "harness/systems/services/membership.hpp"

namespace squall::harness::process {

class ServiceMembers {
  public:
    /// References must outlive it.
    ServiceMembers(ServiceHooks& hooks,
                   const services::Members& described,
                   MembersOperator::Events events);
    ~ServiceMembers() = default;
    ServiceMembers(const ServiceMembers&) = delete;
    ServiceMembers& operator=(const ServiceMembers&) = delete;

    void begin(FaultId id, const nemesis::Fault& fault);
    void heal(FaultId id);

    /// From now on, asks one node after another for its list, for `roles`.
    void watch_roles();
    void node_started(NodeId node);

    [[nodiscard]] const services::ListedRoles& roles() const { return roles_; }

    [[nodiscard]] const services::Membership& membership() const { return membership_; }

    /// Who belongs to the cluster, by the latest list.
    [[nodiscard]] const services::MemberList& members() const { return members_; }

  private:
    [[nodiscard]] std::optional<services::MemberList> list_in(
        const ServiceHooks::Result& result) const;
    void look();
    void heard_list(const ServiceHooks::Result& result);
    void act(const services::Membership::Next& next);
    void look_later(bool elsewhere);
    void heal_unlisted();

    ServiceHooks& hooks_;
    const services::Members& described_;
    MembersOperator::Events events_;
    services::Membership membership_;
    services::MemberList members_;
    ServiceTimer timer_;
    std::shared_ptr<ServiceHooks::Call> call_;
    NodeId asked_ = 1;
    bool looking_ = false;
    /// Faults that began after the latest response to the list hook, and whether each is healed.
    /// Their healing waits for the next response, or a slow hook would leave them without effect.
    std::map<FaultId, bool> unlisted_;

    services::ListedRoles roles_;
    ServiceTimer watch_timer_;
    std::shared_ptr<ServiceHooks::Call> watch_call_;
    NodeId watched_ = 0;
    bool watched_restarted_ = false;  ///< The pending response may come from its earlier life.
};

}  // namespace squall::harness::process
