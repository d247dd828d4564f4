#include "harness/search/shrink/session.hpp"

namespace squall::harness::shrink {

Shrunk shrink(const ObservedRun& run, const SessionOptions& options) {
    Shrinker shrinker(run, options.shrinker);
    Shrunk shrunk;
    const auto fails = [&](const Plan& plan) {
        ++shrunk.runs;
        const bool failed = options.run(plan);
        shrunk.base = failed ? Rate{.failed = 1, .runs = 1} : shrunk.base;
        return failed;
    };
    while (const std::optional<Plan> candidate = shrinker.next()) {
        if (options.stop(shrinker.best())) {
            shrunk.complete = false;
            break;
        }
        // The first candidates replay the recorded run. If none fails, the plan itself must.
        if (shrinker.started() && !shrunk.reproduced() && !fails(run.plan)) {
            break;
        }
        shrinker.verdict(fails(*candidate));
    }
    shrunk.attempts = shrinker.attempts();
    if (shrunk.reproduced()) {
        shrunk.plan = shrinker.best();
        ++shrunk.runs;
        const auto& confirm = options.confirm ? options.confirm : options.run;
        shrunk.confirmed = {.failed = confirm(shrunk.plan) ? 1U : 0U, .runs = 1};
    }
    return shrunk;
}

}  // namespace squall::harness::shrink
