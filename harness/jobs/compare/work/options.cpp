#include "harness/jobs/compare/work/options.hpp"

#include <algorithm>
#include <system_error>

#include <fmt/format.h>

#include "harness/jobs/compare/capabilities.hpp"
#include "harness/jobs/compare/pair_plans.hpp"
#include "harness/jobs/compare/setbacks.hpp"
#include "harness/jobs/experiment/budget.hpp"
#include "harness/jobs/experiment/called_as.hpp"
#include "harness/jobs/experiment/this_machine.hpp"
#include "harness/support/failure.hpp"
#include "harness/support/shell_word.hpp"
#include "harness/support/suggestion.hpp"
#include "history/number_text.hpp"
#include "history/text_input.hpp"

namespace squall::harness::compare::work {

namespace {

void check_revisions(const CompareOptions& options, bool takes_bin, bool takes_build) {
    if (options.base.empty() || options.patch.empty()) {
        throw UsageError(options.base.empty()
                             ? "--base: is missing; name the revision that the patch was made for"
                             : "--patch: is missing; name a revision or a file");
    }
    if (!options.library_host.empty()) {
        return;
    }
    if (takes_bin && !options.plan.has("bin")) {
        throw UsageError("--bin: is missing; name the program that --build makes");
    }
    if (takes_build && options.build.empty()) {
        throw UsageError(
            "--build: is missing; name the command that builds the program, or true if nothing has "
            "to be built");
    }
}

void check_sides(const CompareOptions& options) {
    const bool commands = !options.base_command.empty() || !options.patch_command.empty();
    const bool settings = !options.base_settings.empty() || !options.patch_settings.empty();
    const bool takes_bin = options.has(Ability::command);
    const bool takes_build = !options.commands() && options.has(Ability::program);
    if (options.commands() ? !commands && !settings : commands) {
        throw UsageError(
            "name either two revisions, --base REV --patch REV|FILE, or two programs, "
            "--base-cmd CMD --patch-cmd CMD, or two settings, --base-set and --patch-set");
    }
    if (settings && !options.has(Ability::settings)) {
        throw UsageError("--base-set and --patch-set are for a service; name it with --system");
    }
    if (options.plan.has("bin") && !takes_bin) {
        throw UsageError("--bin: does not work with a service; its definition names the program");
    }
    if (!options.build.empty() && !takes_build) {
        throw UsageError(
            "--build: is for revisions of your own repository; add --base and --patch, and "
            "--system or --bin");
    }
    if (!options.commands()) {
        check_revisions(options, takes_bin, takes_build);
    }
    // A definition or --bin supplies the command of a side that has none.
    const bool has_usual = !options.definition.empty() || options.plan.has("bin");
    if (commands && !has_usual && (options.base_command.empty() || options.patch_command.empty())) {
        throw UsageError(options.base_command.empty() ? "--base-cmd: is missing"
                                                      : "--patch-cmd: is missing");
    }
}

}  // namespace

CompareOptions with_system(CompareOptions options) {
    const systems::Machine& machine = experiment::this_machine();
    if (options.plan.has("like")) {
        const Plan like = machine.read_plan(options.plan.text("like"));
        // The revisions are those of the plan's library, unless the user builds the program.
        const bool library =
            !like.library.system.empty() && !options.commands() && !options.plan.has("bin");
        const std::string given =
            std::exchange(options.system, library ? like.library.system : like.system_argument());
        if (given != CompareOptions().system && given != options.system) {
            machine.warn("--system: is ignored, because --like names the system");
        }
    }
    if (!options.plan_file.empty() && options.system == CompareOptions().system &&
        !options.commands() && !options.plan.has("bin")) {
        const std::string shipped = machine.read_plan(options.plan_file).library.system;
        options.system = shipped.empty() ? options.system : shipped;
    }
    if (!options.commands() && !options.plan.has("bin") && machine.builds(options.system)) {
        if (options.plan.has("library-version")) {
            throw UsageError(
                "--library-version: the sides are revisions of a checkout; name a release by its "
                "tag, as in --base v3.6.0");
        }
        options.library_host = options.system;
        options.repository = options.plan.has("library") ? options.plan.text("library") : ".";
        options.plan.erase("library");
        // The name of a shipped service would build its pinned version, which neither side runs.
        const std::string definition = machine.find_definition(options.system);
        options.system = definition.empty() ? std::string(host_system) : definition;
    }
    request::Request asked = options.plan;
    asked.tier = options.tier == "sim" ? Tier::simulation : Tier::processes;
    if (options.system != CompareOptions().system) {
        asked.add("system", options.system);
    } else if (options.tier == "sim" && !options.base_command.empty()) {
        std::vector<std::string> words = split_command("--base-cmd", options.base_command);
        words.front() = machine.path_of(words.front());
        asked.add("system",
                  machine.is_maelstrom_program(words) ? "maelstrom" : std::string(host_system));
    }
    const Plan located = request::locate(asked, machine);
    options.kind = systems::find_system(located.system);
    options.definition = located.service_file;
    options.system = located.service_file.empty() ? located.system : options.system;
    if (!options.plan.has("bin") && !located.program.empty() && located.service_file.empty()) {
        options.plan.set_command(located.program);  // That of a shipped host.
        options.plan.erase("library").erase("library-version");
        options.library = located.library;
    }
    if (options.plan.has("arguments") && !options.base_command.empty()) {
        machine.warn(
            "arguments after --: are ignored for --base-cmd and --patch-cmd, which include their "
            "own");
    }
    return options;
}

void check_compare_options(const CompareOptions& options) {
    check_sides(options);
    for (const std::string& name : options.allowed_losses) {
        if (find_capability(name) == nullptr && find_setback(name) == nullptr) {
            std::vector<std::string> known(capabilities.size());
            std::ranges::transform(capabilities, known.begin(), &Capability::name);
            for (const Setback& setback : setbacks) {
                known.emplace_back(setback.name);
            }
            throw UsageError(fmt::format(R"(--allow-loss: there is no capability "{}"{})",
                                         history::printable(name),
                                         suggestion(name, known)));
        }
    }
    if (options.plan.has("emulate")) {
        throw UsageError(
            "--emulate: compare emulates raft-node whenever a patch changes code outside its core; "
            "leave it out");
    }
    for (const request::Given& value : options.plan.values) {
        if (value.option->name == "ignore-check") {
            continue;
        }
        const bool of_sides = (value.option->works_with & request::replay) != 0;
        if (!options.pair.empty() || (!options.plan_file.empty() && !of_sides)) {
            throw UsageError(fmt::format(
                "{}: --plan and --pair decide the whole plan; leave it out", value.place));
        }
    }
    if (options.tier != "sim" && options.tier != "process" && options.tier != "both") {
        throw UsageError("--tier: is neither sim, process nor both");
    }
    if (!options.simulates() && !options.runs_processes()) {
        throw UsageError("a host runs only in the simulator: leave out --tier process");
    }
    if (options.plan.has("swarm") && !options.has(Ability::lockstep) && !options.emulates()) {
        throw UsageError("--search: applies only to a host with --tier sim; leave it out");
    }
    if (options.simulates() && options.plan.has("upgrade-from")) {
        throw UsageError("--upgrade-from: needs real processes; add --tier process");
    }
    if (!options.pair.empty()) {
        if (!options.simulates() || options.described() || !options.plan_file.empty()) {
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

request::Request plan_options(const CompareOptions& options) {
    request::Request plan = options.plan;
    plan.add("system", options.system);
    // Short runs at a low rate, so that a budget has room for many pairs.
    plan.add("time-limit", "10", request::Rank::preset).add("rate", "100", request::Rank::preset);
    if (!options.faults.empty()) {
        plan.add("faults", options.faults);
    }
    plan.tier = options.runs_processes() ? Tier::processes : Tier::simulation;
    if (options.has(Ability::command) && !options.base_command.empty()) {
        plan.set_command(split_command("--base-cmd", options.base_command));
    }
    plan.searches = plan.has("swarm");
    if (options.emulates()) {
        // As on real processes, the search makes the plans unless the flags say when faults come.
        plan.searches = !plan.has("like") && !plan.has("interval");
        return plan.searches && !plan.has("time-limit") ? plan.erase("time-limit") : plan;
    }
    // The swarm of a host leaves only a few options open. In 0.2.0 a cluster size ruled it out, so
    // that combination needs --search.
    const bool sized = plan.has("nodes") || plan.has("node-count");
    const bool open = !sized && std::ranges::all_of(plan.values, [](const request::Given& value) {
        return value.rank == request::Rank::preset ||
               (value.option->works_with & request::swarm) != 0;
    });
    if (options.has(Ability::program) && !plan.has("like") && !plan.has("swarm") &&
        (open || plan.tier == Tier::processes)) {
        plan.add("swarm", "");
    }
    return plan;
}

PairName read_pair(const std::string& text) {
    const std::size_t colon = text.rfind(':');
    const std::string name = text.substr(0, colon);
    const auto seed =
        history::parse_number<std::uint64_t>(colon == text.npos ? "" : text.substr(colon + 1));
    if (!compare::plan_of_mix(name, 0, {}) || !seed) {
        throw UsageError(fmt::format(
            "--pair: \"{}\" is not MIX:SEED, as compare.md names a pair, such as short:17",
            history::printable(text)));
    }
    return {.mix = name, .seed = *seed};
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
    add("--library", options.repository, usual.repository);
    add("--library", options.library.directory, "");
    add("--library-version", options.library.version, "");
    const std::string shipped = options.library_host + options.library.system;
    add("--system", shipped.empty() ? options.system : shipped, usual.system);
    for (const std::string& name : options.allowed_losses) {
        add("--allow-loss", name, "");
    }
    add("--budget", options.budget, usual.budget);
    add("--max-pairs", options.max_pairs ? std::to_string(*options.max_pairs) : "", "");
    add("--tier", options.tier, usual.tier);
    add("--faults", options.faults, usual.faults);
    add("--quarantine", options.quarantine, "");
    if (options.alpha != usual.alpha) {
        line += fmt::format(" --alpha {}", options.alpha);
    }
    line += fmt::format(" --seed {}", seed);
    add("--plan", options.plan_file, "");
    add("--pair", options.pair, "");
    request::Request plan = options.plan;
    if (!options.library.system.empty()) {
        plan.erase("bin").erase("arguments");  // That program is in a cache, which may be deleted.
    }
    return line + as_shell_words(request::command_line(plan));
}

}  // namespace squall::harness::compare::work
