#include "harness/drivers/sim/extra/feature_probe.hpp"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "harness/run/server_ids.hpp"

namespace squall::harness::sim {

std::optional<FeatureProbe::Roles> FeatureProbe::roles() const {
    for (NodeId id = 1; id <= plan_.nodes; ++id) {
        if (!node(id).running() ||
            node(id).claimed_standing()->leader != node(1).claimed_standing()->leader) {
            return std::nullopt;
        }
    }
    const NodeId leader = node_of(node(1).claimed_standing()->leader);
    if (leader == 0 || !node(leader).status().members_committed) {
        return std::nullopt;
    }
    const NodeId follower = leader == plan_.nodes ? 1 : leader + 1;
    return Roles{
        leader, follower, node(follower).members().level > raft::first_level ? follower : leader};
}

void FeatureProbe::require(const char* rule,
                           const char* headline,
                           const std::function<bool(const Roles&)>& attempt) {
    // A leader that failed to hand over to a higher priority waits ten timeouts.
    const Duration bound = std::max(plan_.recovery_bound, 30 * plan_.timing.election_max);
    const Time end = cluster_.time() + bound;
    const auto succeeds = [&](Duration limit) {
        pending_.clear();
        std::optional<Roles> found;
        const auto stable = [&] {
            found = roles();
            return found.has_value();
        };
        return cluster_.run_until(stable, limit) && found && attempt(*found);
    };
    constexpr int attempts_max = 40;
    constexpr int deviating_max = 10;
    constexpr int patient_attempts = 3;
    std::set<std::string> deviations;
    for (int i = 0, deviating = 0;
         i < attempts_max && deviating < deviating_max && cluster_.time() < end;
         ++i) {
        if (succeeds(end - cluster_.time())) {
            if (pending_.empty()) {
                return;
            }
            deviations = pending_;
            ++deviating;
        }
        wait(i < 4 ? plan_.timing.heartbeat : bound / (attempts_max - 4));
    }
    patient_ = true;
    for (int i = 0; i < patient_attempts && deviations.empty(); ++i) {
        if (succeeds(patience())) {
            deviations = pending_;
            deviations.insert(fmt::format("the feature {} takes longer than usual", rule));
        }
    }
    patient_ = false;
    if (deviations.empty()) {
        throw Broken{rule,
                     headline,
                     fmt::format(", in every attempt for {:.3f} s after all faults were healed",
                                 history::to_seconds(cluster_.time() - end + bound))};
    }
    deviations_.merge(deviations);
}

raft::replica::RequestToken FeatureProbe::submit(NodeId id,
                                                 std::vector<raft::replica::Input> requests,
                                                 std::size_t reply_room) {
    const raft::replica::RequestToken first = next_token_;
    for (raft::replica::Input& request : requests) {
        auto* client = std::get_if<raft::replica::ClientInput>(&request);
        (client != nullptr ? client->token : std::get<raft::replica::MembersInput>(request).token) =
            next_token_++;
    }
    if (node(id).running() && next_token_ <= HealthyCluster::tokens_end) {
        cluster_.submit(id, std::move(requests), reply_room);
    }
    return first;
}

FeatureProbe::Replies FeatureProbe::await(raft::replica::RequestToken first, std::size_t count) {
    Replies replies(count);
    for (std::size_t i = 0; i < count; ++i) {
        replies[i].status = raft::replica::ReplyStatus::unknown;
        if (cluster_.run_until([&] { return cluster_.response(first + i) != nullptr; },
                               patience())) {
            replies[i] = *cluster_.response(first + i);
        }
    }
    return replies;
}

FeatureProbe::Replies FeatureProbe::ask_all(NodeId id,
                                            std::vector<raft::replica::Input> requests,
                                            std::size_t reply_room) {
    const std::size_t count = requests.size();
    return await(submit(id, std::move(requests), reply_room), count);
}

raft::replica::Reply FeatureProbe::ask(NodeId id, raft::replica::Input request) {
    std::vector<raft::replica::Input> requests;
    requests.push_back(std::move(request));
    return ask_all(id, std::move(requests)).front();
}

bool FeatureProbe::everywhere(const std::function<bool(const VirtualNode&)>& holds) {
    const auto all = [&] {
        for (NodeId id = 1; id <= plan_.nodes; ++id) {
            if (!node(id).running() || !holds(node(id))) {
                return false;
            }
        }
        return true;
    };
    return cluster_.run_until(all, 2 * patience());
}

}  // namespace squall::harness::sim
