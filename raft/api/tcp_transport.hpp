// Messages between nodes over TCP. Each node listens on one port and dials every other member.
// While a member is down, messages for it are dropped, and it is dialled several times a second; a
// member that left is not dialled again.
//
//     TcpTransport transport(1, "10.0.0.1:7000", {{2, "10.0.0.2:7000"}, {3, "10.0.0.3:7000"}});
//     Node node({config, log, transport, make_my_state_machine});
//
// An address is HOST:PORT, where HOST is a name, an IPv4 address or an IPv6 address in brackets.
// The names of other nodes are resolved in the background before each dial, so they may appear
// late or move. Without TcpOptions::tls, any program that reaches the port can act as a member.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>

#include "raft/api/transport.hpp"
#include "raft/logger.hpp"
#include "raft/net/tls_files.hpp"

namespace squall::raft::api {

struct TcpOptions {
    /// Where other nodes dial this one, if not at the listening address (a wildcard, or behind
    /// NAT). Port 0 stands for the listening port.
    std::string advertise{};
    /// Requires mutual TLS on every connection. All nodes need it, or none. The files are read
    /// once.
    std::optional<net::TlsFiles> tls{};
    /// Receives warnings about refused certificates, unresolved names and an unprotected port.
    /// Without a logger, the last one goes to standard error.
    Logger logger{};
};

/// All functions are thread-safe, and may be called from the callbacks, which run on the
/// transport's thread and must not block. A transport serves one node, once.
class TcpTransport final : public Transport {
  public:
    /// Sends the response; on any thread. Does nothing once the transport has stopped.
    using Reply = std::function<void(std::string answer)>;
    /// If it throws, the response is empty.
    using OnQuestion = std::function<void(std::string question, Reply)>;

    /// Listens at once; with port 0 the system chooses one. `peers`: the addresses of members for
    /// which the replicated configuration has none. Only nodes with the same `cluster` connect.
    /// Blocks while it resolves a name in `listen`. Throws std::invalid_argument for id 0, and
    /// std::runtime_error if an address is invalid or taken, or TLS is unusable.
    TcpTransport(NodeId id,
                 const std::string& listen,
                 const std::map<NodeId, std::string>& peers = {},
                 std::uint64_t cluster = 1,
                 const TcpOptions& options = {});
    /// Stops the transport.
    ~TcpTransport() override;

    /// Where others dial this node: the advertised address, or else the listening one.
    [[nodiscard]] std::string address() const;

    /// The listening address, with the port that the system chose.
    [[nodiscard]] std::string listening_address() const;

    /// Members to which there is a connection now; none after `stop`.
    [[nodiscard]] std::set<NodeId> reachable() const;

    /// Sets the handler for requests that non-members send to the same port (raft/net/ask.hpp).
    /// Without one, responses are empty.
    void answer_questions(OnQuestion answer);

    /// Throws std::invalid_argument if `receive` is empty, and std::logic_error after `start` or
    /// `stop`. An exception from `receive` is logged and stops the transport.
    void start(Receive receive) override;

    /// Never blocks. Drops the message without a connection, with a full queue, or after `stop`.
    void send(const Envelope& message) override;

    /// Closes the port and all connections, and waits for a running callback. Called from a
    /// callback, it returns at once and no further callback begins. Idempotent.
    void stop() override;
    void know_disk(DiskId disk) override;
    bool know_disks(const std::vector<DiskId>& disks) override;

    [[nodiscard]] Guarantees guarantees() const override { return {true, true}; }

    /// Dials these members from now on. Ignores invalid addresses; does nothing after `stop`.
    void know(const Membership& members) override;

  private:
    class Impl;
    std::shared_ptr<Impl> impl_;  ///< Shared with its thread, where a callback may destroy this.
};

}  // namespace squall::raft::api
