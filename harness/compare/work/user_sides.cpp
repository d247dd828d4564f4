// The sides of a comparison that are not revisions of Squall's own Raft.
#include <algorithm>
#include <array>
#include <filesystem>
#include <fstream>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "harness/compare/work/sides.hpp"
#include "harness/compare/work/user_checkout.hpp"
#include "harness/experiment/host_options.hpp"
#include "harness/experiment/output_file.hpp"
#include "harness/experiment/service.hpp"
#include "harness/failure.hpp"
#include "harness/os/find_program.hpp"
#include "harness/remark.hpp"
#include "harness/shell_word.hpp"

namespace squall::harness::compare::work {

namespace {

namespace fs = std::filesystem;

std::string program_path(const std::string& flag, const std::string& name) {
    std::string found = os::find_program(name, ".");
    if (found.empty()) {
        throw UsageError(fmt::format("{}: there is no program \"{}\"", flag, name));
    }
    return found;
}

/// A node program that is given the command's own arguments before the harness's.
std::string wrapper(const std::string& path, const std::vector<std::string>& words) {
    std::ofstream file(path, std::ios::trunc);
    file << "#!/bin/sh\nexec";
    for (const std::string& word : words) {
        file << " " << as_shell_word(word);
    }
    file << " \"$@\"\n";
    file.close();
    std::error_code error;
    fs::permissions(path, fs::perms::owner_all, error);
    if (!file || error) {
        throw Failure("cannot write " + path);
    }
    return path;
}

std::vector<std::string> bin_command(const CompareOptions& options) {
    std::vector<std::string> words = options.plan.program.arguments;
    words.insert(words.begin(), program_path("--bin", options.plan.program.program));
    return words;
}

/// The flags of one side.
struct SideFlags {
    const char* role;  ///< "base" or "patch".
    const std::string& revision;
    const std::string& command;
    const std::vector<std::string>& settings;
};

/// Builds the side's revision, and makes `asked` name the program or the definition in it.
void build_revision(const CompareOptions& options,
                    const SideFlags& side,
                    UserCheckout& checkout,
                    CompareSession& session,
                    experiment::PlanOptions& asked) {
    const bool patch = &side.revision == &options.patch;
    std::error_code ignored;
    const bool file = patch && fs::is_regular_file(side.revision, ignored);
    const UserCheckout::Commit commit =
        file ? checkout.commit("--base", options.base)
             : checkout.commit(fmt::format("--{}", side.role), side.revision);
    (patch ? session.found.patch : session.found.base).commit = file ? "" : commit.id;
    remark("squall: building the {}, {}\n", side.role, side.revision);
    if (const auto output = checkout.build(commit, options.build, file ? side.revision : "")) {
        constexpr std::size_t shown = 2000;
        experiment::write_file(fmt::format("{}/{}-build.log", session.directory, side.role),
                               *output);
        throw BuildError(fmt::format("the {}, {},", side.role, side.revision),
                         output->substr(output->size() - std::min(shown, output->size())));
    }
    if (!options.service()) {
        // A bare name may be an interpreter in PATH.
        const std::string built = checkout.moved(asked.program.program);
        if (asked.program.program.find('/') != std::string::npos || fs::exists(built, ignored)) {
            asked.program.program = built;
        }
        return;
    }
    const std::string definition = experiment::find_description(asked.system).value_or("");
    asked.system = checkout.moved(definition);
    // A revision that lacks the definition gets the one of the working copy.
    if (!fs::exists(asked.system, ignored)) {
        fs::create_directories(fs::path(asked.system).parent_path(), ignored);
        fs::copy_file(definition, asked.system, ignored);
    }
}

/// Other flags describe the load or the faults, which the swarm would draw.
bool works_with_swarm(const std::pair<std::string, std::string>& given) {
    constexpr std::array of_host{
        "--set", "--strict-names", "--election-timeout", "--init-timeout", "--version-command"};
    return std::ranges::count(of_host, given.first) > 0;
}

/// A setting that only one side names has its default on the other, also in a stored plan.
void start_hosts(const CompareOptions& options, const Plan& like, ComparedSides& sides) {
    const Plan usual = experiment::plan_of_system(sides.asked);
    auto& base = sides.real_base.host_settings =
        experiment::read_host_settings(options.base_settings, like);
    auto& patch = sides.real_patch.host_settings =
        experiment::read_host_settings(options.patch_settings, like);
    for (const auto& [name, value] : usual.host_settings) {
        if (base.contains(name) || patch.contains(name)) {
            base.try_emplace(name, value);
            patch.try_emplace(name, value);
        }
    }
    sides.base_host =
        std::make_shared<campaign::Simulator>(campaign::short_run_budget, sides.real_base);
    sides.patch_host =
        std::make_shared<campaign::Simulator>(campaign::short_run_budget, sides.real_patch);
}

/// Returns an event type that the base traces and the patch does not, or nothing.
std::string lost_trace(const ComparedSides& sides) {
    const auto traces_of = [&](const campaign::NodeProgram& side) {
        return experiment::ask_host({.program = side.program.front(),
                                     .arguments = {side.program.begin() + 1, side.program.end()},
                                     .init_timeout_s = sides.asked.program.init_timeout_s})
            .traces;
    };
    const auto patch = traces_of(sides.real_patch);
    for (const std::string& type : traces_of(sides.real_base)) {
        if (!patch.contains(type)) {
            return type;
        }
    }
    return "";
}

/// Returns the side's program. Sets the plan of `sides` if it has none yet.
campaign::NodeProgram user_side(const CompareOptions& options,
                                const SideFlags& side,
                                const std::string& scratch,
                                CompareSession& session,
                                ComparedSides& sides) {
    experiment::PlanOptions asked = plan_options(options);
    std::optional<UserCheckout> checkout;
    if (!side.revision.empty()) {
        checkout.emplace(fmt::format("{}/{}", scratch, side.role), session.stop_requests);
        build_revision(options, side, *checkout, session, asked);
    }
    if (!sides.like && options.described()) {
        asked.swarm = options.hosted() && options.faults.empty() &&
                      std::ranges::all_of(asked.given, works_with_swarm);
        sides.asked = experiment::completed(asked);
        sides.like = options.plan_file.empty()
                         ? experiment::make_plan(sides.asked, session.found.seed)
                         : experiment::plan_of_system(sides.asked);
    }
    campaign::NodeProgram program;
    if (sides.like &&
        (checkout || !options.base_settings.empty() || !options.patch_settings.empty())) {
        asked.network = !options.service() ? "" : sides.like->loopback ? "loopback" : "netns";
        Plan plan = checkout ? experiment::plan_of_system(asked) : *sides.like;
        if (!side.settings.empty()) {
            experiment::apply_system_options(
                {.service_settings = side.settings, .network = asked.network}, plan);
        }
        if (checkout) {
            plan = checkout->moved(std::move(plan));
            const char* flag = options.service() ? "--system" : "--bin";
            // The definition itself may be the patch.
            const bool as_base =
                sides.real_base.program == plan.program && sides.real_base.service == plan.service;
            if (!checkout->runs_own_files(flag, plan) && as_base) {
                UserCheckout::refuse(flag, plan);
            }
        }
        program = {
            .program = plan.program, .service = plan.service, .service_file = plan.service_file};
    }
    if (side.command.empty()) {
        // A stored plan has the command of the side that failed.
        if (program.program.empty() && sides.like) {
            program.program = options.service() ? sides.like->program : bin_command(options);
        }
        return program;
    }
    const std::string flag = fmt::format("--{}-cmd", side.role);
    std::vector<std::string> words = split_command(flag, side.command);
    words.front() = program_path(flag, words.front());
    if (options.system != "raft-node") {
        program.program = std::move(words);
    } else {
        const std::string path =
            fs::absolute(session.directory) / fmt::format("{}-node", side.role);
        program.node_binary = words.size() == 1 ? words.front() : wrapper(path, words);
    }
    return program;
}

std::string name_of(const CompareOptions& options, const SideFlags& side) {
    std::vector<std::string> parts{side.revision, side.command};
    if (side.revision.empty() && side.command.empty()) {
        parts.push_back(options.service() ? options.system : options.plan.program.program);
    }
    parts.insert(parts.end(), side.settings.begin(), side.settings.end());
    std::erase(parts, "");
    return fmt::format("{}", fmt::join(parts, " "));
}

}  // namespace

ComparedSides user_sides(const CompareOptions& options,
                         const std::string& scratch,
                         CompareSession& session) {
    const SideFlags base{"base", options.base, options.base_command, options.base_settings};
    const SideFlags patch{"patch", options.patch, options.patch_command, options.patch_settings};
    session.found.base.name = name_of(options, base);
    session.found.patch.name = name_of(options, patch);
    ComparedSides sides;
    sides.real_base = user_side(options, base, scratch, session, sides);
    sides.real_patch = user_side(options, patch, scratch, session, sides);
    if (options.hosted() && sides.like) {
        start_hosts(options, *sides.like, sides);
        if (const std::string type = lost_trace(sides); !type.empty()) {
            session.obstacle_to_pass =
                fmt::format("the patch no longer traces {}, so fewer invariants are checked", type);
        }
    }
    return sides;
}

}  // namespace squall::harness::compare::work
