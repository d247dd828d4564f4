#include "raft/net/peer_link.hpp"

#include <algorithm>
#include <netinet/tcp.h>
#include <sys/socket.h>
#include <utility>

#include "raft/limits.hpp"

namespace squall::raft::net {

using boost::system::error_code;

PeerLink::PeerLink(boost::asio::io_context& io,
                   std::vector<Address> routes,
                   std::string hello,
                   Dialler::Config dialling,
                   Callbacks callbacks,
                   Traffic& traffic)
    : routes_(std::move(routes)),
      hello_(std::move(hello)),
      callbacks_(std::move(callbacks)),
      traffic_(traffic),
      dialler_(io, std::move(dialling), traffic),
      timer_(io) {}

void PeerLink::start() {
    dial();
}

void PeerLink::move_to(std::vector<Address> routes) {
    const bool same_first = to_string(routes.front()) == to_string(routes_.front());
    route_ %= routes_.size();
    routes_ = std::move(routes);
    if (same_first && route_ < routes_.size()) {
        return;
    }
    route_ = 0;
    connected_at_ = {};  // Closing the connection is no failure of the new route.
    if (dialler_.cancel()) {
        pause();
    }
    if (connection_ != nullptr) {
        connection_->close();
    }
}

void PeerLink::dial() {
    if (!callbacks_.wanted()) {
        pause();
        return;
    }
    const Address& peer = routes_[route_ % routes_.size()];
    dialler_.dial(peer, [this, peer](const Dialler::Result& dialled) {
        if (dialled.connection) {
            connected(dialled.connection, peer);
            return;
        }
        if (dialled.failed != Dialler::Step::connect) {
            callbacks_.on_problem(peer, dialled.problem);
        }
        ++route_;
        pause();
    });
}

void PeerLink::pause() {
    timer_.expires_after(pause_);
    pause_ = std::min<std::chrono::milliseconds>(2 * pause_, max_pause);
    timer_.async_wait([this](const error_code& cancelled) {
        if (!cancelled) {
            dial();
        }
    });
}

void PeerLink::connected(std::shared_ptr<Connection> connection, const Address& peer) {
    traffic_.dials.add();
    connected_at_ = std::chrono::steady_clock::now();
    limit_unacknowledged_time(*connection);
    connection_ = std::move(connection);
    connection_->on_frame(callbacks_.on_frame);
    connection_->on_close([this, peer] {
        if (!connection_->problem().empty()) {
            callbacks_.on_problem(peer, connection_->problem());
        }
        connection_ = nullptr;
        callbacks_.on_change(false);
        // What lets a connection come about only to cut it must not be dialled without pause.
        if (std::chrono::steady_clock::now() - connected_at_ > max_pause) {
            pause_ = min_pause;
        } else {
            ++route_;
        }
        pause();
    });
    connection_->queue(hello_);
    connection_->flush();
    callbacks_.on_change(true);
}

void limit_unacknowledged_time(Connection& connection) {
    const int timeout_ms = static_cast<int>(PeerLink::unacknowledged_timeout.count());
    ::setsockopt(
        connection.descriptor(), IPPROTO_TCP, TCP_USER_TIMEOUT, &timeout_ms, sizeof(timeout_ms));
}

void queue_for_peer(Connection* connection, std::string_view message, Traffic& traffic) {
    if (connection == nullptr || connection->closed() ||
        connection->unsent_bytes() + message.size() > limits::peer_unsent_bytes) {
        traffic.messages_dropped.add();
        return;
    }
    traffic.messages_sent.add();
    connection->queue(message);
}

void PeerLink::queue(std::string_view message) {
    queue_for_peer(connection_.get(), message, traffic_);
}

void PeerLink::flush() {
    if (connection_ != nullptr) {
        connection_->flush();
    }
}

std::size_t PeerLink::unsent_bytes() const {
    return connection_ == nullptr ? 0 : connection_->unsent_bytes();
}

}  // namespace squall::raft::net
