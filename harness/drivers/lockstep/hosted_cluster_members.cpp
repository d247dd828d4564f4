// The operator of a hosted cluster. It also sends requests to nodes that wrongly believe they lead,
// but takes only the word of the latest leader for the membership.
#include <algorithm>
#include <vector>

#include <fmt/format.h>

#include "harness/drivers/lockstep/hosted_cluster.hpp"

namespace squall::harness::lockstep {

namespace {

std::string request_fields(const MembersRequest& request) {
    if (request.leader != 0) {
        return fmt::format(R"("type":"transfer","to":"n{}")", request.leader);
    }
    std::string changes;
    for (const PlaceChange& change : request.changes) {
        changes += fmt::format(R"({}{{"node":"n{}","to":"{}"}})",
                               changes.empty() ? "" : ",",
                               change.node,
                               change.to == Place::voter     ? "voter"
                               : change.to == Place::learner ? "learner"
                                                             : "none");
    }
    return fmt::format(R"("type":"change_members","changes":[{}])", changes);
}

}  // namespace

LeaderView HostedCluster::view_of(const Member& leader) {
    const MembersReport report = leader.node.members().value_or(MembersReport{});
    return {.node = leader.node.id(),
            .term = leader.node.claimed_standing().value_or(raft::Standing{}).term,
            .settled = !report.pending,
            .places = report.places,
            .details = {.committed = !report.pending}};
}

void HostedCluster::on(sim::MembersWatched&& /*event*/) {
    events_.push(now_ + watch_interval, sim::MembersWatched{});
    std::vector<LeaderView> leaders;
    for (const Member& each : members_) {
        if (each.node.running() && each.told.role == raft::Role::leader && each.node.members()) {
            leaders.push_back(view_of(each));
        }
    }
    if (leaders.empty()) {
        return;
    }
    std::ranges::stable_sort(leaders, {}, &LeaderView::term);
    // A request that waits on a slow node could still add the server that is about to be replaced.
    const bool current = std::ranges::none_of(
        members_, [](const Member& each) { return each.node.holds_request(); });
    if (leaders.back().term >= latest_led_) {
        LeaderView latest = leaders.back();
        latest.settled = latest.details.committed = latest.settled && current;
        latest.reuses_ids = plan_.host_survives(reused_ids) &&
                            std::ranges::all_of(members_, [&latest](const Member& each) {
                                return !latest.places.contains(each.node.server()) ||
                                       each.node.has_saved(latest.places);
                            });
        settle_members(latest);
    }
    const LeaderView& view = leaders[members_stream_.below(leaders.size(), 0, ++members_watched_)];
    Member& asked = member(view.node);
    const MembersRequest request = members_book_.next_request(view);
    if (asked.node.running() && (request.leader != 0 || !request.changes.empty())) {
        asked.node.offer(asked.node.line_from_squall(request_fields(request)));
        if (!request.changes.empty()) {
            asked.node.note_request();
        }
        advance(asked);
    }
}

void HostedCluster::settle_members(const LeaderView& leader) {
    const MembersBook::News news = members_book_.see(leader);
    for (const NodeId node : news.replaced) {
        Member& gone = member(node);
        kill(gone);
        if (members_book_.identity(node).server == gone.node.server()) {
            observer_.rules().lost_state(gone.node.server());
        }
        gone.node.replace(now_, members_book_.identity(node).server);
        restart(gone);
    }
    inputs_.insert(inputs_.end(), news.ended.begin(), news.ended.end());
}

}  // namespace squall::harness::lockstep
