#include "harness/jobs/campaign/shrink_summary.hpp"

#include <algorithm>
#include <filesystem>
#include <string>
#include <system_error>

#include <fmt/format.h>

#include "harness/search/shrink/fault_edits.hpp"
#include "harness/support/remark.hpp"
#include "harness/verdict/report/reproduction.hpp"
#include "nemesis/trigger.hpp"

namespace squall::harness::campaign {
namespace {

void print_faults_left(const Plan& plan) {
    constexpr std::size_t shown_max = 8;
    for (std::size_t i = 0; i < std::min(plan.faults.size(), shown_max); ++i) {
        const nemesis::PlannedFault& fault = plan.faults[i];
        if (fault.when) {
            print_out("  {}  {} for {:.3f} s, at {} after {:.3f} s\n",
                      i == 0 ? "faults    " : "          ",
                      fmt::format("{} ({})",
                                  fault.name,
                                  nemesis::trigger_target_names.at(
                                      static_cast<std::size_t>(fault.when->target))),
                      history::to_seconds(fault.duration),
                      nemesis::describe(*fault.when),
                      history::to_seconds(fault.at));
            continue;
        }
        print_out("  {}  {} from {:.3f} s to {:.3f} s\n",
                  i == 0 ? "faults    " : "          ",
                  fault.action ? shrink::words_of(*fault.action)
                               : fmt::format("{} {}", fault.name, fault.shape),
                  std::chrono::duration<double>(fault.at).count(),
                  std::chrono::duration<double>(fault.at + fault.duration).count());
    }
    if (plan.faults.size() > shown_max) {
        print_out("              ... {} more in plan.json\n", plan.faults.size() - shown_max);
    }
}

}  // namespace

void print_shrunk(const Results& told, const shrink::Shrunk& shrunk, double seconds) {
    const std::vector<report::WayAgain> ways = report::ways_again(told);
    const std::string directory = told.directory + "/shrunk";
    print_out("\nshrunk{}: {} still fails\n",
              shrunk.complete ? "" : " until the budget ran out",
              told.reproduction->check);
    print_out("  before      {}\n", to_text(told.shrunk_to->before));
    print_out("  after       {}\n", to_text(told.shrunk_to->after));
    print_faults_left(shrunk.plan);
    print_out(
        "  tried       {} plans in {} runs and {:.1f} s\n", shrunk.attempts, shrunk.runs, seconds);
    // Where chance is part of it, both rates are worth knowing.
    print_out("  reproduces  {}{}\n",
              ways.front().how_often,
              told.command == "sim" || shrunk.same_runs
                  ? ""
                  : fmt::format("; of the run before shrinking, {}", ways.back().how_often));
    print_out("  replay      {}\n", ways.front().command);
    if (std::error_code ignored; std::filesystem::exists(directory + "/report.html", ignored)) {
        print_out("  report      {}/report.html\n", directory);
        print_out("  next        {}\n", report::next_command(told));
    } else {
        print_out("  kept in     {}\n", directory);
    }
}

}  // namespace squall::harness::campaign
