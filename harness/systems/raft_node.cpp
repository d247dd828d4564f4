#include "harness/systems/raft_node.hpp"

#include <algorithm>
#include <array>
#include <cstdlib>
#include <cstring>

#include <boost/crc.hpp>
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <nlohmann/json.hpp>

#include "harness/run/bytes.hpp"
#include "harness/run/transactions.hpp"
#include "harness/support/failure.hpp"
#include "harness/systems/profile.hpp"
#include "history/random.hpp"
#include "raft/zoo/zoo.hpp"

namespace squall::harness::systems {

namespace {

constexpr std::uint32_t magic = 0x314C5153;
constexpr std::size_t frame_header_bytes = 8;
constexpr std::size_t reply_bytes_max = std::size_t{16} << 20U;

std::uint32_t crc32c(std::string_view bytes) {
    boost::crc_optimal<32, 0x1EDC6F41, 0xFFFFFFFF, 0xFFFFFFFF, true, true> crc;
    crc.process_bytes(bytes.data(), bytes.size());
    return crc.checksum();
}

std::string framed(std::string_view payload) {
    std::string out;
    out.reserve(frame_header_bytes + payload.size());
    put(out, static_cast<std::uint32_t>(payload.size()));
    put(out, crc32c(payload));
    out.append(payload);
    return out;
}

std::optional<NodeReply::Status> to_status(std::uint8_t code) {
    using Status = NodeReply::Status;
    constexpr std::array<Status, 6> by_code = {Status::ok,
                                               Status::not_leader,
                                               Status::unknown,
                                               Status::overloaded,
                                               Status::session_expired,
                                               Status::malformed};
    return code < by_code.size() ? std::optional(by_code[code]) : std::nullopt;
}

std::optional<FromNode> decode_key_value(std::uint64_t id, ByteReader& reader) {
    ClientReply message{id, {}};
    const auto status = to_status(reader.get<std::uint8_t>());
    message.reply.leader = node_of(reader.get<std::uint32_t>());
    message.reply.applied = reader.get<std::uint8_t>() != 0;
    if (reader.get<std::uint8_t>() != 0) {
        message.reply.value = from_wire(std::string(reader.get_bytes()));
    }
    message.reply.position.term = reader.get<std::uint64_t>();
    message.reply.position.index = reader.get<std::uint64_t>();
    static_cast<void>(reader.get_bytes());  // The message is for people who read a packet dump.
    if (!status || !reader.complete()) {
        return std::nullopt;
    }
    message.reply.status = *status;
    return message;
}

template <typename Value>
std::map<ServerId, Value> by_server(const nlohmann::json& members, const char* field) {
    std::map<ServerId, Value> values;
    for (const auto& [id, value] : members.value(field, std::map<std::string, Value>{})) {
        values[static_cast<ServerId>(std::strtoul(id.c_str(), nullptr, 10))] = value;
    }
    return values;
}

ClusterSettings to_settings(const nlohmann::json& json) {
    ClusterSettings settings;
    std::uint8_t number = 0;
    for (const char* name : {"heartbeat-ms",
                             "election-min-ms",
                             "election-max-ms",
                             "lease-ms",
                             "clock-drift-permille",
                             "max-append-bytes",
                             "max-uncommitted-bytes"}) {
        settings[++number] = json.value(name, std::uint64_t{0});
    }
    return settings;
}

std::string settings_request(std::uint64_t id, const ClusterSettings& settings) {
    std::string payload;
    put(payload, std::uint8_t{4});
    put(payload, id);
    put(payload, static_cast<std::uint8_t>(settings.size()));
    for (const auto& [setting, value] : settings) {
        put(payload, setting);
        put(payload, value);
    }
    return framed(payload);
}

/// Nothing where it is not as docs/reference/protocol.md says.
std::optional<SeenMembers> to_members(const nlohmann::json& json) {
    constexpr int changing_level = 2;
    try {
        const auto nodes = [&json](const char* list) {
            return json.at(list).get<std::vector<NodeId>>();
        };
        SeenMembers members;
        members.places =
            places_of(nodes("voters"), nodes("joining"), nodes("leaving"), nodes("learners"));
        members.settled = json.at("settled").get<bool>();
        // Released versions report no disks, and record them when the level rises.
        members.knows_disks =
            json.at("level").get<int>() >= changing_level &&
            std::ranges::all_of(nodes("voters"), [&json](NodeId voter) {
                return !json.contains("disks") || json["disks"].contains(std::to_string(voter));
            });
        members.details = {json.value("committed", members.settled),
                           nodes("joining"),
                           nodes("leaving"),
                           by_server<std::string>(json, "addresses"),
                           by_server<std::uint32_t>(json, "priorities"),
                           to_settings(json.value("settings", nlohmann::json::object())),
                           json.value("moving", std::vector<ServerId>{})};
        return members;
    } catch (const nlohmann::json::exception&) {
        return std::nullopt;
    }
}

/// Releases without identities are judged by their disks, so that mistakes reveal their defects.
Affiliation to_affiliation(const nlohmann::json& status, const SeenMembers& members) {
    const auto field = [&status](const char* path) {
        const nlohmann::json::json_pointer pointer(path);
        return status.contains(pointer) ? status.at(pointer) : nlohmann::json();
    };
    const nlohmann::json cluster = field("/members/cluster");
    const bool named =
        cluster.is_string() ? !cluster.get<std::string>().empty() : members.knows_disks;
    if (named && members.details.committed && field("/durable") >= field("/commit")) {
        return Affiliation::durable;
    }
    if (field("/metrics/messages_from_another_cluster") > 0) {
        return Affiliation::refuses;
    }
    return named ? Affiliation::pending : Affiliation::none;
}

std::optional<FromNode> decode_status(std::uint64_t id, ByteReader& reader) {
    const auto json = nlohmann::json::parse(reader.get_bytes(), nullptr, false);
    if (!reader.complete() || !json.is_object()) {
        return std::nullopt;
    }
    StatusReply message{id, {}};
    message.observed.up = true;
    message.observed.offers.keys = true;
    const auto role = json.find("role");
    message.observed.role =
        role != json.end() && role->is_string() ? role->get<std::string>() : "unknown";
    const auto number = [&](const char* field) {
        const auto found = json.find(field);
        return found != json.end() && found->is_number_unsigned() ? found->get<std::uint64_t>()
                                                                  : std::uint64_t{0};
    };
    message.observed.term = number("term");
    if (json.contains("applied")) {
        message.observed.applied = number("applied");
    }
    message.observed.leader = node_of(static_cast<ServerId>(number("leader")));
    if (const auto members = json.find("members"); members != json.end()) {
        message.observed.members = to_members(*members);
        if (auto& seen = message.observed.members) {
            seen->affiliation = to_affiliation(json, *seen);
            // A node that still withholds its vote has not caught up.
            const auto lost = json.find("lost_data");
            seen->commit = lost != json.end() && *lost == true ? 0 : number("commit");
            seen->last_index = number("last");
        }
        // From level 2 on, a follower serves a read from its own state.
        message.observed.offers.local_reads = members->contains("level") &&
                                              (*members)["level"].is_number() &&
                                              (*members)["level"] >= 2;
    }
    return message;
}

std::optional<FromNode> decode_payload(std::string_view payload) {
    ByteReader reader(payload);
    const auto kind = reader.get<std::uint8_t>();
    const auto id = reader.get<std::uint64_t>();
    switch (kind) {
        case 1:
        case 3:
        case 4:
            return decode_key_value(id, reader);
        case 2:
            return decode_status(id, reader);
        default:
            return std::nullopt;
    }
}

struct Words {
    std::uint8_t operation = 0;
    std::string value;
    std::optional<std::string> expected;
};

Words to_words(const workloads::Request& request) {
    const auto& [function, key, value, object] = request;
    if (function == "read") {
        return {1, {}, {}};
    }
    if (function == "local-read") {
        return {8, {}, {}};
    }
    if (function == "write") {
        return {2, to_wire(value), {}};
    }
    if (function == "cas") {
        const history::Value::List* both = value.as_list();
        if (both == nullptr || both->size() != 2) {
            throw Failure(fmt::format("cas of {}: expected [expected, new]", key));
        }
        const history::Value& expected = both->front();
        return {3,
                to_wire(both->back()),
                expected.is_null() ? std::nullopt : std::optional(to_wire(expected))};
    }
    if (function == "delete") {
        return {4, {}, {}};
    }
    if (function == "txn") {
        return {10, steps_to_wire(value), {}};
    }
    if (function == "dequeue") {
        return {11, {}, {}};
    }
    if (function == "generate") {
        return {12, {}, {}};
    }
    if (function == "acquire" || function == "release") {
        constexpr std::uint8_t lock = 13;
        constexpr std::uint8_t unlock = 14;
        return {function == "acquire" ? lock : unlock, to_wire(value), {}};
    }
    if (function == "append" || function == "enqueue" ||
        (function == "add" && object == workloads::Object::set)) {
        return {5, suffix_to_wire(request), {}};
    }
    if (function == "add") {
        return {7, to_wire(value), {}};
    }
    throw Failure(fmt::format("system raft-node has no function '{}'", function));
}

/// The operation as it is asked of a node that need not lead.
std::uint8_t with_freedom(std::uint8_t operation, bool anywhere) {
    constexpr std::uint8_t get = 1;
    constexpr std::uint8_t get_anywhere = 8;
    constexpr std::uint8_t handed_on = 0x80;
    if (!anywhere || operation == get_anywhere) {
        return operation;
    }
    return operation == get ? get_anywhere : static_cast<std::uint8_t>(operation | handed_on);
}

/// Nodes that are left as usual get none of these, so that their command lines stay short.
void add_unusual_limits(const Plan& plan, std::vector<std::string>& arguments) {
    constexpr NodeLimits usual;
    const NodeLimits limits = plan.limits.value_or(usual);
    const auto add = [&arguments](const char* flag, auto value, auto usually) {
        if (value != usually) {
            arguments.insert(arguments.end(), {flag, std::to_string(value)});
        }
    };
    add("--max-sessions", limits.max_sessions, usual.max_sessions);
    add("--max-waiting", limits.max_waiting, usual.max_waiting);
    add("--max-uncommitted-bytes", limits.max_uncommitted_bytes, usual.max_uncommitted_bytes);
    add("--max-clients", limits.max_clients, usual.max_clients);
    if (plan.keep_level_1 && !needs_newest_level(plan)) {
        arguments.emplace_back("--keep-level-1");
    }
}

constexpr auto known_bugs = [] {
    std::array<Bug, raft::zoo::catalogue.size()> bugs;
    std::transform(
        raft::zoo::catalogue.begin(),
        raft::zoo::catalogue.end(),
        bugs.begin(),
        [](const raft::zoo::Description& entry) {
            return Bug{entry.slug, entry.what, entry.source, entry.breaks, entry.detector};
        });
    return bugs;
}();

class RaftNode : public SocketSystem {
  public:
    [[nodiscard]] std::string_view name() const override { return "raft-node"; }

    [[nodiscard]] std::string_view description() const override {
        return "Squall's own Raft key-value server";
    }

    void begin_plan(Plan& /*plan*/, const std::string& /*place*/) const override {}

    /// Its refusals name the leader, so no client is pinned to a node.
    void assign_clients(Plan& /*plan*/) const override {}

    [[nodiscard]] bool takes_node_names() const override { return false; }

    void prepare_previous_version(Plan& plan) const override {
        if (plan.upgrade_from.size() > 1 && plan.program.empty()) {
            throw UsageError("Squall sets the arguments of raft-node; name only the program");
        }
    }

    void refine(Profile& profile) const override {
        if (profile.tier == Tier::simulation && profile.plan.has(Ability::emulation)) {
            for (const Ability added : {Ability::processes, Ability::stalls, Ability::name_rules}) {
                profile.abilities.set(added, true);
            }
        }
    }

    [[nodiscard]] bool is_usual(const nemesis::FaultClass& fault,
                                const Profile& profile) const override {
        if (profile.tier == Tier::processes && fault.name() == "power") {
            return profile.machine.obstacle_to_mounts().empty();
        }
        // The first release cannot change members.
        return !fault.only_when_asked() &&
               (!fault.needs().changes_members() || profile.plan.upgrade_from.empty());
    }

    [[nodiscard]] std::span<const std::string_view> workloads() const override {
        static constexpr std::array<std::string_view, 13> names{"register",
                                                                "append",
                                                                "set",
                                                                "counter",
                                                                "lin-kv",
                                                                "list-append",
                                                                "rw-register",
                                                                "multi-register",
                                                                "bank",
                                                                "queue",
                                                                "unordered-queue",
                                                                "unique-ids",
                                                                "fenced-lock"};
        return names;
    }

    [[nodiscard]] std::span<const Bug> bugs() const override { return known_bugs; }

    [[nodiscard]] std::vector<std::string> arguments(const Plan& plan,
                                                     const NodeLaunch& launch) const override {
        std::string peers;
        for (const auto& [node, address] : launch.peers) {
            peers += fmt::format("{}{}={}", peers.empty() ? "" : ",", node, address);
        }
        const auto ms = [](Duration duration) {
            return std::to_string(
                std::chrono::duration_cast<std::chrono::milliseconds>(duration).count());
        };
        const history::Stream stream(plan.seed, "system");
        std::vector<std::string> arguments = {
            "--id",
            std::to_string(launch.node),
            "--peers",
            peers,
            "--listen-peer",
            launch.listen_peer,
            "--listen-client",
            launch.listen_client,
            "--data",
            launch.data_directory,
            "--trace",
            launch.trace_directory,
            "--cluster",
            std::to_string(stream.bits(0, 0) | 1U),
            "--seed",
            std::to_string(stream.bits(launch.node, 0)),
            "--heartbeat-ms",
            ms(plan.timing.heartbeat),
            "--election-min-ms",
            ms(plan.timing.election_min),
            "--election-max-ms",
            ms(plan.timing.election_max),
            "--snapshot-interval",
            std::to_string(plan.snapshot_interval),
            "--compaction-margin",
            std::to_string(plan.compaction_margin()),
        };
        if (plan.limits) {
            arguments.insert(arguments.end(),
                             {"--segment-bytes",
                              std::to_string(plan.limits->segment_bytes),
                              "--max-inflight",
                              std::to_string(plan.limits->max_inflight),
                              "--max-append-bytes",
                              std::to_string(plan.limits->max_append_bytes),
                              "--snapshot-chunk-bytes",
                              std::to_string(plan.limits->snapshot_chunk_bytes)});
        }
        add_unusual_limits(plan, arguments);
        const workloads::Workload* workload = workloads::find_workload(plan.workload);
        if (workload != nullptr && workload->needs_newest_level()) {
            arguments.emplace_back("--begin-at-level-2");
        }
        if (!plan.bug.empty()) {
            arguments.insert(arguments.end(), {"--bug", plan.bug});
        }
        if (!launch.join.empty()) {
            arguments.insert(arguments.end(),
                             {"--join", fmt::format("{}", fmt::join(launch.join, ","))});
        }
        return arguments;
    }

    [[nodiscard]] std::string greeting(NodeId /*node*/) const override {
        std::string hello;
        put(hello, magic);
        put(hello, std::uint8_t{1});   // version
        put(hello, std::uint8_t{2});   // a client
        put(hello, std::uint64_t{0});  // any cluster
        put(hello, std::uint32_t{0});  // from no node
        put(hello, std::uint32_t{0});  // to any: a replaced node may have a new id
        return framed(hello);
    }

    [[nodiscard]] std::string request(std::uint64_t id,
                                      const Invocation& invocation) const override {
        const Words words = to_words(invocation.request);
        std::string payload;
        put(payload, std::uint8_t{1});
        put(payload, id);
        // Logical clients count from 0 and session 0 means none.
        put(payload, static_cast<std::uint64_t>(invocation.client) + 1);
        put(payload, invocation.sequence);
        put(payload, with_freedom(words.operation, invocation.anywhere));
        put_bytes(payload, invocation.request.key);
        put_bytes(payload, words.value);
        put(payload, static_cast<std::uint8_t>(words.expected ? 1 : 0));
        if (words.expected) {
            put_bytes(payload, *words.expected);
        }
        return framed(payload);
    }

    [[nodiscard]] std::string members_request(std::uint64_t id,
                                              const MembersRequest& request) const override {
        if (!request.settings.empty()) {
            return settings_request(id, request.settings);
        }
        constexpr std::uint8_t to_leader = 4;
        std::string payload;
        put(payload, std::uint8_t{3});
        put(payload, id);
        put(payload,
            static_cast<std::uint32_t>(request.changes.size() + (request.leader == 0 ? 0 : 1)));
        const auto add = [&payload](const PlaceChange& change, std::uint8_t to) {
            put(payload, change.node);
            put(payload, to);
            put_bytes(payload, change.address);
            put(payload, static_cast<std::uint8_t>(change.priority ? 1 : 0));
            put(payload, change.priority.value_or(0));
        };
        for (const PlaceChange& change : request.changes) {
            add(change, static_cast<std::uint8_t>(static_cast<int>(change.to) + 1));
        }
        if (request.leader != 0) {
            add({request.leader}, to_leader);
        }
        return framed(payload);
    }

    [[nodiscard]] std::string status_request(std::uint64_t id) const override {
        std::string payload;
        put(payload, std::uint8_t{2});
        put(payload, id);
        return framed(payload);
    }

    [[nodiscard]] Decoded decode(std::string_view bytes) const override {
        ByteReader header(bytes.substr(0, frame_header_bytes));
        const auto length = header.get<std::uint32_t>();
        const auto checksum = header.get<std::uint32_t>();
        if (!header.complete()) {
            return {};
        }
        if (length > reply_bytes_max) {
            return {.malformed = true};
        }
        if (bytes.size() < frame_header_bytes + length) {
            return {};
        }
        const std::string_view payload = bytes.substr(frame_header_bytes, length);
        auto message =
            crc32c(payload) == checksum ? decode_payload(payload) : std::optional<FromNode>();
        const bool malformed = !message;
        return {frame_header_bytes + length, std::move(message), malformed};
    }
};

}  // namespace

const SocketSystem& raft_node() {
    static const RaftNode system;
    return system;
}

}  // namespace squall::harness::systems
