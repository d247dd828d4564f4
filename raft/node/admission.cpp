#include "raft/node/admission.hpp"

#include <algorithm>
#include <utility>

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "raft/membership.hpp"
#include "raft/net/hello.hpp"
#include "raft/node/event_log.hpp"
#include "raft/server/client_protocol.hpp"

namespace squall::raft::node {

using boost::system::error_code;
using server::ClientRequest;
using server::ClientResponse;
using server::MessageKind;

namespace {

/// A request to join would then take over the address of that member.
[[nodiscard]] bool names_other_disk(const std::string& status, NodeId node, DiskId disk) {
    const auto json = nlohmann::json::parse(status, nullptr, false);
    const nlohmann::json::json_pointer recorded(fmt::format("/members/disks/{}", node));
    return json.contains(recorded) && json.at(recorded) != disk;
}

[[nodiscard]] bool names_learner(const std::string& status, NodeId node) {
    const auto json = nlohmann::json::parse(status, nullptr, false);
    const nlohmann::json::json_pointer learners("/members/learners");
    return json.contains(learners) &&
           std::count(json.at(learners).begin(), json.at(learners).end(), node) > 0;
}

/// Only the leader knows the node's role for sure: the member that was asked may lag behind.
[[nodiscard]] bool leader_keeps_roles(const std::string& status) {
    const auto json = nlohmann::json::parse(status, nullptr, false);
    const nlohmann::json::json_pointer level("/members/level");
    return json.contains(level) && json.at(level) >= determinism_level;
}

}  // namespace

Admission::Admission(boost::asio::io_context& io,
                     const Options& options,
                     const StatusBoard& board,
                     Metrics& metrics,
                     std::shared_ptr<const net::TlsContext> tls,
                     net::PeerNetwork& peers)
    : options_(options),
      own_(net::effective_address(options.advertised, peers.address())),
      board_(board),
      peers_(peers),
      dialler_(io, {std::move(tls), net::Resolver::system(), patience}, metrics),
      timer_(io) {}

void Admission::start() {
    if (!options_.join.empty()) {
        ask_next();
    }
}

void Admission::ask_next() {
    const net::Address& member = options_.join[next_++ % options_.join.size()];
    timer_.expires_after(patience);
    timer_.async_wait([this](const error_code& cancelled) {
        if (!cancelled) {
            later("no answer in time");
        }
    });
    dialler_.dial(member, [this](const net::Dialler::Result& dialled) { connected(dialled); });
}

void Admission::connected(const net::Dialler::Result& dialled) {
    if (!dialled.connection) {
        later(dialled.problem);
        return;
    }
    connection_ = dialled.connection;
    connection_->on_frame([this](std::string_view payload) { return take(payload); });
    connection_->on_close([this, closed = connection_.get()] {
        if (closed == connection_.get() && !closed->problem().empty()) {
            later(closed->problem());
        }
    });
    connection_->queue(
        encode(net::Hello{net::DiallerRole::client, options_.cluster, no_node, no_node}));
    ClientRequest question;
    question.kind = MessageKind::status;
    connection_->queue(encode(question));
    connection_->flush();
}

bool Admission::take(std::string_view payload) {
    const std::optional<ClientResponse> response = server::decode_response(payload);
    if (!response) {
        return false;
    }
    if (response->kind == MessageKind::status) {
        learn(response->json);
        const auto known = board_.read().members;
        std::optional<MemberChange> change =
            join_request(options_.id, to_string(own_), known ? known->members : Membership());
        if (admitted_ || !change) {
            admitted_ = true;
            wait();
            return false;
        }
        if (names_other_disk(response->json, options_.id, options_.server.core.disk)) {
            later(
                "another machine is a member under this id; remove it first, or choose another id");
            return false;
        }
        // The operator has chosen that role, so the request only supplies the address.
        learner_ = names_learner(response->json, options_.id);
        change->to = leader_keeps_roles(response->json) ? MemberChange::To::member
                     : learner_                         ? MemberChange::To::learner
                                                        : change->to;
        request_place(*change);
        return true;
    }
    const server::Reply& reply = response->reply;
    if (reply.status == server::ReplyStatus::ok) {
        log_event(options_.id,
                  learner_ ? "joined the cluster as a learner"
                           : "joined the cluster; becomes a voter once it has caught up");
        admitted_ = true;
        wait();
        return false;
    }
    later(reply.status == server::ReplyStatus::not_leader
              ? fmt::format("node {} leads", reply.leader)
              : reply.message);
    return false;
}

void Admission::learn(const std::string& status) {
    const auto json = nlohmann::json::parse(status, nullptr, false);
    if (!json.is_object() || !json.contains("addresses") || !json["addresses"].is_object()) {
        return;  // An older program, which knows of no other members than it was started with.
    }
    for (const auto& [name, text] : json["addresses"].items()) {
        const auto address =
            text.is_string() ? net::parse_address(text.get<std::string>()) : std::nullopt;
        const auto node = static_cast<NodeId>(std::strtoul(name.c_str(), nullptr, 10));
        if (address && address->port != 0 && node != no_node && node != options_.id) {
            peers_.learn(node, *address);
        }
    }
}

void Admission::request_place(const MemberChange& change) {
    ClientRequest request;
    request.kind = MessageKind::members;
    request.request_id = 1;
    request.changes = {change};
    connection_->queue(encode(request));
    connection_->flush();
}

void Admission::later(const std::string& why) {
    if (!admitted_ && std::exchange(last_reason_, why) != why) {
        log_event(options_.id, fmt::format("not admitted yet: {}", why));
    }
    wait();
}

void Admission::wait() {
    dialler_.cancel();
    timer_.expires_after(pause);
    timer_.async_wait([this](const error_code& cancelled) {
        if (cancelled) {
            return;
        }
        if (connection_ != nullptr) {
            connection_->close();
            connection_ = nullptr;
        }
        if (!admitted_ || peers_.directory().lacks_addresses()) {
            ask_next();
        } else {
            wait();
        }
    });
}

}  // namespace squall::raft::node
