// The command line of raft-node: every timing and size limit is a flag whose help text is its
// documentation. Knows nothing of how the values are used, beyond checking that they make sense
// together.
#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "raft/net/address.hpp"
#include "raft/net/tls_files.hpp"
#include "raft/server/server.hpp"
#include "raft/storage/storage.hpp"

namespace squall::raft::node {

struct Options {
    /// Speaks Maelstrom's protocol on standard input and output instead of listening and dialling;
    /// `id` and the voters come from its first message, and directories may be left to it.
    bool stdio = false;
    NodeId id = no_node;
    std::uint64_t cluster = 1;
    std::map<NodeId, net::Address> peers;    ///< Everybody else.
    std::optional<net::Address> advertised;  ///< --advertise, or its own entry in --peers.
    std::vector<net::Address> join;  ///< Ports for administration; none: it began the cluster.
    net::Address listen_peer;
    net::Address listen_client;
    std::optional<net::Address> listen_metrics;
    bool leave_on_stop = false;
    std::string data_directory;
    std::optional<std::string> trace_directory;
    std::size_t max_clients = 0;
    std::chrono::milliseconds stop_grace{0};
    std::chrono::milliseconds stall_timeout{0};
    server::ServerConfig server;
    storage::StorageConfig storage;
    std::optional<net::TlsFiles> tls;  ///< Of the peer port and of --join.
    std::string tls_client_ca;         ///< Empty: the client port has no TLS.
    bool client_admin = true;  ///< Administration uses the client port, or else the peer port.
};

/// Nothing to run: what to print where (--help, or what is wrong) and how to exit.
struct Usage {
    int exit_code = 0;
    std::string out;
    std::string error;
};

inline constexpr int exit_usage = 64;

[[nodiscard]] std::variant<Options, Usage> parse_options(int argc, const char* const* argv);

}  // namespace squall::raft::node
