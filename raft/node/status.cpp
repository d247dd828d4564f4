#include "raft/node/status.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "raft/settings.hpp"

namespace squall::raft::node {

namespace {

template <class Value>
[[nodiscard]] nlohmann::json by_node(const std::map<NodeId, Value>& values) {
    nlohmann::json json = nlohmann::json::object();
    for (const auto& [node, value] : values) {
        json[std::to_string(node)] = value;
    }
    return json;
}

[[nodiscard]] nlohmann::json named(const Settings& settings) {
    nlohmann::json json = nlohmann::json::object();
    for (const auto& [setting, value] : settings) {
        json[std::string(to_string(setting))] = value;
    }
    return json;
}

}  // namespace

std::string status_json(const NodeStatus& status,
                        std::uint64_t incarnation,
                        const Metrics& metrics,
                        const std::map<NodeId, std::string>& addresses,
                        const std::map<std::string, std::uint64_t>& gauges) {
    nlohmann::json counters = gauges;
    counters.update(named_counters(metrics, status.core.refusals));
    counters["snapshots_rejected"] = status.core.snapshots_rejected;
    nlohmann::json json = {
        {"node", status.core.id},
        {"incarnation", incarnation},
        {"role", to_string(status.core.role)},
        {"term", status.core.term},
        {"leader", status.core.leader},
        {"commit", status.core.commit},
        {"applied", status.applied},
        {"last", status.core.last},
        {"durable", status.core.durable},
        {"snapshot", status.core.snapshot},
        {"lost_data", status.core.lost_data},
        {"applied_hash", fmt::format("{:016x}", status.applied_hash)},
        {"addresses", by_node(addresses)},
        {"metrics", counters},
    };
    if (status.members) {
        const Membership& members = status.members->members;
        json["members"] = {
            {"voters", members.voters},
            {"outgoing", members.outgoing},
            {"learners", members.learners},
            {"joining", members.joining},
            {"leaving", members.leaving},
            {"moving", members.moving},
            {"priorities", by_node(members.priorities)},
            {"addresses", by_node(members.addresses)},
            {"disks", by_node(members.disks)},
            {"committed", status.core.members_committed},
            {"settings", named(members.settings)},
            {"level", members.level},
            {"cluster", members.cluster == 0 ? "" : fmt::format("{:016x}", members.cluster)},
            {"settled", status.members->settled}};
    }
    return json.dump();
}

}  // namespace squall::raft::node
