#include "harness/sim/virtual_cluster.hpp"

#include <algorithm>
#include <utility>

#include "harness/run/server_ids.hpp"
#include "harness/sim/between.hpp"

namespace squall::harness::sim {

using std::chrono::milliseconds;

namespace {

constexpr Duration poll_interval = milliseconds(200);
constexpr Duration first_start_max = milliseconds(20);

}  // namespace

VirtualCluster::VirtualCluster(const Plan& plan,
                               TraceFeed& traces,
                               MessageLog& messages,
                               bool assertions_off)
    : traces_(traces),
      messages_(messages),
      members_change_(changes_members(plan)),
      founders_(founders_of(plan)),
      client_stream_(plan.seed, "client-links"),
      start_stream_(plan.seed, "starts"),
      power_stream_(plan.seed, "power"),
      members_stream_(plan.seed, "members"),
      network_(plan.seed, plan.nodes),
      members_book_(plan, nemesis::ReplacementId::fresh, [](NodeId node, std::uint32_t address) {
          return "n" + std::to_string(node) + "/" + std::to_string(address);
      }) {
    for (NodeId id = 1; id <= plan.nodes; ++id) {
        members_.emplace_back(plan, id, assertions_off);
        if (members_book_.identity(id).joins) {
            members_.back().node.join_as(id);
        }
        order_start(members_.back(), between(start_stream_.bits(id, 0), {}, first_start_max));
    }
    events_.push(poll_interval, NodesPolled{});
    if (needs_members(plan)) {
        events_.push(poll_interval, MembersWatched{});
    }
}

void VirtualCluster::handle_next() {
    now_ = events_.next_time();
    events_.handle_next([this](Happening&& happening) {
        std::visit([this](auto&& event) { on(std::forward<decltype(event)>(event)); },
                   std::move(happening));
    });
}

void VirtualCluster::take_inputs(std::vector<Input>& inputs) {
    inputs.clear();
    inputs.swap(inputs_);
}

raft::Index VirtualCluster::highest_commit(std::span<const NodeId> without) const {
    raft::Index highest = 0;
    for (const Member& each : members_) {
        if (each.node.running() && std::ranges::count(without, each.node.id()) == 0) {
            highest = std::max(highest, each.node.status().commit);
        }
    }
    return highest;
}

bool VirtualCluster::majority_runs(std::span<const NodeId> without) const {
    const auto runs = [without](const Member& each) {
        return each.node.running() && std::ranges::count(without, each.node.id()) == 0;
    };
    return 2 * static_cast<std::size_t>(std::ranges::count_if(members_, runs)) > members_.size();
}

std::optional<NodeId> VirtualCluster::behind(raft::Index index,
                                             std::span<const NodeId> without) const {
    for (const Member& each : members_) {
        if (each.node.running() && std::ranges::count(without, each.node.id()) == 0 &&
            each.node.status().applied < index) {
            return each.node.id();
        }
    }
    return std::nullopt;
}

std::optional<NodeId> VirtualCluster::owing_answers(std::span<const NodeId> without) const {
    for (const Member& each : members_) {
        if (each.node.running() && std::ranges::count(without, each.node.id()) == 0 &&
            !each.unanswered.empty()) {
            return each.node.id();
        }
    }
    return std::nullopt;
}

void VirtualCluster::on(NodesPolled&&) {
    for (Member& each : members_) {
        tell(each);
    }
    events_.push(now_ + poll_interval, NodesPolled{});
}

void VirtualCluster::tell_changes(Member& member) {
    Told told;
    if (member.node.running()) {
        const raft::Standing status = member.node.standing();
        told = {.up = true, .role = status.role, .leader = node_of(status.leader)};
        if (status.role == raft::Role::leader) {
            latest_led_ = std::max(latest_led_, status.term);
        }
    }
    if (told != member.told) {
        tell(member);
    }
}

void VirtualCluster::tell(Member& member) {
    Observed observed{.node = member.node.id(), .up = member.node.running(), .role = "unknown"};
    member.told = {};
    if (observed.up) {
        const raft::Standing status = member.node.standing();
        observed.role = raft::to_string(status.role);
        observed.term = status.term;
        observed.leader = node_of(status.leader);
        member.told = {.up = true, .role = status.role, .leader = observed.leader};
    }
    inputs_.emplace_back(std::move(observed));
}

}  // namespace squall::harness::sim
