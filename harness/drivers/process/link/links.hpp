// The links between nodes as faults see them, whatever carries the messages.
#pragma once

#include <map>
#include <vector>

#include "harness/drivers/process/link/link_queue.hpp"

namespace boost::asio {
class io_context;  // NOLINT(readability-identifier-naming): the name is that of Asio.
}

namespace squall::harness::process {

using LinkReadings = std::map<nemesis::Link, LinkCounters>;

class Links {
  public:
    Links() = default;
    Links(const Links&) = delete;
    Links& operator=(const Links&) = delete;
    virtual ~Links() = default;

    virtual void set_rule(nemesis::Link link, const nemesis::LinkRule& rule) = 0;

    /// Shows every message to the triggers, which must outlive the links.
    void watch(LinkTriggers& triggers) {
        for (LinkState* state : states_) {
            state->triggers = &triggers;
        }
    }

    /// A trigger was disarmed, so held messages may move on.
    virtual void release() {}

    /// Does the node run, neither killed nor paused? True at first. A message that is cut on its
    /// way to a node that is down or paused is not counted: that node's own fault, not the cut,
    /// keeps it from being heard. Nothing need be said of senders: those that do not run send
    /// nothing.
    void set_running(history::NodeId node, bool running) {
        for (LinkState* state : states_) {
            if (state->link.to == node) {
                state->receiver_running = running;
            }
        }
    }

    [[nodiscard]] LinkReadings readings() const {
        LinkReadings readings;
        for (const LinkState* state : states_) {
            readings.emplace(state->link, state->counters);
        }
        return readings;
    }

  protected:
    std::vector<LinkState*> states_;  ///< One for each link, owned by the derived class.
};

}  // namespace squall::harness::process
