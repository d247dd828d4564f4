// One lock of one client at a described service, from the request for it to its release: makes the
// session that the lock belongs to, and renews it as long as the client holds the lock or waits for
// it. The client learns nothing from renewals that fail, like a program that looks at its lock only
// when it acquires it.
#pragma once

#include <functional>
#include <memory>

#include "harness/drivers/process/service/http_connection.hpp"
#include "harness/drivers/process/service/service_runtime.hpp"
#include "harness/drivers/process/service/service_transport.hpp"
#include "harness/systems/services/description.hpp"
#include "harness/systems/services/template.hpp"

namespace squall::harness::process {

class LockSession : public std::enable_shared_from_this<LockSession> {
  public:
    struct Place {
        ServiceRuntime& runtime;
        const services::Description& service;
        const services::Locks& locks;  ///< As the service describes them.
    };

    /// References must outlive it. `node` is asked for the lock and for renewals.
    LockSession(Place place, Endpoint node, const workloads::Request& request);

    void acquire(const ServiceTransport::Done& done);

    /// Asked of any node. Nothing is renewed from now on.
    void release(const Endpoint& node, ServiceTransport::Done done);

    /// Nobody waits for it, and it is renewed no longer.
    void close();

  private:
    [[nodiscard]] std::shared_ptr<HttpConnection> connect(const Endpoint& node) const;
    void make_session(const services::Locks::Session& session, const ServiceTransport::Done& done);
    void ask_for_lock(const ServiceTransport::Done& done);
    void renew_later();
    void renew();

    Place place_;
    Endpoint node_;
    workloads::Request request_;
    services::Names names_;
    std::shared_ptr<HttpConnection> asking_;
    std::shared_ptr<HttpConnection> renewing_;
    ServiceTimer timer_;
    bool renewal_open_ = false;  ///< One is under way.
    bool closed_ = false;
};

}  // namespace squall::harness::process
