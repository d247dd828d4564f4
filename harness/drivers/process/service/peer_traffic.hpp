// Checks Raft's rules on the TCP traffic between the real nodes of a service. The bytes are only
// recorded during the run and decoded after it, so that a slow decoder cannot disturb the cluster.
//
// A message counts as sent when it arrives, because it may have waited in the sender's kernel for
// any time. So no rule may measure time. The kernel even sends for a process that was killed; such
// a message counts as sent just before the node's next start.
#pragma once

#include <atomic>
#include <chrono>
#include <functional>
#include <map>
#include <mutex>
#include <string>
#include <vector>

#include "harness/drivers/process/link/wire_observer.hpp"
#include "harness/drivers/process/service/tcp_streams.hpp"
#include "harness/support/os/child.hpp"

namespace squall::harness::process {

/// The recording calls may come from any thread.
class PeerTraffic {
  public:
    /// `plan` must outlive it. `clock` is the monotonic one.
    explicit PeerTraffic(
        const Plan& plan,
        std::size_t bytes_max = std::size_t{256} << 20U,
        std::function<Time()> clock = [] {
            return std::chrono::steady_clock::now().time_since_epoch();
        });

    /// Call it before any node starts. Without a decoder, only JSON objects are messages.
    void use_decoder(os::Command command);

    /// Call it before the receiver gets the frame.
    void frame_arrives(nemesis::Link link, std::string_view frame);
    /// Call it before the process exists.
    void node_starts(NodeId node);
    /// Records any other event for the rules.
    void note(std::function<void(WireObserver&)> event);

    /// Decodes the recording. A broken decoder makes the run void. `origin` is the run's time 0 on
    /// the monotonic clock. A further one of `stop_requests`, which may be null, ends the decoding.
    void conclude(Time origin, const std::atomic<int>* stop_requests, RunRecord& record);

    [[nodiscard]] std::vector<NodeMessage> messages() const { return sim::MessageLog(log_).take(); }

  private:
    struct Event {
        std::function<void(WireObserver&)> other{};  ///< If it is empty, bytes have arrived.
        StreamPlace place{};
        Time time{};
        std::string bytes{};
        std::vector<std::size_t> late{};  ///< The events with bytes of the process before a start.
        std::vector<Frame> frames{};
        bool opaque = false;
        std::vector<dialect::Decoded> decoded{};  ///< Of the frames, once they are sent.
    };

    struct Sender {
        std::size_t life = 0;  ///< The number of the node's starts before the stream was opened.
        bool spoke = false;
    };

    bool find_messages(const std::atomic<int>* stop_requests);
    static void send(Event& event, Time time, WireObserver& observer);
    void deliver(Event& event, Time time, WireObserver& observer);

    const Plan& plan_;
    std::size_t bytes_max_;
    std::function<Time()> clock_;
    std::optional<os::Command> decoder_;
    std::mutex mutex_;
    TcpStreams streams_;
    std::vector<Event> events_;
    std::map<NodeId, std::vector<std::size_t>> starts_;  ///< Positions in `events_`.
    std::vector<Sender> senders_{Sender()};              ///< By stream.
    std::size_t recorded_bytes_ = 0;
    bool ended_;
    bool incomplete_ = false;
    sim::MessageLog log_{true};
};

}  // namespace squall::harness::process
