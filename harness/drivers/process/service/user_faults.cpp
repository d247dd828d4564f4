#include "harness/drivers/process/service/user_faults.hpp"

#include <algorithm>
#include <list>
#include <utility>

#include "harness/drivers/process/service/hook_command.hpp"

namespace squall::harness::process {

namespace {

constexpr auto between_heals = std::chrono::milliseconds(250);

bool needs_process(const services::RequestText& step) {
    const auto has = [](const std::string& text) { return text.find("{pid}") != text.npos; };
    return has(step.path) || has(step.body) || std::ranges::any_of(step.words, has) ||
           std::ranges::any_of(step.hook.command, has);
}

}  // namespace

struct UserFaults::Target {
    Target(ServiceRuntime& runtime, NodeId id) : node(id), timer(runtime) {}

    NodeId node;
    ServiceTimer timer;
    std::optional<pid_t> process;
    services::Names names;
    std::shared_ptr<ServiceHooks::Call> call;
    bool injecting = false;
    bool succeeded = false;
    bool finished = false;
    /// Since when `heal` has failed without another fault as the reason.
    std::optional<Time> failing_since;
};

struct UserFaults::Active {
    const services::DefinedFault& defined;
    std::list<Target> targets = {};
    bool healing = false;
};

UserFaults::UserFaults(ServiceHooks& hooks, Duration recovery, Cluster cluster)
    : hooks_(hooks), recovery_(recovery), cluster_(std::move(cluster)) {}

UserFaults::~UserFaults() = default;

void UserFaults::begin(FaultId id, const nemesis::HookFault& fault) {
    const auto defined = hooks_.service().faults.find(fault.name);
    if (defined == hooks_.service().faults.end()) {
        fail_hook("fault." + fault.name, "the definition has no such table");
    }
    Active& active = *(active_[id] = std::make_unique<Active>(Active{defined->second}));
    for (const NodeId node : fault.nodes) {
        const std::optional<pid_t> process = cluster_.process(node);
        if (!process && needs_process(active.defined.inject)) {
            continue;
        }
        Target& target = active.targets.emplace_back(hooks_.runtime(), node);
        target.process = process;
        target.names = hooks_.names(node);
        target.names["pid"] = process ? std::to_string(*process) : "";
        target.names["position"] = std::to_string(cluster_.position());
        target.injecting = true;
        target.call =
            hooks_.call(node,
                        services::filled(active.defined.inject, target.names),
                        [this, id, &target](const auto& result) { injected(id, target, result); });
    }
}

void UserFaults::injected(FaultId id, Target& target, const ServiceHooks::Result& result) {
    const Active& active = *active_.at(id);
    const services::DefinedFault& defined = active.defined;
    target.injecting = false;
    target.succeeded = result.problem.empty();
    if (!target.succeeded) {
        if (result.answer && defined.tolerate && defined.tolerate->fits(result.answer->body)) {
            hooks_.excuse(defined.inject.hook.name);
        } else if (active_.size() == 1 && hooks_.calm(defined.spec.name, recovery_)) {
            hooks_.condemn(defined.inject.hook.name, result.problem);
            cluster_.stop("a hook is broken");
        }
    }
    if (active.healing) {
        undo(id, target);
    }
}

void UserFaults::heal(FaultId id) {
    const auto found = active_.find(id);
    if (found == active_.end() || std::exchange(found->second->healing, true)) {
        return;
    }
    if (found->second->targets.empty()) {
        active_.erase(found);
        cluster_.ended({id, {{"hooks_run", 0}}});
        return;
    }
    for (Target& target : found->second->targets) {
        if (!target.injecting) {
            // Later, because the last one to finish destroys the list.
            undo_after(id, target, Duration{});
        }
    }
}

void UserFaults::undo_after(FaultId id, Target& target, Duration wait) {
    target.timer.start(wait, [this, id, &target] { undo(id, target); });
}

/// An injection that failed may have had an effect, so it is healed too, but its `heal` may fail.
void UserFaults::undo(FaultId id, Target& target) {
    const services::DefinedFault& defined = active_.at(id)->defined;
    if (!defined.heal || (needs_process(*defined.heal) &&
                          (!target.process || cluster_.process(target.node) != target.process))) {
        finish(id, target);
        return;
    }
    const services::Hook& hook = defined.heal->hook;
    const auto heard = [this, id, &target, &defined, &hook](const ServiceHooks::Result& result) {
        const bool calm = hooks_.calm(defined.spec.name);
        if (result.problem.empty() || (calm && !target.succeeded)) {
            hooks_.excuse(hook.name);
            finish(id, target);
            return;
        }
        const auto now = hooks_.runtime().now();
        target.failing_since =
            calm ? std::optional(target.failing_since.value_or(now)) : std::nullopt;
        if (now - target.failing_since.value_or(now) >= hook.timeout) {
            hooks_.condemn(hook.name, result.problem);
            cluster_.stop("a hook is broken");
            finish(id, target);
            return;
        }
        undo_after(id, target, between_heals);
    };
    target.call = hooks_.call(target.node, services::filled(*defined.heal, target.names), heard);
}

void UserFaults::finish(FaultId id, Target& target) {
    target.finished = true;
    const std::list<Target>& targets = active_.at(id)->targets;
    if (std::ranges::all_of(targets, &Target::finished)) {
        const std::int64_t run = std::ranges::count_if(targets, &Target::succeeded);
        active_.erase(id);
        cluster_.ended({id, {{"hooks_run", run}}});
    }
}

}  // namespace squall::harness::process
