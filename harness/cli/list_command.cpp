#include <algorithm>
#include <unistd.h>

#include <CLI/CLI.hpp>
#include <fmt/format.h>
#include <fmt/ranges.h>

#include "checker/catalogue.hpp"
#include "checker/model.hpp"
#include "checker/rules/rule.hpp"
#include "harness/cli/commands.hpp"
#include "harness/cli/help_format.hpp"
#include "harness/jobs/experiment/service.hpp"
#include "harness/jobs/experiment/shipped_hosts.hpp"
#include "harness/jobs/experiment/this_machine.hpp"
#include "harness/support/remark.hpp"
#include "harness/systems/profile.hpp"
#include "harness/verdict/judge/judge.hpp"
#include "harness/verdict/judge/severity.hpp"
#include "nemesis/fault_class.hpp"
#include "workloads/workload.hpp"

namespace squall::harness::cli {
namespace {

/// Wrapped on a terminal; programs get one line for each entry.
void print_entry(std::string_view name, std::string_view text) {
    if (::isatty(STDOUT_FILENO) == 1) {
        print_out("{}", help_entry(std::string(name), std::string(text)));
    } else {
        print_out("  {:<18} {}\n", name, text);
    }
}

using ListedNames = std::span<const std::string_view>;

/// tests/docs/reference.py makes the tables of docs/reference/support.md from these tags.
std::string list_tag(std::string_view name, std::string_view value) {
    return value.empty() ? "" : fmt::format(" [{}: {}]", name, value);
}

std::vector<systems::Addition> listed_additions(const systems::System& system) {
    std::vector<systems::Addition> additions = system.additions();
    if (system.abilities().has(Ability::processes)) {
        additions.push_back({Ability::previous_version, "name its program"});
    }
    return additions;
}

/// Lists for each tier the systems that can meet the needs, with the numbers of their additions.
/// Checks `only_read` messages, which Squall can also take from the packets of a private network.
std::string support_tags(Abilities needs, ListedNames only_workloads, bool only_read = false) {
    std::string tags;
    for (const Tier tier : {Tier::simulation, Tier::processes}) {
        const bool real = tier == Tier::processes;
        std::vector<std::string> names;
        for (const systems::System* system : systems::systems()) {
            Abilities abilities = systems::abilities_on(*system, tier);
            // The emulator takes the faults of real processes, but lacks their checks.
            abilities.set(Ability::processes,
                          abilities.has(Ability::processes) && (real || !only_read));
            if (only_read && abilities.has(Ability::namespaces)) {
                abilities.set(Ability::messages, true);
            }
            std::string name(system->name());
            for (int number = 1; const systems::Addition& addition : listed_additions(*system)) {
                name += needs.has(addition.ability) ? fmt::format("+{}", number) : "";
                abilities.set(addition.ability, true);
                ++number;
            }
            const auto served = std::ranges::find_first_of(only_workloads, system->workloads());
            if (abilities.has(real ? Ability::processes : Ability::simulation) &&
                abilities.missing(needs).empty() &&
                (only_workloads.empty() || served != only_workloads.end())) {
                names.push_back(name);
            }
        }
        tags += list_tag(real ? "run" : "sim", fmt::to_string(fmt::join(names, ", ")));
    }
    return tags;
}

/// Scripts read these words.
std::string_view main_need(const nemesis::Needs& needs) {
    for (const auto& [ability, word] : {std::pair{Ability::links, "links"},
                                        {Ability::clocks, "clocks"},
                                        {Ability::disks, "disks"},
                                        {Ability::processes, "real processes"}}) {
        if (needs.abilities.has(ability)) {
            return word;
        }
    }
    return needs.changes_members() ? "members" : "processes";
}

int run() {
    print_out("systems\n");
    for (const systems::System* system : systems::systems()) {
        std::string text(system->description());
        for (int number = 0; const auto& [ability, remedy] : listed_additions(*system)) {
            text += fmt::format(" [+{} for {}: {}]", ++number, to_string(ability), remedy);
        }
        print_entry(system->name(), text);
    }
    print_out("service definitions (--system NAME)\n");
    for (const std::string& name : experiment::described_services()) {
        print_out("  {}\n", name);
    }
    print_out("hosts of the simulator (sim --system NAME)\n");
    for (const std::string& name : experiment::shipped_hosts()) {
        if (experiment::find_description(name).empty()) {
            print_out("  {}\n", name);
        }
    }
    print_out("workloads\n");
    for (const workloads::Workload* workload : workloads::workloads()) {
        const std::string_view model = workload->model();
        print_entry(workload->name(),
                    fmt::format("{}{}",
                                workload->description(),
                                model.empty() ? "" : fmt::format(" (model {})", model)));
    }
    print_out("faults\n");
    for (const nemesis::FaultClass* fault : nemesis::fault_classes()) {
        const nemesis::Needs needs = fault->needs();
        print_entry(
            fault->name(),
            fmt::format(
                "{}{}{} (needs {})",
                fault->description(),
                support_tags(needs.abilities, {}),
                needs.nodes > 1 ? fmt::format(" [with: {} nodes or more]", needs.nodes) : "",
                main_need(needs)));
    }
    print_out("models\n");
    for (const checker::Model* model : checker::models()) {
        print_out("  {}\n", model->name());
    }
    print_out("checks (--check, --until-check)\n");
    for (const checker::CheckEntry& check : checker::catalogue()) {
        const ListedNames only(check.workloads.begin(), std::ranges::find(check.workloads, ""));
        const ListedNames types(check.trace_types.begin(),
                                std::ranges::find(check.trace_types, ""));
        print_entry(check.name,
                    std::string(check.meaning) +
                        list_tag("severity", check.severity ? name_of(*check.severity) : "") +
                        support_tags(check.needs, only, true) +
                        list_tag("workloads", fmt::to_string(fmt::join(only, ", "))) +
                        list_tag("traces", fmt::to_string(fmt::join(types, ", "))) +
                        list_tag("with", check.condition));
    }
    print_out("rules (--ignore-check)\n");
    for (const checker::rules::RuleEntry& rule : checker::rules::rule_table()) {
        std::vector<std::string_view> evidence;
        for (auto rest = rule.needs; rest != 0; rest &= rest - 1) {
            evidence.push_back(checker::rules::first_evidence(rest));
        }
        print_entry(rule.name,
                    "Raft's dissertation" + list_tag("section", rule.section) +
                        list_tag("check", rule.check) +
                        list_tag("violation", fmt::format(fmt::runtime(rule.headline), "n1")) +
                        list_tag("needs", fmt::to_string(fmt::join(evidence, "; "))));
    }
    print_out("cases of invariants (--ignore-check)\n");
    for (const checker::Anomaly anomaly : checker::invariant_cases()) {
        print_entry(name_of(anomaly), in_words(anomaly));
    }
    print_out("detectors\n");
    for (const Detector& detector : detectors()) {
        print_entry(detector.name, detector.description);
    }
    print_out("bugs\n");
    for (const systems::System* system : systems::systems()) {
        for (const systems::Bug& bug : system->bugs()) {
            print_entry(bug.slug, fmt::format("{} ({})", bug.what, system->name()));
        }
    }
    return 0;
}

}  // namespace

void add_list_command(CLI::App& app, Command* chosen) {
    CLI::App* command = app.add_subcommand(
        "list", "List systems, workloads, faults, models, checks and injected bugs");
    command->callback([chosen] { *chosen = [] { return run(); }; });
}

}  // namespace squall::harness::cli
