#include <unistd.h>

#include <CLI/CLI.hpp>
#include <fmt/format.h>

#include "checker/catalogue.hpp"
#include "checker/model.hpp"
#include "harness/cli/commands.hpp"
#include "harness/cli/help_format.hpp"
#include "harness/experiment/host_options.hpp"
#include "harness/experiment/service.hpp"
#include "harness/judge/judge.hpp"
#include "harness/remark.hpp"
#include "harness/systems/system.hpp"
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

int run() {
    print_out("systems\n");
    for (const systems::System* system : systems::systems()) {
        print_entry(system->name(), system->description());
    }
    print_out("service definitions (--system NAME)\n");
    for (const std::string& name : experiment::described_services()) {
        print_out("  {}\n", name);
    }
    print_out("hosts of the simulator (sim --system NAME)\n");
    for (const std::string& name : experiment::shipped_hosts()) {
        print_out("  {}\n", name);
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
        print_entry(fault->name(),
                    fmt::format("{} (needs {})", fault->description(), to_string(fault->needs())));
    }
    print_out("models\n");
    for (const checker::Model* model : checker::models()) {
        print_out("  {}\n", model->name());
    }
    print_out("checks (--check, --until-check)\n");
    for (const checker::CheckEntry& check : checker::catalogue()) {
        print_entry(check.name, check.meaning);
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
