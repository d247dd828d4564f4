#include "harness/drivers/lockstep/effects.hpp"

#include <algorithm>
#include <charconv>
#include <utility>

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "checker/trace/body.hpp"
#include "harness/drivers/lockstep/frequent_effects.hpp"
#include "harness/drivers/lockstep/host.hpp"
#include "harness/drivers/lockstep/line_scan.hpp"
#include "harness/support/overloaded.hpp"
#include "harness/systems/dialect/body.hpp"
#include "harness/systems/maelstrom/messages.hpp"
#include "harness/systems/services/base64.hpp"
#include "history/text_input.hpp"
#include "history/visible_text.hpp"

namespace squall::harness::lockstep {

namespace {

using checker::Malformed;
using Json = nlohmann::json;

constexpr std::size_t effect_depth_max = 8;
constexpr std::size_t file_name_max = 255;
/// Leaves room for arithmetic on times; a later deadline is never reached.
constexpr double latest_wake = 1e18;

std::string& text_field(Json& body, const char* field) {
    const auto found = body.find(field);
    if (found == body.end() || !found->is_string()) {
        throw Malformed{field, "is missing or not a string"};
    }
    return found->get_ref<std::string&>();
}

void check_file_name(const char* field, const std::string& name) {
    if (name.empty() || name.size() > file_name_max || name.find('/') != std::string::npos) {
        throw Malformed{field, "must be a file name without a slash"};
    }
}

std::string file_field(Json& body, const char* field) {
    std::string& name = text_field(body, field);
    check_file_name(field, name);
    return std::move(name);
}

std::optional<std::uint64_t> optional_number(const Json& body, const char* field) {
    const auto found = body.find(field);
    return found == body.end() || found->is_null() ? std::nullopt
                                                   : std::optional(checker::number(body, field));
}

/// Returns 0 unless it is the name of a server on one of the nodes.
ServerId server_named(std::string_view name, std::uint32_t nodes) {
    ServerId server = 0;
    const char* end = name.data() + name.size();
    const bool whole = name.starts_with('n') && !name.starts_with("n0") &&
                       std::from_chars(name.data() + 1, end, server).ptr == end;
    return whole && node_of(server) <= nodes ? server : 0;
}

std::optional<DiskOperation> disk_operation(std::string_view type, Json& body) {
    using Kind = DiskOperation::Kind;
    if (type == "write") {
        std::optional<std::string> bytes = body.contains("base64")
                                               ? services::from_base64(text_field(body, "base64"))
                                               : std::move(text_field(body, "data"));
        if (!bytes) {
            throw Malformed{"base64", "is not base64 with padding"};
        }
        return DiskOperation{Kind::write,
                             file_field(body, "file"),
                             std::move(*bytes),
                             optional_number(body, "offset")};
    }
    if (type == "sync") {
        return DiskOperation{Kind::sync, file_field(body, "file"), {}, optional_number(body, "id")};
    }
    if (type == "sync_directory") {
        return DiskOperation{Kind::sync_directory, {}, {}, optional_number(body, "id")};
    }
    if (type == "truncate") {
        return DiskOperation{
            Kind::truncate, file_field(body, "file"), {}, checker::number(body, "size")};
    }
    if (type == "rename") {
        return DiskOperation{Kind::rename, file_field(body, "file"), file_field(body, "to"), {}};
    }
    if (type == "remove") {
        return DiskOperation{Kind::remove, file_field(body, "file"), {}, {}};
    }
    return std::nullopt;
}

MembersReport members_report(const Json& body, std::uint32_t nodes) {
    const Json& pending = checker::require(body, "pending");
    if (!pending.is_boolean()) {
        throw Malformed{"pending", "must be true or false"};
    }
    MembersReport report{.places = {}, .pending = pending.get<bool>()};
    for (const auto& [field, place] :
         {std::pair{"learners", Place::learner}, std::pair{"voters", Place::voter}}) {
        // Iterating over null gives nothing, which is Go's encoding of an empty list.
        for (const Json& name : checker::require(body, field)) {
            const ServerId server =
                name.is_string() ? server_named(name.get<std::string>(), nodes) : 0;
            if (server == 0) {
                throw Malformed{field, "must be a list of node names"};
            }
            report.places[server] = place;
        }
    }
    return report;
}

/// Replaces each server id in an event by `rename(field, id)`.
template <typename Rename>
void rename_servers(checker::TraceBody& event, const Rename& rename) {
    std::visit(
        Overloaded{[&](checker::TraceInit& init) { init.vote = rename("vote", init.vote); },
                   [&](checker::TraceHardState& state) { state.vote = rename("vote", state.vote); },
                   [&](checker::TraceRole& role) { role.leader = rename("leader", role.leader); },
                   [&](checker::TraceCommit& commit) {
                       if (std::ranges::all_of(commit.match, [&](const auto& each) {
                               return rename("match", each.first) == each.first;
                           })) {
                           return;
                       }
                       for (const auto& [server, index] : std::exchange(commit.match, {})) {
                           commit.match[rename("match", server)] = index;
                       }
                   },
                   [&](checker::TraceConfiguration& members) {
                       for (auto* list : {&members.voters, &members.outgoing, &members.learners}) {
                           std::ranges::transform(*list, list->begin(), [&](ServerId each) {
                               return rename("voters", each);
                           });
                           std::ranges::sort(*list);
                       }
                   },
                   [](auto&) {}},
        event);
}

void check_event(checker::TraceBody& event, std::uint32_t nodes) {
    rename_servers(event, [nodes](const char* field, ServerId server) {
        if (node_of(server) > nodes) {
            throw Malformed{field, fmt::format("there is no node {}", server)};
        }
        return server;
    });
    if (const auto* role = std::get_if<checker::TraceRole>(&event);
        role != nullptr && role->role != "follower" && role->role != "leader" &&
        role->role != "candidate" && role->role != "pre_candidate") {
        throw Malformed{"role", "must be follower, pre_candidate, candidate or leader"};
    }
}

StepEnd step_end(const Json& body) {
    const auto wake = body.find("wake");
    if (wake == body.end() || wake->is_null() || (wake->is_number() && *wake > latest_wake)) {
        return {};
    }
    if (!wake->is_number()) {
        throw Malformed{"wake", "must be nanoseconds or null"};
    }
    return {history::Time(*wake < 0 ? 0 : wake->get<std::int64_t>())};
}

std::optional<Effect> emulator_effect(std::string_view type, Json& body) {
    if (type == "log" || type == "output" || type == "trace") {
        return ProgramOutput{type == "log",
                             services::from_base64(text_field(body, "base64")).value_or(""),
                             type == "trace" ? file_field(body, "file") : ""};
    }
    if (type == "sync_directory") {
        return DiskOperation{DiskOperation::Kind::sync_directory,
                             text_field(body, "prefix"),
                             {},
                             optional_number(body, "id")};
    }
    if (type == "sync" && checker::number(body, "begin") < checker::number(body, "end")) {
        return DiskOperation{
            DiskOperation::Kind::sync,
            file_field(body, "file"),
            {},
            optional_number(body, "id"),
            {disk::ByteRange{checker::number(body, "begin"), checker::number(body, "end")}, true}};
    }
    if (type == "limit") {
        throw HostFailure{.problem = history::visible_line(text_field(body, "problem")),
                          .remedy = text_field(body, "remedy"),
                          .stack = text_field(body, "stack")};
    }
    if (type == "crashed") {
        return CaughtPanic{std::move(text_field(body, "message")),
                           std::move(text_field(body, "how")),
                           body["code"].is_number_unsigned() ? body["code"].get<int>() : -1,
                           std::move(text_field(body, "stack"))};
    }
    return std::nullopt;
}

Effect effect_for_squall(Json& body, std::uint32_t nodes, const HostOffer& offer) {
    const std::string& type = text_field(body, "type");
    if (type == "step_ok") {
        return step_end(body);
    }
    if (offer.traces.contains(type)) {
        checker::TraceBody event = checker::trace_body_of(body);
        check_event(event, nodes);
        return event;
    }
    if (std::optional<Effect> emulated =
            offer.emulated ? emulator_effect(type, body) : std::nullopt) {
        return std::move(*emulated);
    }
    if (std::optional<DiskOperation> operation = disk_operation(type, body)) {
        return std::move(*operation);
    }
    if (type == "members") {
        return members_report(body, nodes);
    }
    if (type == "crashed") {
        if (const auto limit = runtime_limit_in(text_field(body, "message"))) {
            throw HostFailure(*limit);
        }
        return CaughtPanic{std::move(text_field(body, "message"))};
    }
    if (std::ranges::count(trace_types, type) > 0) {
        return UndeclaredTrace{};
    }
    throw Malformed{"type", "is not in the protocol"};
}

/// Returns nothing if the line needs the general parser.
std::optional<Effect> read_usual(std::string_view line,
                                 std::string_view name,
                                 std::uint32_t nodes,
                                 const HostOffer& offer) {
    ScannedLine scanned;
    if (!scanned.scan(line) || scanned.src != name) {
        return std::nullopt;
    }
    if (scanned.dest == "squall") {
        const auto wake = scanned.type == "step_ok" ? scanned.number("wake") : std::nullopt;
        if (wake && static_cast<double>(*wake) <= latest_wake) {
            return StepEnd{history::Time(static_cast<std::int64_t>(*wake))};
        }
        const bool has_range = offer.emulated && scanned.type == "sync";
        if (std::optional<Effect> effect =
                has_range ? std::nullopt : frequent_effect(scanned, offer)) {
            if (auto* event = std::get_if<checker::TraceBody>(&*effect)) {
                check_event(*event, nodes);
            } else {
                check_file_name("file", std::get<DiskOperation>(*effect).file);
            }
            return effect;
        }
        Json body = scanned.body();
        return effect_for_squall(body, nodes, offer);
    }
    if (const ServerId to = server_named(scanned.dest, nodes); to != 0) {
        return PeerMessage{to, std::string(scanned.type), std::string(line)};
    }
    const auto code = scanned.number("code");
    if (!maelstrom::client_of(scanned.dest) || (scanned.type == "error" && !code) ||
        code > INT32_MAX) {
        return std::nullopt;
    }
    return ClientResponse{{.src = std::string(name),
                           .dest = std::string(scanned.dest),
                           .type = std::string(scanned.type),
                           .in_reply_to = scanned.number("in_reply_to"),
                           .code = code,
                           .size = line.size()},
                          std::string(line)};
}

Effect read_checked(std::string_view line,
                    std::string_view name,
                    std::uint32_t nodes,
                    const HostOffer& offer) {
    const auto require_source = [name](std::string_view source) {
        if (source != name) {
            throw Malformed{"src", fmt::format("must be {}, whose step it is", name)};
        }
    };
    // A document is built only for the lines that Squall itself has to understand.
    if (line.find(R"("squall")") != std::string_view::npos &&
        !history::nests_deeper(line, effect_depth_max)) {
        Json message = Json::parse(line, nullptr, false);
        if (message.is_object() && message["dest"] == "squall") {
            require_source(text_field(message, "src"));
            return effect_for_squall(message["body"], nodes, offer);
        }
    }
    auto read = maelstrom::read_envelope(line);
    if (const auto* problem = std::get_if<std::string>(&read)) {
        if (line.starts_with('{') && history::nests_deeper(line, maelstrom::depth_max)) {
            throw HostFailure{.problem = "wrote a line that is " + *problem,
                              .remedy = "flatten the message, or encode it as a string"};
        }
        throw Malformed{"", *problem + "; logs belong on standard error"};
    }
    auto& envelope = std::get<maelstrom::Envelope>(read);
    // Maelstrom lets a program forward a request under the name of its client.
    if (!offer.emulated) {
        require_source(envelope.src);
    }
    if (envelope.size != line.size()) {
        throw Malformed{"", "text follows the message on its line"};
    }
    if (maelstrom::client_of(envelope.dest)) {
        return ClientResponse{std::move(envelope), std::string(line)};
    }
    const ServerId to = server_named(envelope.dest, nodes);
    if (to == 0) {
        throw Malformed{"dest", "is neither a node nor a client"};
    }
    return PeerMessage{to, std::move(envelope.type), std::string(line)};
}

std::string connection_in(std::string_view line) {
    const std::string_view json = dialect::value_at(line, "conn");
    if (json.empty() || json == "null") {
        return {};
    }
    const std::string_view name = json.substr(1, json.size() - 2);
    if (!json.starts_with('"') || !is_plain_name(name)) {
        throw Malformed{"conn", fmt::format("is a string that {}", plain_name_rule)};
    }
    return std::string(name);
}

}  // namespace

bool is_plain_name(std::string_view name) {
    constexpr std::size_t name_bytes_max = 64;
    return !name.empty() && name.size() <= name_bytes_max && std::ranges::all_of(name, [](char c) {
        return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') ||
               c == '.' || c == '_' || c == '-';
    });
}

void use_node_ids(checker::TraceBody& event) {
    rename_servers(event, [](const char* /*field*/, ServerId server) { return node_of(server); });
}

std::string quoted_line(std::string_view line) {
    constexpr std::size_t shown_max = 300;
    return history::visible_line(line.substr(0, shown_max)) +
           (line.size() > shown_max ? "..." : "");
}

std::optional<HostFailure> runtime_limit_in(std::string_view text) {
    // These are texts instead of a field, because Go and Tokio write most of them, and users keep
    // copies of released SDKs.
    constexpr auto marks = std::to_array<std::string_view>({
        "fatal error: squall: ",
        " from outside bubble",
        " outside synctest bubble",
        " multiple synctest bubbles",
        "goroutine stack exceeds 67108864-byte limit",  // Go's own limit is 1 GB.
        "only Squall may move the clock",
        "time is already frozen",
        "context was found, but IO is disabled",
        "can call blocking only when running on the multi-threaded runtime",
        "`block_in_place` from a `current_thread` runtime",
        "this thread belongs to no node",
    });
    for (const std::string_view mark : marks) {
        if (const std::size_t at = text.find(mark); at != std::string_view::npos) {
            text.remove_prefix(text.rfind('\n', at) + 1);
            return HostFailure{
                .problem = fmt::format("did something that its SDK cannot simulate ({})",
                                       quoted_line(text.substr(0, text.find('\n')))),
                .remedy =
                    "avoid it in the host (docs/guides/simulate.md), or test real processes with "
                    "squall run"};
        }
    }
    return std::nullopt;
}

Effect read_effect(std::string_view line,
                   std::string_view name,
                   std::uint32_t nodes,
                   const HostOffer& offer) {
    try {
        std::optional<Effect> usual = read_usual(line, name, nodes, offer);
        Effect effect = usual ? std::move(*usual) : read_checked(line, name, nodes, offer);
        if (auto* message = std::get_if<PeerMessage>(&effect);
            message != nullptr && offer.connections) {
            message->connection = connection_in(line);
        }
        return effect;
    } catch (const Malformed& malformed) {
        throw HostFailure{.problem = fmt::format("wrote a bad line ({}{}{}): {}",
                                                 malformed.field,
                                                 malformed.field.empty() ? "" : ": ",
                                                 malformed.problem,
                                                 quoted_line(line))};
    }
}

}  // namespace squall::harness::lockstep
