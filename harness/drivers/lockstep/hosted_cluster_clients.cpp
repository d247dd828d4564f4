// The clients of a hosted cluster. An outcome is decided when the node sends its response, and then
// travels to the client, so a kill cannot take back a response that has left.
#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "harness/drivers/lockstep/hosted_cluster.hpp"
#include "harness/systems/maelstrom/errors.hpp"
#include "harness/systems/maelstrom/messages.hpp"

namespace squall::harness::lockstep {

using maelstrom::Exchange;

namespace {

/// The writes after the run have ids that no operation reaches. Reports do not show them.
constexpr OpId first_extra_write = OpId{1} << 62U;

}  // namespace

void HostedCluster::invoke(const Invocation& invocation) {
    const std::string& function = invocation.request.function;
    if (workloads::is_mutation(function) && !workloads::is_conditional(function)) {
        last_write_ = invocation;
    }
    ++invoked_;
    ask(invocation);
}

void HostedCluster::ask(const Invocation& invocation) {
    open_.emplace(invocation.op, invocation.client);
    carry_out(exchange_.invoke(invocation), {});
}

void HostedCluster::abandon(OpId op) {
    exchange_.abandon(op);
    open_.erase(op);
}

void HostedCluster::write_something() {
    if (last_write_) {
        Invocation write = *last_write_;
        write.op = first_extra_write + ++extra_writes_;
        write.node = static_cast<NodeId>(extra_writes_ % plan_.nodes + 1);
        write.pinned = false;
        // A client of a service has one request at a time.
        write.client += session_.offer.emulated ? static_cast<ClientId>(extra_writes_ << 16U) : 0;
        invoke(write);
    }
}

void HostedCluster::carry_out(Exchange::Step step, Duration delay, sim::MessageLog::Id logged) {
    for (auto* send = std::get_if<Exchange::Send>(&step); send != nullptr;
         send = std::get_if<Exchange::Send>(&step)) {
        const HostedNode& target = member(send->node).node;
        messages_.ended(now_ + delay, std::exchange(logged, 0), Fate::arrived);
        const sim::MessageLog::Id asked =
            extra_writes_ > 0 ? 0 : messages_.asked(now_ + delay, open_.at(send->op), send->node);
        delay += client_latency(++client_messages_, false);
        if (!target.up()) {
            messages_.ended(now_ + delay, asked, Fate::nobody);
            step = exchange_.refused(send->op);
            continue;
        }
        std::string line = std::move(send->line);
        line.pop_back();
        if (target.server() != target.id()) {
            const std::string usual = fmt::format(R"("dest":"n{}")", target.id());
            line.replace(
                line.find(usual), usual.size(), fmt::format(R"("dest":"{}")", target.name()));
        }
        events_.push(now_ + delay,
                     sim::LineArrives{.link = {0, send->node},
                                      .addressee = target.incarnation(),
                                      .op = send->op,
                                      .line = std::move(line),
                                      .logged = asked});
        return;
    }
    auto& done = std::get<Exchange::Done>(step);
    open_.erase(done.op);
    answers_.emplace(done.op, std::move(done.answer));
    events_.push(now_ + delay,
                 sim::LineArrives{.link = {0, 0}, .op = done.op, .line = {}, .logged = logged});
}

void HostedCluster::request_arrives(sim::LineArrives&& event) {
    Member& target = member(event.link.to);
    const bool taken = target.node.up() && target.node.incarnation() == event.addressee;
    messages_.ended(now_, event.logged, taken ? Fate::arrived : Fate::nobody);
    if (taken) {
        if (target.node.has_room()) {
            held_.arrived(target.node.server(), event.line);
        }
        target.node.offer(std::move(event.line));
        advance(target);
    }
}

void HostedCluster::respond(const Member& owner, const ClientResponse& response) {
    const maelstrom::Envelope& envelope = response.envelope;
    held_.answered(envelope);
    Exchange::Heard heard = exchange_.heard(envelope, response.line);
    if (heard.breach) {
        breaches_.add(owner.node.id(), *heard.breach, response.line);
    }
    if (!heard.step) {
        return;
    }
    const bool error = envelope.type == "error";
    const sim::MessageLog::Id logged =
        extra_writes_ > 0
            ? 0
            : messages_.add(
                  now_,
                  {.from = owner.node.id(),
                   .client = maelstrom::client_of(envelope.dest).value_or(0),
                   .name = "reply",
                   .agreed = !error,
                   .word = error
                               ? std::string(maelstrom::find_error(envelope.code.value_or(-1)).slug)
                               : ""});
    carry_out(std::move(*heard.step), client_latency(++client_messages_, true), logged);
}

void HostedCluster::result_arrives(const sim::LineArrives& event) {
    messages_.ended(now_, event.logged, Fate::arrived);
    complete(event.op, std::move(answers_.extract(event.op).mapped()));
}

void HostedCluster::complete(OpId op, Answer answer) {
    if (op > first_extra_write) {
        written_ = written_ || answer.outcome == history::Outcome::ok;
    } else {
        inputs_.emplace_back(Replied{op, std::move(answer)});
    }
}

}  // namespace squall::harness::lockstep
