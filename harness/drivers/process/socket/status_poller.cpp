#include "harness/drivers/process/socket/status_poller.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

#include <fmt/format.h>

namespace squall::harness::process {

namespace {

constexpr auto poll_interval = std::chrono::milliseconds(100);
constexpr auto interval_without_leader = std::chrono::milliseconds(50);
constexpr auto answer_owed_within = std::chrono::milliseconds(300);

}  // namespace

StatusPoller::StatusPoller(NodeAccess access,
                           const systems::SocketSystem& system,
                           AnswerLog& strays,
                           OnObserved on_observed)
    : access_(std::move(access)),
      system_(system),
      strays_(strays),
      on_observed_(std::move(on_observed)) {
    for (NodeId node = 1; node <= access_.nodes; ++node) {
        asked_.emplace(node, Asked{});
    }
}

void StatusPoller::ask_all() {
    for (auto& [node, asked] : asked_) {
        ask(node, asked);
    }
    access_.call_later(leader_known() ? poll_interval : interval_without_leader,
                       [weak = std::weak_ptr(self_)] {
                           if (const auto self = weak.lock()) {
                               (*self)->ask_all();
                           }
                       });
}

StatusPoller::~StatusPoller() {
    for (auto& [node, asked] : asked_) {
        if (asked.connection) {
            asked.connection->close();
        }
    }
}

bool StatusPoller::leader_known() const {
    return std::any_of(
        asked_.begin(), asked_.end(), [](const auto& entry) { return entry.second.leads; });
}

void StatusPoller::ask(NodeId node, Asked& asked) {
    if (asked.request != 0) {
        // It still may answer, as a paused node does when it goes on: the question stays open.
        if (access_.now() - asked.since > answer_owed_within) {
            silent(node, asked);
        }
        return;
    }
    if (!asked.connection) {
        asked.connection = access_.dial(
            node,
            {.received = [this, node](const auto& message) { on_message(node, message); },
             .closed = [this, node](bool) { on_closed(node); }});
    }
    asked.request = next_request_++;
    asked.since = access_.now();
    asked.connection->send(system_.status_request(asked.request));
}

void StatusPoller::on_message(NodeId node, const systems::FromNode& message) {
    Asked& asked = asked_.at(node);
    const auto* status = std::get_if<systems::StatusReply>(&message);
    if (status == nullptr || status->request != asked.request) {
        // The question stays open until it is answered, so there is no late answer.
        const std::uint64_t request =
            std::visit([](const auto& each) { return each.request; }, message);
        strays_.add(node,
                    status == nullptr ? AnswerLog::Stray::elsewhere : AnswerLog::Stray::unasked,
                    fmt::format("request {}, to Squall, which asks for the status", request));
        return;
    }
    asked.request = 0;
    asked.leads = status->observed.role == "leader";
    Observed observed = status->observed;
    observed.node = node;
    on_observed_(observed);
}

void StatusPoller::on_closed(NodeId node) {
    Asked& asked = asked_.at(node);
    asked.connection.reset();
    asked.request = 0;
    silent(node, asked);
}

void StatusPoller::silent(NodeId node, Asked& asked) {
    asked.leads = false;
    Observed observed;
    observed.node = node;
    observed.role = "unknown";
    on_observed_(observed);
}

}  // namespace squall::harness::process
