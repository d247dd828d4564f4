#include "harness/drivers/process/service/service_status.hpp"

#include <algorithm>
#include <limits>
#include <utility>

namespace squall::harness::process {

namespace {

constexpr auto status_interval = std::chrono::milliseconds(100);
constexpr auto serves_until = std::chrono::seconds(1);
constexpr auto silent_after = std::chrono::milliseconds(300);
/// Starting a process for each question costs more, so a command gets this multiple of the times.
constexpr int command_slowdown = 4;

/// A client for each node that no workload has.
[[nodiscard]] ClientId prober_of(NodeId node) {
    return std::numeric_limits<ClientId>::max() - node;
}

}  // namespace

ServiceStatus::ServiceStatus(ServiceHooks& hooks,
                             ServiceTransport& transport,
                             ServiceLogs& logs,
                             std::function<void(Observed)> observed)
    : hooks_(hooks),
      transport_(transport),
      logs_(logs),
      observed_(std::move(observed)),
      timer_(hooks.runtime()) {}

void ServiceStatus::poll() {
    logs_.look();
    for (const auto& [node, place] : hooks_.places()) {
        ask(node);
    }
    timer_.start(status_interval, [this] { poll(); });
}

NodeId ServiceStatus::leader() const {
    const Observed* best = nullptr;
    for (const auto& [id, node] : nodes_) {
        const Observed& seen = node.latest;
        if (seen.up && seen.role == "leader" && (best == nullptr || seen.term > best->term)) {
            best = &seen;
        }
    }
    return best == nullptr ? 0 : best->node;
}

std::string ServiceStatus::problem_of(NodeId node) const {
    const auto found = nodes_.find(node);
    return found == nodes_.end() ? "" : found->second.problem;
}

void ServiceStatus::ask(NodeId node) {
    const auto& status = hooks_.service().status;
    const bool command = status && !status->request.hook.command.empty();
    Node& asked = nodes_[node];
    const Duration elapsed = hooks_.runtime().now() - asked.since;
    // It may answer yet, as a paused node does when it goes on.
    if (asked.waits && elapsed > silent_after * (command ? command_slowdown : 1)) {
        tell(node, {});
    }
    if (asked.waits || (command && elapsed < status_interval * command_slowdown)) {
        return;
    }
    asked.waits = true;
    asked.since = hooks_.runtime().now();
    if (!status) {
        transport_.ask(
            prober_of(node), node, {"read", probed_key, {}}, [this, node](const auto& outcome) {
                hear_read(node, outcome);
            });
        return;
    }
    asked.call = hooks_.call(
        node,
        services::filled(status->request, hooks_.names(node)),
        [this, node, &question = *status](const auto& result) {
            hear_status(node, question, result);
        },
        true);
}

void ServiceStatus::hear_status(NodeId node,
                                const services::StatusQuestion& question,
                                const ServiceHooks::Result& result) {
    Node& asked = nodes_.at(node);
    asked.waits = false;
    asked.problem = result.problem;
    if (!result.answer) {
        tell(node, {});
        return;
    }
    if (!leader_seen_) {
        leaderless_ = result.answer->body;
    }
    if (hooks_.service().transfer && result.problem.empty()) {
        asked.id = services::self_in(question, *result.answer);
    }
    tell(node, services::observed_in(question, *result.answer));
}

/// A node is up if it serves, or sends clients to another node while one serves. A client program
/// may say the same of a node that does not listen yet; then nobody serves, mostly.
void ServiceStatus::hear_read(NodeId node, const ServiceTransport::Outcome& outcome) {
    Node& asked = nodes_.at(node);
    asked.waits = false;
    const auto* reply = std::get_if<NodeReply>(&outcome);
    if (const auto* refused = std::get_if<ServiceTransport::Refused>(&outcome)) {
        asked.problem = refused->why;
    } else if (const auto* lost = std::get_if<ServiceTransport::Lost>(&outcome)) {
        asked.problem = lost->why;
    } else if (reply != nullptr) {
        asked.problem = reply->text.empty() ? reply->error : reply->text;
        served_ = reply->status == NodeReply::Status::ok ? hooks_.runtime().now() : served_;
    }
    Observed observed;
    observed.up =
        reply != nullptr && hooks_.runtime().now() - served_ < serves_until &&
        (reply->status == NodeReply::Status::ok || reply->status == NodeReply::Status::not_leader);
    tell(node, observed);
}

void ServiceStatus::tell(NodeId node, Observed observed) {
    observed.node = node;
    leader_seen_ = leader_seen_ || observed.role == "leader";
    if (observed.role.empty() || observed.role == "unknown") {
        const ServiceLogs::Role said = logs_.role(node);
        observed.role = said.name;
        observed.term = std::max(observed.term, said.term);
    }
    nodes_.at(node).latest = observed;
    observed_(observed);
}

}  // namespace squall::harness::process
