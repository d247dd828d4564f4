// compare.json.
#include <cmath>

#include <nlohmann/json.hpp>

#include "harness/jobs/compare/comparison.hpp"
#include "harness/support/tier.hpp"

namespace squall::harness::compare {
namespace {

using Json = nlohmann::ordered_json;

Json side(const Side& each) {
    return {{"name", each.name}, {"commit", each.commit}, {"tree", each.tree}};
}

Json or_null(const std::optional<double>& value) {
    return value ? Json(*value) : Json(nullptr);
}

Json alone(const Discordant& pairs) {
    const double evidence = log_evidence(pairs);
    return {{"patch_alone", pairs.against},
            {"base_alone", pairs.opposite},
            {"log_evidence", std::isfinite(evidence) ? Json(evidence) : Json(nullptr)}};
}

std::uint64_t measured_reach(const Comparison& comparison, std::uint64_t pairs) {
    return comparison.coverage.measures_reach() ? pairs : 0;
}

Json pairs_of(const Comparison& comparison) {
    Json rows = Json::array();
    for (const auto& [where, tally] : comparison.decider.tallies()) {
        rows.push_back({{"tier", word_of(where.first)},
                        {"profile", where.second},
                        {"pairs", tally.pairs},
                        {"reached", measured_reach(comparison, tally.reached)},
                        {"identical", tally.identical},
                        {"undecided", tally.undecided},
                        {"patch_only", tally.patch_only},
                        {"both", tally.both},
                        {"safety", alone(tally.safety)},
                        {"service", alone(tally.service)}});
    }
    return rows;
}

Json confirmations_of(const Decider& decider) {
    Json rows = Json::array();
    for (const Confirmation& each : decider.confirmations()) {
        rows.push_back({{"check", each.check},
                        {"tier", word_of(each.tier)},
                        {"patch_again", each.patch_again},
                        {"patch_runs", each.patch_runs},
                        {"base_failed", each.base_failed},
                        {"base_runs", each.base_runs},
                        {"around_failed", each.around_failed},
                        {"around_runs", each.around_runs},
                        {"around_patch_alone", each.around.against},
                        {"around_base_alone", each.around.opposite}});
    }
    return rows;
}

Json groups_of(const GroupTally& tally) {
    Json rows = Json::array();
    for (const auto& [name, row] : tally.rows()) {
        if (tally.decides(name)) {
            rows.push_back({{"signature", name},
                            {"state", to_string(tally.state(name))},
                            {"quarantine", row.quarantine},
                            {"base_runs", row.base},
                            {"patch_runs", row.patch},
                            {"variations", row.variations.all}});
        }
    }
    return rows;
}

Json deviations_of(const Decider& decider) {
    Json rows = Json::array();
    for (const auto& [behaviour, runs] : decider.deviations()) {
        rows.push_back(
            {{"behaviour", behaviour}, {"base_runs", runs.base}, {"patch_runs", runs.patch}});
    }
    return rows;
}

Json metrics_of(const Comparison& comparison) {
    Json rows = Json::array();
    for (const MetricDifference& each : comparison.metrics) {
        const PairedDifference& difference = each.difference;
        rows.push_back(
            {{"tier", word_of(each.tier)},
             {"name", each.metric.name},
             {"unit", each.metric.unit},
             {"more_is_better", each.metric.more_is_better},
             {"pairs", difference.pairs()},
             {"base", difference.base_mean()},
             {"patch", difference.patch_mean()},
             {"difference", difference.mean()},
             {"half_width", or_null(difference.half_width(comparison.alpha_of_interval))}});
    }
    return rows;
}

Json by_tier(const TierCounts& counts) {
    return {{"simulator", counts[0]}, {"processes", counts[1]}};
}

Json coverage_of(const Coverage& coverage) {
    if (!coverage.map()) {
        return nullptr;
    }
    Json rows = Json::array();
    for (const LineCoverage& each : coverage.lines()) {
        Json branches = Json::array();
        for (const BranchCoverage& branch : each.branches) {
            branches.push_back({{"column", branch.column},
                                {"jumped", by_tier(branch.jumped)},
                                {"fell_through", by_tier(branch.fell_through)}});
        }
        rows.push_back({{"path", coverage.map()->patch.files[each.where.file].path},
                        {"line", each.where.line},
                        {"removal", each.removal},
                        {"state", to_string(each.state)},
                        {"executions", by_tier(each.executions)},
                        {"runs", by_tier(each.runs)},
                        {"branches", std::move(branches)}});
    }
    return {{"gaps", coverage.gaps()},
            {"unmeasured", coverage.map()->patch.unmeasured},
            {"lines", std::move(rows)}};
}

Json reproduced_of(const KeptFailure& failure) {
    if (!failure.reproduced) {
        return nullptr;
    }
    const Reproduced& measured = *failure.reproduced;
    return {{"failed", measured.failed},
            {"runs", measured.runs},
            {"base_failed", measured.base_failed},
            {"base_runs", measured.base_runs}};
}

Json failures_of(const Comparison& comparison) {
    Json rows = Json::array();
    for (const KeptFailure& each : comparison.failures) {
        rows.push_back({{"side", each.patch ? "patch" : "base"},
                        {"check", each.check},
                        {"tier", word_of(each.tier)},
                        {"profile", each.profile},
                        {"seed", each.seed},
                        {"reason", each.reason},
                        {"details", each.details},
                        {"directory", each.directory},
                        {"shrunk", each.shrunk},
                        {"base_on_shrunk", each.base_on_shrunk},
                        {"not_shrunk", each.not_shrunk},
                        {"reproduced", reproduced_of(each)},
                        {"replay", each.replay},
                        {"cause", each.cause},
                        {"story", each.story},
                        {"again", each.again},
                        {"rule", each.rule}});
    }
    return rows;
}

}  // namespace

std::string to_json(const Comparison& comparison) {
    const Decider& decider = comparison.decider;
    Json changes = Json::array();
    for (const ChangedFile& file : comparison.changes) {
        changes.push_back(
            {{"path", file.path}, {"functions", file.functions}, {"lines", file.lines}});
    }
    Json sight = Json::array();
    for (const Tier tier : {Tier::simulation, Tier::processes}) {
        const Sight seen = decider.sight(tier);
        sight.push_back({{"tier", word_of(tier)},
                         {"pairs", seen.pairs},
                         {"reached", measured_reach(comparison, seen.reached)},
                         {"safety_rate", or_null(seen.safety)},
                         {"service_rate", or_null(seen.service)}});
    }
    const Json json = {{"squall_compare", comparison_version},
                       {"version", comparison.version},
                       {"command", comparison.command},
                       {"verdict", to_string(comparison.decision.verdict)},
                       {"exit_code", exit_code(comparison.decision.verdict)},
                       {"reasons", comparison.decision.reasons},
                       {"base", side(comparison.base)},
                       {"patch", side(comparison.patch)},
                       {"seed", comparison.seed},
                       {"changes", std::move(changes)},
                       {"coverage", coverage_of(comparison.coverage)},
                       {"reach_measured", comparison.coverage.measures_reach()},
                       {"not_taken", comparison.not_taken},
                       {"remarks", comparison.remarks},
                       {"targets", comparison.targets},
                       {"neighbours", Json::array()},
                       {"missing_pairs", comparison.missing_pairs},
                       {"alpha", decider.options().alpha},
                       {"power", decider.options().power},
                       {"pairs", pairs_of(comparison)},
                       {"confirmations", confirmations_of(decider)},
                       {"could_have_been_seen", std::move(sight)},
                       {"alpha_of_interval", comparison.alpha_of_interval},
                       {"metrics", metrics_of(comparison)},
                       {"deviations", deviations_of(decider)},
                       {"failures", failures_of(comparison)},
                       {"groups", groups_of(comparison.decider.groups())},
                       {"timings",
                        {{"build_s", comparison.build_seconds},
                         {"compare_s", comparison.compare_seconds},
                         {"budget_s", comparison.budget_seconds},
                         {"interrupted", comparison.interrupted}}}};
    return json.dump(2, ' ', false, Json::error_handler_t::replace) + "\n";
}

}  // namespace squall::harness::compare
