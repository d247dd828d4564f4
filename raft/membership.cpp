#include "raft/membership.hpp"

#include <algorithm>
#include <iterator>
#include <limits>
#include <utility>

#include "raft/settings.hpp"

namespace squall::raft {

namespace {

using Nodes = std::vector<NodeId>;

[[nodiscard]] bool has(const Nodes& nodes, NodeId node) {
    return std::ranges::binary_search(nodes, node);
}

void add(Nodes& nodes, NodeId node) {
    const auto place = std::ranges::lower_bound(nodes, node);
    if (place == nodes.end() || *place != node) {
        nodes.insert(place, node);
    }
}

void remove(Nodes& nodes, NodeId node) {
    std::erase(nodes, node);
}

[[nodiscard]] Nodes both(const Nodes& a, const Nodes& b) {
    Nodes all;
    all.reserve(a.size() + b.size());
    std::ranges::set_union(a, b, std::back_inserter(all));
    return all;
}

[[nodiscard]] Nodes without(const Nodes& nodes, const Nodes& others) {
    Nodes rest;
    std::ranges::set_difference(nodes, others, std::back_inserter(rest));
    return rest;
}

void forget_strangers(Membership& members) {
    const Nodes all = receivers(members);
    const auto gone = [&all](const auto& entry) { return !has(all, entry.first); };
    std::erase_if(members.addresses, gone);
    std::erase_if(members.disks, gone);
    std::erase_if(members.priorities, gone);
    std::erase_if(members.moving, [&all](NodeId node) { return !has(all, node); });
}

[[nodiscard]] Membership joint_step(Membership members, const Nodes& promoted, const Nodes& gone) {
    members.outgoing = members.voters;
    members.voters = without(both(members.voters, promoted), gone);
    members.joining = without(members.joining, promoted);
    members.leaving = without(members.leaving, gone);
    return members;
}

void apply(const MemberChange& change, Membership& members) {
    const NodeId node = change.node;
    const bool votes = has(members.voters, node);
    const bool stays_learner = change.to == MemberChange::To::member && has(members.learners, node);
    remove(members.joining, node);
    remove(members.learners, node);
    remove(members.leaving, node);
    switch (stays_learner ? MemberChange::To::learner : change.to) {
        case MemberChange::To::member:
        case MemberChange::To::voter:
            if (!votes) {
                add(members.joining, node);
            }
            break;
        case MemberChange::To::leader:
            break;
        case MemberChange::To::learner:
            add(members.learners, node);
            [[fallthrough]];
        case MemberChange::To::nobody:
            if (votes) {
                add(members.leaving, node);
            }
            break;
    }
    if (!change.address.empty() && change.to != MemberChange::To::nobody) {
        members.addresses[node] = change.address;
    }
    if (change.priority) {
        members.priorities[node] = *change.priority;
        std::erase_if(members.priorities, [](const auto& entry) { return entry.second == 0; });
    }
}

void put_nodes(std::string& out, const Nodes& nodes) {
    put(out, static_cast<std::uint32_t>(nodes.size()));
    for (const NodeId node : nodes) {
        put(out, node);
    }
}

[[nodiscard]] Nodes get_nodes(ByteReader& reader) {
    const auto count = reader.get<std::uint32_t>();
    if (count > max_members) {
        reader.fail();
        return {};
    }
    Nodes nodes;
    for (std::uint32_t i = 0; i < count; ++i) {
        const auto node = reader.get<NodeId>();
        if (node == no_node || (!nodes.empty() && node <= nodes.back())) {
            reader.fail();
            return {};
        }
        nodes.push_back(node);
    }
    return nodes;
}

template <class Key, class Value>
void put_map(std::string& out, const std::map<Key, Value>& map) {
    put(out, static_cast<std::uint32_t>(map.size()));
    for (const auto& [key, value] : map) {
        put(out, static_cast<std::uint32_t>(key));
        put(out, std::uint64_t{value});
    }
}

/// Its keys ascend, so that equal memberships have equal bytes.
template <class Key, class Value>
void get_map(ByteReader& reader, std::map<Key, Value>& map) {
    const auto count = reader.get<std::uint32_t>();
    for (std::uint32_t i = 0; i < count && !reader.failed(); ++i) {
        const auto number = reader.get<std::uint32_t>();
        const auto key = static_cast<Key>(number);
        const auto value = reader.get<std::uint64_t>();
        if (static_cast<std::uint32_t>(key) != number ||
            (!map.empty() && key <= map.rbegin()->first) || value == 0 ||
            value > std::numeric_limits<Value>::max()) {
            reader.fail();
        } else {
            map.emplace_hint(map.end(), key, static_cast<Value>(value));
        }
    }
}

}  // namespace

std::vector<NodeId> electors(const Membership& members) {
    return both(members.voters, members.outgoing);
}

std::vector<NodeId> receivers(const Membership& members) {
    return both(electors(members), both(members.learners, members.joining));
}

std::vector<NodeId> non_voters(const Membership& members) {
    return without(both(members.learners, members.joining), electors(members));
}

std::optional<Membership> with_changes(const Membership& now,
                                       const std::vector<MemberChange>& changes) {
    Membership next = now;
    for (const MemberChange& change : changes) {
        if (change.node == no_node || change.to == MemberChange::To::leader ||
            change.address.size() > max_address_bytes) {
            return std::nullopt;
        }
        apply(change, next);
    }
    if (without(both(next.voters, next.joining), next.leaving).empty() ||
        receivers(next).size() > max_members) {
        return std::nullopt;
    }
    forget_strangers(next);
    return next;
}

std::optional<Membership> next_step(const Membership& now,
                                    const std::function<bool(NodeId)>& caught_up) {
    return next_step(now, caught_up, [](NodeId) { return false; });
}

std::optional<Membership> next_step(const Membership& now,
                                    const std::function<bool(NodeId)>& caught_up,
                                    const std::function<bool(NodeId)>& overdue) {
    if (now.joint()) {
        Membership next = now;
        next.outgoing.clear();
        forget_strangers(next);
        return next;
    }
    Nodes ready;
    for (const NodeId node : now.joining) {
        if (caught_up(node)) {
            ready.push_back(node);
        } else if (!overdue(node)) {
            return std::nullopt;
        }
    }
    // A replacement must not leave fewer voters on its way.
    const bool replaced = ready.size() >= std::min(now.joining.size(), now.leaving.size());
    const Nodes gone = replaced ? now.leaving : Nodes{};
    if (ready.empty() && gone.empty()) {
        return std::nullopt;
    }
    return joint_step(now, ready, gone);
}

std::optional<Membership> independent_step(const Membership& requested,
                                           const std::vector<MemberChange>& changes) {
    Nodes gone;
    for (const MemberChange& change : changes) {
        if (has(requested.joining, change.node)) {
            return std::nullopt;
        }
        if (has(requested.leaving, change.node)) {
            add(gone, change.node);
        }
    }
    if (requested.joining.empty() || gone.empty() || gone == requested.voters) {
        return std::nullopt;
    }
    return joint_step(requested, {}, gone);
}

std::optional<MemberChange> join_request(NodeId self,
                                         std::string address,
                                         const Membership& known) {
    if (has(receivers(known), self)) {
        return std::nullopt;
    }
    return MemberChange{self, MemberChange::To::voter, std::move(address)};
}

void put(std::string& out, const Membership& members) {
    put(out, members.level);
    for (const Nodes* nodes : {&members.voters,
                               &members.outgoing,
                               &members.learners,
                               &members.joining,
                               &members.leaving}) {
        put_nodes(out, *nodes);
    }
    put(out, static_cast<std::uint32_t>(members.addresses.size()));
    for (const auto& [node, address] : members.addresses) {
        put(out, node);
        put_bytes(out, address);
    }
    put_map(out, members.disks);
    put_map(out, members.priorities);
    put_map(out, members.settings);
    if (members.level >= identity_level) {
        put(out, members.cluster);
        put_nodes(out, members.removed);
    }
    if (members.level >= determinism_level) {
        put_nodes(out, members.moving);
    }
}

std::string encode(const Membership& members) {
    std::string out;
    put(out, members);
    return out;
}

Membership get_membership(ByteReader& reader) {
    Membership members;
    members.level = reader.get<Level>();
    for (Nodes* nodes : {&members.voters,
                         &members.outgoing,
                         &members.learners,
                         &members.joining,
                         &members.leaving}) {
        *nodes = get_nodes(reader);
    }
    const auto addresses = reader.get<std::uint32_t>();
    for (std::uint32_t i = 0; i < addresses && !reader.failed(); ++i) {
        const auto node = reader.get<NodeId>();
        const std::string_view address = reader.get_bytes();
        if (address.size() > max_address_bytes ||
            (!members.addresses.empty() && node <= members.addresses.rbegin()->first)) {
            reader.fail();
        } else {
            members.addresses.emplace_hint(members.addresses.end(), node, address);
        }
    }
    get_map(reader, members.disks);
    get_map(reader, members.priorities);
    get_map(reader, members.settings);
    if (members.level >= identity_level) {
        members.cluster = reader.get<ClusterId>();
        members.removed = get_nodes(reader);
    }
    if (members.level >= determinism_level) {
        members.moving = get_nodes(reader);
    }
    if (members.voters.empty() || members.level < first_level ||
        receivers(members).size() > max_members || !problem_of(members.settings).empty() ||
        !std::ranges::includes(members.voters, members.leaving)) {
        reader.fail();
    }
    return members;
}

std::optional<Membership> decode_membership(std::string_view bytes) {
    ByteReader reader(bytes);
    Membership members = get_membership(reader);
    if (!reader.complete()) {
        return std::nullopt;
    }
    return members;
}

}  // namespace squall::raft
