#include "harness/run/plan/triggers.hpp"

#include <algorithm>
#include <array>
#include <string_view>
#include <utility>

#include "harness/run/plan/draws.hpp"

namespace squall::harness {

namespace {

using nemesis::PlannedFault;
using nemesis::TriggerTarget;

/// A fault that waits for a step of Raft. Times are in percent of the election timeout.
struct Reaction {
    std::string_view purpose;
    std::string_view name;
    std::string_view shape;
    TriggerTarget target;
    std::array<std::uint64_t, 2> length;
    int quiet = 0;
    std::uint32_t times = 1;  ///< It follows this many successive events.
    std::uint64_t delay_max = 0;
};

/// Reactions that open one narrow window together.
using Ambush = std::vector<Reaction>;

/// Each has a measured gain. Triggers on arbitrary messages, on snapshots, and in place of timed
/// faults had none.
std::vector<Ambush> all_ambushes() {
    using enum TriggerTarget;
    return {
        // Candidates compete in one term, and voters restart between their requests.
        {{"@candidacy", "message", "hold", planned, {20, 80}},
         {"@vote", "kill", "one", source, {1, 2}, 0, 2}},
        // Votes arrive in a later term.
        {{"@vote", "message", "hold", planned, {50, 150}}},
        // A candidate reaches few voters, and hears them twice.
        {{"@candidacy", "partition", "one", receiver, {50, 100}},
         {"@vote", "message", "duplicate", source, {1, 10}, 0, 2}},
        // Successive leaders replicate to no follower, so logs diverge.
        {{"@append", "partition", "one", source, {80, 200}, 100, 2}},
        // Successive leaders replicate, but cannot commit.
        {{"@acceptance", "partition", "one", receiver, {80, 200}, 70, 2}},
        // A leader is lost while it repairs a log.
        {{"@rejection", "partition", "one", receiver, {80, 200}, 50, 1, 2}},
        // Entries arrive after their leader was replaced. A cut would drop them.
        {{"@append", "message", "hold", source, {120, 300}},
         {"@append", "pause", "one", source, {100, 150}, 0, 1, 5}},
    };
}

/// The successor campaigns after the leader has given up on it.
constexpr Reaction late_transfer{"@transfer", "message", "hold", TriggerTarget::source, {20, 200}};

std::vector<Ambush> ambushes_among(const std::vector<std::string>& allowed) {
    const auto lacking = [&allowed](const Reaction& reaction) {
        return std::ranges::count(allowed, reaction.name) == 0 ||
               (reaction.shape == "duplicate" && std::ranges::count(allowed, "duplicate") == 0);
    };
    std::vector<Ambush> ambushes = all_ambushes();
    std::erase_if(ambushes, [&](const Ambush& each) { return std::ranges::any_of(each, lacking); });
    return ambushes;
}

class TriggerWriter {
  public:
    explicit TriggerWriter(Plan& plan)
        : plan_(plan),
          draws_(plan.seed, "triggers"),
          timeout_(plan.timing.election_max),
          room_(plan.faults.size()) {}

    /// The next message on a link is nearly always a heartbeat. One after a silence is of a rare
    /// type.
    void aim_message_faults() {
        bool first = true;  // A trigger may expire, and the class must take effect.
        for (PlannedFault& fault : plan_.faults) {
            if (fault.name == "message" && fault.shape.find(':') == std::string::npos &&
                !std::exchange(first, false) && draws_.percent(50)) {
                fault.when = {.quiet = draws_.share(timeout_, 0, 200),
                              .skip = static_cast<std::uint32_t>(draws_.between(0, 3)),
                              .within = 2 * timeout_};
                room_ -= std::min<std::size_t>(room_, 2);
            }
        }
    }

    /// An episode gets no further class, and its entries do not reach into the next one.
    void add_to_episodes() {
        for (const PlannedFault& provoker : provokers()) {
            const std::vector<Ambush> fitting = ambushes_among({provoker.name});
            if (!fitting.empty() && provoker.at >= armed_until_ && draws_.percent(40)) {
                add(draws_.one_of(fitting), provoker.at, provoker.duration);
            }
        }
    }

    /// A plan repeats one or two ambushes. Some plans have none, because other bugs need a
    /// cluster that makes progress.
    void add_to_bursts(const std::vector<std::string>& allowed) {
        const std::vector<Ambush> fitting = ambushes_among(allowed);
        if (fitting.empty() || draws_.percent(35)) {
            return;
        }
        const std::array chosen{draws_.one_of(fitting), draws_.one_of(fitting)};
        for (const PlannedFault& provoker : provokers()) {
            if (provoker.name == "transfer" && std::ranges::count(allowed, "message") > 0 &&
                draws_.percent(70)) {
                add({late_transfer}, provoker.at, 2 * timeout_);
            } else if (provoker.at >= armed_until_) {
                add(draws_.one_of(chosen), provoker.at, 4 * timeout_);
            }
        }
    }

  private:
    /// A longer fault tests liveness, which a further fault would excuse.
    [[nodiscard]] std::vector<PlannedFault> provokers() const {
        std::vector<PlannedFault> faults = plan_.faults;
        std::erase_if(faults, [this](const PlannedFault& fault) {
            return fault.when || fault.at == Time{} || fault.duration > 5 * timeout_ ||
                   fault.name == "ramp";
        });
        return faults;
    }

    /// `window` bounds both the wait and the length of each fault.
    void add(const Ambush& ambush, Time at, Duration window) {
        armed_until_ = at + window;
        for (const Reaction& reaction : ambush) {
            for (std::uint32_t skip = 0; skip < reaction.times && room_ > 0; ++skip, --room_) {
                const Duration length =
                    draws_.share(timeout_, reaction.length[0], reaction.length[1]);
                plan_.faults.push_back(
                    {.id = ++last_id_,
                     .name = std::string(reaction.name),
                     .shape = std::string(reaction.shape),
                     .at = at,
                     .duration = std::min({length, window, plan_.time_limit - at}),
                     .draw = draws_.bits(),
                     .when =
                         nemesis::Trigger{.kind = std::string(reaction.purpose),
                                          .quiet = timeout_ * reaction.quiet / 100,
                                          .skip = skip,
                                          .within = window,
                                          .delay = draws_.share(timeout_, 0, reaction.delay_max),
                                          .target = reaction.target}});
            }
        }
    }

    Plan& plan_;
    Draws draws_;
    Duration timeout_;
    std::size_t room_;  ///< For further entries, so that half of all stay timed.
    FaultId last_id_ = next_fault_id(plan_) - 1;
    Time armed_until_{};
};

}  // namespace

void add_triggers(Plan& plan, const std::vector<std::string>& allowed) {
    if (!plan.has(Ability::messages) || plan.nodes < 2) {
        return;
    }
    TriggerWriter writer(plan);
    writer.aim_message_faults();
    if (allowed.empty()) {
        writer.add_to_episodes();
    } else {
        writer.add_to_bursts(allowed);
    }
    std::ranges::stable_sort(plan.faults, {}, &PlannedFault::at);
}

}  // namespace squall::harness
