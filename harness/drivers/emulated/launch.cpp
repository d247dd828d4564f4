#include "harness/drivers/emulated/launch.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "harness/drivers/process/netns/node_network.hpp"
#include "harness/drivers/process/service/service_network.hpp"
#include "harness/systems/dialect/body.hpp"
#include "harness/systems/maelstrom/leader_pattern.hpp"
#include "harness/systems/services/base64.hpp"

namespace squall::harness::emulated {

std::map<NodeId, services::NodePlace> places_of(NodeId nodes) {
    std::map<NodeId, services::NodePlace> places;
    for (NodeId node = 1; node <= nodes; ++node) {
        places[node] = {fmt::format("n{}", node),
                        process::NodeNetwork::host(node),
                        process::private_peer_port,
                        process::private_client_port,
                        data_directory,
                        trace_directory,
                        config_directory};
    }
    return places;
}

std::string program_field(const Launch& launch) {
    using Json = nlohmann::json;
    Json program{{"path", launch.command.program},
                 {"arguments", launch.command.arguments},
                 {"environment", launch.command.environment},
                 {"streams", launch.streams},
                 {"input", services::to_base64(launch.input)}};
    for (NodeId node = 1; node <= launch.addressed_nodes; ++node) {
        program["addresses"][fmt::format("n{}", node)] = process::NodeNetwork::host(node);
        program["addresses"]["c"] = process::NodeNetwork::host(process::NodeNetwork::clients);
    }
    for (const auto& [name, text] : launch.config) {
        // The emulator resolves no escapes.
        program["config"][services::to_base64(name)] = services::to_base64(text);
    }
    for (const std::string& name : launch.earlier_traces) {
        program["traces"][name] = "";
    }
    return R"(,"program":)" + program.dump(-1, ' ', false, Json::error_handler_t::replace);
}

os::Command command_in(std::string_view start_line) {
    const auto program = nlohmann::json::parse(dialect::value_at(start_line, "body.program"));
    return {.program = program.at("path"),
            .arguments = program.at("arguments"),
            .log_file = {},
            .environment = program.at("environment")};
}

std::string helper_start(std::string_view name, std::uint64_t seed, const Launch& launch) {
    return line_to(
        name, fmt::format(R"("type":"start","life":1,"seed":{}{})", seed, program_field(launch)));
}

std::string line_to(std::string_view name, std::string_view fields) {
    return fmt::format(R"({{"src":"squall","dest":"{}","body":{{{}}}}})"
                       "\n",
                       name,
                       fields);
}

HostOffer offer_for(const Plan& plan) {
    HostOffer offer;
    offer.emulated = true;
    offer.workloads = {plan.workload};
    offer.connections = plan.has(Ability::namespaces) || !plan.emulated_node.empty();
    offer.election_timeout = plan.timing.election_max;
    offer.faults.insert(offer.faults.end(),
                        {"stall", "stall:threads", "restart", "restore", "transfer"});
    if (changes_members(plan)) {
        offer.faults.emplace_back("member");
    }
    if (plan.has(Ability::procedures)) {
        offer.faults.emplace_back("operator");
    }
    for (const auto& [name, values] : plan.changeable_settings) {
        offer.settings[name] = values;
    }
    if (!plan.leader_pattern.empty() && !services::writes_traces(plan) &&
        maelstrom::LeaderPattern(plan.leader_pattern).tells_terms()) {
        offer.traces = {"role"};
    }
    return offer;
}

}  // namespace squall::harness::emulated
