#include "harness/run/members.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

#include "harness/run/node_flags.hpp"

namespace squall::harness {

namespace {

using nemesis::MemberWay;

// The numbers of docs/reference/protocol.md.
enum SettingNumber : std::uint8_t {
    heartbeat_ms = 1,
    election_min_ms,
    election_max_ms,
    lease_ms,
    clock_drift_permille,
    max_append_bytes,
    max_uncommitted_bytes
};

std::uint64_t whole_ms(Duration duration) {
    return static_cast<std::uint64_t>(duration / std::chrono::milliseconds(1));
}

template <typename Map>
typename Map::mapped_type value_or_empty(const Map& map, typename Map::key_type key) {
    const auto found = map.find(key);
    return found == map.end() ? typename Map::mapped_type{} : found->second;
}

void add_settings(const nemesis::Procedure& steps,
                  const NodeTiming& timing,
                  ClusterSettings& wanted) {
    const auto set = [&wanted](SettingNumber setting, std::uint64_t value) {
        if (value != 0) {
            wanted[setting] = value;
        }
    };
    if (steps.timing_percent != 0) {
        const auto scaled = [&steps](Duration duration) {
            return whole_ms(duration * steps.timing_percent / 100);
        };
        // Each must exceed the one before, also after rounding.
        set(heartbeat_ms, std::max<std::uint64_t>(scaled(timing.heartbeat), 1));
        set(election_min_ms, std::max(scaled(timing.election_min), wanted[heartbeat_ms] + 1));
        set(election_max_ms, std::max(scaled(timing.election_max), wanted[election_min_ms] + 1));
    }
    if (steps.lease_percent != 0 && wanted[lease_ms] != 0) {
        set(lease_ms, whole_ms(timing.election_min * steps.lease_percent / 100));
    }
    set(clock_drift_permille, steps.clock_drift_permille);
    set(max_append_bytes, steps.max_append_bytes);
    set(max_uncommitted_bytes, steps.max_uncommitted_bytes);
}

}  // namespace

Places places_of(const std::vector<NodeId>& voters,
                 const std::vector<NodeId>& joining,
                 const std::vector<NodeId>& leaving,
                 const std::vector<NodeId>& learners) {
    Places places;
    for (const std::vector<NodeId>* nodes : {&voters, &joining}) {
        for (const NodeId node : *nodes) {
            places[node] = Place::voter;
        }
    }
    for (const NodeId node : leaving) {
        places.erase(node);
    }
    for (const NodeId node : learners) {
        places[node] = Place::learner;
    }
    return places;
}

MembersBook::MembersBook(const Plan& plan, nemesis::ReplacementId usual_id, AddressOf address_of)
    : timing_(plan.timing),
      lease_(plan.lease),
      single_founder_(founders_of(plan).size() == 1),
      usual_id_(usual_id),
      address_of_(std::move(address_of)),
      mistakes_(plan.nodes, address_of_) {
    const std::vector<NodeId> founders = founders_of(plan);
    for (NodeId node = 1; node <= plan.nodes; ++node) {
        const bool joins = std::ranges::count(founders, node) == 0;
        nodes_.push_back({{.server = node, .joins = joins}, joins});
        roles_.may_join(node, joins);
    }
}

Place MembersBook::place_of(const LeaderView& leader, NodeId node) const {
    const auto found = leader.places.find(identity(node).server);
    return found == leader.places.end() ? Place::nobody : found->second;
}

Place MembersBook::wanted_place(NodeId node) const {
    const MemberWay way = active_.member(node).value_or(MemberWay::voter);
    if (way > MemberWay::learner || nodes_.at(node - 1).starts_over ||
        nodes_.at(node - 1).held_back || (identity(node).wiped && way != MemberWay::wiped)) {
        return Place::nobody;
    }
    return way == MemberWay::learner ? Place::learner : Place::voter;
}

bool MembersBook::asks_to_join(NodeId node) const {
    const Place wanted = wanted_place(node);
    return !awaits_addition(node) &&
           (wanted == Place::voter || (wanted == Place::learner && nodes_[node - 1].added_first));
}

std::vector<checker::Check> MembersBook::checks() const {
    std::vector<checker::Check> all;
    for (std::optional<checker::Check> check : {mistakes_.check(), roles_.check()}) {
        if (check) {
            all.push_back(std::move(*check));
        }
    }
    return all;
}

/// Joiners that no node runs, such as former ids, never arrive and do not count.
bool MembersBook::awaits_joiner(const LeaderView& leader) const {
    return std::ranges::any_of(nodes_, [&leader](const Node& node) {
        return std::ranges::count(leader.details.joining, node.identity.server) != 0;
    });
}

bool MembersBook::has_wiped_member() const {
    return std::ranges::any_of(nodes_, [](const Node& node) { return node.identity.wiped; });
}

ClusterSettings MembersBook::missing_settings(const LeaderView& leader) const {
    ClusterSettings wanted{{lease_ms, whole_ms(lease_)}};
    for (const auto& [id, fault] : active_.active()) {
        add_settings(std::get<nemesis::MemberFault>(fault.action).procedure, timing_, wanted);
    }
    ClusterSettings missing;
    for (std::uint8_t setting = heartbeat_ms; setting <= max_uncommitted_bytes; ++setting) {
        if (wanted[setting] != value_or_empty(leader.details.settings, setting)) {
            missing[setting] = wanted[setting];
        }
    }
    return missing;
}

std::vector<PlaceChange> MembersBook::missing_changes(const LeaderView& leader) const {
    const MemberDetails& details = leader.details;
    std::vector<PlaceChange> changes;
    for (NodeId node = 1; node <= nodes_.size(); ++node) {
        const Node& known = nodes_[node - 1];
        const ServerId server = known.identity.server;
        // A wiped member does not count, so a smaller cluster around it might have no majority.
        if (has_wiped_member() && !known.identity.wiped) {
            continue;
        }
        const Place place = place_of(leader, node);
        PlaceChange change{server, wanted_place(node)};
        if (change.to != Place::nobody) {
            const std::string recorded = value_or_empty(details.addresses, server);
            const bool told =
                recorded == address(node) || (recorded.empty() && known.identity.address == 0);
            change.address = told && place != Place::nobody ? "" : address(node);
            if (known.priority != value_or_empty(details.priorities, server)) {
                change.priority = known.priority;
            }
        }
        // Repeating a removal makes it independent of a joiner that never arrives.
        const bool stalled =
            std::ranges::count(details.leaving, server) != 0 && !awaits_joiner(leader);
        if (place != change.to || !change.address.empty() || change.priority || stalled) {
            changes.push_back(std::move(change));
        }
    }
    for (const auto& [server, place] : leader.places) {
        // A delayed request can add a server that has been replaced meanwhile.
        const auto was_it = [server](const Node& node) {
            return server < node.identity.server &&
                   server % servers_apart == node.identity.server % servers_apart;
        };
        if (is_foreign_id(server) || (std::ranges::any_of(nodes_, was_it) &&
                                      std::ranges::count(details.joining, server) == 0)) {
            changes.push_back({server, Place::nobody});
        }
    }
    return changes;
}

/// A member that still moves may be unable to vote, so it counts as away.
bool MembersBook::is_as_wanted(const LeaderView& leader) const {
    return leader.details.moving.empty() && missing_changes(leader).empty() &&
           missing_settings(leader).empty();
}

void MembersBook::begin(FaultId id, const nemesis::Fault& fault) {
    active_.begin(id, fault);
    const auto& member = away_[id].fault = std::get<nemesis::MemberFault>(fault.action);
    for (const NodeId node : member.nodes) {
        Node& known = nodes_.at(node - 1);
        known.held_back = false;
        mistakes_.begin(id, node, member.procedure);
        if (member.procedure.priority != 0) {
            known.priority = member.procedure.priority;
        }
        if (member.way == MemberWay::replaced || member.way == MemberWay::wiped) {
            known.replacement = member.procedure;
        }
    }
}

void MembersBook::heal(FaultId id) {
    active_.end(id);
    mistakes_.heal(id);
    if (mistakes_.backup().heal(id)) {
        restarts_.push_back(mistakes_.backup().node());
    }
    const auto found = away_.find(id);
    if (found == away_.end() || std::exchange(found->second.healed, true)) {
        return;
    }
    // With such timeouts, no leader might be elected to clear them. This is the manual's remedy.
    if (const nemesis::Procedure& steps = found->second.fault.procedure;
        steps.unworkable() && steps.timing_percent > 100) {
        for (NodeId node = 1; node <= nodes_.size(); ++node) {
            nodes_[node - 1].identity.flags.push_back({std::string(ignore_settings_flag)});
            found->second.flagged.insert(node);
            restarts_.push_back(node);
        }
    }
}

/// The node keeps its id, so the others must be able to tell its new disk from the old one.
bool MembersBook::start_over_as_learner(NodeId node, const LeaderView& leader) {
    if (place_of(leader, node) != Place::learner || !leader.disks_known ||
        !mistakes_.is_established(node)) {
        return false;
    }
    nodes_[node - 1].starts_over = nodes_[node - 1].added_first = true;
    return true;
}

/// Returns whether the fault has taken effect on the node. Wipes or moves it when that is safe.
bool MembersBook::advance(
    FaultId id, Away& away, NodeId node, const LeaderView& leader, News& news) {
    using nemesis::Mistake;
    const nemesis::MemberFault& fault = away.fault;
    const Mistake mistake = fault.procedure.mistake;
    if (mistake == Mistake::join) {
        return start_over_as_learner(node, leader);
    }
    if (fault.way != MemberWay::voter && fault.way != MemberWay::wiped) {
        return fault.way != MemberWay::leader && place_of(leader, node) != Place::voter;
    }
    if (has_wiped_member() || mistakes_.backup().is_behind() || !is_as_wanted(leader)) {
        return false;
    }
    NodeIdentity& next = nodes_[node - 1].identity;
    if (mistake == Mistake::backup && mistakes_.advance_backup(id, node, leader, next)) {
        news.moved.push_back(node);
        return mistakes_.backup().is_behind();
    }
    const bool copies = mistake == Mistake::original || mistake == Mistake::clone;
    if (mistake != Mistake::none && !copies) {
        return false;
    }
    if (!fault.procedure.flags.empty()) {
        return change_flags(away, node, news);
    }
    if (copies && !mistakes_.copy_directory(node, leader, next, mistake == Mistake::clone)) {
        return false;
    }
    if (mistake == Mistake::clone) {
        news.moved.push_back(node);
        return true;
    }
    if (fault.way == MemberWay::wiped) {
        // The others must be able to remove it. A wiped single founder starts a new cluster, which
        // nothing can prevent while it is partitioned.
        next.wiped = leader.disks_known && away_.size() == 1 && nodes_.size() >= 3 &&
                     (next.joins || !single_founder_);
        if (next.wiped) {
            news.wiped.push_back(node);
            mistakes_.lose_directory(node);
        }
        return next.wiped;
    }
    if (fault.procedure.absent_joiner && !leader.places.contains(absent_server)) {
        return false;
    }
    if (fault.procedure.new_address || copies) {
        next.address = (next.address + 1) % addresses_per_node;
        news.moved.push_back(node);
    }
    return true;
}

/// Restarts one node at a time, each after a leader has been seen. Until a node's log has the
/// cluster's identity, its own --max-sessions counts and must not change.
bool MembersBook::change_flags(Away& away, NodeId node, News& news) {
    std::vector<nemesis::FlagChange>& flags = nodes_[node - 1].identity.flags;
    if (!news.moved.empty() || !flags.empty() || !mistakes_.is_established(node)) {
        return false;
    }
    flags = away.fault.procedure.flags;
    away.flagged.insert(node);
    news.moved.push_back(node);
    return true;
}

/// Restarts the next node with its usual flags. Returns whether all had them already. A member
/// ignores unworkable settings until its own log clears them, or it would refuse votes for long.
bool MembersBook::restore_flags(Away& away, const LeaderView& leader, News& news) {
    if (away.flagged.empty()) {
        return true;
    }
    if (away.fault.procedure.unworkable() && away.cleared_at == 0) {
        away.cleared_at = nodes_[leader.node - 1].commit;
    }
    const auto next = std::ranges::find_if(away.flagged, [&](NodeId node) {
        return nodes_[node - 1].commit >= away.cleared_at ||
               place_of(leader, node) == Place::nobody;
    });
    if (news.moved.empty() && next != away.flagged.end()) {
        const NodeId node = away.flagged.extract(next).value();
        // A replacement has the usual flags.
        if (!std::exchange(nodes_[node - 1].identity.flags, {}).empty()) {
            news.moved.push_back(node);
        }
    }
    return false;
}

/// Gives the node its next identity, if it is to be replaced and has been removed.
void MembersBook::replace(NodeId node, const LeaderView& leader, News& news) {
    Node& known = nodes_[node - 1];
    if (known.starts_over && place_of(leader, node) == Place::nobody) {
        known.starts_over = false;
        known.identity.joins = true;
        known.absent = known.added_first;
        roles_.may_join(known.identity.server, !known.added_first);
        mistakes_.lose_directory(node);
        news.replaced.push_back(node);
        return;
    }
    const bool wanted = active_.member(node) == MemberWay::replaced;
    known.replaced = known.replaced && wanted;
    const bool due = (wanted && !known.replaced) || known.identity.wiped;
    const bool usual = known.replacement.id == nemesis::ReplacementId::usual;
    // A node that knows no disks could take the new server's vote for the old one's. That is
    // harmless if all others are voters that know of the removal.
    const bool harmless = leader.reuses_ids && nodes_.size() >= 3 && away_.size() == 1 &&
                          leader.places.size() + 1 == nodes_.size() &&
                          std::ranges::all_of(leader.places, [](const auto& member) {
                              return member.second == Place::voter;
                          });
    const bool same_id = (usual && harmless) ||
                         (usual ? usual_id_ : known.replacement.id) == nemesis::ReplacementId::same;
    if (!due || place_of(leader, node) != Place::nobody ||
        (same_id && !leader.disks_known && !known.identity.wiped && !harmless)) {
        return;
    }
    known.replaced = wanted;
    const NodeIdentity& old = known.identity;
    mistakes_.retire(node, old);
    // The successor has the usual flags, but its log will have the same unworkable settings.
    std::vector<nemesis::FlagChange> flags(ignores_settings(old.flags) ? 1 : 0,
                                           {std::string(ignore_settings_flag)});
    known.identity = {
        .server = old.server + (same_id ? 0 : servers_apart),
        .address = (old.address + (known.replacement.new_address ? 1 : 0)) % addresses_per_node,
        .joins = true,
        .flags = std::move(flags)};
    known.added_first = known.absent = false;
    roles_.may_join(known.identity.server, true);
    news.replaced.push_back(node);
}

MembersBook::News MembersBook::see(const LeaderView& leader) {
    if (leader.term < latest_term_) {
        return {};
    }
    latest_term_ = leader.term;
    roles_.see(leader);
    for (auto& [id, away] : away_) {
        // A transfer is done as soon as its node leads, even while other changes are under way.
        const bool handed_over = away.fault.way == nemesis::MemberWay::leader &&
                                 std::ranges::count(away.fault.nodes, leader.node) != 0;
        if (handed_over && !away.healed) {
            away.changed.insert(leader.node);
        }
    }
    News news;
    for (NodeId node = 1; node <= nodes_.size(); ++node) {
        // A log that ends before the cluster got its identity may be unable to prove that it
        // belongs to it. As the manual says, the node then starts over with an empty directory.
        // It is removed first, because the leader may be about to record its present disk.
        if (mistakes_.refuses(node) &&
            std::ranges::count(leader.details.joining, identity(node).server) != 0) {
            nodes_[node - 1].starts_over = true;
        }
        if (awaits_addition(node) && leader.details.committed &&
            place_of(leader, node) != Place::nobody) {
            nodes_[node - 1].absent = false;
            news.added.push_back(node);
        }
    }
    // Before `settle`, which ends faults and reports their mistakes.
    news.moved = mistakes_.advance(leader, identities());
    if (leader.settled ||
        (leader.details.committed && leader.details.leaving.empty() && !awaits_joiner(leader))) {
        settle(leader, news);
    }
    mistakes_.vacate(identities());
    return news;
}

std::vector<NodeIdentity> MembersBook::identities() const {
    std::vector<NodeIdentity> all;
    all.reserve(nodes_.size());
    for (const Node& node : nodes_) {
        all.push_back(node.identity);
    }
    return all;
}

/// No change is in progress.
void MembersBook::settle(const LeaderView& leader, News& news) {
    for (auto& [id, away] : away_) {
        for (const NodeId node : away.fault.nodes) {
            if (!away.healed && !away.changed.contains(node) &&
                advance(id, away, node, leader, news)) {
                away.changed.insert(node);
            }
        }
    }
    for (NodeId node = 1; node <= nodes_.size(); ++node) {
        replace(node, leader, news);
    }
    const bool restored =
        !has_wiped_member() && !mistakes_.backup().is_behind() && is_as_wanted(leader);
    for (auto away = away_.begin(); away != away_.end();) {
        if (!away->second.healed || !restored || !restore_flags(away->second, leader, news)) {
            ++away;
            continue;
        }
        const auto changed = static_cast<std::int64_t>(away->second.changed.size());
        FaultEnded& ended = news.ended.emplace_back(FaultEnded{away->first, {}});
        // Released versions reported `members_changed` for transfers, so the key stays.
        ended.effect["members_changed"] = 0;
        const bool transfer = away->second.fault.way == nemesis::MemberWay::leader;
        ended.effect[transfer ? "leaders_changed" : "members_changed"] = changed;
        if (const nemesis::Mistake mistake = away->second.fault.procedure.mistake;
            mistake != nemesis::Mistake::none) {
            const bool made =
                mistake == nemesis::Mistake::join ? changed > 0 : mistakes_.made(away->first);
            ended.effect["mistakes_made"] = made ? 1 : 0;
        }
        away = away_.erase(away);
    }
}

MembersRequest MembersBook::next_request(const LeaderView& leader) {
    MembersRequest request = choose_request(leader);
    roles_.requested(request);
    for (const PlaceChange& change : request.changes) {
        const NodeId node = node_of(change.node);
        // A removed node that restarts with --join asks to be added again.
        if (change.to == Place::nobody && node <= nodes_.size() &&
            identity(node).server == change.node && identity(node).joins) {
            roles_.may_join(change.node, true);
        }
    }
    return request;
}

MembersRequest MembersBook::choose_request(const LeaderView& leader) {
    // A restored node cannot vote yet, so a smaller cluster around it might have no majority.
    if (mistakes_.backup().is_behind()) {
        return {{}, 0, missing_settings(leader)};
    }
    if (mistakes_.has_requests() && !has_wiped_member()) {
        const bool orderly = leader.settled && missing_changes(leader).empty();
        if (std::optional<MembersRequest> careless =
                mistakes_.next_request(leader, identities(), orderly)) {
            return *careless;
        }
    }
    std::vector<MembersRequest> requests;
    for (const auto& [id, fault] : active_.active()) {
        const auto& member = std::get<nemesis::MemberFault>(fault.action);
        if (member.way == nemesis::MemberWay::leader && member.nodes.front() != leader.node) {
            requests.push_back({{}, identity(member.nodes.front()).server});
        }
        if (member.procedure.absent_joiner && !leader.places.contains(absent_server)) {
            requests.push_back({{{absent_server, Place::voter, address_of_(absent_server, 0)}}});
        }
    }
    if (auto changes = missing_changes(leader); !changes.empty()) {
        requests.push_back({std::move(changes)});
    }
    if (auto settings = missing_settings(leader); !settings.empty()) {
        requests.push_back({{}, 0, std::move(settings)});
    }
    return requests.empty() ? MembersRequest{} : requests[asked_++ % requests.size()];
}

Plan with_fixed_members(Plan plan) {
    std::erase_if(plan.faults, [](const nemesis::PlannedFault& fault) {
        Plan alone;
        alone.faults = {fault};
        return changes_members(alone);
    });
    plan.followers_serve = false;
    plan.lease = {};
    return plan;
}

}  // namespace squall::harness
