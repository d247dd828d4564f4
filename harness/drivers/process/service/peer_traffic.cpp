#include "harness/drivers/process/service/peer_traffic.hpp"

#include <chrono>
#include <utility>

#include <boost/asio/io_context.hpp>
#include <fmt/format.h>

#include "harness/drivers/process/service/hook_command.hpp"
#include "harness/drivers/process/service/service_runtime.hpp"
#include "harness/support/failure.hpp"
#include "history/assert.hpp"

namespace squall::harness::process {

namespace {

constexpr std::size_t recorded_bytes_max = std::size_t{256} << 20U;

/// Runs the user's decoder on an io_context of its own.
class Decoder {
  public:
    explicit Decoder(const os::Command& command)
        : program_(start_line_program(
              io_,
              command,
              {.line = [this](std::string_view line) { output_.append(line).append("\n"); },
               .line_too_long =
                   [this](std::string_view start) { output_.append(start).append("\n"); },
               .ended = [this](int status) { wait_status_ = status; }})) {}

    /// Throws Failure.
    std::vector<Frame> decode(const StreamPlace& place, std::string_view bytes) {
        program_->write(decoder_request(place, bytes));
        const auto deadline = std::chrono::steady_clock::now() + services::usual_hook_timeout;
        while (output_.empty() && !wait_status_ && io_.run_one_until(deadline) > 0) {
        }
        return frames_from_decoder(std::exchange(output_, {}), wait_status_, bytes.size());
    }

  private:
    boost::asio::io_context io_{1};
    std::string output_;
    std::optional<int> wait_status_;
    std::unique_ptr<LineProgram> program_;
};

}  // namespace

PeerTraffic::PeerTraffic(const Plan& plan, const services::Description& service)
    : plan_(plan), decoder_(decoder_command(service)) {}

void PeerTraffic::log_decoder_to(std::string file) {
    if (decoder_) {
        decoder_->log_file = std::move(file);
    }
}

void PeerTraffic::frame_arrives(nemesis::Link link, std::string_view frame) {
    const std::scoped_lock lock(mutex_);
    if (ended_) {
        return;
    }
    TcpStreams::Progress progress = streams_.add(link.from, link.to, frame);
    const std::vector<std::size_t>& starts = starts_[link.from];
    if (progress.opened) {
        SQUALL_ASSERT(progress.place.stream == senders_.size());
        senders_.push_back({.life = starts.size()});
    }
    if (!progress.bytes.empty()) {
        Sender& sender = senders_.at(progress.place.stream);
        const std::size_t first = progress.bytes.find_first_not_of(" \t\r\n");
        if (!decoder_ && first != std::string::npos && !std::exchange(sender.spoke, true) &&
            progress.bytes[first] != '{') {
            streams_.drop_latest();
            return;
        }
        if (sender.life < starts.size()) {
            events_[starts[sender.life]].late.push_back(events_.size());
        }
        recorded_bytes_ += sizeof(Event) + progress.bytes.size();
        events_.push_back({.place = progress.place,
                           .time = std::chrono::steady_clock::now().time_since_epoch(),
                           .bytes = std::move(progress.bytes)});
    }
    ended_ = recorded_bytes_ + streams_.waiting_bytes() > recorded_bytes_max;
}

void PeerTraffic::node_starts(NodeId node) {
    const std::scoped_lock lock(mutex_);
    if (!ended_) {
        starts_[node].push_back(events_.size());
        events_.push_back({.other = [node](StdioObserver& rules) { rules.started(node); }});
    }
}

void PeerTraffic::note(std::function<void(StdioObserver&)> event) {
    const std::scoped_lock lock(mutex_);
    if (!ended_) {
        events_.push_back({.other = std::move(event)});
    }
}

/// Returns whether there are any.
bool PeerTraffic::find_messages() {
    std::optional<Decoder> decoder;
    std::map<std::uint64_t, JsonFramer> framers;
    if (decoder_) {
        decoder.emplace(*decoder_);
    }
    bool found = false;
    for (Event& event : events_) {
        if (!event.other) {
            const std::string bytes = std::exchange(event.bytes, {});
            event.frames = decoder ? decoder->decode(event.place, bytes)
                                   : framers[event.place.stream].feed(bytes);
            found = found || !event.frames.empty();
        }
    }
    return found;
}

void PeerTraffic::send(Event& event, Time time, StdioObserver& observer) {
    for (std::size_t i = event.decoded.size(); i < event.frames.size(); ++i) {
        const std::string line = fmt::format(R"({{"body":{}}})", event.frames[i].body);
        event.decoded.push_back(observer.sent(event.place.from, event.place.to, line, time));
    }
}

void PeerTraffic::deliver(Event& event, Time time, StdioObserver& observer) {
    constexpr std::size_t type_bytes_max = 40;
    send(event, time, observer);
    for (std::size_t i = 0; i < event.frames.size(); ++i) {
        observer.delivered(event.place.from, event.place.to, event.decoded[i]);
        NodeMessage logged;
        logged.from = event.place.from;
        logged.to = event.place.to;
        logged.name = type_of_body(event.frames[i].body).substr(0, type_bytes_max);
        dialect::annotate(logged, event.decoded[i]);
        log_.ended(time, log_.add(time, std::move(logged)), Fate::arrived);
    }
}

void PeerTraffic::conclude(Time origin, RunRecord& record) {
    std::unique_lock lock(mutex_);
    const bool too_long = std::exchange(ended_, true);
    lock.unlock();
    try {
        if (!record.void_reason.empty() || !find_messages()) {
            record.rules = checker::rules::unchecked_rules(
                plan_.loopback ? "peer messages, which Squall sees only with --network netns"
                               : undecoded_messages);
            return;
        }
    } catch (const Failure& failure) {
        record.void_reason = failure.what();
        record.void_after_run = true;
        return;
    }
    StdioObserver observer(plan_, false);
    observer.begin(origin);
    Time time{};
    for (Event& event : events_) {
        for (const std::size_t later : event.late) {
            send(events_[later], time, observer);
        }
        time = std::max(time, event.time - origin);
        event.other ? event.other(observer) : deliver(event, time, observer);
    }
    observer.conclude(record);
    if (too_long) {
        record.remarks.push_back(
            fmt::format("the rules saw only the first {:.0f} s, which had 256 MiB of peer traffic",
                        history::to_seconds(time)));
    }
}

}  // namespace squall::harness::process
