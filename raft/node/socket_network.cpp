#include "raft/node/socket_network.hpp"

#include <stdexcept>
#include <utility>

#include <fmt/format.h>

#include "raft/node/event_log.hpp"

namespace squall::raft::node {

namespace {

[[nodiscard]] net::PeerNetwork::Config peer_config(const Options& options,
                                                   std::shared_ptr<const net::TlsContext> tls) {
    return {{options.listen_peer,
             "--listen-peer",
             net::DiallerRole::peer,
             !options.client_admin,
             options.cluster,
             options.id,
             limits::peer_connections,
             limits::peer_frame_bytes,
             options.stall_timeout,
             std::move(tls),
             event_logger(options.id)},
            options.peers,
            options.server.core.bugs};
}

/// `clients` is not used before the network starts.
[[nodiscard]] net::PeerNetwork::Callbacks peer_callbacks(const Network::Parts& parts,
                                                         ClientNetwork* clients) {
    return {[&inbox = parts.inbox](Envelope envelope, std::size_t bytes) {
                return inbox.push_peer(std::move(envelope), bytes);
            },
            {},
            [clients](const std::string& request, net::PeerNetwork::Reply reply) {
                clients->administer(request, std::move(reply));
            }};
}

/// Returns the context of the client port, given that of the peer port.
[[nodiscard]] std::shared_ptr<const net::TlsContext> client_tls(const Options& options,
                                                                const net::TlsContext* peers) {
    if (!options.tls || options.tls_client_ca.empty()) {
        return nullptr;
    }
    if (peers->trusts(options.tls_client_ca)) {
        throw std::runtime_error(
            "--tls-client-ca: --tls-ca trusts this CA, so clients could act as members; use an "
            "independent CA for clients");
    }
    return net::load_tls(
        net::TlsFiles{options.tls_client_ca, options.tls->certificate, options.tls->key});
}

}  // namespace

SocketNetwork::SocketNetwork(const Parts& parts)
    : max_clients_(parts.options.max_clients),
      id_(parts.options.id),
      disk_(parts.options.server.core.disk),
      board_(parts.board),
      client_admin_(parts.options.client_admin),
      tls_(net::load_tls(parts.options.tls)),
      peers_(parts.io,
             peer_config(parts.options, tls_),
             peer_callbacks(parts, &clients_),
             parts.metrics),
      advertised_(net::effective_address(parts.options.advertised, peers_.address())),
      clients_(parts.io,
               parts.options,
               parts.inbox,
               parts.status,
               parts.metrics,
               client_tls(parts.options, tls_.get())),
      admission_(parts.io, parts.options, parts.board, parts.metrics, tls_, peers_) {
    if (parts.options.listen_metrics) {
        metrics_server_.emplace(parts.io, *parts.options.listen_metrics, parts.metrics_text);
    }
}

void SocketNetwork::start() {
    peers_.set_disk(disk_);
    log_raw(
        fmt::format("listening peer={} client={}{}\n",
                    to_string(peers_.address()),
                    to_string(clients_.address()),
                    metrics_server_ ? " metrics=" + to_string(metrics_server_->address()) : ""));
    if (client_admin_ && (peers_.beyond_loopback() || clients_.beyond_loopback())) {
        log_event(id_,
                  "warning: listening beyond loopback without TLS: any program that reaches this "
                  "node can "
                  "remove members and change settings; use --tls-ca, --tls-cert and --tls-key, or "
                  "--no-client-admin and a firewall for the peer port");
    }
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
        peers_.own_disks(followed_->disks);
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
