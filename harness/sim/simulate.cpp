#include "harness/sim/simulate.hpp"

#include <algorithm>
#include <chrono>
#include <optional>
#include <utility>
#include <variant>
#include <vector>

#include <fmt/format.h>

#include "harness/failure.hpp"
#include "harness/run/run.hpp"
#include "harness/sim/trace_records.hpp"
#include "harness/sim/virtual_cluster.hpp"

namespace squall::harness::sim {

namespace {

/// A little more than the virtual network and disk take: a message; a write with three syncs; a
/// restart.
constexpr AssumedDelays assumed{.link = std::chrono::milliseconds(2),
                                .sync = std::chrono::milliseconds(6),
                                .start = std::chrono::milliseconds(150)};

/// How many events of a run there is room for from the start.
constexpr double events_expected_max = 10'000;

/// At least, until a request counts as never answered.
constexpr int elections_waited = 10;

/// Of those that show whether the cluster still takes any.
constexpr Duration between_writes = std::chrono::milliseconds(50);

/// Carries inputs to the run and its actions to the cluster, moving time from one to the next.
class Driver {
  public:
    Driver(const Plan& plan, const SimulationOptions& options)
        : options_(options),
          traces_(options.keep_traces),
          messages_(options.keep_traces),
          run_(plan),
          cluster_(plan, traces_, messages_, options.assertions_off) {
        simulation_.record.plan = plan;
        simulation_.record.delays = assumed;
        // Each operation begins and ends.
        const double seconds = std::chrono::duration<double>(plan.time_limit).count();
        simulation_.record.events.reserve(static_cast<std::size_t>(
            std::clamp(2 * plan.rate * seconds, 0.0, events_expected_max)));
    }

    Simulation go() {
        RunRecord& record = simulation_.record;
        try {
            feed(Wake{});
            while (!finished_ && record.void_reason.empty()) {
                move();
            }
        } catch (const Failure& failure) {
            record.void_reason = failure.what();
        }
        record.realised = run_.realised();
        record.unplanned_exits = run_.unplanned_exits();
        record.replicas = run_.replicas();
        record.leader_changes = run_.leader_changes();
        record.trace_checks = traces_.results();
        // One alone has nobody to promise anything to.
        if (record.plan.nodes > 1) {
            record.trace_checks.push_back(cluster_.promises());
        }
        record.elapsed = cluster_.now();
        if (record.void_reason.empty()) {
            record.trace_checks.push_back(converge());
            if (record.trace_checks.back().verdict == checker::Verdict::valid) {
                record.trace_checks.push_back(await_answers());
            }
        }
        record.trace_checks.push_back(cluster_.answers());
        simulation_.core_steps = cluster_.core_steps();
        simulation_.traces = traces_.take_records();
        simulation_.messages = messages_.take();
        simulation_.messages_sent = cluster_.traffic().messages;
        simulation_.payload_bytes = cluster_.traffic().payload_bytes;
        return std::move(simulation_);
    }

  private:
    void move() {
        if (++simulation_.steps > options_.events_max) {
            simulation_.record.void_reason = "the simulation did not end within its event limit";
            return;
        }
        if (wake_ && *wake_ <= cluster_.next_event()) {
            cluster_.advance_to(std::max(*wake_, cluster_.now()));
            feed(Wake{});
        } else {
            cluster_.handle_next();
        }
        // What the run asks for may have its result at once, such as a fault's begin.
        for (cluster_.take_inputs(inputs_); !inputs_.empty(); cluster_.take_inputs(inputs_)) {
            for (const Input& input : inputs_) {
                feed(input);
            }
        }
    }

    /// The run is over, and nothing is broken any more but what was given up for ever: within the
    /// recovery bound every other node has to know what any of them knows to be committed, and a
    /// write has to be taken: reads need no log.
    checker::Check converge() {
        checker::Check check;
        check.name = "convergence";
        check.detector = "trace";
        const std::vector<NodeId>& without = run_.given_up();
        const raft::Index committed = cluster_.highest_commit(without);
        const Time end = cluster_.now() + simulation_.record.plan.recovery_bound;
        std::optional<NodeId> behind = cluster_.behind(committed, without);
        const bool owes_writes = cluster_.majority_runs(without);
        bool written = !owes_writes;
        for (Time next_write = cluster_.now();
             (!written || behind || !cluster_.members_restored()) &&
             cluster_.next_event() <= end;) {
            if (!written && cluster_.now() >= next_write) {
                cluster_.write_something();
                next_write = cluster_.now() + between_writes;
            }
            cluster_.handle_next();
            cluster_.take_inputs(inputs_);
            behind = cluster_.behind(committed, without);
            written = written || cluster_.highest_commit(without) > committed;
        }
        if (!written) {
            check.verdict = checker::Verdict::invalid;
            check.reason = fmt::format(
                "no write was taken within {:.3f} s, the bound, after the final reads, though a "
                "majority was up and connected",
                std::chrono::duration<double>(simulation_.record.plan.recovery_bound).count());
        }
        if (!behind && !cluster_.members_restored()) {
            check.verdict = checker::Verdict::invalid;
            check.reason = fmt::format(
                "not every node was a voter again within {:.3f} s, the bound, after the final "
                "reads, "
                "though the leader had been asked for that",
                std::chrono::duration<double>(simulation_.record.plan.recovery_bound).count());
        }
        if (behind) {
            check.verdict = checker::Verdict::invalid;
            check.node = *behind;
            check.reason = fmt::format(
                "n{} had not applied index {} within {:.3f} s, the bound, after the final reads, "
                "though {}",
                *behind,
                committed,
                std::chrono::duration<double>(simulation_.record.plan.recovery_bound).count(),
                without.empty() ? "everything was whole"
                                : "it is of the quorum that was healed, which was whole");
        }
        return check;
    }

    /// Nobody asks any more, and everything that is not given up is whole. So every request that a
    /// node still has is as old as this takes, which is many elections.
    checker::Check await_answers() {
        checker::Check check;
        check.name = "unanswered";
        check.detector = "answers";
        const std::vector<NodeId>& without = run_.given_up();
        if (!cluster_.majority_runs(without)) {
            check.idle = true;
            check.details = {"not judged: no majority was up in the end"};
            return check;
        }
        const Plan& plan = simulation_.record.plan;
        const Duration patience =
            std::max(plan.recovery_bound, elections_waited * plan.timing.election_max);
        const Time end = cluster_.now() + patience;
        while (cluster_.owing_answers(without) && cluster_.next_event() <= end) {
            cluster_.handle_next();
            cluster_.take_inputs(inputs_);
        }
        if (const std::optional<NodeId> silent = cluster_.owing_answers(without)) {
            check.verdict = checker::Verdict::invalid;
            check.node = *silent;
            check.reason = fmt::format(
                "n{} had a client's request and did not answer it within {:.3f} s after the final "
                "reads, though everything was whole and others were answered",
                *silent,
                history::to_seconds(patience));
        }
        return check;
    }

    void feed(const Input& input) {
        run_.on(cluster_.now(), input, actions_);
        for (RunAction& action : actions_) {
            std::visit([this](auto&& each) { carry_out(std::move(each)); }, std::move(action));
        }
        wake_ = run_.next_wake();
    }

    void carry_out(Record&& action) {
        RunRecord& record = simulation_.record;
        (action.audit ? record.audit_events : record.events).push_back(std::move(action.event));
    }

    void carry_out(Invoke&& action) { cluster_.invoke(action.invocation); }

    void carry_out(Abandon&& action) { cluster_.abandon(action.op); }

    void carry_out(Inject&& action) { cluster_.inject(action.id, action.fault); }

    void carry_out(Heal&& action) { cluster_.heal(action.id); }

    void carry_out(Finish&&) { finished_ = true; }

    SimulationOptions options_;
    TraceFeed traces_;
    MessageLog messages_;
    Run run_;
    std::optional<Time> wake_;  ///< Of the run. Nothing but an input changes it.
    VirtualCluster cluster_;
    std::vector<Input> inputs_;       ///< Of the event that was handled last.
    std::vector<RunAction> actions_;  ///< Of the input that was fed last.
    Simulation simulation_;
    bool finished_ = false;
};

}  // namespace

Simulation simulate(const Plan& plan, const SimulationOptions& options) {
    return Driver(plan, options).go();
}

}  // namespace squall::harness::sim
