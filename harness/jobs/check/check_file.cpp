#include "harness/jobs/check/check_file.hpp"

#include <algorithm>
#include <chrono>
#include <filesystem>
#include <system_error>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "checker/bank.hpp"
#include "checker/claimed_order.hpp"
#include "checker/model.hpp"
#include "checker/models/versioned_register.hpp"
#include "harness/jobs/check/check_etcd.hpp"
#include "harness/jobs/check/check_page.hpp"
#include "harness/jobs/check/check_transactions.hpp"
#include "harness/jobs/check/check_workload.hpp"
#include "harness/jobs/check/collections.hpp"
#include "harness/jobs/check/doubts.hpp"
#include "harness/jobs/check/initial_value.hpp"
#include "harness/jobs/check/observed.hpp"
#include "harness/jobs/experiment/program_model.hpp"
#include "harness/jobs/experiment/read_files.hpp"
#include "harness/support/failure.hpp"
#include "harness/support/shell_word.hpp"
#include "harness/verdict/judge/ignored_checks.hpp"
#include "harness/verdict/judge/workload_checks.hpp"
#include "history/formats/import.hpp"
#include "history/text_input.hpp"
#include "history/visible_text.hpp"

namespace squall::harness::check {
namespace {

namespace fs = std::filesystem;
namespace formats = history::formats;
using Clock = std::chrono::steady_clock;

double milliseconds_since(Clock::time_point begin) {
    return std::chrono::duration<double, std::milli>(Clock::now() - begin).count();
}

std::string initial_of(const history::CompactHistory& history, const checker::Model& model) {
    return history::to_text(history.initial.value_or(model.initial()));
}

/// `convicted` is called when it is certain that the history is invalid.
checker::Check judge(formats::Imported& imported,
                     const checker::Model& model,
                     const checker::CheckOptions& options,
                     std::vector<std::string>& warnings,
                     const std::function<void()>& convicted) {
    history::CompactHistory& history = imported.history;
    const checker::ObjectShape shape = model.traits().shape;
    if (std::optional<checker::Check> listed =
            shape == checker::ObjectShape::set     ? duplicates_check(history)
            : shape == checker::ObjectShape::queue ? drain_order_check(history)
                                                   : std::nullopt) {
        return std::move(*listed);
    }
    checker::CheckOptions telling = options;
    telling.violation_found = [&] {
        if (!may_begin_with_zero(imported)) {
            convicted();
        }
    };
    checker::Check check = checker::linearizability_check(history, model, telling);
    if (check.verdict != checker::Verdict::invalid || !may_begin_with_zero(imported)) {
        return check;
    }
    history.initial = history::Value(0);
    telling.violation_found = convicted;
    checker::Check from_zero = checker::linearizability_check(history, model, telling);
    if (from_zero.verdict != checker::Verdict::invalid) {
        warnings.push_back(warning_of_zero(imported.name));
        return from_zero;
    }
    history.initial.reset();
    return check;
}

/// Checks the reported log positions, as a run does.
void add_claimed_order(const history::CompactHistory& history,
                       const checker::Model& model,
                       const checker::Budget& budget,
                       checker::Check& check,
                       CheckedFile& checked) {
    checked.ignore({&check, 1});
    if (check.verdict == checker::Verdict::invalid) {
        return;
    }
    std::optional<checker::Check> order = checker::claimed_order_check(history, model, budget);
    if (order) {
        checked.ignore({&*order, 1});
    }
    if (order && order->verdict == checker::Verdict::invalid) {
        check = std::move(*order);
    } else if (order) {
        check.details.insert(check.details.end(), order->details.begin(), order->details.end());
    }
}

/// The plan of the run that the history is part of; nothing when it is part of none.
std::optional<Plan> plan_of_run(const std::string& file, std::vector<std::string>& warnings) {
    const fs::path plan = fs::path(file).parent_path() / "plan.json";
    std::error_code ignored;
    if (fs::path(file).filename() != "history.jsonl" || !fs::exists(plan, ignored)) {
        return std::nullopt;
    }
    try {
        return experiment::read_plan(plan.string());
    } catch (const UsageError& error) {
        warnings.push_back(fmt::format(
            "the run's model and audit are ignored, because its plan cannot be read: {}",
            error.what()));
        return std::nullopt;
    }
}

/// A run's directory may come from anyone, so only a flag starts a program. `run` gets the chosen
/// one, because its audit depends on that.
void choose_model_program(const CheckFileOptions& options, const std::string& file, Plan& run) {
    if (!run.model_program.empty() && options.model_program.empty() && options.model.empty() &&
        !options.consistency && !options.sessions) {
        throw UsageError(fmt::format(
            "{}: plan.json names a model program; if you trust it, add --model-program{}",
            file,
            history::visible_line(
                as_shell_words(std::vector{as_shell_words(run.model_program).substr(1)}))));
    }
    run.model_program = options.model_program;
}

/// With what the run promised, where no flag says anything else.
CheckFileOptions completed(CheckFileOptions options, const std::optional<Plan>& run) {
    if (!options.model_program.empty()) {
        options.model = "program";
        options.read.verbatim = true;
        options.read.transactions = options.read.split_drains = false;
    }
    if (run && options.model.empty() && !options.consistency && !options.sessions) {
        static_cast<void>(choose_consistency(run->consistency_model, options));
    }
    if (run && options.model.empty()) {
        options.model = judge_of_workload(run->workload) ? run->workload : model_of(*run);
        // The flag then applies to the registers, whichever model the run had.
        if (options.consistency || options.sessions) {
            options.model.clear();
        }
        options.read.transactions = options.read.transactions && options.model.empty();
    }
    if (run) {
        for (const std::string& name : run->ignored_checks) {
            if (std::ranges::count(options.ignored, name) == 0) {
                options.ignored.push_back(name);
            }
        }
    }
    options.read.single_operations =
        options.read.verbatim || checker::find_model(options.model) != nullptr;
    return options;
}

void take_over(checker::Check check,
               const history::CompactHistory& history,
               const CheckFileOptions& options,
               CheckedFile& checked) {
    checked.ignore({&check, 1});
    withhold_if_in_doubt(checked, check);
    checked.verdict = check.verdict;
    if (!options.page.empty()) {
        write_check_page(options, checked, history, check);
    }
    checked.check = std::move(check.name);
    checked.engine = std::move(check.detector);
    checked.reason = std::move(check.reason);
    checked.details = std::move(check.details);
}

/// A run's directory also has the history of its audit.
void add_audit(const Plan& plan,
               const std::string& directory,
               const history::CompactHistory& history,
               const CheckFileOptions& options,
               CheckedFile& checked) {
    try {
        std::optional<checker::Check> audit = check_audit(plan, directory, checked);
        if (audit && audit->verdict > checked.verdict) {
            if (!options.page.empty()) {
                audit->evidence.clear();  // These events belong to the audit's history.
                write_check_page(options, checked, history, *audit);
            }
            checked.verdict = audit->verdict;
            checked.check = audit->name;
            checked.reason = audit->name + ": " + audit->reason;
            checked.details = std::move(audit->details);
        }
    } catch (const std::exception& error) {
        checked.error = error.what();
    }
}

std::string no_model(const formats::Imported& imported, const std::string& name) {
    std::vector<std::string> functions;
    for (std::uint32_t id = 0; id < imported.history.functions.size(); ++id) {
        functions.push_back(history::printable(imported.history.functions.at(id)));
    }
    return fmt::format(
        "{}: there is no model {}for its functions ({}); name one with --model (squall list shows "
        "all models)",
        imported.name,
        name.empty() ? "" : "\"" + history::printable(name) + "\" ",
        fmt::join(functions, ", "));
}

/// Checks a bank as Jepsen's tests record it.
void check_totals(const formats::Imported& imported,
                  const CheckFileOptions& options,
                  CheckedFile& checked) {
    const history::CompactHistory& history = imported.history;
    const auto read = history.functions.find("read");
    if (std::ranges::any_of(history.operations, [&](const history::CompactOperation& operation) {
            return operation.function == read && operation.result != history::null_value &&
                   history.values.kind(operation.result) != history::ValueTable::Kind::list;
        })) {
        checked.error = imported.name +
                        ": the model bank is for histories of transfer and read, in which a read "
                        "returns all balances; name another one with --model";
        return;
    }
    checker::BankRules rules{.negative_balances = options.negative_balances};
    if (const std::optional<history::Value>& total = options.read.initial) {
        if (total->as_int() == nullptr) {
            checked.error = imported.name + ": --init: for a bank, give the total, such as 100";
            return;
        }
        rules.total = *total->as_int();
        checked.initial = history::to_text(*total);
    }
    warn_of_unused_operations(imported, checked);
    take_over(checker::totals_check(history, rules), history, options, checked);
}

/// Jepsen's comments test calls the add of a set `write`.
void take_writes_for_adds(history::CompactHistory& history) {
    if (history.functions.find("add")) {
        return;
    }
    history::NameTable renamed;
    for (std::uint32_t id = 0; id < history.functions.size(); ++id) {
        const std::string& function = history.functions.at(id);
        renamed.intern(function == "write" ? "add" : function);
    }
    history.functions = std::move(renamed);
}

void check_by_model(formats::Imported& imported,
                    const checker::Model& model,
                    const CheckFileOptions& options,
                    const std::function<void(const CheckedFile&)>& progress,
                    CheckedFile& checked) {
    if (model.traits().shape == checker::ObjectShape::set) {
        take_writes_for_adds(imported.history);
    }
    checked.initial = initial_of(imported.history, model);
    if (model.name() == "versioned-register" &&
        !checker::is_versioned(imported.history.initial.value_or(model.initial()))) {
        checked.error = imported.name + ": --init: give [version value], such as '[0 nil]'";
        return;
    }
    progress(checked);
    checker::Check check = judge(imported, model, options.check, checked.warnings, [&] {
        CheckedFile convicted = checked;
        convicted.verdict = checker::Verdict::invalid;
        if (std::ranges::count(checked.ignored, "linearizable") == 0 && checked.doubts.empty()) {
            progress(convicted);
        }
    });
    checked.initial = initial_of(imported.history, model);
    // Reads share log positions, and a program need not say which operations are reads.
    if (options.model_program.empty()) {
        add_claimed_order(imported.history, model, options.check.budget, check, checked);
    }
    require_observations(imported, model.traits().shape, check, checked);
    add_doubts(imported, model, options, check);
    take_over(std::move(check), imported.history, options, checked);
}

/// Selects the checks of a history that is not judged by the dependencies of transactions.
void check_operations(formats::Imported& imported,
                      const CheckFileOptions& options,
                      const std::function<void(const CheckedFile&)>& progress,
                      CheckedFile& checked) {
    std::unique_ptr<checker::Model> program;
    if (!options.model_program.empty()) {
        program =
            experiment::start_program_model(options.model_program,
                                            options.check.budget.bytes,
                                            imported.history,
                                            {imported.name,
                                             imported.format == formats::Format::porcupine_json,
                                             imported.renumbered_clients});
        imported.model = program->name();
    }
    checked.operations = imported.history.operations.size();
    checked.keys = imported.history.keys.size();
    checked.model = options.model.empty() ? imported.model : options.model;
    if (const checker::Model* model =
            program ? program.get() : checker::find_model(checked.model)) {
        return check_by_model(imported, *model, options, progress, checked);
    }
    progress(checked);
    if (checked.model == "bank" && !imported.history.functions.find("txn")) {
        return check_totals(imported, options, checked);
    }
    const std::optional<WorkloadJudge> workload = judge_of_workload(checked.model);
    if (!workload) {
        checked.error = no_model(imported, checked.model);
        return;
    }
    if (options.read.initial) {
        checked.error = fmt::format("{}: --init: does not apply to the workload {}; leave it out",
                                    imported.name,
                                    checked.model);
        return;
    }
    if (options.model.empty() && checked.model == "fenced-lock") {
        checked.warnings.push_back(imported.name +
                                   ": only fencing is checked; --model lock adds mutual exclusion");
    }
    warn_of_unused_operations(imported, checked);
    take_over(imported.etcd && checked.model == imported.model
                  ? check_etcd(*workload, imported, options.check.budget, checked)
                  : check_workload(*workload, imported, checked),
              imported.history,
              options,
              checked);
}

}  // namespace

void CheckedFile::ignore(std::span<checker::Check> checks) {
    ignore_checks(ignored, checks);
    ignored_violations.merge(harness::ignored_violations(checks));
}

bool choose_consistency(std::string_view name, CheckFileOptions& options) {
    using checker::transactions::Consistency;
    options.sessions = checker::transactions::find_session_model(name);
    // For single operations this is the same.
    options.consistency = name == "sequential" ? Consistency::strong_session_serializable
                                               : checker::transactions::find_consistency(name);
    return options.sessions || options.consistency;
}

CheckedFile check_file(const std::string& path,
                       const CheckFileOptions& asked,
                       const std::function<void(const CheckedFile&)>& progress) {
    CheckedFile checked;
    checked.file = formats::history_in(path);
    std::optional<Plan> run = plan_of_run(checked.file, checked.warnings);
    if (run) {
        choose_model_program(asked, checked.file, *run);
    }
    const CheckFileOptions options = completed(asked, run);
    checked.ignored = options.ignored;
    const Clock::time_point begin = Clock::now();
    formats::Imported imported = formats::read_history_file(path, options.read);
    checked.read_ms = milliseconds_since(begin);
    checked.warnings.insert(
        checked.warnings.end(), imported.warnings.begin(), imported.warnings.end());
    const bool audited = run && run->audit && checked.file != path;
    if (std::error_code ignored; audited && !fs::exists(path + "/audit.jsonl", ignored)) {
        checked.warnings.push_back(path + ": audit.jsonl is missing, so the audit is not checked");
    }
    if (imported.error) {
        checked.error = imported.error->message();
        return checked;
    }
    checked.format = formats::to_string(imported.format);
    checked.interpretation = imported.interpretation;
    checked.doubts = imported.doubts;
    if (imported.etcd && (options.consistency || options.sessions ||
                          (!options.model.empty() && options.model != imported.model))) {
        checked.interpretation.clear();
        checked.warnings.push_back(
            imported.name +
            ": with this model, etcd's watches, leases and versions are not checked");
    }
    if ((imported.transactions || options.consistency || options.sessions) &&
        !checked.doubts.empty()) {
        take_over({.name = "consistency",
                   .verdict = checker::Verdict::unknown,
                   .reason = checked.doubts.front().problem,
                   .details = {checked.doubts.front().remedy}},
                  imported.history,
                  options,
                  checked);
    } else if (imported.transactions) {
        check_transactions(*imported.transactions, options, progress, checked);
    } else if (options.consistency || options.sessions) {
        check_registers(imported, options, progress, checked);
    } else {
        const Clock::time_point judging = Clock::now();
        check_operations(imported, options, progress, checked);
        checked.check_ms = milliseconds_since(judging);
    }
    if (audited && checked.error.empty() && checked.verdict != checker::Verdict::invalid) {
        add_audit(*run, path, imported.history, options, checked);
    }
    return checked;
}

history::Value value_from_flag(const std::string& text) {
    formats::TextBuffer buffer(text);
    formats::EdnReader reader(buffer, formats::EdnReader::Outermost::is_a_form);
    try {
        const std::optional<formats::Edn> form = reader.next();
        if (form && !reader.next()) {
            return formats::value_of(*form, "--init");
        }
    } catch (const formats::NotEdn&) {
    } catch (const formats::BadInput&) {
    }
    throw UsageError(
        fmt::format("--init: {} is not a value; write for example 0, nil, '\"text\"' or '[1 2]'",
                    history::printable(text)));
}

}  // namespace squall::harness::check
