#include "harness/run/roles.hpp"

#include <algorithm>
#include <array>
#include <utility>

#include <fmt/core.h>

namespace squall::harness {

namespace {

// The comparisons below take an earlier enumerator for a higher role.
static_assert(Place::voter < Place::learner && Place::learner < Place::nobody);

[[nodiscard]] const char* words_for(Place place) {
    return std::array{"a voter", "a learner", "no member"}.at(static_cast<std::size_t>(place));
}

}  // namespace

void RoleCheck::requested(const MembersRequest& request) {
    for (const PlaceChange& change : request.changes) {
        Server& server = servers_[change.node];
        server.highest = std::min(change.to, server.highest.value_or(change.to));
        server.lowest = std::max(change.to, server.lowest.value_or(change.to));
        if (change.to == Place::learner && server.place == Place::voter) {
            server.lowest = Place::nobody;
        } else if (change.to == Place::nobody && server.place == Place::learner) {
            server.leaves_as_learner = true;
        }
    }
}

void RoleCheck::see(const LeaderView& leader) {
    if (!leader.settled && !leader.details.committed) {
        return;  // The configuration may still be replaced by an earlier one.
    }
    for (const auto& [id, place] : leader.places) {
        servers_.try_emplace(id);
    }
    for (auto& [id, server] : servers_) {
        const auto found = leader.places.find(id);
        const Place now = found == leader.places.end() ? Place::nobody : found->second;
        const Place before = std::exchange(server.place, now);
        if (!term_ || now == before) {
            continue;
        }
        ++changes_;
        const bool asked = now < before ? server.joins || server.leaves_as_learner ||
                                              server.highest.value_or(before) <= now
                                        : server.lowest.value_or(before) >= now;
        const bool lags = leader.term != *term_ && server.held.contains(now);
        server.held.insert(before);
        server.leaves_as_learner = server.leaves_as_learner && now != Place::nobody;
        if (!asked && !lags && check_.verdict != checker::Verdict::invalid) {
            check_.verdict = checker::Verdict::invalid;
            check_.node = node_of(id);
            check_.reason = fmt::format(
                "n{} was {} and is {} according to n{}, the leader of term {}, although the "
                "operator never asked for that",
                node_of(id),
                words_for(before),
                words_for(now),
                leader.node,
                leader.term);
        }
    }
    term_ = leader.term;
}

std::optional<checker::Check> RoleCheck::check() const {
    if (changes_ == 0) {
        return std::nullopt;
    }
    checker::Check check = check_;
    check.details = {fmt::format("changes of role: {}", changes_)};
    return check;
}

}  // namespace squall::harness
