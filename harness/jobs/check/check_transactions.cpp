#include "harness/jobs/check/check_transactions.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "checker/model.hpp"
#include "checker/transactions/check.hpp"
#include "checker/transactions/repeated_values.hpp"
#include "checker/transactions/summary.hpp"
#include "harness/jobs/check/initial_value.hpp"
#include "harness/jobs/check/observed.hpp"
#include "harness/jobs/check/transactions_page.hpp"
#include "harness/jobs/experiment/run_directory.hpp"
#include "history/formats/import.hpp"
#include "history/input_file.hpp"
#include "history/value.hpp"

namespace squall::harness::check {
namespace {

namespace formats = history::formats;
namespace transactions = checker::transactions;
using Json = nlohmann::ordered_json;
using formats::Format;
using transactions::Finding;
using transactions::TransactionsResult;

std::vector<std::string_view> names_of(const std::vector<transactions::Consistency>& models) {
    std::vector<std::string_view> names;
    names.reserve(models.size());
    for (const transactions::Consistency model : models) {
        names.push_back(transactions::name_of(model));
    }
    return names;
}

Json to_json(const Finding& finding, bool excluded) {
    Json told = Json::array();
    for (const transactions::ToldTransaction& each : finding.transactions) {
        told.push_back({{"name", each.name},
                        {"index", each.event},
                        {"client", each.client},
                        {"steps", each.steps},
                        {"witness", each.witness}});
    }
    Json cycle = Json::array();
    for (const transactions::ToldDependency& each : finding.dependencies) {
        cycle.push_back({{"from", finding.transactions[each.from].name},
                         {"to", finding.transactions[each.to].name},
                         {"kind", each.kind}});
    }
    return {{"anomaly", finding.name},
            {"meaning", finding.meaning},
            {"excluded", excluded},
            {"excludes", names_of(finding.excludes)},
            {"count", finding.count},
            {"transactions", told},
            {"cycle", cycle},
            {"why", finding.sentences}};
}

std::string json_text(const TransactionsResult& judged, std::string_view model) {
    Json findings = Json::array();
    for (std::size_t i = 0; i < judged.findings.size(); ++i) {
        findings.push_back(to_json(judged.findings[i], i < judged.excluded));
    }
    const Json json = {{"consistency_model", model},
                       {"findings", findings},
                       {"violated", names_of(judged.violated)},
                       {"may_hold", names_of(judged.may_hold)}};
    return json.dump(-1, ' ', false, Json::error_handler_t::replace);
}

/// Registers: whether the clients alone show it, or only together with what the system reports.
void add_doubt_of_positions(const history::TransactionHistory& history,
                            transactions::TransactionsOptions options,
                            CheckedFile& checked) {
    if (checked.verdict != checker::Verdict::invalid || history.positions.empty() ||
        history.kind != history::TransactionKind::rw_register) {
        return;
    }
    options.positions = false;
    if (transactions::check_transactions(history, options).verdict != checker::Verdict::invalid) {
        checked.details.emplace_back(
            "this follows only from the log positions that the system reports; without them, "
            "nothing contradicts the model");
    }
}

/// Where no transaction wrote what a register held, it may have begun with that.
void add_doubt_of_initial(const history::TransactionHistory& history,
                          const CheckFileOptions& options,
                          CheckedFile& checked) {
    if (checked.verdict != checker::Verdict::invalid || options.read.initial ||
        history.kind != history::TransactionKind::rw_register || history.initial != "nil" ||
        checked.format == to_string(Format::jsonl)) {
        return;
    }
    const auto unwritten =
        std::ranges::find_if(history.steps, [&](const history::TransactionStep& step) {
            return step.what != history::nothing &&
                   history.elements[step.what].writer == history::nothing;
        });
    if (unwritten != history.steps.end()) {
        checked.details.push_back(hint_of_initial(history.value_of(unwritten->what)));
    }
}

transactions::TransactionsOptions judging_of(const CheckFileOptions& options) {
    return {.model = options.consistency.value_or(transactions::Consistency::strict_serializable),
            .budget = options.check.budget};
}

TransactionsResult judge(const history::TransactionHistory& history,
                         const CheckFileOptions& options) {
    return options.sessions
               ? transactions::check_sessions(history, *options.sessions, options.check.budget)
               : transactions::check_transactions(history, judging_of(options));
}

void begin(const history::TransactionHistory& history,
           const std::function<void(const CheckedFile&)>& tell,
           CheckedFile& checked) {
    checked.operations = history.size();
    checked.keys = history.keys.size();
    checked.initial =
        history.kind == history::TransactionKind::list_append ? "[]" : history.initial;
    tell(checked);
}

void report(const history::TransactionHistory& history,
            const CheckFileOptions& options,
            const TransactionsResult& judged,
            std::chrono::steady_clock::time_point began,
            CheckedFile& checked) {
    const transactions::TransactionsOptions judging = judging_of(options);
    checked.consistency = options.sessions ? transactions::name_of(*options.sessions)
                                           : transactions::name_of(judging.model);
    if (checked.initial == "nil" && history.initial != "nil") {
        checked.initial = history.initial;
        checked.warnings.push_back(warning_of_zero(history::name_of_input(checked.file)));
    }
    checked.engine = "transactions";
    checked.check = "transactions";
    checked.verdict = judged.verdict;
    transactions::Summary summary = transactions::summary_of(judged, checked.consistency);
    checked.reason = std::move(summary.reason);
    checked.details = std::move(summary.details);
    if (!options.sessions) {
        add_doubt_of_positions(history, judging, checked);
    }
    add_doubt_of_initial(history, options, checked);
    // A run has another name for this check of registers.
    const bool as_in_a_run =
        checked.model == "register" && std::ranges::count(checked.ignored, "consistency") > 0;
    checker::Check check{.name = as_in_a_run ? "consistency" : checked.check,
                         .verdict = checked.verdict,
                         .reason = checked.reason,
                         .details = checked.details};
    checked.ignore({&check, 1});
    checked.verdict = check.verdict;
    checked.details = std::move(check.details);
    checked.transactions = json_text(judged, checked.consistency);
    const std::chrono::duration<double, std::milli> took = std::chrono::steady_clock::now() - began;
    checked.check_ms = took.count();
    if (!options.page.empty()) {
        experiment::write_file(options.page, transactions_page(checked, judged));
    }
}

/// What is wrong with flags that would change nothing; or empty.
std::string ignored_flag(const CheckFileOptions& options) {
    return options.check.engine == checker::EngineChoice::automatic
               ? ""
               : "--engine: engines check linearizability, not transactions or "
                 "--consistency-model; leave --engine out";
}

bool reads_nil(const history::CompactHistory& history) {
    return std::ranges::any_of(history.operations, [&](const history::CompactOperation& operation) {
        return history.functions.at(operation.function) == "read" &&
               operation.outcome == history::Outcome::ok && !operation.any_result &&
               operation.result == history::null_value;
    });
}

bool reads_nil(const history::TransactionHistory& history) {
    const auto is_nil = [](const history::TransactionStep& step) {
        return step.what == history::nothing;
    };
    for (history::TransactionId id = 0; id < history.size(); ++id) {
        if (history.outcomes[id] == history::Outcome::ok &&
            std::ranges::any_of(history.steps_of(id), is_nil)) {
            return true;
        }
    }
    return false;
}

void warn(std::string_view text, CheckedFile& checked) {
    checked.warnings.push_back(fmt::format("{}: {}", history::name_of_input(checked.file), text));
}

/// Transactions have one representation for nil and for the initial value.
void warn_of_nil(const auto& history,
                 const std::optional<history::Value>& initial,
                 CheckedFile& checked) {
    if (initial && !initial->is_null() && reads_nil(history)) {
        warn("reads of nil count as reads of the initial value", checked);
    }
}

/// Judges registers as if they had begun with 0, and not with nil. `history` and `judged` change if
/// that gives a better verdict.
void begin_with_zero(history::TransactionHistory from_zero,
                     const CheckFileOptions& options,
                     history::TransactionHistory& history,
                     TransactionsResult& judged) {
    TransactionsResult other = judge(from_zero, options);
    if (other.verdict == checker::worst(other.verdict, judged.verdict)) {
        return;
    }
    if (other.verdict == checker::Verdict::unknown) {
        other.reason +=
            "; registers may have begun with 0, and if they began with nil, add --init nil";
    }
    history = std::move(from_zero);
    judged = std::move(other);
}

/// As a transaction, a cas of unknown outcome loses its condition, so that it could explain a read
/// of a repeated value wrongly. A valid verdict stands if it does not depend on that.
void doubt_open_cas(history::CompactHistory registers,
                    const CheckFileOptions& options,
                    TransactionsResult& judged) {
    const auto is_open_cas = [&](const history::CompactOperation& operation) {
        return operation.outcome == history::Outcome::info &&
               history::is_cas(registers.functions.at(operation.function));
    };
    if (judged.verdict != checker::Verdict::valid ||
        std::ranges::none_of(registers.operations, is_open_cas) ||
        checker::check_linearizable(registers, *checker::find_model("cas-register"), options.check)
                .verdict == checker::Verdict::valid) {
        return;
    }
    // A read without a result has no effect.
    const auto read = static_cast<history::FunctionId>(registers.functions.intern("read"));
    for (history::CompactOperation& operation : registers.operations) {
        operation.function = is_open_cas(operation) ? read : operation.function;
    }
    if (judge(formats::registers_as_transactions(registers), options).verdict !=
        checker::Verdict::valid) {
        judged = {
            .verdict = checker::Verdict::unknown,
            .reason =
                "values repeat, and the order that was found needs a cas of unknown outcome, whose "
                "condition is not checked; omit --consistency-model to check linearizability"};
    }
}

/// Where the value is written as well, the checker treats it as a repeated value.
void begin_with(const history::Value& initial, history::TransactionHistory& history) {
    if (!history.begin_with(initial)) {
        history.initial = history::to_text(initial);
    }
}

/// Knossos' multi-register histories do not name their initial value. If no read returned nil, 0
/// explains all that nil explains.
TransactionsResult judge_from_nil_or_zero(history::TransactionHistory& history,
                                          const CheckFileOptions& options) {
    TransactionsResult judged = judge(history, options);
    if (judged.verdict != checker::Verdict::valid && !options.read.initial &&
        transactions::may_begin_with_zero(history)) {
        begin_with(0, history);
        judged = judge(history, options);
    }
    return judged;
}

}  // namespace

void check_transactions(history::TransactionHistory& history,
                        const CheckFileOptions& options,
                        const std::function<void(const CheckedFile&)>& tell,
                        CheckedFile& checked) {
    checked.model = to_string(history.kind);
    const auto refuse = [&](std::string_view problem) {
        checked.error = fmt::format("{}: {}", history::name_of_input(checked.file), problem);
    };
    if (!options.model.empty() && options.model != checked.model) {
        return refuse(
            fmt::format("--model: the file contains {} transactions, which --consistency-model "
                        "checks; leave --model out",
                        checked.model));
    }
    if (options.sessions) {
        return refuse(
            fmt::format("--consistency-model: {} is only for reads, writes and cas "
                        "on registers; the file contains transactions",
                        transactions::name_of(*options.sessions)));
    }
    if (const std::string ignored = ignored_flag(options); !ignored.empty()) {
        return refuse(ignored);
    }
    if (options.read.initial && history.kind == history::TransactionKind::list_append) {
        return refuse("--init: lists begin empty; leave --init out");
    }
    warn_of_nil(history, options.read.initial, checked);
    if (options.read.initial) {
        begin_with(*options.read.initial, history);
    }
    begin(history, tell, checked);
    const auto began = std::chrono::steady_clock::now();
    TransactionsResult judged = judge_from_nil_or_zero(history, options);
    require_observations(history, judged, checked);
    report(history, options, judged, began, checked);
}

void check_registers(formats::Imported& imported,
                     const CheckFileOptions& options,
                     const std::function<void(const CheckedFile&)>& tell,
                     CheckedFile& checked) {
    checked.model = "register";
    const auto refuse = [&](std::string_view problem) {
        checked.error = fmt::format("{}: {}", history::name_of_input(checked.file), problem);
    };
    if (!options.model.empty() && options.model != "register" && options.model != "cas-register") {
        return refuse(
            fmt::format("--model: --consistency-model checks read, write and cas on registers, not "
                        "the model {}; leave one of the two out",
                        options.model));
    }
    if (const std::string ignored = ignored_flag(options); !ignored.empty()) {
        return refuse(ignored);
    }
    try {
        history::TransactionHistory history = formats::registers_as_transactions(imported.history);
        warn_of_nil(imported.history, imported.history.initial, checked);
        if (std::ranges::any_of(imported.history.operations, [](const auto& operation) {
                return operation.pair && operation.any_result;
            })) {
            warn("--consistency-model ignores a failed cas that does not say what it found",
                 checked);
        }
        begin(history, tell, checked);
        const auto began = std::chrono::steady_clock::now();
        TransactionsResult judged = judge(history, options);
        if (judged.verdict != checker::Verdict::valid && may_begin_with_zero(imported) &&
            !reads_nil(imported.history)) {
            imported.history.initial = history::Value(0);
            begin_with_zero(
                formats::registers_as_transactions(imported.history), options, history, judged);
        }
        if (transactions::repeats_values(history)) {
            doubt_open_cas(imported.history, options, judged);
        }
        checker::Check observed{.verdict = judged.verdict, .reason = judged.reason};
        require_observations(imported, checker::ObjectShape::cell, observed, checked);
        judged.verdict = observed.verdict;
        judged.reason = observed.reason;
        report(history, options, judged, began, checked);
    } catch (const formats::BadInput& bad) {
        refuse(fmt::format("{}: {}", bad.field, bad.problem));
    }
}

}  // namespace squall::harness::check
