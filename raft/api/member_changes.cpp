#include "raft/api/member_changes.hpp"

#include <algorithm>
#include <set>

namespace squall::raft::api::commands {

namespace {

[[nodiscard]] bool is_done(const MemberChange& change, const Core& core) {
    const Membership& members = core.members();
    const auto among = [&change](const std::vector<NodeId>& nodes) {
        return std::ranges::binary_search(nodes, change.node);
    };
    switch (change.to) {
        case MemberChange::To::voter:
            return among(members.voters) && !among(members.leaving);
        case MemberChange::To::learner:
            return among(members.learners) && !among(members.voters);
        case MemberChange::To::member:
            return (among(members.voters) && !among(members.leaving)) || among(members.learners);
        case MemberChange::To::leader:
            return core.standing().leader == change.node;
        case MemberChange::To::nobody:
            break;
    }
    return !among(receivers(members));
}

/// The core would let the last change of a node win, so that removing and adding it did nothing.
[[nodiscard]] bool names_distinct_nodes(const std::vector<MemberChange>& changes) {
    std::set<NodeId> named{joining_mark};
    return std::ranges::all_of(
        changes, [&named](const MemberChange& change) { return named.insert(change.node).second; });
}

/// Returns the response if the request is refused. Sets its entry if it has begun.
[[nodiscard]] std::optional<MembersResponse> begin_change(
    MemberChanges::Request& request,
    Core& core,
    Time now,
    const std::function<NotLeader()>& not_leader) {
    if (!names_distinct_nodes(request.changes)) {
        return Error{"a node is named twice or has the reserved id: name each node once"};
    }
    LogId entry;
    const std::optional<MembersError> error =
        is_transfer(request.changes) ? core.transfer_leadership(now, request.changes.front().node)
                                     : core.change_members(now, request.changes, &entry);
    if (!error) {
        request.entry = entry;
    } else if (error == MembersError::not_leader) {
        return not_leader();
    } else if (error != MembersError::busy) {
        return Error{
            "the change would leave no voter or too many members, or has a bad id or address"};
    }
    return std::nullopt;
}

/// The response to a request that has begun with `entry`, once there is one.
[[nodiscard]] std::optional<MembersResponse> result_of_change(
    const std::vector<MemberChange>& changes, LogId entry, const Core& core) {
    const Status status = core.status();
    if (status.commit < entry.index) {
        return std::nullopt;
    }
    if (entry.index != 0 && core.term_at(entry.index).value_or(entry.term) != entry.term) {
        return Error{"another leader has dropped the change: request it again"};
    }
    const auto done = [&core](const MemberChange& change) { return is_done(change, core); };
    if (status.members_committed && std::ranges::all_of(changes, done)) {
        return core.members();
    }
    return std::nullopt;
}

}  // namespace

Error MemberChanges::timed_out() {
    return {"the change is not complete yet and may continue; a new voter may be down or behind",
            true};
}

void MemberChanges::advance(Core& core, Time now, const std::function<NotLeader()>& not_leader) {
    for (auto request = requests_.begin(); request != requests_.end();) {
        std::optional<MembersResponse> response;
        if (now > request->deadline) {
            response = timed_out();
        } else if (!request->entry) {
            response = begin_change(*request, core, now, not_leader);
        }
        if (!response && request->entry) {
            response = result_of_change(request->changes, *request->entry, core);
        }
        if (response) {
            request->response.set_value(*std::move(response));
            request = requests_.erase(request);
        } else {
            ++request;
        }
    }
}

void MemberChanges::fail(const std::string& text) {
    for (Request& request : requests_) {
        request.response.set_value(Error{text, request.entry.has_value()});
    }
    requests_.clear();
}

}  // namespace squall::raft::api::commands
