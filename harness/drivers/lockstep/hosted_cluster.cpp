#include "harness/drivers/lockstep/hosted_cluster.hpp"

#include <algorithm>
#include <ranges>
#include <utility>

#include <fmt/format.h>

#include "harness/drivers/lockstep/hello.hpp"
#include "harness/support/overloaded.hpp"
#include "history/assert.hpp"
#include "history/notes.hpp"

namespace squall::harness::lockstep {

namespace {

constexpr std::size_t network_bytes_max = std::size_t{256} << 20U;
constexpr std::size_t trace_bytes_max = std::size_t{1} << 30U;

/// A correct Raft sends a few messages per operation, heartbeat and node.
bool is_storm(std::uint64_t messages, std::uint64_t operations, Time now) {
    constexpr double reserve = 300'000;
    constexpr double per_second = 20'000;
    constexpr double per_operation = 200;
    return static_cast<double>(messages) > reserve + per_second * history::to_seconds(now) +
                                               per_operation * static_cast<double>(operations);
}

std::vector<std::string> stack_lines(std::string_view stack) {
    std::vector<std::string> lines;
    for (const auto line : std::views::split(stack, '\n')) {
        if (!line.empty()) {
            lines.push_back(quoted_line(std::string_view(line.begin(), line.end())));
        }
    }
    return lines;
}

}  // namespace

HostedCluster::HostedCluster(const Plan& plan,
                             HostSession& session,
                             sim::TraceFeed& traces,
                             sim::MessageLog& messages)
    : VirtualWorld(plan, traces, messages, [](NodeId, std::uint32_t) { return std::string(); }),
      plan_(plan),
      session_(session),
      observer_(plan, rule_setup()),
      held_(&observer_.rules()),
      connections_(plan,
                   {now_, network_, events_, messages, [this](NodeId id) { return peer(id); }}),
      members_stream_(plan.seed, "members"),
      exchange_(NodeNames(plan.nodes), true) {
    require_declared_faults();
    traces.checker().allow(variants_of(session.offer, plan));
    const bool reorders_syncs = plan.host_survives(independent_syncs) &&
                                std::ranges::count(session.offer.faults, independent_syncs) > 0;
    for (NodeId id = 1; id <= plan.nodes; ++id) {
        Member& added =
            members_.emplace_back(plan, id, session.offer.traces.contains("role"), reorders_syncs);
        add(added, added.node);
    }
    start_polling(plan);
}

void HostedCluster::start_node(NodeId id) {
    Member& owner = member(id);
    const nemesis::BackupStep backup = faults_.take_backup_step(id);
    const bool forgot = plan_.declared_limits.log_in_memory && owner.node.incarnation() > 0;
    if (forgot || owner.node.disk().rotten() || backup >= nemesis::BackupStep::restore) {
        observer_.rules().lost_state(owner.node.server());
    }
    observer_.started(owner.node.server());
    observer_.rules().clock_fault(owner.node.server(), owner.timers_late);
    owner.traced = 0;
    owner.previewed = 0;
    const auto& changed = faults_.changed_settings();
    if (backup == nemesis::BackupStep::restore) {
        owner.node.restore(now_, backup_);
        restored(id);
    } else if (backup == nemesis::BackupStep::wipe) {
        owner.node.replace(now_, owner.node.server());
    }
    begin_life(owner.node, changed.contains(id) ? changed.at(id) : nemesis::ChangedSettings());
    if (backup == nemesis::BackupStep::take) {
        backup_ = owner.node.files();
    }
    connections_.node_started(id);
    owner.stalls = {};
    tell_stalls(owner);
    if (faults_.paused(id)) {
        owner.node.pause();
    }
    advance(owner);
}

void HostedCluster::step_node(NodeId id, bool timer) {
    if (timer) {
        member(id).node.deadline_reached();
    }
    advance(member(id));
}

void HostedCluster::node_resumed(NodeId id) {
    advance(member(id));
}

void HostedCluster::node_ended(NodeId id) {
    stop(member(id));
    connections_.node_ended(id, member(id).unpowered);
    held_.forget(member(id).node.server());
    for (maelstrom::Exchange::Step& lost : exchange_.node_ended(id)) {
        carry_out(std::move(lost), client_latency(++client_messages_, true));
    }
}

void HostedCluster::stop(Member& owner) {
    if (std::exchange(owner.in_host, false) && !session_.failed) {
        unsent_.push_back(
            {owner.node.id(), 0, {}, now_, owner.node.line_from_squall(R"("type":"stop")") + "\n"});
    }
}

void HostedCluster::advance(Member& owner) {
    try {
        while (!session_.failed && owner.node.running() && advance_once(owner)) {
        }
    } catch (const HostFailure& failure) {
        host_failed(owner.node.id(), failure);
    }
    if (!session_.failed && owner.node.running()) {
        if (owner.node.stepping()) {
            await_free(owner, owner.node.busy_until());
        }
        set_timer(owner);
        tell_changes(owner);
    }
}

bool HostedCluster::advance_once(Member& owner) {
    HostedNode& node = owner.node;
    if (node.stepping() && now_ >= node.busy_until()) {
        if (std::ranges::count(unsent_, node.id(), &Unsent::node) > 0) {
            round_trip();
        }
        node.end_step();
        return true;
    }
    std::optional<Effect> effect = node.next_effect();
    if (const std::optional<Time> due = node.release_syncs(now_)) {
        events_.push(*due, sim::HostAlarm{sim::HostAlarm::Kind::sync, node.id()});
    }
    write_began(owner, node.begin_write(now_));
    if (effect) {
        preview_traces(owner, *effect);
        carry_out(owner, std::move(*effect));
        return true;
    }
    if (node.wants_step()) {
        step(owner);
    }
    return false;
}

void HostedCluster::step(Member& owner) {
    HostedNode& node = owner.node;
    unsent_.push_back({node.id(), node.incarnation(), node.name(), now_, node.begin_step(now_)});
    owner.step_began = now_;
    owner.in_host = true;
    if (session_.unbatched) {
        round_trip();
    }
}

void HostedCluster::round_trip() {
    for (const Unsent& each : unsent_) {
        session_.host.send(each.input);
    }
    for (const Unsent& each : unsent_) {
        try {
            receive(each);
        } catch (const HostFailure& failure) {
            host_failed(each.node, failure);
            break;
        }
    }
    unsent_.clear();
}

void HostedCluster::receive(const Unsent& sent) {
    session_.transcript.begin_step(sent.node, sent.at, sent.input, sent.incarnation != 0);
    if (sent.incarnation == 0) {
        return;
    }
    HostedNode& node = member(sent.node).node;
    Host& host = session_.host;
    host.send({});
    for (bool ended = false; !ended;) {
        const std::string_view line = host.receive();
        session_.transcript.add_line(line);
        Effect effect = read_effect(line, sent.name, plan_.nodes, session_.offer);
        ended = std::holds_alternative<StepEnd>(effect);
        trace_bytes_ += std::holds_alternative<checker::TraceBody>(effect) ? line.size() : 0;
        if (const auto* output = std::get_if<ProgramOutput>(&effect); output && output->is_log) {
            session_.transcript.add_errors(output->bytes);
        }

        // A node that was killed during its step has no effects.
        if (node.up() && node.incarnation() == sent.incarnation) {
            node.add(std::move(effect));
        }
    }
    if (&sent == &unsent_.back() && !host.unread().empty()) {
        throw HostFailure{.problem = "wrote after step_ok: " + quoted_line(host.unread())};
    }
    session_.transcript.add_errors(host.take_errors());
    ++core_steps_;
    if (is_storm(traffic_.messages, invoked_, now_)) {
        throw HostFailure{
            .problem = fmt::format("has sent {} messages between nodes so far, which is a storm",
                                   traffic_.messages),
            .remedy =
                "look for messages that trigger each other without end, or use fewer --nodes"};
    }
    if (trace_bytes_ > trace_bytes_max) {
        throw HostFailure{.problem = "has traced more than 1 GiB in one run",
                          .remedy = "lower --time-limit or --rate"};
    }
    if (bytes_in_flight_ + connections_.bytes() + node.waiting_bytes() > network_bytes_max) {
        throw HostFailure{.problem = "has more than 256 MiB of messages and writes waiting",
                          .remedy = "send smaller batches, or lower --rate"};
    }
}

void HostedCluster::carry_out(Member& owner, Effect&& effect) {
    HostedNode& node = owner.node;
    std::visit(Overloaded{[&](PeerMessage& message) {
                              if (!take_patience(owner, message)) {
                                  send_to_peer(owner, std::move(message));
                              }
                          },
                          [&](ClientResponse& response) { respond(owner, response); },
                          [&](checker::TraceBody& event) { trace(node, std::move(event)); },
                          [&](MembersReport& report) { node.set_members(std::move(report)); },
                          [&](CaughtPanic& panic) { exited(owner, std::move(panic)); },
                          [&](ProgramOutput& output) { hear(node.id(), output); },
                          [](DiskOperation&) {},
                          [](UndeclaredTrace&) {},
                          [](StepEnd&) {}},
               effect);
}

void HostedCluster::exited(Member& owner, CaughtPanic&& end) {
    // A node may refuse to start on damaged files. A program takes many steps for that.
    const HostedNode& node = owner.node;
    const bool excused = node.disk().rotten() && (node.in_first_step() || session_.offer.emulated);
    messages_.mark_unread(node.id(), owner.step_began);
    crashed(owner,
            excused           ? std::string(history::refused_to_start)
            : end.how.empty() ? "a panic in " + session_.transcript.place(node.id())
                              : end.how,
            std::move(end.message),
            excused,
            stack_lines(end.stack));
}

void HostedCluster::call_at(Time time, std::function<void()> callback) {
    SQUALL_ASSERT(time >= now_);
    callbacks_.emplace(++callbacks_added_, std::move(callback));
    events_.push(time, sim::HostAlarm{sim::HostAlarm::Kind::callback, callbacks_added_});
}

/// The effects between two disk operations happen at one instant, so a host may trace a sync after
/// the messages that waited for it. The rules need the event first.
void HostedCluster::preview_traces(Member& owner, const Effect& next) {
    if (owner.previewed > 0) {
        --owner.previewed;
        return;
    }
    const auto show = [&](const Effect& effect) {
        if (const auto* event = std::get_if<checker::TraceBody>(&effect)) {
            observer_.rules().traced({.node = owner.node.server(),
                                      .incarnation = owner.node.incarnation(),
                                      .sequence = owner.traced++,
                                      .raw_time_ns = now_.count(),
                                      .body = *event});
        }
    };
    show(next);
    for (const Effect& later : owner.node.later_effects()) {
        if (std::holds_alternative<DiskOperation>(later)) {
            break;
        }
        show(later);
        ++owner.previewed;
    }
}

void HostedCluster::trace(HostedNode& node, checker::TraceBody&& event) {
    use_node_ids(event);
    node.follow(event);
    const auto* role = std::get_if<checker::TraceRole>(&event);
    pre_votes_ = pre_votes_ || (role != nullptr && role->role == "pre_candidate");
    traces_.add(node.id(), node.incarnation(), now_, std::move(event));
}

void HostedCluster::on(sim::WriteEnds&& event) {
    Member& owner = member(event.node);
    // A write that was sped up leaves its former event behind.
    if (event.incarnation != owner.node.incarnation() || !owner.node.up() ||
        now_ < owner.node.disk().idle_at()) {
        return;
    }
    owner.node.end_write();
    if (owner.node.doom().empty()) {
        advance(owner);
        return;
    }
    // After a failed sync, the page cache shows data that the disk will never get. Few programs
    // survive that, so the machine reboots.
    owner.power_cut_due = owner.power_cut_due.value_or(nemesis::PowerFault());
    if (owner.node.running()) {
        die_of_disk(owner);
    }
}

void HostedCluster::on(sim::HostAlarm&& event) {
    switch (event.kind) {
        case sim::HostAlarm::Kind::retransmission:
            if (std::optional<PeerMessage> reset = connections_.retransmit(event.subject)) {
                Member& sender = member(node_of(reset->to));
                sender.node.deliver(std::move(reset->line));
                advance(sender);
            }
            break;
        case sim::HostAlarm::Kind::sync:
            advance(member(static_cast<NodeId>(event.subject)));
            break;
        case sim::HostAlarm::Kind::call:
            make_calls(event.subject);
            break;
        case sim::HostAlarm::Kind::callback:
            callbacks_.extract(event.subject).mapped()();
            break;
    }
}

void HostedCluster::host_failed(NodeId id, const HostFailure& failure) {
    session_.failed = true;
    std::string errors = session_.host.take_errors();
    session_.transcript.add_errors(errors);
    const std::string words = fmt::format("in {}, the {} {}",
                                          session_.transcript.place(id),
                                          session_.offer.emulated ? "program" : "host",
                                          failure.problem);
    SQUALL_ASSERT(failure.remedy.empty() || !failure.crash);
    // The emulator reports each end of its program, so any other end happened outside it.
    const std::string remedy = failure.crash && session_.offer.emulated
                                   ? "the emulator was not loaded or failed, so see the node's log"
                                   : failure.remedy;
    const bool limit = !remedy.empty();
    if (limit) {
        violation_ = {
            .name = "protocol",
            .detector = "protocol",
            .verdict = checker::Verdict::unknown,
            .reason = fmt::format("a limit of the simulator was reached: {}; {}", words, remedy),
            .details = stack_lines(failure.stack),
            .node = id};
    } else if (failure.crash && id != 0) {
        messages_.mark_unread(id, member(id).step_began);
        crashed(member(id), words, std::move(errors));
    } else {
        violation_ = {.name = "protocol",
                      .detector = "protocol",
                      .verdict = checker::Verdict::invalid,
                      .reason = words,
                      .node = id};
    }
    inputs_.emplace_back(ViolationFound{.only_limit = limit});
}

}  // namespace squall::harness::lockstep
