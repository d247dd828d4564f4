#include "harness/drivers/process/socket/link_proxy.hpp"

#include <algorithm>
#include <chrono>
#include <cstring>
#include <poll.h>
#include <string>
#include <string_view>
#include <utility>

#include <boost/asio/buffer.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/read.hpp>
#include <boost/asio/write.hpp>
#include <fmt/format.h>

#include "harness/drivers/process/socket/peer_frames.hpp"
#include "harness/drivers/process/socket/rule_feed.hpp"
#include "harness/run/server_ids.hpp"
#include "harness/support/failure.hpp"
#include "harness/support/os/timer.hpp"
#include "history/random.hpp"

namespace squall::harness::process {

namespace {

namespace asio = boost::asio;
using asio::ip::tcp;
using Clock = std::chrono::steady_clock;
using boost::system::error_code;

constexpr std::size_t read_bytes = std::size_t{64} << 10U;
/// A node that dials ever again without closing loses its oldest connection.
constexpr std::size_t connections_max = 16;

tcp::endpoint to_asio(const Endpoint& endpoint) {
    return {asio::ip::make_address(endpoint.host), endpoint.port};
}

struct Sockets {
    tcp::socket dialler;
    tcp::socket dialled;
    std::string hello = std::string(hello_bytes, '\0');
    RuleFeed* feed = nullptr;
    RuleFeed::Peer dialler_peer{};
    RuleFeed::Peer dialled_peer{};
};

/// A connection may wait in the backlog while its node restarts. It belongs to the latest process
/// only if it is still open after that process was looked up.
RuleFeed::Peer peer_at(tcp::socket& socket, ServerId server, RuleFeed& feed) {
    const RuleFeed::Peer latest = feed.peer(server);
    pollfd state{socket.native_handle(), POLLRDHUP, 0};
    return ::poll(&state, 1, 0) > 0 ? RuleFeed::Peer{server, 0} : latest;
}

}  // namespace

/// One directed link: its rule, counters and open connections.
class LinkProxy::Lane {
  public:
    Lane(nemesis::Link link, std::uint64_t seed)
        : state{.link = link, .stream = history::Stream(seed, "links")} {}

    void add(const std::shared_ptr<Connection>& connection);
    void stop();
    void set_rule(const nemesis::LinkRule& rule);
    void forget(const Connection* connection);

    LinkState state;

  private:
    std::vector<std::shared_ptr<Connection>> connections_;  ///< Oldest first.
};

/// One direction of a connection between two nodes. Closing it closes both sockets, which ends the
/// other direction.
class LinkProxy::Connection : public std::enable_shared_from_this<Connection> {
  public:
    Connection(std::shared_ptr<Sockets> sockets, bool from_dialler, std::shared_ptr<Lane> lane)
        : lane_(std::move(lane)),
          sockets_(std::move(sockets)),
          from_(from_dialler ? sockets_->dialler : sockets_->dialled),
          to_(from_dialler ? sockets_->dialled : sockets_->dialler),
          sender_(from_dialler ? sockets_->dialler_peer : sockets_->dialled_peer),
          receiver_(from_dialler ? sockets_->dialled_peer : sockets_->dialler_peer),
          awaits_hello_(from_dialler),
          timer_(from_.get_executor()),
          queue_(
              lane_->state,
              from_dialler ? LinkQueue::Begins::with_a_hello : LinkQueue::Begins::with_a_message),
          received_(from_dialler ? sockets_->hello : std::string()),
          received_bytes_(received_.size()) {}

    void start() {
        take_frames();
        pump();
    }

    void close() {
        if (closed_) {
            return;
        }
        closed_ = true;
        error_code ignored;
        from_.close(ignored);
        to_.close(ignored);
        timer_.cancel();
        lane_->forget(this);
    }

    void follow_rule() {
        if (lane_->state.rule.cut) {
            queue_.cut();
        }
        pump();
    }

  private:
    void read() {
        if (reading_ || closed_ || sender_closed_) {
            return;
        }
        reading_ = true;
        if (received_.size() < received_bytes_ + read_bytes) {
            received_.resize(received_bytes_ + read_bytes);
        }
        from_.async_read_some(
            asio::buffer(received_.data() + received_bytes_, read_bytes),
            [self = shared_from_this()](const error_code& error, std::size_t count) {
                self->reading_ = false;
                self->received_bytes_ += count;
                if (error) {
                    self->sender_closed_ = true;
                } else {
                    self->take_frames();
                }
                self->pump();
            });
    }

    void take_frames() {
        const Clock::time_point now = Clock::now();
        queue_.advance(now);
        std::string_view rest(received_.data(), received_bytes_);
        for (auto frame = first_frame(rest); !frame.empty(); frame = first_frame(rest)) {
            if (frame.size() > frame_bytes_max) {
                close();
                return;
            }
            const std::string_view payload = frame.substr(frame_header_bytes);
            if (std::exchange(awaits_hello_, false) || sockets_->feed == nullptr) {
                queue_.arrive(frame, now);
            } else if (const auto on_end = sockets_->feed->sent(sender_, receiver_, payload)) {
                queue_.arrive(
                    frame, now, on_end, lane_->state.needs_kinds() ? payload_kind(payload) : "");
            }
            rest.remove_prefix(frame.size());
        }
        std::memmove(received_.data(), rest.data(), rest.size());
        received_bytes_ = rest.size();
    }

    /// Moves everything on that can move. Called after every change.
    void pump() {
        if (closed_) {
            return;
        }
        queue_.advance(Clock::now());
        write();
        if (sender_closed_ && queue_.empty() && !writing_now_) {
            close();
            return;
        }
        // What is due but does not fit moves on with the write that is under way.
        if (const auto due = queue_.next_due(); due && *due > Clock::now()) {
            wake_at(*due);
        }
        if (!queue_.full()) {
            read();
        }
    }

    void wake_at(Clock::time_point due) {
        os::call_at(timer_, due, [self = shared_from_this()] { self->pump(); });
    }

    void write() {
        if (writing_now_) {
            return;
        }
        writing_ = queue_.take();
        if (writing_.empty()) {
            return;
        }
        writing_now_ = true;
        asio::async_write(to_,
                          asio::buffer(writing_),
                          [self = shared_from_this()](const error_code& error, std::size_t) {
                              self->writing_now_ = false;
                              if (error) {
                                  self->close();
                                  return;
                              }
                              self->pump();
                          });
    }

    const std::shared_ptr<Lane> lane_;
    const std::shared_ptr<Sockets> sockets_;
    tcp::socket& from_;
    tcp::socket& to_;
    const RuleFeed::Peer sender_;
    const RuleFeed::Peer receiver_;
    bool awaits_hello_;
    asio::steady_timer timer_;
    bool reading_ = false;
    bool writing_now_ = false;
    bool sender_closed_ = false;
    bool closed_ = false;
    LinkQueue queue_;
    std::string received_;            ///< Read into; keeps its size.
    std::size_t received_bytes_ = 0;  ///< Not yet a whole frame.
    std::string writing_;
};

/// The listener for one address of a node.
class LinkProxy::Entrance : public std::enable_shared_from_this<Entrance> {
  public:
    Entrance(asio::io_context& io, const Route& route, Lanes lanes, RuleFeed* feed)
        : route_(route), lanes_(std::move(lanes)), feed_(feed), acceptor_(io) {
        try {
            const tcp::endpoint endpoint = to_asio(route.listen);
            acceptor_.open(endpoint.protocol());
            acceptor_.set_option(tcp::acceptor::reuse_address(true));
            acceptor_.bind(endpoint);
            acceptor_.listen();
        } catch (const boost::system::system_error& error) {
            throw Failure(fmt::format(
                "cannot listen on {} for a link: {}", to_string(route.listen), error.what()));
        }
    }

    void accept() {
        acceptor_.async_accept(
            [self = shared_from_this()](const error_code& error, tcp::socket from) {
                if (error == asio::error::operation_aborted || !self->acceptor_.is_open()) {
                    return;
                }
                if (!error) {
                    self->connect(std::make_shared<Sockets>(
                        Sockets{std::move(from), tcp::socket(self->acceptor_.get_executor())}));
                } else if (error != asio::error::connection_aborted) {
                    throw Failure(fmt::format("link proxy cannot accept: {}", error.message()));
                }
                self->accept();
            });
    }

    void stop() {
        error_code ignored;
        acceptor_.close(ignored);
    }

  private:
    /// After an error nothing holds the sockets any more, which closes them.
    void connect(const std::shared_ptr<Sockets>& sockets) {
        const auto greeted = [self = shared_from_this(), sockets](const error_code& error,
                                                                  std::size_t) {
            if (!error && self->acceptor_.is_open()) {
                self->join(sockets);
            }
        };
        sockets->dialled.async_connect(
            to_asio(route_.target), [sockets, greeted](const error_code& error) {
                if (!error) {
                    asio::async_read(sockets->dialler, asio::buffer(sockets->hello), greeted);
                }
            });
    }

    void join(const std::shared_ptr<Sockets>& sockets) {
        const ServerId from = u32_at(sockets->hello, hello_from_offset);
        const history::NodeId dialler = node_of(from);
        if (!lanes_.contains({dialler, route_.node})) {
            return;
        }
        error_code ignored;
        sockets->dialler.set_option(tcp::no_delay(true), ignored);
        sockets->dialled.set_option(tcp::no_delay(true), ignored);
        if (feed_ != nullptr) {
            sockets->feed = feed_;
            sockets->dialler_peer = peer_at(sockets->dialler, from, *feed_);
            sockets->dialled_peer =
                peer_at(sockets->dialled, u32_at(sockets->hello, hello_to_offset), *feed_);
        }
        const auto& there = lanes_.at({dialler, route_.node});
        const auto& back = lanes_.at({route_.node, dialler});
        there->add(std::make_shared<Connection>(sockets, true, there));
        back->add(std::make_shared<Connection>(sockets, false, back));
    }

    Route route_;
    Lanes lanes_;
    RuleFeed* feed_;
    tcp::acceptor acceptor_;
};

void LinkProxy::Lane::add(const std::shared_ptr<Connection>& connection) {
    if (connections_.size() >= connections_max) {
        const std::shared_ptr<Connection> oldest = connections_.front();
        oldest->close();
    }
    connections_.push_back(connection);
    connection->start();
}

void LinkProxy::Lane::stop() {
    const auto open = connections_;  // Closing changes the list.
    for (const auto& connection : open) {
        connection->close();
    }
}

void LinkProxy::Lane::set_rule(const nemesis::LinkRule& rule) {
    state.set_rule(rule);
    const auto open = connections_;  // One that ends with its queue leaves the list.
    for (const auto& connection : open) {
        connection->follow_rule();
    }
}

void LinkProxy::Lane::forget(const Connection* connection) {
    std::erase_if(connections_, [&](const auto& open) { return open.get() == connection; });
}

LinkProxy::LinkProxy(asio::io_context& io,
                     const std::vector<Route>& routes,
                     std::uint64_t seed,
                     RuleFeed* feed,
                     history::Duration latency)
    : latency_(latency) {
    for (const Route& from : routes) {
        for (const Route& to : routes) {
            const nemesis::Link link{from.node, to.node};
            if (from.node != to.node && !lanes_.contains(link)) {
                lanes_.emplace(link, std::make_shared<Lane>(link, seed));
                states_.push_back(&lanes_.at(link)->state);
                lanes_.at(link)->set_rule({.delay = latency});
            }
        }
    }
    for (const Route& route : routes) {
        entrances_.push_back(std::make_shared<Entrance>(io, route, lanes_, feed));
        entrances_.back()->accept();
    }
}

LinkProxy::~LinkProxy() {
    for (const auto& entrance : entrances_) {
        entrance->stop();
    }
    for (const auto& [link, lane] : lanes_) {
        lane->stop();
    }
}

void LinkProxy::release() {
    for (const auto& [link, lane] : lanes_) {
        lane->set_rule(lane->state.rule);
    }
}

void LinkProxy::set_rule(nemesis::Link link, const nemesis::LinkRule& rule) {
    nemesis::LinkRule delayed = rule;
    delayed.delay += latency_;
    lanes_.at(link)->set_rule(delayed);
}

}  // namespace squall::harness::process
