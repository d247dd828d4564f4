#include "harness/suite/work/input.hpp"

#include <algorithm>
#include <cstdio>
#include <filesystem>
#include <iterator>
#include <sstream>
#include <system_error>
#include <vector>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "harness/experiment/described.hpp"
#include "harness/experiment/host_options.hpp"
#include "harness/experiment/plan_check.hpp"
#include "harness/experiment/program.hpp"
#include "harness/experiment/service.hpp"
#include "harness/failure.hpp"
#include "harness/judge/workload_checks.hpp"
#include "harness/os/find_program.hpp"
#include "harness/os/own_program.hpp"
#include "harness/remark.hpp"
#include "harness/shell_word.hpp"
#include "harness/systems/service.hpp"
#include "harness/systems/system.hpp"
#include "harness/tier.hpp"
#include "harness/toml/fields.hpp"
#include "history/input_file.hpp"
#include "history/text_input.hpp"
#include "nemesis/fault_class.hpp"

namespace squall::harness::suite::work {
namespace {

namespace fs = std::filesystem;

bool is_there(const fs::path& path) {
    std::error_code ignored;
    return fs::exists(path, ignored);
}

/// The folders that may have suites/: scripts/ of the working directory, then the one that came
/// with this program.
std::vector<fs::path> folders_with_suites() {
    return {"scripts", fs::path(os::shipped_folder("suites", "scripts/suites")).parent_path()};
}

std::vector<std::string> names_of_suites() {
    std::vector<std::string> names;
    for (const fs::path& folder : folders_with_suites()) {
        std::error_code error;
        for (fs::directory_iterator entry(folder / "suites", error), end; !error && entry != end;
             entry.increment(error)) {
            if (entry->path().extension() == ".toml") {
                names.push_back(entry->path().stem().string());
            }
        }
    }
    return names;
}

suite::Vocabulary::Faults faults_of_cluster(const Plan& plan, Tier tier) {
    suite::Vocabulary::Faults faults{.possible = experiment::possible_fault_classes(plan, tier),
                                     .usual = experiment::usual_fault_classes(plan, tier)};
    if (plan.loopback) {
        std::erase_if(faults.possible, experiment::harms_links);
        std::erase_if(faults.usual, experiment::harms_links);
    }
    return faults;
}

std::string why_host_is_missing(std::string system) {
    try {
        experiment::ProgramOptions program;
        experiment::resolve_shipped_host(system, program);
        return "";
    } catch (const UsageError& error) {
        return error.what();
    }
}

Plan plan_of_host(const suite::Program& program, const experiment::PlanOptions& flags) {
    experiment::PlanOptions options{
        .system = program.system, .service_settings = program.settings, .tier = Tier::simulation};
    if (program.host) {
        options.program.program = program.command.front();
        options.program.arguments = {program.command.begin() + 1, program.command.end()};
        options.program.election_timeout_s = program.election_timeout_s;
    }
    options.program.init_timeout_s = flags.program.init_timeout_s;
    return experiment::plan_of_system(options);
}

/// Flags take precedence over the file, and each applies to the kind of program that has it.
Plan plan_of_program(const suite::Program& program,
                     const fs::path& folder,
                     const experiment::PlanOptions& flags) {
    experiment::PlanOptions options{.program = flags.program};
    experiment::ProgramOptions& own = options.program;
    for (const std::string& word : program.upgrade_from) {
        const std::string beside =
            options.upgrade_from.empty() ? os::find_program(word, folder.string()) : "";
        options.upgrade_from += as_shell_word(beside.empty() ? word : beside) + " ";
    }
    options.rollback = program.rollback;
    if (program.host || std::ranges::count(experiment::shipped_hosts(), program.system) > 0) {
        return plan_of_host(program, flags);
    }
    if (program.system.empty()) {
        own.program = program.command.front();
        own.arguments = {program.command.begin() + 1, program.command.end()};
        own.latency_ms = flags.has("--latency") ? own.latency_ms : program.latency_ms;
        if (!flags.has("--election-timeout")) {
            own.election_timeout_s = program.election_timeout_s;
        }
        if (!flags.has("--leader-pattern")) {
            own.leader_pattern = program.leader_pattern;
        }
        return experiment::plan_of_system(options);
    }
    const auto file = experiment::find_description(program.system);
    if (!file) {
        throw UsageError(
            fmt::format("{}: there is no such service definition; name a file that ends in .toml",
                        history::printable(program.system)));
    }
    options.system = (folder / *file).string();
    options.network = flags.network;
    options.service_settings = program.settings;
    std::ranges::copy(flags.service_settings, std::back_inserter(options.service_settings));
    own.latency_ms = 0;
    own.leader_pattern.clear();
    return experiment::plan_of_system(options);
}

/// Applies the checks of the command that runs the cell, which reads the plan from a file.
void check_cell_plan(const std::string& name, const Plan& plan, Tier tier) {
    if (experiment::wants_first_exit_codes()) {
        return;
    }
    try {
        experiment::check_plan(
            experiment::PlanSource(name), plan_from_json(to_json(plan), name), tier);
    } catch (const std::runtime_error& error) {
        throw UsageError(fmt::format(
            "{} (SQUALL_EXIT_CODES=0.1 runs the other cells, and counts this one as void)",
            error.what()));
    }
}

}  // namespace

std::string find_suite_file(const std::string& name) {
    const bool bare = name.find('/') == std::string::npos && !name.ends_with(".toml");
    if (is_there(name) && !bare) {
        return name;
    }
    const fs::path relative = bare ? fs::path("suites") / (name + ".toml") : fs::path(name);
    for (const fs::path& folder : folders_with_suites()) {
        if (relative.is_relative() && is_there(folder / relative)) {
            std::string found = (folder / relative).lexically_normal().string();
            if (!bare) {
                remark("squall: there is no {} here; using {}\n", name, found);
            }
            return found;
        }
    }
    throw UsageError(fmt::format("{}: there is no such suite{}",
                                 history::printable(name),
                                 suggestion(fs::path(name).stem().string(), names_of_suites())));
}

std::string read_suite_text(const std::string& path) {
    history::InputFile file(path);
    if (!file.problem().empty()) {
        throw UsageError(path + ": " + file.problem());
    }
    std::string text(suite::limits::file_bytes_max + 1, '\0');
    file.stream().read(text.data(), static_cast<std::streamsize>(text.size()));
    text.resize(static_cast<std::size_t>(file.stream().gcount()));
    return text;
}

void override_matrices(const experiment::PlanOptions& flags, suite::SuiteFile& file) {
    experiment::check_ranges(flags);
    file.overridden = !flags.given.empty();
    for (suite::Matrix& matrix : file.matrices) {
        if (flags.has("--nodes") || flags.node_count) {
            matrix.nodes = {flags.node_count.value_or(flags.nodes)};
        }
        if (flags.has("--workload")) {
            matrix.workloads = {experiment::workload_named(flags.workload)};
        }
        matrix.time_limit_s = flags.has("--time-limit") ? flags.time_limit_s : matrix.time_limit_s;
    }
    for (suite::Program& program : file.programs) {
        if (flags.has("--version-command")) {
            program.version_command = flags.program.version_command;
        }
    }
}

suite::Vocabulary suite_vocabulary(const std::string& suite_file,
                                   const experiment::PlanOptions& flags) {
    suite::Vocabulary vocabulary;
    vocabulary.find_program = [folder =
                                   fs::absolute(suite_file).parent_path()](const std::string& bin) {
        return os::find_program(bin, folder.string());
    };
    vocabulary.describe = [folder = fs::absolute(suite_file).parent_path(),
                           flags](const suite::Program& program) {
        return plan_of_program(program, folder, flags);
    };
    vocabulary.complete = [flags](Plan& plan) { experiment::apply_client_options(flags, plan); };
    vocabulary.missing_host = why_host_is_missing;
    vocabulary.consistency_models = consistency_models;
    vocabulary.faults_of = faults_of_cluster;
    vocabulary.check_plan = check_cell_plan;
    for (const nemesis::FaultClass* fault : nemesis::fault_classes()) {
        vocabulary.fault_classes.emplace_back(fault->name());
    }
    std::ranges::sort(vocabulary.fault_classes);
    for (const systems::System* system : systems::systems()) {
        suite::Vocabulary::System entry{
            .name = std::string(system->name()), .workloads = {}, .bugs = {}};
        for (const std::string_view workload : system->workloads()) {
            entry.workloads.emplace_back(workload);
        }
        entry.needs_program = system->over_sockets() == nullptr;
        entry.is_described = system == &systems::service();
        entry.has_simulation = !entry.needs_program;
        for (const systems::Bug& bug : system->bugs()) {
            entry.bugs.emplace_back(bug.slug);
        }
        vocabulary.systems.push_back(std::move(entry));
    }
    return vocabulary;
}

}  // namespace squall::harness::suite::work
