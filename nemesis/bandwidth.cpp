// Links with a bandwidth and a bounded queue, on which messages wait behind one another.
#include <array>

#include <fmt/core.h>

#include "nemesis/built_in_class.hpp"
#include "nemesis/choices.hpp"
#include "nemesis/link_fate.hpp"
#include "nemesis/targets.hpp"
#include "nemesis/timetable.hpp"

namespace squall::nemesis {

namespace {

constexpr std::array<std::string_view, 3> bandwidth_shapes{"one", "all", "leader"};

class Bandwidth final : public BuiltInClass {
  public:
    using BuiltInClass::BuiltInClass;

    [[nodiscard]] std::vector<PlannedFault> schedule(
        const ScheduleParameters& parameters) const override {
        return simple_schedule(parameters, name(), bandwidth_shapes, DurationRange{1, 5});
    }

    [[nodiscard]] std::optional<Fault> resolve(const PlannedFault& planned,
                                               const ClusterView& view) const override {
        const Choices draws(planned.draw, "bandwidth");
        const LinkRule rule{.kbit_per_s = 16U << draws.between("rate", 0, 9),
                            .queue = draws.time("queue", 100, 2000)};
        const Nodes targets = choose_targets(planned, view);
        LinkFault links;
        for (const NodeId node : targets) {
            links.rules.merge(links_of(node, view.nodes, rule).rules);
        }
        if (links.rules.empty()) {
            return std::nullopt;
        }
        return Fault{
            planned.name,
            fmt::format("limit the links of {} to {}", to_text(targets), describe_bandwidth(rule)),
            targets,
            links};
    }
};

}  // namespace

const FaultClass& bandwidth_class() {
    static const Bandwidth instance({
        .name = "bandwidth",
        .description = "limits the bandwidth of links, so that messages wait in a bounded queue; "
                       "only if requested by name",
        .needs = {.abilities = {Ability::links, Ability::delays}, .nodes = 2},
        .only_when_asked = true,
    });
    return instance;
}

}  // namespace squall::nemesis
