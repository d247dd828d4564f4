#include "raft/api/contacts.hpp"

#include <algorithm>
#include <optional>
#include <thread>
#include <utility>

#include <fmt/format.h>

#include "raft/api/mailbox_link.hpp"
#include "raft/api/member.hpp"
#include "raft/membership.hpp"
#include "raft/net/ask.hpp"

namespace squall::raft::api {

namespace {

/// For one member to respond.
constexpr std::chrono::milliseconds response_timeout = std::chrono::seconds(1);
constexpr std::chrono::milliseconds shortest_timeout{1};

struct Probe {
    AdmissionReply reply;
    bool responded = false;
    bool reached = false;  ///< A program accepted the connection.
};

[[nodiscard]] Probe probe(const std::string& member,
                          std::uint64_t cluster,
                          const std::optional<net::TlsFiles>& tls,
                          const AdmissionRequest& request,
                          std::chrono::milliseconds timeout) {
    const net::Answer answer =
        net::ask(net::given_address(member, true), cluster, encode(request), timeout, tls);
    if (!answer.payload) {
        return {{AdmissionVerdict::later, answer.problem}, false, answer.reached};
    }
    const AdmissionReply unknown{AdmissionVerdict::later,
                                 fmt::format("{}: the response is not that of a Member", member)};
    return {decode_admission_reply(*answer.payload).value_or(unknown), true, true};
}

[[nodiscard]] std::chrono::milliseconds time_left(std::chrono::steady_clock::time_point deadline,
                                                  std::chrono::milliseconds most) {
    const auto left = deadline - std::chrono::steady_clock::now();
    return std::clamp(std::chrono::ceil<std::chrono::milliseconds>(left), shortest_timeout, most);
}

[[nodiscard]] bool can_dial(const std::string& text) {
    const std::optional<net::Address> address = net::parse_address(text);
    return address && address->port != 0;
}

[[nodiscard]] std::optional<LeaderInfo> leader_in(const AdmissionReply& reply) {
    const auto found = reply.addresses.find(reply.leader);
    if (reply.verdict != AdmissionVerdict::done || found == reply.addresses.end() ||
        !can_dial(found->second)) {
        return std::nullopt;
    }
    return LeaderInfo{reply.leader, found->second};
}

}  // namespace

std::optional<LeaderInfo> find_leader_info(const std::vector<std::string>& peers,
                                           std::chrono::milliseconds patience,
                                           std::uint64_t cluster,
                                           const TcpOptions& network) {
    if (peers.empty()) {
        return std::nullopt;
    }
    const auto deadline = deadline_after(patience);
    // Silent peers must not use up the time of the others.
    const auto share = std::clamp(patience / std::ssize(peers), shortest_timeout, response_timeout);
    const auto ask = [&](const std::string& peer) {
        return probe(
            peer, cluster, network.tls, {AdmissionKind::leader}, time_left(deadline, share));
    };
    std::optional<LeaderInfo> leaderless;
    do {
        for (const std::string& peer : peers) {
            const auto sent = std::chrono::steady_clock::now();
            const Probe first = ask(peer);
            // A member of another cluster closes the connection at once. One of this cluster may be
            // recovering its log, be paused, or reject the certificate.
            const bool silent = 2 * (std::chrono::steady_clock::now() - sent) >= share;
            const bool running = first.responded || (first.reached && (silent || network.tls));
            if (running && (!leaderless || !first.reply.addresses.empty())) {
                leaderless = LeaderInfo{no_node, peer};
            }
            // Followers name a leader for some time after it has stopped.
            std::optional<LeaderInfo> named = leader_in(first.reply);
            if (named &&
                (named->address == peer || ask(named->address).reply.leader == named->id)) {
                return named;
            }
        }
        std::this_thread::sleep_for(time_left(deadline, admission_pause));
    } while (std::chrono::steady_clock::now() < deadline);
    return leaderless;
}

Contacts::Contacts(const std::string& first,
                   std::uint64_t cluster,
                   std::optional<net::TlsFiles> tls)
    : cluster_(cluster),
      tls_(std::move(tls)),
      addresses_{to_string(net::given_address(first, true))} {}

AdmissionReply Contacts::send(const AdmissionRequest& request,
                              std::chrono::steady_clock::time_point deadline) {
    if (addresses_[current_] == request.address) {
        current_ = (current_ + 1) % addresses_.size();  // The sender cannot admit itself.
    }
    AdmissionReply reply =
        probe(addresses_[current_], cluster_, tls_, request, time_left(deadline, response_timeout))
            .reply;
    for (const auto& [id, address] : reply.addresses) {
        if (id != request.id && can_dial(address) && addresses_.size() < 2 * max_members &&
            std::ranges::find(addresses_, address) == addresses_.end()) {
            addresses_.push_back(address);
        }
    }
    if (reply.verdict != AdmissionVerdict::done) {
        current_ = (current_ + 1) % addresses_.size();
    }
    return reply;
}

}  // namespace squall::raft::api
