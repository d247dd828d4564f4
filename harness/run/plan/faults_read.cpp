// Reading the planned faults of plan.json, strictly.
#include <algorithm>
#include <optional>
#include <span>
#include <utility>
#include <vector>

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <nlohmann/json.hpp>

#include "harness/run/plan/faults_json.hpp"
#include "harness/run/plan/json_fields.hpp"
#include "harness/run/plan/limits.hpp"
#include "nemesis/fault_class.hpp"
#include "nemesis/message.hpp"
#include "nemesis/message_purpose.hpp"

namespace squall::harness {

namespace {

using Json = JsonFields::Json;
using history::Duration;
using history::NodeId;
using nemesis::ClockFault;
using nemesis::ClockRule;
using nemesis::DiskFault;
using nemesis::DiskRule;
using nemesis::JitterLaw;
using nemesis::KillFault;
using nemesis::LinkFault;
using nemesis::LinkRule;
using nemesis::MemberFault;
using nemesis::PauseFault;
using nemesis::PlannedFault;
using nemesis::PowerFault;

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

template <typename Enum>
Enum read_enumerator(JsonFields& fields,
                     const std::string& field,
                     std::span<const std::string_view> choices,
                     std::string name) {
    fields.read(field, name);
    const auto found = std::ranges::find(choices, name);
    if (found == choices.end()) {
        fields.fail(field, fmt::format("must be one of {}", fmt::join(choices, ", ")));
    }
    return static_cast<Enum>(found - choices.begin());
}

nemesis::Trigger read_trigger(JsonFields fields, const PlannedFault& fault, std::uint32_t nodes) {
    using nemesis::TriggerTarget;
    constexpr std::uint32_t skip_max = 100'000;
    constexpr std::size_t kind_bytes_max = 1000;
    nemesis::Trigger when{.within = limits::duration_max};
    when.event =
        read_enumerator<nemesis::TriggerEvent>(fields, "event", nemesis::trigger_event_names, "");
    when.target =
        read_enumerator<TriggerTarget>(fields,
                                       "target",
                                       nemesis::trigger_target_names,
                                       fault.action || !fault.nodes.empty() ? "planned" : "source");
    fields.read("kind", when.kind);
    fields.read_unsigned("node", when.node, 1, nodes);
    fields.read_unsigned("skip", when.skip, 0, skip_max);
    fields.read_ms("quiet_ms", when.quiet, Duration::zero(), limits::duration_max);
    fields.read_ms("within_ms", when.within, Duration::zero(), limits::duration_max);
    fields.read_ms("delay_ms", when.delay, Duration::zero(), limits::duration_max);
    fields.read_ms("waited_ms", when.waited, Duration::zero(), limits::duration_max);
    fields.finish();
    if (when.event == nemesis::TriggerEvent::message && when.kind.starts_with('@')) {
        static_cast<void>(
            read_enumerator<std::size_t>(fields, "kind", nemesis::message_purposes, ""));
    }
    if (when.kind.size() > kind_bytes_max) {
        fields.fail("kind", fmt::format("must have at most {} bytes", kind_bytes_max));
    }
    if (when.event != nemesis::TriggerEvent::message &&
        (when.target == TriggerTarget::receiver || when.target == TriggerTarget::both)) {
        fields.fail("target", "must be source or planned, because only a message has a receiver");
    }
    if (when.target != TriggerTarget::planned && fault.action &&
        nemesis::find_fault_class(fault.name) == nullptr) {
        fields.fail("target", "must be planned, because the entry names no fault class");
    }
    return when;
}

class FaultReader {
  public:
    FaultReader(std::string file, std::uint32_t nodes) : file_(std::move(file)), nodes_(nodes) {}

    PlannedFault read(const Json& json, const std::string& path) {
        JsonFields fields(json, file_, path);
        PlannedFault fault;
        fields.read_unsigned("id", fault.id, 1);
        if (fault.id == 0) {
            fields.fail("id", "is missing");
        }
        fields.read("name", fault.name);
        fields.read("shape", fault.shape);
        fields.read_ms("at_ms", fault.at, Duration::zero(), limits::duration_max);
        fields.read_ms("duration_ms", fault.duration, Duration::zero(), limits::duration_max);
        fields.read_unsigned("draw", fault.draw);
        fields.read("detail", fault.detail);
        fields.read("continues", fault.continues);
        fault.nodes = read_targets(fields);
        if (const Json* action = fields.find("action")) {
            fault.action = read_action(*action, path + ".action");
        }
        if (const Json* when = fields.find("when")) {
            fault.when = read_trigger({*when, file_, path + ".when"}, fault, nodes_);
        }
        fields.finish();
        return fault;
    }

  private:
    std::vector<NodeId> read_targets(JsonFields& fields) const {
        const Json* nodes = fields.find("nodes");
        return nodes != nullptr ? read_nodes(fields, "nodes", *nodes, nodes_)
                                : std::vector<NodeId>{};
    }

    nemesis::Action read_action(const Json& json, const std::string& path) {
        JsonFields fields(json, file_, path);
        std::vector<nemesis::Action> actions;
        if (const Json* links = fields.find("links")) {
            actions.emplace_back(read_links(fields.array("links", *links), path + ".links"));
        }
        if (const Json* kill = fields.find("kill")) {
            actions.emplace_back(KillFault{read_nodes(fields, "kill", *kill, nodes_)});
        }
        if (const Json* pause = fields.find("pause")) {
            actions.emplace_back(PauseFault{read_nodes(fields, "pause", *pause, nodes_)});
        }
        if (const Json* clocks = fields.find("clocks")) {
            actions.emplace_back(read_clocks(fields.array("clocks", *clocks), path + ".clocks"));
        }
        if (const Json* disks = fields.find("disks")) {
            actions.emplace_back(read_disks(fields.array("disks", *disks), path + ".disks"));
        }
        if (const Json* power = fields.find("power_loss")) {
            actions.emplace_back(read_power(*power, path + ".power_loss"));
        }
        if (const Json* members = fields.find("members")) {
            actions.emplace_back(read_members(*members, path + ".members"));
        }
        if (const Json* restart = fields.find("restart")) {
            actions.emplace_back(read_restart(*restart, path + ".restart"));
        }
        if (const Json* hook = fields.find("hook")) {
            actions.emplace_back(read_hook(*hook, path + ".hook"));
        }
        if (const Json* stall = fields.find("stall")) {
            actions.emplace_back(read_stall({*stall, file_, path + ".stall"}));
        }
        if (const Json* call = fields.find("call")) {
            actions.emplace_back(read_call({*call, file_, path + ".call"}));
        }
        fields.finish();
        if (actions.size() != 1) {
            fields.fail("links",
                        "there must be one of links, kill, pause, clocks, disks, power_loss, "
                        "members, restart, hook, stall and call");
        }
        return actions.front();
    }

    LinkFault read_links(const Json& json, const std::string& path) {
        LinkFault fault;
        for (const Json& entry : json) {
            JsonFields fields(entry, file_, JsonFields::element(path, fault.rules.size()));
            nemesis::Link link;
            LinkRule rule;
            fields.read_unsigned("from", link.from, 1, nodes_);
            fields.read_unsigned("to", link.to, 1, nodes_);
            fields.read("cut", rule.cut);
            fields.read_ms("delay_ms", rule.delay, Duration::zero(), limits::duration_max);
            fields.read_ms("jitter_ms", rule.jitter, Duration::zero(), limits::duration_max);
            read_jitter_law(fields, rule);
            fields.read_number("drop", rule.drop, 0, 1);
            fields.read_number("duplicate", rule.duplicate, 0, 1);
            fields.read_number("reorder", rule.reorder, 0, 1);
            if (const Json* message = fields.find("message")) {
                rule.message = read_message_rule(
                    *message, JsonFields::element(path, fault.rules.size()) + ".message");
            }
            fields.finish();
            if (link.from == link.to || link.from == 0 || link.to == 0) {
                fields.fail("to", "a link joins two different nodes");
            }
            if (!fault.rules.emplace(link, rule).second) {
                fields.fail("to", "the link has a rule already");
            }
        }
        return fault;
    }

    nemesis::MessageRule read_message_rule(const Json& json, const std::string& path) {
        JsonFields fields(json, file_, path);
        nemesis::MessageRule rule;
        std::string name;
        fields.read("effect", name);
        fields.read("type", rule.type);
        fields.read("once", rule.once);
        fields.read_ms("delay_ms", rule.delay, Duration::zero(), limits::duration_max);
        fields.finish();
        const auto effect = nemesis::find_message_effect(name);
        if (!effect) {
            fields.fail("effect", "must be hold, drop or duplicate");
        }
        rule.effect = *effect;
        return rule;
    }

    static void read_jitter_law(JsonFields& fields, LinkRule& rule) {
        std::string name(nemesis::to_string(rule.law));
        fields.read("jitter_law", name);
        const std::optional<JitterLaw> law = nemesis::find_jitter_law(name);
        if (!law) {
            fields.fail("jitter_law", "must be one of " + nemesis::jitter_law_names());
        }
        if (*law != JitterLaw::uniform && rule.jitter == Duration::zero()) {
            fields.fail("jitter_law", "needs a jitter_ms above 0, which bounds it");
        }
        rule.law = *law;
    }

    ClockFault read_clocks(const Json& json, const std::string& path) {
        ClockFault fault;
        for (const Json& entry : json) {
            JsonFields fields(entry, file_, JsonFields::element(path, fault.rules.size()));
            NodeId node = 0;
            ClockRule rule;
            fields.read_unsigned("node", node, 1, nodes_);
            fields.read_number("rate", rule.rate, 0, fastest_clock);
            fields.read_ms("realtime_jump_ms", rule.realtime_jump, -longest_jump, longest_jump);
            fields.finish();
            if (node == 0 || !fault.rules.emplace(node, rule).second) {
                fields.fail("node", "must be given exactly once");
            }
        }
        return fault;
    }

    DiskFault read_disks(const Json& json, const std::string& path) {
        DiskFault fault;
        for (const Json& entry : json) {
            JsonFields fields(entry, file_, JsonFields::element(path, fault.rules.size()));
            NodeId node = 0;
            DiskRule rule;
            fields.read_unsigned("node", node, 1, nodes_);
            fields.read_ms(
                "sync_delay_ms", rule.sync_delay, Duration::zero(), limits::duration_max);
            fields.read("stuck", rule.stuck);
            fields.read_number("sync_error", rule.sync_error, 0, 1);
            fields.read_number("write_error", rule.write_error, 0, 1);
            fields.read("full", rule.full);
            fields.finish();
            if (node == 0 || !fault.rules.emplace(node, rule).second) {
                fields.fail("node", "must be given exactly once");
            }
        }
        return fault;
    }

    MemberFault read_members(const Json& json, const std::string& path) {
        JsonFields fields(json, file_, path);
        MemberFault fault;
        fault.nodes = read_targets(fields);
        std::string way(to_string(fault.way));
        fields.read("way", way);
        const std::optional<nemesis::MemberWay> found = nemesis::find_member_way(way);
        if (!found) {
            fields.fail(
                "way",
                "must be one of leader, voter, wiped, learner, removed, joining and replaced");
        }
        fault.way = *found;
        fault.procedure = read_procedure(fields);
        fields.finish();
        return fault;
    }

    static nemesis::Procedure read_procedure(JsonFields& fields) {
        nemesis::Procedure steps;
        if (fields.find("id") != nullptr) {
            std::string id;
            fields.read("id", id);
            if (id != "same" && id != "new") {
                fields.fail("id", R"(must be "same" or "new")");
            }
            steps.id = id == "same" ? nemesis::ReplacementId::same : nemesis::ReplacementId::fresh;
        }
        fields.read("new_address", steps.new_address);
        fields.read("absent_joiner", steps.absent_joiner);
        fields.read_unsigned("priority", steps.priority, 1, 1'000'000);
        fields.read_unsigned("timing_percent", steps.timing_percent, 50, 200);
        fields.read_unsigned("clock_drift_permille", steps.clock_drift_permille, 1, 500);
        fields.read_unsigned("max_append_bytes", steps.max_append_bytes, 1, 1U << 20U);
        fields.read_unsigned("max_uncommitted_bytes", steps.max_uncommitted_bytes, 1, 1U << 30U);
        std::string mistake = "none";
        fields.read("mistake", mistake);
        const auto* const known = std::ranges::find(nemesis::mistake_names, mistake);
        if (known == nemesis::mistake_names.end()) {
            fields.fail("mistake", "must be one of old-machine, foreign, damage and request");
        }
        steps.mistake = static_cast<nemesis::Mistake>(known - nemesis::mistake_names.begin());
        fields.read_unsigned("choice", steps.choice, 0, UINT32_MAX);
        return steps;
    }

    nemesis::RestartFault read_restart(const Json& json, const std::string& path) {
        JsonFields fields(json, file_, path);
        nemesis::RestartFault fault;
        fault.nodes = read_targets(fields);
        if (fields.find("version") != nullptr) {
            std::string version;
            fields.read("version", version);
            if (version != "current" && version != "previous") {
                fields.fail("version", R"(must be "current" or "previous")");
            }
            fault.version = version == "current" ? nemesis::NodeVersion::current
                                                 : nemesis::NodeVersion::previous;
        }
        fields.finish();
        return fault;
    }

    nemesis::HookFault read_hook(const Json& json, const std::string& path) {
        JsonFields fields(json, file_, path);
        nemesis::HookFault fault;
        fault.nodes = read_targets(fields);
        fields.read("name", fault.name);
        fields.finish();
        return fault;
    }

    nemesis::StallFault read_stall(JsonFields fields) {
        nemesis::StallFault fault;
        fault.nodes = read_targets(fields);
        fault.part =
            read_enumerator<nemesis::NodePart>(fields, "part", nemesis::node_part_names, "");
        fields.read_unsigned("seed", fault.seed, 0, UINT32_MAX);
        fields.read_unsigned("one_in", fault.one_in, 1, INT32_MAX);
        fields.read_unsigned("max_ms", fault.max_ms, 1, INT32_MAX);
        fields.finish();
        return fault;
    }

    nemesis::CallFault read_call(JsonFields fields) {
        nemesis::CallFault fault;
        fault.nodes = read_targets(fields);
        fields.read("name", fault.name);
        fields.read_unsigned("seed", fault.seed, 0, UINT32_MAX);
        fields.read_ms(
            "period_ms", fault.period, std::chrono::milliseconds(1), limits::duration_max);
        fields.finish();
        return fault;
    }

    PowerFault read_power(const Json& json, const std::string& path) {
        JsonFields fields(json, file_, path);
        PowerFault fault;
        fault.nodes = read_targets(fields);
        fields.read_unsigned("bit_flips", fault.bit_flips, 0, bit_flips_max);
        fields.read_unsigned("truncations", fault.truncations, 0, bit_flips_max);
        fields.read("any_file", fault.any_file);
        fields.finish();
        return fault;
    }

    std::string file_;
    std::uint32_t nodes_;
};

}  // namespace

nemesis::PlannedFault fault_from_json(const JsonFields::Json& json,
                                      const std::string& file,
                                      const std::string& path,
                                      std::uint32_t nodes) {
    return FaultReader(file, nodes).read(json, path);
}

}  // namespace squall::harness
