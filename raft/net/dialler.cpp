#include "raft/net/dialler.hpp"

#include <algorithm>
#include <utility>

#include <boost/asio/post.hpp>

#include "raft/limits.hpp"

namespace squall::raft::net {

using boost::system::error_code;

template <typename Handler>
auto Dialler::in_this_step(Handler handler) {
    return [this, step = step_, handler](const auto&... arguments) {
        if (step == step_) {
            handler(arguments...);
        }
    };
}

Dialler::Dialler(boost::asio::io_context& io, Config config, Traffic& traffic)
    : io_(io), config_(std::move(config)), traffic_(traffic), socket_(io), timer_(io) {}

void Dialler::dial(const Address& address, Done done) {
    cancel();
    done_ = std::move(done);
    port_ = address.port;
    error_code is_name;
    const auto ip = boost::asio::ip::make_address(address.host, is_name);
    if (!is_name) {
        resolved({{ip}});
        return;
    }
    const auto next = in_this_step([this](const Resolved& result) { resolved(result); });
    lookup_ = config_.resolver->resolve(address.host, [&io = io_, next](const Resolved& result) {
        boost::asio::post(io, [next, result] { next(result); });
    });
}

bool Dialler::cancel() {
    ++step_;
    lookup_ = nullptr;
    timer_.cancel();
    error_code ignored;
    socket_.close(ignored);
    if (const auto connection = std::exchange(shaking_hands_, nullptr)) {
        connection->close();
    }
    return std::exchange(done_, nullptr) != nullptr;
}

void Dialler::resolved(const Resolved& result) {
    if (result.addresses.empty()) {
        finish({nullptr, Step::resolve, result.problem});
        return;
    }
    addresses_ = result.addresses;
    next_ = 0;
    connect_next("");
}

/// `problem`: why the previous address failed.
void Dialler::connect_next(const std::string& problem) {
    if (next_ == addresses_.size()) {
        finish({nullptr, Step::connect, problem});
        return;
    }
    ++step_;
    error_code ignored;
    socket_.close(ignored);
    socket_.async_connect({addresses_[next_++], port_},
                          in_this_step([this](const error_code& error) {
                              if (error) {
                                  connect_next(error.message());
                              } else {
                                  connected();
                              }
                          }));
    timer_.expires_after(
        std::max(connect_timeout, config_.timeout / static_cast<int>(addresses_.size())));
    timer_.async_wait(
        in_this_step([this](const error_code&) { connect_next("Connection timed out"); }));
}

void Dialler::connected() {
    ++step_;
    const auto connection = std::make_shared<Connection>(
        std::move(socket_),
        limits::peer_frame_bytes,
        traffic_,
        config_.tls ? config_.tls->open(TlsContext::Side::dialling) : nullptr);
    connection->start();
    if (!config_.tls) {
        finish({connection});
        return;
    }
    shaking_hands_ = connection;
    connection->on_secured(
        in_this_step([this] { finish({std::exchange(shaking_hands_, nullptr)}); }));
    connection->on_close(in_this_step([this] {
        const std::string& problem = shaking_hands_->problem();
        finish({nullptr,
                Step::handshake,
                problem.empty() ? "closed during the TLS handshake; check that this port uses TLS"
                                : problem});
    }));
    timer_.expires_after(handshake_timeout);
    timer_.async_wait(in_this_step([this](const error_code&) {
        finish({nullptr, Step::handshake, "the TLS handshake timed out"});
    }));
}

void Dialler::finish(const Result& result) {
    const Done done = std::exchange(done_, nullptr);
    cancel();
    done(result);
}

}  // namespace squall::raft::net
