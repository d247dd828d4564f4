#include "harness/drivers/sim/trace_records.hpp"

#include <algorithm>
#include <utility>

#include "harness/run/server_ids.hpp"
#include "raft/membership.hpp"

namespace squall::harness::sim {

namespace {

std::vector<NodeId> sorted_nodes_of(const std::vector<raft::NodeId>& servers) {
    std::vector<NodeId> nodes(servers.size());
    std::ranges::transform(servers, nodes.begin(), node_of);
    std::ranges::sort(nodes);
    return nodes;
}

struct Translate {
    checker::TraceBody operator()(raft::InitTrace&& init) const {
        return checker::TraceInit{.term = init.hard_state.term,
                                  .vote = node_of(init.hard_state.voted_for),
                                  .snapshot_term = init.snapshot.term,
                                  .snapshot_index = init.snapshot.index,
                                  .last_term = init.last.term,
                                  .last_index = init.last.index,
                                  .hash = init.hash,
                                  .replaced = init.replaced};
    }

    checker::TraceBody operator()(raft::HardStateTrace&& state) const {
        return checker::TraceHardState{.term = state.hard_state.term,
                                       .vote = node_of(state.hard_state.voted_for)};
    }

    checker::TraceBody operator()(raft::RoleTrace&& role) const {
        return checker::TraceRole{
            .role = raft::to_string(role.role), .term = role.term, .leader = node_of(role.leader)};
    }

    checker::TraceBody operator()(raft::AppendTrace&& append) const {
        return checker::TraceAppend{.first = append.first, .terms = std::move(append.terms)};
    }

    checker::TraceBody operator()(raft::DurableTrace&& durable) const {
        return checker::TraceDurable{.term = durable.last.term, .index = durable.last.index};
    }

    checker::TraceBody operator()(raft::CommitTrace&& commit) const {
        checker::TraceCommit committed{.index = commit.index, .term = commit.term, .match = {}};
        if (commit.match.empty() || commit.match.rbegin()->first <= servers_apart) {
            committed.match = std::move(commit.match);  // Each is called as its node.
            return committed;
        }
        for (const auto& [server, index] : commit.match) {
            committed.match[node_of(server)] = index;
        }
        return committed;
    }

    checker::TraceBody operator()(raft::ApplyTrace&& apply) const {
        checker::TraceApply applied{.first = apply.first,
                                    .terms = std::move(apply.terms),
                                    .hashes = std::move(apply.hashes)};
        applied.effects.reserve(apply.effects.size());
        for (const raft::SessionEffect& effect : apply.effects) {
            applied.effects.push_back({effect.session, effect.sequence});
        }
        return applied;
    }

    checker::TraceBody operator()(raft::SnapshotTrace&& snapshot) const {
        return checker::TraceSnapshot{.installed = snapshot.installed,
                                      .term = snapshot.last.term,
                                      .index = snapshot.last.index,
                                      .hash = snapshot.hash};
    }

    checker::TraceBody operator()(raft::BoundTrace&& bound) const {
        return checker::TraceBound{.what = bound.what, .value = bound.value, .limit = bound.limit};
    }

    checker::TraceBody operator()(raft::ConfigurationTrace&& configuration) const {
        return checker::TraceConfiguration{
            .index = configuration.index,
            .voters = sorted_nodes_of(configuration.members->voters),
            .outgoing = sorted_nodes_of(configuration.members->outgoing),
            .learners = sorted_nodes_of(raft::non_voters(configuration.members))};
    }
};

}  // namespace

checker::TraceBody to_trace_body(raft::TraceEvent&& event) {
    return std::visit(Translate{}, std::move(event));
}

void TraceFeed::add(NodeId node,
                    std::uint64_t incarnation,
                    Time now,
                    std::vector<raft::TraceEvent>&& events) {
    checker_.require_strict_conventions();  // Only our own Raft has events of this type.
    for (raft::TraceEvent& event : events) {
        add(node, incarnation, now, to_trace_body(std::move(event)));
    }
}

void TraceFeed::add(NodeId node, std::uint64_t incarnation, Time now, checker::TraceBody&& body) {
    Position& position = positions_[node];
    if (position.incarnation != incarnation) {
        position = {.incarnation = incarnation, .next_sequence = 0};
    }
    checker::TraceRecord record{.node = node,
                                .incarnation = incarnation,
                                .sequence = position.next_sequence++,
                                .raw_time_ns = now.count(),
                                .body = std::move(body)};
    checker_.add(record);
    if (keep_) {
        records_.push_back(std::move(record));
    }
}

}  // namespace squall::harness::sim
