// What peers send to a node: frames, a hello, Raft messages.
#include "raft/membership.hpp"
#include "raft/message.hpp"
#include "raft/net/hello.hpp"
#include "tests/fuzz/frames.hpp"

namespace squall::fuzz {
namespace {

using namespace raft;  // NOLINT(google-build-using-namespace)

constexpr std::size_t max_peer_payload = std::size_t{64} << 10U;

/// The first release sends a heartbeat's level back as it came, which says nothing of its own.
bool same_frame(std::string_view written, std::string_view read) {
    constexpr char tag_of_heartbeat_reply = 6;
    constexpr unsigned own_level = 0x80;
    if (read.front() == tag_of_heartbeat_reply &&
        (static_cast<unsigned char>(read.back()) & own_level) == 0) {
        written.remove_suffix(1);
        read.remove_suffix(1);
    }
    return written == read;
}

bool run_peer_frames(std::string_view input) {
    bool accepted = false;
    for_each_frame(input, max_peer_payload, [&](std::string_view payload) {
        if (const auto hello = net::decode_hello(payload)) {
            must(net::encode(*hello) == payload, "a hello is written as it was read");
            (void)net::fits(*hello, net::DiallerRole::peer, 7, 1);
            accepted = true;
        }
        if (const auto message = decode(payload)) {
            must(same_frame(encode(*message), payload), "a message is written as it was read");
            accepted = true;
        }
    });
    return accepted;
}

Membership changed_members() {
    Membership members{1, 2, 3};
    members.outgoing = {1, 2, 4};
    members.joining = {5};
    members.addresses[5] = "127.0.0.1:7000";
    members.level = newest_level;
    return members;
}

std::vector<Message> messages() {
    AppendRequest append;
    append.term = 3;
    append.previous = {2, 7};
    append.entries = {{3, 8, EntryKind::noop, ""},
                      {3, 9, EntryKind::command, "set x 1"},
                      {3, 10, EntryKind::configuration, raft::encode(changed_members())}};
    append.commit = 7;
    SnapshotChunk chunk;
    chunk.term = 4;
    chunk.last = {3, 20};
    chunk.members = {1, 2, 3};
    chunk.total = 12;
    chunk.data = "hello, world";
    SnapshotChunk changed = chunk;
    changed.members = changed_members();
    VoteRequest vote;
    vote.term = 5;
    vote.last = {4, 30};
    vote.pre_vote = true;
    VoteRequest after_transfer = vote;
    after_transfer.pre_vote = false;
    after_transfer.transfer = true;
    return {vote,
            after_transfer,
            VoteReply{},
            append,
            AppendReply{},
            Heartbeat{},
            HeartbeatReply{},
            chunk,
            changed,
            SnapshotReply{},
            TimeoutNow{5},
            ReadRequest{5, 77},
            ReadReply{5, 77, 30},
            Forward{5, 78, {"command"}, {}, {}},
            Forward{5, 79, {}, {{4, MemberChange::To::voter, "10.0.0.4:7000", 2}}, {}},
            ForwardReply{5, 78, ForwardOutcome::appended, {5, 31}}};
}

std::vector<std::string> peer_frames_seeds() {
    std::vector<std::string> all{net::encode({net::DiallerRole::peer, 7, 2, 1})};
    std::vector<std::string> made;
    for (const Message& message : messages()) {
        all.push_back(encode(message));
        made.push_back(seed_of_payloads({all.back()}));
    }
    made.push_back(seed_of_payloads(all));
    made.push_back(seed_of_stream(all));
    return made;
}

std::vector<std::string> peer_frames_tokens() {
    return {"SQL1", std::string(8, '\xff'), std::string(4, '\xff'), std::string("\x15\0\0\0", 4)};
}

}  // namespace

const Target peer_frames{"peer_frames", run_peer_frames, peer_frames_seeds, peer_frames_tokens};

}  // namespace squall::fuzz
