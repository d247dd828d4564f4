#include "harness/jobs/check/check_page.hpp"

#include <algorithm>
#include <chrono>
#include <optional>
#include <vector>

#include <fmt/format.h>

#include "harness/jobs/experiment/called_as.hpp"
#include "harness/jobs/experiment/run_directory.hpp"
#include "harness/jobs/experiment/version.hpp"
#include "harness/verdict/report/html.hpp"
#include "history/formats/export.hpp"

namespace squall::harness::check {
namespace {

using history::Event;
using history::Operation;
using history::OperationId;
using history::Outcome;

constexpr std::size_t operations_max = 2000;

/// The operation whose invocation the check names first.
std::optional<OperationId> first_evidence(const history::CompactHistory& history,
                                          const checker::Check& check) {
    for (const std::uint64_t event : check.evidence) {
        const auto found = std::ranges::lower_bound(
            history.operations, event, {}, &history::CompactOperation::invoked);
        if (found != history.operations.end() && found->invoked == event) {
            return static_cast<OperationId>(found - history.operations.begin());
        }
    }
    return std::nullopt;
}

/// What is drawn, in order of invocation. Of a key with many operations it is a part.
std::vector<OperationId> shown(const history::CompactHistory& history,
                               const checker::Check& check) {
    const std::optional<OperationId> first = first_evidence(history, check);
    std::vector<OperationId> same_key;
    std::size_t place = 0;
    const bool several_keys = check.detector == "key-value" || check.detector == "etcd";
    for (OperationId id = 0; id < history.operations.size(); ++id) {
        if (!first || several_keys ||
            history.operations[id].key == history.operations[*first].key) {
            place = first && id <= *first ? same_key.size() : place;
            same_key.push_back(id);
        }
    }
    const std::size_t begin = place - std::min(place, operations_max / 2);
    const std::size_t end = std::min(same_key.size(), begin + operations_max);
    return {same_key.begin() + static_cast<std::ptrdiff_t>(begin),
            same_key.begin() + static_cast<std::ptrdiff_t>(end)};
}

std::vector<Event> events_of(const history::CompactHistory& history,
                             const std::vector<OperationId>& operations) {
    std::vector<Event> events;
    for (const OperationId id : operations) {
        const Operation operation = history.expand(id);
        events.push_back(history::formats::invocation_of(operation));
        events.back().index = operation.invoked;
        if (operation.completed != history::never) {
            Event completion = events.back();
            completion.index = operation.completed;
            completion.type = history::formats::type_of(operation.outcome);
            completion.value = operation.result;
            completion.applied = operation.applied;
            completion.position = operation.position;
            events.push_back(std::move(completion));
        }
    }
    std::ranges::sort(events, {}, &Event::index);
    for (Event& event : events) {
        event.time = std::chrono::milliseconds(event.index - events.front().index);
    }
    return events;
}

RunVerdict verdict_of(checker::Verdict verdict) {
    switch (verdict) {
        case checker::Verdict::valid:
            return RunVerdict::valid;
        case checker::Verdict::invalid:
            return RunVerdict::invalid;
        case checker::Verdict::unknown:
            break;
    }
    return RunVerdict::unknown;
}

}  // namespace

void write_check_page(const CheckFileOptions& options,
                      const CheckedFile& checked,
                      const history::CompactHistory& history,
                      const checker::Check& check) {
    const std::vector<OperationId> operations = shown(history, check);
    const std::vector<Event> events = events_of(history, operations);
    Results results;
    results.version = experiment::version();
    results.command = "check";
    results.arguments = options.arguments;
    results.squall = experiment::called_as();
    results.plan.program = {checked.file};
    results.plan.workload = checked.model;
    results.plan.ignored_checks = checked.ignored;
    results.verdict = verdict_of(check.verdict);
    if (check.verdict != checker::Verdict::valid) {
        results.reasons.push_back(check.name + ": " + check.reason);
    }
    results.checks = {check};
    results.remarks = checked.warnings;
    if (!checked.interpretation.empty()) {
        results.remarks.push_back("read as: " + checked.interpretation);
    }
    if (history.initial) {
        results.remarks.push_back("the initial value is " + checked.initial);
    }
    for (const history::CompactOperation& operation : history.operations) {
        ++(operation.outcome == Outcome::ok     ? results.operations.ok
           : operation.outcome == Outcome::fail ? results.operations.fail
                                                : results.operations.info);
    }
    report::Material material;
    material.events = events;
    material.no_traces = fmt::format(
        "this page shows {} of the history's {} operations; the history has no times, so one "
        "second on the axis stands for a thousand events",
        operations.size(),
        history.operations.size());
    material.whole = operations.size() < operations_max && !history.initial;
    experiment::write_file(options.page, report::html(results, material));
}

}  // namespace squall::harness::check
