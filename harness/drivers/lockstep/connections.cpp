#include "harness/drivers/lockstep/connections.hpp"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "harness/drivers/lockstep/host.hpp"
#include "harness/drivers/sim/between.hpp"

namespace squall::harness::lockstep {

namespace {

constexpr std::size_t connections_max = 100'000;
/// Segments of different connections overtake each other by up to this time.
constexpr Duration connection_skew_max = std::chrono::milliseconds(1);
constexpr int backoff_growth = 8;

std::uint64_t opposite(std::uint64_t stream) {
    return stream ^ 1U;
}

[[noreturn]] void refuse_use(std::string_view problem, const PeerMessage& message) {
    throw HostFailure{.problem = fmt::format("{}: {}", problem, quoted_line(message.line))};
}

}  // namespace

bool is_control(const PeerMessage& message) {
    const std::string_view type = message.type;
    return !message.connection.empty() &&
           (type == "connect" || type == "connected" || type == "close" || type == "reset");
}

NodeMessage log_entry(nemesis::Link link,
                      const PeerMessage& message,
                      const dialect::Decoded& decoded) {
    constexpr std::size_t type_bytes_max = 40;
    NodeMessage entry{
        .fate = Fate::under_way,
        .from = link.from,
        .to = link.to,
        .name = message.type.empty() ? "message" : message.type.substr(0, type_bytes_max)};
    dialect::annotate(entry, decoded);
    return entry;
}

// A real kernel backs off for minutes, for which the liveness checks would blame the Raft.
Connections::Connections(const Plan& plan, World world)
    : world_(std::move(world)),
      skews_(plan.seed, "connections"),
      backoff_max_(std::max(plan.timing.election_min / 2, backoff_growth * connection_skew_max)) {}

PeerMessage Connections::control(ServerId from,
                                 ServerId to,
                                 const std::string& name,
                                 const char* type) {
    return {to,
            type,
            fmt::format(R"({{"src":"n{}","dest":"n{}","conn":"{}","body":{{"type":"{}"}}}})",
                        from,
                        to,
                        name,
                        type),
            name};
}

void Connections::dial(ServerId from, const PeerMessage& message) {
    const std::uint64_t id = 2 * ++dials_;
    if (!dialed_.emplace(message.connection, id).second) {
        refuse_use("reused the name of a connection; include the node, its life and a counter",
                   message);
    }
    if (dialed_.size() > connections_max) {
        throw HostFailure{.problem = "has more than 100000 connections",
                          .remedy = "close both ends, or reset one"};
    }
    streams_[id] = {message.connection, from, message.to, Sender::open};
    streams_[opposite(id)] = {message.connection, message.to, from, Sender::listening};
}

std::optional<Connections::Ticket> Connections::write(ServerId from,
                                                      PeerMessage message,
                                                      dialect::Decoded decoded) {
    if (message.type == "connected") {
        refuse_use("wrote connected, which only Squall sends", message);
    }
    if (message.type == "connect") {
        dial(from, message);
    }
    const auto found = dialed_.find(message.connection);
    if (found == dialed_.end()) {
        return is_control(message) ? std::optional(Ticket{}) : std::nullopt;
    }
    const std::uint64_t id =
        streams_.at(found->second).from == from ? found->second : opposite(found->second);
    Stream& stream = streams_.at(id);
    if (stream.from != from || stream.to != message.to || stream.sender == Sender::listening) {
        refuse_use("used a connection that the node does not have with that peer", message);
    }
    if (stream.sender == Sender::closed && !is_control(message)) {
        refuse_use("sent data after its close", message);
    }
    if (message.type == "reset" && stream.sender < Sender::silent) {
        if (!stream.lost.empty()) {
            discard(stream, *stream.lost.begin());
        }
        abandon(id, Sender::reset);
        return Ticket{};
    }
    if (stream.sender != Sender::open) {
        return Ticket{};
    }
    stream.sender = message.type == "close" ? Sender::closed : Sender::open;
    const Ticket ticket = append(id, std::move(message), std::move(decoded));
    if (streams_.at(opposite(id)).sender >= Sender::silent) {
        discard(stream);
    }
    return ticket;
}

Connections::Ticket Connections::append(std::uint64_t id,
                                        PeerMessage message,
                                        dialect::Decoded decoded) {
    Stream& stream = streams_.at(id);
    bytes_ += message.line.size() + message_overhead;
    const auto logged = world_.messages.add(world_.now, log_entry(stream.link(), message, decoded));
    stream.segments[++numbered_] = {std::move(message), std::move(decoded), logged, world_.now};
    return {id, numbered_};
}

void Connections::send_control(std::uint64_t id, const char* type) {
    const Stream& stream = streams_.at(id);
    send(append(id, control(stream.from, stream.to, stream.name, type), nullptr));
}

Connections::Segment* Connections::find(Ticket ticket) {
    const auto stream = streams_.find(ticket.stream);
    if (stream == streams_.end()) {
        return nullptr;
    }
    const auto segment = stream->second.segments.find(ticket.number);
    return segment == stream->second.segments.end() ? nullptr : &segment->second;
}

void Connections::send(Ticket ticket) {
    const Segment* segment = find(ticket);
    if (segment == nullptr) {
        return;
    }
    const nemesis::Link link = streams_.at(ticket.stream).link();
    const auto sent = world_.network.send(world_.now,
                                          link,
                                          world_.peer(link.to).running,
                                          segment->message.type,
                                          segment->message.line.size());
    if (sent.all().empty()) {
        lose(ticket, world_.network.cut(link) ? Fate::cut : Fate::dropped);
    }
    const std::uint64_t bits = skews_.bits(ticket.stream, ticket.number);
    for (const auto& delivery : sent.all()) {
        world_.events.push(delivery.at + sim::between(bits, {}, connection_skew_max),
                           sim::SegmentArrives{ticket.stream, ticket.number, link, delivery.era});
    }
}

void Connections::lose(Ticket ticket, Fate fate) {
    Stream& stream = streams_.at(ticket.stream);
    world_.messages.ended(world_.now, stream.segments.at(ticket.number).logged, fate);
    stream.lost.insert(ticket.number);
    if (stream.sender == Sender::silent) {
        discard(stream, ticket.number);
    } else if (!std::exchange(stream.timer_set, true)) {
        stream.backoff =
            std::clamp(2 * stream.backoff, backoff_max_ / backoff_growth, backoff_max_);
        world_.events.push(world_.now + stream.backoff,
                           sim::HostAlarm{sim::HostAlarm::Kind::retransmission, ticket.stream});
    }
}

void Connections::set_patience(ServerId from, const std::string& connection, Duration patience) {
    if (const auto found = dialed_.find(connection); found != dialed_.end()) {
        const std::uint64_t id = found->second;
        streams_.at(streams_.at(id).from == from ? id : opposite(id)).patience = patience;
    }
}

std::optional<PeerMessage> Connections::retransmit(std::uint64_t id) {
    const auto found = streams_.find(id);
    if (found == streams_.end()) {
        return std::nullopt;
    }
    Stream& stream = found->second;
    stream.timer_set = false;
    if (stream.lost.empty()) {
        return std::nullopt;
    }
    if (stream.patience > Duration{} && stream.sender < Sender::silent &&
        world_.now - stream.segments.at(*stream.lost.begin()).written >= stream.patience) {
        PeerMessage reset = control(stream.to, stream.from, stream.name, "reset");
        discard(stream, *stream.lost.begin());
        abandon(id, Sender::reset);
        return reset;
    }
    // The first segment probes the link, so that a long outage costs little.
    send({id, stream.lost.extract(stream.lost.begin()).value()});
    if (!stream.timer_set) {
        for (const std::uint64_t number : std::exchange(stream.lost, {})) {
            send({id, number});
        }
    }
    return std::nullopt;
}

std::vector<Connections::Segment> Connections::arrive(const sim::SegmentArrives& event) {
    const std::uint64_t id = event.stream;
    const bool arrives = world_.network.arrives(event.link, event.era);
    Segment* segment = find({id, event.number});
    if (segment == nullptr || segment->arrived) {
        return {};
    }
    const Peer peer = world_.peer(event.link.to);
    if (!arrives || !peer.reachable) {
        lose({id, event.number}, arrives ? Fate::nobody : Fate::cut);
        return {};
    }
    Stream& stream = streams_.at(id);
    Stream& back = streams_.at(opposite(id));
    segment->arrived = true;
    stream.lost.erase(event.number);
    if (segment->message.type == "connect") {
        // A node cannot accept its own connection, because both ends would have one name.
        if (peer.listener != stream.to || stream.from == stream.to) {
            abandon(opposite(id), Sender::reset);
            return {};
        }
        back.sender = Sender::open;
        send_control(opposite(id), "connected");
    }
    std::vector<Segment> readable;
    while (!stream.segments.empty() && stream.segments.begin()->second.arrived) {
        readable.push_back(std::move(stream.segments.extract(stream.segments.begin()).mapped()));
        bytes_ -= readable.back().message.line.size() + message_overhead;
        world_.messages.ended(world_.now, readable.back().logged, Fate::arrived);
        stream.backoff = {};
    }
    const bool closed =
        stream.sender == Sender::closed && back.sender == Sender::closed && back.segments.empty();
    if (stream.segments.empty() && (closed || stream.sender == Sender::reset)) {
        forget(id);
    }
    return readable;
}

void Connections::discard(Stream& stream, std::uint64_t first) {
    for (auto each = stream.segments.lower_bound(first); each != stream.segments.end();
         each = stream.segments.erase(each)) {
        bytes_ -= each->second.message.line.size() + message_overhead;
        if (stream.lost.erase(each->first) == 0) {
            world_.messages.ended(world_.now, each->second.logged, Fate::nobody);
        }
    }
}

void Connections::abandon(std::uint64_t id, Sender state) {
    Stream& stream = streams_.at(id);
    Stream& back = streams_.at(opposite(id));
    if (back.sender == Sender::listening || back.sender >= Sender::silent) {
        forget(id);
        return;
    }
    discard(back);
    stream.sender = state;
    if (state == Sender::reset) {
        send_control(id, "reset");
    } else if (!stream.lost.empty()) {
        discard(stream, *stream.lost.begin());
    }
}

void Connections::forget(std::uint64_t id) {
    dialed_.erase(streams_.at(id).name);
    for (const std::uint64_t each : {id, opposite(id)}) {
        discard(streams_.at(each));
        streams_.erase(each);
    }
}

std::vector<std::uint64_t> Connections::streams_from(NodeId node) const {
    std::vector<std::uint64_t> ids;
    for (const auto& [id, stream] : streams_) {
        if (node_of(stream.from) == node && stream.sender != Sender::listening &&
            stream.sender != Sender::reset) {
            ids.push_back(id);
        }
    }
    return ids;
}

void Connections::node_ended(NodeId node, bool unpowered) {
    for (const std::uint64_t id : streams_from(node)) {
        abandon(id, unpowered ? Sender::silent : Sender::reset);
    }
}

void Connections::node_started(NodeId node) {
    node_ended(node, false);
}

}  // namespace squall::harness::lockstep
