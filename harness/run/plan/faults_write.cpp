// Writing the planned faults of plan.json.
#include <utility>

#include <nlohmann/json.hpp>

#include "harness/run/plan/faults_json.hpp"
#include "harness/run/plan/json_fields.hpp"
#include "nemesis/host_faults.hpp"
#include "nemesis/message.hpp"

namespace squall::harness {

namespace {

using Json = JsonFields::Json;
using nemesis::ClockFault;
using nemesis::DiskFault;
using nemesis::JitterLaw;
using nemesis::KillFault;
using nemesis::LinkFault;
using nemesis::MemberFault;
using nemesis::PauseFault;
using nemesis::PowerFault;

Json write_members(const MemberFault& fault) {
    Json json{{"nodes", fault.nodes}, {"way", to_string(fault.way)}};
    const nemesis::Procedure& steps = fault.procedure;
    if (steps.id != nemesis::ReplacementId::usual) {
        json["id"] = steps.id == nemesis::ReplacementId::same ? "same" : "new";
    }
    write_if_set(json, "new_address", steps.new_address);
    write_if_set(json, "absent_joiner", steps.absent_joiner);
    write_if_set(json, "priority", steps.priority);
    write_if_set(json, "timing_percent", steps.timing_percent);
    write_if_set(json, "clock_drift_permille", steps.clock_drift_permille);
    write_if_set(json, "max_append_bytes", steps.max_append_bytes);
    write_if_set(json, "max_uncommitted_bytes", steps.max_uncommitted_bytes);
    if (steps.mistake != nemesis::Mistake::none) {
        json["mistake"] = nemesis::mistake_names.at(static_cast<std::size_t>(steps.mistake));
    }
    write_if_set(json, "choice", steps.choice);
    return json;
}

Json write_links(const LinkFault& fault) {
    Json links = Json::array();
    for (const auto& [link, rule] : fault.rules) {
        Json entry{{"from", link.from},
                   {"to", link.to},
                   {"cut", rule.cut},
                   {"delay_ms", JsonFields::to_ms(rule.delay)},
                   {"jitter_ms", JsonFields::to_ms(rule.jitter)},
                   {"drop", rule.drop},
                   {"duplicate", rule.duplicate},
                   {"reorder", rule.reorder}};
        if (rule.law != JitterLaw::uniform) {
            entry["jitter_law"] = nemesis::to_string(rule.law);
        }
        if (rule.message != nemesis::MessageRule{}) {
            entry["message"] = {{"effect", nemesis::to_string(rule.message.effect)},
                                {"type", rule.message.type},
                                {"once", rule.message.once},
                                {"delay_ms", JsonFields::to_ms(rule.message.delay)}};
        }
        links.push_back(std::move(entry));
    }
    return links;
}

Json write_clocks(const ClockFault& fault) {
    Json clocks = Json::array();
    for (const auto& [node, rule] : fault.rules) {
        clocks.push_back({{"node", node},
                          {"rate", rule.rate},
                          {"realtime_jump_ms", JsonFields::to_ms(rule.realtime_jump)}});
    }
    return clocks;
}

Json write_disks(const DiskFault& fault) {
    Json disks = Json::array();
    for (const auto& [node, rule] : fault.rules) {
        disks.push_back({{"node", node},
                         {"sync_delay_ms", JsonFields::to_ms(rule.sync_delay)},
                         {"stuck", rule.stuck},
                         {"sync_error", rule.sync_error},
                         {"write_error", rule.write_error},
                         {"full", rule.full}});
    }
    return disks;
}

Json write_trigger(const nemesis::Trigger& when) {
    Json json{{"event", nemesis::trigger_event_names.at(static_cast<std::size_t>(when.event))}};
    write_if_set(json, "kind", when.kind);
    write_if_set(json, "node", when.node);
    write_if_set(json, "quiet_ms", JsonFields::to_ms(when.quiet));
    write_if_set(json, "skip", when.skip);
    json["within_ms"] = JsonFields::to_ms(when.within);
    write_if_set(json, "delay_ms", JsonFields::to_ms(when.delay));
    json["target"] = nemesis::trigger_target_names.at(static_cast<std::size_t>(when.target));
    write_if_set(json, "waited_ms", JsonFields::to_ms(when.waited));
    return json;
}

Json write_action(const nemesis::Action& action) {
    if (const auto* links = std::get_if<LinkFault>(&action)) {
        return {{"links", write_links(*links)}};
    }
    if (const auto* kill = std::get_if<KillFault>(&action)) {
        return {{"kill", kill->nodes}};
    }
    if (const auto* clocks = std::get_if<ClockFault>(&action)) {
        return {{"clocks", write_clocks(*clocks)}};
    }
    if (const auto* disks = std::get_if<DiskFault>(&action)) {
        return {{"disks", write_disks(*disks)}};
    }
    if (const auto* power = std::get_if<PowerFault>(&action)) {
        Json json{{"nodes", power->nodes}, {"bit_flips", power->bit_flips}};
        write_if_set(json, "truncations", power->truncations);
        write_if_set(json, "any_file", power->any_file);
        return {{"power_loss", json}};
    }
    if (const auto* members = std::get_if<MemberFault>(&action)) {
        return {{"members", write_members(*members)}};
    }
    if (const auto* restart = std::get_if<nemesis::RestartFault>(&action)) {
        Json json{{"nodes", restart->nodes}};
        if (restart->version != nemesis::NodeVersion::unchanged) {
            json["version"] =
                restart->version == nemesis::NodeVersion::current ? "current" : "previous";
        }
        return {{"restart", json}};
    }
    if (const auto* hook = std::get_if<nemesis::HookFault>(&action)) {
        return {{"hook", Json{{"nodes", hook->nodes}, {"name", hook->name}}}};
    }
    if (const auto* stall = std::get_if<nemesis::StallFault>(&action)) {
        return {{"stall",
                 Json{{"nodes", stall->nodes},
                      {"part", to_string(stall->part)},
                      {"seed", stall->seed},
                      {"one_in", stall->one_in},
                      {"max_ms", stall->max_ms}}}};
    }
    if (const auto* call = std::get_if<nemesis::CallFault>(&action)) {
        Json json{{"nodes", call->nodes}, {"name", call->name}, {"seed", call->seed}};
        write_if_set(json, "period_ms", JsonFields::to_ms(call->period));
        return {{"call", json}};
    }
    return {{"pause", std::get<PauseFault>(action).nodes}};
}

}  // namespace

JsonFields::Json fault_to_json(const nemesis::PlannedFault& fault) {
    Json json{{"id", fault.id},
              {"name", fault.name},
              {"shape", fault.shape},
              {"at_ms", JsonFields::to_ms(fault.at)},
              {"duration_ms", JsonFields::to_ms(fault.duration)},
              {"draw", fault.draw}};
    write_if_set(json, "nodes", fault.nodes);
    write_if_set(json, "continues", fault.continues);
    if (fault.when) {
        json["when"] = write_trigger(*fault.when);
    }
    if (fault.action) {
        json["detail"] = fault.detail;
        json["action"] = write_action(*fault.action);
    }
    return json;
}

}  // namespace squall::harness
