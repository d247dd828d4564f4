#include "raft/message.hpp"

#include <array>
#include <concepts>
#include <string_view>
#include <type_traits>
#include <utility>

#include "raft/bytes.hpp"
#include "raft/membership.hpp"

namespace squall::raft {

namespace {

/// One list of fields per message serves both directions; M is T when reading, const T when
/// writing.
template <class M, class T>
concept Like = std::same_as<std::remove_const_t<M>, T>;

/// A round and a level share 64 bits. Programs that know no levels send back what they got, so an
/// answer that names its sender's own level has this bit set.
constexpr unsigned level_shift = 56;
constexpr std::uint64_t answered = 0x80;

/// Tags of messages that say more than older programs could read.
constexpr std::uint8_t chunk_with_members = 33;
constexpr std::uint8_t vote_for_transfer = 34;
constexpr std::uint8_t heartbeat_reply_with_disk = 35;
/// Before the disk for which a message is, and the message itself.
constexpr std::uint8_t for_disk = 36;
/// The same, with the sender's disk and cluster after the receiver's disk.
constexpr std::uint8_t with_identity = 37;
/// A StateHash precedes the fields, and in a reply so does the disk.
constexpr std::uint8_t heartbeat_with_state = 38;
constexpr std::uint8_t heartbeat_reply_with_state = 39;

void fields(auto& archive, Like<LogId> auto& m) {
    archive(m.term, m.index);
}

void fields(auto& archive, Like<Entry> auto& m) {
    archive(m.term, m.index, m.kind, m.data);
}

void fields(auto& archive, Like<VoteRequest> auto& m) {
    archive(m.term, m.last, m.pre_vote);
}

void fields(auto& archive, Like<VoteReply> auto& m) {
    archive(m.term, m.request_term, m.pre_vote, m.granted);
}

void fields(auto& archive, Like<AppendRequest> auto& m) {
    archive(m.term, m.previous, m.commit, m.entries);
}

void fields(auto& archive, Like<AppendReply> auto& m) {
    archive(m.term, m.success, m.previous, m.match, m.conflict);
}

void fields(auto& archive, Like<Heartbeat> auto& m) {
    archive(m.term, m.commit);
    archive.levelled(m.round, m.level, 0);
}

/// Without the disk, which only some have.
void fields(auto& archive, Like<HeartbeatReply> auto& m) {
    archive(m.term);
    archive.levelled(m.round, m.level, answered);
}

void fields(auto& archive, Like<SnapshotChunk> auto& m) {
    archive(m.term, m.last, m.members, m.offset, m.total, m.data);
}

void fields(auto& archive, Like<SnapshotReply> auto& m) {
    archive(m.term, m.last, m.offset, m.installed, m.match);
}

void fields(auto& archive, Like<TimeoutNow> auto& m) {
    archive(m.term);
}

void fields(auto& archive, Like<ReadRequest> auto& m) {
    archive(m.term, m.nonce);
}

void fields(auto& archive, Like<ReadReply> auto& m) {
    archive(m.term, m.nonce, m.index);
}

void fields(auto& archive, Like<Forward> auto& m) {
    archive(m.term, m.nonce, m.commands, m.changes, m.settings);
}

void fields(auto& archive, Like<ForwardReply> auto& m) {
    archive(m.term, m.nonce, m.outcome, m.first);
}

class Writer {
  public:
    void operator()(const auto&... values) { (add(values), ...); }

    void levelled(std::uint64_t round, Level level, std::uint64_t mark) {
        add(level > first_level ? round | (mark | level) << level_shift : round);
    }

    [[nodiscard]] std::string take() { return std::move(out_); }

  private:
    void add(const Membership& members) {
        if (members.level == first_level) {
            add(members.voters);
        } else {
            put(out_, members);
        }
    }

    void add(const SharedMembership& members) { add(*members); }

    template <std::unsigned_integral T>
    void add(T value) {
        put(out_, value);
    }

    void add(bool value) { put(out_, static_cast<std::uint8_t>(value ? 1 : 0)); }

    template <class Enum>
        requires std::is_enum_v<Enum>
    void add(Enum value) {
        put(out_, static_cast<std::uint8_t>(value));
    }

    template <class T>
    void add(const std::optional<T>& value) {
        add(value.has_value());
        if (value) {
            add(*value);
        }
    }

    void add(const MemberChange& change) {
        const unsigned to = static_cast<unsigned>(change.to) | (change.force ? forced_change : 0U);
        (*this)(change.node, static_cast<std::uint8_t>(to), change.address, change.priority);
    }

    void add(const Settings& settings) {
        put(out_, static_cast<std::uint32_t>(settings.size()));
        for (const auto& [setting, value] : settings) {
            add(setting);
            add(value);
        }
    }

    void add(const std::string& value) { put_bytes(out_, value); }

    void add(const LogId& value) { fields(*this, value); }

    void add(const Entry& value) { fields(*this, value); }

    template <class T>
    void add(const std::vector<T>& values) {
        put(out_, static_cast<std::uint32_t>(values.size()));
        for (const T& value : values) {
            add(value);
        }
    }

    std::string out_;
};

/// How many bytes an element takes at least.
template <class T>
constexpr std::size_t smallest_size = sizeof(T);
template <>
constexpr std::size_t smallest_size<Entry> = 21;
template <>
constexpr std::size_t smallest_size<std::string> = 4;
template <>
constexpr std::size_t smallest_size<MemberChange> = 10;

class Reader {
  public:
    /// `with_members`: a membership is whole, not only a list of voters.
    explicit Reader(std::string_view bytes, bool with_members = false)
        : bytes_(bytes), with_members_(with_members) {}

    void operator()(auto&... values) { (read(values), ...); }

    void levelled(std::uint64_t& round, Level& level, std::uint64_t mark) {
        const auto both = bytes_.get<std::uint64_t>();
        round = both & ((std::uint64_t{1} << level_shift) - 1);
        const std::uint64_t said = both >> level_shift & ~answered;
        const std::uint64_t marked = both >> level_shift & answered;
        // The first level is not written, and only answers are marked.
        if (said == first_level || marked > mark || (marked != 0 && said == 0)) {
            bytes_.fail();
        }
        level = said != 0 && marked == mark ? static_cast<Level>(said) : first_level;
    }

    [[nodiscard]] bool complete() const { return bytes_.complete(); }

  private:
    template <std::unsigned_integral T>
    void read(T& value) {
        value = bytes_.get<T>();
    }

    void read(bool& value) { value = bytes_.get_bool(); }

    void read(EntryKind& value) { read(value, EntryKind::noop, EntryKind::configuration); }

    void read(ForwardOutcome& value) {
        read(value, ForwardOutcome::appended, ForwardOutcome::no_quorum);
        if (value == ForwardOutcome::lost) {
            bytes_.fail();
        }
    }

    template <class Enum>
    void read(Enum& value, Enum first, Enum last) {
        const auto number = bytes_.get<std::uint8_t>();
        value = static_cast<Enum>(number);
        if (value < first || value > last) {
            bytes_.fail();
        }
    }

    template <class T>
    void read(std::optional<T>& value) {
        value.reset();
        if (bytes_.get_bool()) {
            read(value.emplace());
        }
    }

    void read(MemberChange& change) {
        std::uint8_t to = 0;
        (*this)(change.node, to, change.address, change.priority);
        change.force = (to & forced_change) != 0;
        change.to = static_cast<MemberChange::To>(to & ~forced_change);
        if (change.to < MemberChange::To::voter || change.to > MemberChange::To::member) {
            bytes_.fail();
        }
    }

    void read(Settings& settings) {
        const auto count = bytes_.get<std::uint32_t>();
        for (std::uint32_t i = 0; i < count && !bytes_.failed(); ++i) {
            const auto setting = static_cast<Setting>(bytes_.get<std::uint8_t>());
            settings[setting] = bytes_.get<std::uint64_t>();
        }
    }

    void read(Membership& members) {
        if (with_members_) {
            members = get_membership(bytes_);
        } else {
            read(members.voters);
        }
    }

    void read(SharedMembership& members) {
        Membership found;
        read(found);
        members = std::move(found);
    }

    void read(std::string& value) { value = bytes_.get_bytes(); }

    void read(LogId& value) { fields(*this, value); }

    void read(Entry& value) { fields(*this, value); }

    /// The count is believed only as far as the remaining bytes can hold that many elements.
    template <class T>
    void read(std::vector<T>& values) {
        constexpr std::size_t smallest = smallest_size<T>;
        const auto count = bytes_.get<std::uint32_t>();
        if (count > bytes_.rest().size() / smallest) {
            bytes_.fail();
            return;
        }
        values.resize(count);
        for (T& value : values) {
            read(value);
        }
    }

    ByteReader bytes_;
    bool with_members_;
};

/// The message behind a tag that none of the variant has.
std::optional<Message> decode_special(std::uint8_t tag, std::string_view rest) {
    Reader reader(rest, tag == chunk_with_members);
    Message message;
    if (tag == chunk_with_members) {
        auto& chunk = message.emplace<SnapshotChunk>();
        fields(reader, chunk);
        if (chunk.members->level == first_level) {
            return std::nullopt;
        }
    } else if (tag == vote_for_transfer) {
        auto& vote = message.emplace<VoteRequest>();
        fields(reader, vote);
        vote.transfer = true;
    } else if (tag == heartbeat_reply_with_disk) {
        auto& reply = message.emplace<HeartbeatReply>();
        reader(reply.disk);
        fields(reader, reply);
        if (reply.disk == 0) {
            return std::nullopt;
        }
    } else if (tag == heartbeat_with_state) {
        auto& heartbeat = message.emplace<Heartbeat>();
        reader(heartbeat.state.index, heartbeat.state.hash);
        fields(reader, heartbeat);
        if (heartbeat.state.index == 0) {
            return std::nullopt;
        }
    } else if (tag == heartbeat_reply_with_state) {
        auto& reply = message.emplace<HeartbeatReply>();
        reader(reply.state.index, reply.state.hash, reply.disk);
        fields(reader, reply);
        if (reply.state.index == 0) {
            return std::nullopt;
        }
    } else {
        return std::nullopt;
    }
    return reader.complete() ? std::optional(std::move(message)) : std::nullopt;
}

/// Tags count from 1 in the order of the variant.
template <std::size_t I = 0>
std::optional<Message> decode_tagged(std::size_t tag, Reader& reader) {
    if constexpr (I < std::variant_size_v<Message>) {
        if (tag != I + 1) {
            return decode_tagged<I + 1>(tag, reader);
        }
        std::variant_alternative_t<I, Message> message;
        fields(reader, message);
        if (reader.complete()) {
            return message;
        }
    }
    return std::nullopt;
}

std::uint8_t tag_of(const Message& message) {
    const auto* chunk = std::get_if<SnapshotChunk>(&message);
    const auto* vote = std::get_if<VoteRequest>(&message);
    if (chunk != nullptr && chunk->members->level > first_level) {
        return chunk_with_members;
    }
    if (vote != nullptr && vote->transfer) {
        return vote_for_transfer;
    }
    const auto* heartbeat = std::get_if<Heartbeat>(&message);
    if (heartbeat != nullptr && heartbeat->state.index != 0) {
        return heartbeat_with_state;
    }
    const auto* reply = std::get_if<HeartbeatReply>(&message);
    if (reply != nullptr && reply->state.index != 0) {
        return heartbeat_reply_with_state;
    }
    if (reply != nullptr && reply->disk != 0) {
        return heartbeat_reply_with_disk;
    }
    return static_cast<std::uint8_t>(message.index() + 1);
}

}  // namespace

Term term_of(const Message& message) {
    return std::visit([](const auto& m) { return m.term; }, message);
}

bool is_from_follower(const Message& message) {
    return std::holds_alternative<VoteReply>(message) ||
           std::holds_alternative<AppendReply>(message) ||
           std::holds_alternative<HeartbeatReply>(message) ||
           std::holds_alternative<SnapshotReply>(message) ||
           std::holds_alternative<ReadRequest>(message) || std::holds_alternative<Forward>(message);
}

const char* name_of(const Message& message) {
    static constexpr std::array<const char*, 13> names = {"vote_request",
                                                          "vote_reply",
                                                          "append_request",
                                                          "append_reply",
                                                          "heartbeat",
                                                          "heartbeat_reply",
                                                          "snapshot_chunk",
                                                          "snapshot_reply",
                                                          "timeout_now",
                                                          "read_request",
                                                          "read_reply",
                                                          "forward",
                                                          "forward_reply"};
    static_assert(names.size() == std::variant_size_v<Message>);
    return names[message.index()];
}

std::string encode(const Message& message) {
    Writer writer;
    const std::uint8_t tag = tag_of(message);
    writer(tag);
    if (tag == heartbeat_with_state) {
        const StateHash& state = std::get<Heartbeat>(message).state;
        writer(state.index, state.hash);
    } else if (tag == heartbeat_reply_with_state) {
        const auto& reply = std::get<HeartbeatReply>(message);
        writer(reply.state.index, reply.state.hash, reply.disk);
    } else if (tag == heartbeat_reply_with_disk) {
        writer(std::get<HeartbeatReply>(message).disk);
    }
    std::visit([&writer](const auto& m) { fields(writer, m); }, message);
    return writer.take();
}

std::optional<Message> decode(std::string_view bytes) {
    if (bytes.empty() || bytes.size() > max_message_bytes) {
        return std::nullopt;
    }
    const auto tag = static_cast<std::uint8_t>(bytes.front());
    if (tag > std::variant_size_v<Message>) {
        return decode_special(tag, bytes.substr(1));
    }
    Reader reader(bytes.substr(1));
    return decode_tagged(tag, reader);
}

std::string encode(const Envelope& envelope) {
    std::string message = encode(envelope.message);
    if (envelope.disk == 0 && !envelope.identified()) {
        return message;
    }
    std::string out;
    out.reserve(1 + 2 * sizeof(DiskId) + sizeof(ClusterId) + message.size());
    put(out, envelope.identified() ? with_identity : for_disk);
    put(out, envelope.disk);
    if (envelope.identified()) {
        put(out, envelope.from_disk);
        put(out, envelope.cluster);
    }
    out += message;
    return out;
}

DiskId addressed_disk(std::string_view bytes) {
    ByteReader reader(bytes);
    return reader.get<std::uint8_t>() == with_identity ? reader.get<DiskId>() : 0;
}

std::optional<Envelope> decode(std::string_view bytes, NodeId from, NodeId to) {
    Envelope envelope{from, to, {}};
    const bool identified = bytes.starts_with(static_cast<char>(with_identity));
    if (identified || bytes.starts_with(static_cast<char>(for_disk))) {
        ByteReader reader(bytes.substr(1));
        envelope.disk = reader.get<DiskId>();
        if (identified) {
            envelope.from_disk = reader.get<DiskId>();
            envelope.cluster = reader.get<ClusterId>();
        }
        if (reader.failed() || (identified ? !envelope.identified() : envelope.disk == 0)) {
            return std::nullopt;
        }
        bytes = reader.rest();
    }
    std::optional<Message> message = decode(bytes);
    if (!message) {
        return std::nullopt;
    }
    envelope.message = std::move(*message);
    return envelope;
}

}  // namespace squall::raft
