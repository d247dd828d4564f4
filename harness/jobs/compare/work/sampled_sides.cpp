#include "harness/jobs/compare/work/sampled_sides.hpp"

#include <algorithm>

#include "harness/support/os/files.hpp"
#include "harness/support/shell_word.hpp"
#include "harness/systems/services/description.hpp"
#include "harness/systems/services/settings.hpp"

namespace squall::harness::compare::work {

bool share_samples(const CompareOptions& options, const ComparedSides& sides) {
    if (!sides.like || sides.like->service.empty()) {
        return false;
    }
    const Plan& like = *sides.like;
    const auto follows = [&like](const campaign::NodeProgram& side, const std::string& command) {
        return (command.empty() || split_command("", command).size() == 1) &&
               services::sampled_settings(side.applied_to(like).service, like.service_file) ==
                   services::sampled_settings(like.service, like.service_file);
    };
    return follows(sides.real_base, options.base_command) &&
           follows(sides.real_patch, options.patch_command) &&
           (options.commands() || os::content_of(sides.real_base.service_file) ==
                                      os::content_of(sides.real_patch.service_file));
}

campaign::NodeProgram with_samples(campaign::NodeProgram side, const Plan& like, const Plan& plan) {
    const std::vector<std::string> samples =
        services::sampled_settings(plan.service, plan.service_file);
    if (samples.empty()) {
        return side;
    }
    const auto command_of = [](const Plan& defined) {
        return services::definition_of(defined).value_or(services::Description()).command;
    };
    Plan own = side.applied_to(like);
    const std::vector<std::string> before = command_of(own);
    side.service = own.service = services::with_settings(own.service, own.service_file, samples);
    side.service_file = own.service_file;
    const std::vector<std::string> after = command_of(own);
    // The other words may have been redirected to the side's own build.
    for (std::size_t i = 1; i < std::min(side.program.size(), after.size()); ++i) {
        side.program[i] = before.at(i) == after[i] ? side.program[i] : after[i];
    }
    return side;
}

}  // namespace squall::harness::compare::work
