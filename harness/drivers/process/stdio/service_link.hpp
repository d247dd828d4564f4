// Carries messages between nodes and Maelstrom's services. Each direction takes the plan's latency.
// As in Maelstrom, link faults do not reach the services.
#pragma once

#include <chrono>
#include <cstddef>
#include <deque>
#include <functional>
#include <string>
#include <string_view>

#include <boost/asio/io_context.hpp>
#include <boost/asio/steady_timer.hpp>

#include "harness/run/plan/plan.hpp"
#include "harness/systems/maelstrom/services.hpp"

namespace squall::harness::process {

class ServiceLink {
  public:
    /// Receives a response, without a newline, and the node that sent its request.
    using Respond = std::function<void(NodeId, std::string_view)>;

    ServiceLink(boost::asio::io_context& io, const Plan& plan, Respond respond);

    /// Returns false, and drops the request, if too many bytes are in flight.
    [[nodiscard]] bool send(NodeId from, std::string_view line);

    /// The node's requests still take effect, but their responses are lost: its next incarnation
    /// may use the same message ids.
    void node_ended(NodeId node);

  private:
    struct InFlight {
        std::chrono::steady_clock::time_point due;
        NodeId caller = 0;  ///< 0: the caller has ended.
        bool response = false;
        std::string line;
    };

    void enqueue(NodeId caller, bool response, std::string line);
    void wait_for_next();
    void deliver_due();

    maelstrom::Services services_;
    Duration latency_;
    Respond respond_;
    std::deque<InFlight> in_flight_;  ///< Ascending by `due`, because the latency is constant.
    std::size_t bytes_ = 0;
    bool waiting_ = false;
    boost::asio::steady_timer timer_;
};

}  // namespace squall::harness::process
