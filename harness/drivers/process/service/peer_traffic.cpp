#include "harness/drivers/process/service/peer_traffic.hpp"

#include <chrono>
#include <utility>

#include <boost/asio/io_context.hpp>
#include <fmt/format.h>

#include "harness/drivers/process/service/hook_command.hpp"
#include "harness/drivers/process/service/service_runtime.hpp"
#include "harness/run/early_end.hpp"
#include "harness/support/failure.hpp"
#include "harness/systems/dialect/mapping.hpp"
#include "history/assert.hpp"

namespace squall::harness::process {

namespace {

constexpr auto decoding_time_max = std::chrono::seconds(30);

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

PeerTraffic::PeerTraffic(const Plan& plan, std::size_t bytes_max, std::function<Time()> clock)
    : plan_(plan),
      bytes_max_(bytes_max),
      clock_(std::move(clock)),
      ended_(!dialect::read_mapping(plan.message_mapping, "message_mapping").decode) {}

void PeerTraffic::use_decoder(os::Command command) {
    const std::scoped_lock lock(mutex_);
    decoder_ = std::move(command);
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
            // This byte suffices to show that the stream is opaque.
            streams_.drop_latest();
            progress.bytes = progress.bytes.substr(first, 1);
        }
        if (sender.life < starts.size()) {
            events_[starts[sender.life]].late.push_back(events_.size());
        }
        recorded_bytes_ += sizeof(Event) + progress.bytes.size();
        events_.push_back(
            {.place = progress.place, .time = clock_(), .bytes = std::move(progress.bytes)});
    }
    ended_ = incomplete_ = recorded_bytes_ + streams_.waiting_bytes() > bytes_max_;
}

void PeerTraffic::node_starts(NodeId node) {
    const std::scoped_lock lock(mutex_);
    if (!ended_) {
        starts_[node].push_back(events_.size());
        events_.push_back({.other = [node](WireObserver& rules) { rules.started(node); }});
    }
}

void PeerTraffic::note(std::function<void(WireObserver&)> event) {
    const std::scoped_lock lock(mutex_);
    if (!ended_) {
        events_.push_back({.other = std::move(event)});
    }
}

/// Returns whether there are any. Drops the events for which there is no time.
bool PeerTraffic::find_messages(const std::atomic<int>* stop_requests) {
    const Time deadline = clock_() + decoding_time_max;
    const int earlier_requests = stop_requests == nullptr ? 0 : stop_requests->load();
    std::optional<Decoder> decoder;
    std::map<std::uint64_t, JsonFramer> framers;
    bool found = false;
    for (std::size_t i = 0; i < events_.size(); ++i) {
        Event& event = events_[i];
        if (clock_() > deadline ||
            (stop_requests != nullptr && *stop_requests > earlier_requests)) {
            events_.resize(i);
            incomplete_ = true;
        } else if (!event.other) {
            const std::string bytes = std::exchange(event.bytes, {});
            JsonFramer& framer = framers[event.place.stream];
            event.frames =
                !decoder_
                    ? framer.feed(bytes)
                    : (decoder ? *decoder : decoder.emplace(*decoder_)).decode(event.place, bytes);
            event.opaque = framer.opaque();
            found = found || !event.frames.empty();
        }
    }
    return found;
}

void PeerTraffic::send(Event& event, Time time, WireObserver& observer) {
    for (std::size_t i = event.decoded.size(); i < event.frames.size(); ++i) {
        const std::string line = fmt::format(R"({{"body":{}}})", event.frames[i].body);
        event.decoded.push_back(observer.sent(event.place.from, event.place.to, line, time));
    }
}

void PeerTraffic::deliver(Event& event, Time time, WireObserver& observer) {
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
    if (event.opaque) {
        observer.rules().suspend(undecoded_connections);
    }
}

void PeerTraffic::conclude(Time origin, const std::atomic<int>* stop_requests, RunRecord& record) {
    std::unique_lock lock(mutex_);
    ended_ = true;
    lock.unlock();
    try {
        if (!record.void_reason.empty() || !find_messages(stop_requests)) {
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
    checker::rules::Setup setup = dialect::setup_for(plan_);
    setup.members = services::may_grow(plan_) ? checker::rules::Members::unknown : setup.members;
    WireObserver observer(plan_, std::move(setup), false);
    observer.begin(origin);
    Time time{};
    for (Event& event : events_) {
        for (const std::size_t later : event.late) {
            if (later < events_.size()) {
                send(events_[later], time, observer);
            }
        }
        time = std::max(time, event.time - origin);
        event.other ? event.other(observer) : deliver(event, time, observer);
    }
    observer.conclude(record);
    if (incomplete_) {
        record.remarks.push_back(
            fmt::format("{}{:.1f} s of the run, because Squall decodes at most 256 MiB, for 30 s",
                        rules_cut_short,
                        history::to_seconds(time)));
    }
}

}  // namespace squall::harness::process
