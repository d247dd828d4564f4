#include "harness/jobs/compare/group_tally.hpp"

#include <algorithm>
#include <array>
#include <cmath>

#include <fmt/format.h>

#include "harness/verdict/report/words.hpp"

namespace squall::harness::compare {
namespace {

/// Below this `patch_share`, a patch leaves at least three schedules in four unchanged.
constexpr double narrow_share = 0.2;
/// Anything less probable prevents a pass.
constexpr double doubtful_chance = 0.02;

bool has_group(const SideOutcome& side, const std::string& group) {
    return std::ranges::count(side.groups, group, &FailedGroup::name) > 0;
}

bool is_unseen(const GroupTally::Row& row) {
    return row.base == 0 && row.quarantine.empty();
}

}  // namespace

const char* to_string(GroupTally::State state) {
    constexpr std::array words{"known", "too rare to attribute", "suspect", "new", "more frequent"};
    return words.at(static_cast<std::size_t>(state));
}

bool fails_alone(const SideOutcome& side, const SideOutcome& other, const std::string& group) {
    return has_group(side, group) &&
           std::ranges::all_of(other.groups, [&](const FailedGroup& each) {
               return each.name != group && has_group(side, each.name);
           });
}

void GroupTally::count_groups(const PairOutcome& pair) {
    const bool fair = pair.base_run == BaseRun::planned;
    const auto row_of = [this](const FailedGroup& group) -> Row& {
        Row& row = rows_[group.name];
        row.check = group.check;
        row.quarantine = group.quarantine;
        return row;
    };
    for (const FailedGroup& group : pair.base.groups) {
        Row& row = row_of(group);
        ++row.base;
        row.fair.opposite += fair && fails_alone(pair.base, pair.patch, group.name) ? 1U : 0U;
    }
    for (const FailedGroup& group : pair.patch.groups) {
        Row& row = row_of(group);
        ++row.patch;
        if (fails_alone(pair.patch, pair.base, group.name)) {
            row.fair.against += fair ? 1U : 0U;
            row.seeds.insert(pair.seed);
        } else if (!has_group(pair.base, group.name)) {
            row.masked_seeds.insert(pair.seed);
        }
    }
    base_checks_.insert(pair.base.safety.begin(), pair.base.safety.end());
    base_checks_.insert(pair.base.service.begin(), pair.base.service.end());
}

void GroupTally::add(const PairOutcome& pair) {
    by_groups_ = by_groups_ || pair.by_groups;
    ++pairs_.all;
    pairs_.differing += pair.identical ? 0U : 1U;
    count_groups(pair);
    if (!pair.by_groups || pair.base.groups.empty() || pair.patch.groups.empty()) {
        return;
    }
    ++both_failed_;
    if (pair.base_run != BaseRun::planned ||
        !has_group(pair.base, pair.patch.groups.front().name)) {
        return;
    }
    for (const FindingKind kind : {FindingKind::safety, FindingKind::service}) {
        for (const std::string& check : pair.patch.findings(kind)) {
            hidden_[check].against += failed(pair.base, check) ? 0U : 1U;
        }
        for (const std::string& check : pair.base.findings(kind)) {
            hidden_[check].opposite += failed(pair.patch, check) ? 0U : 1U;
        }
    }
}

void GroupTally::add_variation(const std::string& group, const PairOutcome& pair) {
    Pairs& variations = rows_.at(group).variations;
    ++variations.all;
    variations.differing += pair.identical ? 0U : 1U;
    count_groups(pair);
}

/// Estimates the probability that an occurrence of an old defect is the patch's alone: its share of
/// all distinct runs. Plans near the failure may differ more often than others.
double GroupTally::patch_share(const Row& row) const {
    constexpr double share_min = 0.04;  // One failure is never enough.
    const auto share = [](const Pairs& pairs) {
        return static_cast<double>(pairs.differing + 1) /
               static_cast<double>(pairs.all + pairs.differing + 2);
    };
    return std::max({share_min, share(pairs_), share(row.variations)});
}

bool GroupTally::decides(const std::string& group) const {
    const auto found = rows_.find(group);
    return found != rows_.end() && (by_groups_ || !found->second.quarantine.empty() ||
                                    base_checks_.contains(found->second.check));
}

GroupTally::State GroupTally::state(const std::string& group) const {
    const Row& row = rows_.at(group);
    if (!is_unseen(row)) {
        const auto tests = static_cast<double>(rows_.size() + hidden_.size());
        return convicts(row.fair, alpha_ / tests)            ? State::more_frequent
               : convicts(row.fair, doubtful_chance / tests) ? State::suspect
                                                             : State::known;
    }
    // The base's defects never excuse a kind of violation that it lacks.
    const bool new_violation =
        kind_of(row.check) == FindingKind::safety && !base_checks_.contains(row.check);
    if (row.seeds.empty()) {
        // The base failed these plans in another way: the patch may turn a crash into data loss.
        constexpr std::uint64_t rare_runs_max = 5;
        return new_violation || row.patch > rare_runs_max || row.unfinished ? State::suspect
                                                                            : State::rare;
    }
    constexpr std::uint64_t clean_runs_min = 100;
    const double share = patch_share(row);
    const double chance = std::pow(share, static_cast<double>(row.seeds.size()));
    // Nothing suggests an old defect if the base never fails and the patch rarely has an effect.
    const bool evident = base_checks_.empty() && share < narrow_share && row.repeated &&
                         pairs_.all + row.variations.all >= clean_runs_min &&
                         kind_of(row.check) == FindingKind::safety;
    if (evident || chance <= alpha_) {
        return State::introduced;
    }
    return new_violation || base_checks_.empty() || share < narrow_share ||
                   chance < doubtful_chance || row.unfinished
               ? State::suspect
               : State::rare;
}

std::uint64_t GroupTally::seeds_for_doubt() const {
    Row unseen;
    unseen.variations = pairs_;
    const double share = patch_share(unseen);
    return base_checks_.empty() || share < narrow_share
               ? 1
               : static_cast<std::uint64_t>(std::log(doubtful_chance) / std::log(share)) + 1;
}

bool GroupTally::blames(const std::string& group) const {
    return decides(group) && state(group) >= State::introduced;
}

bool GroupTally::wants_variation(const std::string& group) const {
    if (!decides(group) || blames(group)) {
        return false;
    }
    const Row& row = rows_.at(group);
    // Each failure of the patch alone pays for more variations, so a fruitless plan is soon left.
    // With another seed, the base may escape a failure that has masked the group.
    constexpr std::size_t masked_max = 3;
    const std::uint64_t failures =
        row.seeds.size() + (is_unseen(row) ? std::min(row.masked_seeds.size(), masked_max) : 0);
    const std::uint64_t per_failure =
        (is_unseen(row) ? 40U : 10U) * std::uint64_t{patch_share(row) < narrow_share ? 3U : 1U};
    return failures > 4 * row.fair.opposite && row.variations.all < per_failure * failures;
}

void GroupTally::end_variations(const std::string& group) {
    rows_.at(group).unfinished = wants_variation(group);
}

std::vector<std::string> GroupTally::sentences(const std::set<State>& states) const {
    std::vector<std::string> found;
    for (const auto& [name, row] : rows_) {
        if (row.patch == 0 || !decides(name) || !states.contains(state(name))) {
            continue;
        }
        found.push_back(fmt::format(
            "{}{}: {}; {} of the patch, {} of the base{}",
            to_string(state(name)),
            row.quarantine.empty() ? "" : ", quarantined",
            name,
            report::counted(row.patch, "run"),
            row.base,
            row.variations.all == 0 || state(name) == State::known
                ? ""
                : ", after " + report::counted(row.variations.all, "variation") + " of its plans"));
    }
    return found;
}

std::vector<std::string> GroupTally::proofs() const {
    std::vector<std::string> found = sentences({State::introduced, State::more_frequent});
    for (const auto& [check, pairs] : hidden_) {
        if (convicts(pairs, alpha_ / static_cast<double>(rows_.size() + hidden_.size()))) {
            found.push_back(fmt::format(
                "{}: beside a known failure, only the patch failed this check in {} pairs, and "
                "only the base in {}",
                check,
                pairs.against,
                pairs.opposite));
        }
    }
    return found;
}

std::vector<std::string> GroupTally::doubts() const {
    std::vector<std::string> found = sentences({State::suspect});
    for (std::string& sentence : found) {
        sentence += "; raise --budget to decide it";
    }
    if (10 * both_failed_ > 9 * pairs_.all) {
        found.push_back(
            fmt::format("both sides failed {} of {} plans, which could hide a new failure; avoid "
                        "the known one with --set, --faults or --ignore-check",
                        both_failed_,
                        pairs_.all));
    }
    return found;
}

std::vector<std::string> GroupTally::notes() const {
    std::vector<std::string> found = sentences({State::rare});
    std::ranges::move(sentences({State::known}), std::back_inserter(found));
    return found;
}

}  // namespace squall::harness::compare
