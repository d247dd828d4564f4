#include "harness/jobs/suite/reduced_groups.hpp"

#include "harness/verdict/triage/group_names.hpp"

namespace squall::harness::suite {

void ReducedGroups::add(const FailedIn& where, const store::NewFailure& failure, bool quarantined) {
    if (!failure.shrunk) {
        return;
    }
    const std::string group = triage::names_of(failure).today;
    groups_.insert(group);
    if (!quarantined) {
        counting_groups_.insert(group);
    }
    if (!failure.whole_signature.empty()) {
        by_whole_.emplace(std::pair(where, failure.whole_signature), group);
    }
}

std::optional<std::string> ReducedGroups::group_of(const FailedIn& where,
                                                   const std::string& whole_signature,
                                                   bool quarantined) const {
    if ((quarantined ? groups_ : counting_groups_).contains(whole_signature)) {
        return whole_signature;
    }
    const auto found = by_whole_.find({where, whole_signature});
    return found == by_whole_.end() ? std::nullopt : std::optional(found->second);
}

}  // namespace squall::harness::suite
