#include "harness/drivers/process/run_follower.hpp"

#include <algorithm>
#include <chrono>
#include <string>
#include <utility>

#include "checker/progress.hpp"
#include "harness/run/exits.hpp"
#include "harness/verdict/judge/early_findings.hpp"

namespace squall::harness::process {

namespace {

/// What follows a violation often explains it.
constexpr Duration after_violation = std::chrono::seconds(1);
/// Between two looks at what is known of the nodes.
constexpr Duration follow_interval = std::chrono::milliseconds(250);

}  // namespace

RunFollower::RunFollower(const Plan& plan, const ProcessOptions& options)
    : plan_(plan), options_(options) {
    if (options.on_finding || options.until_violation) {
        judging_.emplace(plan, options.run_directory);
    }
}

void RunFollower::add(const history::Event& event) {
    if (judging_) {
        judging_->add(event);
    }
}

std::optional<Input> RunFollower::look(Time now, const std::function<Nodes()>& nodes) {
    if (!judging_) {
        return std::nullopt;
    }
    for (LiveFinding& finding : judging_->take_findings()) {
        tell(now, std::move(finding));
    }
    if (now >= next_look_) {
        next_look_ = now + follow_interval;
        look_at_nodes(now, nodes());
    }
    if (!end_at_ || now < *end_at_) {
        return std::nullopt;
    }
    end_at_ = Time::max();  // Once is enough.
    return ViolationFound{};
}

void RunFollower::look_at_nodes(Time now, Nodes nodes) {
    exits_seen_.resize(nodes.exits.size(), now);
    std::vector<NodeExited> certain;
    for (std::size_t i = 0; i < nodes.exits.size(); ++i) {
        // Whoever stopped it may be about to stop the run, too.
        const bool may_be_stopped = checker::ended_on_request(nodes.exits[i].how) &&
                                    now - exits_seen_[i] <= 2 * stop_takes_at_most;
        if (!may_be_stopped && !nodes.exits[i].stopped) {
            certain.push_back(std::move(nodes.exits[i]));
        }
    }
    for (checker::Check& check :
         node_violations(plan_, std::move(certain), std::move(nodes.wiring_checks))) {
        tell(now, {now, std::move(check)});
    }
    for (checker::Check& check : nodes.rule_checks) {
        if (check.verdict == checker::Verdict::invalid) {
            tell(now, {now, std::move(check)});
        }
    }
}

void RunFollower::tell(Time now, LiveFinding finding) {
    const std::string& name = finding.check.name;
    if (std::ranges::count(plan_.ignored_checks, name) > 0 ||
        std::ranges::any_of(found_, [&](const auto& told) { return told.check.name == name; })) {
        return;
    }
    if (options_.on_finding) {
        options_.on_finding(finding);
    }
    const bool ends =
        options_.until_violation && (options_.until_check.empty() || options_.until_check == name);
    if (ends && !end_at_) {
        end_at_ = now + after_violation;
    }
    found_.push_back(std::move(finding));
}

void RunFollower::end(RunRecord& record) {
    if (!judging_) {
        return;
    }
    record.live_findings = std::exchange(found_, {});
    if (const std::string problem = judging_->problem(); !problem.empty()) {
        record.remarks.push_back("the run was checked only after it had ended: " + problem);
    }
    judging_.reset();  // Its memory is needed to judge the whole run.
}

}  // namespace squall::harness::process
