#include "harness/jobs/experiment/violation_watch.hpp"

#include <algorithm>
#include <utility>

#include "checker/catalogue.hpp"
#include "harness/verdict/judge/ignored_checks.hpp"
#include "history/assert.hpp"

namespace squall::harness::experiment {
namespace {

std::vector<LiveFinding> history_violations(const Plan& plan,
                                            std::span<const history::Event> events) {
    LiveJudge judge(plan);
    for (const history::Event& event : events) {
        judge.add(event);
    }
    while (judge.judge_next()) {
    }
    return judge.take_findings();
}

}  // namespace

ViolationWatch::ViolationWatch(const Plan& plan, std::string until_check)
    : plan_(plan), until_check_(std::move(until_check)) {}

bool ViolationWatch::ends_run(std::uint64_t bytes,
                              std::vector<checker::Check> checks,
                              std::span<const history::Event> events) {
    SQUALL_ASSERT(due(bytes));
    // Geometric steps keep the total cost of checking proportional to the run. They must not depend
    // on `until_check_`, or a plan could end at another event when it is replayed.
    next_bytes_ = bytes + bytes / 2;
    const bool heavy = plan_.heavy_traffic_bytes > 0 && bytes >= plan_.heavy_traffic_bytes;
    if (!heavy && until_check_.empty()) {
        return false;
    }
    for (LiveFinding& finding : history_violations(plan_, events)) {
        checks.push_back(std::move(finding.check));
    }
    ignore_checks(plan_.ignored_checks, checks);
    const bool ends = std::ranges::any_of(checks, [&](const checker::Check& check) {
        // A liveness failure may be excused later, and must not hide a safety violation.
        return check.verdict == checker::Verdict::invalid && !checker::is_of_service(check.name) &&
               (heavy || check.name == until_check_);
    });
    next_bytes_ = ends ? UINT64_MAX : next_bytes_;
    return ends;
}

}  // namespace squall::harness::experiment
