#include "harness/campaign/shrink_run.hpp"

#include <cstdint>
#include <utility>

#include <fmt/format.h>

#include "harness/campaign/shrink_processes.hpp"
#include "harness/campaign/shrink_work.hpp"
#include "harness/experiment/simulated_run.hpp"
#include "harness/experiment/version.hpp"
#include "harness/judge/judge.hpp"
#include "harness/shrink/session.hpp"
#include "harness/shrink/size.hpp"

namespace squall::harness::campaign {
namespace {

using shrink::SessionOptions;
using shrink::Shrunk;

class SimulatedShrinking final : public ShrinkWork {
  public:
    using ShrinkWork::ShrinkWork;

  protected:
    [[nodiscard]] Shrunk search() override {
        SessionOptions session = shrink::exact();
        session.run = [this](const Plan& plan) {
            return fails(judge(sim::simulate(plan).record,
                               {.version = experiment::version(), .command = "sim"}));
        };
        session.out_of_time = [this] { return elapsed() >= options().budget; };
        session.stop = [this] { return interrupted(); };
        std::uint64_t tried = 0;
        session.learn = [&](const Plan&, const shrink::Tried&, const Plan& best) {
            ++tried;
            show(fmt::format("  shrinking for {:.0f} s, {} plans tried, smallest so far: {}",
                             history::to_seconds(elapsed()),
                             tried,
                             shrink::to_text(size(best))));
        };
        return shrink::shrink(run().observed, session);
    }

    void keep(const Shrunk& shrunk) override {
        experiment::SimulatedRun smallest = experiment::simulate_with_traces(shrunk.plan);
        note(shrunk, smallest.results);
        experiment::write_simulated_run(directory(), smallest);
    }
};

}  // namespace

int shrink_run(const FailedRun& run, const ShrinkOptions& options) {
    return run.command == "sim" ? SimulatedShrinking(run, options).go()
                                : shrink_on_processes(run, options);
}

}  // namespace squall::harness::campaign
