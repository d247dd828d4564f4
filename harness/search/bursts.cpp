#include "harness/search/bursts.hpp"

#include <algorithm>
#include <array>

#include <fmt/format.h>

#include "harness/run/plan/draws.hpp"
#include "nemesis/fault_class.hpp"
#include "nemesis/host_faults.hpp"
#include "nemesis/mistake.hpp"
#include "nemesis/topology.hpp"

namespace squall::harness::search {
namespace {

using nemesis::PlannedFault;

// In the tables of shapes, "focus" and "others" name nodes by the burst's focus. Repeated entries
// are likelier.
constexpr std::array partition_shapes{"leader",
                                      "leader",
                                      "leader",
                                      "deaf-leader",
                                      "mute-leader",
                                      "focus",
                                      "focus",
                                      "deaf",
                                      "mute",
                                      "leader-with-one",
                                      "leader-from-one",
                                      "followers",
                                      "majority",
                                      "bridge",
                                      "half-open"};
constexpr std::array process_shapes{"leader",
                                    "leader",
                                    "leader",
                                    "focus",
                                    "focus",
                                    "focus",
                                    "followers",
                                    "others",
                                    "majority",
                                    "all"};
constexpr std::array joint_shapes{"remove", "remove", "replace", "shrink", "shrink", "leader"};
constexpr std::array procedure_shapes{
    "replace", "replace", "replace", "alone", "wipe", "move", "settings", "absent-joiner"};

/// TCP never duplicates a message, so a real program may rely on that.
bool may_duplicate(const Plan& plan, const Scope& scope) {
    return scope.real_time ? plan.has(Ability::duplicates) || scope.allows("duplicate")
                           : survives(plan, "duplicate");
}

class BurstWriter {
  public:
    BurstWriter(const Burst& burst, Plan& plan, const Scope& scope)
        : plan_(plan),
          scope_(scope),
          draws_(burst.draw, "burst"),
          at_(burst.at),
          focus_(burst.focus),
          all_(every_node(plan)),
          rot_(burst.rot && plan.nodes >= 3 && survives(plan, "bit-flip")) {}

    void add(Feature kind) {
        PlannedFault fault = timed();
        fault.name = to_string(kind);
        using enum Feature;
        if (kind == other) {
            fault.name = draws_.one_of(scope_.other_classes());
            add_injection(fault);
            return;
        }
        if (kind == disk && rot_ && !scope_.real_time && draws_.percent(40)) {
            fault.shape = "bit-flip";
            fault.nodes = {plan_.nodes};
        } else if (FeatureSet{packet, ramp, clock, disk}.has(kind)) {
            add_injection(fault);
            return;
        } else if (kind == mistakes) {
            const NodeId node = draws_.percent(60) ? focus_ : draws_.one_of(all_);
            for (PlannedFault& entry : nemesis::draw_mistake(fault, node, plan_.nodes)) {
                append(std::move(entry));
            }
            return;
        } else if (kind == partition) {
            shape_partition(fault);
        } else if (FeatureSet{kill, pause, power}.has(kind)) {
            shape_process(fault);
        } else if (kind == stall || kind == action) {
            shape_variant(fault);
        } else if (kind == message) {
            shape_message(fault);
        } else {
            shape_request(kind, fault);
            hide_change(fault);
        }
        append(std::move(fault));
    }

  private:
    /// Each fault starts with the one before it, a few messages later, or within an election.
    PlannedFault timed() {
        const Duration timeout = plan_.timing.election_max;
        const std::uint64_t gap = draws_.between(0, 9);
        at_ += gap < 3   ? Duration{}
               : gap < 7 ? std::chrono::microseconds(draws_.between(0, 20'000))
                         : draws_.share(timeout, 0, 120);
        const std::uint64_t length = draws_.between(0, 9);
        PlannedFault fault;
        fault.at = at_;
        fault.duration = length < 2   ? draws_.share(timeout, 1, 15)
                         : length < 4 ? draws_.share(timeout, 15, 100)
                                      : draws_.share(timeout, 100, 300);
        fault.draw = draws_.bits();
        // Some timers of a system, such as leases and back-offs, are much longer than its
        // elections.
        fault.duration *= Draws(fault.draw, "burst/tail").percent(5) ? 4 : 1;
        return fault;
    }

    void append(PlannedFault fault) {
        fault.id = next_fault_id(plan_);
        plan_.faults.push_back(std::move(fault));
    }

    void shape_partition(PlannedFault& fault) {
        fault.shape = draws_.percent(25) ? "leader" : draws_.one_of(partition_shapes);
        const bool one_way = fault.shape == "deaf" || fault.shape == "mute";
        if (one_way || fault.shape == "focus" || fault.shape.ends_with("-one")) {
            fault.nodes = {focus_};
        }
        if (one_way) {
            const nemesis::Nodes rest = nemesis::others(all_, fault.nodes);
            const bool deaf = fault.shape == "deaf";
            nemesis::LinkFault links;
            for (const auto& link :
                 nemesis::one_way(deaf ? rest : fault.nodes, deaf ? fault.nodes : rest)) {
                links.rules[link].cut = true;
            }
            fault.action = std::move(links);
            fault.detail = fmt::format("n{} is {}", focus_, fault.shape);
        }
        fault.shape = one_way ? "one-way" : fault.shape == "focus" ? "one" : fault.shape;
    }

    void shape_targets(PlannedFault& fault) {
        fault.shape = draws_.one_of(process_shapes);
        if (fault.shape == "focus" || fault.shape == "others") {
            const bool alone = fault.shape == "focus";
            fault.nodes = alone ? nemesis::Nodes{focus_} : nemesis::others(all_, {focus_});
            fault.shape = alone ? "one" : "majority";
        }
    }

    void shape_variant(PlannedFault& fault) {
        shape_targets(fault);
        fault.shape += ':';
        fault.shape +=
            draws_.one_of(nemesis::declared_variants(plan_.declared_faults(), fault.name));
        // A stall does harm mostly through the faults that come while it lasts.
        fault.duration *= fault.name == "stall" && draws_.percent(40) ? 3 : 1;
    }

    void shape_process(PlannedFault& fault) {
        shape_targets(fault);
        // A node that returns at once meets the state that it left.
        if (fault.name != "pause" && draws_.percent(30)) {
            fault.duration = draws_.time(5, 50);
        }
    }

    void shape_message(PlannedFault& fault) {
        const bool copies = may_duplicate(plan_, scope_);
        fault.shape = draws_.percent(50)             ? "hold"
                      : copies && draws_.percent(50) ? "duplicate"
                                                     : "drop";
        const auto types = plan_.facts().message_types;
        if (!types.empty() && draws_.percent(85)) {
            const std::size_t unused =
                plan_.followers_serve ? 0 : plan_.facts().follower_message_types;
            fault.shape += fmt::format(":{}", draws_.one_of(types.first(types.size() - unused)));
        }
        fault.nodes = {focus_};
        fault.duration = draws_.share(plan_.timing.election_max, 110, 400);
    }

    void shape_request(Feature kind, PlannedFault& fault) {
        fault.name = class_of(kind);
        fault.shape = kind == Feature::transfer         ? "follower"
                      : kind == Feature::learners       ? "demote"
                      : kind == Feature::priorities     ? "priority"
                      : kind == Feature::joint          ? draws_.one_of(joint_shapes)
                      : !plan_.has(Ability::procedures) ? "alone"
                                                        : draws_.one_of(procedure_shapes);
        if (kind == Feature::procedures && plan_.lease != Duration{} &&
            Draws(fault.draw, "burst/lease").percent(40)) {
            fault.shape = "lease";
        }
        const bool group = fault.shape == "shrink" || fault.shape == "alone";
        if (!group && fault.shape != "leader" && draws_.percent(70)) {
            fault.nodes = {focus_};
        }
    }

    /// Sometimes isolates the node that a membership change is about, and lets it return while the
    /// change still holds. It then acts on a membership that the others have left.
    void hide_change(PlannedFault& change) {
        Draws draws(change.draw, "burst/hidden");
        if (change.name != "member" || change.nodes.empty() || !draws.percent(30) ||
            !possible_features(plan_, scope_).has(Feature::partition)) {
            return;
        }
        const Duration absence = draws.share(plan_.timing.election_max, 100, 450);
        append({.name = "partition",
                .shape = "one",
                .at = change.at,
                .duration = absence,
                .nodes = change.nodes});
        change.duration = absence + draws.share(plan_.timing.election_max, 200, 600);
    }

    /// Adds the first injection of the class's own schedule, which may have several steps.
    void add_injection(const PlannedFault& timing) {
        const Duration timeout = plan_.timing.election_max;
        const Duration length = std::max(5 * timeout, plan_.time_limit - timing.at);
        // The delays of overlapping ramps add up, beyond the time that recovery is given.
        if (timing.name == "ramp" && std::ranges::any_of(plan_.faults, [&](const auto& other) {
                return other.name == timing.name && other.at + other.duration > timing.at;
            })) {
            return;
        }
        const NamedFaultClasses named(plan_, {timing.name});
        const bool stalls = named.all().front()->name() == "stall";
        std::vector<PlannedFault> steps = named.all().front()->schedule(
            {.seed = timing.draw,
             .nodes = plan_.nodes,
             .length = length,
             .interval = 8 * length,
             .election_timeout = timeout,
             .duplicates = may_duplicate(plan_, scope_),
             .rot = false,
             .proven = true,
             .episode = true,
             .reboot_after_errors = true,
             .wide = true,
             .declared = stalls ? plan_.declared_faults() : plan_.host_faults});
        const Duration shift = steps.empty() ? Duration{} : timing.at - steps.front().at;
        for (PlannedFault& step : steps) {
            step.at += shift;
            append(std::move(step));
        }
    }

    Plan& plan_;
    const Scope& scope_;
    Draws draws_;
    Time at_;
    NodeId focus_;
    nemesis::Nodes all_;
    bool rot_;
};

}  // namespace

void add_burst(const Burst& burst, Plan& plan, const Scope& scope) {
    BurstWriter writer(burst, plan, scope);
    for (const Feature kind : burst.kinds) {
        writer.add(kind);
    }
}

std::vector<std::string> usable_classes(const Plan& plan, const Scope& scope) {
    std::vector<std::string> classes;
    for (const Feature feature : possible_features(plan, scope).all()) {
        if (is_fault(feature) && feature != Feature::other) {
            classes.emplace_back(class_of(feature));
        }
    }
    if (may_duplicate(plan, scope)) {
        classes.emplace_back("duplicate");
    }
    return classes;
}

void tidy_faults(Plan& plan) {
    std::erase_if(plan.faults, [&plan](const auto& fault) { return fault.at >= plan.time_limit; });
    for (PlannedFault& fault : plan.faults) {
        fault.duration = std::min(fault.duration, plan.time_limit - fault.at);
    }
    std::ranges::stable_sort(plan.faults, {}, &PlannedFault::at);
    plan.ordered_journal = plan.has(Ability::name_rules) && has_disk_faults(plan);
}

}  // namespace squall::harness::search
