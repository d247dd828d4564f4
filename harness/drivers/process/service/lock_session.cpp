#include "harness/drivers/process/service/lock_session.hpp"

#include <utility>

#include "harness/drivers/process/service/http_transport.hpp"
#include "harness/systems/services/answer_text.hpp"
#include "harness/systems/services/exchange.hpp"
#include "harness/systems/services/locks.hpp"

namespace squall::harness::process {

namespace {

using Outcome = ServiceTransport::Outcome;

}  // namespace

LockSession::LockSession(Place place, Endpoint node, const workloads::Request& request)
    : place_(place),
      node_(std::move(node)),
      request_(request),
      names_(services::lock_names(request)),
      timer_(place.runtime) {}

std::shared_ptr<HttpConnection> LockSession::connect(const Endpoint& node) const {
    return place_.runtime.open(place_.service, node);
}

void LockSession::acquire(const ServiceTransport::Done& done) {
    asking_ = connect(node_);
    if (const auto& session = place_.locks.session) {
        make_session(*session, done);
    } else {
        renew_later();
        ask_for_lock(done);
    }
}

void LockSession::make_session(const services::Locks::Session& session,
                               const ServiceTransport::Done& done) {
    asking_->ask(services::filled(session.request, names_),
                 [self = shared_from_this(), &session, done](const HttpConnection::Outcome& heard) {
                     const auto* answer = std::get_if<services::HttpAnswer>(&heard);
                     const auto id =
                         answer == nullptr ? std::nullopt : services::name_in(*answer, session.id);
                     if (!id) {
                         // Nothing was asked of the lock itself, so another node may be.
                         done(std::holds_alternative<HttpConnection::Refused>(heard)
                                  ? Outcome(ServiceTransport::Refused{})
                                  : services::without_effect("no-session"));
                         return;
                     }
                     self->names_["session"] = *id;
                     self->renew_later();
                     self->ask_for_lock(done);
                 });
}

void LockSession::ask_for_lock(const ServiceTransport::Done& done) {
    if (!asking_->idle()) {
        asking_ = connect(node_);
    }
    asking_->ask(services::filled(place_.locks.acquire, names_),
                 [self = shared_from_this(), done](const HttpConnection::Outcome& heard) {
                     const services::Locks& locks = self->place_.locks;
                     const auto* answer = std::get_if<services::HttpAnswer>(&heard);
                     if (answer != nullptr && !locks.lock.empty()) {
                         if (const auto name = services::name_in(*answer, locks.lock)) {
                             self->names_["lock"] = *name;
                         }
                     }
                     done(outcome_of(self->place_.service, self->request_, heard));
                 });
}

void LockSession::release(const Endpoint& node, ServiceTransport::Done done) {
    timer_.cancel();
    if (renewing_) {
        renewing_->close();
    }
    closed_ = true;
    asking_->close();
    asking_ = connect(node);
    workloads::Request request = request_;
    request.function = "release";
    asking_->ask(services::filled(place_.locks.release, names_),
                 [self = shared_from_this(), request, done = std::move(done)](
                     const HttpConnection::Outcome& heard) {
                     done(outcome_of(self->place_.service, request, heard));
                 });
}

void LockSession::close() {
    closed_ = true;
    timer_.cancel();
    for (const auto& connection : {asking_, renewing_}) {
        if (connection) {
            connection->close();
        }
    }
}

void LockSession::renew_later() {
    const auto& renewal = place_.locks.renewal;
    if (closed_ || !renewal) {
        return;
    }
    timer_.start(renewal->every, [weak = weak_from_this()] {
        if (const auto self = weak.lock(); self && !self->closed_) {
            self->renew();
        }
    });
}

void LockSession::renew() {
    const auto& renewal = place_.locks.renewal;
    if (renewal && !renewal_open_) {
        // The node may have ended the connection after its last answer.
        if (!renewing_ || !renewing_->idle()) {
            renewing_ = connect(node_);
        }
        renewal_open_ = true;
        renewing_->ask(services::filled(renewal->request, names_),
                       [weak = weak_from_this()](const HttpConnection::Outcome&) {
                           if (const auto self = weak.lock()) {
                               self->renewal_open_ = false;
                           }
                       });
    }
    renew_later();
}

}  // namespace squall::harness::process
