#include "harness/experiment/replace_program.hpp"

#include <filesystem>
#include <optional>
#include <vector>

#include <fmt/format.h>

#include "harness/experiment/plan_check.hpp"
#include "harness/experiment/service.hpp"
#include "harness/failure.hpp"
#include "harness/os/find_program.hpp"
#include "harness/remark.hpp"
#include "harness/services/settings.hpp"

namespace squall::harness::experiment {
namespace {

void replace_definition(const std::string& file, Plan& plan) {
    if (plan.service.empty()) {
        throw UsageError("--system: the plan is not that of a service; for a program, use --bin");
    }
    const auto settings = services::chosen_settings(plan.service, plan.service_file);
    plan.service.clear();
    reapply_description(file, settings, plan);
    check_plan(PlanSource(), plan, Tier::processes);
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

/// A node that cannot open its script would only exit, without a remedy.
void note_missing_files(const Plan& plan) {
    std::vector<std::string> paths = plan.program;
    if (!plan.service.empty()) {
        paths.assign(plan.service.find("{folder}") == std::string::npos ? 0 : 1, plan.service_file);
    }
    for (const std::string& word : paths) {
        const std::filesystem::path path(word);
        if (std::error_code ignored;
            path.is_absolute() && !std::filesystem::exists(path.parent_path(), ignored)) {
            remark(
                "squall: note: the plan's directory {} does not exist; name another build with "
                "{}\n",
                path.parent_path().string(),
                plan.service.empty() ? "--bin" : "--system");
            return;
        }
    }
}

}  // namespace

void replace_program(const PlanOptions& options, Plan& plan) {
    const std::optional<std::string> definition =
        options.service_file.empty() ? find_description(options.system) : options.service_file;
    const bool named = options.tier == Tier::processes && !options.system.empty();
    if (definition) {
        replace_definition(*definition, plan);
    } else if (named && options.system != plan.system) {
        throw UsageError(
            fmt::format("--system: the plan is for {}; only a service definition can be replaced",
                        plan.system));
    }
    if (!options.program.program.empty() || !options.program.arguments.empty()) {
        replace_command(options.program, plan);
    }
    note_missing_files(plan);
}

}  // namespace squall::harness::experiment
