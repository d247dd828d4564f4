#include "raft/api/tcp_transport.hpp"

#include <atomic>
#include <condition_variable>
#include <mutex>
#include <stdexcept>
#include <thread>
#include <utility>
#include <vector>

#include <boost/asio/executor_work_guard.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/post.hpp>
#include <fmt/format.h>
#include <pthread.h>

#include "raft/net/peer_network.hpp"

namespace squall::raft::api {

namespace {

/// For a frame that was begun, and for a hello.
constexpr auto stall_timeout = std::chrono::seconds(10);

[[nodiscard]] net::PeerNetwork::Config config_of(NodeId id,
                                                 const std::string& listen,
                                                 const std::map<NodeId, std::string>& peers,
                                                 std::uint64_t cluster,
                                                 const TcpOptions& options) {
    if (id == no_node) {
        throw std::invalid_argument("TcpTransport: the node id is 0; use ids from 1");
    }
    net::PeerNetwork::Config config{{net::given_address(listen, false),
                                     "port for members",
                                     net::DiallerRole::peer,
                                     true,
                                     cluster,
                                     id,
                                     limits::peer_connections,
                                     limits::peer_frame_bytes,
                                     stall_timeout,
                                     net::load_tls(options.tls),
                                     options.logger},
                                    {}};
    for (const auto& [peer, address] : peers) {
        config.peers[peer] = net::given_address(address, true);
    }
    return config;
}

}  // namespace

class TcpTransport::Impl : public std::enable_shared_from_this<Impl> {
  public:
    Impl(net::PeerNetwork::Config config, const TcpOptions& options);

    [[nodiscard]] const std::string& address() const { return address_; }

    [[nodiscard]] std::string listening_address() const { return to_string(listening_); }

    [[nodiscard]] std::set<NodeId> reachable() const {
        const std::scoped_lock lock(mutex_);
        return reachable_;
    }

    void answer_questions(OnQuestion answer) {
        auto handler = answer ? std::make_shared<const OnQuestion>(std::move(answer)) : nullptr;
        const std::scoped_lock lock(mutex_);
        answer_.swap(handler);
    }

    void start(Receive receive);
    void send(const Envelope& message);
    void know(const Membership& members);
    void know_disks(const std::vector<DiskId>& disks);
    void stop();

    /// Stops, and disposes of the thread. For the destructor.
    void retire();

  private:
    struct Outgoing {
        NodeId to = no_node;
        std::string bytes;
    };

    [[nodiscard]] net::PeerNetwork::Callbacks callbacks();
    void answer(std::string question, Reply reply);
    void carry();
    void run();
    void close();

    Logger logger_;
    net::Traffic traffic_;
    // Until `close`.
    std::unique_ptr<boost::asio::io_context> io_ = std::make_unique<boost::asio::io_context>(1);
    std::unique_ptr<net::PeerNetwork> network_;
    net::Address listening_;
    std::string address_;
    Receive receive_;  ///< Constant once the thread runs.

    mutable std::mutex mutex_;
    std::shared_ptr<const OnQuestion> answer_;
    std::vector<Outgoing> outgoing_;  ///< Somebody has posted `carry` while there is something.
    std::size_t outgoing_bytes_ = 0;
    std::set<NodeId> reachable_;
    std::atomic<bool> stopped_ = false;  ///< Written under the mutex. Nothing is posted afterwards.
    bool closed_ = false;
    std::condition_variable on_closed_;
    std::thread thread_;
};

TcpTransport::Impl::Impl(net::PeerNetwork::Config config, const TcpOptions& options)
    : logger_(options.logger),
      network_(std::make_unique<net::PeerNetwork>(*io_, std::move(config), callbacks(), traffic_)),
      listening_(network_->address()),
      address_(to_string(
          options.advertise.empty()
              ? listening_
              : net::effective_address(net::advertised_address(options.advertise), listening_))) {
    if (network_->beyond_loopback() && !options.tls) {
        const Logger to_stderr = [](LogLevel, std::string_view line) {
            fmt::print(stderr, "warning: {}\n", line);
        };
        report(logger_ ? logger_ : to_stderr,
               LogLevel::warning,
               fmt::format("listening on {} without TLS: any program that reaches this port can "
                           "change the cluster and its data; configure TLS or restrict access",
                           to_string(listening_)));
    }
}

void TcpTransport::Impl::start(Receive receive) {
    if (!receive) {
        throw std::invalid_argument("TcpTransport::start: `receive` is empty; pass a function");
    }
    const std::scoped_lock lock(mutex_);
    if (stopped_ || thread_.joinable()) {
        throw std::logic_error(
            "this TcpTransport was already started or stopped; create a new one for each node");
    }
    receive_ = std::move(receive);
    thread_ = std::thread([self = shared_from_this()] { self->run(); });
}

void TcpTransport::Impl::run() {
    ::pthread_setname_np(::pthread_self(), "raft-tcp");
    try {
        network_->start();
        const auto work = boost::asio::make_work_guard(*io_);
        io_->run();
    } catch (const std::exception& error) {
        report(logger_, LogLevel::error, fmt::format("the transport stopped: {}", error.what()));
    } catch (...) {
        report(logger_, LogLevel::error, "the transport stopped: unknown exception");
    }
    {
        const std::scoped_lock lock(mutex_);
        stopped_ = true;
        reachable_.clear();
    }
    close();
}

net::PeerNetwork::Callbacks TcpTransport::Impl::callbacks() {
    return {[this](Envelope envelope, std::size_t) {
                if (!stopped_) {
                    receive_(std::move(envelope));
                }
                return true;
            },
            [this](NodeId node, bool connected) {
                const std::scoped_lock lock(mutex_);
                if (connected && !stopped_) {
                    reachable_.insert(node);
                } else {
                    reachable_.erase(node);
                }
            },
            [this](std::string question, Reply reply) {
                if (!stopped_) {
                    answer(std::move(question), std::move(reply));
                }
            }};
}

void TcpTransport::Impl::answer(std::string question, Reply reply) {
    // The response may come when the sockets, or the whole transport, are gone.
    const Reply guarded = [weak = weak_from_this(),
                           reply = std::move(reply)](std::string response) {
        if (const auto self = weak.lock()) {
            const std::scoped_lock lock(self->mutex_);
            if (!self->stopped_) {
                reply(std::move(response));
            }
        }
    };
    std::unique_lock lock(mutex_);
    const auto handler = answer_;
    lock.unlock();
    if (!handler) {
        guarded("");
        return;
    }
    try {
        (*handler)(std::move(question), guarded);
    } catch (...) {
        guarded("");
    }
}

void TcpTransport::Impl::send(const Envelope& message) {
    std::string bytes = encode(message);
    const std::scoped_lock lock(mutex_);
    if (stopped_ || outgoing_bytes_ + bytes.size() > limits::outbox_bytes) {
        return;
    }
    outgoing_bytes_ += bytes.size();
    outgoing_.push_back({message.to, std::move(bytes)});
    if (outgoing_.size() == 1) {
        boost::asio::post(*io_, [this] { carry(); });
    }
}

void TcpTransport::Impl::carry() {
    std::vector<Outgoing> outgoing;
    {
        const std::scoped_lock lock(mutex_);
        outgoing.swap(outgoing_);
        outgoing_bytes_ = 0;
    }
    for (const Outgoing& message : outgoing) {
        network_->send(message.to, message.bytes);
    }
    network_->flush();
}

void TcpTransport::Impl::know(const Membership& members) {
    const std::scoped_lock lock(mutex_);
    if (!stopped_) {
        boost::asio::post(*io_, [this, members] { network_->follow(members); });
    }
}

void TcpTransport::Impl::know_disks(const std::vector<DiskId>& disks) {
    const std::scoped_lock lock(mutex_);
    if (!stopped_ && !disks.empty()) {
        boost::asio::post(*io_, [this, disks] {
            network_->set_disk(disks.back());
            network_->own_disks(disks);
        });
    }
}

void TcpTransport::Impl::stop() {
    std::unique_lock lock(mutex_);
    if (!stopped_.exchange(true)) {
        reachable_.clear();
        io_->stop();
        if (!thread_.joinable()) {
            lock.unlock();
            close();
            return;
        }
    }
    if (thread_.get_id() != std::this_thread::get_id()) {
        on_closed_.wait(lock, [this] { return closed_; });
    }
}

/// Runs once: on the thread if there is one, or else in the first `stop`.
void TcpTransport::Impl::close() {
    // With the io_context all its sockets go, so that others notice and the port is free.
    network_ = nullptr;
    io_ = nullptr;
    const std::scoped_lock lock(mutex_);
    closed_ = true;
    on_closed_.notify_all();
}

void TcpTransport::Impl::retire() {
    stop();
    if (thread_.get_id() == std::this_thread::get_id()) {
        thread_.detach();
    } else if (thread_.joinable()) {
        thread_.join();
    }
}

TcpTransport::TcpTransport(NodeId id,
                           const std::string& listen,
                           const std::map<NodeId, std::string>& peers,
                           std::uint64_t cluster,
                           const TcpOptions& options)
    : impl_(std::make_shared<Impl>(config_of(id, listen, peers, cluster, options), options)) {}

TcpTransport::~TcpTransport() {
    impl_->retire();
}

std::string TcpTransport::listening_address() const {
    return impl_->listening_address();
}

std::string TcpTransport::address() const {
    return impl_->address();
}

std::set<NodeId> TcpTransport::reachable() const {
    return impl_->reachable();
}

void TcpTransport::answer_questions(OnQuestion answer) {
    impl_->answer_questions(std::move(answer));
}

void TcpTransport::start(Receive receive) {
    impl_->start(std::move(receive));
}

void TcpTransport::know_disk(DiskId disk) {
    impl_->know_disks({disk});
}

bool TcpTransport::know_disks(const std::vector<DiskId>& disks) {
    impl_->know_disks(disks);
    return true;
}

void TcpTransport::send(const Envelope& message) {
    impl_->send(message);
}

void TcpTransport::stop() {
    impl_->stop();
}

void TcpTransport::know(const Membership& members) {
    impl_->know(members);
}

}  // namespace squall::raft::api
