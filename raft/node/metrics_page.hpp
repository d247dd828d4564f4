// A node's status and counters as Prometheus reads them (text format 0.0.4), and the port on which
// it asks: HTTP, GET /metrics.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <string>

#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>

#include "raft/node/metrics.hpp"
#include "raft/node/options.hpp"
#include "raft/node/status.hpp"

namespace squall::raft::node {

/// `gauges`: as for the status.
[[nodiscard]] std::string metrics_page(const NodeStatus& status,
                                       const Metrics& metrics,
                                       const std::map<std::string, std::uint64_t>& gauges);

class MetricsServer {
  public:
    /// Binds at once; throws std::runtime_error, in words. `page` makes the text.
    MetricsServer(boost::asio::io_context& io,
                  const net::Address& address,
                  std::function<std::string()> page);

    void start() { accept(); }

    /// With the port that the system chose.
    [[nodiscard]] net::Address address() const { return address_; }

  private:
    void accept();

    boost::asio::ip::tcp::acceptor acceptor_;
    net::Address address_;
    std::function<std::string()> page_;
    std::shared_ptr<int> open_ = std::make_shared<int>(0);  ///< Connections; shared with each.
};

}  // namespace squall::raft::node
