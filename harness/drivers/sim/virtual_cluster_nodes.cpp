// The simulated cluster: what nodes do by themselves - step, send, write, wait.
#include <algorithm>
#include <utility>

#include "harness/drivers/sim/client_requests.hpp"
#include "harness/drivers/sim/virtual_cluster.hpp"
#include "harness/run/server_ids.hpp"
#include "harness/systems/messages/neutral_message.hpp"

namespace squall::harness::sim {

namespace {

std::uint64_t payload_of(const raft::Message& message) {
    std::uint64_t bytes = 0;
    if (const auto* append = std::get_if<raft::AppendRequest>(&message)) {
        for (const raft::Entry& entry : append->entries) {
            bytes += entry.data.size();
        }
    } else if (const auto* chunk = std::get_if<raft::SnapshotChunk>(&message)) {
        bytes = chunk->data.size();
    }
    return bytes;
}

}  // namespace

void VirtualCluster::run_node(Member& member) {
    VirtualNode& node = member.node;
    if (!node.running() || !node.has_input()) {
        return;
    }
    if (now_ >= node.busy_until()) {
        raft::server::Output* output = nullptr;
        ++core_steps_;
        if (!survives(member, [&] {
                output = &node.step(now_);
                codec_.check(output->messages);
            })) {
            return;
        }
        carry_out(member, *output);
    }
    if (node.has_input()) {
        await_free(member, node.busy_until());
    }
}

void VirtualCluster::observe_step(VirtualNode& stepped) {
    ObservedStep step = stepped.last_step(now_);
    if (invalid_) {
        step.inputs = {};  // The other rules hold for genuine messages.
    }
    const ObservedNode& observed = rules_.observe(step, now_);
    if (step_rules_) {
        step_rules_->observe(step,
                             observed,
                             rules_.cluster(),
                             {stepped.status(), stepped.own_deadline(), stepped.progress()});
    }
    if (!input_rules_) {
        return;
    }
    for (const raft::Envelope& envelope : step.output.messages) {
        input_rules_->sent(envelope, observed);
    }
    if (invalid_) {
        input_rules_->delivered(
            invalid_->first, invalid_->second, stepped.status(), step.output, observed);
    }
}

void VirtualCluster::deliver_invalid(Member& member, const raft::Envelope& genuine) {
    VirtualNode& target = member.node;
    if (!target.idle(now_)) {
        return;
    }
    const raft::Status before = target.status();
    auto message = input_rules_->derive(genuine, before, target.members(), target.disk_id());
    if (message && target.offer<raft::server::PeerInput>(message->envelope)) {
        invalid_.emplace(std::move(*message), before);
        run_node(member);
        if (const ObservedNode* observed = rules_.cluster().find(target.server());
            observed != nullptr && !target.up()) {
            input_rules_->crashed_on(invalid_->first, *observed);
        }
        invalid_.reset();
    }
}

void VirtualCluster::carry_out(Member& member, raft::server::Output& output) {
    VirtualNode& node = member.node;
    if (!survives(member, [&] { observe_step(node); })) {
        return;
    }
    begin_write(member);
    if (!node.up()) {
        return;
    }
    // Most steps are heartbeats, which cannot change the members.
    const bool eventful = !output.trace.empty() || !output.persist.empty();
    traces_.add(node.id(), node.incarnation(), now_, std::move(output.trace));
    if (const std::optional<Time> due = node.take_snapshot_due()) {
        events_.push(*due, SnapshotEncoded{node.id(), node.incarnation()});
    }
    if (members_change_ && eventful) {
        peers_.follow(node.server(), node.members());
    }
    for (raft::Envelope& envelope : output.messages) {
        send(std::move(envelope));
    }
    for (raft::server::ClientReply& reply : output.replies) {
        if (std::erase(member.unanswered, reply.token) == 0 && reply.token != operators_token) {
            strays_.add(node.id(), AnswerLog::Stray::unasked, describe(reply.token));
            continue;
        }
        if (probing_ && reply.token < tokens_end) {
            probe_responses_.insert_or_assign(reply.token, std::move(reply.reply));
            continue;
        }
        answer(reply.token, to_node_reply(std::move(reply.reply)), node.id());
    }
    set_timer(member);
    tell_changes(member);
}

void VirtualCluster::send(raft::Envelope&& envelope) {
    ++traffic_.messages;
    traffic_.payload_bytes += payload_of(envelope.message);
    if (node_of(envelope.to) - 1 >= members_.size()) {
        return;
    }
    VirtualPeers::Target target = VirtualPeers::Target::member;
    if (members_change_) {
        target = gate_.lets_out(gate_message(envelope)) ? peers_.route(now_, envelope, false)
                                                        : VirtualPeers::Target::nobody;
        if (target == VirtualPeers::Target::nobody) {
            messages_.sent(now_, envelope, Fate::nobody);
            return;
        }
        keep_response(envelope);
    }
    const bool to_stray = target == VirtualPeers::Target::stray;
    if (!awaits_messages_) {
        transmit(std::move(envelope), to_stray);
        return;
    }
    const nemesis::Link link{.from = node_of(envelope.from), .to = node_of(envelope.to)};
    const std::string_view kind = message_kind(envelope.message);
    send_after_faults(link, kind, [this, held = std::move(envelope), to_stray]() mutable {
        transmit(std::move(held), to_stray);
    });
}

void VirtualCluster::transmit(raft::Envelope&& envelope, bool to_stray) {
    const nemesis::Link link{.from = node_of(envelope.from), .to = node_of(envelope.to)};
    const std::size_t bytes = network_.needs_sizes(link) ? raft::encode(envelope).size() : 0;
    const auto sent = network_.send(
        now_, link, member(link.to).node.running(), raft::name_of(envelope.message), bytes);
    const auto deliveries = sent.all();
    const std::uint32_t stray =
        to_stray ? member(link.to).stray_started.value_or(Stray{}).directory : 0;
    if (deliveries.empty()) {
        messages_.sent(now_, envelope, network_.cut(link) ? Fate::cut : Fate::dropped);
        return;
    }
    for (std::size_t i = 0; i + 1 < deliveries.size(); ++i) {
        const MessageLog::Id logged = messages_.sent(now_, envelope, Fate::under_way, true);
        events_.push(deliveries[i].at, MessageArrives{envelope, deliveries[i].era, logged, stray});
    }
    const MessageLog::Id logged = messages_.sent(now_, envelope, Fate::under_way);
    events_.emplace<MessageArrives>(
        deliveries.back().at, std::move(envelope), deliveries.back().era, logged, stray);
}

void VirtualCluster::begin_write(Member& member) {
    if (!member.node.can_write()) {
        return;
    }
    std::optional<Time> end;
    const auto write = [&] {
        end = storage_rules_
                  ? member.node.begin_write(
                        now_, &*storage_rules_, rules_.cluster().find(member.node.server()))
                  : member.node.begin_write(now_);
    };
    if (!survives(member, write)) {
        return;
    }
    write_began(member, end);
}

void VirtualCluster::on(MessageArrives&& event) {
    const nemesis::Link link{.from = node_of(event.envelope.from),
                             .to = node_of(event.envelope.to)};
    Member& receiver = member(link.to);
    const bool arrives = network_.arrives(link, event.era) &&
                         (!gate_.is_closed() || gate_.lets_in(gate_message(event.envelope)));
    messages_.ended(now_,
                    event.logged,
                    !arrives                                 ? Fate::cut
                    : receiver.node.up() && event.stray == 0 ? Fate::arrived
                                                             : Fate::nobody);
    if (event.stray != 0) {
        if (arrives && receiver.stray &&
            receiver.stray_started.value_or(Stray{}).directory == event.stray) {
            step_stray(receiver, now_, raft::server::PeerInput{std::move(event.envelope)});
        }
        return;
    }
    if (arrives && input_rules_) {
        deliver_invalid(receiver, event.envelope);
    }
    if (!arrives || !receiver.node.up()) {
        return;
    }
    // A paused node's buffers take what fits; the rest is lost like on any broken connection.
    static_cast<void>(receiver.node.offer<raft::server::PeerInput>(std::move(event.envelope)));
    run_node(receiver);
}

void VirtualCluster::step_node(NodeId id, bool timer) {
    if (timer) {
        static_cast<void>(member(id).node.offer<raft::server::TickInput>());
    }
    run_node(member(id));
}

void VirtualCluster::on(SnapshotEncoded&& event) {
    Member& owner = member(event.node);
    if (event.incarnation == owner.node.incarnation() && owner.node.up()) {
        owner.node.snapshot_encoded();
        if (owner.node.running()) {
            begin_write(owner);
        }
    }
}

void VirtualCluster::on(WriteEnds&& event) {
    Member& owner = member(event.node);
    // A write that was sped up leaves its former event behind.
    if (event.incarnation != owner.node.incarnation() || !owner.node.up() ||
        now_ < owner.node.disk().idle_at()) {
        return;
    }
    owner.node.end_write();
    if (owner.node.running() && !owner.node.doom().empty()) {
        die_of_disk(owner);
    } else if (owner.node.running()) {
        begin_write(owner);
        run_node(owner);
    }
}

}  // namespace squall::harness::sim
