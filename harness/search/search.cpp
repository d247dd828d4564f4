#include "harness/search/search.hpp"

#include <algorithm>
#include <cmath>
#include <iterator>
#include <utility>

#include <fmt/format.h>

#include "harness/search/bursts.hpp"
#include "harness/search/family_plans.hpp"
#include "harness/search/implied_traces.hpp"
#include "harness/search/promise_probes.hpp"
#include "harness/search/short_plan.hpp"
#include "history/notes.hpp"

namespace squall::harness::search {
namespace {

// In election timeouts.
constexpr int branch_length = 6;
constexpr int branch_start_max = 30;

/// Bounds the memory of a long search.
constexpr std::size_t states_max = 50'000;
constexpr std::size_t marks_max = 1'000'000;

/// Whether nodes agree on members is decided at the start of a run, so a branch must not change it.
std::vector<Feature> branch_faults(const Plan& parent, const Scope& scope) {
    FeatureSet possible = possible_features(parent, scope);
    possible = needs_members(parent) ? possible : possible.without(member_features());
    possible.set(Feature::clock, possible.has(Feature::clock) && parent.lease == Duration{});
    std::vector<Feature> faults;
    for (const Feature feature : possible.all()) {
        const std::size_t shares = feature == Feature::partition ? 6
                                   : feature == Feature::kill    ? 3
                                                                 : 1;
        faults.insert(faults.end(), is_fault(feature) ? shares : 0, feature);
    }
    return faults;
}

/// Returns the changes of leader that status requests have shown, as traces. Terms may be unknown,
/// so each leader gets the next.
std::vector<checker::TraceRecord> observed_leaders(std::span<const history::Event> events) {
    std::vector<checker::TraceRecord> traces;
    for (const history::Event& event : events) {
        if (const auto seen = history::leader_observed_in(event)) {
            traces.push_back(
                {.node = seen->number,
                 .incarnation = 1,
                 .sequence = traces.size(),
                 .raw_time_ns = event.time.count(),
                 .body = checker::TraceRole{
                     .role = "leader", .term = traces.size() + 1, .leader = seen->number}});
        }
    }
    return traces;
}

/// Adds a request after the moment if `plan` has lost all that made its parent need members.
void keep_members(
    const Plan& parent, const Moment& moment, const Scope& scope, Draws& draws, Plan& plan) {
    const Time at = moment.at;
    if (needs_members(parent) && !needs_members(plan)) {
        const FeatureSet possible = possible_features(parent, scope);
        const std::array request{possible.has(Feature::transfer) ? Feature::transfer
                                 : possible.has(Feature::joint)  ? Feature::joint
                                                                 : Feature::procedures};
        add_burst({.at = at, .focus = moment.node, .kinds = request, .draw = draws.bits()}, plan);
        plan.faults.back().at = at + draws.share(plan.time_limit - at, 0, 90);
        tidy_faults(plan);
    }
}

/// Isolates one end of a message that is sent shortly before `at`. A timed fault rarely falls
/// between two steps of the protocol.
nemesis::PlannedFault cut_at_message(const Plan& plan, Time at, Draws& draws) {
    using enum nemesis::TriggerTarget;
    const Duration timeout = plan.timing.election_max;
    const Time from = std::max(at - draws.share(timeout, 20, 250), Time(1));
    return {.id = next_fault_id(plan),
            .name = "partition",
            .shape = "one",
            .at = from,
            .duration = draws.share(timeout, 10, 150),
            .draw = draws.bits(),
            .when = nemesis::Trigger{
                .kind = draws.one_of(std::array{"@vote", "@append", "@append", "@acceptance"}),
                // The first message of a kind after a silence belongs to a new term.
                .quiet = draws.share(timeout, 0, 60),
                .within = at - from + timeout,
                .target = draws.percent(50) ? source : receiver}};
}

void add_faults_around(
    const Plan& parent, const Moment& moment, const Scope& scope, Draws& draws, Plan& plan) {
    const Duration timeout = parent.timing.election_max;
    const Time at = moment.at;
    // Later faults could hide the harm.
    if (draws.percent(50)) {
        std::erase_if(plan.faults, [at](const auto& fault) { return fault.at > at; });
    }
    // Without writes, there is nothing to lose.
    const double busy_rate = std::ceil(30 / history::to_seconds(timeout));
    plan.rate = draws.percent(20) ? std::max(plan.rate, busy_rate) : plan.rate;
    const std::vector<Feature> faults = branch_faults(parent, scope);
    for (std::uint64_t left = faults.empty() ? 0 : draws.between(1, 3); left > 0; --left) {
        const std::array kind{draws.one_of(faults)};
        const Duration lead = draws.percent(50) ? draws.share(timeout, 0, 150) : Duration{};
        const NodeId focus =
            draws.percent(30) ? moment.node : static_cast<NodeId>(draws.between(1, plan.nodes));
        add_burst({.at = std::max(at - lead, Time(std::chrono::microseconds(1))),
                   .focus = focus,
                   .kinds = kind,
                   .draw = draws.bits()},
                  plan,
                  scope);
    }
    if (plan.has(Ability::messages) && scope.newest && draws.percent(50) &&
        possible_features(parent, scope).has(Feature::partition)) {
        plan.faults.push_back(cut_at_message(plan, at, draws));
    }
}

}  // namespace

Time main_phase_start(const RunRecord& record) {
    const auto found = std::ranges::find_if(record.events, [](const history::Event& event) {
        return history::begins(event, history::RunPhase::main);
    });
    return found == record.events.end() ? Time{} : found->time;
}

Observation observe(Method method,
                    const RunRecord& record,
                    const Results& results,
                    std::span<const checker::TraceRecord> traces,
                    std::span<const NodeMessage> messages) {
    const Plan& plan = record.plan;
    Observation seen;
    seen.method = method;
    // A node takes a step for each request, for most trace records, and for each heartbeat.
    const Duration beat = std::max(plan.timing.heartbeat, Duration(std::chrono::milliseconds(1)));
    seen.cost = static_cast<double>(1 + record.events.size() + traces.size()) +
                static_cast<double>(plan.nodes * (record.elapsed / beat));
    seen.features = exercised_features(results, traces);
    seen.ingredients = ingredients_of(plan);
    const Time origin = main_phase_start(record);
    std::vector<Moment> moments = moments_of(plan, origin, traces);
    if (plan.leader_by_messages && std::ranges::none_of(traces, [](const auto& event) {
            return std::holds_alternative<checker::TraceRole>(event.body);
        })) {
        const std::vector<Moment> implied = moments_of(plan, origin, implied_traces(messages));
        if (implied.size() > moments.size()) {
            moments = implied;
        }
    }
    if (moments.empty() && plan.has(Ability::emulation)) {
        moments = moments_of(plan, origin, observed_leaders(record.events));
    }
    seen.precursor = find_precursor(results, origin, traces);
    std::ranges::transform(moments, std::back_inserter(seen.states), &Moment::state);
    // A branch repeats the start of its parent, which costs too much under a high load.
    const bool cheap = method != Method::swarm && method != Method::loaded;
    if (cheap || seen.precursor) {
        seen.plan = std::make_shared<const Plan>(plan);
    }
    if (cheap) {
        // A branch that ends before the first operation could not be judged.
        const auto first =
            std::ranges::find(record.events, history::EventType::invoke, &history::Event::type);
        const Time earliest = first == record.events.end() ? Time::max() : first->time - origin;
        std::erase_if(moments, [&](const Moment& moment) {
            return moment.at < earliest || moment.at > branch_start_max * plan.timing.election_max;
        });
        seen.moments = std::move(moments);
    }
    return seen;
}

void mark_change(const RunRecord& record, const checker::TraceRecord* first, Observation& seen) {
    if (first == nullptr) {
        seen.changes = seen.moments;
        return;
    }
    seen.differs = true;
    // The effect itself, in the state of the event before it, and the events that follow it.
    const Time at = Time(first->raw_time_ns) - main_phase_start(record);
    const auto next = std::ranges::upper_bound(seen.moments, at, {}, &Moment::at);
    if (next != seen.moments.begin() && at < record.plan.time_limit) {
        seen.changes.push_back({~std::prev(next)->state, at, first->node});
    }
    std::copy_if(
        next, seen.moments.end(), std::back_inserter(seen.changes), [&](const Moment& moment) {
            return moment.at < at + 2 * record.plan.timing.election_max;
        });
}

Plan branch(const Plan& parent, const Moment& moment, const Scope& scope, Draws& draws) {
    const Duration timeout = parent.timing.election_max;
    const Time at = moment.at + std::chrono::microseconds(1);
    Plan plan = parent;
    std::erase_if(plan.faults, [at](const auto& fault) { return fault.at >= at; });
    plan.time_limit = at + branch_length * timeout;
    if (draws.percent(25) && survives(plan, "heal-quorum") && scope.allows_lost_minority() &&
        plan.idle_from == Time{}) {
        // The faults then end in the middle of their effects, and a minority never returns.
        plan.time_limit = at + draws.share(timeout, 5, 200);
        plan.heal_quorum_only = true;
    }
    const bool heals = draws.percent(50);
    for (nemesis::PlannedFault& fault : plan.faults) {
        if (heals && fault.at + fault.duration > at) {
            fault.duration = std::min(fault.duration, at - fault.at + draws.share(timeout, 0, 50));
        }
    }
    const std::vector<Feature> faults = branch_faults(parent, scope);
    const NodeId focus =
        draws.percent(70) ? moment.node : static_cast<NodeId>(draws.between(1, plan.nodes));
    // Later bursts use the rest of the run, as in a short plan.
    for (Time start = at; !faults.empty() && (start == at || start + timeout < plan.time_limit);
         start += draws.share(timeout, 50, 250)) {
        std::vector<Feature> kinds(draws.between(1, 3));
        std::ranges::generate(kinds, [&] { return draws.one_of(faults); });
        add_burst({.at = start,
                   .focus = focus,
                   .kinds = kinds,
                   .draw = draws.bits(),
                   .rot = !needs_members(parent)},
                  plan,
                  scope);
    }
    tidy_faults(plan);
    keep_members(parent, {.at = at, .node = focus}, scope, draws, plan);
    return plan;
}

Plan escalate(const Escalations::Start& start, const Scope& scope, Draws& draws) {
    const Plan& parent = *start.plan;
    const Precursor& precursor = start.precursor;
    const NodeId node = precursor.moment.node;
    const FeatureSet possible = possible_features(parent, scope);
    const Time at = std::clamp(precursor.moment.at, Time{}, parent.time_limit);
    Plan plan = parent;
    plan.time_limit = at + branch_length * parent.timing.election_max;
    plan.idle_from = {};
    if (precursor.forgot && draws.percent(30)) {
        // The settings allow the loss, but what was lost in this run may be useless.
        plan.seed = draws.bits();
        draw_early_crashes(draws, possible, node, plan);
    } else if (possible.has(Feature::partition) && !precursor.steps.empty() &&
               precursor.steps.back() < at && draws.percent(60)) {
        std::erase_if(plan.faults, [at](const auto& fault) { return fault.at >= at; });
        for (nemesis::PlannedFault& fault : plan.faults) {
            fault.duration = std::min(fault.duration, at - fault.at);
        }
        // The cut must precede the messages that the step sends.
        const Time since = draws.one_of(precursor.steps) - Duration(1);
        change_sides(draws, possible, node, since, at, plan);
    } else {
        add_faults_around(parent, {.at = at, .node = node}, scope, draws, plan);
    }
    tidy_faults(plan);
    keep_members(parent,
                 {.at = at < plan.time_limit ? at : plan.time_limit / 2, .node = node},
                 scope,
                 draws,
                 plan);
    return plan;
}

void Search::Pool::add(const std::shared_ptr<const Plan>& plan,
                       std::span<const Moment> moments,
                       Draws& draws) {
    ++runs_;
    for (const Moment& moment : moments) {
        if (entries_.size() == states_max && !by_state_.contains(moment.state)) {
            continue;
        }
        const auto [place, fresh] = by_state_.try_emplace(moment.state, entries_.size());
        Entry& entry = fresh ? entries_.emplace_back() : entries_[place->second];
        if (std::exchange(entry.last_run, runs_) == runs_) {
            continue;
        }
        const double cost = branch_length + history::to_seconds(moment.at) /
                                                history::to_seconds(plan->timing.election_max);
        // Another plan takes over now and then, so that a state is not tied to one configuration.
        if (++entry.runs == 1 || cost < entry.cost || draws.percent(10)) {
            entry.point = {plan, moment};
            entry.cost = cost;
        }
    }
}

std::optional<Search::Point> Search::Pool::choose(Draws& draws) {
    // The best of a sample approximates a draw by weight in constant time.
    constexpr int sample = 16;
    const auto burden = [](const Entry& entry) {
        return static_cast<double>(entry.runs + entry.chosen) * entry.cost * entry.cost;
    };
    Entry* best = nullptr;
    for (int i = 0; i < sample && !entries_.empty(); ++i) {
        Entry& entry = entries_[draws.between(0, entries_.size() - 1)];
        best = best == nullptr || burden(entry) < burden(*best) ? &entry : best;
    }
    if (best == nullptr) {
        return std::nullopt;
    }
    ++best->chosen;
    return best->point;
}

Search::Search(SearchOptions options) : options_(std::move(options)) {
    for (std::uint64_t number = 0; number < lag; ++number) {
        Draws draws(seed_of(number), "search/choice");
        turns_.at(number) = choose_turn(draws);
    }
}

/// Searches with nearby seeds must not share plans. Forty bits make a repeated seed unlikely, and
/// are exact in JSON.
std::uint64_t Search::seed_of(std::uint64_t number) const {
    return history::Stream(options_.seed, "search/seeds").bits(number, 0) >> 24U;
}

Proposal Search::propose(std::uint64_t number) const {
    const std::uint64_t seed = seed_of(number);
    if (options_.scope.real_time && !options_.branches) {
        return {Method::short_plan, plan_avoiding(failures_.rates(), seed, options_.swarm)};
    }
    if (options_.probes && is_probe_turn(number)) {
        // A few draws may be needed for a plan that is large enough, and keeps its members.
        constexpr std::uint64_t draws_max = 8;
        for (std::uint64_t draw = 0; draw < draws_max; ++draw) {
            Plan base = options_.scope.real_time
                            ? options_.swarm(seed + draw)
                            : short_plan(options_.swarm(seed + draw), options_.scope);
            if (auto probe = promise_probe(number, std::move(base), options_.scope)) {
                return {Method::short_plan, std::move(*probe)};
            }
        }
    }
    const Turn& turn = turns_.at(number % lag);
    Draws draws(seed, "search/branch");
    if (turn.escalated) {
        return {turn.method, escalate(*turn.escalated, options_.scope, draws)};
    }
    if (turn.point) {
        return {turn.method, branch(*turn.point->plan, turn.point->moment, options_.scope, draws)};
    }
    if (options_.scope.real_time) {
        return {Method::short_plan, plan_avoiding(turn.skip_rates, seed, options_.swarm)};
    }
    const auto plan_of = [&](std::uint64_t drawn) {
        Plan plan = family_plan(turn.method, options_.swarm(drawn), options_.scope);
        plan.heal_quorum_only = plan.heal_quorum_only && options_.scope.allows_lost_minority();
        return plan;
    };
    return {turn.method, plan_avoiding(turn.skip_rates, seed, plan_of)};
}

std::uint64_t Search::count_new(const Observation& seen,
                                Draws& draws,
                                std::vector<Moment>& rare_code) {
    constexpr std::uint32_t rare_runs_max = 3;
    std::uint64_t count = 0;
    const auto add = [&](std::uint64_t mark) {
        const bool fits = runs_by_mark_.size() < marks_max || runs_by_mark_.contains(mark);
        const std::uint32_t runs = fits ? ++runs_by_mark_[mark] : UINT32_MAX;
        count += runs == 1 ? 1U : 0U;
        return runs;
    };
    std::ranges::for_each(seen.states, add);
    const std::uint64_t states = count;
    for (const std::uint64_t block : seen.code) {
        // Counters do not tell when a block ran. Early in the search, every block looks rare.
        if (add(block) <= rare_runs_max && told_ > lag && !seen.moments.empty()) {
            rare_code.push_back(draws.one_of(seen.moments));
            rare_code.back().state = block;
        }
    }
    code_marks_ += count - states;
    return count;
}

SkipRates Search::skip_rates() const {
    SkipRates rates = failures_.rates();
    for (const Avoidance* avoidance : {&without_effect_, &not_reaching_}) {
        for (const auto& [ingredient, rate] : avoidance->rates()) {
            rates[ingredient] = std::max(rates[ingredient], rate);
        }
    }
    return rates;
}

Search::Turn Search::choose_turn(Draws& draws) {
    // The swarm draws its own fault classes.
    Turn turn{.method = portfolio_.choose(draws, !options_.scope.classes, options_.branches),
              .point = {},
              .escalated = {},
              .skip_rates = {}};
    if (turn.method == Method::branch && draws.percent(40)) {
        turn.escalated = escalations_.choose();
    }
    if (turn.escalated) {
        turn.method = Method::escalation;
    } else if (turn.method == Method::branch) {
        turn.point = draws.percent(60) ? changed_.choose(draws) : std::nullopt;
        turn.method = turn.point ? Method::change : Method::branch;
        turn.point = turn.point ? turn.point : rare_.choose(draws);
        turn.method = turn.point ? turn.method : Method::short_plan;
    }
    if (!is_branch(turn.method)) {
        turn.skip_rates = skip_rates();
    }
    return turn;
}

void Search::tell(const Observation& seen) {
    const std::uint64_t number = told_++ + lag;
    Draws draws(seed_of(number), "search/choice");
    pairs_.add(seen.features);
    if (seen.method != Method::escalation) {
        failures_.add(seen.ingredients, seen.failed);
    }
    if (seen.plan && seen.precursor) {
        escalations_.add(seen.plan, *seen.precursor);
    }
    // A branch inherits the effect from its parent, and so says nothing about its ingredients.
    if (seen.had_effect && !is_branch(seen.method)) {
        without_effect_.add(seen.ingredients, !*seen.had_effect);
    }
    if (seen.reached_change && !is_branch(seen.method)) {
        not_reaching_.add(seen.ingredients, !*seen.reached_change);
    }
    std::vector<Moment> moments = seen.moments;
    portfolio_.add(seen.method, seen.cost, count_new(seen, draws, moments));
    // A branch of a failed run would mostly repeat its failure.
    if (seen.plan && !seen.failed) {
        rare_.add(seen.plan, moments, draws);
        // A difference is a better guide than a changed line that merely ran.
        if (seen.differs && !std::exchange(differs_, true)) {
            changed_ = {};
        }
        if (seen.differs == differs_) {
            changed_.add(seen.plan, seen.changes, draws);
        }
    }
    turns_.at(number % lag) = choose_turn(draws);
}

std::string Search::summary() const {
    return fmt::format(
        "{} abstract states; {}{}",
        rare_.size(),
        code_marks_ == 0 ? "" : fmt::format("{} counts of the host's code; ", code_marks_),
        pairs_.summary(possible()));
}

FeatureSet Search::possible() const {
    return possible_features(options_.swarm(options_.seed), options_.scope);
}

}  // namespace squall::harness::search
