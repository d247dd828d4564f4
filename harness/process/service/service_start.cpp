#include "harness/process/service/service_start.hpp"

#include <algorithm>
#include <chrono>
#include <limits>
#include <utility>

#include <boost/asio/io_context.hpp>
#include <fmt/format.h>
#include <fmt/ranges.h>

#include "harness/services/template.hpp"

namespace squall::harness::process {

namespace {

constexpr auto pause = std::chrono::milliseconds(50);
constexpr ClientId asker = std::numeric_limits<ClientId>::max();
constexpr const char* key = "squall-start";
constexpr std::size_t answer_bytes_shown = 200;
constexpr unsigned ok_from = 200;
constexpr unsigned ok_below = 300;

}  // namespace

ServiceStart::ServiceStart(boost::asio::io_context& io,
                           const services::Description& service,
                           const ServiceNetwork& network,
                           ServiceTransport& transport,
                           std::map<NodeId, services::NodePlace> places)
    : io_(io),
      service_(service),
      network_(network),
      transport_(transport),
      places_(std::move(places)),
      timer_(io) {
    for (const services::SetupStep& step : service.setup) {
        for (const auto& [node, place] : places_) {
            if ((node == 1 && step.first) || (node != 1 && step.others)) {
                steps_.push_back({.node = node,
                                  .request = services::setup_request(service, step, node, places_),
                                  .answer = services::Pattern(services::fill(
                                      step.answer, {{"nodes", std::to_string(places_.size())}}))});
            }
        }
    }
    std::ranges::reverse(steps_);
}

ServiceStart::~ServiceStart() {
    if (connection_) {
        connection_->close();
    }
}

bool ServiceStart::has_joined(NodeId latest) {
    if (service_.join.empty()) {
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
    timer_.expires_after(pause);
    timer_.async_wait([this, what](const boost::system::error_code& error) {
        if (!error) {
            (this->*what)();
        }
    });
}

std::string ServiceStart::awaits() {
    if (steps_.empty()) {
        return {};
    }
    if (!std::exchange(begun_, true)) {
        ask();
    }
    const Step& step = steps_.back();
    const std::string request = step.request.words.empty()
                                    ? step.request.method + " " + step.request.path
                                    : fmt::format("{}", fmt::join(step.request.words, " "));
    return fmt::format(
        "{} did not carry out {} of [[setup]]: {}", places_.at(step.node).name, request, said_);
}

void ServiceStart::ask() {
    const Step& step = steps_.back();
    const services::NodePlace& place = places_.at(step.node);
    connection_ = open_to(service_, io_, network_.client_socket(), {place.host, place.client_port});
    connection_->ask(step.request, [this](const HttpConnection::Outcome& outcome) {
        const auto* answer = std::get_if<services::HttpAnswer>(&outcome);
        if (answer != nullptr && answer->status >= ok_from && answer->status < ok_below &&
            steps_.back().answer.fits(answer->body)) {
            steps_.pop_back();
            said_ = "no answer";
        } else if (answer != nullptr) {
            said_ =
                fmt::format("{} {}", answer->status, answer->body.substr(0, answer_bytes_shown));
        }
        if (!steps_.empty()) {
            later(&ServiceStart::ask);
        }
    });
}

}  // namespace squall::harness::process
