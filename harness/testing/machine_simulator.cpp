#include "harness/testing/machine_simulator.hpp"

#include <utility>
#include <vector>

#include "harness/jobs/experiment/version.hpp"
#include "harness/run/plan/swarm.hpp"
#include "harness/search/shrink/observed_run.hpp"
#include "harness/testing/machine_checks.hpp"
#include "harness/testing/observed_replicas.hpp"
#include "harness/verdict/judge/judge.hpp"
#include "harness/verdict/report/words.hpp"
#include "history/random.hpp"

namespace squall::testing {

using harness::campaign::Trial;

MachineSimulator::MachineSimulator(const StateMachineTest& test,
                                   std::uint64_t seed,
                                   const std::string& repeat)
    : test_(test), plan_(harness::swarm_plan(seed)) {
    plan_.system = harness::state_machine_system;
    plan_.program = {repeat};
    plan_.workload = "commands";
    // The swarm's small limits suit the key-value store; a large snapshot would not arrive in time.
    plan_.limits.reset();
    // These runs have fewer entries than the swarm's, and should take as many snapshots.
    plan_.snapshot_interval /= 4;

    enum Draw : std::uint64_t { slot, kind, input };

    const history::Stream stream(seed, "testing");
    // RapidCheck's sizes go from 0 to 100. The first seeds have small ones, and any eight seeds in
    // a row cover the range.
    const auto size = static_cast<int>(seed % 101 * 13 % 101);
    std::vector<harness::PlannedOperation>& operations = plan_.operations.emplace();
    for (std::uint32_t i = 0; i < test.operations; ++i) {
        harness::PlannedOperation& operation = operations.emplace_back();
        operation.slot = static_cast<std::uint32_t>(stream.below(plan_.concurrency, slot, i));
        operation.node = operation.slot % plan_.nodes + 1;
        operation.at = plan_.time_limit / test.operations * i;
        if (test.queries && stream.below(3, kind, i) == 0) {
            std::string bytes = test.queries(stream.bits(input, i), size);
            operation.request = {"read", '"' + text_of(bytes) + '"', {}};
            inputs_.queries.emplace(operation.request.key, std::move(bytes));
        } else {
            std::string bytes = test.commands(stream.bits(input, i), size);
            const std::string text = text_of(bytes);
            operation.request = {"apply", std::string(command_key), text};
            inputs_.commands.emplace(text, std::move(bytes));
        }
    }
}

Trial MachineSimulator::run(const harness::Plan& plan,
                            const harness::campaign::TrialOptions& options) {
    ObservedReplicas replicas(test_.machine, inputs_);
    harness::experiment::SimulatedRun run;
    run.simulation =
        harness::sim::simulate(plan, {.keep_traces = options.traces, .application = &replicas});
    harness::RunRecord& record = run.simulation.record;
    // They come first, because shrinking preserves the first check that is violated.
    const std::vector<checker::Check> checks = machine_checks(test_, replicas, record.events);
    record.trace_checks.insert(record.trace_checks.begin(), checks.begin(), checks.end());
    run.results = harness::judge(record,
                                 {.budget = harness::campaign::short_run_budget,
                                  .version = harness::experiment::version(),
                                  .command = "sim"});
    if (options.traces) {
        harness::experiment::name_cause(run);
    }
    if (checks.back().verdict == checker::Verdict::invalid) {
        run.results.cause = harness::Headline{checks.back().reason};
    }
    if (run.results.verdict == harness::RunVerdict::invalid) {
        failures_[harness::shrink::failing_check(run.results)] = run;
    } else if (options.traces) {
        for (const auto& [check, failure] : failures_) {
            if (to_json(failure.results.plan) == to_json(plan)) {
                return Trial(failure);
            }
        }
    }
    return Trial(std::move(run));
}

}  // namespace squall::testing
