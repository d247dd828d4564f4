#include "harness/run/mistakes.hpp"

#include <algorithm>
#include <array>
#include <utility>

#include <fmt/core.h>

#include "harness/run/plan/draws.hpp"

namespace squall::harness {

namespace {

using nemesis::Mistake;

/// No run replaces a node this often.
constexpr ServerId first_foreign_id = 1'000'000 * servers_apart;

[[nodiscard]] std::uint32_t other_address(Draws& draws, const NodeIdentity& member) {
    return static_cast<std::uint32_t>(member.address + draws.between(1, addresses_per_node - 1)) %
           addresses_per_node;
}

/// Mostly the machine boots as it last ran.
[[nodiscard]] Stray vary_start(Stray stray, Draws& draws, const NodeIdentity& member) {
    using enum Stray::Command;
    if (draws.percent(25) || stray.address == member.address ||
        stray.address == unreachable_address) {
        stray.address = other_address(draws, member);
    }
    if (draws.percent(30)) {
        stray.command = draws.one_of(std::array{founder, alone, joiner});
    }
    if (draws.percent(10)) {
        stray.server = member.server;
    }
    return stray;
}

/// Returns the number of voters beside the server, or 0 if it is no voter itself.
[[nodiscard]] std::ptrdiff_t other_voters(const LeaderView& leader, ServerId server) {
    const auto votes = [&leader](const auto& entry) {
        return entry.second == Place::voter &&
               std::ranges::count(leader.details.joining, entry.first) == 0;
    };
    const auto own = leader.places.find(server);
    return own != leader.places.end() && votes(*own)
               ? std::ranges::count_if(leader.places, votes) - 1
               : 0;
}

}  // namespace

bool is_foreign_id(ServerId server) {
    return server > first_foreign_id;
}

FileDamage choose_damage(const std::map<std::string, std::uint64_t>& used, std::uint32_t choice) {
    Draws draws(choice, "mistake/damage");
    // The end of a log is the hardest to tell from a crash.
    const std::uint64_t skipped = draws.percent(50) ? 0 : draws.between(0, used.size() - 1);
    const auto& [name, bytes] = *std::next(used.rbegin(), static_cast<std::ptrdiff_t>(skipped));
    if (bytes == 0 || draws.percent(35)) {
        return {name, std::nullopt};
    }
    return {name, draws.between(0, bytes - 1)};
}

void Mistakes::see_node(NodeId node,
                        Affiliation affiliation,
                        const std::map<ServerId, std::string>& addresses) {
    if (original_ && affiliation == Affiliation::durable) {
        const auto address = addresses.find(original_->machine.server);
        if (address != addresses.end() && address->second == original_->new_address) {
            original_->informed.insert(node);
        }
    }
    // A restart makes a node forget that its identity was committed.
    Affiliation& known = nodes_.at(node - 1).affiliation;
    known = known == Affiliation::durable && affiliation != Affiliation::none ? known : affiliation;
}

void Mistakes::see_commit(NodeId node, std::uint64_t commit) {
    highest_commit_ = std::max(highest_commit_, commit);
    if (original_ && cloned_ != 0 && commit >= original_->commit) {
        original_->informed.insert(node);
    }
}

void Mistakes::see_stray(NodeId node, bool leads, NodeId leader, Affiliation affiliation) {
    Node& known = nodes_.at(node - 1);
    if (!known.stray) {
        return;
    }
    const Stray& stray = *known.stray;
    if (stray.address == unreachable_address) {
        known.foreign = affiliation == Affiliation::durable ? known.stray : known.foreign;
        return;
    }
    seen_running_.insert(stray.directory);
    if (!stray.foreign && leads) {
        violate(node,
                fmt::format("became a leader {}, so it can acknowledge writes that the cluster "
                            "never gets",
                            node == cloned_ ? "although it is a clone" : "after it was replaced"));
    } else if (stray.foreign && !leads && leader != 0) {
        violate(node,
                fmt::format("followed n{} with the log of another cluster, so acknowledged writes "
                            "of one of the two are lost",
                            leader));
    }
}

void Mistakes::stray_crashed(NodeId node, const std::string& how) {
    violate(node, "crashed: " + how);
}

void Mistakes::violate(NodeId node, const std::string& problem) {
    if (check_.verdict != checker::Verdict::invalid) {
        check_.verdict = checker::Verdict::invalid;
        check_.node = node;
        check_.reason = fmt::format("a stray machine beside n{} {}", node, problem);
    }
}

std::optional<checker::Check> Mistakes::check() const {
    if (seen_running_.empty() && check_.verdict != checker::Verdict::invalid) {
        return std::nullopt;
    }
    checker::Check check = check_;
    check.details = {fmt::format("old or foreign directories that ran: {}", seen_running_.size())};
    return check;
}

std::optional<std::uint32_t> Mistakes::take_retired(NodeId node) {
    return std::exchange(nodes_.at(node - 1).retired, std::nullopt);
}

std::optional<std::uint32_t> Mistakes::take_copied(NodeId node) {
    if (!original_ || original_->node != node || std::exchange(original_->copied, true)) {
        return std::nullopt;
    }
    return original_->machine.directory;
}

std::optional<std::uint32_t> Mistakes::take_damage(NodeId node) {
    return std::exchange(nodes_.at(node - 1).damage, std::nullopt);
}

void Mistakes::begin(FaultId id, NodeId node, const nemesis::Procedure& procedure) {
    // MembersBook carries out these two.
    if (procedure.mistake != Mistake::none && procedure.mistake != Mistake::backup &&
        procedure.mistake != Mistake::join) {
        (procedure.mistake == Mistake::request ? requests_ : pending_)
            .push_back({id, node, procedure.mistake, procedure.choice});
    }
}

/// Stray machines keep running, and an old one may still be waiting for its successor.
void Mistakes::heal(FaultId id) {
    const auto over = [id](const Action& action) {
        return action.id == id && action.kind != Mistake::old_machine &&
               action.kind != Mistake::original && action.kind != Mistake::clone;
    };
    std::erase_if(pending_, over);
    std::erase_if(requests_, over);
    standing_.erase(id);
}

void Mistakes::retire(NodeId node, const NodeIdentity& identity) {
    Node& known = nodes_.at(node - 1);
    if (known.affiliation == Affiliation::durable && !known.retired) {
        known.retired = ++directories_;
        known.former.push_back({directories_,
                                false,
                                identity.server,
                                identity.address,
                                identity.joins ? Stray::Command::joiner : Stray::Command::founder});
    }
    lose_directory(node);
}

void Mistakes::lose_directory(NodeId node) {
    nodes_.at(node - 1).affiliation = Affiliation::none;
    nodes_.at(node - 1).damage.reset();
    backup_.lose_directory(node);
}

/// A run has one original, one clone or old machines, because together they could be a majority of
/// an earlier configuration, which is a second cluster. So is the copy of an only voter.
bool Mistakes::copy_directory(NodeId node,
                              const LeaderView& leader,
                              const NodeIdentity& member,
                              bool clone) {
    if (has_copied_ || other_voters(leader, member.server) == 0 || !is_established(node) ||
        backup_.node() == node ||
        std::ranges::any_of(nodes_, [](const Node& known) { return !known.former.empty(); })) {
        return false;
    }
    has_copied_ = nodes_.at(node - 1).tampered = true;
    cloned_ = clone ? node : 0;
    const std::uint32_t next = (member.address + 1) % addresses_per_node;
    original_ = {node,
                 {++directories_,
                  false,
                  member.server,
                  clone ? next : member.address,
                  member.joins ? Stray::Command::joiner : Stray::Command::founder},
                 clone ? "" : address_of_(node, next)};
    original_->commit = highest_commit_;
    return true;
}

/// The others must be a majority, because a node that has lost data cannot vote. On real processes,
/// the gate could not tell the node's messages from those of a stray machine.
bool Mistakes::advance_backup(FaultId id,
                              NodeId node,
                              const LeaderView& leader,
                              const NodeIdentity& member) {
    const Node& known = nodes_.at(node - 1);
    return leader.settled && other_voters(leader, member.server) >= 2 && is_established(node) &&
           !known.tampered && !known.stray && known.former.empty() &&
           backup_.advance(id, node, member.server);
}

/// The manual's move is complete once the others have the new address and the node has left
/// `moving`. Before that, the original is a second machine at the member's address, which no node
/// can notice. A clone waits until all nodes know the member's disk, because a node that does not
/// must take it for a successor at a new address.
bool Mistakes::start_original(const Action& action, const LeaderView& leader) {
    if (!original_ || original_->node != action.node || !original_->copied) {
        return false;
    }
    const auto address = leader.details.addresses.find(original_->machine.server);
    const bool moved = leader.details.committed && leader.details.moving.empty() &&
                       address != leader.details.addresses.end() &&
                       address->second == original_->new_address;
    if (original_->informed.size() < nodes_.size() || (!moved && cloned_ == 0)) {
        return false;
    }
    nodes_.at(action.node - 1).stray = std::exchange(original_, std::nullopt)->machine;
    return true;
}

bool Mistakes::has_identity(const LeaderView& leader) const {
    return is_established(leader.node);
}

bool Mistakes::start_old(const Action& action,
                         const LeaderView& leader,
                         const NodeIdentity& member) {
    Node& known = nodes_.at(action.node - 1);
    // Dissertation §4.2.2: a removed server may rightly be elected until a later entry is
    // committed, such as the one that adds its successor.
    if (known.former.empty() || has_copied_ || !leader.details.committed ||
        !leader.places.contains(member.server)) {
        return false;
    }
    Draws draws(action.choice, "mistake/old");
    known.stray = vary_start(
        draws.percent(60) ? known.former.back() : draws.one_of(known.former), draws, member);
    return true;
}

bool Mistakes::start_foreign(const Action& action, const NodeIdentity& member) {
    Node& known = nodes_.at(action.node - 1);
    Draws draws(action.choice, "mistake/foreign");
    const ServerId server = draws.percent(30) ? member.server : first_foreign_id + action.node;
    if (!known.foreign) {
        if (!known.stray || !known.stray->foreign) {
            known.stray = Stray{++directories_, true, server, unreachable_address};
        }
        return false;
    }
    known.stray = vary_start(*known.foreign, draws, member);
    if (draws.percent(80)) {
        requests_.push_back(action);
    }
    return true;
}

void Mistakes::vacate(const std::vector<NodeIdentity>& identities) {
    for (std::size_t i = 0; i < nodes_.size(); ++i) {
        std::optional<Stray>& stray = nodes_[i].stray;
        if (stray && stray->address == identities[i].address) {
            stray.reset();
        }
    }
}

std::vector<NodeId> Mistakes::advance(const LeaderView& leader,
                                      const std::vector<NodeIdentity>& identities) {
    std::vector<NodeId> damaged;
    if (original_ && !leader.places.contains(original_->machine.server)) {
        original_.reset();  // If the node is added again with its data, the original is a clone.
    }
    if (!has_identity(leader)) {
        return damaged;
    }
    std::erase_if(pending_, [&](const Action& action) {
        Node& known = nodes_.at(action.node - 1);
        const NodeIdentity& member = identities.at(action.node - 1);
        if (action.node == backup_.node()) {
            return false;
        }
        const bool copies = action.kind == Mistake::original || action.kind == Mistake::clone;
        const bool done = action.kind == Mistake::old_machine ? start_old(action, leader, member)
                          : copies                            ? start_original(action, leader)
                          : action.kind == Mistake::foreign
                              ? start_foreign(action, member)
                              : known.affiliation == Affiliation::durable;
        if (done && action.kind == Mistake::damage) {
            known.damage = action.choice;
            known.tampered = true;
            damaged.push_back(action.node);
        }
        if (done) {
            made_.insert(action.id);
        }
        return done;
    });
    return damaged;
}

std::optional<MembersRequest> Mistakes::next_request(const LeaderView& leader,
                                                     const std::vector<NodeIdentity>& identities,
                                                     bool orderly) {
    if (requests_.empty() || !has_identity(leader) || !leader.details.committed) {
        return standing_.empty() ? std::nullopt : std::optional(MembersRequest{});
    }
    const Action action = requests_.front();
    requests_.erase(requests_.begin());
    standing_.insert(action.id);
    made_.insert(action.id);

    Draws draws(action.choice, "mistake/request");
    const NodeIdentity& member = identities.at(action.node - 1);
    const std::optional<Stray>& stray = nodes_.at(action.node - 1).stray;
    // Only one member has a wrong address at a time, so that the others can correct it. The address
    // of a clone would make that the member, which is a rollback.
    const bool may_misdirect =
        orderly && action.node != cloned_ && leader.places.size() >= nodes_.size() &&
        std::ranges::all_of(leader.places,
                            [](const auto& entry) { return entry.second == Place::voter; });
    MembersRequest request;
    if (action.kind == Mistake::foreign) {
        if (stray && stray->foreign &&
            (is_foreign_id(stray->server) || (may_misdirect && stray->server == member.server))) {
            request.changes = {{stray->server,
                                draws.percent(70) ? Place::voter : Place::learner,
                                address_of_(action.node, stray->address)}};
        }
    } else if (draws.percent(10)) {
        request.leader = member.server;
    } else if (draws.percent(15) && may_misdirect) {
        request.changes = {
            {member.server, Place::voter, address_of_(action.node, other_address(draws, member))}};
    } else {
        NodeId node = action.node;
        do {
            const NodeIdentity& named = identities.at(node - 1);
            const Place to = draws.one_of(
                std::array{Place::nobody, Place::nobody, Place::learner, Place::voter});
            request.changes.push_back(
                {named.server, to, to == Place::nobody ? "" : address_of_(node, named.address)});
            node = static_cast<NodeId>(draws.between(1, nodes_.size()));
        } while (draws.percent(40) && request.changes.size() < nodes_.size());
    }
    return request;
}

}  // namespace squall::harness
