#include "harness/run/faults.hpp"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "checker/coverage.hpp"
#include "harness/run/plan/crash_points.hpp"
#include "harness/run/plan/limits.hpp"
#include "harness/run/plan/permanent_fault.hpp"
#include "harness/support/failure.hpp"
#include "harness/support/overloaded.hpp"
#include "nemesis/fault_class.hpp"
#include "nemesis/restart.hpp"
#include "nemesis/targets.hpp"
#include "nemesis/trigger.hpp"

namespace squall::harness {

using history::FaultPhase;
using nemesis::Fault;
using nemesis::PlannedFault;

namespace {

/// A disk error counts, because a node may respond to it by exiting.
std::vector<NodeId> nodes_restarted_by(const nemesis::Action& action) {
    const auto by_disk = [](const nemesis::DiskFault& fault) {
        std::vector<NodeId> nodes;
        for (const auto& [node, rule] : fault.rules) {
            if (rule.write_error > 0 || rule.sync_error > 0 || rule.full) {
                nodes.push_back(node);
            }
        }
        return nodes;
    };
    return std::visit(Overloaded{[](const nemesis::KillFault& fault) { return fault.nodes; },
                                 [](const nemesis::PowerFault& fault) { return fault.nodes; },
                                 [](const nemesis::RestartFault& fault) { return fault.nodes; },
                                 by_disk,
                                 [](const auto&) { return std::vector<NodeId>(); }},
                      action);
}

}  // namespace

FaultBook::FaultBook(const Plan& plan,
                     RunOutput& output,
                     ClusterWatch& watch,
                     const ServingMeter& serving)
    : plan_(plan), output_(output), watch_(watch), serving_(serving), pacer_(plan, serving) {
    if (!plan.faults_wait) {
        schedule_ = plan.faults;
    }
    for (const PlannedFault& planned : plan.faults) {
        if ((!planned.action || nemesis::follows_event(planned)) &&
            nemesis::find_fault_class(planned.name) == nullptr) {
            throw Failure("unknown fault class '" + planned.name + "'");
        }
    }
}

void FaultBook::run_due() {
    backups_.advance(output_.now());
    if (plan_.faults_wait) {
        // The first write after an election can precede the status that names the leader.
        const bool aimed = !watch_.roles_told() || watch_.likely_leader(down()) != 0;
        for (PlannedFault& planned : pacer_.release(output_.now(), open_.empty(), aimed)) {
            const auto pending = schedule_.begin() + static_cast<std::ptrdiff_t>(next_);
            const auto place = std::ranges::upper_bound(
                pending, schedule_.end(), planned.at, {}, &PlannedFault::at);
            schedule_.insert(place, std::move(planned));
        }
    }
    // Injections before healings: of two faults on one node that touch in time, the second takes
    // over without the node coming back in between.
    while (next_ < schedule_.size() && schedule_[next_].at <= output_.now()) {
        const PlannedFault& planned = schedule_[next_++];
        if (planned.when) {
            waiting_.arm(planned);
        } else {
            inject(planned);
        }
    }
    for (WaitingFaults::Entry& entry : waiting_.take_due(output_.now())) {
        if (entry.cause.empty()) {
            skip(entry.planned,
                 "no matching " + nemesis::describe(*entry.planned.when) + " came in time");
        } else {
            inject(std::move(entry.planned), std::move(entry.cause));
        }
    }
    for (auto& [id, open] : open_) {
        if (!open.healing && !for_ever_.contains(id) && open.heal_at <= output_.now()) {
            heal(id, open);
        }
    }
}

void FaultBook::heal_all() {
    next_ = schedule_.size();
    pacer_.clear();
    for (const WaitingFaults::Entry& entry : waiting_.take_due(Time::max())) {
        skip(entry.planned, "the main phase ended while it waited");
    }
    for (auto& [id, open] : open_) {
        if (!open.healing && !for_ever_.contains(id)) {
            heal(id, open);
        }
    }
}

void FaultBook::schedule(std::vector<PlannedFault> faults) {
    for (PlannedFault& planned : faults) {
        planned.id = unused_id();
        planned.at += output_.now();
        schedule_.push_back(std::move(planned));
    }
}

std::vector<std::string> FaultBook::classes_without_effect() const {
    std::vector<std::string> missing = plan_.fault_classes;
    std::erase_if(missing, [this](const std::string& name) {
        return effective_.contains(name) || (spares_nodes() && kills_nodes(name));
    });
    return missing;
}

void FaultBook::break_for_ever(const std::vector<NodeId>& nodes) {
    for (const NodeId node : nodes) {
        const PermanentFault way = permanent_fault(plan_.seed, node);
        if (way == PermanentFault::down && !spares_nodes()) {
            inject_for_ever(
                fmt::format("n{} down for ever", node), node, nemesis::KillFault{{node}});
            continue;
        }
        nemesis::LinkFault links;
        for (NodeId other = 1; other <= plan_.nodes; ++other) {
            if (other != node && way != PermanentFault::deaf) {
                links.rules[{.from = node, .to = other}].cut = true;
            }
            if (other != node && way != PermanentFault::unheard) {
                links.rules[{.from = other, .to = node}].cut = true;
            }
        }
        const char* words = way == PermanentFault::deaf      ? "deaf"
                            : way == PermanentFault::unheard ? "not heard"
                                                             : "cut off";
        inject_for_ever(fmt::format("n{} {} for ever", node, words), node, std::move(links));
    }
}

FaultId FaultBook::unused_id() const {
    FaultId id = latest_unplanned_ + 1;
    for (const auto* faults : {&plan_.faults, &schedule_}) {
        for (const PlannedFault& planned : *faults) {
            id = std::max(id, planned.id + 1);
        }
    }
    while (open_.contains(id)) {
        ++id;
    }
    return id;
}

void FaultBook::inject_for_ever(const std::string& detail, NodeId node, nemesis::Action action) {
    const FaultId id = unused_id();
    PlannedFault planned;
    planned.id = id;
    planned.name = "for-ever";
    planned.nodes = {node};
    planned.action = std::move(action);
    planned.detail = detail;
    for_ever_.insert(id);
    inject(planned);
}

bool FaultBook::is_unplanned(const PlannedFault& planned) const {
    return for_ever_.contains(planned.id) || planned.name == failover_fault ||
           planned.name == revival_fault;
}

void FaultBook::begun(FaultId id) {
    const auto found = open_.find(id);
    if (found == open_.end() || found->second.begun) {
        return;
    }
    Open& open = found->second;
    open.begun = true;
    open.begun_at = output_.now();
    open.heal_at = output_.now() + open.planned.duration;
    record(open, FaultPhase::begin);
    waiting_.disarm(id);

    if (is_unplanned(open.planned)) {
        return;
    }
    PlannedFault& real = realised_[id] = open.planned;
    // The founders of a cluster follow from member faults at exactly time 0.
    if (real.at != Time{} || !std::holds_alternative<nemesis::MemberFault>(open.fault.action)) {
        real.at = output_.now();
    }
    // A replay waits for a held fsync again.
    if (plan_.power_during_sync && std::holds_alternative<nemesis::PowerFault>(open.fault.action)) {
        real.at = open.injected_at;
    }
    // A replay waits for the event again.
    if (real.when) {
        real.at = open.planned.at;
    }
    real.nodes = open.fault.targets;
    real.action = open.fault.action;
    real.detail = open.fault.detail;
    if (open.healing) {
        real.duration = Duration::zero();
    }
}

void FaultBook::ended(const FaultEnded& report) {
    const auto& [id, effect, lost] = report;
    const auto found = open_.find(id);
    if (found == open_.end()) {
        return;
    }
    Open& open = found->second;
    if (open.begun) {
        // The cut that accompanies corruption or a change of members does not show that either
        // happened.
        if ((open.fault.name == "catch-up" || open.fault.name == "corrupt" ||
             (plan_.has(Ability::member_hooks) && open.fault.name == "member")) &&
            std::holds_alternative<nemesis::LinkFault>(open.fault.action)) {
            open.hit_serving = false;
        }
        note_aftermath(open.fault, report);
        FaultEnded measured = report;
        if (checker::took_effect(effect) && open.hit_serving) {
            measured.effect[std::string(checker::while_serving)] = 1;
        }
        record(open, FaultPhase::end, measured);
        if (checker::took_effect(effect) && (open.hit_serving || !plan_.faults_wait)) {
            effective_.insert(open.fault.name);
        }
    } else {
        open.fault.detail += " (the cluster did not confirm that it took hold)";
        record(open, FaultPhase::skipped);
    }
    backups_.ended(output_.now(), open.fault.action);
    active_.end(id);
    open_.erase(found);
}

std::string FaultBook::open_in_words() const {
    std::string words;
    for (const auto& [id, open] : open_) {
        // To take a member back is the cluster's own work, and no excuse for it.
        if (for_ever_.contains(id) || open.fault.name == revival_fault ||
            std::holds_alternative<nemesis::MemberFault>(open.fault.action)) {
            continue;
        }
        words += (words.empty() ? "" : ", ") + open.fault.name + " " + std::to_string(id);
    }
    return words;
}

std::optional<Time> FaultBook::next_due() const {
    Time due = plan_.faults_wait ? pacer_.next_due().value_or(Time::max()) : Time::max();
    due = std::min(due, waiting_.next_due());
    if (next_ < schedule_.size()) {
        due = std::min(due, schedule_[next_].at);
    }
    for (const auto& [id, open] : open_) {
        due = open.healing || for_ever_.contains(id) ? due : std::min(due, open.heal_at);
    }
    return due == Time::max() ? std::nullopt : std::optional<Time>(due);
}

std::vector<std::string> FaultBook::active_details() const {
    std::vector<std::string> details;
    for (const auto& [id, open] : open_) {
        if (open.begun) {
            details.push_back(open.fault.detail);
        }
    }
    return details;
}

std::vector<NodeId> FaultBook::down() const {
    std::vector<NodeId> nodes;
    for (NodeId node = 1; node <= plan_.nodes; ++node) {
        if (active_.down(node) || watch_.gone(node)) {
            nodes.push_back(node);
        }
    }
    return nodes;
}

std::vector<PlannedFault> FaultBook::realised() const {
    std::vector<PlannedFault> faults;
    faults.reserve(realised_.size());
    for (const auto& [id, planned] : realised_) {
        faults.push_back(planned);
    }
    std::stable_sort(
        faults.begin(), faults.end(), [](const auto& a, const auto& b) { return a.at < b.at; });
    return faults;
}

std::optional<Fault> FaultBook::resolve(const PlannedFault& planned) const {
    if (planned.action) {
        return Fault{planned.name,
                     planned.detail.empty() ? planned.shape : planned.detail,
                     planned.nodes,
                     *planned.action};
    }
    nemesis::ClusterView view;
    for (NodeId node = 1; node <= plan_.nodes; ++node) {
        view.nodes.push_back(node);
    }
    view.down = down();
    view.leader = watch_.likely_leader(view.down);
    view.settings = plan_.changeable_settings;
    view.changed = active_.changed_settings();
    view.backed_up = backups_.backed_up();
    std::optional<Fault> fault = nemesis::find_fault_class(planned.name)->resolve(planned, view);
    if (const auto adapt = plan_.facts().adapt_fault; fault && adapt != nullptr) {
        fault = adapt(std::move(*fault));
    }
    return fault;
}

void FaultBook::take_over(PlannedFault& planned) {
    if (planned.nodes.empty()) {
        planned.nodes = latest_targets_[planned.name];
    }
    // Both rules at once would hold back a message, and all behind it, by the sum of their delays.
    for (auto& [id, open] : open_) {
        if (!open.healing && open.planned.name == planned.name) {
            heal(id, open);
        }
    }
}

void FaultBook::skip(const PlannedFault& planned, std::string reason) {
    Open open;
    open.planned = planned;
    open.fault.name = planned.name;
    open.fault.detail = output_.names().in(std::move(reason));
    record(open, FaultPhase::skipped);
    waiting_.disarm(planned.id);
}

/// A local read is stale only if its leader is isolated until a successor has committed a write.
/// Every second partition or pause keeps its shape, so that other defects are still found.
void FaultBook::aim_at_local_reads(PlannedFault& planned) {
    const bool open =
        !planned.action && !planned.when && !planned.continues && planned.nodes.empty();
    if (open && (planned.name == "partition" || planned.name == "pause") &&
        watch_.likely_leader(down()) != 0 && aimable_++ % 2 == 0) {
        planned.shape = "leader";
        planned.duration = std::max(planned.duration, 3 * plan_.timing.election_max);
    }
}

bool FaultBook::keep_within_limits(PlannedFault& planned, Fault& fault) {
    const std::size_t most = plan_.declared_limits.restartable(plan_.nodes);
    if (most == plan_.nodes || is_unplanned(planned)) {
        return true;
    }
    std::set<NodeId> allowed = restarted_;
    for (const NodeId node : nodes_restarted_by(fault.action)) {
        if (allowed.size() < most) {
            allowed.insert(node);
        }
    }
    const auto fits = [&allowed](const Fault& each) {
        return std::ranges::all_of(nodes_restarted_by(each.action),
                                   [&allowed](NodeId node) { return allowed.contains(node); });
    };
    if (!fits(fault) && !planned.action && !allowed.empty()) {
        planned.nodes.assign(allowed.begin(), allowed.end());
        fault = resolve(planned).value_or(fault);
    }
    if (fits(fault)) {
        restarted_ = allowed;
    }
    return fits(fault);
}

void FaultBook::inject(PlannedFault planned, std::string cause) {
    // A disk event is itself a use of the directory.
    if (spares_nodes() && kills_nodes(planned.name) && !awaits_disk(planned)) {
        skip(planned, "no node has written to its data directory");
        return;
    }
    if (plan_.aims_at_local_reads && watch_.reads_locally()) {
        aim_at_local_reads(planned);
    }
    if (planned.continues) {
        take_over(planned);
    }
    std::optional<Fault> fault = resolve(planned);
    latest_targets_[planned.name] = fault ? fault->targets : std::vector<NodeId>{};
    if (!fault) {
        skip(planned, "no target for '" + planned.shape + "' now");
        return;
    }
    if (!keep_within_limits(planned, *fault)) {
        skip(planned, "the declared limits allow no further node to restart");
        return;
    }
    if (const auto why = backups_.obstacle(output_.now(), *fault, planned.duration);
        !why.empty() && !is_unplanned(planned)) {
        skip(planned, std::string(why));
        return;
    }
    backups_.began(output_.now(), fault->action);
    if (nemesis::backup_step_of(fault->action) == nemesis::BackupStep::take) {
        fault->name = "backup";  // A copy alone must not count as coverage of its class.
    }
    Open open;
    open.planned = planned;
    open.cause = output_.names().in(std::move(cause));
    open.fault = std::move(*fault);
    open.fault.triggered = planned.when.has_value();
    open.fault.detail = output_.names().in(std::move(open.fault.detail));
    open.injected_at = output_.now();
    open.heal_at = output_.now() + planned.duration;
    open.hit_serving =
        plan_.faults_wait && serving_.latest() >= output_.now() - plan_.timing.election_min;
    for (const NodeId node : open.fault.targets) {
        // The role is the one that made the node a target, before the fault changes it.
        const bool is_down = active_.down(node) || watch_.gone(node);
        open.targets.push_back({node, is_down ? "down" : watch_.role(node)});
    }
    active_.begin(planned.id, open.fault);
    const auto* power = std::get_if<nemesis::PowerFault>(&open.fault.action);
    if (power != nullptr && power->corrupts()) {
        rotten_.insert(power->nodes.begin(), power->nodes.end());
    }
    for (const NodeId node : open.fault.targets) {
        if (active_.down(node)) {
            watch_.forget(node);
            disk_errors_.erase(node);
        }
    }
    output_.push(Inject{planned.id, open.fault});
    open_.insert_or_assign(planned.id, std::move(open));
}

void FaultBook::heal(FaultId id, Open& open) {
    open.healing = true;
    if (const auto real = realised_.find(id); real != realised_.end() && !real->second.when) {
        real->second.duration = output_.now() - open.begun_at;
    }
    output_.push(Heal{id});
}

void FaultBook::record(const Open& open, FaultPhase phase, const FaultEnded& measured) {
    history::Event event;
    event.type = history::EventType::fault;
    event.fault = history::FaultRecord{open.planned.id,
                                       open.fault.name,
                                       phase,
                                       open.fault.detail + open.cause,
                                       open.targets,
                                       measured.effect,
                                       measured.lost};
    output_.record(std::move(event));
}

}  // namespace squall::harness
