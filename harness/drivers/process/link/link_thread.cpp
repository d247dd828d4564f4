#include "harness/drivers/process/link/link_thread.hpp"

#include <chrono>
#include <exception>
#include <utility>

#include <boost/asio/post.hpp>
#include <pthread.h>

#include "harness/support/os/timer.hpp"

namespace squall::harness::process {

namespace asio = boost::asio;

LinkThread::LinkThread(asio::io_context& controller,
                       const std::function<std::unique_ptr<Links>(asio::io_context&)>& make)
    : controller_(controller), links_(make(io_)) {
    expect_tick();
    thread_ = std::thread([this] { run(); });
    ::pthread_setname_np(thread_.native_handle(), "links");
}

LinkThread::~LinkThread() {
    io_.stop();
    thread_.join();
    links_.reset();
}

void LinkThread::expect_tick() {
    constexpr auto interval = std::chrono::milliseconds(10);
    os::call_after(tick_, interval, [this] {
        const history::Duration late = std::chrono::steady_clock::now() - tick_.expiry();
        if (late.count() > lag_.load()) {
            lag_ = late.count();
        }
        expect_tick();
    });
}

void LinkThread::run() {
    // No exception may leave a thread: it is thrown again where the controller runs.
    try {
        io_.run();
    } catch (...) {
        asio::post(controller_,
                   [failure = std::current_exception()] { std::rethrow_exception(failure); });
    }
}

void LinkThread::apply(std::map<nemesis::Link, nemesis::LinkRule> rules,
                       std::function<void(LinkReadings)> done) {
    asio::post(io_, [this, rules = std::move(rules), done = std::move(done)]() mutable {
        LinkReadings readings = links_->readings();
        for (const auto& [link, rule] : rules) {
            links_->set_rule(link, rule);
        }
        asio::post(controller_, [done = std::move(done), readings = std::move(readings)]() mutable {
            done(std::move(readings));
        });
    });
}

history::Duration LinkThread::take_lag() {
    return history::Duration(lag_.exchange(0));
}

void LinkThread::watch(std::function<void(const nemesis::Triggered&)> report) {
    triggers_.report = [this, report = std::move(report)](const nemesis::Triggered& event) {
        asio::post(controller_, [report, event] { report(event); });
    };
    asio::post(io_, [this] { links_->watch(triggers_); });
}

void LinkThread::arm(nemesis::FaultId id, const nemesis::Trigger& trigger) {
    asio::post(io_, [this, id, trigger] { triggers_.armed.arm(id, trigger); });
}

void LinkThread::disarm(nemesis::FaultId id) {
    asio::post(io_, [this, id] {
        triggers_.armed.disarm(id);
        links_->release();
    });
}

void LinkThread::set_running(history::NodeId node, bool running) {
    asio::post(io_, [this, node, running] { links_->set_running(node, running); });
}

}  // namespace squall::harness::process
