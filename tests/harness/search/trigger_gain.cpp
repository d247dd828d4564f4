// For `scripts/measure triggers`: simulates the same short plans without and with message triggers,
// and prints the two numbers of failures.
#include <exception>
#include <iostream>
#include <string>
#include <vector>

#include "harness/jobs/campaign/executor.hpp"
#include "harness/jobs/experiment/this_machine.hpp"
#include "harness/jobs/request/planner.hpp"
#include "harness/search/short_plan.hpp"

namespace squall::harness {
namespace {

void measure_trigger_gain(const std::vector<std::string>& words) {
    const std::uint64_t first = std::stoull(words.at(0));
    const std::uint64_t end = first + std::stoull(words.at(1));
    request::Request request{.tier = Tier::simulation};
    request.add("swarm", "");
    if (words.size() > 3) {
        request.set_command({words.begin() + 2, words.end()});
    } else {
        request.add("bug", words.at(2));
    }
    const request::Planner planner(request, experiment::this_machine());
    campaign::Simulator simulator(campaign::short_run_budget);
    for (const bool triggers : {false, true}) {
        int failures = 0;
        for (std::uint64_t seed = first; seed < end; ++seed) {
            Plan plan = search::short_plan(planner.plan(seed), {.triggers = triggers});
            plan.extra_checks.clear();  // Real processes lack them.
            failures += simulator.run(plan, {}).verdict() == TrialVerdict::failed ? 1 : 0;
        }
        std::cout << failures << '\n';
    }
}

}  // namespace
}  // namespace squall::harness

int main(int argc, char** argv) {
    try {
        squall::harness::measure_trigger_gain({argv + 1, argv + argc});
        return 0;
    } catch (const std::exception& error) {
        std::cerr << error.what() << "\nusage: trigger-gain SEED PLANS (BUG | HOST ARGUMENT...)\n";
        return 1;
    }
}
