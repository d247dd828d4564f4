#include "harness/experiment/replace_program.hpp"

#include <filesystem>
#include <optional>

#include <fmt/format.h>

#include "harness/experiment/service.hpp"
#include "harness/failure.hpp"
#include "harness/os/find_program.hpp"

namespace squall::harness::experiment {
namespace {

void replace_definition(const std::string& file, Plan& plan) {
    if (plan.service.empty()) {
        throw UsageError("--system: the plan is not that of a service; for a program, use --bin");
    }
    Plan described = plan;
    described.service.clear();
    apply_description(file, {}, described);
    plan.service = described.service;
    plan.service_file = described.service_file;
    plan.program = described.program;
    plan.user_faults = described.user_faults;
}

void replace_command(const ProgramOptions& options, Plan& plan) {
    if (options.program.empty() || plan.program.empty() || !plan.service.empty()) {
        throw UsageError(
            "--bin, with its arguments after --, can replace only the host or the Maelstrom "
            "program of a plan that has one; for a service, use --system");
    }
    const std::string found = os::find_program(options.program, ".");
    plan.program = {found.empty() ? std::filesystem::absolute(options.program).string() : found};
    plan.program.insert(plan.program.end(), options.arguments.begin(), options.arguments.end());
}

}  // namespace

void replace_program(const PlanOptions& options, Plan& plan) {
    const std::optional<std::string> definition =
        options.service_file.empty() ? find_description(options.system) : options.service_file;
    const bool named = !options.system.empty() && options.system != usual_system;
    if (definition) {
        replace_definition(*definition, plan);
    } else if (named && options.system != plan.system && options.program.program.empty()) {
        throw UsageError(
            fmt::format("--system: the plan is for {}; only a service definition can be replaced",
                        plan.system));
    }
    if (!options.program.program.empty() || !options.program.arguments.empty()) {
        replace_command(options.program, plan);
    }
}

}  // namespace squall::harness::experiment
