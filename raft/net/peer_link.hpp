// The connection on which this node sends to one peer: dialled again whenever it breaks, after a
// short pause. Responses arrive on the connection that the peer dialled, or here if it cannot dial.
//
// Invariant: what was queued for a connection never travels on a later one.
#pragma once

#include <chrono>
#include <cstddef>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include <boost/asio/io_context.hpp>
#include <boost/asio/steady_timer.hpp>

#include "raft/net/address.hpp"
#include "raft/net/connection.hpp"
#include "raft/net/dialler.hpp"
#include "raft/net/traffic.hpp"

namespace squall::raft::net {

class PeerLink {
  public:
    /// Pause before dialling again: doubles from the one to the other while connections do not
    /// last. Short, since a healed cut is noticed no sooner.
    static constexpr auto min_pause = std::chrono::milliseconds(20);
    static constexpr auto max_pause = std::chrono::milliseconds(200);
    /// A connection whose data is not acknowledged for so long is closed, for the same reason as in
    /// Dialler::connect_timeout.
    static constexpr auto unacknowledged_timeout = std::chrono::milliseconds(1500);

    struct Callbacks {
        std::function<void(bool connected)> on_change;
        Connection::OnFrame on_frame;
        /// Asked before each dial. An open connection stays, for the last messages may be on it.
        std::function<bool()> wanted;
        /// A name did not resolve, or TLS failed. A peer that is merely down is not reported.
        std::function<void(const Address&, const std::string& problem)> on_problem;
    };

    /// `hello` goes first on every connection.
    PeerLink(boost::asio::io_context& io,
             std::vector<Address> routes,
             std::string hello,
             Dialler::Config dialling,
             Callbacks callbacks,
             Traffic& traffic);

    void start();

    /// The peer listens somewhere else now. `routes` is not empty.
    void move_to(std::vector<Address> routes);

    [[nodiscard]] bool open() const { return connection_ != nullptr; }

    [[nodiscard]] bool on_first_route() const { return route_ % routes_.size() == 0; }

    /// Drops the message when there is no connection or too much waits for it.
    void queue(std::string_view message);
    void flush();

    [[nodiscard]] std::size_t unsent_bytes() const;

  private:
    void dial();
    void pause();
    void connected(std::shared_ptr<Connection> connection, const Address& peer);

    std::vector<Address> routes_;  ///< Tried in turn while connections do not last.
    std::size_t route_ = 0;
    std::string hello_;
    Callbacks callbacks_;
    Traffic& traffic_;
    Dialler dialler_;
    boost::asio::steady_timer timer_;
    std::shared_ptr<Connection> connection_;  ///< Null: not connected.
    std::chrono::steady_clock::time_point connected_at_;
    std::chrono::milliseconds pause_ = min_pause;
};

/// Applies PeerLink::unacknowledged_timeout. Where the kernel lacks it, only recovery after a cut
/// of packets is slower.
void limit_unacknowledged_time(Connection& connection);

/// Queues a message for a peer, or drops it when `connection` is null, closed or too far behind.
void queue_for_peer(Connection* connection, std::string_view message, Traffic& traffic);

}  // namespace squall::raft::net
