#include "harness/drivers/process/stdio/stdio_links.hpp"

#include <algorithm>
#include <chrono>
#include <string>

#include "harness/support/os/timer.hpp"
#include "history/assert.hpp"

namespace squall::harness::process {

StdioLinks::StdioLinks(boost::asio::io_context& io, const Plan& plan, Deliver deliver)
    : deliver_(std::move(deliver)), timer_(io) {
    standing_.delay = plan.latency;
    for (NodeId from = 1; from <= plan.nodes; ++from) {
        for (NodeId to = 1; to <= plan.nodes; ++to) {
            if (from != to) {
                const nemesis::Link link{.from = from, .to = to};
                lanes_.try_emplace(link, link, plan.seed).first->second.state.rule = standing_;
            }
        }
    }
}

void StdioLinks::send(nemesis::Link link,
                      std::string_view type,
                      std::string_view line,
                      const LinkQueue::OnEnd& on_end) {
    Lane& lane = lanes_.at(link);
    SQUALL_ASSERT(!lane.queue.full());
    const auto now = std::chrono::steady_clock::now();
    lane.queue.arrive(
        line, now, on_end, lane.state.needs_kinds() ? nemesis::json_message_kind(type, line) : "");
    forward(lane, now);
    wait_for_next();
}

LinkReadings StdioLinks::apply(const std::map<nemesis::Link, nemesis::LinkRule>& rules) {
    LinkReadings readings;
    for (const auto& [link, lane] : lanes_) {
        readings.emplace(link, lane.state.counters);
    }
    for (const auto& [link, rule] : rules) {
        Lane& lane = lanes_.at(link);
        lane.state.set_rule(nemesis::combine(standing_, rule));
        if (rule.cut) {
            lane.queue.cut();
        }
    }
    return readings;
}

void StdioLinks::set_running(NodeId receiver, bool running) {
    for (auto& [link, lane] : lanes_) {
        if (link.to == receiver) {
            lane.state.receiver_running = running;
        }
    }
}

void StdioLinks::watch(const std::function<void(const nemesis::Triggered&)>& report) {
    triggers_.report = report;
    for (auto& [link, lane] : lanes_) {
        lane.state.triggers = &triggers_;
    }
}

void StdioLinks::disarm(FaultId id) {
    triggers_.armed.disarm(id);
    forward_all();
}

bool StdioLinks::any_duplicated() const {
    return std::ranges::any_of(
        lanes_, [](const auto& entry) { return entry.second.state.counters.duplicated > 0; });
}

void StdioLinks::forward(Lane& lane, LinkQueue::Instant now) {
    // More may be due than the queue returns at once.
    while (true) {
        lane.queue.advance(now);
        const std::string bytes = lane.queue.take();
        if (bytes.empty()) {
            return;
        }
        deliver_(lane.state.link.to, bytes);
    }
}

void StdioLinks::forward_all() {
    const auto now = std::chrono::steady_clock::now();
    for (auto& [link, lane] : lanes_) {
        forward(lane, now);
    }
    wait_for_next();
}

void StdioLinks::wait_for_next() {
    constexpr auto idle = LinkQueue::Instant::max();
    auto next = idle;
    for (const auto& [link, lane] : lanes_) {
        next = std::min(next, lane.queue.next_due().value_or(idle));
    }
    if (next >= due_.value_or(idle)) {
        return;
    }
    due_ = next;
    os::call_at(timer_, next, [this] {
        due_.reset();
        forward_all();
    });
}

}  // namespace squall::harness::process
