// How a node gets into a cluster that exists (--join): it asks the members that it was told of
// where everybody is, and then to become a voter, one after the other until one has agreed. A node
// that is a member already only asks for the addresses, and does so again whenever it lacks one.
#pragma once

#include <cstddef>
#include <memory>
#include <string_view>

#include <boost/asio/io_context.hpp>
#include <boost/asio/steady_timer.hpp>

#include "raft/net/connection.hpp"
#include "raft/net/dialler.hpp"
#include "raft/net/peer_network.hpp"
#include "raft/node/metrics.hpp"
#include "raft/node/options.hpp"
#include "raft/node/status.hpp"

namespace squall::raft::node {

class Admission {
  public:
    /// Between two members that were asked.
    static constexpr auto pause = std::chrono::milliseconds(200);
    /// For one of them to answer; a change that waits for another takes its time.
    static constexpr auto patience = std::chrono::seconds(3);

    /// `peers` learns the address of each member.
    Admission(boost::asio::io_context& io,
              const Options& options,
              const StatusBoard& board,
              Metrics& metrics,
              std::shared_ptr<const net::TlsContext> tls,
              net::PeerNetwork& peers);

    void start();

  private:
    void ask_next();
    void connected(const net::Dialler::Result& dialled);
    [[nodiscard]] bool take(std::string_view payload);
    void learn(const std::string& status);
    void request_place(const MemberChange& change);
    void later(const std::string& why);
    void wait();

    const Options& options_;
    net::Address own_;
    const StatusBoard& board_;
    net::PeerNetwork& peers_;
    net::Dialler dialler_;
    boost::asio::steady_timer timer_;
    std::shared_ptr<net::Connection> connection_;
    std::size_t next_ = 0;     ///< Of options_.join.
    std::string last_reason_;  ///< Said once, until it changes.
    bool learner_ = false;     ///< The role in the latest request.
    bool admitted_ = false;
};

}  // namespace squall::raft::node
