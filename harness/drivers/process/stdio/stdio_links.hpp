// Carries messages between the nodes of a Maelstrom program, with the plan's latency, link faults
// and triggers. It neither routes messages nor knows the nodes' pipes.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string_view>
#include <utility>

#include <boost/asio/io_context.hpp>
#include <boost/asio/steady_timer.hpp>

#include "harness/drivers/process/link/link_queue.hpp"
#include "harness/drivers/process/link/links.hpp"
#include "harness/run/plan/plan.hpp"

namespace squall::harness::process {

class StdioLinks {
  public:
    /// Receives a node and whole lines for it, possibly from within `send` or `disarm`.
    using Deliver = std::function<void(NodeId, std::string_view)>;

    StdioLinks(boost::asio::io_context& io, const Plan& plan, Deliver deliver);

    [[nodiscard]] bool full(nemesis::Link link) const { return lanes_.at(link).queue.full(); }

    /// The link must not be full. `line` includes its newline.
    void send(nemesis::Link link,
              std::string_view type,
              std::string_view line,
              const LinkQueue::OnEnd& on_end);

    /// Replaces the rules of these links. Returns the counters of all links before the change.
    [[nodiscard]] LinkReadings apply(const std::map<nemesis::Link, nemesis::LinkRule>& rules);

    /// A lost message counts only while its receiver runs.
    void set_running(NodeId receiver, bool running);

    /// Must precede `arm`.
    void watch(const std::function<void(const nemesis::Triggered&)>& report);

    void arm(FaultId id, const nemesis::Trigger& trigger) { triggers_.armed.arm(id, trigger); }

    /// Also releases the messages that the trigger held.
    void disarm(FaultId id);

    [[nodiscard]] bool any_duplicated() const;

  private:
    /// One direction between two nodes.
    struct Lane {
        Lane(nemesis::Link link, std::uint64_t seed)
            : state{.link = link,
                    .stream = history::Stream(seed, "links"),
                    .rule = {},
                    .counters = {}} {}

        LinkState state;
        LinkQueue queue{state, LinkQueue::Begins::with_a_message};
    };

    void forward(Lane& lane, LinkQueue::Instant now);
    void forward_all();
    void wait_for_next();

    nemesis::LinkRule standing_;
    Deliver deliver_;
    LinkTriggers triggers_;
    std::map<nemesis::Link, Lane> lanes_;
    boost::asio::steady_timer timer_;
    std::optional<LinkQueue::Instant> due_;  ///< When the timer expires.
};

}  // namespace squall::harness::process
