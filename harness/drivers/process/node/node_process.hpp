// One node of the cluster through all its incarnations: kept down while something holds it down,
// stopped while something holds it paused, running otherwise. Every call states what is wanted and
// is idempotent; the wanted state is reached later, and reported when it is. A node that ended
// though nobody ended it is never started again.
#pragma once

#include <csignal>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <sys/types.h>

#include <boost/asio/steady_timer.hpp>

#include "harness/drivers/process/node/node_change.hpp"
#include "harness/support/os/child.hpp"
#include "nemesis/fault.hpp"

namespace squall::harness::process {

class NodeProcess {
  public:
    struct Events {
        /// A new incarnation is about to be spawned by this command, which may still be changed.
        std::function<void(history::NodeId, os::Command&)> spawning =
            [](history::NodeId /*node*/, os::Command& /*command*/) {};
        /// Asked when it has ended by itself, with the status of waitpid: whether that is right, so
        /// that it is started again.
        std::function<bool(history::NodeId, int)> may_end = [](history::NodeId /*node*/,
                                                               int /*status*/) { return false; };
        /// `how` it ended, if it died.
        std::function<void(history::NodeId, NodeChange, const std::string& how)> changed;
    };

    /// Starts nothing yet. `io` must outlive it.
    NodeProcess(boost::asio::io_context& io,
                history::NodeId node,
                os::Command command,
                Events events);
    NodeProcess(const NodeProcess&) = delete;
    NodeProcess& operator=(const NodeProcess&) = delete;

    /// Throws Failure when it is to run and cannot be spawned.
    void want(bool down, bool paused);

    /// Call it before `want` takes the node down. The process then gets `signal`, unless that is 0,
    /// and SIGKILL only after `grace`. Returns false if it is not running, or is ending already.
    /// With `any_code`, no exit code counts as a crash then.
    bool stop_gracefully(int signal, std::chrono::nanoseconds grace, bool any_code);

    /// Ends such a stop at once.
    void kill();

    /// Returns how many graceful stops exceeded their time.
    [[nodiscard]] int stops_overdue() const { return stops_overdue_; }

    /// Returns the latest unusual exit that `any_code` excused, or nothing.
    [[nodiscard]] const std::string& excused_exit() const { return excused_exit_; }

    /// Spawned and not ended. True for a paused one.
    [[nodiscard]] bool up() const { return child_ && child_->running(); }

    [[nodiscard]] bool paused() const { return up() && pause_ == Pause::confirmed; }

    /// Of the incarnation that runs, if one does.
    [[nodiscard]] std::optional<pid_t> id() const;

    [[nodiscard]] const os::Command& command() const { return command_; }

    /// How a node came to its end at teardown.
    struct Ending {
        std::string crash;  ///< Not empty: it ended by itself, or not as asked: how.
        bool with_code =
            false;  ///< It ended because it was asked to, with an exit code of its own.
        bool had_to_die = false;  ///< It did not end on request and was killed.
    };

    /// For teardown, in this order. No event comes afterwards. `finish` blocks at most for `grace`,
    /// then kills.
    void ask_to_end(int signal = SIGTERM);
    Ending finish(std::chrono::milliseconds grace);

  private:
    enum class Pause : std::uint8_t { none, asked, confirmed };

    [[nodiscard]] bool as_asked(int status) const;
    void reconcile();
    void reconcile_pause();
    void confirm_pause();
    void start();
    void on_exit(int status);

    const os::Command command_;
    std::string excused_exit_;
    boost::asio::io_context& io_;
    const history::NodeId node_;
    const Events events_;
    boost::asio::steady_timer timer_;
    boost::asio::steady_timer stop_timer_;
    int stops_overdue_ = 0;
    bool stopping_ = false;
    bool any_code_ = false;
    std::unique_ptr<os::Child> child_;
    bool want_down_ = false;
    bool want_paused_ = false;
    bool killing_ = false;
    bool died_ = false;
    bool ending_ = false;
    bool ended_unasked_ = false;
    Pause pause_ = Pause::none;
};

}  // namespace squall::harness::process
