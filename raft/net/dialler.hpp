// Opens an outgoing connection, on the network thread: resolves the host, tries its addresses in
// turn, and completes the TLS handshake if there is one. It neither retries nor sends a hello.
//
// It must be destroyed before the io_context, and only when that no longer runs.
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/steady_timer.hpp>

#include "raft/net/address.hpp"
#include "raft/net/connection.hpp"
#include "raft/net/resolver.hpp"
#include "raft/net/tls.hpp"
#include "raft/net/traffic.hpp"

namespace squall::raft::net {

class Dialler {
  public:
    /// The least time for one address to accept. The kernel's own retries back off to minutes,
    /// during which a healed network would look dead.
    static constexpr auto connect_timeout = std::chrono::milliseconds(500);
    static constexpr auto handshake_timeout = std::chrono::seconds(3);

    struct Config {
        std::shared_ptr<const TlsContext> tls{};  ///< Null: plain TCP.
        std::shared_ptr<Resolver> resolver = Resolver::system();
        /// The time to connect, which the addresses of a name share.
        std::chrono::milliseconds timeout = connect_timeout;
    };

    enum class Step : std::uint8_t { resolve, connect, handshake };

    struct Result {
        /// Null on failure. It is started; the receiver sets `on_frame` and `on_close` at once.
        std::shared_ptr<Connection> connection;
        Step failed = Step::connect;
        std::string problem{};
    };

    using Done = std::function<void(const Result&)>;

    Dialler(boost::asio::io_context& io, Config config, Traffic& traffic);

    /// Cancels an earlier dial. Calls `done` once, never from within this call.
    void dial(const Address& address, Done done);

    /// Abandons the dial without calling `done`. Returns whether one was in flight.
    bool cancel();

  private:
    void resolved(const Resolved& result);
    void connect_next(const std::string& problem);
    void connected();
    void finish(const Result& result);

    /// Wraps a handler so that it does nothing once its step is over.
    template <typename Handler>
    [[nodiscard]] auto in_this_step(Handler handler);

    boost::asio::io_context& io_;
    Config config_;
    Traffic& traffic_;
    boost::asio::ip::tcp::socket socket_;
    boost::asio::steady_timer timer_;
    std::shared_ptr<const void> lookup_;
    std::shared_ptr<Connection> shaking_hands_;
    std::vector<boost::asio::ip::address> addresses_;
    std::size_t next_ = 0;  ///< Of addresses_.
    std::uint16_t port_ = 0;
    std::uint64_t step_ = 0;
    Done done_;
};

}  // namespace squall::raft::net
