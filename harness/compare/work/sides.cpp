#include "harness/compare/work/sides.hpp"

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <system_error>
#include <utility>

#include <fmt/format.h>

#include "harness/compare/work/scratch.hpp"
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

campaign::NodeProgram side_of(const CompareOptions& options,
                              const std::string& flag,
                              const std::string& command,
                              const std::string& wrapper_path) {
    std::vector<std::string> words = split_command(flag, command);
    words.front() = program_path(flag, words.front());
    if (options.system != "raft-node") {
        return {.node_binary = "", .program = std::move(words)};
    }
    return {.node_binary = words.size() == 1 ? words.front()
                                             : wrapper(fs::absolute(wrapper_path).string(), words),
            .program = {}};
}

}  // namespace

ComparedSides build_sides(const CompareOptions& options,
                          const std::string& scratch,
                          CompareSession& session) {
    GitCheckout checkout(scratch, session.stop_requests);
    CompareTrees trees = checkout.trees(options.base, options.patch);
    compare::Comparison& found = session.found;
    found.base = trees.base;
    found.patch = trees.patch;
    found.changes = trees.changes;
    session.bug_sites = checkout.bug_sites(trees.base.tree);
    found.not_taken = trees.not_taken;
    found.remarks.insert(found.remarks.end(), trees.remarks.begin(), trees.remarks.end());
    for (const std::string& said : trees.remarks) {
        remark("squall: note: {}\n", said);
    }
    ComparedSides sides;
    if (trees.base.tree == trees.patch.tree) {
        return sides;
    }
    std::optional<compare::FinishedBuild> finished =
        finished_build(checkout, trees.base.tree, scratch, session.stop_requests);
    std::vector<std::string> changed;
    for (const compare::ChangedFile& file : trees.changes) {
        changed.push_back(file.path);
    }
    if (finished && !compare::can_graft(*finished, scratch, changed)) {
        finished.reset();
    }
    const auto build = [&](const compare::Side& side, const char* name) {
        remark("squall: building the {}, {}\n", name, side.name);
        return build_side(checkout,
                          side,
                          {.role = name,
                           .cache = compare_cache_directory(),
                           .scratch = scratch,
                           .log = fmt::format("{}/{}-build.log", session.directory, name),
                           .jobs = options.jobs,
                           .finished = finished ? &*finished : nullptr,
                           .changed = &side == &trees.patch ? changed : std::vector<std::string>(),
                           .stop_requests = &session.stop_requests});
    };
    sides.base = build(trees.base, "base");
    sides.patch = build(trees.patch, "patch");
    const auto without = [&](const BuiltSide& side, const char* name) {
        if (side.simulator.empty()) {
            found.remarks.push_back(fmt::format(
                "the simulator of the {} cannot be built, so only real processes are compared: {}",
                name,
                side.problem.substr(0, side.problem.find('\n'))));
            remark("squall: note: {}\n", found.remarks.back());
        }
    };
    without(sides.base, "base");
    // What the base lacks outside of its Raft, the patch's side lacks as well.
    if (!sides.base.simulator.empty()) {
        without(sides.patch, "patch");
    }
    sides.real_base.node_binary = sides.base.node;
    sides.real_patch.node_binary = sides.patch.node;
    return sides;
}

ComparedSides named_sides(const CompareOptions& options, CompareSession& session) {
    session.found.base.name = options.base_command;
    session.found.patch.name = options.patch_command;
    ComparedSides sides;
    sides.real_base =
        side_of(options, "--base-cmd", options.base_command, session.directory + "/base-node");
    sides.real_patch =
        side_of(options, "--patch-cmd", options.patch_command, session.directory + "/patch-node");
    return sides;
}

}  // namespace squall::harness::compare::work
