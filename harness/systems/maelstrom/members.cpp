#include "harness/systems/maelstrom/members.hpp"

#include <array>
#include <utility>
#include <vector>

#include <nlohmann/json.hpp>

#include "harness/systems/maelstrom/messages.hpp"

namespace squall::harness::maelstrom {

namespace {

std::string operator_line(NodeId node, const NodeNames& names, nlohmann::json body) {
    const nlohmann::json message{
        {"src", init_sender}, {"dest", names.name(node)}, {"body", std::move(body)}};
    return message.dump() + "\n";
}

}  // namespace

std::string members_line(NodeId node, const NodeNames& names) {
    return operator_line(node, names, {{"type", "members"}, {"msg_id", members_msg_id}});
}

std::string change_members_line(NodeId leader,
                                const NodeNames& names,
                                const MembersRequest& request) {
    constexpr std::array places{"voter", "learner", "nobody"};
    nlohmann::json changes = nlohmann::json::object();
    for (const PlaceChange& change : request.changes) {
        changes[names.name(change.node)] = places.at(static_cast<std::size_t>(change.to));
    }
    if (request.leader != 0) {
        changes[names.name(request.leader)] = "leader";
    }
    return operator_line(leader, names, {{"type", "change_members"}, {"changes", changes}});
}

std::optional<Observed> read_members(std::string_view line, NodeId node, const NodeNames& names) {
    try {
        const nlohmann::json message = nlohmann::json::parse(line);
        const nlohmann::json& body = message.at("body");
        const auto nodes = [&](const char* list) {
            std::vector<NodeId> ids;
            for (const std::string& name : body.value(list, std::vector<std::string>{})) {
                ids.push_back(names.node(name));
            }
            return ids;
        };
        SeenMembers members;
        members.details.joining = nodes("joining");
        members.details.leaving = nodes("leaving");
        members.places = places_of(
            nodes("voters"), members.details.joining, members.details.leaving, nodes("learners"));
        members.settled = body.at("settled").get<bool>();
        members.details.committed = members.settled;
        members.knows_disks = body.value("replaceable", true);
        if (body.at("type") != "members_ok" || !body.contains("voters") ||
            !body.at("term").is_number_unsigned() || members.places.contains(0)) {
            return std::nullopt;
        }
        return Observed{.node = node,
                        .up = true,
                        .role = body.at("leads").get<bool>() ? "leader" : "follower",
                        .term = body.at("term").get<std::uint64_t>(),
                        .members = std::move(members)};
    } catch (const nlohmann::json::exception&) {
        return std::nullopt;
    }
}

}  // namespace squall::harness::maelstrom
