#include "raft/server/client_protocol.hpp"

#include "raft/bytes.hpp"
#include "raft/server/command.hpp"

namespace squall::raft::server {

namespace {

void put_optional(std::string& out, const std::optional<std::string>& value) {
    put(out, static_cast<std::uint8_t>(value ? 1 : 0));
    if (value) {
        put_bytes(out, *value);
    }
}

std::optional<std::string> get_optional(ByteReader& reader) {
    if (!reader.get_bool()) {
        return std::nullopt;
    }
    return std::string(reader.get_bytes());
}

MessageKind get_kind(ByteReader& reader) {
    const auto kind = reader.get<std::uint8_t>();
    if (kind < static_cast<std::uint8_t>(MessageKind::key_value) ||
        kind > static_cast<std::uint8_t>(MessageKind::settings)) {
        reader.fail();
    }
    return static_cast<MessageKind>(kind);
}

void put_changes(std::string& out, const std::vector<MemberChange>& changes) {
    put(out, static_cast<std::uint32_t>(changes.size()));
    for (const MemberChange& change : changes) {
        put(out, change.node);
        put(out,
            static_cast<std::uint8_t>(static_cast<unsigned>(change.to) |
                                      (change.force ? forced_change : 0U)));
        put_bytes(out, change.address);
        put(out, static_cast<std::uint8_t>(change.priority ? 1 : 0));
        put(out, change.priority.value_or(0));
    }
}

std::vector<MemberChange> get_changes(ByteReader& reader) {
    std::vector<MemberChange> changes;
    const auto count = reader.get<std::uint32_t>();
    for (std::uint32_t i = 0; i < count && !reader.failed(); ++i) {
        MemberChange& change = changes.emplace_back();
        change.node = reader.get<NodeId>();
        const auto marked = reader.get<std::uint8_t>();
        const auto to = static_cast<std::uint8_t>(marked & ~forced_change);
        change.force = marked != to;
        if (to < static_cast<std::uint8_t>(MemberChange::To::voter) ||
            to > static_cast<std::uint8_t>(MemberChange::To::member) || i >= max_members) {
            reader.fail();
        }
        change.to = static_cast<MemberChange::To>(to);
        change.address = reader.get_bytes();
        const bool ranked = reader.get_bool();
        const auto priority = reader.get<std::uint32_t>();
        if (ranked) {
            change.priority = priority;
        }
    }
    return changes;
}

void put_settings(std::string& out, const Settings& settings) {
    put(out, static_cast<std::uint8_t>(settings.size()));
    for (const auto& [setting, value] : settings) {
        put(out, static_cast<std::uint8_t>(setting));
        put(out, value);
    }
}

Settings get_settings(ByteReader& reader) {
    Settings settings;
    const auto count = reader.get<std::uint8_t>();
    for (std::uint8_t i = 0; i < count && !reader.failed(); ++i) {
        const auto setting = static_cast<Setting>(reader.get<std::uint8_t>());
        settings[setting] = reader.get<std::uint64_t>();
    }
    return settings;
}

/// Beside the operation: the request may be handed on.
constexpr std::uint8_t forwarded = 0x80;

}  // namespace

std::string encode(const ClientRequest& request) {
    std::string out;
    put(out, static_cast<std::uint8_t>(request.kind));
    put(out, request.request_id);
    if (request.kind == MessageKind::key_value) {
        put(out, request.request.session);
        put(out, request.request.sequence);
        const auto operation = static_cast<std::uint8_t>(request.request.operation);
        put(out, static_cast<std::uint8_t>(operation | (request.request.forward ? forwarded : 0)));
        put_bytes(out, request.request.key);
        put_bytes(out, request.request.value);
        put_optional(out, request.request.expected);
    } else if (request.kind == MessageKind::members) {
        put_changes(out, request.changes);
    } else if (request.kind == MessageKind::settings) {
        put_settings(out, request.settings);
    }
    return out;
}

std::string encode(const ClientResponse& response) {
    std::string out;
    put(out, static_cast<std::uint8_t>(response.kind));
    put(out, response.request_id);
    if (response.kind == MessageKind::status) {
        put_bytes(out, response.json);
        return out;
    }
    const Reply& reply = response.reply;
    put(out, static_cast<std::uint8_t>(reply.status));
    put(out, reply.leader);
    put(out, static_cast<std::uint8_t>(reply.applied ? 1 : 0));
    put_optional(out, reply.value);
    put(out, reply.position.term);
    put(out, reply.position.index);
    put_bytes(out, reply.message);
    return out;
}

std::optional<ClientRequest> decode_request(std::string_view bytes) {
    ByteReader reader(bytes);
    ClientRequest message;
    message.kind = get_kind(reader);
    message.request_id = reader.get<std::uint64_t>();
    if (message.kind == MessageKind::key_value) {
        Request& request = message.request;
        request.session = reader.get<std::uint64_t>();
        request.sequence = reader.get<std::uint64_t>();
        const auto first = reader.get<std::uint8_t>();
        const auto operation = static_cast<std::uint8_t>(first & ~forwarded);
        request.forward = (first & forwarded) != 0;
        request.key = reader.get_bytes();
        request.value = reader.get_bytes();
        request.expected = get_optional(reader);
        if (!is_operation(operation)) {
            return std::nullopt;
        }
        request.operation = static_cast<Operation>(operation);
    } else if (message.kind == MessageKind::members) {
        message.changes = get_changes(reader);
    } else if (message.kind == MessageKind::settings) {
        message.settings = get_settings(reader);
    }
    if (!reader.complete()) {
        return std::nullopt;
    }
    return message;
}

std::optional<ClientResponse> decode_response(std::string_view bytes) {
    ByteReader reader(bytes);
    ClientResponse message;
    message.kind = get_kind(reader);
    message.request_id = reader.get<std::uint64_t>();
    if (message.kind == MessageKind::status) {
        message.json = reader.get_bytes();
    } else {
        Reply& reply = message.reply;
        const auto status = reader.get<std::uint8_t>();
        if (status > static_cast<std::uint8_t>(ReplyStatus::malformed)) {
            return std::nullopt;
        }
        reply.status = static_cast<ReplyStatus>(status);
        reply.leader = reader.get<std::uint32_t>();
        reply.applied = reader.get_bool();
        reply.value = get_optional(reader);
        reply.position.term = reader.get<std::uint64_t>();
        reply.position.index = reader.get<std::uint64_t>();
        reply.message = reader.get_bytes();
    }
    if (!reader.complete()) {
        return std::nullopt;
    }
    return message;
}

}  // namespace squall::raft::server
