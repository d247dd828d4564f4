// The clients of the main phase: slots that ask one operation after the other at a steady rate.
// Slots are for ever, logical clients are not: after an *info* the slot goes on as a new client.
// When the plan lists the operations their times are those of the list. Part of Run.
// With Plan::clients_back_off, spare slots read from the nodes that hold requests during a fault.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <queue>
#include <utility>
#include <vector>

#include "harness/run/mix.hpp"
#include "harness/run/operations.hpp"
#include "harness/run/run.hpp"
#include "history/random.hpp"
#include "workloads/resting.hpp"

namespace squall::harness {

class Clients {
  public:
    /// All arguments must outlive it.
    Clients(const Plan& plan,
            workloads::Generator& generator,
            Operations& operations,
            const Mix& mix);

    void start(Time now);

    /// No new operations; those in flight go on.
    void stop();

    /// Notes the operations that the system offers (Plan::only_offered).
    void see(const Offers& offers) { has_cas_ = offers.cas || !plan_.only_offered; }

    /// From now on, no slot waits longer than `gap_max` between operations, whatever the rate is.
    void hasten(Time now, Duration gap_max);

    /// Invokes what is due. `disturbed` means that a fault is active.
    void run_due(Time now, bool disturbed);

    void completed(Time now, const Completed& ended);

    [[nodiscard]] std::optional<Time> next_due() const;

    /// Whether the last round has completed (Plan::operations_wait).
    [[nodiscard]] bool finished() const { return round_ == never; }

  private:
    struct Slot {
        Session session;
        NodeId home = 0;
        std::uint64_t ordinal = 0;
        Time next{};  ///< Earliest start of the next operation; never: there is none.
        std::vector<const PlannedOperation*> listed;
        Duration back_off{};  ///< It doubles with each consecutive error.
    };

    struct Flow {
        std::uint32_t waiting = 0;  ///< The ordinary slots whose operations began at this node.
        Time next_read{};           ///< A spare slot reads then, if any of them still waits.
    };

    static constexpr Time never = Time::max();

    using Due = std::pair<Time, std::uint32_t>;

    [[nodiscard]] bool has_rounds() const { return plan_.operations && plan_.operations_wait; }

    void schedule_round(Time now);
    void invoke_next(std::uint32_t index, Time now);
    void read_from(NodeId node, Time now);
    [[nodiscard]] workloads::Request generate(std::uint32_t index, std::uint64_t ordinal);
    [[nodiscard]] workloads::Request next_shared();
    [[nodiscard]] Duration pause_after(const Completed& ended);
    void wait(std::uint32_t index, Time until);
    [[nodiscard]] Time next_listed(const Slot& slot) const;
    [[nodiscard]] Duration gap(std::uint32_t slot) const;

    const Plan& plan_;
    workloads::Generator& generator_;
    const workloads::RestingGenerator* resting_;  ///< The generator, if it is one.
    Operations& operations_;
    const Mix& mix_;
    history::Stream gaps_;
    history::Stream choices_;
    bool backs_off_;
    bool shares_sequence_;  ///< All slots draw from `next_shared`.
    std::uint64_t shared_ = 0;
    Duration read_interval_;
    std::vector<Flow> flows_;  ///< Indexed by node. Empty if no spare slot may read.
    std::vector<std::uint32_t> idle_spares_;
    bool disturbed_ = false;
    std::vector<Slot> slots_;
    /// The slots that are idle, each once.
    std::priority_queue<Due, std::vector<Due>, std::greater<>> due_;
    std::uint32_t in_flight_ = 0;
    Time round_{};      ///< The planned time of the current round.
    Duration delay_{};  ///< How much later than planned the current round starts.
    bool stopped_ = false;
    bool has_cas_ = true;
    Duration gap_max_ = Duration::max();
};

}  // namespace squall::harness
