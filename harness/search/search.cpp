#include "harness/search/search.hpp"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "harness/search/bursts.hpp"
#include "harness/search/implied_traces.hpp"
#include "harness/search/short_plan.hpp"
#include "history/notes.hpp"

namespace squall::harness::search {
namespace {

/// Swarm plans keep large clusters, high load and long faults in the search. Each costs about as
/// much as five others.
bool is_swarm_turn(std::uint64_t number) {
    return number % 20 == 19;
}

// In election timeouts.
constexpr int branch_length = 6;
constexpr int branch_start_max = 30;

/// Bounds the memory of a long search.
constexpr std::size_t states_max = 50'000;

Time main_phase_start(const RunRecord& record) {
    const auto found = std::ranges::find_if(record.events, [](const history::Event& event) {
        return history::begins(event, history::RunPhase::main);
    });
    return found == record.events.end() ? Time{} : found->time;
}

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

}  // namespace

const char* to_string(Method method) {
    constexpr std::array names{"general", "short", "branch", "change"};
    return names.at(static_cast<std::size_t>(method));
}

Observation observe(Method method,
                    const RunRecord& record,
                    const Results& results,
                    std::span<const checker::TraceRecord> traces,
                    std::span<const NodeMessage> messages) {
    Observation seen;
    seen.features = exercised_features(results, traces);
    const Plan& plan = record.plan;
    seen.ingredients = ingredients_of(plan);
    if (method != Method::swarm) {
        seen.plan = std::make_shared<const Plan>(plan);
        const Time origin = main_phase_start(record);
        seen.moments = moments_of(plan, origin, traces);
        if (plan.leader_by_messages && std::ranges::none_of(traces, [](const auto& event) {
                return std::holds_alternative<checker::TraceRole>(event.body);
            })) {
            const std::vector<Moment> implied = moments_of(plan, origin, implied_traces(messages));
            if (implied.size() > seen.moments.size()) {
                seen.moments = implied;
            }
        }
        // A branch that ends before the first operation could not be judged.
        const auto first =
            std::ranges::find(record.events, history::EventType::invoke, &history::Event::type);
        const Time earliest = first == record.events.end() ? Time::max() : first->time - origin;
        std::erase_if(seen.moments, [&](const Moment& moment) {
            return moment.at < earliest || moment.at > branch_start_max * plan.timing.election_max;
        });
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
    if (draws.percent(25) && survives(plan, "heal-quorum")) {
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
                  plan);
    }
    tidy_faults(plan);
    if (needs_members(parent) && !needs_members(plan)) {
        const bool transfers = possible_features(parent, scope).has(Feature::transfer);
        const std::array request{transfers ? Feature::transfer : Feature::joint};
        add_burst({.at = at, .focus = focus, .kinds = request, .draw = draws.bits()}, plan);
        plan.faults.back().at = at + draws.share(plan.time_limit - at, 0, 90);
        tidy_faults(plan);
    }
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

Proposal Search::propose(std::uint64_t number) const {
    const std::uint64_t seed = options_.seed + number;
    if (options_.scope.real_time) {
        return {Method::short_plan, plan_avoiding(avoidance_.rates(), seed, options_.swarm)};
    }
    if (const std::optional<Point>& point = next_.at(number % lag)) {
        Draws draws(seed, "search/branch");
        return {point->method, branch(*point->plan, point->moment, options_.scope, draws)};
    }
    const SkipRates& rates = skip_rates_.at(number % lag);
    if (is_swarm_turn(number)) {
        return {Method::swarm, plan_avoiding(rates, seed, options_.swarm)};
    }
    const auto plan_of = [this](std::uint64_t drawn) {
        return short_plan(options_.swarm(drawn), options_.scope);
    };
    return {Method::short_plan, plan_avoiding(rates, seed, plan_of)};
}

void Search::tell(const Observation& seen) {
    const std::uint64_t number = told_++ + lag;
    Draws draws(options_.seed + number, "search/choice");
    pairs_.add(seen.features);
    avoidance_.add(seen.ingredients, seen.failed);
    skip_rates_.at(number % lag) = avoidance_.rates();
    // A branch of a failed run would mostly repeat its failure.
    if (seen.plan && !seen.failed) {
        rare_.add(seen.plan, seen.moments, draws);
        // A difference is a better guide than a changed line that merely ran.
        if (seen.differs && !std::exchange(differs_, true)) {
            changed_ = {};
        }
        if (seen.differs == differs_) {
            changed_.add(seen.plan, seen.changes, draws);
        }
    }
    std::optional<Point>& next = next_.at(number % lag);
    next.reset();
    if (!options_.branches || is_swarm_turn(number) || !draws.percent(50)) {
        return;
    }
    next = draws.percent(60) ? changed_.choose(draws) : std::nullopt;
    if (next) {
        next->method = Method::change;
    } else {
        next = rare_.choose(draws);
    }
}

std::string Search::summary() const {
    return fmt::format("{} abstract states; {}", rare_.size(), pairs_.summary(possible()));
}

FeatureSet Search::possible() const {
    return possible_features(options_.swarm(options_.seed), options_.scope);
}

}  // namespace squall::harness::search
