#include "raft/net/listener.hpp"

#include <map>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "raft/net/bind.hpp"

namespace squall::raft::net {

using boost::asio::ip::tcp;
using boost::system::error_code;

namespace {

/// Pause after a failed accept, such as for want of file descriptors.
constexpr auto accept_retry = std::chrono::milliseconds(50);

}  // namespace

struct Listener::Guests {
    struct Guest {
        std::weak_ptr<Connection> connection;
        bool greeted = false;
        std::string host{};
    };

    explicit Guests(std::size_t places) : list(places) {}

    void leave(GuestId guest) {
        list.leave(guest);
        connections.erase(guest);
    }

    GuestList list;
    std::map<GuestId, Guest> connections;
};

Listener::Listener(boost::asio::io_context& io, Config config, Traffic& traffic)
    : config_(std::move(config)),
      traffic_(traffic),
      acceptor_(io),
      retry_(io),
      watch_timer_(io),
      bound_(listen_on(acceptor_, config_.address, config_.name)),
      beyond_loopback_(!acceptor_.local_endpoint().address().is_loopback()),
      log_(config_.logger),
      guests_(std::make_shared<Guests>(config_.max_connections)) {}

void Listener::start(OnGreeted on_greeted) {
    on_greeted_ = std::move(on_greeted);
    error_code error;
    const auto endpoint = acceptor_.local_endpoint(error);
    if (!error) {
        report_resolution(config_.logger, bound_, endpoint.address(), config_.name);
    }
    accept();
    watch_later();
}

void Listener::stop() {
    error_code ignored;
    acceptor_.close(ignored);
    retry_.cancel();
}

void Listener::set_idle(GuestId guest) {
    guests_->list.set_idle(guest);
}

void Listener::set_busy(GuestId guest) {
    guests_->list.set_busy(guest);
}

void Listener::accept() {
    acceptor_.async_accept([this](const error_code& error, tcp::socket socket) {
        if (!acceptor_.is_open()) {
            return;
        }
        if (error) {
            accept_later();
            return;
        }
        greet(std::move(socket));
        accept();
    });
}

void Listener::accept_later() {
    retry_.expires_after(accept_retry);
    retry_.async_wait([this](const error_code& cancelled) {
        if (!cancelled) {
            accept();
        }
    });
}

void Listener::greet(tcp::socket socket) {
    if (!make_room()) {
        traffic_.connections_refused.add();
        return;
    }
    traffic_.connections.add();
    error_code ignored;
    const std::string host =
        config_.tls ? socket.remote_endpoint(ignored).address().to_string() : "";
    auto connection = std::make_shared<Connection>(
        std::move(socket),
        limits::hello_frame_bytes,
        traffic_,
        config_.tls ? config_.tls->open(TlsContext::Side::accepting) : nullptr);
    const GuestId guest = guests_->list.enter();
    guests_->connections[guest] = {connection, false, host};
    connection->on_close([this, host, raw = connection.get()] {
        if (raw->in_handshake() && !raw->problem().empty()) {
            refused(host, raw->problem());
        }
    });
    connection->hold(std::shared_ptr<const void>(
        nullptr, [guests = guests_, guest](const void*) { guests->leave(guest); }));
    connection->on_frame([this, guest, raw = connection.get()](std::string_view payload) {
        return welcome(*raw, guest, payload);
    });
    connection->start();
}

bool Listener::make_room() {
    if (!guests_->list.full()) {
        return true;
    }
    const std::optional<GuestId> guest = guests_->list.longest_idle();
    if (!guest) {
        return false;
    }
    const auto connection = guests_->connections.at(*guest).connection.lock();
    guests_->leave(*guest);
    if (connection) {
        traffic_.connections_evicted.add();
        connection->close();
    }
    return true;
}

bool Listener::welcome(Connection& connection, GuestId guest, std::string_view payload) {
    const auto hello = decode_hello(payload);
    const auto fits_as = [&](DiallerRole role) {
        return fits(*hello, role, config_.cluster, config_.self);
    };
    const bool fit =
        hello && (fits_as(config_.role) || (config_.takes_clients && fits_as(DiallerRole::client)));
    // Whoever greets may set a lower one.
    connection.limit_frames(config_.max_frame_bytes);
    const bool welcome = fit && on_greeted_(connection.shared_from_this(), *hello, guest);
    if (!welcome) {
        traffic_.hellos_refused.add();
        return false;
    }
    const auto found = guests_->connections.find(guest);
    if (found != guests_->connections.end()) {
        found->second.greeted = true;
    }
    return true;
}

void Listener::refused(const std::string& host, const std::string& problem) {
    traffic_.handshakes_failed.add();
    log_.warn(fmt::format("refused a connection from {} ({}): {}", host, config_.name, problem));
}

void Listener::watch_later() {
    watch_timer_.expires_after(config_.stall_timeout / StallWatch::rounds);
    watch_timer_.async_wait([this](const error_code& cancelled) {
        if (!cancelled) {
            watch();
            watch_later();
        }
    });
}

void Listener::watch() {
    std::vector<std::shared_ptr<Connection>> stalled;
    for (const auto& [id, guest] : guests_->connections) {
        const auto connection = guest.connection.lock();
        if (!connection || connection->closed()) {
            continue;
        }
        switch (connection->watch(!guest.greeted)) {
            case StallWatch::Verdict::fine:
                continue;
            case StallWatch::Verdict::slow_sender:
                traffic_.stalled_senders.add();
                break;
            case StallWatch::Verdict::slow_reader:
                traffic_.stalled_readers.add();
                break;
        }
        if (connection->in_handshake()) {
            refused(guest.host, "the TLS handshake timed out");
        }
        stalled.push_back(connection);
    }
    for (const auto& connection : stalled) {
        connection->close();
    }
}

}  // namespace squall::raft::net
