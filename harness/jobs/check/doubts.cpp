#include "harness/jobs/check/doubts.hpp"

#include <fmt/format.h>

#include "harness/jobs/check/initial_value.hpp"
#include "history/formats/beginning.hpp"

namespace squall::harness::check {
namespace {

namespace formats = history::formats;

/// Another beginning would explain what the first operations found.
std::string hint_of_beginning(const formats::Imported& imported, const checker::Model& model) {
    const checker::ObjectShape shape = model.traits().shape;
    if (shape != checker::ObjectShape::cell && shape != checker::ObjectShape::text) {
        return "";
    }
    const history::CompactHistory& history = imported.history;
    const history::Value initial = history.initial.value_or(model.initial());
    for (const history::ValueId found : formats::found_before_written(history)) {
        const history::Value value = history.values.value(found);
        if (value != initial) {
            return hint_of_initial(value);
        }
    }
    return "";
}

}  // namespace

void add_doubts(const formats::Imported& imported,
                const checker::Model& model,
                const CheckFileOptions& options,
                checker::Check& check) {
    if (check.verdict != checker::Verdict::invalid) {
        if (imported.open_line != 0) {
            check.details.push_back(fmt::format(
                "line {} has no newline and was assumed to be complete", imported.open_line));
        }
        return;
    }
    if (imported.open_line != 0 && !check.evidence.empty() &&
        check.evidence.back() + 1 == imported.events) {
        check.details.push_back(
            fmt::format("this verdict depends only on line {}, the last one; it has no newline and "
                        "may be incomplete",
                        imported.open_line));
    }
    if (options.model.empty() && model.traits().shape == checker::ObjectShape::queue) {
        check.details.insert(check.details.begin(),
                             "if the queue may deliver in any order, add --model unordered-queue");
    }
    // Squall's own runs know what their objects begin with.
    if (options.read.initial || imported.format == formats::Format::jsonl) {
        return;
    }
    if (std::string hint = hint_of_beginning(imported, model); !hint.empty()) {
        check.details.insert(check.details.begin(), std::move(hint));
    }
}

void withhold_if_in_doubt(const CheckedFile& checked, checker::Check& check) {
    for (const formats::Doubt& doubt : checked.doubts) {
        if ((doubt.if_valid || check.verdict == checker::Verdict::invalid) &&
            (doubt.if_invalid || check.verdict == checker::Verdict::valid)) {
            check = {.name = check.name,
                     .detector = check.detector,
                     .verdict = checker::Verdict::unknown,
                     .reason = doubt.problem,
                     .details = {doubt.remedy}};
            return;
        }
    }
}

}  // namespace squall::harness::check
