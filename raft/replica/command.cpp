#include "raft/replica/command.hpp"

#include "raft/bytes.hpp"

namespace squall::raft::replica {

namespace {

constexpr std::uint8_t command_version = 1;
constexpr std::uint8_t expiry_tag = 2;

}  // namespace

std::string encode_expiry(const SessionExpiry& expiry) {
    std::string out;
    put(out, expiry_tag);
    put(out, expiry.idle_to);
    put(out, expiry.room);
    return out;
}

std::optional<SessionExpiry> decode_expiry(std::string_view bytes) {
    ByteReader reader(bytes);
    const bool tagged = reader.get<std::uint8_t>() == expiry_tag;
    const SessionExpiry expiry{reader.get<Index>(), reader.get<std::uint64_t>()};
    return tagged && reader.complete() ? std::optional(expiry) : std::nullopt;
}

void put_command_id(std::string& out, const CommandId& id) {
    put(out, command_version);
    put(out, id.session);
    put(out, id.sequence);
}

std::string encode_command(const CommandId& id, std::string_view body) {
    std::string out;
    out.reserve(sizeof(command_version) + sizeof(CommandId) + body.size());
    put_command_id(out, id);
    out += body;
    return out;
}

std::optional<Command> decode_command(std::string_view bytes) {
    ByteReader reader(bytes);
    const auto version = reader.get<std::uint8_t>();
    Command command;
    command.id.session = reader.get<std::uint64_t>();
    command.id.sequence = reader.get<std::uint64_t>();
    command.body = reader.rest();
    return reader.failed() || version != command_version ? std::nullopt : std::optional(command);
}

}  // namespace squall::raft::replica
