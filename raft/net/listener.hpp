// Accepts connections on one port and hands out those whose hello fits. Others are closed: whoever
// says no hello in time or one that is not meant for this node, whoever keeps a frame incomplete or
// does not read, and, when all places are taken, who has been idle longest.
// A TLS handshake counts as part of the hello: it takes a place and has the same timeout.
#pragma once

#include <chrono>
#include <cstddef>
#include <functional>
#include <memory>
#include <string>

#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/steady_timer.hpp>

#include "raft/net/address.hpp"
#include "raft/net/connection.hpp"
#include "raft/net/guest_list.hpp"
#include "raft/net/hello.hpp"
#include "raft/net/throttled_log.hpp"
#include "raft/net/tls.hpp"
#include "raft/net/traffic.hpp"

namespace squall::raft::net {

class Listener {
  public:
    struct Config {
        Address address;
        std::string name;  ///< Of the port, for the user: a flag.
        DiallerRole role = DiallerRole::peer;
        bool takes_clients = false;  ///< Besides peers.
        std::uint64_t cluster = 0;
        NodeId self = no_node;
        std::size_t max_connections = 0;
        std::size_t max_frame_bytes = 0;  ///< After the hello.
        std::chrono::milliseconds stall_timeout{0};
        std::shared_ptr<const TlsContext> tls{};  ///< Null: plain TCP.
        Logger logger{};
    };

    /// Sets the connection's callbacks; called from inside the first frame's on_frame. False: this
    /// node does not talk to who that is. The guest counts as idle until `set_busy`.
    using OnGreeted = std::function<bool(std::shared_ptr<Connection>, const Hello&, GuestId)>;

    /// Binds at once; throws std::runtime_error, in words. Accepts once `start` was called.
    Listener(boost::asio::io_context& io, Config config, Traffic& traffic);

    void start(OnGreeted on_greeted);

    /// No new connections; those that there are stay.
    void stop();

    /// Idle guests may be sent away for others.
    void set_idle(GuestId guest);
    void set_busy(GuestId guest);

    /// Where it listens, with the port that the system chose.
    [[nodiscard]] Address address() const { return bound_; }

    /// Returns whether other machines may reach the port.
    [[nodiscard]] bool beyond_loopback() const { return beyond_loopback_; }

  private:
    struct Guests;

    void accept();
    void accept_later();
    void greet(boost::asio::ip::tcp::socket socket);
    [[nodiscard]] bool make_room();
    [[nodiscard]] bool welcome(Connection& connection, GuestId guest, std::string_view payload);
    void refused(const std::string& host, const std::string& problem);
    void watch_later();
    void watch();

    Config config_;
    Traffic& traffic_;
    boost::asio::ip::tcp::acceptor acceptor_;
    boost::asio::steady_timer retry_;
    boost::asio::steady_timer watch_timer_;
    Address bound_;
    bool beyond_loopback_;
    ThrottledLog log_;
    OnGreeted on_greeted_;
    /// Shared with every connection, which leaves it when it is destroyed.
    std::shared_ptr<Guests> guests_;
};

}  // namespace squall::raft::net
