#include "harness/drivers/process/netns/packet_switch.hpp"

#include <cerrno>
#include <chrono>
#include <cstring>
#include <unistd.h>

#include <boost/asio/io_context.hpp>
#include <boost/asio/posix/stream_descriptor.hpp>
#include <fmt/format.h>

#include "harness/drivers/process/netns/tcp_segment.hpp"
#include "harness/support/failure.hpp"
#include "harness/support/os/timer.hpp"

namespace squall::harness::process {

namespace {

namespace asio = boost::asio;
using boost::system::error_code;
using Clock = std::chrono::steady_clock;

/// So that one busy member does not keep the others waiting.
constexpr int frames_in_a_row = 64;

}  // namespace

bool is_bare_acknowledgement(std::string_view frame) {
    const std::optional<TcpSegment> segment = read_tcp_segment(frame);
    return segment && segment->flags == TcpSegment::ack && segment->data.empty();
}

/// One direction between two nodes.
struct PacketSwitch::Lane {
    Lane(asio::io_context& io, nemesis::Link link, std::uint64_t seed)
        : state{link, history::Stream(seed, "links")}, timer(io) {}

    LinkState state;
    LinkQueue queue{state, LinkQueue::Begins::with_a_message};
    asio::steady_timer timer;
};

/// Reads what a member sends.
class PacketSwitch::Port {
  public:
    Port(asio::io_context& io, PacketSwitch& owner, history::NodeId member)
        : owner_(owner), member_(member), port_(owner.network_.port(member)), device_(io) {
        const int own = ::dup(port_.number());
        if (own < 0) {
            throw Failure(fmt::format("dup: {}", std::strerror(errno)));
        }
        device_.assign(own);
        wait();
    }

  private:
    void wait() {
        device_.async_wait(asio::posix::stream_descriptor::wait_read,
                           [this](const error_code& error) {
                               if (!error) {
                                   read();
                                   wait();
                               }
                           });
    }

    void read() {
        for (int i = 0; i < frames_in_a_row; ++i) {
            const std::string_view frame = port_.next();
            if (frame.empty()) {
                return;
            }
            owner_.receive(member_, frame);
        }
    }

    PacketSwitch& owner_;
    history::NodeId member_;
    PacketPort& port_;
    asio::posix::stream_descriptor device_;
};

PacketSwitch::PacketSwitch(asio::io_context& io,
                           const NodeNetwork& network,
                           history::NodeId nodes,
                           std::uint64_t seed,
                           FrameTap tap)
    : network_(network), tap_(std::move(tap)) {
    for (history::NodeId from = 1; from <= nodes; ++from) {
        for (history::NodeId to = 1; to <= nodes; ++to) {
            if (from != to) {
                const nemesis::Link link{from, to};
                lanes_.emplace(link, std::make_unique<Lane>(io, link, seed));
                states_.push_back(&lanes_.at(link)->state);
            }
        }
    }
    for (history::NodeId member = 0; member <= nodes; ++member) {
        ports_.push_back(std::make_unique<Port>(io, *this, member));
    }
}

PacketSwitch::~PacketSwitch() = default;

void PacketSwitch::set_rule(nemesis::Link link, const nemesis::LinkRule& rule) {
    Lane& lane = *lanes_.at(link);
    lane.state.rule = rule;
    if (rule.cut) {
        lane.queue.cut();
    }
}

void PacketSwitch::receive(history::NodeId from, std::string_view frame) {
    const auto to = receiver_of(frame);
    if (!to) {
        return;
    }
    if (from == NodeNetwork::clients || *to == NodeNetwork::clients) {
        write(*to, frame);
        return;
    }
    const auto lane = lanes_.find({from, *to});
    if (lane == lanes_.end()) {
        return;
    }
    const nemesis::LinkRule& rule = lane->second->state.rule;
    LinkQueue& queue = lane->second->queue;
    // Late acknowledgements would stall the opposite direction, which the fault does not name.
    if ((rule.delay.count() > 0 || queue.next_due()) && !rule.cut && rule.drop == 0 &&
        is_bare_acknowledgement(frame)) {
        write(*to, frame);
    } else if (!queue.full()) {  // A full queue loses packets, like any switch.
        queue.arrive(frame, Clock::now());
        forward(*lane->second);
    }
}

void PacketSwitch::forward(Lane& lane) {
    lane.queue.advance(Clock::now());
    for (const std::string& frame : lane.queue.take_messages()) {
        if (tap_) {
            tap_(lane.state.link, frame);
        }
        write(lane.state.link.to, frame);
    }
    if (const auto due = lane.queue.next_due()) {
        os::call_at(lane.timer, *due, [this, &lane] { forward(lane); });
    }
}

void PacketSwitch::write(history::NodeId to, std::string_view frame) const {
    network_.port(to).send(frame);
}

}  // namespace squall::harness::process
