#include "harness/run/plan/faults_json.hpp"

#include <algorithm>
#include <map>
#include <span>
#include <utility>
#include <variant>
#include <vector>

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <nlohmann/json.hpp>

#include "harness/run/plan/limits.hpp"
#include "harness/run/plan/plan_fields.hpp"
#include "nemesis/fault_class.hpp"
#include "nemesis/message.hpp"
#include "nemesis/message_purpose.hpp"

namespace squall::harness {

namespace {

using Json = JsonFields::Json;
using history::Duration;
using history::NodeId;
using nemesis::PlannedFault;

/// Beyond these a clock is no clock fault but nonsense.
constexpr double fastest_clock = 1000;
constexpr std::uint32_t bit_flips_max = 1000;
constexpr Duration longest_jump = std::chrono::hours(24 * 10);

std::vector<NodeId> read_nodes(const JsonFields& fields,
                               const std::string& field,
                               const Json& json,
                               std::uint32_t count) {
    std::vector<NodeId> nodes;
    for (const Json& entry : fields.array(field, json)) {
        if (!entry.is_number_unsigned() || entry.get<std::uint64_t>() < 1 ||
            entry.get<std::uint64_t>() > count) {
            fields.fail(JsonFields::element(field, nodes.size()),
                        "must be a node from 1 to " + std::to_string(count));
        }
        const auto node = entry.get<NodeId>();
        if (std::find(nodes.begin(), nodes.end(), node) != nodes.end()) {
            fields.fail(JsonFields::element(field, nodes.size()),
                        "names a node for the second time");
        }
        nodes.push_back(node);
    }
    return nodes;
}

/// A required field. `spellings` is in the order of the enumerators.
template <typename Enum>
void map_enumerator(PlanFields& fields,
                    const char* field,
                    Enum& value,
                    std::span<const std::string_view> spellings) {
    const std::string name =
        fields.text(field, fields.reading() ? "" : spellings[static_cast<std::size_t>(value)]);
    const auto found = std::ranges::find(spellings, name);
    if (found == spellings.end()) {
        fields.input().fail(field, fmt::format("must be one of {}", fmt::join(spellings, ", ")));
    }
    value = static_cast<Enum>(found - spellings.begin());
}

void map_procedure(PlanFields& fields, nemesis::Procedure& steps) {
    using nemesis::ReplacementId;
    if (fields.has("id", steps.id != ReplacementId::usual)) {
        const std::string id = fields.text("id", steps.id == ReplacementId::same ? "same" : "new");
        fields.require(id == "same" || id == "new", "id", R"(must be "same" or "new")");
        steps.id = id == "same" ? ReplacementId::same : ReplacementId::fresh;
    }
    fields.if_set("new_address", steps.new_address);
    fields.if_set("absent_joiner", steps.absent_joiner);
    fields.if_set("priority", steps.priority, {1, 1'000'000});
    fields.if_set("timing_percent", steps.timing_percent, {1, 100'000});
    fields.if_set("lease_percent", steps.lease_percent, {1, 400});
    fields.if_set("clock_drift_permille", steps.clock_drift_permille, {1, 500});
    fields.if_set("max_append_bytes", steps.max_append_bytes, {1, 1U << 20U});
    fields.if_set("max_uncommitted_bytes", steps.max_uncommitted_bytes, {1, 1U << 30U});
    if (fields.has("mistake", steps.mistake != nemesis::Mistake::none)) {
        const auto& spellings = nemesis::mistake_names;
        const auto* const known = std::ranges::find(
            spellings,
            fields.text("mistake", spellings.at(static_cast<std::size_t>(steps.mistake))));
        fields.require(known != spellings.end(),
                       "mistake",
                       fmt::format("must be one of {}",
                                   fmt::join(spellings.begin() + 1, spellings.end(), ", ")));
        steps.mistake = static_cast<nemesis::Mistake>(known - spellings.begin());
    }
    fields.if_set("choice", steps.choice);
    if (fields.has("flags", !steps.flags.empty())) {
        fields.list("flags", steps.flags, [](PlanFields& entry, nemesis::FlagChange& flag) {
            entry.always("name", flag.name);
            entry.require(std::ranges::count(nemesis::flag_names, flag.name) > 0,
                          "name",
                          fmt::format("must be one of {}", fmt::join(nemesis::flag_names, ", ")));
            entry.always("percent", flag.percent, {0, 100'000});
            entry.finish();
        });
    }
}

void map_message_rule(PlanFields fields, nemesis::MessageRule& rule) {
    const auto effect = nemesis::find_message_effect(
        fields.text("effect", fields.reading() ? "" : to_string(rule.effect)));
    fields.always("type", rule.type);
    fields.always("once", rule.once);
    fields.always("delay_ms", rule.delay);
    fields.finish();
    fields.require(effect.has_value(), "effect", "must be hold, drop or duplicate");
    rule.effect = effect.value_or(rule.effect);
}

void map_rule(PlanFields& fields, nemesis::LinkRule& rule) {
    fields.always("cut", rule.cut);
    fields.always("delay_ms", rule.delay);
    fields.always("jitter_ms", rule.jitter);
    fields.always("drop", rule.drop, {0, 1});
    fields.always("duplicate", rule.duplicate, {0, 1});
    fields.always("reorder", rule.reorder, {0, 1});
    if (fields.has("jitter_law", rule.law != nemesis::JitterLaw::uniform)) {
        const auto law = nemesis::find_jitter_law(fields.text("jitter_law", to_string(rule.law)));
        fields.require(
            law.has_value(), "jitter_law", "must be one of " + nemesis::jitter_law_names());
        rule.law = law.value_or(rule.law);
        fields.require(rule.law == nemesis::JitterLaw::uniform || rule.jitter != Duration::zero(),
                       "jitter_law",
                       "needs a jitter_ms above 0, which bounds it");
    }
    if (fields.has("message", rule.message != nemesis::MessageRule{})) {
        map_message_rule(fields.object("message"), rule.message);
    }
    fields.if_set("kbit_per_s", rule.kbit_per_s, {0, 100'000'000});
    fields.if_set("queue_ms", rule.queue);
    fields.require((rule.kbit_per_s > 0) == (rule.queue > Duration::zero()),
                   "queue_ms",
                   "must be above 0 if kbit_per_s is, and absent otherwise");
}

void map_rule(PlanFields& fields, nemesis::ClockRule& rule) {
    fields.always("rate", rule.rate, {0, fastest_clock});
    fields.always("realtime_jump_ms", rule.realtime_jump, {-longest_jump, longest_jump});
}

void map_rule(PlanFields& fields, nemesis::DiskRule& rule) {
    fields.always("sync_delay_ms", rule.sync_delay);
    fields.always("stuck", rule.stuck);
    fields.always("sync_error", rule.sync_error, {0, 1});
    fields.always("write_error", rule.write_error, {0, 1});
    fields.always("full", rule.full);
}

void map_parameters(PlanFields& fields, nemesis::PowerFault& fault) {
    fields.always("bit_flips", fault.bit_flips, {0, bit_flips_max});
    fields.if_set("truncations", fault.truncations, {0, bit_flips_max});
    fields.if_set("any_file", fault.any_file);
}

void map_parameters(PlanFields& fields, nemesis::MemberFault& fault) {
    const auto way = nemesis::find_member_way(fields.text("way", to_string(fault.way)));
    fields.require(way.has_value(),
                   "way",
                   "must be one of leader, voter, wiped, learner, removed, joining and replaced");
    fault.way = way.value_or(fault.way);
    map_procedure(fields, fault.procedure);
}

void map_parameters(PlanFields& fields, nemesis::RestartFault& fault) {
    using nemesis::NodeVersion;
    if (fields.has("version", fault.version != NodeVersion::unchanged)) {
        const std::string name =
            fields.text("version", fault.version == NodeVersion::current ? "current" : "previous");
        fields.require(name == "current" || name == "previous",
                       "version",
                       R"(must be "current" or "previous")");
        fault.version = name == "current" ? NodeVersion::current : NodeVersion::previous;
    }
    if (fields.has("settings", !fault.settings.empty())) {
        fields.list("settings", fault.settings, [](PlanFields& entry, auto& change) {
            entry.always("name", change.name);
            entry.always("value", change.value);
            entry.finish();
        });
    }
    if (fields.has("backup", fault.backup != nemesis::BackupStep::none)) {
        constexpr std::array<std::string_view, 4> steps{"none", "take", "restore", "wipe"};
        map_enumerator(fields, "backup", fault.backup, steps);
        fields.require(fault.nodes.size() == 1, "nodes", "must be one node for a backup");
    }
}

void map_parameters(PlanFields& fields, nemesis::HookFault& fault) {
    fields.always("name", fault.name);
}

void map_parameters(PlanFields& fields, nemesis::StallFault& fault) {
    map_enumerator(fields, "part", fault.part, nemesis::node_part_names);
    fields.always("seed", fault.seed);
    fields.always("one_in", fault.one_in, {1, INT32_MAX});
    fields.always("max_ms", fault.max_ms, {1, INT32_MAX});
}

void map_parameters(PlanFields& fields, nemesis::CallFault& fault) {
    fields.always("name", fault.name);
    fields.always("seed", fault.seed);
    fields.if_set("period_ms", fault.period, {std::chrono::milliseconds(1)});
}

/// The parts of a fault that name nodes. Only a reader needs the size of the cluster.
class FaultMapper {
  public:
    explicit FaultMapper(std::uint32_t nodes = 0) : nodes_(nodes) {}

    void map(PlanFields fields, PlannedFault& fault) const {
        fields.always("id", fault.id, {1});
        fields.require(fault.id != 0, "id", "is missing");
        fields.always("name", fault.name);
        fields.always("shape", fault.shape);
        fields.always("at_ms", fault.at);
        fields.always("duration_ms", fault.duration);
        fields.always("draw", fault.draw);
        if (fields.has("nodes", !fault.nodes.empty())) {
            map_nodes(fields, "nodes", fault.nodes);
        }
        fields.if_set("continues", fault.continues);
        const bool has_action = fields.has("action", fault.action.has_value());
        if (fields.has("when", fault.when.has_value())) {
            map_trigger(fields.object("when"), fault, has_action);
        }
        fields.written_if(has_action, "detail", fault.detail);
        if (has_action) {
            map_action(fields.object("action"),
                       fault.action ? *fault.action : fault.action.emplace());
        }
        fields.finish();
    }

  private:
    void map_nodes(PlanFields& fields, const char* name, std::vector<NodeId>& nodes) const {
        if (!fields.reading()) {
            fields.output()[name] = nodes;
        } else if (const Json* json = fields.input().find(name)) {
            nodes = read_nodes(fields.input(), name, *json, nodes_);
        }
    }

    void map_trigger(PlanFields fields, PlannedFault& fault, bool has_action) const {
        using nemesis::TriggerTarget;
        constexpr std::uint32_t skip_max = 100'000;
        constexpr std::size_t kind_bytes_max = 1000;
        if (fields.reading()) {
            const bool has_targets = has_action || !fault.nodes.empty();
            fault.when = nemesis::Trigger{
                .within = limits::duration_max,
                .target = has_targets ? TriggerTarget::planned : TriggerTarget::source};
        }
        nemesis::Trigger& when = *fault.when;
        map_enumerator(fields, "event", when.event, nemesis::trigger_event_names);
        fields.if_set("kind", when.kind);
        fields.if_set("node", when.node, {1, nodes_});
        fields.if_set("quiet_ms", when.quiet);
        fields.if_set("skip", when.skip, {0, skip_max});
        fields.always("within_ms", when.within);
        fields.if_set("delay_ms", when.delay);
        if (fields.has("target", true)) {
            map_enumerator(fields, "target", when.target, nemesis::trigger_target_names);
        }
        fields.if_set("waited_ms", when.waited);
        fields.finish();
        const bool on_message = when.event == nemesis::TriggerEvent::message;
        if (fields.reading() && on_message && when.kind.starts_with('@')) {
            std::size_t purpose = 0;
            map_enumerator(fields, "kind", purpose, nemesis::message_purposes);
        }
        fields.require(when.kind.size() <= kind_bytes_max,
                       "kind",
                       fmt::format("must have at most {} bytes", kind_bytes_max));
        fields.require(on_message || (when.target != TriggerTarget::receiver &&
                                      when.target != TriggerTarget::both),
                       "target",
                       "must be source or planned, because only a message has a receiver");
        fields.require(when.target == TriggerTarget::planned || !has_action ||
                           nemesis::find_fault_class(fault.name) != nullptr,
                       "target",
                       "must be planned, because the entry names no fault class");
    }

    void map_action(PlanFields fields, nemesis::Action& action) const {
        int count = 0;
        count += map_alternative<nemesis::LinkFault>(fields, "links", action);
        count += map_alternative<nemesis::KillFault>(fields, "kill", action);
        count += map_alternative<nemesis::PauseFault>(fields, "pause", action);
        count += map_alternative<nemesis::ClockFault>(fields, "clocks", action);
        count += map_alternative<nemesis::DiskFault>(fields, "disks", action);
        count += map_alternative<nemesis::PowerFault>(fields, "power_loss", action);
        count += map_alternative<nemesis::MemberFault>(fields, "members", action);
        count += map_alternative<nemesis::RestartFault>(fields, "restart", action);
        count += map_alternative<nemesis::HookFault>(fields, "hook", action);
        count += map_alternative<nemesis::StallFault>(fields, "stall", action);
        count += map_alternative<nemesis::CallFault>(fields, "call", action);
        fields.finish();
        fields.require(count == 1,
                       "links",
                       "there must be one of links, kill, pause, clocks, disks, power_loss, "
                       "members, restart, hook, stall and call");
    }

    /// Returns 1 if the action is a `Fault`, otherwise 0.
    template <typename Fault>
    int map_alternative(PlanFields& fields, const char* name, nemesis::Action& action) const {
        if (!fields.has(name, std::holds_alternative<Fault>(action))) {
            return 0;
        }
        Fault& fault = fields.reading() ? action.emplace<Fault>() : std::get<Fault>(action);
        if constexpr (requires { fault.rules; }) {
            map_rules(fields, name, fault.rules);
        } else if constexpr (std::is_same_v<Fault, nemesis::KillFault> ||
                             std::is_same_v<Fault, nemesis::PauseFault>) {
            map_nodes(fields, name, fault.nodes);
        } else {
            PlanFields object = fields.object(name);
            map_nodes(object, "nodes", fault.nodes);
            map_parameters(object, fault);
            object.finish();
        }
        return 1;
    }

    template <typename Key, typename Rule>
    void map_rules(PlanFields& action, const char* name, std::map<Key, Rule>& rules) const {
        std::vector<std::pair<Key, Rule>> entries(rules.begin(), rules.end());
        action.list(name, entries, [&](PlanFields& fields, std::pair<Key, Rule>& entry) {
            auto& [key, rule] = entry;
            if constexpr (std::is_same_v<Key, nemesis::Link>) {
                fields.always("from", key.from, {1, nodes_});
                fields.always("to", key.to, {1, nodes_});
                map_rule(fields, rule);
                fields.finish();
                fields.require(key.from != key.to && key.from != 0 && key.to != 0,
                               "to",
                               "a link joins two different nodes");
                fields.require(rules.insert(entry).second, "to", "the link has a rule already");
            } else {
                fields.always("node", key, {1, nodes_});
                map_rule(fields, rule);
                fields.finish();
                fields.require(
                    key != 0 && rules.insert(entry).second, "node", "must be given exactly once");
            }
        });
    }

    std::uint32_t nodes_;
};

}  // namespace

JsonFields::Json fault_to_json(nemesis::PlannedFault fault) {
    Json json;
    FaultMapper().map(PlanFields(&json), fault);
    return json;
}

nemesis::PlannedFault fault_from_json(const JsonFields::Json& json,
                                      const std::string& file,
                                      const std::string& path,
                                      std::uint32_t nodes) {
    PlannedFault fault;
    FaultMapper(nodes).map(PlanFields(JsonFields(json, file, path)), fault);
    return fault;
}

}  // namespace squall::harness
