#include "harness/drivers/sim/simulate.hpp"

#include <algorithm>
#include <chrono>
#include <optional>
#include <utility>
#include <variant>
#include <vector>

#include "harness/drivers/sim/trace_records.hpp"
#include "harness/drivers/sim/virtual_cluster.hpp"
#include "harness/run/run.hpp"
#include "harness/run/trace_setup.hpp"
#include "harness/support/failure.hpp"

namespace squall::harness::sim {

namespace {

/// A little more than the virtual network and disk take: a message; a write with three syncs; a
/// restart.
constexpr AssumedDelays assumed{.link = std::chrono::milliseconds(2),
                                .sync = std::chrono::milliseconds(6),
                                .start = std::chrono::milliseconds(150)};

/// How many events of a run there is room for from the start.
constexpr double events_expected_max = 10'000;

TraceFeed feed_for(const Plan& plan, bool keep) {
    TraceFeed feed(keep);
    set_up_for(plan, feed.checker());
    return feed;
}

/// Carries inputs to the run and its actions to the cluster, moving time from one to the next.
class Driver {
  public:
    Driver(const Plan& plan, const SimulationOptions& options, const MakeWorld& make_world)
        : options_(options),
          traces_(feed_for(plan, options.keep_traces)),
          messages_(options.keep_traces && options.keep_messages),
          run_(plan),
          cluster_(make_world(traces_, messages_)) {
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
            cluster_->start_up();
            origin_ = cluster_->now();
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
        record.recovery = run_.recovery();
        record.error_responses = run_.error_responses();
        record.leader_changes = run_.leader_changes();
        record.trace_checks = traces_.results();
        record.elapsed = cluster_->now() - origin_;
        cluster_->conclude(record, run_.given_up());
        add_late_findings(record);
        simulation_.core_steps = cluster_->core_steps();
        simulation_.traces = traces_.take_records();
        simulation_.messages = messages_.take();
        simulation_.messages_sent = cluster_->traffic().messages;
        simulation_.payload_bytes = cluster_->traffic().payload_bytes;
        simulation_.syncs = cluster_->syncs();
        if (origin_ != Time{}) {
            count_from_origin();
        }
        return std::move(simulation_);
    }

  private:
    /// All that happened during the start-up gets the time 0.
    void count_from_origin() {
        const auto shift = [this](Time& time) { time = std::max(time, origin_) - origin_; };
        for (checker::TraceRecord& trace : simulation_.traces) {
            trace.raw_time_ns = std::max<std::int64_t>(trace.raw_time_ns - origin_.count(), 0);
        }
        for (NodeMessage& message : simulation_.messages) {
            shift(message.sent);
            shift(message.received);
        }
        for (checker::Check& check : simulation_.record.trace_checks) {
            for (checker::QuotedMessage& message : check.messages) {
                shift(message.sent);
            }
        }
    }

    /// Nodes may also crash or violate an invariant in the time that the conclusion lets pass.
    void add_late_findings(RunRecord& record) {
        cluster_->take_inputs(inputs_);
        for (const Input& input : inputs_) {
            const auto* exited = std::get_if<NodeExited>(&input);
            if (exited != nullptr && !exited->by_fault) {
                record.unplanned_exits.push_back(*exited);
            }
        }
        for (checker::Check& late : traces_.results()) {
            const auto found =
                std::ranges::find(record.trace_checks, late.name, &checker::Check::name);
            if (found == record.trace_checks.end()) {
                continue;
            }
            checker::Check& check = *found;
            // A check that is idle, or that messages have decided, lacks the traces that it needs.
            if (late.verdict == checker::Verdict::invalid && check.verdict != late.verdict &&
                !check.idle && check.detector == late.detector) {
                check = std::move(late);
            }
        }
    }

    void move() {
        if (++simulation_.steps > options_.events_max) {
            simulation_.record.void_reason = "the simulation did not end within its event limit";
            return;
        }
        if (options_.ends_early && options_.ends_early(simulation_.record)) {
            feed(ViolationFound{});
        } else if (wake_ && *wake_ <= cluster_->next_event()) {
            cluster_->advance_to(std::max(*wake_, cluster_->now()));
            feed(Wake{});
        } else {
            cluster_->handle_next();
        }
        // What the run asks for may have its result at once, such as a fault's begin.
        for (cluster_->take_inputs(inputs_); !inputs_.empty(); cluster_->take_inputs(inputs_)) {
            for (const Input& input : inputs_) {
                feed(input);
            }
        }
    }

    void feed(const Input& input) {
        run_.on(cluster_->now() - origin_, input, actions_);
        for (RunAction& action : actions_) {
            std::visit([this](auto&& each) { carry_out(std::move(each)); }, std::move(action));
        }
        wake_ = run_.next_wake();
        if (wake_) {
            *wake_ += origin_;
        }
    }

    void carry_out(Record&& action) {
        RunRecord& record = simulation_.record;
        (action.audit ? record.audit_events : record.events).push_back(std::move(action.event));
    }

    void carry_out(Invoke&& action) { cluster_->invoke(action.invocation); }

    void carry_out(Abandon&& action) { cluster_->abandon(action.op); }

    void carry_out(Inject&& action) { cluster_->inject(action.id, action.fault); }

    void carry_out(Heal&& action) { cluster_->heal(action.id); }

    void carry_out(Arm&& action) { cluster_->arm(action.id, action.trigger); }

    void carry_out(Disarm&& action) { cluster_->disarm(action.id); }

    void carry_out(Finish&&) { finished_ = true; }

    SimulationOptions options_;
    TraceFeed traces_;
    MessageLog messages_;
    Run run_;
    Time origin_{};             ///< The cluster's time at the run's time 0.
    std::optional<Time> wake_;  ///< Of the run. Nothing but an input changes it.
    std::unique_ptr<VirtualWorld> cluster_;
    std::vector<Input> inputs_;       ///< Of the event that was handled last.
    std::vector<RunAction> actions_;  ///< Of the input that was fed last.
    Simulation simulation_;
    bool finished_ = false;
};

}  // namespace

Simulation simulate(const Plan& plan, const SimulationOptions& options) {
    return simulate(plan, options, [&](TraceFeed& traces, MessageLog& messages) {
        return std::make_unique<VirtualCluster>(
            plan, traces, messages, options.assertions_off, options.application);
    });
}

Simulation simulate(const Plan& plan,
                    const SimulationOptions& options,
                    const MakeWorld& make_world) {
    return Driver(plan, options, make_world).go();
}

}  // namespace squall::harness::sim
