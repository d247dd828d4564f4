#include "raft/api/call_transport.hpp"

#include <exception>

#include <fmt/format.h>

#include "raft/membership.hpp"

namespace squall::raft::api {

namespace {

/// Enough for every member. Nodes that have left the cluster make room for new ones.
constexpr std::size_t max_lanes = 3 * max_members;

/// The transport for which this thread makes calls.
thread_local const CallTransport* calling_transport = nullptr;

[[nodiscard]] std::optional<std::string> make(RaftNetwork& network,
                                              NodeId to,
                                              CallKind kind,
                                              const std::string& request) {
    switch (kind) {
        case CallKind::vote:
            return network.vote(to, request);
        case CallKind::install_snapshot:
            return network.install_snapshot(to, request);
        case CallKind::append_entries:
            break;
    }
    return network.append_entries(to, request);
}

}  // namespace

CallTransport::CallTransport(NodeId self, RaftNetwork& network, Duration patience, Logger logger)
    : self_(self), network_(network), patience_(patience), logger_(std::move(logger)) {}

CallTransport::~CallTransport() {
    stop();
}

void CallTransport::start(Receive receive) {
    const std::scoped_lock lock(mutex_);
    receive_ = std::move(receive);
}

void CallTransport::stop() {
    std::map<Destination, std::unique_ptr<CallLane>> lanes;
    {
        std::unique_lock lock(mutex_);
        receive_ = nullptr;
        lanes.swap(lanes_);
        answered_.notify_all();
        answered_.wait(lock, [this] { return open_.none(); });
    }
    lanes.clear();  // Not under the lock, which their calls need in order to end.
}

bool CallTransport::in_call() const {
    return calling_transport == this;
}

void CallTransport::send(const Envelope& message) {
    const std::scoped_lock lock(mutex_);
    if (!receive_) {
        return;
    }
    if (open_.answer(message)) {
        answered_.notify_all();
    } else if (CallLane* lane = lane_to({message.to, call_for(message.message)})) {
        lane->queue(encode(message));
    }
}

/// Nothing: every lane is in use, and the message is lost.
CallLane* CallTransport::lane_to(Destination destination) {
    if (const auto lane = lanes_.find(destination); lane != lanes_.end()) {
        return lane->second.get();
    }
    if (lanes_.size() >= max_lanes) {
        std::erase_if(lanes_, [](const auto& lane) { return lane.second->idle(); });
    }
    if (lanes_.size() >= max_lanes) {
        return nullptr;
    }
    auto lane = std::make_unique<CallLane>(
        [this, destination, failing = false](const CallLane::Messages& messages) mutable {
            call(destination, messages, failing);
        });
    return lanes_.emplace(destination, std::move(lane)).first->second.get();
}

void CallTransport::call(Destination destination,
                         const CallLane::Messages& messages,
                         bool& failing) {
    calling_transport = this;
    const std::string problem = try_call(destination, messages);
    const bool fails = !problem.empty();
    if (!fails && !failing) {
        return;
    }
    const std::string text = fmt::format("{} to n{} {}",
                                         to_string(destination.second),
                                         destination.first,
                                         fails ? problem : "works again");
    if (std::exchange(failing, fails) != fails) {
        report(logger_,
               fails ? LogLevel::warning : LogLevel::info,
               fmt::format("node {}: {}", self_, text));
    }
    if (fails) {
        note(text);
    }
}

std::string CallTransport::try_call(Destination destination, const CallLane::Messages& messages) {
    const auto [to, kind] = destination;
    std::optional<std::string> reply;
    try {
        reply = make(network_, to, kind, encode_call(messages));
    } catch (const std::exception& error) {
        return fmt::format("failed: {}", error.what());
    } catch (...) {
        return "failed: an exception that is not a std::exception";
    }
    if (!reply) {
        return "returned nothing";
    }
    std::optional<std::vector<Envelope>> answers = decode_call(*reply, to, self_);
    if (!answers) {
        return fmt::format(
            "returned {} bytes that are not a reply. It has to return exactly the bytes that the "
            "handler of that node returned.",
            reply->size());
    }
    for (Envelope& answer : *answers) {
        receive(std::move(answer));
    }
    return {};
}

void CallTransport::receive(Envelope message) {
    const std::scoped_lock lock(mutex_);
    if (receive_) {
        receive_(std::move(message));
    }
}

std::optional<std::string> CallTransport::handle(NodeId from, std::string_view request) {
    std::optional<std::vector<Envelope>> messages = decode_call(request, from, self_);
    if (!messages) {
        note(fmt::format(
            "a call of n{} brought {} bytes that are not a request. The handlers have to "
            "get exactly the bytes that the network was given there.",
            from,
            request.size()));
        return std::nullopt;
    }
    std::unique_lock lock(mutex_);
    if (!receive_) {
        return std::nullopt;
    }
    const OpenCalls::Id call = open_.open(from, *messages);
    for (Envelope& message : *messages) {
        receive_(std::move(message));
    }
    answered_.wait_for(lock, patience_, [&] { return !receive_ || open_.complete(call); });
    std::string reply = open_.close(call);
    answered_.notify_all();  // `stop` may wait for this.
    return reply;
}

void CallTransport::note(std::string problem) {
    const std::scoped_lock lock(mutex_);
    problem_ = std::move(problem);
}

std::string CallTransport::problem() const {
    const std::scoped_lock lock(mutex_);
    return problem_;
}

}  // namespace squall::raft::api
