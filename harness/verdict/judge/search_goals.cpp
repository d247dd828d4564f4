#include "harness/verdict/judge/search_goals.hpp"

#include <algorithm>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "checker/coverage.hpp"
#include "history/assert.hpp"

namespace squall::harness {

SearchGoals::SearchGoals(std::vector<std::string> classes, std::vector<std::string> workloads)
    : classes_(std::move(classes)), workloads_(std::move(workloads)) {}

void SearchGoals::add(const Results& results) {
    for (const auto& [name, fault] : results.faults) {
        if (fault.effect.contains(std::string(checker::while_serving))) {
            hit_.insert(name);
        }
    }
    if (results.find_check(no_kills_check) != nullptr) {
        std::erase_if(classes_, kills_nodes);
    }
    const std::string& workload = results.plan.workload;
    for (const auto& [function, counts] : results.by_function) {
        // Clients send these until they learn that the service lacks them.
        const bool optional = function == "cas" || function == "range" ||
                              (function == "watch" && workload != "watch");
        const std::uint64_t tries_max = function == "range" ? results.plan.concurrency : 50;
        if (counts.ok > 0 || !optional || counts.fail + counts.info > tries_max) {
            succeeded_[workload][function] |= counts.ok > 0;
        }
    }
}

void SearchGoals::add_workloads(const std::vector<std::string>& workloads) {
    for (const std::string& workload : workloads) {
        if (std::ranges::count(workloads_, workload) == 0) {
            workloads_.push_back(workload);
        }
    }
}

std::vector<std::string> SearchGoals::missing_classes() const {
    std::vector<std::string> missing = classes_;
    std::erase_if(missing, [this](const std::string& name) { return hit_.contains(name); });
    return missing;
}

std::vector<std::string> SearchGoals::missing_workloads() const {
    std::vector<std::string> missing = workloads_;
    std::erase_if(missing, [this](const std::string& name) {
        const auto found = succeeded_.find(name);
        return found != succeeded_.end() &&
               std::ranges::all_of(found->second, [](const auto& each) { return each.second; });
    });
    return missing;
}

std::vector<std::string> SearchGoals::workloads_that_ran() const {
    std::vector<std::string> ran = workloads_;
    std::erase_if(ran, [this](const std::string& name) { return !succeeded_.contains(name); });
    return ran;
}

std::string SearchGoals::gap() const {
    std::vector<std::string> parts;
    if (const std::vector<std::string> classes = missing_classes(); !classes.empty()) {
        parts.push_back(
            fmt::format("no {} took effect on a serving cluster", fmt::join(classes, " or ")));
    }
    for (const std::string& workload : missing_workloads()) {
        const auto found = succeeded_.find(workload);
        if (found == succeeded_.end()) {
            parts.push_back(fmt::format("the workload {} never ran", workload));
            continue;
        }
        std::vector<std::string> functions;
        for (const auto& [function, succeeded] : found->second) {
            functions.insert(functions.end(), succeeded ? 0 : 1, function);
        }
        SQUALL_ASSERT(!functions.empty());
        parts.push_back(fmt::format(
            "no {} of the workload {} succeeded", fmt::join(functions, " or "), workload));
    }
    return fmt::format("{}", fmt::join(parts, "; "));
}

bool SearchGoals::tried_everything() const {
    return missing_classes().empty() && workloads_that_ran() == workloads_;
}

Duration SearchGoals::budget_needed(Duration spent) const {
    // A run has one workload and aims at one class, so the longer list takes longest.
    const auto factor = [](std::size_t all, std::size_t missing) {
        return all / std::max<std::size_t>(all - missing, 1) + 1;
    };
    const std::size_t times = std::max(factor(classes_.size(), missing_classes().size()),
                                       factor(workloads_.size(), missing_workloads().size()));
    return std::chrono::ceil<std::chrono::minutes>(spent * static_cast<int>(times));
}

}  // namespace squall::harness
