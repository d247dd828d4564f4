// Somebody who operates the cluster of a described service: asks its members who belongs to it, and
// has nodes leave and come back as Membership decides.
#pragma once

#include <map>
#include <memory>

#include <boost/asio/steady_timer.hpp>

#include "harness/process/link/members_operator.hpp"
#include "harness/process/service/http_connection.hpp"
#include "harness/process/service/service_network.hpp"
#include "harness/services/membership.hpp"

namespace squall::harness::process {

class ServiceMembers {
  public:
    /// References must outlive it.
    ServiceMembers(boost::asio::io_context& io,
                   const services::Description& service,
                   const services::Members& described,
                   const ServiceNetwork& network,
                   std::map<NodeId, services::NodePlace> places,
                   MembersOperator::Events events);
    ~ServiceMembers();
    ServiceMembers(const ServiceMembers&) = delete;
    ServiceMembers& operator=(const ServiceMembers&) = delete;

    void begin(FaultId id, const nemesis::Fault& fault);
    void heal(FaultId id);

    [[nodiscard]] const services::Membership& membership() const { return membership_; }

    /// Who belongs to the cluster, by the latest list.
    [[nodiscard]] const services::MemberList& members() const { return members_; }

  private:
    void look();
    void heard_list(const HttpConnection::Outcome& outcome);
    void act(const services::Membership::Next& next);
    void ask(const services::HttpRequest& request,
             std::function<void(const HttpConnection::Outcome&)> done);
    void look_later(bool elsewhere);

    boost::asio::io_context& io_;
    const services::Description& service_;
    const services::Members& described_;
    const ServiceNetwork& network_;
    std::map<NodeId, services::NodePlace> places_;
    MembersOperator::Events events_;
    services::Membership membership_;
    services::MemberList members_;
    boost::asio::steady_timer timer_;
    std::shared_ptr<HttpConnection> connection_;
    NodeId asked_ = 1;
    bool looking_ = false;
};

}  // namespace squall::harness::process
