// What a search of a real service must have tried before it may be valid. Such a search has few
// runs, so chance alone does not supply them. Pure.
#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "harness/verdict/judge/results.hpp"

namespace squall::harness {

class SearchGoals {
  public:
    SearchGoals() = default;

    /// Each class must take effect while the cluster serves. Each workload must run, and each kind
    /// of operation that it has sent must succeed.
    SearchGoals(std::vector<std::string> classes, std::vector<std::string> workloads);

    void add(const Results& results);

    void add_workloads(const std::vector<std::string>& workloads);

    [[nodiscard]] std::vector<std::string> missing_classes() const;
    [[nodiscard]] std::vector<std::string> missing_workloads() const;

    [[nodiscard]] const std::vector<std::string>& workloads() const { return workloads_; }

    [[nodiscard]] std::vector<std::string> workloads_that_ran() const;

    /// Returns what was never tried, or an empty string.
    [[nodiscard]] std::string gap() const;

    /// Returns whether every class and workload was tried, so that only failed operations remain.
    [[nodiscard]] bool tried_everything() const;

    /// Estimates the budget that would reach all goals, from the time that the runs so far took.
    [[nodiscard]] Duration budget_needed(Duration spent) const;

  private:
    std::vector<std::string> classes_;
    std::vector<std::string> workloads_;
    std::set<std::string> hit_;
    /// By workload and operation: whether one has succeeded.
    std::map<std::string, std::map<std::string, bool>> succeeded_;
};

}  // namespace squall::harness
