#include "harness/drivers/process/service/service_start.hpp"

#include <algorithm>
#include <chrono>
#include <limits>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "harness/systems/services/answer_text.hpp"
#include "harness/systems/services/template.hpp"

namespace squall::harness::process {

namespace {

constexpr auto pause = std::chrono::milliseconds(50);
constexpr ClientId asker = std::numeric_limits<ClientId>::max();
constexpr const char* key = "squall-start";
constexpr std::size_t answer_bytes_shown = 200;

}  // namespace

ServiceStart::ServiceStart(ServiceHooks& hooks, ServiceTransport& transport, OnCapture on_capture)
    : hooks_(hooks),
      transport_(transport),
      timer_(hooks.runtime()),
      on_capture_(std::move(on_capture)) {
    const std::vector<services::SetupStep>& setup = hooks.service().setup;
    for (std::size_t index = 0; index < setup.size(); ++index) {
        for (const auto& [node, place] : hooks.places()) {
            if (node == 1 ? setup[index].first : setup[index].others) {
                steps_.push_back({node, index});
            }
        }
    }
    std::ranges::reverse(steps_);
}

bool ServiceStart::has_joined(NodeId latest) {
    if (hooks_.service().join.empty()) {
        return true;
    }
    if (latest_ != latest) {
        latest_ = latest;
        joined_ = false;
        write();
    }
    return joined_;
}

void ServiceStart::write() {
    transport_.ask(asker,
                   1,
                   {"write", key, static_cast<std::int64_t>(latest_)},
                   [this](const ServiceTransport::Outcome& outcome) {
                       const auto* reply = std::get_if<NodeReply>(&outcome);
                       const bool done = reply != nullptr && reply->status == NodeReply::Status::ok;
                       later(done ? &ServiceStart::read : &ServiceStart::write);
                   });
}

void ServiceStart::read() {
    transport_.ask(asker, latest_, {"read", key, {}}, [this](const auto& outcome) {
        const auto* reply = std::get_if<NodeReply>(&outcome);
        // Some nodes send readers to the leader.
        joined_ = reply != nullptr &&
                  (reply->status == NodeReply::Status::not_leader ||
                   (reply->status == NodeReply::Status::ok &&
                    reply->value == history::Value(static_cast<std::int64_t>(latest_))));
        if (!joined_) {
            later(&ServiceStart::read);
        }
    });
}

void ServiceStart::later(void (ServiceStart::*what)()) {
    timer_.start(pause, [this, what] { (this->*what)(); });
}

std::string ServiceStart::awaits() {
    if (steps_.empty()) {
        if (starting_.empty()) {
            return {};
        }
        const NodeId node = starting_.begin()->first;
        return fmt::format("{} did not carry out node.after_start: {}",
                           hooks_.places().at(node).name,
                           failing_.contains(node) ? failing_.at(node) : "no response");
    }
    if (!std::exchange(begun_, true)) {
        ask();
    }
    const Step& step = steps_.back();
    const services::HttpRequest asked =
        services::filled(hooks_.service().setup[step.index].request, hooks_.names(step.node));
    const std::vector<std::string>& words = asked.words.empty() ? asked.hook.command : asked.words;
    const std::string request = !asked.hook.op.empty() ? asked.hook.op
                                : words.empty()        ? asked.method + " " + asked.path
                                                       : fmt::format("{}", fmt::join(words, " "));
    return fmt::format("{} did not carry out {} of [[setup]]: {}",
                       hooks_.places().at(step.node).name,
                       request,
                       said_);
}

std::string ServiceStart::problem_with(const services::SetupStep& step,
                                       const ServiceHooks::Result& result) const {
    if (!result.answer || !result.problem.empty()) {
        return result.problem;
    }
    const services::Names count{{"nodes", std::to_string(hooks_.places().size())}};
    return Pattern(services::fill(step.answer, count)).fits(result.answer->body)
               ? ""
               : fmt::format("{} {}",
                             result.answer->status,
                             result.answer->body.substr(0, answer_bytes_shown));
}

/// Returns the problem if the response lacks a value. `step` is invalid afterwards.
std::string ServiceStart::capture(const services::SetupStep& step, const std::string& response) {
    if (step.captures.empty()) {
        return {};
    }
    services::Names all = captured_;
    for (const auto& [name, place] : step.captures) {
        all[name] = services::value_at(response, place);
        if (all[name].empty()) {
            return fmt::format("the response has no value for capture.{}: {}",
                               name,
                               response.substr(0, answer_bytes_shown));
        }
    }
    captured_ = std::move(all);
    on_capture_(captured_);
    return {};
}

void ServiceStart::ask() {
    const auto [node, index] = steps_.back();
    const auto heard = [this, position = index](const ServiceHooks::Result& result) {
        const services::SetupStep& step = hooks_.service().setup[position];
        said_ = problem_with(step, result);
        if (said_.empty() && result.answer) {
            said_ = capture(step, result.answer->body);
        }
        if (said_.empty()) {
            steps_.pop_back();
            said_ = "no response";
        }
        if (!steps_.empty()) {
            later(&ServiceStart::ask);
        }
    };
    call_ = hooks_.call(
        node, services::filled(hooks_.service().setup[index].request, hooks_.names(node)), heard);
}

std::vector<std::string> ServiceStart::remarks() const {
    std::vector<std::string> sentences;
    sentences.reserve(failing_.size());
    for (const auto& [node, problem] : failing_) {
        sentences.push_back(fmt::format("node.after_start was still failing on {} at the end: {}",
                                        hooks_.places().at(node).name,
                                        problem));
    }
    return sentences;
}

void ServiceStart::started(NodeId node) {
    failing_.erase(node);
    if (hooks_.service().after_start) {
        starting_.erase(node);
        starting_.emplace(node, Starting{.timer = ServiceTimer(hooks_.runtime())});
        call_after_start(node);
    }
}

void ServiceStart::call_after_start(NodeId node) {
    // A timer that has already expired still fires after its node has ended.
    const auto found = starting_.find(node);
    const auto& hook = hooks_.service().after_start;
    if (found == starting_.end() || !hook) {
        return;
    }
    const auto again = [this, node] {
        starting_.at(node).timer.start(pause, [this, node] { call_after_start(node); });
    };
    if (services::awaits_capture(hook->request)) {
        again();
        return;
    }
    found->second.call =
        hooks_.call(node,
                    services::filled(hook->request, hooks_.names(node)),
                    [this, node, again, step = *hook](const ServiceHooks::Result& result) {
                        std::string problem = problem_with(step, result);
                        if (problem.empty()) {
                            starting_.erase(node);
                            failing_.erase(node);
                        } else {
                            failing_[node] = std::move(problem);
                            again();
                        }
                    });
}

}  // namespace squall::harness::process
