#include "harness/process/service/service_members.hpp"

#include <chrono>
#include <utility>

#include <boost/asio/io_context.hpp>

#include "harness/services/answer_text.hpp"
#include "harness/services/launch.hpp"

namespace squall::harness::process {

namespace {

using Task = services::Membership::Task;

constexpr auto between_lists = std::chrono::milliseconds(100);
/// A member that is paused or cut off may answer later, and then nobody waits for it any more.
constexpr auto member_patience = std::chrono::seconds(1);

}  // namespace

ServiceMembers::ServiceMembers(boost::asio::io_context& io,
                               const services::Description& service,
                               const services::Members& described,
                               const ServiceNetwork& network,
                               std::map<NodeId, services::NodePlace> places,
                               MembersOperator::Events events)
    : io_(io),
      service_(service),
      described_(described),
      network_(network),
      places_(std::move(places)),
      events_(std::move(events)),
      timer_(io) {}

ServiceMembers::~ServiceMembers() {
    if (connection_) {
        connection_->close();
    }
}

void ServiceMembers::begin(FaultId id, const nemesis::Fault& fault) {
    membership_.begin(id, fault);
    if (!std::exchange(looking_, true)) {
        look();
    }
}

void ServiceMembers::heal(FaultId id) {
    membership_.heal(id);
}

void ServiceMembers::look() {
    ask(services::filled(described_.list, {}),
        [this](const HttpConnection::Outcome& outcome) { heard_list(outcome); });
}

void ServiceMembers::ask(const services::HttpRequest& request,
                         std::function<void(const HttpConnection::Outcome&)> done) {
    const services::NodePlace& place = places_.at(asked_);
    if (connection_) {
        connection_->close();
    }
    connection_ = open_to(service_, io_, network_.client_socket(), {place.host, place.client_port});
    timer_.expires_after(member_patience);
    timer_.async_wait([this](const boost::system::error_code& error) {
        if (!error) {
            look_later(true);
        }
    });
    connection_->ask(request, std::move(done));
}

void ServiceMembers::look_later(bool elsewhere) {
    connection_->close();
    if (elsewhere) {
        do {
            asked_ = asked_ % static_cast<NodeId>(places_.size()) + 1;
        } while (membership_.is_away(asked_));
    }
    timer_.expires_after(between_lists);
    timer_.async_wait([this](const boost::system::error_code& error) {
        if (!error) {
            look();
        }
    });
}

void ServiceMembers::heard_list(const HttpConnection::Outcome& outcome) {
    const auto* answer = std::get_if<services::HttpAnswer>(&outcome);
    auto members =
        answer == nullptr ? std::nullopt : services::members_in(service_, places_, *answer);
    if (!members || membership_.outdated(*members)) {
        look_later(true);
        return;
    }
    members_ = std::move(*members);
    const services::Membership::Next next = membership_.next(members_);
    for (const FaultEnded& ended : membership_.take_ended()) {
        events_.ended(ended);
    }
    if (!membership_.busy()) {
        looking_ = false;
        timer_.cancel();
        return;
    }
    act(next);
}

void ServiceMembers::act(const services::Membership::Next& next) {
    if (next.task == Task::remove || next.task == Task::add) {
        ask(services::member_request(service_,
                                     next.task == Task::add ? described_.add : described_.remove,
                                     next.node,
                                     places_,
                                     next.id),
            [this](const HttpConnection::Outcome& outcome) {
                // The next list shows what became of it.
                const auto* answer = std::get_if<services::HttpAnswer>(&outcome);
                look_later(answer == nullptr || !services::is_good(*answer));
            });
        return;
    }
    if (next.task == Task::take_down) {
        events_.gone(next.node);
    } else if (next.task == Task::start) {
        events_.back(next.node);
    }
    look_later(membership_.is_away(asked_));
}

}  // namespace squall::harness::process
