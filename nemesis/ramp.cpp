// A direction that grows slower and slower: what timeouts that adapt, and leases, are measured by.
// Each injection is a stair of link faults, one longer delay after the other.
#include <algorithm>
#include <array>

#include "history/number_text.hpp"
#include "history/random.hpp"
#include "nemesis/built_in_class.hpp"
#include "nemesis/targets.hpp"
#include "nemesis/timetable.hpp"
#include "nemesis/topology.hpp"

namespace squall::nemesis {

namespace {

using std::chrono::duration_cast;
using std::chrono::milliseconds;

constexpr std::string_view towards = "towards";
constexpr std::string_view from = "from";
constexpr std::string_view towards_then_cut = "towards-then-cut";
constexpr std::string_view leader_shape = "leader";
// The leader counts twice, as in other classes.
constexpr std::array<std::string_view, 5> ramp_shapes{
    towards, from, towards_then_cut, leader_shape, leader_shape};

constexpr DurationRange ramp_duration{2, 6};

/// Stairs of one injection. `draw` of an entry is the number of its stair, from 1.
constexpr std::uint64_t stairs = 6;

/// In the end messages are late by half of the time that the injection has lasted: by one to three
/// election timeouts.
constexpr int slope = 2;

// What a leader hears grows late in stairs that are lower than the shortest election timeout, so
// that it never misses its followers. In the end, when messages are late by as much as the stairs
// have lasted, nobody hears the leader any more. The others elect the next one, while old answers
// still arrive and tell the previous leader that all is well.
constexpr std::uint64_t leader_stairs = 24;
/// The cut lasts as long as so many stairs.
constexpr std::uint64_t leader_cut = 9;
/// The delay grows to two to eight election timeouts.
constexpr double leader_whole = static_cast<double>(leader_stairs + leader_cut) / leader_stairs;
constexpr DurationRange leader_lasting{2 * leader_whole, 8 * leader_whole};
/// `draw` of an entry is random bits times this, plus the number of its stair.
constexpr std::uint64_t leader_numbers = 32;

/// The message that a leader gets is late by this in the stair, which lasts for `duration`.
Duration leader_delay(std::uint64_t number, Duration duration) {
    return number <= leader_stairs ? duration * static_cast<Duration::rep>(number)
                                   : duration * static_cast<Duration::rep>(leader_stairs) /
                                         static_cast<Duration::rep>(leader_cut);
}

LinkFault links_of(const Nodes& nodes, const Nodes& rest, bool outward, Duration delay) {
    LinkFault links;
    for (const Link& link : outward ? one_way(nodes, rest) : one_way(rest, nodes)) {
        links.rules.emplace(link, LinkRule{.delay = delay});
    }
    return links;
}

// A step of a wide ramp states its delay in milliseconds, as in "leader:800" or "from:0:cut", so
// the delay does not depend on the step's duration.
constexpr std::array wide_ramp_shapes{towards,
                                      from,
                                      leader_shape,
                                      leader_shape,
                                      leader_shape,
                                      leader_shape,
                                      leader_shape,
                                      leader_shape,
                                      leader_shape,
                                      leader_shape};
constexpr std::string_view cut_suffix = ":cut";
constexpr std::uint32_t ramp_delay_ms_max = 3'600'000;

struct RampStep {
    std::string_view shape;
    Duration delay{};
    bool cuts = false;
};

/// Returns nothing if the shape is malformed.
std::optional<RampStep> ramp_step_of(const PlannedFault& planned) {
    std::string_view shape = planned.shape;
    if (shape == leader_shape) {
        const std::uint64_t number = planned.draw % leader_numbers;
        return RampStep{shape, leader_delay(number, planned.duration), number > leader_stairs};
    }
    if (std::ranges::count(ramp_shapes, shape) > 0) {
        return RampStep{shape,
                        planned.duration * static_cast<Duration::rep>(planned.draw) / slope,
                        shape == towards_then_cut && planned.draw >= stairs};
    }
    const bool cuts = shape.ends_with(cut_suffix);
    shape.remove_suffix(cuts ? cut_suffix.size() : 0);
    const std::size_t colon = shape.find(':');
    if (colon == std::string_view::npos ||
        std::ranges::count(wide_ramp_shapes, shape.substr(0, colon)) == 0) {
        return std::nullopt;
    }
    const auto delay = history::parse_number<std::uint32_t>(shape.substr(colon + 1));
    if (!delay || *delay > ramp_delay_ms_max) {
        return std::nullopt;
    }
    return RampStep{shape.substr(0, colon), milliseconds(*delay), cuts};
}

/// The delay rises and is held. Then the other direction is cut until the last late message has
/// arrived. New messages queue behind those, so they need no delay, and none outlasts the ramp.
/// Returns the end.
Time add_wide_ramp(const Timetable& timetable,
                   const ScheduleParameters& parameters,
                   std::vector<PlannedFault>& faults) {
    const history::Stream stream(timetable.draw(), "nemesis/ramp/wide");
    const auto between = [&stream](std::uint64_t purpose, double low, double high) {
        return low + (high - low) * stream.unit(purpose, 0);
    };
    const std::string_view shape = timetable.shape(wide_ramp_shapes);
    const bool at_leader = shape == leader_shape;
    // A leader with a short lease, or with one request in flight, survives only a gentle slope.
    // That takes too long on real processes.
    const bool gentle = !parameters.declared.empty() && between(4, 0, 1) < 0.5;
    // Both are multiples of the final delay.
    const double rise = gentle ? between(0, 1, 5) : between(0, 0.45, 1);
    const double hold = between(1, 0.2, 1);
    // A leader's old responses must outlast an election and a write. Longer delays are rare,
    // because they take much time, and many systems give up the connection.
    const double highest = between(3, 0, 1) < 0.1 ? 8 : 2.5;
    const double timeouts = at_leader ? between(2, 1.9, highest) : between(2, 0.3, highest / 2);
    const Duration peak =
        std::min(scaled(parameters.election_timeout, timeouts),
                 scaled(parameters.length - timetable.start(), 1 / (rise + hold + 1)));

    PlannedFault entry = entry_at(timetable, 0, "ramp", shape, {});
    if (!at_leader) {
        entry.nodes = {static_cast<NodeId>(1 + timetable.draw() % parameters.nodes)};
    }
    const auto add = [&](Duration delay, Duration duration, std::string_view suffix) {
        entry.shape = std::string(shape) + ":" + std::to_string(delay / milliseconds(1)) +
                      std::string(suffix);
        entry.duration = duration;
        faults.push_back(entry);
        entry.at += duration;
        entry.continues = true;
        ++entry.draw;
    };
    const auto steps = static_cast<Duration::rep>(at_leader ? leader_stairs : stairs);
    for (Duration::rep step = 1; step < steps; ++step) {
        add(peak * step / steps, scaled(peak, rise) / steps, "");
    }
    add(peak, scaled(peak, hold), "");
    add({}, peak, cut_suffix);
    return entry.at;
}

class Ramp final : public BuiltInClass {
  public:
    using BuiltInClass::BuiltInClass;

    [[nodiscard]] std::vector<PlannedFault> schedule(
        const ScheduleParameters& parameters) const override {
        std::vector<PlannedFault> faults;
        for (Timetable timetable(parameters, name()); !timetable.over();) {
            const std::string_view shape = timetable.shape(ramp_shapes);
            if (parameters.wide) {
                timetable.advance(add_wide_ramp(timetable, parameters, faults) - timetable.start());
            } else if (shape == leader_shape) {
                // These last long, so the cluster also gets more time to work after them.
                const Time end = add_leader_ramp(timetable, faults);
                timetable.advance(end - timetable.start() + parameters.interval / 2);
            } else {
                const Time end = add_ramp(timetable, shape, parameters, faults);
                timetable.advance(end - timetable.start());
            }
        }
        return numbered(std::move(faults), parameters.first_id);
    }

    [[nodiscard]] std::optional<Fault> resolve(const PlannedFault& planned,
                                               const ClusterView& view) const override {
        const std::optional<RampStep> step = ramp_step_of(planned);
        if (!step) {
            return std::nullopt;
        }
        const auto& [shape, delay, cuts] = *step;
        PlannedFault aimed = planned;
        aimed.shape = shape;
        const Nodes targets = shape == leader_shape ? choose_targets(aimed, view) : planned.nodes;
        const Nodes rest = others(view.nodes, targets);
        if (targets.empty() || rest.empty()) {
            return std::nullopt;
        }
        const bool outward = shape == from;
        LinkFault links = links_of(targets, rest, outward, delay);
        std::string words = "delay " + std::to_string(duration_cast<milliseconds>(delay).count()) +
                            " ms " + (outward ? "from " : "to ") + to_text(targets);
        if (cuts) {
            for (const Link& link : outward ? one_way(rest, targets) : one_way(targets, rest)) {
                links.rules.emplace(link, LinkRule{.cut = true});
            }
            words = delay == Duration{}
                        ? (outward ? "backlog from " : "backlog to ") + to_text(targets)
                        : words;
            words += outward ? ", cut what it receives" : ", cut what it sends";
        }
        return Fault{planned.name, words, targets, links};
    }

  private:
    /// Returns its end.
    [[nodiscard]] Time add_ramp(const Timetable& timetable,
                                std::string_view shape,
                                const ScheduleParameters& parameters,
                                std::vector<PlannedFault>& faults) const {
        const Duration stair = timetable.duration(shape, ramp_duration) / stairs;
        PlannedFault entry = entry_at(timetable, 0, name(), shape, stair);
        entry.nodes = {static_cast<NodeId>(1 + timetable.draw() % parameters.nodes)};
        for (entry.draw = 1; entry.draw <= stairs; ++entry.draw) {
            faults.push_back(entry);
            entry.at += stair;
        }
        return entry.at;
    }

    /// The stairs are for the node that leads when the first one begins. Returns the end of the
    /// ramp.
    [[nodiscard]] Time add_leader_ramp(const Timetable& timetable,
                                       std::vector<PlannedFault>& faults) const {
        const Duration stair =
            timetable.duration(leader_shape, leader_lasting) / (leader_stairs + leader_cut);
        PlannedFault entry = entry_at(timetable, 0, name(), leader_shape, stair);
        entry.draw = timetable.draw() / leader_numbers * leader_numbers + 1;
        for (std::uint64_t number = 1; number <= leader_stairs; ++number) {
            faults.push_back(entry);
            entry.at += stair;
            entry.continues = true;
            ++entry.draw;
        }
        entry.duration = stair * leader_cut;
        faults.push_back(entry);
        return entry.at + entry.duration;
    }
};

}  // namespace

const FaultClass& ramp_class() {
    static const Ramp instance({
        .name = "ramp",
        .description = "delays messages to or from one node or the leader more and more, up to "
                       "eight election timeouts; sometimes also cuts the other direction at the "
                       "end",
        .needs = {.abilities = {Ability::links}, .nodes = 2},
    });
    return instance;
}

}  // namespace squall::nemesis
