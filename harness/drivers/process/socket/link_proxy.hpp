// The message proxy: one listener per address of a node, through which the others dial it. Frames
// (docs/reference/protocol.md) travel whole and obey the rule of their direction. The first frame
// of a connection, the hello, names the dialler and always passes.
//
// What happens to messages on the way (docs/reference/faults.md):
// - A cut drops what arrives and what is queued here; what the kernel has already been given for
//   the receiver is delivered. Connections stay up, as in a network that swallows packets.
// - Healing restores nothing that was dropped; delayed messages keep the time they were given.
// - A link whose receiver is slow stops reading, so that the sender feels it as TCP would make it
//   feel: nothing is lost but by a rule, and the queue is bounded.
// - When either side closes, so does the other; what the sender had sent before is delivered first.
//   A receiver that cannot be reached closes the sender's connection at once.
// - With a RuleFeed, what a dead process sent is lost if it is still unread when its node restarts.
//
// Belongs to the thread that runs its io_context.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <vector>

#include "harness/drivers/process/link/addresses.hpp"
#include "harness/drivers/process/link/links.hpp"

namespace squall::harness::process {

class RuleFeed;

struct Route {
    history::NodeId node = 0;
    Endpoint listen;
    Endpoint target;
};

class LinkProxy final : public Links {
  public:
    /// Listens on every route. Throws Failure when an address cannot be had. `feed`, if any, learns
    /// of every message and must outlive the proxy. `latency` adds to the delay of every rule.
    LinkProxy(boost::asio::io_context& io,
              const std::vector<Route>& routes,
              std::uint64_t seed,
              RuleFeed* feed = nullptr,
              history::Duration latency = {});
    ~LinkProxy() override;

    void set_rule(nemesis::Link link, const nemesis::LinkRule& rule) override;
    void release() override;

  private:
    class Lane;
    class Connection;
    class Entrance;
    using Lanes = std::map<nemesis::Link, std::shared_ptr<Lane>>;

    history::Duration latency_;
    Lanes lanes_;
    std::vector<std::shared_ptr<Entrance>> entrances_;
};

}  // namespace squall::harness::process
