#include "harness/verdict/judge/basis.hpp"

#include <algorithm>
#include <array>
#include <chrono>
#include <unordered_map>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "checker/rules/rules.hpp"
#include "harness/run/serving.hpp"
#include "harness/verdict/judge/results.hpp"
#include "history/fault_rows.hpp"
#include "nemesis/fault_class.hpp"

namespace squall::harness {
namespace {

constexpr std::array<std::pair<ReplicaMethod, std::string_view>, 6> replica_methods{{
    {ReplicaMethod::none, "none"},
    {ReplicaMethod::local_reads, "local-reads"},
    {ReplicaMethod::digests, "digests"},
    {ReplicaMethod::leaders, "leaders"},
    {ReplicaMethod::pauses, "pauses"},
    {ReplicaMethod::traces, "traces"},
}};

/// Returns the shortest window in which the plan asks for several writes. The measured rate would
/// fall in an outage, and so widen the windows that are to show it.
Duration serving_window(const RunRecord& record) {
    constexpr double writes_min = 5;
    const Plan& plan = record.plan;
    double invoked = 0;
    double writes = 0;
    for (const history::Event& event : record.events) {
        if (event.type == history::EventType::invoke && !event.final_read) {
            ++invoked;
            // A compare-and-set often changes nothing.
            writes +=
                (is_write(event) && event.function != "cas") || plan.workload == "election" ? 1 : 0;
        }
    }
    const bool paced = plan.rate > 0 && !plan.operations && invoked > 0;
    const double rate =
        (paced ? plan.rate * writes / invoked : writes / history::to_seconds(plan.time_limit)) +
        (record.audit_events.empty() ? 0 : plan.write_once_rate);
    for (const int ms : {100, 200, 500, 1000, 2000}) {
        if (rate * ms >= writes_min * 1000) {
            return std::chrono::milliseconds(ms);
        }
    }
    return std::chrono::seconds(5);
}

/// A union of intervals, which must be added in the order of their beginnings.
class Periods {
  public:
    void add(Time begin, Time end) {
        begin = std::max(begin, begin_by_end_.empty() ? begin : begin_by_end_.rbegin()->first);
        if (begin < end) {
            begin_by_end_[end] = begin;
            total_ += end - begin;
        }
    }

    [[nodiscard]] bool contains(Time time) const {
        const auto next = begin_by_end_.upper_bound(time);
        return next != begin_by_end_.end() && next->second <= time;
    }

    [[nodiscard]] Duration total() const { return total_; }

  private:
    std::map<Time, Time> begin_by_end_;
    Duration total_{};
};

}  // namespace

std::string_view name_of(ReplicaMethod method) {
    return std::ranges::find(replica_methods, method, &decltype(replica_methods)::value_type::first)
        ->second;
}

std::optional<ReplicaMethod> find_replica_method(std::string_view name) {
    const auto* found =
        std::ranges::find(replica_methods, name, &decltype(replica_methods)::value_type::second);
    return found == replica_methods.end() ? std::nullopt : std::optional(found->first);
}

ServingTime serving_time(const RunRecord& record, Duration window) {
    const Time last = record.events.empty() ? Time{} : record.events.back().time;
    const Time end = std::min({record.plan.time_limit, record.realised.time_limit, last});
    std::vector<bool> served(static_cast<std::size_t>((end + window - Duration(1)) / window));
    for (const auto* events : {&record.events, &record.audit_events}) {
        for (const history::Event& event : *events) {
            if (event.time >= end) {
                break;
            }
            const auto place = static_cast<std::size_t>(event.time / window);
            served[place] = served[place] || shows_service(record.plan, event);
        }
    }
    return {served.size(), static_cast<std::uint64_t>(std::ranges::count(served, true))};
}

Exposure exposure_of(const RunRecord& record, const std::vector<Time>& verified_at) {
    Exposure exposure;
    exposure.window = serving_window(record);
    const ServingTime serving = serving_time(record, exposure.window);
    exposure.windows = serving.seconds;
    exposure.windows_with_writes = serving.with_writes;

    const Time end = std::min(record.realised.time_limit,
                              record.events.empty() ? Time{} : record.events.back().time);
    Periods any;
    std::map<std::string, Periods> classes;
    for (const history::FaultRow& fault : history::fault_rows(record.events)) {
        if (!fault.skipped && fault.begin < end) {
            const Time until = std::min(fault.end.value_or(end), end);
            any.add(fault.begin, until);
            classes[fault.name].add(fault.begin, until);
            exposure.by_class[fault.name] = classes[fault.name].total();
        }
    }
    exposure.under_faults = any.total();
    for (const auto* events : {&record.events, &record.audit_events}) {
        for (const history::Event& event : *events) {
            exposure.writes += is_successful_write(event) && any.contains(event.time) ? 1U : 0U;
        }
    }
    for (const Time time : verified_at) {
        exposure.writes_verified += any.contains(time) ? 1U : 0U;
    }
    return exposure;
}

Timeouts timeouts_of(const RunRecord& record) {
    using history::EventType;
    Timeouts timeouts;
    std::unordered_map<ClientId, Time> invoked;
    for (const auto* events : {&record.events, &record.audit_events}) {
        for (const history::Event& event : *events) {
            if (event.type == EventType::invoke) {
                invoked[event.client] = event.time;
            } else if (event.type != EventType::fault && event.type != EventType::note &&
                       event.time - invoked[event.client] >= record.plan.operation_timeout) {
                ++(event.type != EventType::ok && (event.node == 0 || event.error == "timeout")
                       ? timeouts.unanswered
                       : timeouts.late);
            }
        }
    }
    return timeouts;
}

bool served_too_little(const Plan& plan, const ServingTime& serving) {
    constexpr std::uint64_t share_min = 5;  // A fifth.
    // At lower rates, a second may pass without any attempt.
    constexpr double rate_min = 4;
    const bool attempted = plan.rate == 0 || plan.rate >= rate_min;
    return plan.faults_wait && attempted && serving.with_writes * share_min < serving.seconds;
}

std::string rules_summary(std::span<const checker::RuleStatus> rules) {
    constexpr std::size_t gaps_max = 3;
    std::vector<std::string_view> checks;
    std::map<std::string_view, std::size_t> gaps;
    std::size_t checked = 0;
    for (const checker::RuleStatus& status : rules) {
        if (!status.missing.empty()) {
            ++gaps[status.missing];
            continue;
        }
        ++checked;
        const std::string_view check = checker::rules::check_of_rule(status.rule);
        if (!check.empty() && std::ranges::count(checks, check) == 0) {
            checks.push_back(check);
        }
    }
    if (gaps.empty()) {
        return fmt::format("all {} applicable rules for Raft's messages checked", checked);
    }
    std::string text =
        fmt::format("{} of {} rules for Raft's messages checked", checked, rules.size());
    if (!checks.empty()) {
        text += fmt::format(" ({})", fmt::join(checks, ", "));
    }
    for (std::size_t i = 0; i < gaps_max && !gaps.empty(); ++i) {
        const auto largest =
            std::ranges::max_element(gaps, {}, [](const auto& gap) { return gap.second; });
        text += fmt::format(
            "; {} need{} {}", largest->second, largest->second == 1 ? "s" : "", largest->first);
        gaps.erase(largest);
    }
    return gaps.empty() ? text : text + "; the rest need other evidence";
}

Basis basis_of(const RunRecord& record, const Results& results) {
    Basis basis;
    basis.serving = serving_time(record);
    basis.replica_method = record.replicas.method;
    basis.replicas = record.replicas.compared;
    basis.leader_changes = record.leader_changes;
    basis.rules = record.rules;
    if (basis.rules.empty() && results.command == "run" && !record.plan.has(Ability::own_raft)) {
        basis.rules = checker::rules::unchecked_rules("peer messages that Squall can decode");
    }
    if (record.recovery.failed_over || !record.recovery.irreplaceable.empty()) {
        basis.failed_over = record.recovery.failed_over;
    }
    const bool traced = std::ranges::any_of(results.checks, [](const checker::Check& check) {
        return check.name == "applied-hash" && check.verdict != checker::Verdict::unknown &&
               !check.idle;
    });
    if (basis.replica_method == ReplicaMethod::none && traced && record.plan.nodes > 1) {
        basis.replica_method = ReplicaMethod::traces;
    }
    for (const nemesis::FaultClass* each : nemesis::fault_classes()) {
        const auto found = results.faults.find(std::string(each->name()));
        const Abilities needs = each->needs().abilities;
        // Stored results of the simulator also list `corrupt`, which needs real processes.
        const bool applies = results.command == "sim"
                                 ? !needs.has(Ability::processes) || needs.has(Ability::disks) ||
                                       record.plan.has(Ability::emulation)
                                 : !needs.has(Ability::simulation) && !needs.has(Ability::stalls);
        const bool undeclared = needs.has(Ability::changeable_settings)
                                    ? record.plan.changeable_settings.empty()
                                    : (needs.has(Ability::stalls) || needs.has(Ability::actions) ||
                                       needs.has(Ability::restores)) &&
                                          !record.plan.host_survives(each->name());
        if (applies && !undeclared &&
            (found == results.faults.end() || found->second.injected == 0)) {
            basis.faults_left_out.emplace_back(each->name());
        }
    }
    return basis;
}

}  // namespace squall::harness
