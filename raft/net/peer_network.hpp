// All traffic between the nodes of a cluster, on the network thread: one link to every peer for
// sending, accepted connections for receiving. PeerDirectory decides who is accepted and dialled.
//
// Programs that are no member may put questions to the same port, if the node answers any.
#pragma once

#include <chrono>
#include <cstddef>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include <boost/asio/io_context.hpp>

#include "raft/message.hpp"
#include "raft/net/listener.hpp"
#include "raft/net/peer_link.hpp"
#include "raft/net/traffic.hpp"
#include "raft/peer_directory.hpp"

namespace squall::raft::net {

class PeerNetwork {
  public:
    struct Config {
        Listener::Config listener;  ///< Its TLS context and logger also serve the links.
        std::map<NodeId, Address> peers;
        zoo::Bugs bugs{};
        std::shared_ptr<Resolver> resolver = Resolver::system();
    };

    /// Takes the answer to a question; on any thread, while the io_context exists.
    using Reply = std::function<void(std::string answer)>;

    /// All are called on the network thread.
    struct Callbacks {
        /// False: there was no room, and the message is lost.
        std::function<bool(Envelope, std::size_t bytes)> receive;
        /// Whenever a connection to a peer has come about or broken.
        std::function<void(NodeId, bool connected)> on_link{};
        std::function<void(std::string question, Reply)> answer{};
    };

    /// Binds at once; throws std::runtime_error, in words.
    PeerNetwork(boost::asio::io_context& io, Config config, Callbacks callbacks, Traffic& traffic);

    void start();

    /// From now on, a peer that dials this node but means another disk is disconnected.
    void set_disk(DiskId disk) { disk_ = disk; }

    /// The other ids that this node's disk has after a move.
    void own_disks(std::vector<DiskId> disks) { directory_.own(std::move(disks)); }

    void send(NodeId to, std::string_view message);
    /// After the last message of several.
    void flush();

    /// Accepts no new connections; the node goes on talking on those that there are.
    void stop_accepting() { listener_.stop(); }

    [[nodiscard]] Address address() const { return listener_.address(); }

    [[nodiscard]] bool beyond_loopback() const { return listener_.beyond_loopback(); }

    /// The node is dialled there from now on, unless its address is known already.
    void learn(NodeId node, const Address& address);

    /// Dials these members where the cluster says that they are, and nobody who has left it.
    void follow(const Membership& members);

    [[nodiscard]] const PeerDirectory& directory() const { return directory_; }

    [[nodiscard]] std::size_t unsent_bytes() const;

  private:
    [[nodiscard]] bool accepted(const std::shared_ptr<Connection>& connection,
                                NodeId from,
                                GuestId guest);
    void listen_to_guest(const std::shared_ptr<Connection>& connection);
    /// `accepted` is the connection of the message, unless this node dialled it.
    [[nodiscard]] bool receive(NodeId from,
                               std::string_view payload,
                               const Connection* accepted = nullptr);
    void note_sender(NodeId from, DiskId disk, const Connection& connection);
    void update_links();
    void add_link(NodeId node, std::vector<Address> routes);

    struct Sender {
        std::weak_ptr<Connection> connection;
        std::chrono::steady_clock::time_point since;
        DiskId disk = 0;  ///< 0 until it has sent an identified message.
    };

    /// Returns the open connection from this disk, or else the newest one that may be from it. Null
    /// if there is none. Disk 0 matches any.
    [[nodiscard]] const Sender* find_sender(NodeId node, DiskId disk) const;
    void replace(const Sender& earlier);

    boost::asio::io_context& io_;
    NodeId self_;
    std::uint64_t cluster_;
    DiskId disk_ = 0;
    Callbacks callbacks_;
    Traffic& traffic_;
    bool started_ = false;
    Dialler::Config dialling_;
    ThrottledLog log_;
    Listener listener_;
    std::map<NodeId, PeerLink> links_;
    PeerDirectory directory_;
    std::multimap<NodeId, Sender> senders_;  ///< Accepted connections, the oldest first.
    std::vector<std::shared_ptr<Connection>> unflushed_;  ///< Accepted ones with queued messages.
};

}  // namespace squall::raft::net
