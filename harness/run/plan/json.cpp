// plan.json: writing and strict reading. The fields are those of Plan, durations are milliseconds
// (exact to the nanosecond), absent fields keep their defaults.
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <nlohmann/json.hpp>

#include "harness/run/plan/faults_json.hpp"
#include "harness/run/plan/json_fields.hpp"
#include "harness/run/plan/limits.hpp"
#include "harness/run/plan/operations.hpp"
#include "harness/run/plan/plan.hpp"
#include "harness/support/failure.hpp"
#include "history/format_version.hpp"
#include "history/text_input.hpp"
#include "nemesis/restart.hpp"

namespace squall::harness {

namespace {

using Json = JsonFields::Json;
using nemesis::PlannedFault;

constexpr std::uint32_t operations_per_key_max = 1'000'000'000;
constexpr std::size_t depth_max = 16;
constexpr Duration shortest = std::chrono::nanoseconds(1);
/// Nodes count in these.
constexpr Duration shortest_timing = std::chrono::milliseconds(1);

// ---- writing

/// Without what is as usual and unknown to earlier versions.
Json limits_to_json(const NodeLimits& limits) {
    Json json{{"segment_bytes", limits.segment_bytes},
              {"max_inflight", limits.max_inflight},
              {"max_append_bytes", limits.max_append_bytes},
              {"snapshot_chunk_bytes", limits.snapshot_chunk_bytes}};
    constexpr NodeLimits usual;
    write_if_set(json, "max_sessions", limits.max_sessions, usual.max_sessions);
    write_if_set(json, "session_guard", limits.session_guard, usual.session_guard);
    write_if_set(json, "max_waiting", limits.max_waiting, usual.max_waiting);
    write_if_set(
        json, "max_uncommitted_bytes", limits.max_uncommitted_bytes, usual.max_uncommitted_bytes);
    write_if_set(json, "max_clients", limits.max_clients, usual.max_clients);
    if (limits.compaction_margin) {
        json["compaction_margin"] = *limits.compaction_margin;
    }
    return json;
}

/// Adds the fields about hooks and upgrades that differ from their defaults.
void add_service_fields(const Plan& plan, Json& json) {
    for (const nemesis::UserFaultSpec& fault : plan.user_faults) {
        json["user_faults"].push_back({{"name", fault.name},
                                       {"shapes", fault.shapes},
                                       {"duration_ms", JsonFields::to_ms(fault.duration)},
                                       {"default", fault.usual}});
    }
    write_if_set(json, "upgrade_from", plan.upgrade_from);
    if (plan.rollback != nemesis::Rollback::none) {
        json["rollback"] = nemesis::to_string(plan.rollback);
    }
    write_if_set(json, "hook_time_ms", JsonFields::to_ms(plan.hook_time));
    write_if_set(json, "only_offered", plan.only_offered);
    if (!plan.service.empty()) {
        json["service"] = plan.service;
        json["service_file"] = plan.service_file;
    }
    if (plan.loopback) {
        json["network"] = "loopback";
    }
}

void add_host_fields(const Plan& plan, Json& json) {
    json["host_faults"] = plan.host_faults;
    json["host_settings"] = Json::object();
    for (const auto& [name, value] : plan.host_settings) {
        json["host_settings"][name] = Json::parse(value);
    }
    for (const auto& [name, nodes] : plan.host_node_settings) {
        for (const std::vector<std::string>& starts : nodes) {
            Json& list = json["host_node_settings"][name].emplace_back(Json::array());
            for (const std::string& value : starts) {
                list.push_back(Json::parse(value));
            }
        }
    }
    for (const auto& [name, value] : plan.host_defaults) {
        json["host_defaults"][name] = Json::parse(value);
    }
}

// ---- reading

void read_strings(JsonFields& fields, const char* field, std::vector<std::string>& target) {
    const Json* json = fields.find(field);
    if (json == nullptr) {
        return;
    }
    target.clear();
    for (const Json& entry : fields.array(field, *json)) {
        if (!entry.is_string()) {
            fields.fail(JsonFields::element(field, target.size()), "must be a string");
        }
        target.push_back(entry.get<std::string>());
    }
}

class PlanReader {
  public:
    PlanReader(std::string file, const Json& json)
        : file_(std::move(file)), fields_(json, file_, "") {}

    Plan read() {
        std::uint64_t version = 0;
        fields_.read_unsigned("squall_plan", version);
        if (version > plan_version) {
            fields_.fail("squall_plan", history::unread_version(version, plan_version));
        }
        if (version != plan_version) {
            fields_.fail("squall_plan", "must be " + std::to_string(plan_version));
        }
        read_cluster();
        read_load();
        read_faults();
        read_hooks();
        read_host();
        read_deleted();
        if (const Json* json = fields_.find("operations")) {
            plan_.operations = operations_from_json(*json, file_, plan_);
        }
        fields_.read("operations_wait", plan_.operations_wait);
        fields_.finish();
        return std::move(plan_);
    }

  private:
    void read_cluster() {
        fields_.read_unsigned("seed", plan_.seed);
        fields_.read("system", plan_.system);
        fields_.read_unsigned("nodes", plan_.nodes, 1, limits::nodes_max);
        fields_.read("nodes_from_zero", plan_.nodes_from_zero);
        fields_.read_unsigned(
            "snapshot_interval", plan_.snapshot_interval, 1, limits::snapshot_interval_max);
        fields_.read_ms(
            "snapshot_time_ms", plan_.snapshot_time, Duration{}, std::chrono::seconds(3));
        fields_.read("streamed_snapshots", plan_.streamed_snapshots);
        read_strings(fields_, "ignored_checks", plan_.ignored_checks);
        read_strings(fields_, "extra_checks", plan_.extra_checks);
        for (const std::string& name : plan_.extra_checks) {
            if (std::ranges::count(extra_check_names, name) == 0) {
                fields_.fail(
                    "extra_checks",
                    fmt::format("may contain only {}", fmt::join(extra_check_names, ", ")));
            }
        }
        fields_.read("bug", plan_.bug);
        fields_.read("swarm", plan_.swarm);
        fields_.read("keep_level_1", plan_.keep_level_1);
        if (const Json* json = fields_.find("limits")) {
            read_limits(*json);
        }
        fields_.read("service", plan_.service);
        fields_.read("service_file", plan_.service_file);
        fields_.read("leader_pattern", plan_.leader_pattern);
        fields_.read("version_command", plan_.version_command);
        std::string network = "netns";
        fields_.read("network", network);
        if (network != "netns" && network != "loopback") {
            fields_.fail("network", R"(must be "netns" or "loopback")");
        }
        plan_.loopback = network == "loopback";
        fields_.read_ms("latency_ms", plan_.latency, Duration::zero(), limits::duration_max);
        fields_.read_ms("init_timeout_ms", plan_.start_bound, shortest, limits::duration_max);
        read_strings(fields_, "program", plan_.program);
        if (const Json* json = fields_.find("timing")) {
            JsonFields timing(*json, file_, "timing");
            timing.read_ms(
                "heartbeat_ms", plan_.timing.heartbeat, shortest_timing, limits::duration_max);
            timing.read_ms("election_min_ms",
                           plan_.timing.election_min,
                           shortest_timing,
                           limits::duration_max);
            timing.read_ms("election_max_ms",
                           plan_.timing.election_max,
                           shortest_timing,
                           limits::duration_max);
            timing.finish();
            if (plan_.timing.election_min <= plan_.timing.heartbeat) {
                timing.fail("election_min_ms", "must be more than heartbeat_ms");
            }
            if (plan_.timing.election_max <= plan_.timing.election_min) {
                timing.fail("election_max_ms", "must be more than election_min_ms");
            }
        }
    }

    void read_limits(const Json& json) {
        constexpr std::uint32_t bytes_max = std::uint32_t{1} << 20U;
        NodeLimits& limits = plan_.limits.emplace();
        JsonFields fields(json, file_, "limits");
        fields.read_unsigned("segment_bytes", limits.segment_bytes, 4096, 1U << 30U);
        fields.read_unsigned("max_inflight", limits.max_inflight, 1, 65536);
        fields.read_unsigned("max_append_bytes", limits.max_append_bytes, 1, bytes_max);
        fields.read_unsigned("snapshot_chunk_bytes", limits.snapshot_chunk_bytes, 1, bytes_max);
        read_guarded(fields, limits);
        fields.finish();
    }

    /// What only some plans limit. As raft-node takes them, or more than any run uses up.
    static void read_guarded(JsonFields& fields, NodeLimits& limits) {
        constexpr std::uint32_t most = 1'000'000'000;
        fields.read_unsigned("max_sessions", limits.max_sessions, 1, most);
        fields.read_unsigned("session_guard", limits.session_guard, 0, most);
        fields.read_unsigned("max_waiting", limits.max_waiting, 1, most);
        fields.read_unsigned(
            "max_uncommitted_bytes", limits.max_uncommitted_bytes, 1, std::uint64_t{1} << 32U);
        fields.read_unsigned("max_clients", limits.max_clients, 1, 65536);
        if (fields.find("compaction_margin") != nullptr) {
            fields.read_unsigned("compaction_margin", limits.compaction_margin.emplace(), 0, most);
        }
    }

    void read_load() {
        fields_.read("workload", plan_.workload);
        fields_.read("consistency_model", plan_.consistency_model);
        fields_.read_number("availability", plan_.availability, 0, 1);
        fields_.read_unsigned("concurrency", plan_.concurrency, 1, limits::concurrency_max);
        fields_.read_unsigned("pinned_clients", plan_.pinned_clients, 0, limits::concurrency_max);
        fields_.read_number("rate", plan_.rate, 0, limits::rate_max);
        fields_.read_unsigned("keys", plan_.keys, 1, limits::keys_max);
        fields_.read_unsigned(
            "operations_per_key", plan_.operations_per_key, 1, operations_per_key_max);
        fields_.read_unsigned("repeated_values", plan_.repeated_values, 0, 100);
        fields_.read_ms("late_bound_ms", plan_.late_bound, Duration{}, limits::duration_max);
        fields_.read("audit", plan_.audit);
        fields_.read_unsigned("min_ok", plan_.min_ok, 0, limits::min_ok_max);
        fields_.read_number("write_once_rate", plan_.write_once_rate, 0, limits::rate_max);
        if (plan_.write_once_rate > 0 && !plan_.audit) {
            fields_.fail("write_once_rate", R"(requires "audit": true)");
        }
        fields_.read_ms("time_limit_ms", plan_.time_limit, shortest, limits::duration_max);
        fields_.read_ms(
            "operation_timeout_ms", plan_.operation_timeout, shortest, limits::duration_max);
        fields_.read_ms("recovery_bound_ms", plan_.recovery_bound, shortest, limits::duration_max);
        const double operations =
            plan_.rate * std::chrono::duration<double>(plan_.time_limit).count();
        if (operations > limits::operations_max) {
            fields_.fail(
                "rate",
                fmt::format(
                    "with this time_limit_ms gives {:.0f} operations, but the limit is {:.0f}",
                    operations,
                    limits::operations_max));
        }
    }

    void read_faults() {
        fields_.read("heal_quorum_only", plan_.heal_quorum_only);
        fields_.read("retry_faults", plan_.retry_faults);
        fields_.read("faults_wait", plan_.faults_wait);
        fields_.read_ms("episode_gap_ms", plan_.episode_gap, Duration{}, limits::duration_max);
        fields_.read("fallback_keys", plan_.fallback_keys);
        fields_.read("power_during_sync", plan_.power_during_sync);
        fields_.read("strict_names", plan_.strict_names);
        fields_.read("ordered_journal", plan_.ordered_journal);
        fields_.read("full_recovery", plan_.full_recovery);
        fields_.read_unsigned("heavy_traffic_bytes", plan_.heavy_traffic_bytes, 0, UINT32_MAX);
        fields_.read("followers_serve", plan_.followers_serve);
        fields_.read("leader_by_writes", plan_.leader_by_writes);
        fields_.read("leader_by_messages", plan_.leader_by_messages);
        fields_.read("message_mapping", plan_.message_mapping);
        fields_.read("clients_back_off", plan_.clients_back_off);
        fields_.read_ms("mix_period_ms", plan_.mix_period, Duration{}, limits::duration_max);
        fields_.read_ms("lease_ms", plan_.lease, Duration{}, limits::duration_max);
        fields_.read_ms("fault_interval_ms", plan_.fault_interval, shortest, limits::duration_max);
        read_strings(fields_, "fault_classes", plan_.fault_classes);
        if (const Json* json = fields_.find("faults")) {
            std::set<FaultId> ids;
            for (const Json& entry : fields_.array("faults", *json)) {
                const std::string path = JsonFields::element("faults", plan_.faults.size());
                PlannedFault fault = fault_from_json(entry, file_, path, plan_.nodes);
                if (!ids.insert(fault.id).second) {
                    fields_.fail(path + ".id", "is not unique");
                }
                if (!plan_.faults.empty() && fault.at < plan_.faults.back().at) {
                    fields_.fail(path + ".at_ms", "must not come before the entry above");
                }
                plan_.faults.push_back(std::move(fault));
            }
        }
    }

    void read_hooks() {
        read_strings(fields_, "upgrade_from", plan_.upgrade_from);
        std::string name = "none";
        fields_.read("rollback", name);
        const std::optional<nemesis::Rollback> rollback = nemesis::find_rollback(name);
        if (!rollback) {
            fields_.fail("rollback", R"(must be "none", "full" or "partial")");
        }
        plan_.rollback = *rollback;
        fields_.read_ms("hook_time_ms", plan_.hook_time, Duration{}, limits::duration_max);
        fields_.read("only_offered", plan_.only_offered);
        const Json* json = fields_.find("user_faults");
        if (json == nullptr) {
            return;
        }
        for (const Json& entry : fields_.array("user_faults", *json)) {
            JsonFields fields(
                entry, file_, JsonFields::element("user_faults", plan_.user_faults.size()));
            nemesis::UserFaultSpec& fault = plan_.user_faults.emplace_back();
            fields.read("name", fault.name);
            read_strings(fields, "shapes", fault.shapes);
            fields.read_ms("duration_ms", fault.duration, Duration{}, limits::duration_max);
            fields.read("default", fault.usual);
            if (!fault.name.starts_with(nemesis::user_prefix)) {
                fields.fail("name", R"(must begin with "user:")");
            }
            if (fault.shapes.empty()) {
                fields.fail("shapes", R"(must name at least one, such as "one")");
            }
            fields.finish();
        }
    }

    void read_host() {
        read_strings(fields_, "host_faults", plan_.host_faults);
        plan_.host_settings = read_values("host_settings");
        plan_.host_defaults = read_values("host_defaults");
        const auto is_list = [](const Json& json) { return json.is_array() && !json.empty(); };
        for (const auto& [name, text] : read_values("host_node_settings")) {
            const Json nodes = Json::parse(text);
            if (!plan_.host_settings.contains(name) || !is_list(nodes) ||
                !std::all_of(nodes.begin(), nodes.end(), is_list)) {
                fields_.fail("host_node_settings",
                             "must map names of host_settings to values by node and start, such as "
                             "[[1, 2], [3]]");
            }
            for (const Json& starts : nodes) {
                std::vector<std::string>& values = plan_.host_node_settings[name].emplace_back();
                for (const Json& value : starts) {
                    values.push_back(value.dump());
                }
            }
        }
    }

    /// Returns the members of an optional object as JSON text.
    std::map<std::string, std::string> read_values(const char* field) {
        std::map<std::string, std::string> values;
        if (const Json* object = fields_.find(field)) {
            if (!object->is_object()) {
                fields_.fail(field, "must be an object of names and values");
            }
            for (const auto& [name, value] : object->items()) {
                values[name] = value.dump();
            }
        }
        return values;
    }

    void read_deleted() {
        const Json* json = fields_.find("deleted_operations");
        if (json == nullptr) {
            return;
        }
        std::size_t index = 0;
        for (const Json& entry : fields_.array("deleted_operations", *json)) {
            if (!entry.is_array() || entry.size() != 2 || !entry[0].is_number_unsigned() ||
                !entry[1].is_number_unsigned() ||
                entry[0].get<std::uint64_t>() >= plan_.concurrency) {
                fields_.fail(JsonFields::element("deleted_operations", index),
                             "must be [slot, ordinal]");
            }
            plan_.deleted_operations.emplace(entry[0].get<std::uint32_t>(),
                                             entry[1].get<std::uint64_t>());
            ++index;
        }
    }

    std::string file_;
    JsonFields fields_;
    Plan plan_;
};

}  // namespace

std::string to_json(const Plan& plan) {
    Json json{{"squall_plan", plan_version},
              {"seed", plan.seed},
              {"system", plan.system},
              {"workload", plan.workload},
              {"nodes", plan.nodes},
              {"concurrency", plan.concurrency},
              {"rate", plan.rate},
              {"keys", plan.keys},
              {"operations_per_key", plan.operations_per_key},
              {"time_limit_ms", JsonFields::to_ms(plan.time_limit)},
              {"operation_timeout_ms", JsonFields::to_ms(plan.operation_timeout)},
              {"recovery_bound_ms", JsonFields::to_ms(plan.recovery_bound)},
              {"timing",
               {{"heartbeat_ms", JsonFields::to_ms(plan.timing.heartbeat)},
                {"election_min_ms", JsonFields::to_ms(plan.timing.election_min)},
                {"election_max_ms", JsonFields::to_ms(plan.timing.election_max)}}},
              {"snapshot_interval", plan.snapshot_interval},
              {"bug", plan.bug},
              {"fault_classes", plan.fault_classes},
              {"fault_interval_ms", JsonFields::to_ms(plan.fault_interval)},
              {"faults", Json::array()},
              {"deleted_operations", plan.deleted_operations}};
    write_if_set(json, "streamed_snapshots", plan.streamed_snapshots);
    write_if_set(json, "snapshot_time_ms", JsonFields::to_ms(plan.snapshot_time));
    write_if_set(json, "extra_checks", plan.extra_checks);
    write_if_set(json, "ignored_checks", plan.ignored_checks);
    write_if_set(json, "nodes_from_zero", plan.nodes_from_zero);
    write_if_set(json, "heal_quorum_only", plan.heal_quorum_only);
    write_if_set(json, "retry_faults", plan.retry_faults);
    write_if_set(json, "faults_wait", plan.faults_wait);
    write_if_set(json, "episode_gap_ms", JsonFields::to_ms(plan.episode_gap));
    write_if_set(json, "fallback_keys", plan.fallback_keys);
    write_if_set(json, "operations_wait", plan.operations_wait);
    write_if_set(json, "power_during_sync", plan.power_during_sync);
    write_if_set(json, "strict_names", plan.strict_names);
    write_if_set(json, "ordered_journal", plan.ordered_journal);
    write_if_set(json, "full_recovery", plan.full_recovery);
    write_if_set(json, "heavy_traffic_bytes", plan.heavy_traffic_bytes);
    write_if_set(json, "late_bound_ms", JsonFields::to_ms(plan.late_bound));
    write_if_set(json, "audit", plan.audit);
    write_if_set(json, "write_once_rate", plan.write_once_rate);
    write_if_set(json, "min_ok", plan.min_ok);
    write_if_set(json, "pinned_clients", plan.pinned_clients);
    write_if_set(json, "leader_by_writes", plan.leader_by_writes);
    write_if_set(json, "leader_by_messages", plan.leader_by_messages);
    write_if_set(json, "message_mapping", plan.message_mapping);
    write_if_set(json, "clients_back_off", plan.clients_back_off);
    write_if_set(json, "mix_period_ms", JsonFields::to_ms(plan.mix_period));
    write_if_set(json, "followers_serve", plan.followers_serve);
    write_if_set(json, "lease_ms", JsonFields::to_ms(plan.lease));
    write_if_set(json, "consistency_model", plan.consistency_model);
    write_if_set(json, "availability", plan.availability);
    write_if_set(json, "repeated_values", plan.repeated_values);
    write_if_set(json, "keep_level_1", plan.keep_level_1);
    if (plan.limits) {
        json["limits"] = limits_to_json(*plan.limits);
    }
    write_if_set(json, "swarm", plan.swarm);
    add_service_fields(plan, json);
    if (plan.hosted()) {
        add_host_fields(plan, json);
    }
    write_if_set(json, "version_command", plan.version_command);
    if (!plan.program.empty()) {
        json["program"] = plan.program;
        json["leader_pattern"] = plan.leader_pattern;
        json["latency_ms"] = JsonFields::to_ms(plan.latency);
        json["init_timeout_ms"] = JsonFields::to_ms(plan.start_bound);
    }
    for (const PlannedFault& fault : plan.faults) {
        json["faults"].push_back(fault_to_json(fault));
    }
    if (plan.operations) {
        json["operations"] = operations_to_json(*plan.operations);
    }
    return json.dump(2) + "\n";
}

Plan plan_from_json(const std::string& text, const std::string& name) {
    if (history::nests_deeper(text, depth_max)) {
        throw Failure(name + ": document: JSON deeper than " + std::to_string(depth_max));
    }
    const Json json = Json::parse(text, nullptr, false);
    if (json.is_discarded()) {
        throw Failure(name + ": document: " + json_syntax_error(text));
    }
    return PlanReader(name, json).read();
}

}  // namespace squall::harness
