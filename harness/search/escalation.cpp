#include "harness/search/escalation.hpp"

#include <algorithm>
#include <variant>

#include "checker/catalogue.hpp"
#include "history/assert.hpp"

namespace squall::harness::search {
namespace {

/// Returns the times of the last protocol events of the node that wrote the last record.
std::vector<Time> last_steps(const Plan& plan,
                             Time origin,
                             std::span<const checker::TraceRecord> traces) {
    constexpr std::size_t steps_max = 3;
    std::vector<Time> steps;
    for (const Moment& moment : moments_of(plan, origin, traces)) {
        if (moment.node == traces.back().node &&
            moment.at + origin < Time(traces.back().raw_time_ns) &&
            (steps.empty() || steps.back() != moment.at)) {
            steps.push_back(moment.at);
        }
    }
    steps.erase(steps.begin(), steps.end() - std::ptrdiff_t(std::min(steps.size(), steps_max)));
    return steps;
}

}  // namespace

std::string harm_in(const Results& results) {
    for (const char* name : {"applied-hash", "linearizable"}) {
        const checker::Check* check = results.find_check(name);
        if (check != nullptr && check->verdict == checker::Verdict::invalid && !check->ignored) {
            return name;
        }
    }
    return {};
}

std::optional<Precursor> find_precursor(const Results& results,
                                        Time origin,
                                        std::span<const checker::TraceRecord> traces) {
    Precursor found{.moment = {.at = Time::max()}, .first = {}, .checks = {}, .standings = {}};
    for (const checker::Check& check : results.checks) {
        const checker::CheckEntry* entry =
            check.verdict == checker::Verdict::invalid ? checker::find_check(check.name) : nullptr;
        if (entry == nullptr || !entry->severity || *entry->severity >= checker::Severity::crash ||
            check.traced.empty()) {
            continue;
        }
        found.checks.insert(check.name);
        const auto record =
            std::ranges::find(traces, check.traced.front(), &checker::TraceEventId::of);
        if (record != traces.end() && Time(record->raw_time_ns) - origin < found.moment.at) {
            found.moment = {.at = Time(record->raw_time_ns) - origin, .node = record->node};
            found.first = check.name;
            found.forgot = std::holds_alternative<checker::TraceInit>(record->body);
            found.standings = standings_after(results.plan, {traces.begin(), std::next(record)});
            found.steps = last_steps(results.plan, origin, {traces.begin(), std::next(record)});
        }
    }
    found.harmful = !harm_in(results).empty();
    return found.first.empty() ? std::nullopt : std::optional(std::move(found));
}

void Escalations::add(const std::shared_ptr<const Plan>& plan, const Precursor& precursor) {
    SQUALL_ASSERT(plan != nullptr && precursor.checks.contains(precursor.first));
    // Each escalation adds faults, and a plan with too many has no leader left to do harm.
    constexpr std::size_t faults_max = 80;
    constexpr std::size_t entries_max = 1000;
    if (precursor.harmful) {
        proven_.insert(precursor.first);
    } else if (plan->faults.size() <= faults_max && entries_.size() < entries_max) {
        Entry& entry = entries_[{precursor.checks, precursor.standings}];
        entry.start = {plan, precursor};
    }
}

std::optional<Escalations::Start> Escalations::choose() {
    constexpr std::uint64_t tries_max = 200;
    constexpr std::uint64_t check_tries_max = 3000;
    Entry* least = nullptr;
    for (auto& [situation, entry] : entries_) {
        const std::string& first = entry.start.precursor.first;
        if (!proven_.contains(first) && tries_by_check_[first] < check_tries_max &&
            entry.tries < (least == nullptr ? tries_max : least->tries)) {
            least = &entry;
        }
    }
    if (least == nullptr) {
        return std::nullopt;
    }
    ++least->tries;
    ++tries_by_check_[least->start.precursor.first];
    return least->start;
}

}  // namespace squall::harness::search
