#include "raft/net/peer_network.hpp"

#include <optional>
#include <utility>

#include <boost/asio/post.hpp>
#include <fmt/format.h>

#include "raft/net/hello.hpp"

namespace squall::raft::net {

namespace {

/// The time that a link gets to connect after its peer has. Released versions close a connection of
/// theirs on which a message arrives, so the peer's connection is the last resort.
constexpr auto dial_grace = 2 * PeerLink::max_pause;

/// Former machines may use a member's id, and must not displace its connection.
constexpr std::size_t connections_per_id = 4;

}  // namespace

PeerNetwork::PeerNetwork(boost::asio::io_context& io,
                         Config config,
                         Callbacks callbacks,
                         Traffic& traffic)
    : io_(io),
      self_(config.listener.self),
      cluster_(config.listener.cluster),
      callbacks_(std::move(callbacks)),
      traffic_(traffic),
      dialling_{config.listener.tls, config.resolver},
      log_(config.listener.logger),
      listener_(io, std::move(config.listener), traffic),
      directory_(self_, config.bugs) {
    for (const auto& [id, address] : config.peers) {
        learn(id, address);
    }
}

void PeerNetwork::learn(NodeId node, const Address& address) {
    directory_.learn(node, to_string(address));
    update_links();
}

void PeerNetwork::follow(const Membership& members) {
    directory_.follow(members);
    update_links();
}

void PeerNetwork::update_links() {
    for (const auto& [node, text] : directory_.addresses()) {
        std::vector<Address> routes;
        for (const std::string& route : directory_.routes(node)) {
            if (std::optional<Address> address = parse_address(route)) {
                routes.push_back(std::move(*address));
            }
        }
        if (routes.empty()) {
            continue;
        }
        if (const auto link = links_.find(node); link != links_.end()) {
            link->second.move_to(std::move(routes));
        } else {
            add_link(node, std::move(routes));
        }
    }
}

void PeerNetwork::add_link(NodeId node, std::vector<Address> routes) {
    const Hello hello{DiallerRole::peer, cluster_, self_, node};
    PeerLink::Callbacks callbacks{
        [this, node](bool connected) {
            if (callbacks_.on_link) {
                callbacks_.on_link(node, connected);
            }
        },
        [this, node](std::string_view payload) { return receive(node, payload); },
        [this, node] { return directory_.dials(node, find_sender(node, 0) != nullptr); },
        [this, node](const Address& address, const std::string& problem) {
            log_.warn(fmt::format(
                "cannot connect to node {} at {}: {}", node, to_string(address), problem));
        }};
    const auto link = links_
                          .try_emplace(node,
                                       io_,
                                       std::move(routes),
                                       encode(hello),
                                       dialling_,
                                       std::move(callbacks),
                                       traffic_)
                          .first;
    if (started_) {
        link->second.start();
    }
}

const PeerNetwork::Sender* PeerNetwork::find_sender(NodeId node, DiskId disk) const {
    const Sender* found = nullptr;
    for (auto [each, end] = senders_.equal_range(node); each != end; ++each) {
        const Sender& sender = each->second;
        const auto connection = sender.connection.lock();
        if (!connection || connection->closed()) {
            continue;
        }
        if (disk == 0 || sender.disk == 0) {
            found = &sender;
        } else if (sender.disk == disk) {
            return &sender;
        }
    }
    return found;
}

/// A peer that dials again has given its earlier connection up, even if the end never arrived.
void PeerNetwork::replace(const Sender& earlier) {
    if (const auto connection = earlier.connection.lock(); connection && !connection->closed()) {
        traffic_.peers_replaced.add();
        connection->close();
    }
}

void PeerNetwork::note_sender(NodeId from, DiskId disk, const Connection& connection) {
    for (auto [each, end] = senders_.equal_range(from); each != end; ++each) {
        Sender& sender = each->second;
        if (sender.connection.lock().get() == &connection) {
            sender.disk = disk;
            return;
        }
        if (sender.disk == disk) {
            replace(sender);
        }
    }
}

void PeerNetwork::start() {
    started_ = true;
    listener_.start(
        [this](const std::shared_ptr<Connection>& connection, const Hello& hello, GuestId guest) {
            if (hello.role == DiallerRole::client) {
                listen_to_guest(connection);
                return true;
            }
            return accepted(connection, hello.from, guest);
        });
    for (auto& [id, link] : links_) {
        link.start();
    }
}

bool PeerNetwork::accepted(const std::shared_ptr<Connection>& connection,
                           NodeId from,
                           GuestId guest) {
    if (!directory_.accepts(from)) {
        return false;
    }
    // Unknown nodes count as idle, so that they cannot take all places from the members.
    if (directory_.knows(from)) {
        listener_.set_busy(guest);
    }
    std::erase_if(senders_, [](const auto& entry) {
        const auto open = entry.second.connection.lock();
        return !open || open->closed();
    });
    if (senders_.count(from) >= (directory_.knows_identities() ? connections_per_id : 1)) {
        replace(senders_.lower_bound(from)->second);
    }
    senders_.emplace(from, Sender{connection, std::chrono::steady_clock::now()});
    limit_unacknowledged_time(*connection);
    connection->on_frame([this, from, source = connection.get()](std::string_view payload) {
        return receive(from, payload, source);
    });
    return true;
}

/// It counts as idle throughout, so that members never wait for a place behind guests.
void PeerNetwork::listen_to_guest(const std::shared_ptr<Connection>& connection) {
    connection->limit_frames(limits::question_bytes);
    connection->on_frame([this,
                          weak = std::weak_ptr(connection),
                          asked = std::make_shared<bool>(false)](std::string_view question) {
        // One question at a time is all that is kept for a guest.
        if (std::exchange(*asked, true)) {
            return false;
        }
        callbacks_.answer(std::string(question), [&io = io_, weak, asked](std::string answer) {
            boost::asio::post(io, [weak, asked, answer = std::move(answer)] {
                if (const auto guest = weak.lock()) {
                    *asked = false;
                    guest->queue(answer);
                    guest->flush();
                }
            });
        });
        return true;
    });
}

bool PeerNetwork::receive(NodeId from, std::string_view payload, const Connection* accepted) {
    std::optional<Envelope> envelope = decode(payload, from, self_);
    if (!envelope) {
        traffic_.frames_malformed.add();
        return false;
    }
    traffic_.messages_received.add();
    if (accepted != nullptr && envelope->from_disk != 0) {
        note_sender(from, envelope->from_disk, *accepted);
    }
    if (!callbacks_.receive(std::move(*envelope), payload.size())) {
        traffic_.messages_dropped.add();
    }
    return !directory_.turns_away(addressed_disk(payload), disk_);
}

void PeerNetwork::send(NodeId to, std::string_view message) {
    const auto link = links_.find(to);
    const bool open = link != links_.end() && link->second.open();
    const DiskId disk = addressed_disk(message);
    const bool doubtful =
        directory_.prefers_accepted(to, disk, open && link->second.on_first_route());
    const Sender* sender = doubtful || !open ? find_sender(to, disk) : nullptr;
    const bool certain = doubtful && sender != nullptr && sender->disk == disk;
    if (open && !certain) {
        link->second.queue(message);
        return;
    }
    const bool last_resort =
        sender != nullptr && directory_.responds_on_accepted() && !directory_.is_exclusive(to) &&
        (link == links_.end() || std::chrono::steady_clock::now() - sender->since >= dial_grace);
    auto connection = certain || last_resort ? sender->connection.lock() : nullptr;
    queue_for_peer(connection.get(), message, traffic_);
    if (connection) {
        unflushed_.push_back(std::move(connection));
    }
}

void PeerNetwork::flush() {
    for (auto& [id, link] : links_) {
        link.flush();
    }
    for (const auto& connection : std::exchange(unflushed_, {})) {
        connection->flush();
    }
}

std::size_t PeerNetwork::unsent_bytes() const {
    std::size_t bytes = 0;
    for (const auto& [id, link] : links_) {
        bytes += link.unsent_bytes();
    }
    return bytes;
}

}  // namespace squall::raft::net
