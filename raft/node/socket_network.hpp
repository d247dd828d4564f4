// A node on sockets of its own: one port for peers, one for clients.
#pragma once

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>

#include "raft/net/peer_network.hpp"
#include "raft/node/admission.hpp"
#include "raft/node/client_network.hpp"
#include "raft/node/metrics_page.hpp"
#include "raft/node/network.hpp"

namespace squall::raft::node {

class SocketNetwork final : public Network {
  public:
    /// Binds both ports at once and says so on stderr; throws std::runtime_error, in words.
    explicit SocketNetwork(const Parts& parts);

    void start() override;
    void carry(Outgoing outgoing) override;
    void stop_taking() override;

    [[nodiscard]] bool idle() const override { return clients_.idle(); }

    [[nodiscard]] const std::atomic<std::size_t>& unsent_bytes() const override {
        return clients_.unsent_bytes();
    }

    [[nodiscard]] std::map<NodeId, std::string> addresses() const override;

    [[nodiscard]] std::map<std::string, std::uint64_t> gauges() const override;

  private:
    std::size_t max_clients_;
    NodeId id_;
    const DiskId& disk_;  ///< Known from `start` on.
    const StatusBoard& board_;
    std::shared_ptr<const MembersStatus> followed_;
    bool client_admin_;
    std::shared_ptr<const net::TlsContext> tls_;  ///< Of the peer port; null: plain TCP.
    net::PeerNetwork peers_;
    net::Address advertised_;
    ClientNetwork clients_;
    Admission admission_;
    std::optional<MetricsServer> metrics_server_;
};

}  // namespace squall::raft::node
