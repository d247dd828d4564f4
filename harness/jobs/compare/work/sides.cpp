#include "harness/jobs/compare/work/sides.hpp"

#include <cstdlib>
#include <utility>

#include <fmt/format.h>

#include "harness/jobs/compare/real_programs.hpp"
#include "harness/jobs/compare/work/judged.hpp"
#include "harness/jobs/compare/work/sampled_sides.hpp"
#include "harness/jobs/compare/work/scratch.hpp"
#include "harness/jobs/experiment/this_machine.hpp"
#include "harness/support/remark.hpp"

namespace squall::harness::compare::work {
namespace {

void note_missing_simulator(const ComparedSides& sides, compare::Comparison& found) {
    // What the base lacks outside of its Raft, the patch's side lacks as well.
    const bool of_base = sides.base.simulator.empty();
    const BuiltSide& side = of_base ? sides.base : sides.patch;
    if (side.simulator.empty()) {
        found.remarks.push_back(fmt::format(
            "the simulator of the {} cannot be built, so only real processes are compared: {}",
            of_base ? "base" : "patch",
            side.problem.substr(0, side.problem.find('\n'))));
        remark("squall: note: {}\n", found.remarks.back());
    }
}

void start_coverage(compare::PatchSites sites, ComparedSides& sides, CompareSession& session) {
    if (!sides.patch.not_instrumented.empty()) {
        remark(
            "squall: note: this comparison can detect failures but cannot pass the patch, because "
            "coverage cannot be measured: {}\n",
            sides.patch.not_instrumented);
    }
    sides.probes = std::make_shared<const compare::ProbeMap>(
        std::move(sites), sides.patch.probes, sides.patch.not_instrumented);
    session.found.coverage = compare::Coverage(sides.probes);
    session.probes = sides.probes;
}

}  // namespace

std::shared_ptr<campaign::Executor> ComparedSides::simulator(
    bool of_patch, const std::string& log, const std::atomic<int>& stop_requests) const {
    if (emulated) {
        return std::make_shared<SideEmulator>(*this, of_patch);
    }
    if (base_host) {
        return of_patch ? patch_host : base_host;
    }
    return std::make_shared<RunnerExecutor>(
        (of_patch ? patch : base).simulator, log, stop_requests, of_patch ? probes : nullptr);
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
    found.not_taken = trees.not_taken;
    found.remarks.insert(found.remarks.end(), trees.remarks.begin(), trees.remarks.end());
    for (const std::string& said : trees.remarks) {
        remark("squall: note: {}\n", said);
    }
    ComparedSides sides;
    if (options.described() && options.plan_file.empty()) {
        sides.like =
            sides.planner.emplace(plan_options(options), experiment::this_machine()).common();
    }
    if (trees.base.tree == trees.patch.tree) {
        return sides;
    }
    const std::vector<std::string> examples = !options.described()
                                                  ? compare::api_programs_for(trees.changes)
                                                  : std::vector<std::string>();
    std::vector<std::string> changed;
    changed.reserve(trees.changes.size());
    for (const compare::ChangedFile& file : trees.changes) {
        changed.push_back(file.path);
    }
    compare::PatchSites sites = compare::sites_of(checkout.patched_files(trees));
    const auto build = [&](const compare::Side& side, const char* name) {
        remark("squall: building the {}, {}\n", name, side.name);
        return build_side(
            checkout,
            side,
            {.role = name,
             .cache = compare_cache_directory(),
             .scratch = scratch,
             .log = fmt::format("{}/{}-build.log", session.directory, name),
             .jobs = options.jobs,
             .base_tree = trees.base.tree,
             .changed = &side == &trees.patch ? changed : std::vector<std::string>(),
             .sites = &side == &trees.patch && !sites.sites.empty() ? &sites : nullptr,
             .examples = examples,
             .stop_requests = &session.stop_requests});
    };
    sides.base = build(trees.base, "base");
    sides.patch = build(trees.patch, "patch");
    note_missing_simulator(sides, found);
    start_coverage(std::move(sites), sides, session);
    sides.real_base = {.node_binary = sides.base.node, .program_paths = sides.base.examples};
    sides.real_patch = {.node_binary = sides.patch.node, .program_paths = sides.patch.examples};
    sides.api_programs = examples;
    std::erase_if(sides.api_programs, [&](const std::string& name) {
        return !sides.base.examples.contains(name) || !sides.patch.examples.contains(name);
    });
    return sides;
}

}  // namespace squall::harness::compare::work
