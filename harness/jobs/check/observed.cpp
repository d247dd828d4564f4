#include "harness/jobs/check/observed.hpp"

#include <algorithm>
#include <string>

#include <fmt/format.h>

#include "harness/jobs/check/collections.hpp"
#include "history/formats/import.hpp"
#include "history/input_file.hpp"
#include "history/number_text.hpp"
#include "history/text_input.hpp"

namespace squall::harness::check {

namespace {

bool is_used_by(std::string_view workload, std::string_view function, bool has_result) {
    if (workload == "bank") {
        return function == "txn" || function == "transfer" || (function == "read" && has_result);
    }
    if (workload == "key-value") {
        return true;
    }
    if (workload == "watch") {
        return function != "read";
    }
    if (workload.ends_with("lock")) {
        return function == "acquire" || function == "release";
    }
    return function == (workload == "election" ? "leader" : "generate");
}

}  // namespace

void warn_of_unused_operations(const history::formats::Imported& imported, CheckedFile& checked) {
    const history::CompactHistory& history = imported.history;
    // A bank with transactions is checked by their results alone.
    const bool has_transactions = history.functions.find("txn").has_value();
    const auto is_unused = [&](const history::CompactOperation& operation) {
        // The final reads of a run may only test that the system responds.
        return operation.outcome == history::Outcome::ok && !operation.final_read &&
               !is_used_by(checked.model,
                           history.functions.at(operation.function),
                           operation.result != history::null_value && !has_transactions);
    };
    const auto first = std::ranges::find_if(history.operations, is_unused);
    if (first == history.operations.end()) {
        return;
    }
    const auto count =
        static_cast<std::uint64_t>(std::ranges::count_if(history.operations, is_unused));
    checked.warnings.push_back(
        fmt::format("{}: the model {} does not check {}, such as {} (#{})",
                    imported.name,
                    checked.model,
                    history::counted(count, "successful operation"),
                    history::printable(history.functions.at(first->function)),
                    first->invoked));
}

void require_observations(const history::formats::Imported& imported,
                          checker::ObjectShape shape,
                          checker::Check& check,
                          CheckedFile& checked) {
    using checker::ObjectShape;
    if (check.verdict != checker::Verdict::valid) {
        return;
    }
    const history::CompactHistory& history = imported.history;
    std::size_t successes = 0;
    std::size_t results = 0;
    for (const history::CompactOperation& operation : history.operations) {
        if (operation.outcome == history::Outcome::ok) {
            const bool read = history::formats::is_read(history.functions.at(operation.function));
            ++successes;
            results += (read && !operation.any_result) || operation.pair ? 1 : 0;
        }
    }
    const bool overwrites = shape == ObjectShape::cell || shape == ObjectShape::text;
    const bool collects = !overwrites && shape != ObjectShape::other;
    std::string missing;
    if (history.operations.empty()) {
        missing = "the file contains no operation";
        if (const auto skipped = imported.nemesis_events + imported.skipped_events; skipped > 0) {
            missing += fmt::format(" of a client; {} other events were skipped", skipped);
        }
    } else if (successes == 0) {
        missing = fmt::format(
            "no operation succeeded ({} failed or have an unknown outcome), so nothing was checked",
            history.operations.size());
    } else if (results == 0 && shape != ObjectShape::other) {
        missing = "no read succeeded, so nothing was checked";
    }
    if (!missing.empty() &&
        (collects || (history.operations.empty() && imported.skipped_events > 0))) {
        check.verdict = checker::Verdict::unknown;
        check.reason = missing;
    } else if (!missing.empty()) {
        checked.warnings.push_back(imported.name + ": " + missing);
    } else if (const std::size_t unverified = collects ? unverified_elements(history) : 0;
               unverified > 0) {
        checked.warnings.push_back(fmt::format(
            "{}: {} acknowledged write{} not verified, because no read or drain followed",
            imported.name,
            unverified,
            unverified == 1 ? " was" : "s were"));
    }
}

void require_observations(const history::TransactionHistory& history,
                          checker::transactions::TransactionsResult& judged,
                          CheckedFile& checked) {
    if (judged.verdict != checker::Verdict::valid) {
        return;
    }
    bool committed = false;
    for (history::TransactionId id = 0; id < history.size(); ++id) {
        if (history.outcomes[id] != history::Outcome::ok) {
            continue;
        }
        committed = true;
        if (std::ranges::count(history.steps_of(id),
                               history::StepKind::read,
                               &history::TransactionStep::kind) > 0) {
            return;
        }
    }
    if (committed) {
        checked.warnings.push_back(
            history::name_of_input(checked.file) +
            ": no committed transaction read anything, so no write was verified");
        return;
    }
    judged = {};
    judged.verdict = checker::Verdict::unknown;
    judged.reason = fmt::format(
        "no transaction committed ({} failed or have an unknown outcome), so nothing was checked",
        history.size());
}

}  // namespace squall::harness::check
