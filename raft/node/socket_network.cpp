#include "raft/node/socket_network.hpp"

#include <utility>

#include <fmt/format.h>

#include "raft/node/event_log.hpp"

namespace squall::raft::node {

namespace {

[[nodiscard]] net::PeerNetwork::Config peer_config(const Options& options) {
    return {{options.listen_peer,
             "--listen-peer",
             net::DiallerRole::peer,
             false,
             options.cluster,
             options.id,
             limits::peer_connections,
             limits::peer_frame_bytes,
             options.stall_timeout},
            options.peers,
            options.server.core.bugs};
}

[[nodiscard]] net::PeerNetwork::Callbacks peer_callbacks(const Network::Parts& parts) {
    return {[&inbox = parts.inbox](Envelope envelope, std::size_t bytes) {
        return inbox.push_peer(std::move(envelope), bytes);
    }};
}

}  // namespace

SocketNetwork::SocketNetwork(const Parts& parts)
    : max_clients_(parts.options.max_clients),
      id_(parts.options.id),
      board_(parts.board),
      peers_(parts.io, peer_config(parts.options), peer_callbacks(parts), parts.metrics),
      advertised_(parts.options.advertised.value_or(peers_.address())),
      clients_(parts.io, parts.options, parts.inbox, parts.status, parts.metrics),
      admission_(parts.io, parts.options, advertised_, parts.board, parts.metrics, peers_) {
    if (parts.options.listen_metrics) {
        metrics_server_.emplace(parts.io, *parts.options.listen_metrics, parts.metrics_text);
    }
}

void SocketNetwork::start() {
    log_raw(
        fmt::format("listening peer={} client={}{}\n",
                    to_string(peers_.address()),
                    to_string(clients_.address()),
                    metrics_server_ ? " metrics=" + to_string(metrics_server_->address()) : ""));
    peers_.start();
    clients_.start();
    admission_.start();
    if (metrics_server_) {
        metrics_server_->start();
    }
}

std::map<NodeId, std::string> SocketNetwork::addresses() const {
    std::map<NodeId, std::string> all = peers_.directory().addresses();
    all[id_] = to_string(advertised_);
    return all;
}

void SocketNetwork::carry(Outgoing outgoing) {
    if (auto members = board_.read().members; members != followed_) {
        followed_ = std::move(members);
        peers_.follow(followed_->members);
    }
    for (const Outgoing::Message& message : outgoing.messages) {
        peers_.send(message.to, message.bytes);
    }
    peers_.flush();
    clients_.deliver(std::move(outgoing.replies));
}

void SocketNetwork::stop_taking() {
    peers_.stop_accepting();
    clients_.stop_reading();
}

std::map<std::string, std::uint64_t> SocketNetwork::gauges() const {
    return {{"clients", clients_.clients()},
            {"clients_max", max_clients_},
            {"client_partial_bytes", clients_.partial_bytes()},
            {"open_requests", clients_.open_requests()},
            {"client_unsent_bytes", clients_.unsent_bytes()},
            {"peer_unsent_bytes", peers_.unsent_bytes()}};
}

}  // namespace squall::raft::node
