#include "harness/drivers/process/service/service_members.hpp"

#include <chrono>
#include <utility>

#include "harness/systems/services/launch.hpp"

namespace squall::harness::process {

namespace {

using Task = services::Membership::Task;

constexpr auto between_lists = std::chrono::milliseconds(100);
constexpr auto between_watched_lists = std::chrono::milliseconds(150);

}  // namespace

ServiceMembers::ServiceMembers(ServiceHooks& hooks,
                               const services::Members& described,
                               MembersOperator::Events events)
    : hooks_(hooks),
      described_(described),
      events_(std::move(events)),
      membership_(described.add.has_value()),
      timer_(hooks.runtime()),
      watch_timer_(hooks.runtime()) {}

void ServiceMembers::watch_roles() {
    watched_ = watched_ % static_cast<NodeId>(hooks_.places().size()) + 1;
    watched_restarted_ = false;
    const auto heard = [this](const ServiceHooks::Result& result) {
        // A node that is being removed may already have dropped its configuration.
        if (const auto members = list_in(result);
            members && !watched_restarted_ && !membership_.is_away(watched_)) {
            roles_.see(watched_, *members);
        }
        watch_timer_.start(between_watched_lists, [this] { watch_roles(); });
    };
    watch_call_ =
        hooks_.call(watched_, services::filled(described_.list, hooks_.names(watched_)), heard);
}

void ServiceMembers::node_started(NodeId node) {
    roles_.restarted(node);
    watched_restarted_ = watched_restarted_ || node == watched_;
}

std::optional<services::MemberList> ServiceMembers::list_in(
    const ServiceHooks::Result& result) const {
    return result.answer ? services::members_in(hooks_.service(), hooks_.places(), *result.answer)
                         : std::nullopt;
}

void ServiceMembers::begin(FaultId id, const nemesis::Fault& fault) {
    membership_.begin(id, fault);
    unlisted_[id] = false;
    if (!std::exchange(looking_, true)) {
        look();
    }
}

void ServiceMembers::heal(FaultId id) {
    if (const auto found = unlisted_.find(id); found != unlisted_.end()) {
        found->second = true;
    } else {
        membership_.heal(id);
    }
}

void ServiceMembers::heal_unlisted() {
    for (const auto& [id, healed] : std::exchange(unlisted_, {})) {
        if (healed) {
            membership_.heal(id);
        }
    }
}

void ServiceMembers::look() {
    call_ = hooks_.call(asked_,
                        services::filled(described_.list, hooks_.names(asked_)),
                        [this](const ServiceHooks::Result& result) { heard_list(result); });
}

void ServiceMembers::look_later(bool elsewhere) {
    if (elsewhere) {
        do {
            asked_ = asked_ % static_cast<NodeId>(hooks_.places().size()) + 1;
        } while (membership_.is_away(asked_));
    }
    timer_.start(between_lists, [this] { look(); });
}

void ServiceMembers::heard_list(const ServiceHooks::Result& result) {
    auto members = list_in(result);
    if (!members || membership_.outdated(*members)) {
        heal_unlisted();
        look_later(true);
        return;
    }
    members_ = std::move(*members);
    const services::Membership::Next next = membership_.next(members_);
    heal_unlisted();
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
    if (next.task == Task::remove) {
        roles_.removal_requested(next.id);
    }
    if (next.task == Task::remove || next.task == Task::add) {
        services::Names names = hooks_.names(next.node);
        names["id"] = next.id;
        for (const auto& [name, value] :
             services::names_of(hooks_.service(), asked_, hooks_.places().at(asked_))) {
            names.emplace("via_" + name, value);
        }
        const bool adds = next.task == Task::add && described_.add;
        // The next list shows what became of it.
        call_ = hooks_.call(asked_,
                            services::filled(adds ? *described_.add : described_.remove, names),
                            [this](const auto& result) { look_later(!result.problem.empty()); });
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
