#include "harness/drivers/process/node/node_process.hpp"

#include <algorithm>
#include <chrono>
#include <csignal>
#include <sys/wait.h>
#include <utility>

#include <boost/asio/io_context.hpp>

#include "checker/progress.hpp"
#include "harness/support/os/timer.hpp"

namespace squall::harness::process {

namespace {

constexpr auto pause_before_restart = std::chrono::milliseconds(500);

}  // namespace

NodeProcess::NodeProcess(boost::asio::io_context& io,
                         history::NodeId node,
                         os::Command command,
                         Events events)
    : command_(std::move(command)),
      io_(io),
      node_(node),
      events_(std::move(events)),
      timer_(io),
      stop_timer_(io) {}

void NodeProcess::want(bool down, bool paused) {
    want_down_ = down;
    want_paused_ = paused;
    reconcile();
}

bool NodeProcess::stop_gracefully(int signal, std::chrono::nanoseconds grace, bool any_code) {
    if (!up() || killing_ || stopping_ || ending_) {
        return false;
    }
    stopping_ = true;
    any_code_ = any_code;
    child_->signal(signal);
    os::call_after(stop_timer_, grace, [this] {
        if (stopping_) {
            stops_overdue_ += pause_ == Pause::none ? 1 : 0;
            kill();
        }
    });
    return true;
}

void NodeProcess::kill() {
    if (up() && !killing_) {
        killing_ = true;
        child_->signal(SIGKILL);  // Works on a stopped process, too.
    }
}

std::optional<pid_t> NodeProcess::id() const {
    return up() ? std::optional(child_->id()) : std::nullopt;
}

void NodeProcess::ask_to_end(int signal) {
    ending_ = true;
    if (child_) {
        // Nobody has run the io_context since the run ended.
        ended_unasked_ = child_->wait(std::chrono::milliseconds(0)) && !killing_ && !stopping_;
        // A stopped process sees the SIGTERM only after SIGCONT.
        child_->signal(SIGCONT);
        child_->signal(signal);
    }
}

NodeProcess::Ending NodeProcess::finish(std::chrono::milliseconds grace) {
    ending_ = true;
    Ending ending;
    if (child_) {
        ending.had_to_die = !child_->wait(grace) && !killing_;
        if (const auto status = child_->status();
            status && (ended_unasked_ || !as_asked(*status))) {
            ending.crash = os::describe_exit(*status);
            ending.with_code = !ended_unasked_ && WIFEXITED(*status);
        }
    }
    timer_.cancel();
    child_.reset();
    return ending;
}

/// Is this how a program ends on SIGTERM, or on the SIGKILL that was already on its way?
bool NodeProcess::as_asked(int status) const {
    return checker::ended_on_request(os::describe_exit(status)) ||
           (WIFSIGNALED(status) && WTERMSIG(status) == SIGKILL && killing_);
}

void NodeProcess::reconcile() {
    if (ending_ || died_) {
        return;
    }
    if (up()) {
        if (want_down_ && !stopping_) {
            kill();
        }
        if (!killing_) {
            reconcile_pause();
        }
    } else if (!want_down_) {
        start();
        reconcile_pause();
    }
}

void NodeProcess::reconcile_pause() {
    if (want_paused_ && pause_ == Pause::none) {
        pause_ = Pause::asked;
        child_->signal(SIGSTOP);
        confirm_pause();
    } else if (!want_paused_ && pause_ != Pause::none) {
        pause_ = Pause::none;
        timer_.cancel();
        child_->signal(SIGCONT);
        events_.changed(node_, NodeChange::resumed, {});
    }
}

/// Until the last thread has stopped; ends with a resumption or an exit at the latest.
void NodeProcess::confirm_pause() {
    if (pause_ != Pause::asked || !up()) {
        return;
    }
    if (child_->stopped()) {
        pause_ = Pause::confirmed;
        events_.changed(node_, NodeChange::paused, {});
        return;
    }
    os::call_after(timer_, std::chrono::milliseconds(1), [this] { confirm_pause(); });
}

void NodeProcess::start() {
    killing_ = false;
    pause_ = Pause::none;
    os::Command command = command_;
    events_.spawning(node_, command);
    child_ = std::make_unique<os::Child>(io_, command, [this](int status) { on_exit(status); });
    events_.changed(node_, NodeChange::started, {});
}

void NodeProcess::on_exit(int status) {
    timer_.cancel();
    stop_timer_.cancel();
    child_.reset();
    pause_ = Pause::none;
    const bool stopped =
        std::exchange(stopping_, false) && (as_asked(status) || (any_code_ && WIFEXITED(status)));
    if (stopped && !as_asked(status)) {
        excused_exit_ = os::describe_exit(status);
    }
    if (ending_) {
        return;
    }
    // A node that crashed just before our signal has crashed.
    const bool by_us = stopped || (killing_ && WIFSIGNALED(status) && WTERMSIG(status) == SIGKILL);
    if (!by_us && events_.may_end(node_, status)) {
        events_.changed(node_, NodeChange::killed, {});
        // What made it end may need time to pass.
        os::call_after(timer_, pause_before_restart, [this] { reconcile(); });
        return;
    }
    if (!by_us) {
        died_ = true;
        events_.changed(node_, NodeChange::died, os::describe_exit(status));
        return;
    }
    events_.changed(node_, NodeChange::killed, {});
    reconcile();
}

}  // namespace squall::harness::process
