// Carries the packets of a private network between its members, and obeys the rule of every link
// between nodes: cuts, delays, losses, copies and overtaking. What is lost, TCP sends again, as on
// a real network. Links with clients have no rule.
//
// Belongs to the thread that runs its io_context.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <vector>

#include "harness/drivers/process/link/links.hpp"
#include "harness/drivers/process/netns/node_network.hpp"

namespace squall::harness::process {

/// Sees each frame between two nodes just before its receiver does.
using FrameTap = std::function<void(nemesis::Link link, std::string_view frame)>;

class PacketSwitch final : public Links {
  public:
    /// References must outlive it. Throws Failure.
    PacketSwitch(boost::asio::io_context& io,
                 const NodeNetwork& network,
                 history::NodeId nodes,
                 std::uint64_t seed,
                 FrameTap tap = {});
    ~PacketSwitch() override;

    void set_rule(nemesis::Link link, const nemesis::LinkRule& rule) override;

  private:
    class Port;
    struct Lane;

    void receive(history::NodeId from, std::string_view frame);
    void forward(Lane& lane);
    void write(history::NodeId to, std::string_view frame) const;

    const NodeNetwork& network_;
    FrameTap tap_;
    std::map<nemesis::Link, std::unique_ptr<Lane>> lanes_;
    std::vector<std::unique_ptr<Port>> ports_;
};

/// Returns whether the Ethernet frame is a TCP segment without data whose only flag is ACK.
[[nodiscard]] bool is_bare_acknowledgement(std::string_view frame);

}  // namespace squall::harness::process
