// The messages between the nodes of a hosted cluster, alone or on connections.
#include <utility>

#include "harness/drivers/lockstep/hosted_cluster.hpp"
#include "harness/systems/dialect/body.hpp"
#include "history/assert.hpp"

namespace squall::harness::lockstep {

void HostedCluster::transmit(Member& sender,
                             PeerMessage&& message,
                             std::optional<std::string_view> meaning) {
    const nemesis::Link link{.from = sender.node.id(), .to = node_of(message.to)};
    ++traffic_.messages;
    traffic_.payload_bytes += message.line.size();
    const std::string_view shown = meaning.value_or(message.line);
    const dialect::Decoded decoded =
        is_control(message) || shown.empty()
            ? nullptr
            : observer_.sent(sender.node.server(), message.to, shown, now_);
    const std::string kind =
        awaits_messages_ && !is_control(message) && (!shown.empty() || message.type != "data")
            ? nemesis::json_message_kind(message.type, shown)
            : "";
    if (plan_.leader_by_messages) {
        const dialect::Standing standing = observer_.standing(sender.node.server());
        sender.node.infer_role(standing.role, standing.term);
    }
    if (!message.connection.empty()) {
        enter_connection(sender.node, std::move(message), decoded, kind);
        return;
    }
    if (!awaits_messages_ || link.from == link.to) {
        enter_link(link, message, decoded);
        return;
    }
    send_after_faults(link, kind, [this, link, held = std::move(message), decoded] {
        enter_link(link, held, decoded);
    });
}

bool HostedCluster::take_patience(const Member& sender, const PeerMessage& message) {
    if (!session_.offer.emulated || message.connection.empty() || message.type != "patience") {
        return false;
    }
    connections_.set_patience(
        sender.node.server(),
        message.connection,
        std::chrono::milliseconds(
            dialect::integer_of(dialect::value_at(message.line, "body.ms")).value_or(0)));
    return true;
}

void HostedCluster::enter_connection(HostedNode& sender,
                                     PeerMessage&& message,
                                     const dialect::Decoded& decoded,
                                     const std::string& kind) {
    const ServerId to = message.to;
    const std::string name = message.connection;
    const bool may_trigger = awaits_messages_ && !is_control(message);
    const auto ticket = connections_.write(sender.server(), std::move(message), decoded);
    if (!ticket) {
        sender.offer(Connections::control(to, sender.server(), name, "reset").line);
    } else if (may_trigger) {
        send_after_faults(
            {sender.id(), node_of(to)}, kind, [this, held = *ticket] { connections_.send(held); });
    } else {
        connections_.send(*ticket);
    }
}

void HostedCluster::enter_link(nemesis::Link link,
                               const PeerMessage& message,
                               const dialect::Decoded& decoded) {
    const auto log = [&](Fate fate, bool copy) {
        NodeMessage logged = log_entry(link, message, decoded);
        logged.fate = fate;
        logged.copy = copy;
        return messages_.add(now_, std::move(logged));
    };
    const auto sent = network_.send(
        now_, link, member(link.to).node.running(), message.type, message.line.size());
    const auto deliveries = sent.all();
    if (deliveries.empty()) {
        log(network_.cut(link) ? Fate::cut : Fate::dropped, false);
    }
    for (const auto& delivery : deliveries) {
        const bool copy = &delivery != &deliveries.back();
        bytes_in_flight_ += message.line.size() + message_overhead;
        events_.push(delivery.at,
                     sim::LineArrives{.link = link,
                                      .era = delivery.era,
                                      .addressee = message.to,
                                      .line = message.line,
                                      .logged = log(Fate::under_way, copy),
                                      .decoded = decoded});
    }
}

void HostedCluster::on(sim::LineArrives&& event) {
    if (event.link.to == 0) {
        result_arrives(event);
        return;
    }
    if (event.link.from == 0) {
        request_arrives(std::move(event));
        return;
    }
    bytes_in_flight_ -= event.line.size() + message_overhead;
    Member& receiver = member(event.link.to);
    const bool arrives = network_.arrives(event.link, event.era);
    const bool listens = receiver.node.up() && receiver.node.server() == event.addressee;
    messages_.ended(now_,
                    event.logged,
                    !arrives  ? Fate::cut
                    : listens ? Fate::arrived
                              : Fate::nobody);
    if (arrives && listens) {
        observer_.delivered(
            member(event.link.from).node.server(), receiver.node.server(), event.decoded);
        receiver.node.offer(std::move(event.line));
        advance(receiver);
    }
}

void HostedCluster::on(sim::SegmentArrives&& event) {
    Member& receiver = member(event.link.to);
    for (Connections::Segment& segment : connections_.arrive(event)) {
        SQUALL_ASSERT(receiver.node.up() && receiver.node.server() == segment.message.to);
        if (!is_control(segment.message)) {
            observer_.delivered(
                member(event.link.from).node.server(), segment.message.to, segment.decoded);
            arrived(event.link.from, segment.message);
        }
        receiver.node.deliver(std::move(segment.message.line));
    }
    advance(receiver);
}

Connections::Peer HostedCluster::peer(NodeId id) {
    const Member& owner = member(id);
    return {.listener = owner.node.up() ? owner.node.server() : 0,
            .running = owner.node.running(),
            .reachable = !owner.unpowered && owner.node.has_room()};
}

}  // namespace squall::harness::lockstep
