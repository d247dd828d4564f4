#include "harness/verdict/triage/groups.hpp"

#include <algorithm>
#include <tuple>

#include <nlohmann/json.hpp>

#include "checker/catalogue.hpp"
#include "harness/verdict/triage/group_names.hpp"
#include "history/assert.hpp"

namespace squall::harness::triage {
namespace {

using store::FailureRow;

/// The rule of three: after n runs without it, a rate above 3/n is refused with 95 % confidence.
constexpr double rule_of_three = 3;

std::uint64_t seeds_in(const NightSeeds& night, const std::set<std::string>& cells) {
    std::uint64_t seeds = 0;
    for (const std::string& cell : cells) {
        const auto found = night.seeds.find(cell);
        seeds += found == night.seeds.end() ? 0 : found->second;
    }
    return seeds;
}

using Rows = std::vector<const FailureRow*>;

/// Returns whether the run violated only liveness checks.
bool is_outage(const FailureRow* row) {
    if (!checker::is_of_service(row->failure.check)) {
        return false;
    }
    const auto evidence = nlohmann::json::parse(row->failure.evidence, nullptr, false);
    return !evidence.contains("also") ||
           std::ranges::all_of(evidence.at("also"), [](const nlohmann::json& name) {
               return name.is_string() && checker::is_of_service(name.get<std::string>());
           });
}

/// Chooses the run to replay. An outage's signature also covers runs in which a broken safety rule
/// caused it. If the latest suite has such a run, a plain outage may be another defect.
/// Likewise, a quarantined run does not stand for a group that counts, nor the reverse.
const FailureRow& best_example(const Rows& rows, const std::set<store::RowId>& quarantined) {
    SQUALL_ASSERT(!rows.empty());
    const store::RowId latest = std::ranges::max(rows, {}, &FailureRow::suite)->suite;
    const bool unsafe = std::ranges::any_of(
        rows, [latest](const FailureRow* row) { return row->suite == latest && !is_outage(row); });
    const bool counts = std::ranges::any_of(rows, [&](const FailureRow* row) {
        return row->suite == latest && !quarantined.contains(row->id);
    });
    return *std::ranges::min(rows, {}, [&](const FailureRow* row) {
        const store::NewFailure& failure = row->failure;
        const auto classes =
            failure.faults == "none" ? 0 : std::ranges::count(failure.faults, '+') + 1;
        const bool misleading = unsafe && is_outage(row);
        const bool unrelated = counts == quarantined.contains(row->id);
        return std::tuple(
            unrelated, !row->kept, misleading, !failure.shrunk, failure.cost_s, classes, -row->id);
    });
}

/// Identities of the programs that had the failure.
std::set<std::string> bad_programs(const Rows& rows) {
    std::set<std::string> bad;
    for (const FailureRow* row : rows) {
        bad.insert(row->program.identity);
    }
    return bad;
}

class Grouping {
  public:
    Grouping(const std::vector<NightSeeds>& nights, const LongPast& past)
        : nights_(nights), past_(past) {
        for (std::size_t i = 0; i < nights.size(); ++i) {
            position_[nights[i].suite] = i;
        }
    }

    [[nodiscard]] bool in_a_night(const FailureRow& row) const {
        return position_.contains(row.suite);
    }

    [[nodiscard]] bool concerns(const FailureRow& row) const {
        return in_a_night(row) ||
               (!past_.suite_name.empty() && row.suite_name == past_.suite_name &&
                row.suite < nights_.back().suite);
    }

    /// At least one row is of a night.
    [[nodiscard]] Group make(const Rows& rows, const std::set<store::RowId>& quarantined) const {
        const FailureRow& best = best_example(rows, quarantined);
        Group group;
        group.signature = names_of(best.failure).today;
        group.check = best.failure.check;
        group.reason = best.failure.reason;
        group.faults = best.failure.faults;
        const auto evidence = nlohmann::json::parse(best.failure.evidence, nullptr, false);
        if (evidence.contains("nodes") && evidence["nodes"].is_number_unsigned()) {
            group.nodes = evidence["nodes"];
        }
        group.command = best.failure.command;
        group.directory = best.directory;
        group.cost_s = best.failure.cost_s;
        group.failures_total = rows.size();
        group.first_seen = rows.front()->at;
        std::vector<std::size_t> seen(nights_.size(), 0);
        for (const FailureRow* row : rows) {
            if (in_a_night(*row)) {
                ++seen[position_.at(row->suite)];
            }
            group.cells.insert(row->cell);
            group.first_seen = std::min(group.first_seen, row->at);
            group.last_seen = std::max(group.last_seen, row->at);
        }
        group.failures = seen.back();
        group.seeds = seeds_in(nights_.back(), group.cells);
        set_rate_and_state(group, rows, seen);
        set_origin(group, rows);
        return group;
    }

  private:
    void set_rate_and_state(Group& group,
                            const Rows& rows,
                            const std::vector<std::size_t>& seen) const {
        std::size_t last = seen.size() - 1;
        while (seen[last] == 0) {
            --last;
        }
        const std::uint64_t seeds = seeds_in(nights_[last], group.cells);
        group.rate = seeds == 0 ? 0 : static_cast<double>(seen[last]) / static_cast<double>(seeds);
        const store::RowId first = (*std::ranges::min_element(rows, {}, &FailureRow::suite))->suite;
        if (last + 1 < seen.size()) {
            group.state =
                is_fixed(group, bad_programs(rows), last) ? GroupState::fixed : GroupState::absent;
        } else if (first == nights_.back().suite) {
            group.state = GroupState::fresh;
        } else {
            bool always = true;
            for (std::size_t i = 0; i < seen.size(); ++i) {
                always = always && (nights_[i].suite < first || seen[i] > 0);
            }
            group.state = always ? GroupState::known : GroupState::flaky;
        }
    }

    /// No program is better than itself: only nights with another one count, and this night has to
    /// be one of them.
    [[nodiscard]] bool is_fixed(const Group& group,
                                const std::set<std::string>& bad,
                                std::size_t last) const {
        std::uint64_t clean = 0;
        std::uint64_t tonight = 0;
        for (std::size_t i = last + 1; i < nights_.size(); ++i) {
            tonight = 0;
            for (const std::string& cell : group.cells) {
                const auto program = nights_[i].programs.find(cell);
                if (program == nights_[i].programs.end() || program->second.empty() ||
                    !bad.contains(program->second)) {
                    tonight += seeds_in(nights_[i], {cell});
                }
            }
            clean += tonight;
        }
        return tonight > 0 && static_cast<double>(clean) * group.rate >= rule_of_three;
    }

    void set_origin(Group& group, const Rows& rows) const {
        const auto [first, last] = std::ranges::minmax_element(rows, {}, &FailureRow::id);
        group.origin.first_bad = (*first)->program.version;
        group.origin.last_bad = (*last)->program.version;

        struct Good {
            store::RowId first_suite = 0;
            std::uint64_t seeds = 0;
        };

        const std::set<std::string> bad = bad_programs(rows);
        std::map<std::string, Good> versions;
        for (const store::TestedSeeds& tested : past_.tested) {
            if (group.cells.contains(tested.cell) && tested.first_suite < (*first)->suite &&
                !bad.contains(tested.program.identity) &&
                tested.program.version != group.origin.first_bad) {
                Good& good = versions[tested.program.version];
                good.first_suite = std::max(good.first_suite, tested.first_suite);
                good.seeds += tested.seeds;
            }
        }
        // A version that surely lacks it says more than a later one that was hardly run.
        std::tuple<bool, store::RowId> best{false, 0};
        for (const auto& [version, good] : versions) {
            const bool certain = static_cast<double>(good.seeds) * group.rate >= rule_of_three;
            if (good.seeds > 0 && std::tuple(certain, good.first_suite) > best) {
                best = {certain, good.first_suite};
                group.origin.last_good = version;
                group.origin.good_seeds = good.seeds;
                group.origin.good_is_certain = certain;
            }
        }
    }

    const std::vector<NightSeeds>& nights_;
    const LongPast& past_;
    std::map<store::RowId, std::size_t> position_;
};

}  // namespace

const char* to_string(GroupState state) {
    switch (state) {
        case GroupState::fresh:
            return "new";
        case GroupState::known:
            return "known";
        case GroupState::flaky:
            return "flaky";
        case GroupState::absent:
            return "absent";
        case GroupState::fixed:
            return "fixed";
    }
    return "";
}

std::vector<Group> group_failures(const std::vector<FailureRow>& failures,
                                  const std::vector<NightSeeds>& nights,
                                  const LongPast& past,
                                  const std::set<store::RowId>& quarantined) {
    const Grouping grouping(nights, past);
    std::map<std::string, Rows> by_signature;
    for (const FailureRow& row : failures) {
        if (grouping.concerns(row)) {
            by_signature[names_of(row.failure).today].push_back(&row);
        }
    }
    std::vector<Group> groups;
    for (const auto& [signature, rows] : by_signature) {
        if (std::ranges::any_of(rows,
                                [&](const FailureRow* row) { return grouping.in_a_night(*row); })) {
            groups.push_back(grouping.make(rows, quarantined));
        }
    }
    std::ranges::stable_sort(groups, [](const Group& a, const Group& b) {
        const auto key = [](const Group& group) {
            return std::tuple(
                group.failures == 0, group.state, -static_cast<double>(group.failures));
        };
        return key(a) < key(b);
    });
    return groups;
}

}  // namespace squall::harness::triage
