#include "harness/compare/work/sides.hpp"

#include <utility>

#include <fmt/format.h>

#include "harness/compare/work/judged.hpp"
#include "harness/compare/work/scratch.hpp"
#include "harness/remark.hpp"

namespace squall::harness::compare::work {

std::shared_ptr<campaign::Executor> ComparedSides::simulator(
    bool of_patch, const std::string& log, const std::atomic<int>& stop_requests) const {
    if (base_host) {
        return of_patch ? patch_host : base_host;
    }
    return std::make_shared<RunnerExecutor>(
        (of_patch ? patch : base).simulator, log, stop_requests);
}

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
    if (options.described() && options.plan_file.empty()) {
        sides.asked = plan_options(options);
        sides.like = experiment::make_plan(sides.asked, found.seed);
    }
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

}  // namespace squall::harness::compare::work
