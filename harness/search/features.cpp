#include "harness/search/features.hpp"

#include <algorithm>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "harness/verdict/judge/trial_verdict.hpp"
#include "nemesis/mistake.hpp"

namespace squall::harness::search {
namespace {

constexpr std::array<std::string_view, feature_count> feature_names{
    "snapshots", "leases",   "follower-reads", "forwarding", "small-limits", "learners",
    "joint",     "transfer", "priorities",     "procedures", "mistakes",     "partition",
    "kill",      "pause",    "packet",         "ramp",       "clock",        "disk",
    "power",     "message",  "stall",          "action",     "other"};

bool host_offers(const Plan& plan, Feature feature) {
    if (feature == Feature::learners || feature == Feature::joint ||
        feature == Feature::procedures) {
        return plan.host_survives(class_of(feature));
    }
    return feature == Feature::snapshots ||
           plan.host_survives(feature == Feature::message ? "packet" : to_string(feature));
}

bool has_small_limits(const Plan& plan) {
    const NodeLimits usual;
    const NodeLimits limits = plan.limits.value_or(usual);
    return limits.max_sessions != usual.max_sessions || limits.max_waiting != usual.max_waiting ||
           limits.max_uncommitted_bytes != usual.max_uncommitted_bytes ||
           limits.compaction_margin.has_value();
}

}  // namespace

FeatureSet::FeatureSet(std::initializer_list<Feature> features) {
    for (const Feature feature : features) {
        set(feature);
    }
}

std::vector<Feature> FeatureSet::all() const {
    std::vector<Feature> features;
    for (std::size_t i = 0; i < feature_count; ++i) {
        if (bits_[i]) {
            features.push_back(static_cast<Feature>(i));
        }
    }
    return features;
}

FeatureSet FeatureSet::without(const FeatureSet& other) const {
    FeatureSet rest = *this;
    rest.bits_ &= ~other.bits_;
    return rest;
}

FeatureSet FeatureSet::with(const FeatureSet& other) const {
    FeatureSet both = *this;
    both.bits_ |= other.bits_;
    return both;
}

std::string_view to_string(Feature feature) {
    return feature_names.at(static_cast<std::size_t>(feature));
}

FeatureSet member_features() {
    using enum Feature;
    return {leases,
            follower_reads,
            forwarding,
            learners,
            joint,
            transfer,
            priorities,
            procedures,
            mistakes};
}

std::string_view class_of(Feature feature) {
    using enum Feature;
    return FeatureSet{learners, joint}.has(feature)                    ? "member"
           : FeatureSet{priorities, procedures, mistakes}.has(feature) ? "operator"
                                                                       : to_string(feature);
}

bool Scope::allows(std::string_view fault_class) const {
    return !classes || std::ranges::count(*classes, fault_class) > 0;
}

std::vector<std::string> Scope::other_classes() const {
    std::vector<std::string> names = classes.value_or(std::vector<std::string>{});
    for (std::size_t i = 0; i < feature_count; ++i) {
        std::erase(names, class_of(static_cast<Feature>(i)));
    }
    return names;
}

FeatureSet possible_features(const Plan& plan, const Scope& scope) {
    using enum Feature;
    FeatureSet possible;
    for (std::size_t i = 0; i < feature_count; ++i) {
        const auto feature = static_cast<Feature>(i);
        const bool offered =
            plan.has(Ability::declarations) || feature == stall || feature == action
                ? host_offers(plan, feature)
                : is_fault(feature) || plan.has(Ability::tuning);
        possible.set(feature, offered && (!is_fault(feature) || scope.allows(class_of(feature))));
    }
    possible.set(other, !scope.other_classes().empty());
    // They need stray machines and direct access to the disks, which the emulator lacks.
    possible.set(mistakes, possible.has(mistakes) && plan.emulated_node.empty());
    if (!scope.newest) {
        possible = possible.without({small_limits, priorities, procedures, mistakes});
        // On real processes, the running version injects these faults.
        possible = scope.real_time ? possible : possible.without({power, message});
    }
    return possible;
}

FeatureSet exercised_features(const Results& results,
                              std::span<const checker::TraceRecord> traces) {
    const Plan& plan = results.plan;
    const FaultClassSet effective = effective_classes(results);
    FeatureSet seen;
    for (std::size_t i = 0; i < feature_count; ++i) {
        seen.set(static_cast<Feature>(i), effective.contains(std::string(feature_names.at(i))));
    }
    if (results.operations.ok > 0) {
        seen.set(Feature::leases, plan.lease != Duration{});
        // One setting enables both.
        seen.set(Feature::follower_reads, plan.followers_serve);
        seen.set(Feature::forwarding, plan.followers_serve);
        seen.set(Feature::small_limits, has_small_limits(plan));
    }
    const bool traces_members = std::ranges::any_of(traces, [](const checker::TraceRecord& record) {
        return std::holds_alternative<checker::TraceConfiguration>(record.body);
    });
    for (const nemesis::PlannedFault& fault : plan.faults) {
        // A host's `members` reports give the effect of this class, even without traces.
        if (!traces_members && fault.shape == "demote" && effective.contains(fault.name)) {
            seen.set(Feature::learners);
        }
        if (fault.name == "operator" && effective.contains(fault.name)) {
            seen.set(nemesis::mistake_of(fault) != nemesis::Mistake::none ? Feature::mistakes
                     : fault.shape == "priority"                          ? Feature::priorities
                                                                          : Feature::procedures);
        }
    }
    for (const checker::TraceRecord& record : traces) {
        if (Time(record.raw_time_ns) > results.elapsed) {
            continue;  // The check "features" runs without faults.
        }
        if (const auto* members = std::get_if<checker::TraceConfiguration>(&record.body)) {
            seen.set(Feature::learners, seen.has(Feature::learners) || !members->learners.empty());
            seen.set(Feature::joint, seen.has(Feature::joint) || !members->outgoing.empty());
        } else if (std::holds_alternative<checker::TraceSnapshot>(record.body)) {
            seen.set(Feature::snapshots);
        }
    }
    return seen;
}

void PairCoverage::add(const FeatureSet& exercised) {
    for (const Feature feature : exercised.all()) {
        FeatureSet& partners = partners_.at(static_cast<std::size_t>(feature));
        partners = partners.with(exercised);
    }
}

std::vector<std::string> PairCoverage::missing(const FeatureSet& possible) const {
    std::vector<std::string> pairs;
    for (const Feature first : possible.all()) {
        const FeatureSet& partners = partners_.at(static_cast<std::size_t>(first));
        for (const Feature second : possible.without(partners).all()) {
            if (first < second) {
                pairs.push_back(fmt::format("{}+{}", to_string(first), to_string(second)));
            }
        }
    }
    return pairs;
}

std::string PairCoverage::summary(const FeatureSet& possible) const {
    constexpr std::size_t named_max = 8;
    const std::size_t count = possible.all().size();
    const std::size_t pairs = count * (count - 1) / 2;
    const std::vector<std::string> absent = missing(possible);
    if (absent.empty()) {
        return fmt::format("all {} pairs of {} features occurred", pairs, count);
    }
    const std::size_t named = std::min(absent.size(), named_max);
    return fmt::format("{} of {} pairs of features did not occur: {}{}",
                       absent.size(),
                       pairs,
                       fmt::join(std::span(absent).first(named), ", "),
                       named < absent.size() ? ", ..." : "");
}

}  // namespace squall::harness::search
