#include "harness/compare/work/shrink.hpp"

#include <cstdio>
#include <utility>

#include <fmt/format.h>

#include "harness/campaign/failed_run.hpp"
#include "harness/compare/work/judged.hpp"
#include "harness/compare/work/process_shrink.hpp"
#include "harness/experiment/live_line.hpp"
#include "harness/os/tool.hpp"
#include "harness/remark.hpp"
#include "harness/shrink/session.hpp"
#include "harness/shrink/size.hpp"
#include "harness/tier.hpp"

namespace squall::harness::compare::work {
namespace {

using Clock = std::chrono::steady_clock;

class FailureShrinking {
  public:
    FailureShrinking(CompareSession& session, CompareRunner& base, CompareRunner& patch)
        : session_(session), base_(base), patch_(patch) {}

    void shrink(compare::KeptFailure& failure, Clock::time_point until) {
        const std::string directory = session_.directory + "/" + failure.directory;
        const auto failed = campaign::read_failed_run(directory, failure.check);
        if (!failed) {
            return;
        }
        const shrink::Shrunk shrunk = search(*failed, failure.check, until);
        if (shrunk.confirmed.failed == 0) {
            return;
        }
        JudgedRun patch = simulate_on(patch_, shrunk.plan);
        if (const checker::Check* check = find_check(patch.results, failure.check)) {
            failure.reason = check->reason;
            failure.details = check->details;
        }
        JudgedRun base = simulate_on(base_, shrunk.plan);
        const bool base_fails = shrink::fails(base.results, failure.check);
        failure.base_on_shrunk =
            base_fails ? "fails, too"
                       : fmt::format("is {}", harness::to_string(base.results.verdict));
        failure.reproduced = compare::Reproduced{.failed = shrunk.confirmed.failed,
                                                 .runs = shrunk.confirmed.runs,
                                                 .base_failed = base_fails ? 1U : 0U,
                                                 .base_runs = 1};
        failure.shrunk = fmt::format(
            "{} (from {})",
            shrink::to_text(shrink::size_of(shrunk.plan, failed->observed.operations.size())),
            shrink::to_text(
                shrink::size_of(failed->observed.plan, failed->observed.operations.size())));
        failure.directory += "/shrunk";
        write_judged(directory + "/shrunk", std::move(patch), &failure);
        write_judged(directory + "/shrunk-on-base", std::move(base), nullptr);
    }

  private:
    shrink::Shrunk search(const campaign::FailedRun& failed,
                          const std::string& check,
                          Clock::time_point until) {
        shrink::SessionOptions options = shrink::exact();
        std::uint64_t tried = 0;
        options.run = [&](const Plan& plan) {
            show(++tried);
            return shrink::fails(simulate_on(patch_, plan).results, check);
        };
        options.out_of_time = [until] { return Clock::now() >= until; };
        options.stop = [this] { return session_.stop_requests > 0; };
        return shrink::shrink(failed.observed, options);
    }

    void show(std::uint64_t tried) {
        if (experiment::on_terminal() && tried % 20 == 0) {
            experiment::show_in_place(fmt::format("  shrinking, {} plans tried", tried));
        }
    }

    CompareSession& session_;
    CompareRunner& base_;
    CompareRunner& patch_;
};

bool can_be_shrunk(const compare::KeptFailure& failure) {
    return failure.patch && failure.tier == Tier::simulation && !failure.simulator_died;
}

void shrink_simulated(CompareSession& session,
                      const ComparedSides& sides,
                      Clock::time_point until) {
    const std::string log = session.directory + "/shrink-runner.log";
    CompareRunner base(sides.base.simulator, log, session.stop_requests);
    CompareRunner patch(sides.patch.simulator, log, session.stop_requests);
    // What convicts the patch comes first.
    for (const bool convicting : {true, false}) {
        for (compare::KeptFailure& failure : session.found.failures) {
            if (can_be_shrunk(failure) && Clock::now() < until &&
                session.found.decider.convicted_by(failure.check) == convicting) {
                FailureShrinking(session, base, patch).shrink(failure, until);
            }
        }
    }
}

}  // namespace

void shrink_failures(CompareSession& session,
                     const ComparedSides& sides,
                     std::chrono::nanoseconds budget) {
    if (session.found.decision.verdict != compare::Verdict::introduces_failures) {
        return;
    }
    const Clock::time_point until = Clock::now() + budget;
    try {
        if (sides.simulated()) {
            shrink_simulated(session, sides, until);
        }
        CompareSession::hide_progress();
        for (compare::KeptFailure& failure : session.found.failures) {
            const auto left = until - Clock::now();
            if (failure.patch && failure.tier == Tier::processes &&
                left > Clock::duration::zero()) {
                shrink_on_processes(session, sides.real_base, sides.real_patch, failure, left);
            }
        }
    } catch (const os::Interrupted&) {
        session.found.interrupted = true;
    }
    CompareSession::hide_progress();
}

}  // namespace squall::harness::compare::work
