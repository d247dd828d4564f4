#include "harness/jobs/compare/work/real_plans.hpp"

#include <filesystem>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "harness/jobs/compare/real_programs.hpp"
#include "harness/jobs/experiment/this_machine.hpp"
#include "harness/jobs/request/resolve.hpp"
#include "harness/support/failure.hpp"
#include "harness/support/os/tool.hpp"
#include "harness/systems/profile.hpp"
#include "history/random.hpp"

namespace squall::harness::compare::work {

NodeVersion node_version(const std::string& program) {
    const os::ScratchDirectory scratch("");
    try {
        const std::string help = os::run_tool({.words = {program, "--help"},
                                               .log = scratch.path() + "/help",
                                               .limit = std::chrono::seconds(5)})
                                     .output;
        const auto has = [&help](const char* flag) { return help.find(flag) != std::string::npos; };
        if (has("--keep-level-2")) {
            return NodeVersion::newest;
        }
        return has("--peers") && !has("--join") ? NodeVersion::fixed_members : NodeVersion::earlier;
    } catch (const Failure&) {
        return NodeVersion::earlier;  // If the program is broken, its runs report that.
    }
}

RealPlans::RealPlans(const CompareOptions& options,
                     const CompareSession& session,
                     const ComparedSides& sides,
                     NodeVersion version,
                     Tier tier)
    : version_(version), prefers_disks_(needs_disk_faults(session.found.changes)) {
    const systems::Machine& machine = experiment::this_machine();
    const auto add = [&](const std::string& name, request::Request asked) {
        asked.tier = tier;
        asked.add(options.plan);  // It has at most --ignore-check.
        if (auto classes = session.fault_classes) {
            // The classes may have been validated only for the simulator.
            const Plan plan = request::describe(asked, machine);
            const systems::Profile profile(plan, tier, machine);
            std::erase_if(*classes,
                          [&](const std::string& each) { return !profile.is_possible(each); });
            asked.add("faults",
                      classes->empty() ? "none" : fmt::format("{}", fmt::join(*classes, ",")));
        }
        // The first plan may probe the machine, which threads must not do.
        static_cast<void>(planners_.try_emplace(name, asked, machine).first->second.searched(0));
    };
    const bool emulated = tier == Tier::simulation;
    add(node_profile, emulated ? request::Request().add("emulate", "") : request::Request());
    for (const std::string& program : sides.api_programs) {
        add(program,
            request::Request()
                .add("system", "maelstrom")
                .add("bin", sides.base.examples.at(program))
                .add("workload", program == "election_service" ? "election" : "lin-kv")
                .add("election-timeout", "0.6")
                .add("faults",
                     emulated ? "partition,kill,pause,power,disk,stall" : "partition,kill,power"));
    }
}

Plan RealPlans::operator()(const std::string& profile, std::uint64_t seed) const {
    using enum search::Feature;
    const auto required =
        prefers_disks_ && seed % 3 == 0 ? search::FeatureSet{power, disk} : search::FeatureSet();
    const Plan plan =
        planners_.at(profile).searched(seed, version_ == NodeVersion::newest, required);
    return version_ == NodeVersion::fixed_members ? with_single_operations(with_fixed_members(plan))
                                                  : plan;
}

EmulatedPlans::EmulatedPlans(const RealPlans& plans,
                             const CompareSession& session,
                             const ComparedSides& sides)
    : plans_(plans), profiles_(sides.api_programs) {
    if (changes_node_program(session.found.changes) || profiles_.empty()) {
        // It gets as many plans as the examples together.
        profiles_.insert(
            profiles_.begin(), std::max<std::size_t>(profiles_.size(), 1), node_profile);
    }
}

Plan EmulatedPlans::next(std::uint64_t seed) {
    std::unique_lock lock(mutex_);
    const std::string profile = !preferred_.empty() && ++turns_ % 4 != 0
                                    ? preferred_[history::mix(seed) % preferred_.size()]
                                    : profiles_[general_turns_++ % profiles_.size()];
    lock.unlock();
    return plans_(profile, seed);
}

void EmulatedPlans::prefer(const Plan& plan) {
    const std::string profile =
        !plan.emulated_node.empty()
            ? node_profile
            : std::filesystem::path(plan.program.front()).filename().string();
    const std::scoped_lock lock(mutex_);
    if (std::ranges::count(profiles_, profile) > 0 &&
        std::ranges::count(preferred_, profile) == 0) {
        preferred_.push_back(profile);
    }
}

}  // namespace squall::harness::compare::work
