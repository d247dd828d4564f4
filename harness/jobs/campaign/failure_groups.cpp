#include "harness/jobs/campaign/failure_groups.hpp"

#include <algorithm>
#include <cmath>

namespace squall::harness::campaign {

void FailureGroup::fails_with_settings_of(const Plan& plan) {
    for (const auto& [setting, value] : plan.host_settings) {
        failing[setting].insert(plan.host_node_settings.contains(setting) ? R"("mixed")" : value);
    }
}

void FailureGroups::add_run(const Plan& plan, bool failed) {
    ++runs_;
    failed_runs_ += failed ? 1U : 0U;
    for (const auto& [setting, value] : plan.host_settings) {
        if (!plan.host_node_settings.contains(setting)) {
            ++runs_by_setting_[setting][value];
        }
    }
}

FailureGroup& FailureGroups::add(const Plan& plan,
                                 const triage::Symptom& symptom,
                                 const std::string& excuse) {
    constexpr std::size_t seeds_max = 1000;
    const std::vector<std::string>& faults = symptom.evidence.faults;
    const bool fits = groups_.size() < groups_max ||
                      std::ranges::count(groups_, symptom.group, &FailureGroup::name) > 0;
    const std::string name = fits ? symptom.group : symptom.check + ": further failures";
    auto group = std::ranges::find(groups_, name, &FailureGroup::name);
    if (group == groups_.end()) {
        group = groups_.emplace(group);
        group->number = groups_.size();
        group->name = name;
        group->first_run = runs_;
        group->faults = {faults.begin(), faults.end()};
    }
    if (group->failures == 0 || symptom.known.empty()) {
        group->known = symptom.known;
    }
    ++group->failures;
    if (!excuse.empty()) {
        ++group->excused;
        group->excuse = excuse;
    }
    if (group->seeds.size() < seeds_max) {
        group->seeds.insert(plan.seed);
    }
    group->also.insert(symptom.also.begin(), symptom.also.end());
    std::erase_if(group->faults,
                  [&](const std::string& fault) { return std::ranges::count(faults, fault) == 0; });
    group->fails_with_settings_of(plan);
    return *group;
}

SettingValues FailureGroups::absent_values(const FailureGroup& group) const {
    SettingValues absent;
    for (const auto& [setting, values] : runs_by_setting_) {
        for (const auto& [value, count] : values) {
            if (group.failing.contains(setting) && !group.failing.at(setting).contains(value)) {
                absent[setting].insert(value);
            }
        }
    }
    return absent;
}

SettingValues FailureGroups::needed_settings(const FailureGroup& group) const {
    constexpr double chance_max = 0.002;
    SettingValues needed;
    for (const auto& [setting, absent] : absent_values(group)) {
        double share = 1;
        for (const std::string& value : absent) {
            share -= static_cast<double>(runs_by_setting_.at(setting).at(value)) /
                     static_cast<double>(runs_);
        }
        const bool tested = group.passing.contains(setting) &&
                            std::ranges::includes(group.passing.at(setting), absent);
        if (tested || std::pow(share, static_cast<double>(group.seeds.size())) < chance_max) {
            needed[setting] = group.failing.at(setting);
        }
    }
    return needed;
}

bool FailureGroups::failed() const {
    return !std::ranges::all_of(groups_, &FailureGroup::quarantined);
}

}  // namespace squall::harness::campaign
