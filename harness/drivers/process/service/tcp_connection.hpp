// What HTTP and RESP connections share: the socket, which connects at the first request, and the
// callback of the one request that is open.
#pragma once

#include <utility>

#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>

#include "harness/drivers/process/service/http_connection.hpp"

namespace squall::harness::process {

class TcpConnection : public HttpConnection {
  public:
    [[nodiscard]] bool idle() const override { return !done_ && !closed_; }

    void close() override {
        closed_ = true;
        done_ = nullptr;
        boost::system::error_code ignored;
        socket_.close(ignored);
    }

  protected:
    TcpConnection(boost::asio::io_context& io, int socket, const Endpoint& endpoint)
        : socket_(io, boost::asio::ip::tcp::v4(), socket),
          node_(boost::asio::ip::make_address(endpoint.host), endpoint.port) {}

    /// Calls `then`, or ends the request as refused. `then` must keep the connection alive.
    void connect(std::function<void()> then) {
        socket_.async_connect(
            node_, [this, next = std::move(then)](const boost::system::error_code& error) {
                if (error) {
                    end(Refused{error.message()});
                    return;
                }
                connected_ = true;
                boost::system::error_code ignored;
                socket_.set_option(boost::asio::ip::tcp::no_delay(true), ignored);
                next();
            });
    }

    /// Completes the request. The connection is of use afterwards only if it is kept.
    void end(const Outcome& outcome, bool kept = false) {
        const auto done = std::exchange(done_, nullptr);
        if (!kept) {
            close();
        }
        if (done) {
            done(outcome);
        }
    }

    boost::asio::ip::tcp::socket socket_;
    boost::asio::ip::tcp::endpoint node_;
    bool connected_ = false;
    bool closed_ = false;
    std::function<void(const Outcome&)> done_;  ///< Set while somebody waits.
};

}  // namespace squall::harness::process
