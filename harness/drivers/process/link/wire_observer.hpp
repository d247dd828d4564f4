// Reports the messages and faults of a real program or service to Raft's rules, and logs the
// messages for diagrams.
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string_view>
#include <vector>

#include "harness/drivers/process/link/link_queue.hpp"
#include "harness/systems/dialect/observer.hpp"
#include "harness/systems/maelstrom/exchange.hpp"
#include "harness/systems/messages/message_log.hpp"

namespace squall::harness::process {

class WireObserver : public dialect::Observer {
  public:
    /// The arguments are those of the Observer.
    WireObserver(const Plan& plan, checker::rules::Setup setup, bool timed);

    /// `origin` is the run's time 0 on the monotonic clock. Earlier messages get that time.
    void begin(Time origin);

    /// Returns the callback for the link. This object must outlive its calls.
    [[nodiscard]] LinkQueue::OnEnd carry(nemesis::Link link,
                                         std::string_view type,
                                         std::string_view line,
                                         std::function<bool()> receiver_alive);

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
