// The sides of a comparison that are not revisions of Squall's own Raft.
#include <algorithm>
#include <array>
#include <filesystem>
#include <fstream>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "harness/jobs/compare/work/sampled_sides.hpp"
#include "harness/jobs/compare/work/sides.hpp"
#include "harness/jobs/compare/work/user_checkout.hpp"
#include "harness/jobs/experiment/election_time.hpp"
#include "harness/jobs/experiment/output_file.hpp"
#include "harness/jobs/experiment/shipped_hosts.hpp"
#include "harness/jobs/experiment/this_machine.hpp"
#include "harness/support/failure.hpp"
#include "harness/support/os/find_program.hpp"
#include "harness/support/remark.hpp"
#include "harness/support/shell_word.hpp"
#include "harness/systems/host.hpp"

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
    file << "#!/bin/sh\nexec" << as_shell_words(words) << " \"$@\"\n";
    file.close();
    std::error_code error;
    fs::permissions(path, fs::perms::owner_all, error);
    if (!file || error) {
        throw Failure("cannot write " + path);
    }
    return path;
}

std::vector<std::string> bin_command(const CompareOptions& options) {
    std::vector<std::string> words = options.plan.list("arguments");
    words.insert(words.begin(), program_path("--bin", options.plan.text("bin")));
    return words;
}

/// The flags of one side.
struct SideFlags {
    const char* role;  ///< "base" or "patch".
    const std::string& revision;
    const std::string& command;
    const std::vector<std::string>& settings;
};

/// Returns the path of a shipped host in a checkout of its library.
std::string library_host_in(const CompareOptions& options, const UserCheckout& checkout) {
    return fmt::format("{}/{}-host", checkout.tree(), options.library_host);
}

/// Both sides of a library get counters, so that the same toolchain builds them in the same way.
std::string build_command(const CompareOptions& options, const UserCheckout& checkout) {
    if (options.library_host.empty()) {
        return options.build;
    }
    std::string first = options.build.empty() ? "true" : options.build;
    if (!options.definition.empty()) {
        return first;  // A shipped service is built when its plan is made.
    }
    return fmt::format(
        "({}) && SQUALL_COVER=1 {}",
        first,
        experiment::library_build_command(
            options.library_host, checkout.tree(), library_host_in(options, checkout)));
}

/// Builds the side's revision, and makes `asked` name the program or the definition in it.
void build_revision(const CompareOptions& options,
                    const SideFlags& side,
                    UserCheckout& checkout,
                    CompareSession& session,
                    request::Request& asked) {
    const bool patch = &side.revision == &options.patch;
    std::error_code ignored;
    const bool file = patch && fs::is_regular_file(side.revision, ignored);
    const UserCheckout::Commit commit =
        file ? checkout.commit("--base", options.base)
             : checkout.commit(fmt::format("--{}", side.role), side.revision);
    (patch ? session.found.patch : session.found.base).commit = file ? "" : commit.id;
    if (patch && !file && commit.id == session.found.base.commit &&
        options.base_settings == options.patch_settings && options.base_command.empty()) {
        session.found.remarks.emplace_back(
            "the base and the patch are the same commit; to compare uncommitted changes, run "
            "git diff > my.patch, and pass --patch my.patch");
        remark("squall: warning: {}\n", session.found.remarks.back());
    }
    remark("squall: building the {}, {}\n", side.role, side.revision);
    if (const auto output =
            checkout.build(commit, build_command(options, checkout), file ? side.revision : "")) {
        constexpr std::size_t shown = 2000;
        experiment::write_file(fmt::format("{}/{}-build.log", session.directory, side.role),
                               *output);
        throw BuildError(fmt::format("the {}, {},", side.role, side.revision),
                         output->substr(output->size() - std::min(shown, output->size())));
    }
    if (!options.library_host.empty() && !options.definition.empty()) {
        asked.add("system", options.library_host).add("library", checkout.tree());
        return;
    }
    if (!options.library_host.empty()) {
        asked.add("bin", library_host_in(options, checkout));
        return;
    }
    if (asked.has("bin")) {
        // A bare name may be an interpreter in PATH.
        const std::string built = checkout.moved(asked.text("bin"));
        if (asked.text("bin").find('/') != std::string::npos || fs::exists(built, ignored)) {
            asked.add("bin", built);
        }
        return;
    }
    const std::string moved = checkout.moved(options.definition);
    asked.add("system", moved);
    // A revision that lacks the definition gets the one of the working copy.
    if (!fs::exists(moved, ignored)) {
        fs::create_directories(fs::path(moved).parent_path(), ignored);
        fs::copy_file(options.definition, moved, ignored);
    }
}

/// A setting that only one side names has its default on the other, also in a stored plan.
void start_hosts(const CompareOptions& options, const Plan& like, ComparedSides& sides) {
    auto& base = sides.real_base.host_settings =
        systems::read_host_settings(options.base_settings, like);
    auto& patch = sides.real_patch.host_settings =
        systems::read_host_settings(options.patch_settings, like);
    request::Request asked = plan_options(options);
    const Plan usual =
        request::describe(asked.set_command(like.program), experiment::this_machine());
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
std::string lost_trace(const Plan& like, const ComparedSides& sides) {
    const auto traces_of = [&](const campaign::NodeProgram& side) {
        return experiment::this_machine().ask_host(side.applied_to(like)).traces;
    };
    const auto patch = traces_of(sides.real_patch);
    for (const std::string& type : traces_of(sides.real_base)) {
        if (!patch.contains(type)) {
            return type;
        }
    }
    return "";
}

void start_host_coverage(const Plan& plan,
                         UserCheckout& checkout,
                         CompareSession& session,
                         ComparedSides& sides) {
    const auto coverage = find_host_coverage(plan, checkout, session.found.base.commit);
    if (!coverage) {
        remark("squall: note: the host writes no coverage; see docs/reference/compare.md\n");
        return;
    }
    session.found.coverage = Coverage(coverage->map);
    if (!coverage->map->problem.empty()) {
        remark("squall: note: this comparison cannot pass: {}\n",
               session.found.coverage.gaps().front());
    }
    for (const PatchedFile& file : coverage->map->patch.files) {
        const auto unchanged = std::ranges::count(file.lines, ' ', &DiffLine::mark);
        session.found.changes.push_back(
            {file.path, {}, file.lines.size() - static_cast<std::size_t>(unchanged)});
    }
    sides.host_coverage = session.found.coverage.measures_reach() ? coverage : nullptr;
}

/// Returns the side's program. Sets the plan of `sides` if it has none yet.
campaign::NodeProgram user_side(const CompareOptions& options,
                                const SideFlags& side,
                                const std::string& scratch,
                                CompareSession& session,
                                ComparedSides& sides) {
    request::Request asked = plan_options(options);
    const systems::Machine& machine = experiment::this_machine();
    std::optional<UserCheckout> checkout;
    if (!side.revision.empty()) {
        checkout.emplace(
            fmt::format("{}/{}", scratch, side.role), session.stop_requests, options.repository);
        build_revision(options, side, *checkout, session, asked);
    }
    if (!sides.like && options.described()) {
        request::Request base = asked;
        if (base.has("like")) {
            base.erase("system");  // The plan has the text of its definition.
        }
        sides.like = options.plan_file.empty() ? sides.planner.emplace(base, machine).common()
                                               : request::describe(base, machine);
    }
    campaign::NodeProgram program;
    if (sides.like &&
        (checkout || !options.base_settings.empty() || !options.patch_settings.empty())) {
        Plan plan = checkout ? request::describe(asked, machine) : *sides.like;
        if (!side.settings.empty()) {
            options.kind->configure(plan, false, side.settings, machine);
        }
        if (checkout) {
            plan = checkout->moved(std::move(plan));
            const std::string flag(plan.facts().build_flag);
            // The definition itself may be the patch.
            const bool as_base =
                sides.real_base.program == plan.program && sides.real_base.service == plan.service;
            if (!checkout->runs_own_files(flag, plan) && as_base) {
                UserCheckout::refuse(flag, plan);
            }
            if (&side.revision == &options.patch && options.simulates() && !options.emulates()) {
                start_host_coverage(plan, *checkout, session, sides);
            }
        }
        program = {
            .program = plan.program, .service = plan.service, .service_file = plan.service_file};
    }
    if (side.command.empty()) {
        // A stored plan has the command of the side that failed.
        if (program.program.empty() && sides.like) {
            program.program = options.plan.has("bin") ? bin_command(options) : sides.like->program;
        }
        return program;
    }
    const std::string flag = fmt::format("--{}-cmd", side.role);
    std::vector<std::string> words = split_command(flag, side.command);
    words.front() = program_path(flag, words.front());
    if (options.has(Ability::program)) {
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
    if (side.command.empty() && !options.library.system.empty()) {
        const Library& library = options.library;
        parts.insert(parts.end(), {library.system, library.version, library.directory});
    } else if (side.revision.empty() && side.command.empty()) {
        parts.push_back(options.plan.has("bin") ? options.plan.text("bin") : options.system);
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
    sides.sampled = share_samples(options, sides);
    if (options.emulates()) {
        sides.emulated = true;
        if (std::optional<experiment::FailedCalibration> unused; sides.planner) {
            session.measured = experiment::calibrate(*sides.planner, {}, unused);
        }
    } else if (options.simulates() && sides.like) {
        start_hosts(options, *sides.like, sides);
        if (const std::string type = lost_trace(*sides.like, sides); !type.empty()) {
            session.obstacle_to_pass =
                fmt::format("the patch no longer traces {}, so fewer invariants are checked", type);
        }
    }
    return sides;
}

}  // namespace squall::harness::compare::work
