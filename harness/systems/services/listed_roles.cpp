#include "harness/systems/services/listed_roles.hpp"

#include <algorithm>
#include <utility>

#include <fmt/core.h>

namespace squall::harness::services {

bool ListedRoles::lists(NodeId observer, NodeId node, const std::string& id) const {
    const auto list = latest_.find(observer);
    if (list == latest_.end()) {
        return false;
    }
    const auto entry = list->second.find(node);
    return entry != list->second.end() && entry->second.id == id && entry->second.joined;
}

void ListedRoles::see(NodeId observer, const MemberList& members) {
    ++lists_;
    const MemberList before = std::exchange(latest_[observer], members);
    for (const auto& [node, listed] : before) {
        const bool owed =
            listed.joined && established_.contains(listed.id) && !removed_.contains(listed.id);
        if (owed && !lists(observer, node, listed.id) &&
            check_.verdict != checker::Verdict::invalid) {
            check_.verdict = checker::Verdict::invalid;
            check_.node = node;
            check_.reason = fmt::format(
                "n{} was a member and is {} according to n{}, although the operator never asked "
                "for that",
                node,
                members.contains(node) ? "listed as a new or joining member" : "no member",
                observer);
        }
    }
    for (const auto& entry : members) {
        const auto agrees = [this, &entry](const auto& other) {
            return lists(other.first, entry.first, entry.second.id);
        };
        if (std::ranges::all_of(members, agrees)) {
            established_.insert(entry.second.id);
        }
    }
}

checker::Check ListedRoles::check() const {
    checker::Check check = check_;
    check.idle = established_.empty();
    check.details = {check.idle ? std::string("no member was listed by all members")
                                : fmt::format("lists of members: {}", lists_)};
    return check;
}

}  // namespace squall::harness::services
