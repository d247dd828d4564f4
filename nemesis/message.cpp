#include "nemesis/message.hpp"

#include <algorithm>
#include <array>
#include <chrono>

#include <fmt/format.h>

#include "history/random.hpp"
#include "nemesis/armed_triggers.hpp"
#include "nemesis/built_in_class.hpp"
#include "nemesis/targets.hpp"
#include "nemesis/timetable.hpp"

namespace squall::nemesis {
namespace {

constexpr std::array<std::string_view, 4> effect_names{"none", "hold", "drop", "duplicate"};
constexpr std::array<std::string_view, 4> message_shapes{"hold", "hold", "drop", "duplicate"};
constexpr DurationRange message_duration{1.2, 4};

/// A shape is an effect, optionally followed by a colon and a message type. An entry that waits
/// for a message takes the type of that message by default; without targets, it affects all of that
/// type.
class MessageClass final : public BuiltInClass {
  public:
    using BuiltInClass::BuiltInClass;

    [[nodiscard]] std::vector<PlannedFault> schedule(
        const ScheduleParameters& parameters) const override {
        const std::span<const std::string_view> shapes(message_shapes);
        return simple_schedule(parameters,
                               name(),
                               shapes.first(shapes.size() - (parameters.duplicates ? 0 : 1)),
                               message_duration);
    }

    [[nodiscard]] std::optional<Fault> resolve(const PlannedFault& planned,
                                               const ClusterView& view) const override {
        const std::size_t colon = planned.shape.find(':');
        const auto effect = find_message_effect(std::string_view(planned.shape).substr(0, colon));
        if (!effect || view.nodes.size() < 2) {
            return std::nullopt;
        }
        const history::Stream stream(planned.draw, name());
        const bool at_message = planned.when && planned.when->event == TriggerEvent::message;
        const bool untargeted = at_message && planned.nodes.empty();
        const std::string seen(at_message ? type_of_kind(planned.when->kind) : "");
        const MessageRule rule{
            .effect = *effect,
            .type = colon == std::string::npos ? seen : planned.shape.substr(colon + 1),
            .once = !untargeted && stream.below(3, 0, 0) == 0,
            .delay = *effect == MessageRule::Effect::drop ? Duration{} : planned.duration};
        const NodeId node =
            planned.nodes.empty() ? shuffled(view.nodes, planned.draw).front() : planned.nodes[0];
        constexpr std::array<std::string_view, 3> places{"from", "to", "on all links"};
        std::string_view place =
            untargeted ? places.back() : places.at(stream.below(places.size(), 1, 0));
        const bool everywhere = place == places.back();
        if (at_message && !everywhere) {
            place = planned.when->target == TriggerTarget::receiver ? "to" : "from";
        }
        LinkFault links;
        for (const Link& link : one_way(view.nodes, view.nodes)) {
            if (everywhere || (place == "from" ? link.from : link.to) == node) {
                links.rules[link].message = rule;
            }
        }
        return Fault{
            planned.name,
            fmt::format("{} {}{}", describe(rule), place, everywhere ? "" : " " + to_text({node})),
            everywhere ? view.nodes : Nodes{node},
            links};
    }
};

}  // namespace

std::string_view to_string(MessageRule::Effect effect) {
    return effect_names.at(static_cast<std::size_t>(effect));
}

std::optional<MessageRule::Effect> find_message_effect(std::string_view name) {
    const auto* found = std::find(effect_names.begin() + 1, effect_names.end(), name);
    return found == effect_names.end()
               ? std::nullopt
               : std::optional(static_cast<MessageRule::Effect>(found - effect_names.begin()));
}

std::string describe(const MessageRule& rule) {
    const std::string subject = !rule.type.empty()
                                    ? fmt::format("{} {}", rule.once ? "one" : "every", rule.type)
                                : rule.once ? "the next message"
                                            : "the next message and all of its type";
    const auto ms = std::chrono::duration_cast<std::chrono::milliseconds>(rule.delay).count();
    return rule.effect == MessageRule::Effect::drop
               ? "drop " + subject
               : fmt::format("{} {} {} {} ms",
                             to_string(rule.effect),
                             subject,
                             rule.effect == MessageRule::Effect::hold ? "for" : "after",
                             ms);
}

const FaultClass& message_class() {
    static const MessageClass instance({
        .name = message_fault,
        .description = "holds, drops or duplicates one message or one message type for longer "
                       "than an election timeout; only if requested by name",
        .needs = {.abilities = {Ability::messages, Ability::links}, .nodes = 2},
        .only_when_asked = true,
    });
    return instance;
}

}  // namespace squall::nemesis
