#include "raft/api/tcp_transport.hpp"

#include <mutex>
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
                                                 std::uint64_t cluster) {
    net::PeerNetwork::Config config{{net::given_address(listen, false),
                                     "port for members",
                                     net::DiallerRole::peer,
                                     true,
                                     cluster,
                                     id,
                                     limits::peer_connections,
                                     limits::peer_frame_bytes,
                                     stall_timeout},
                                    {}};
    for (const auto& [peer, address] : peers) {
        config.peers[peer] = net::given_address(address, true);
    }
    return config;
}

}  // namespace

class TcpTransport::Impl {
  public:
    explicit Impl(net::PeerNetwork::Config config)
        : network_(
              std::make_unique<net::PeerNetwork>(*io_, std::move(config), callbacks(), traffic_)),
          address_(to_string(network_->address())) {}

    ~Impl() { stop(); }

    Impl(const Impl&) = delete;
    Impl& operator=(const Impl&) = delete;

    [[nodiscard]] const std::string& address() const { return address_; }

    [[nodiscard]] std::set<NodeId> reachable() const {
        const std::scoped_lock lock(mutex_);
        return reachable_;
    }

    void answer_questions(OnQuestion answer) { answer_ = std::move(answer); }

    void start(Receive receive) {
        receive_ = std::move(receive);
        network_->start();
        thread_ = std::thread([this] {
            ::pthread_setname_np(::pthread_self(), "raft-tcp");
            const auto work = boost::asio::make_work_guard(*io_);
            io_->run();
        });
    }

    void send(const Envelope& message);
    void know(const Membership& members);
    void stop();

  private:
    struct Outgoing {
        NodeId to = no_node;
        std::string bytes;
    };

    [[nodiscard]] net::PeerNetwork::Callbacks callbacks();
    void carry();

    net::Traffic traffic_;
    // Until `stop`.
    std::unique_ptr<boost::asio::io_context> io_ = std::make_unique<boost::asio::io_context>(1);
    std::unique_ptr<net::PeerNetwork> network_;
    std::string address_;
    // On the transport's thread, once that runs.
    Receive receive_;
    OnQuestion answer_ = [](const std::string&, const Reply& reply) { reply(""); };

    mutable std::mutex mutex_;
    std::vector<Outgoing> outgoing_;  ///< Somebody has posted `carry` while there is something.
    std::size_t outgoing_bytes_ = 0;
    std::set<NodeId> reachable_;
    bool stopped_ = false;
    std::thread thread_;
};

net::PeerNetwork::Callbacks TcpTransport::Impl::callbacks() {
    return {[this](Envelope envelope, std::size_t) {
                receive_(std::move(envelope));
                return true;
            },
            [this](NodeId node, bool connected) {
                const std::scoped_lock lock(mutex_);
                if (connected) {
                    reachable_.insert(node);
                } else {
                    reachable_.erase(node);
                }
            },
            [this](std::string question, Reply reply) {
                // The answer may come when this has stopped, and its sockets are gone.
                answer_(std::move(question), [this, reply = std::move(reply)](std::string answer) {
                    const std::scoped_lock lock(mutex_);
                    if (!stopped_) {
                        reply(std::move(answer));
                    }
                });
            }};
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

void TcpTransport::Impl::stop() {
    {
        const std::scoped_lock lock(mutex_);
        if (std::exchange(stopped_, true)) {
            return;
        }
    }
    io_->stop();
    if (thread_.joinable()) {
        thread_.join();
    }
    // With the io_context all its sockets go, so that others notice and the port is free.
    network_ = nullptr;
    io_ = nullptr;
    const std::scoped_lock lock(mutex_);
    reachable_.clear();
}

TcpTransport::TcpTransport(NodeId id,
                           const std::string& listen,
                           const std::map<NodeId, std::string>& peers,
                           std::uint64_t cluster)
    : impl_(std::make_unique<Impl>(config_of(id, listen, peers, cluster))) {}

TcpTransport::~TcpTransport() = default;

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
