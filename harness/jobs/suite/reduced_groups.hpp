// Which groups of failures have a reduced run, so that no other failure of them is reduced. A run
// that is not reduced yet can stand under another signature: a few operations say more clearly what
// went wrong than thousands. So this also knows what became of such signatures, but only for the
// same program in the same cell: elsewhere another bug can look like this one. Pure.
#pragma once

#include <compare>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>

#include "harness/verdict/store/results_store.hpp"

namespace squall::harness::suite {

/// What failed where.
struct FailedIn {
    std::string cell;
    std::string program;  ///< Its identity.
    friend auto operator<=>(const FailedIn&, const FailedIn&) = default;
};

class ReducedGroups {
  public:
    /// A failure whose reduced run is there; of others it takes no note.
    void add(const FailedIn& where, const store::NewFailure& failure, bool quarantined = false);

    /// The group of a run with this signature that is not reduced, if one of its runs is. A
    /// quarantined run of another cell does not stand for one that counts, as the bugs may differ.
    [[nodiscard]] std::optional<std::string> group_of(const FailedIn& where,
                                                      const std::string& whole_signature,
                                                      bool quarantined = false) const;

  private:
    std::set<std::string> groups_;
    std::set<std::string> counting_groups_;
    std::map<std::pair<FailedIn, std::string>, std::string> by_whole_;
};

}  // namespace squall::harness::suite
