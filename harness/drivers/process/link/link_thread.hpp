// What carries the messages between nodes, on a thread of its own, so that the nodes' traffic does
// not wait for the clients'. Everything is handed over as messages: rules go there by post,
// readings come back by post to the controller's io_context. Owns no decision.
#pragma once

#include <atomic>
#include <functional>
#include <map>
#include <memory>
#include <thread>

#include <boost/asio/executor_work_guard.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/steady_timer.hpp>

#include "harness/drivers/process/link/links.hpp"

namespace squall::harness::process {

class LinkThread {
  public:
    /// `make` gets the io_context of the thread, before that begins, and may throw a Failure.
    /// `controller` must outlive it. If the links fail later, a handler on `controller` throws the
    /// Failure.
    LinkThread(boost::asio::io_context& controller,
               const std::function<std::unique_ptr<Links>(boost::asio::io_context&)>& make);

    /// Stops and joins the thread. Calls that are still on their way back are forgotten.
    ~LinkThread();
    LinkThread(const LinkThread&) = delete;
    LinkThread& operator=(const LinkThread&) = delete;

    /// Reads the counters, then puts the rules in force, then calls `done` on the controller.
    void apply(std::map<nemesis::Link, nemesis::LinkRule> rules,
               std::function<void(LinkReadings)> done);

    void set_running(history::NodeId node, bool running);

    /// Enables triggers. `report` is called on the controller.
    void watch(std::function<void(const nemesis::Triggered&)> report);
    void arm(nemesis::FaultId id, const nemesis::Trigger& trigger);
    void disarm(nemesis::FaultId id);

    /// How late the thread's own timers were at worst, since this was last asked. From any thread.
    [[nodiscard]] history::Duration take_lag();

  private:
    void expect_tick();
    void run();

    boost::asio::io_context& controller_;
    boost::asio::io_context io_{1};
    boost::asio::executor_work_guard<boost::asio::io_context::executor_type> work_{
        io_.get_executor()};
    LinkTriggers triggers_;
    std::unique_ptr<Links> links_;
    boost::asio::steady_timer tick_{io_};
    std::atomic<history::Duration::rep> lag_{0};
    std::thread thread_;
};

}  // namespace squall::harness::process
