#include "harness/compare/work/options.hpp"

#include <algorithm>
#include <charconv>
#include <system_error>

#include <fmt/format.h>

#include "harness/compare/pair_plans.hpp"
#include "harness/experiment/budget.hpp"
#include "harness/experiment/called_as.hpp"
#include "harness/failure.hpp"
#include "harness/shell_word.hpp"
#include "history/text_input.hpp"

namespace squall::harness::compare::work {

namespace {

void check_revisions(const CompareOptions& options) {
    if (options.base.empty() || options.patch.empty()) {
        throw UsageError(options.base.empty()
                             ? "--base: is missing; name the revision that the patch was made for"
                             : "--patch: is missing; name a revision or a file");
    }
    if (options.user_program() && options.plan.program.program.empty()) {
        throw UsageError("--bin: is missing; name the program that --build makes");
    }
    if (!options.own_revisions() && options.build.empty()) {
        throw UsageError(
            "--build: is missing; name the command that builds the program, or true if nothing has "
            "to be built");
    }
}

void check_sides(const CompareOptions& options) {
    const bool commands = !options.base_command.empty() || !options.patch_command.empty();
    const bool settings = !options.base_settings.empty() || !options.patch_settings.empty();
    if (options.commands() ? !commands && !settings : commands) {
        throw UsageError(
            "name either two revisions, --base REV --patch REV|FILE, or two programs, "
            "--base-cmd CMD --patch-cmd CMD, or two settings, --base-set and --patch-set");
    }
    if (settings && !options.service() && !options.hosted()) {
        throw UsageError("--base-set and --patch-set are for a service; name it with --system");
    }
    if (!options.plan.program.program.empty() && !options.user_program()) {
        throw UsageError("--bin: does not work with a service; its definition names the program");
    }
    if (!options.build.empty() && (options.commands() || options.own_revisions())) {
        throw UsageError(
            "--build: is for revisions of your own repository; add --base and --patch, and "
            "--system or --bin");
    }
    if (!options.commands()) {
        check_revisions(options);
    }
    // A definition or --bin supplies the command of a side that has none.
    const bool has_usual = options.service() || !options.plan.program.program.empty();
    if (commands && !has_usual && (options.base_command.empty() || options.patch_command.empty())) {
        throw UsageError(options.base_command.empty() ? "--base-cmd: is missing"
                                                      : "--patch-cmd: is missing");
    }
}

}  // namespace

void check_compare_options(const CompareOptions& options) {
    check_sides(options);
    for (const auto& [flag, value] : options.plan.given) {
        const bool of_sides = flag == "--network" || flag == "--set";
        if (!options.pair.empty() || (!options.plan_file.empty() && !of_sides)) {
            throw UsageError(
                fmt::format("{}: --plan and --pair decide the whole plan; leave it out", flag));
        }
    }
    if (options.tier != "sim" && options.tier != "process" && options.tier != "both") {
        throw UsageError("--tier: is neither sim, process nor both");
    }
    if (!options.simulates() && !options.runs_processes()) {
        throw UsageError(options.hosted()
                             ? "a host runs only in the simulator: leave out --tier process"
                             : "your own program cannot be simulated unless it is a host "
                               "(docs/guides/simulate.md): leave out --tier sim or --system");
    }
    if (!options.pair.empty()) {
        if (!options.simulates() || options.hosted() || !options.plan_file.empty()) {
            throw UsageError(
                "--pair: repeats a simulated pair; leave out --plan, --tier process and commands");
        }
        static_cast<void>(read_pair(options.pair));
    }
    if (!(options.alpha >= 1e-9 && options.alpha <= 0.5)) {
        throw UsageError(
            fmt::format("--alpha: {} is not in the range from 0.000000001 to 0.5", options.alpha));
    }
    if (options.jobs < 1 || options.jobs > 256) {
        throw UsageError(fmt::format("--jobs: {} is not in the range from 1 to 256", options.jobs));
    }
    static_cast<void>(experiment::read_budget("--budget", options.budget));
    static_cast<void>(experiment::read_budget("--shrink-budget", options.shrink_budget));
}

experiment::PlanOptions plan_options(const CompareOptions& options) {
    experiment::PlanOptions plan = options.plan;
    plan.system = options.system;
    plan.faults = options.faults.empty() ? plan.faults : options.faults;
    plan.tier = options.runs_processes() ? Tier::processes : Tier::simulation;
    if (options.user_program() && !options.base_command.empty()) {
        const std::vector<std::string> words = split_command("--base-cmd", options.base_command);
        plan.program.program = words.front();
        plan.program.arguments = {words.begin() + 1, words.end()};
    }
    return plan;
}

PairName read_pair(const std::string& text) {
    const std::size_t colon = text.rfind(':');
    const std::string name = text.substr(0, colon);
    PairName pair{.mix = name, .seed = 0};
    const char* const end = text.data() + text.size();
    const char* const digits = colon == std::string::npos ? end : text.data() + colon + 1;
    const auto [rest, error] = std::from_chars(digits, end, pair.seed);
    if (!compare::plan_of_mix(name, 0, {}) || error != std::errc{} || rest != end) {
        throw UsageError(fmt::format(
            "--pair: \"{}\" is not MIX:SEED, as compare.md names a pair, such as short:17",
            history::printable(text)));
    }
    return pair;
}

std::string compare_command_line(const CompareOptions& options, std::uint64_t seed) {
    const CompareOptions usual;
    std::string line = as_shell_word(experiment::called_as()) + " compare";
    const auto add = [&line](const char* flag, const std::string& value, const std::string& skip) {
        if (value != skip) {
            line += fmt::format(" {} {}", flag, as_shell_word(value));
        }
    };
    add("--base", options.base, "");
    add("--patch", options.patch, "");
    add("--base-cmd", options.base_command, "");
    add("--patch-cmd", options.patch_command, "");
    for (const std::string& setting : options.base_settings) {
        add("--base-set", setting, "");
    }
    for (const std::string& setting : options.patch_settings) {
        add("--patch-set", setting, "");
    }
    add("--build", options.build, "");
    add("--bin", options.plan.program.program, "");
    add("--system", options.system, usual.system);
    add("--budget", options.budget, usual.budget);
    add("--max-pairs", options.max_pairs ? std::to_string(*options.max_pairs) : "", "");
    add("--tier", options.tier, usual.tier);
    add("--faults", options.faults, usual.faults);
    line += options.plan.given_words();
    if (options.alpha != usual.alpha) {
        line += fmt::format(" --alpha {}", options.alpha);
    }
    line += fmt::format(" --seed {}", seed);
    add("--plan", options.plan_file, "");
    add("--pair", options.pair, "");
    line += options.plan.program.arguments.empty() ? "" : " --";
    for (const std::string& argument : options.plan.program.arguments) {
        line += " " + as_shell_word(argument);
    }
    return line;
}

}  // namespace squall::harness::compare::work
