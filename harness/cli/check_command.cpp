#include <algorithm>
#include <cmath>
#include <memory>
#include <thread>
#include <vector>

#include <CLI/CLI.hpp>
#include <fmt/format.h>
#include <fmt/ranges.h>

#include "checker/model.hpp"
#include "checker/transactions/consistency.hpp"
#include "checker/transactions/sessions.hpp"
#include "harness/cli/commands.hpp"
#include "harness/cli/format_options.hpp"
#include "harness/cli/plan_flags.hpp"
#include "harness/cli/typed_values.hpp"
#include "harness/jobs/check/check_jobs.hpp"
#include "harness/jobs/check/check_workload.hpp"
#include "harness/jobs/experiment/output_file.hpp"
#include "harness/support/exit_code.hpp"
#include "harness/support/failure.hpp"
#include "harness/support/remark.hpp"
#include "harness/support/shell_word.hpp"
#include "harness/verdict/judge/ignored_checks.hpp"
#include "harness/verdict/judge/results.hpp"
#include "harness/verdict/report/terminal.hpp"
#include "history/input_file.hpp"
#include "history/number_text.hpp"
#include "history/text_input.hpp"
#include "history/transactions.hpp"

namespace squall::harness::cli {
namespace {

struct CheckCommand {
    std::vector<std::string> files;
    std::string model;
    std::optional<std::string> model_program;
    std::string consistency;
    FormatOptions format;
    std::string initial;
    std::string engine = "auto";
    double time_s = 0;
    /// Each job may use all of --bytes, so the default stays small.
    std::size_t jobs = std::clamp(std::thread::hardware_concurrency(), 1U, 4U);
    bool json = false;
    bool negative_balances = false;
    std::string page;
    checker::Budget budget;
    std::vector<std::string> ignored;
    std::vector<std::string> arguments;
};

/// Returns the arguments that repeat the check of one file. Only the flags that cannot affect the
/// verdict are named here, so that a new flag is repeated by default.
std::vector<std::string> arguments_to_repeat(const CLI::App& command, const std::string& file) {
    std::vector<std::string> words;
    for (const CLI::Option* option : command.get_options()) {
        const std::string name = option->get_name();
        if (option->get_positional() || name == "--html" || name == "--json" || name == "--jobs") {
            continue;
        }
        for (const std::string& value : option->results()) {
            if (option->get_expected_min() > 0) {
                words.insert(words.end(), {name, value});
            } else if (option->as<bool>()) {
                words.push_back(name);
            }
        }
    }
    words.push_back(file.starts_with('-') && file != "-" ? "./" + file : file);
    return words;
}

bool is_model(const std::string& name) {
    using history::TransactionKind;
    return checker::find_model(name) != nullptr || check::judge_of_workload(name) ||
           name == to_string(TransactionKind::list_append) ||
           name == to_string(TransactionKind::rw_register);
}

check::CheckFileOptions file_options(const CheckCommand& command) {
    if (!command.model.empty() && !is_model(command.model)) {
        throw UsageError(
            fmt::format("--model: there is no model \"{}\"; squall list shows all models",
                        history::printable(command.model)));
    }
    if (command.budget.steps < 1 || command.budget.bytes < 1) {
        throw UsageError("--steps and --bytes must be at least 1");
    }
    check::CheckFileOptions options;
    options.model = command.model;
    if (command.model_program) {
        if (!command.model.empty() || !command.consistency.empty() || !command.initial.empty()) {
            throw UsageError(
                "--model-program: defines the model and its initial state; leave out "
                "--model, --consistency-model and --init");
        }
        options.model_program = split_command("--model-program", *command.model_program);
    }
    options.ignored = command.ignored;
    options.negative_balances = command.negative_balances;
    if (!command.consistency.empty() && !check::choose_consistency(command.consistency, options)) {
        throw UsageError(
            fmt::format("--consistency-model: there is no model \"{}\"; choose one of {}, or for "
                        "registers sequential, causal, read-your-writes or monotonic-reads",
                        history::printable(command.consistency),
                        fmt::join(checker::transactions::consistency_names(), ", ")));
    }
    options.read = read_options(command.format);
    options.read.transactions = true;
    if (!command.initial.empty()) {
        options.read.initial = check::value_from_flag(command.initial);
    }
    const auto engine = checker::engine_named(command.engine);
    if (!engine) {
        throw UsageError(fmt::format(
            "--engine: there is no engine \"{}\"; auto chooses the fastest one for each key",
            history::printable(command.engine)));
    }
    options.check.engine = *engine;
    options.check.budget = command.budget;
    if (!command.page.empty() && command.files.size() != 1) {
        throw UsageError("--html: a page shows one history; name only one file");
    }
    options.page = command.page;
    options.arguments = command.arguments;
    experiment::refuse_to_replace(
        history::formats::history_in(command.files.front()), "--html", command.page);
    return options;
}

check::CheckJobs jobs_of(const CheckCommand& command) {
    constexpr std::size_t jobs_max = 256;
    constexpr double time_max = 1e6;
    if (command.jobs < 1 || command.jobs > jobs_max) {
        throw UsageError(fmt::format("--jobs: must be from 1 to {}", jobs_max));
    }
    if (!std::isfinite(command.time_s) || command.time_s < 0 || command.time_s > time_max) {
        throw UsageError("--time: must be from 0 (no limit) to 1000000 seconds for each file");
    }
    check::CheckJobs jobs;
    jobs.at_once = command.jobs;
    if (command.time_s > 0) {
        jobs.time = history::from_seconds(command.time_s);
    }
    return jobs;
}

void print(const check::CheckedFile& checked) {
    for (const std::string& warning : checked.warnings) {
        remark("squall: warning: {}\n", warning);
    }
    if (!checked.error.empty()) {
        remark("squall: {}\n", checked.error);
        return;
    }
    print_out("{}: {}  {}, {}, {}{:.0f} ms + {:.0f} ms to read, {:.0f} MB{}\n",
              history::name_of_input(checked.file),
              checker::to_string(checked.verdict),
              history::counted(checked.operations, "operation"),
              history::counted(checked.keys, "key"),
              checked.engine.empty() ? "" : checked.engine + ", ",
              checked.check_ms,
              checked.read_ms,
              checked.peak_mb,
              ignored_words(checked.ignored, checked.ignored_violations));
    const checker::Check check{.name = checked.check,
                               .verdict = checked.verdict,
                               .reason = checked.reason,
                               .details = checked.details};
    print_out("{}", report::check_lines({check}));
    // Last: scripts of older versions find the reason in the line after the verdict.
    if (checked.verdict == checker::Verdict::valid) {
        for (const std::string& detail : checked.details) {
            print_out("  {}\n", detail);
        }
    }
    if (!checked.consistency.empty()) {
        print_out("  format {}, {} transactions, consistency model {}\n",
                  checked.format,
                  checked.model,
                  checked.consistency);
    } else if (!checked.initial.empty()) {
        print_out("  format {}, model {}, initial value {}\n",
                  checked.format,
                  checked.model,
                  checked.initial);
    } else if (!checked.model.empty()) {
        print_out("  format {}, model {}\n", checked.format, checked.model);
    }
    if (!checked.interpretation.empty()) {
        print_out("  read as: {}\n", checked.interpretation);
    }
}

int run(const CheckCommand& command) {
    bool refused = false;
    checker::Verdict verdict = checker::Verdict::valid;
    check::check_files(command.files,
                       file_options(command),
                       jobs_of(command),
                       [&](const check::CheckedFile& checked) {
                           if (command.json) {
                               write_out(to_json(checked) + "\n");
                           } else {
                               print(checked);
                           }
                           std::fflush(stdout);
                           if (!checked.error.empty()) {
                               refused = true;
                           } else {
                               verdict = checker::worst(verdict, checked.verdict);
                           }
                       });
    if (verdict == checker::Verdict::invalid) {
        return exit_code(RunVerdict::invalid);
    }
    if (refused) {
        return exit_usage;
    }
    return exit_code(verdict == checker::Verdict::valid ? RunVerdict::valid : RunVerdict::unknown);
}

}  // namespace

void add_check_command(CLI::App& app, Command* chosen) {
    CLI::App* command =
        app.add_subcommand("check", "Check recorded histories in any supported format");
    auto options = std::make_shared<CheckCommand>();
    command
        ->add_option("files",
                     options->files,
                     "History files (docs/reference/formats.md) or directories of runs")
        ->required();
    command->add_option(
        "--model",
        options->model,
        "Sequential model (see squall list), list-append, rw-register, bank, unique-ids, lock, "
        "fenced-lock, watch or election; default: inferred from the file");
    command->add_option("--model-program",
                        options->model_program,
                        "Command of your own model (docs/reference/model-programs.md)");
    command->add_option(
        "--consistency-model,--consistency-models",
        options->consistency,
        "For transactions: from read-uncommitted to strict-serializable, the default. For "
        "registers: sequential, causal, read-your-writes or monotonic-reads; default: "
        "linearizability (docs/reference/transactions.md)");
    add_format_options(*command, options->format);
    command->add_option(
        "--init",
        options->initial,
        "Initial value of every object, such as 0, nil or '\"\"'; for a bank, its total");
    command->add_flag("--allow-negative-balances",
                      options->negative_balances,
                      "Accounts of a bank may be overdrawn");
    command
        ->add_option("--engine",
                     options->engine,
                     "Search engine for every key; auto chooses the fastest one for each key")
        ->capture_default_str();
    command->add_option(
        "--jobs",
        options->jobs,
        "Number of files checked in parallel; default: one for each core, at most 4");
    takes_time(
        command->add_option("--time", options->time_s, "Time limit for each file; 0: no limit"))
        ->capture_default_str();
    command->add_option("--steps", options->budget.steps, "Maximum number of search steps")
        ->capture_default_str();
    command->add_option("--bytes", options->budget.bytes, "Maximum memory of the search, in bytes")
        ->capture_default_str();
    command->add_option("--html",
                        options->page,
                        "Write an HTML report of the history to this file; for one history only");
    add_ignore_flag(*command, options->ignored);
    command->add_flag("--json", options->json, "Print one JSON object for each file");
    command->callback([chosen, options, command] {
        options->arguments = arguments_to_repeat(*command, options->files.front());
        *chosen = [options] { return run(*options); };
    });
}

}  // namespace squall::harness::cli
