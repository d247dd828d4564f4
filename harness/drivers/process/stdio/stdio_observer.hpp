// Reports the events of the router to Raft's rules, and logs the messages for diagrams.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string_view>
#include <vector>

#include "harness/drivers/process/link/link_queue.hpp"
#include "harness/drivers/process/stdio/stdio_node.hpp"
#include "harness/systems/dialect/observer.hpp"
#include "harness/systems/maelstrom/exchange.hpp"
#include "harness/systems/messages/message_log.hpp"

namespace squall::harness::process {

class StdioObserver : public dialect::Observer {
  public:
    /// The arguments are those of the Observer.
    StdioObserver(const Plan& plan, checker::rules::Setup setup, bool timed);

    /// `origin` is the run's time 0 on the monotonic clock. Earlier messages get that time.
    void begin(Time origin);

    /// Returns the callback for the link. This object and `receiver` must outlive its calls.
    [[nodiscard]] LinkQueue::OnEnd carry(nemesis::Link link,
                                         std::string_view type,
                                         std::string_view line,
                                         const StdioNode& receiver);

    void fault_began(const nemesis::Fault& fault);
    void clock_set(NodeId node, bool faulty);

    void request_written(const maelstrom::Exchange::Send& request);
    void request_ended(OpId op, bool served);

    [[nodiscard]] std::vector<NodeMessage> messages() const { return sim::MessageLog(log_).take(); }

  private:
    [[nodiscard]] Time now() const;

    NodeId nodes_;
    std::optional<Time> origin_;
    sim::MessageLog log_{true};
    std::map<OpId, NodeId> reads_;
    std::set<NodeId> failed_disks_;
};

}  // namespace squall::harness::process
