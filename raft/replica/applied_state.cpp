#include "raft/replica/applied_state.hpp"

#include <utility>

#include "raft/bytes.hpp"
#include "raft/crc32c.hpp"
#include "raft/limits.hpp"
#include "raft/membership.hpp"
#include "raft/replica/command.hpp"
#include "raft/replica/snapshot_buffers.hpp"
#include "raft/replica/streaming_state_machine.hpp"
#include "raft/settings.hpp"

namespace squall::raft::replica {

namespace {

constexpr std::uint32_t snapshot_magic = 0x4E534B53;  // "SKSN"
constexpr std::uint8_t snapshot_version = 1;
constexpr std::size_t checksum_bytes = 4;
constexpr std::uint8_t streamed_version = 2;
/// Magic, version, term, index, hash, and the size of the sessions.
constexpr std::size_t streamed_header_bytes = 4 + 1 + 4 * 8;

[[nodiscard]] bool has_checksum_at(const Snapshot& snapshot, std::uint64_t end) {
    SourceBuffer body(snapshot, 0, end);
    std::uint32_t checksum = 0;
    for (std::string_view part = body.next(); !part.empty(); part = body.next()) {
        checksum = extend_crc32c(checksum, part);
    }
    const std::string trailer = read_snapshot(snapshot, end, checksum_bytes);
    return ByteReader(trailer).get<std::uint32_t>() == checksum;
}

/// One step of the running hash: the finaliser of splitmix64. For a fixed word it is a bijection,
/// so two replicas that differed once never agree again by applying equal entries.
std::uint64_t mix(std::uint64_t hash, std::uint64_t word) {
    hash ^= word;
    hash += 0x9E3779B97F4A7C15U;
    hash = (hash ^ (hash >> 30U)) * 0xBF58476D1CE4E5B9U;
    hash = (hash ^ (hash >> 27U)) * 0x94D049BB133111EBU;
    return hash ^ (hash >> 31U);
}

std::uint64_t mix(std::uint64_t hash, std::string_view bytes) {
    ByteReader words(bytes);
    while (words.rest().size() >= sizeof(std::uint64_t)) {
        hash = mix(hash, words.get<std::uint64_t>());
    }
    std::uint64_t tail = 0;
    for (const char byte : words.rest()) {
        tail = (tail << 8U) | static_cast<unsigned char>(byte);
    }
    return mix(mix(hash, tail), bytes.size());
}

}  // namespace

void AppliedState::follow(const Membership& members) {
    if (members.level < determinism_level) {
        return;
    }
    logged_limits_ = true;
    const std::uint64_t limit = value_of(members.settings, Setting::max_sessions);
    const std::uint64_t guard = value_of(members.settings, Setting::session_guard);
    if (!bugs_.has(zoo::Bug::local_session_limit)) {
        sessions_.set_limits(limit == 0 ? limits::default_max_sessions : limit,
                             guard == 0 ? limits::session_guard_entries : guard);
    }
}

Reply AppliedState::execute(const Entry& entry) {
    Reply reply;
    reply.position = entry.id();
    effect_ = {};
    if (entry.kind == EntryKind::configuration) {
        follow(decode_membership(entry.data).value_or(Membership()));
    }
    if (entry.kind != EntryKind::command) {
        return reply;
    }
    const std::optional<Command> command = decode_command(entry.data);
    const auto malformed = [&reply] {
        reply.status = ReplyStatus::malformed;
        reply.message = "unreadable command";
        return reply;
    };
    if (!command) {
        const std::optional<SessionExpiry> expiry = decode_expiry(entry.data);
        if (!expiry) {
            return malformed();
        }
        sessions_.expire(*expiry);
        return reply;
    }
    const auto answer = [&reply](Outcome outcome) {
        reply.applied = outcome.applied;
        reply.value = std::move(outcome.value);
    };
    const auto [session, sequence] = command->id;
    const bool forgets =
        bugs_.has(zoo::Bug::no_dedup) || (bugs_.has(zoo::Bug::dedup_local) && !remember_sessions_);
    const bool remembered = session != 0 && !forgets;
    const Sessions::Verdict verdict =
        remembered ? sessions_.judge(session, sequence, entry.index) : Sessions::Verdict::fresh;
    switch (verdict) {
        case Sessions::Verdict::fresh: {
            std::optional<Outcome> outcome = machine_->apply_logged(*command);
            if (!outcome) {
                return malformed();
            }
            if (remembered) {
                sessions_.record(session, sequence, entry.id(), *outcome);
            }
            if (session != 0) {
                effect_ = {session, sequence};
            }
            answer(std::move(*outcome));
            break;
        }
        case Sessions::Verdict::repeated: {
            const Sessions::Record& record = sessions_.recorded(session, entry.index);
            answer(record.outcome);
            reply.position = record.position;
            break;
        }
        case Sessions::Verdict::expired:
            reply.status = ReplyStatus::session_expired;
            reply.applied = false;
            break;
    }
    return reply;
}

Reply AppliedState::apply(const Entry& entry) {
    Reply reply = execute(entry);
    last_ = entry.id();
    hash_ = mix(mix(hash_, entry.term), entry.index);
    hash_ = mix(mix(hash_, static_cast<std::uint64_t>(entry.kind)), entry.data);
    hash_ = mix(mix(hash_, static_cast<std::uint64_t>(reply.status)), reply.applied ? 1 : 0);
    hash_ = mix(mix(hash_, reply.position.index), reply.value ? 1 : 0);
    if (reply.value) {
        hash_ = mix(hash_, *reply.value);
    }
    return reply;
}

Reply AppliedState::query(std::string_view question) const {
    Reply reply;
    try {
        reply.value = machine_->query(question);
    } catch (const QueryFailure& failure) {
        reply.status = ReplyStatus::malformed;
        reply.applied = false;
        reply.message = failure.what();
    }
    reply.position = last_;
    return reply;
}

std::string AppliedState::encode() const {
    std::string out;
    put(out, snapshot_magic);
    put(out, snapshot_version);
    put(out, last_.term);
    put(out, last_.index);
    put(out, hash_);
    machine_->write_part(out);
    if (bugs_.has(zoo::Bug::no_sessions)) {
        Sessions(0, 0).encode(out);
    } else {
        sessions_.encode(out);
    }
    put(out, crc32c(out));
    return out;
}

bool AppliedState::decode(std::string_view bytes, LogId expected) {
    if (bytes.size() < checksum_bytes) {
        return false;
    }
    const std::string_view body = bytes.substr(0, bytes.size() - checksum_bytes);
    ByteReader trailer(bytes.substr(body.size()));
    if (trailer.get<std::uint32_t>() != crc32c(body)) {
        return false;
    }
    ByteReader reader(body);
    const auto magic = reader.get<std::uint32_t>();
    const auto version = reader.get<std::uint8_t>();
    if (magic != snapshot_magic || version != snapshot_version) {
        return false;
    }
    last_.term = reader.get<std::uint64_t>();
    last_.index = reader.get<std::uint64_t>();
    hash_ = reader.get<std::uint64_t>();
    machine_->read_part(reader);
    sessions_.decode(reader);
    return reader.complete() && last_ == expected;
}

void AppliedState::save(SnapshotSink& sink) const {
    std::string sessions;
    sessions_.encode(sessions);
    std::string header;
    put(header, snapshot_magic);
    put(header, streamed_version);
    put(header, last_.term);
    put(header, last_.index);
    put(header, hash_);
    put(header, std::uint64_t{sessions.size()});
    SinkBuffer buffer(sink);
    std::ostream out(&buffer);
    out.exceptions(std::ios::badbit);
    out << header << sessions;
    save_state(*machine_, out);
    std::string trailer;
    put(trailer, buffer.drain());
    sink.append(trailer);
}

bool AppliedState::load(const Snapshot& snapshot) {
    follow(snapshot.members);
    const std::uint64_t size = snapshot_size(snapshot);
    const std::string start = read_snapshot(snapshot, 0, streamed_header_bytes);
    ByteReader header(start);
    if (header.get<std::uint32_t>() != snapshot_magic) {
        return false;
    }
    if (header.get<std::uint8_t>() != streamed_version) {
        return snapshot.stream ? size <= limits::snapshot_bytes &&
                                     decode(read_snapshot(snapshot, 0, size), snapshot.last)
                               : decode(*snapshot.data, snapshot.last);
    }
    if (size < streamed_header_bytes + checksum_bytes) {
        return false;
    }
    const std::uint64_t end = size - checksum_bytes;
    last_.term = header.get<std::uint64_t>();
    last_.index = header.get<std::uint64_t>();
    hash_ = header.get<std::uint64_t>();
    const auto session_bytes = header.get<std::uint64_t>();
    if (last_ != snapshot.last ||
        session_bytes > std::min(end - streamed_header_bytes, limits::snapshot_bytes) ||
        !has_checksum_at(snapshot, end)) {
        return false;
    }
    const std::string sessions = read_snapshot(snapshot, streamed_header_bytes, session_bytes);
    ByteReader reader(sessions);
    sessions_.decode(reader);
    SourceBuffer buffer(snapshot, streamed_header_bytes + session_bytes, end);
    std::istream in(&buffer);
    in.exceptions(std::ios::badbit);
    return reader.complete() && load_state(*machine_, in);
}

std::optional<AppliedState> AppliedState::copy() const {
    std::unique_ptr<StateMachine> machine = machine_->copy();
    if (machine == nullptr) {
        return std::nullopt;
    }
    AppliedState copied(std::move(machine), 0, 0, bugs_);
    copied.sessions_ = sessions_;
    copied.last_ = last_;
    copied.hash_ = hash_;
    copied.effect_ = effect_;
    copied.remember_sessions_ = remember_sessions_;
    copied.logged_limits_ = logged_limits_;
    return copied;
}

}  // namespace squall::raft::replica
