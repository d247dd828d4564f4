#include "harness/search/promise_probes.hpp"

#include <algorithm>

#include "harness/run/plan/draws.hpp"
#include "harness/search/bursts.hpp"
#include "history/assert.hpp"
#include "nemesis/topology.hpp"

namespace squall::harness::search {
namespace {

using nemesis::TriggerTarget;

constexpr std::uint64_t early_plans = 10;
constexpr std::uint64_t later_plans_per_probe = 50;
constexpr int length_in_timeouts = 14;

class ProbeWriter {
  public:
    ProbeWriter(Plan& plan, const char* crash)
        : plan_(plan),
          draws_(plan.seed, "search/promises"),
          timeout_(plan.timing.election_max),
          crash_(crash) {
        plan.faults.clear();
        plan.time_limit = length_in_timeouts * timeout_;
        plan.idle_from = {};
        plan.heal_quorum_only = false;
    }

    /// All nodes but one are candidates that hear nobody, so they go through the same terms. The
    /// voter hears them all, and crashes after each vote.
    void question_by_rivals() {
        constexpr std::uint32_t votes = 16;
        const NodeId voter = isolate_rivals(true);
        for (std::uint32_t skip = 0; skip < votes; ++skip) {
            react(crash_, {.kind = "@vote", .node = voter, .skip = skip}, {}, moment());
        }
    }

    /// With pre-votes, a candidate must hear the voter. Each request for a real vote is then held,
    /// so that a rival can begin the same term, and each vote is lost.
    void question_by_rivals_with_pre_votes(bool may_delay) {
        constexpr std::uint32_t votes = 8;
        const NodeId voter = isolate_rivals(false);
        for (std::uint32_t skip = 0; skip < votes; ++skip) {
            const nemesis::Trigger vote{.kind = "@vote", .node = voter, .skip = skip};
            react(crash_, vote, {}, moment());
            nemesis::Trigger lost = vote;
            lost.target = TriggerTarget::receiver;
            react("partition", lost, {}, moment());
        }
        nemesis::LinkFault slow;
        for (const nemesis::Link& link :
             nemesis::one_way(nemesis::others(every_node(plan_), {voter}), {voter})) {
            slow.rules[link].delay = plan_.timing.election_min / 3;
        }
        if (may_delay) {
            add({.name = "packet",
                 .shape = "delay",
                 .duration = plan_.time_limit,
                 .nodes = every_node(plan_),
                 .action = std::move(slow),
                 .detail = "delay the messages to the voter"});
        }
    }

    /// A follower crashes after an acknowledgement. Its leader's next append asks for the entry.
    /// Every other time it is isolated instead, and states its term and its log as a candidate.
    void question_acknowledgements() {
        bool isolates = draws_.percent(50);
        for (Time at = 2 * timeout_; at + 2 * timeout_ < plan_.time_limit; isolates = !isolates) {
            const nemesis::Trigger acceptance{
                .kind = "@acceptance", .skip = static_cast<std::uint32_t>(draws_.between(0, 3))};
            react(crash_, acceptance, at, moment());
            if (isolates) {
                react("partition",
                      {.kind = acceptance.kind, .skip = acceptance.skip, .delay = moment()},
                      at,
                      3 * timeout_ / 2);
            }
            at += isolates ? 4 * timeout_ : timeout_;
        }
    }

  private:
    [[nodiscard]] Duration moment() const { return timeout_ / 100; }

    void add(nemesis::PlannedFault fault) {
        fault.id = next_fault_id(plan_);
        plan_.faults.push_back(std::move(fault));
    }

    void react(const char* name, nemesis::Trigger trigger, Time at, Duration length) {
        trigger.within = at == Time{} ? plan_.time_limit : timeout_;
        add({.name = name,
             .shape = "one",
             .at = at,
             .duration = length,
             .draw = draws_.bits(),
             .when = std::move(trigger)});
    }

    /// Returns the node that all others can still reach.
    NodeId isolate_rivals(bool mutes_voter) {
        const auto voter = static_cast<NodeId>(draws_.between(1, plan_.nodes));
        const std::vector<NodeId> all = every_node(plan_);
        nemesis::LinkFault cuts;
        for (const nemesis::Link& link : nemesis::one_way(all, all)) {
            if (link.to != voter && (mutes_voter || link.from != voter)) {
                cuts.rules[link].cut = true;
            }
        }
        // The rest of the run shows that the cluster serves.
        add({.name = "partition",
             .shape = "bridge",
             .duration = plan_.time_limit - 3 * timeout_,
             .nodes = all,
             .action = std::move(cuts),
             .detail = mutes_voter ? "only one node receives messages"
                                   : "all nodes reach only one node"});
        return voter;
    }

    Plan& plan_;
    Draws draws_;
    Duration timeout_;
    const char* crash_;
};

}  // namespace

bool is_probe_turn(std::uint64_t number) {
    return number < early_plans ? number % 2 == 1 : number % later_plans_per_probe == 0;
}

std::optional<Plan> promise_probe(std::uint64_t number, Plan base, const Scope& scope) {
    SQUALL_ASSERT(is_probe_turn(number));
    const FeatureSet possible = possible_features(base, scope);
    const bool power = possible.has(Feature::power);
    if (!base.has(Ability::messages) || base.nodes < 3 || changes_members(base) ||
        base.declared_limits.restartable(base.nodes) < base.nodes ||
        !possible.has(Feature::partition) || !(power || possible.has(Feature::kill))) {
        return std::nullopt;
    }
    ProbeWriter writer(base, power ? "power" : "kill");
    const std::uint64_t turn = number < early_plans ? number / 2 : number / later_plans_per_probe;
    if (turn % 2 == 0 && turn % 5 != 4) {
        writer.question_by_rivals();
    } else if (turn % 2 == 1) {
        writer.question_acknowledgements();
    } else {
        writer.question_by_rivals_with_pre_votes(possible.has(Feature::packet));
    }
    tidy_faults(base);
    return base;
}

}  // namespace squall::harness::search
