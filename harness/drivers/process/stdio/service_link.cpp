#include "harness/drivers/process/stdio/service_link.hpp"

#include <utility>

#include "harness/support/os/timer.hpp"

namespace squall::harness::process {
namespace {

constexpr std::size_t service_bytes_in_flight_max = std::size_t{64} << 20U;

}  // namespace

ServiceLink::ServiceLink(boost::asio::io_context& io, const Plan& plan, Respond respond)
    : services_(plan.seed), latency_(plan.latency), respond_(std::move(respond)), timer_(io) {}

bool ServiceLink::send(NodeId from, std::string_view line) {
    if (bytes_ > service_bytes_in_flight_max) {
        return false;
    }
    enqueue(from, false, std::string(line));
    wait_for_next();
    return true;
}

void ServiceLink::node_ended(NodeId node) {
    for (InFlight& message : in_flight_) {
        message.caller = message.caller == node ? 0 : message.caller;
    }
}

void ServiceLink::enqueue(NodeId caller, bool response, std::string line) {
    bytes_ += line.size();
    in_flight_.push_back(
        {std::chrono::steady_clock::now() + latency_, caller, response, std::move(line)});
}

void ServiceLink::wait_for_next() {
    if (waiting_ || in_flight_.empty()) {
        return;
    }
    waiting_ = true;
    os::call_at(timer_, in_flight_.front().due, [this] {
        waiting_ = false;
        deliver_due();
        wait_for_next();
    });
}

void ServiceLink::deliver_due() {
    const auto now = std::chrono::steady_clock::now();
    while (!in_flight_.empty() && in_flight_.front().due <= now) {
        const InFlight message = std::move(in_flight_.front());
        in_flight_.pop_front();
        bytes_ -= message.line.size();
        if (message.response) {
            if (message.caller != 0) {
                respond_(message.caller, message.line);
            }
            continue;
        }
        // Small reads can have large responses, so the bound applies to these as well.
        auto response = services_.respond(message.line);
        if (response && bytes_ <= service_bytes_in_flight_max) {
            enqueue(message.caller, true, std::move(*response));
        }
    }
}

}  // namespace squall::harness::process
