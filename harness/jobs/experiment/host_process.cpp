#include "harness/jobs/experiment/host_process.hpp"

#include <algorithm>
#include <array>
#include <chrono>
#include <csignal>
#include <fcntl.h>
#include <future>
#include <poll.h>
#include <sys/wait.h>
#include <thread>
#include <unistd.h>
#include <utility>

#include <boost/asio/io_context.hpp>
#include <fmt/format.h>

#include "harness/drivers/lockstep/effects.hpp"
#include "harness/drivers/lockstep/hello.hpp"
#include "harness/jobs/experiment/emulated_host.hpp"
#include "harness/jobs/experiment/original_process.hpp"
#include "harness/support/failure.hpp"
#include "harness/support/os/child.hpp"
#include "harness/support/os/find_program.hpp"
#include "harness/systems/host.hpp"

namespace squall::harness::experiment {

using lockstep::HostFailure;

namespace {

constexpr std::size_t step_bytes_max = std::size_t{64} << 20U;
constexpr std::size_t kept_errors_max = std::size_t{64} << 10U;
constexpr auto wait_slice = std::chrono::milliseconds(200);

/// Explains why a command that is no host was not taken for a Maelstrom program either.
std::string advice_for(const std::vector<std::string>& command) {
    const std::string obstacle = obstacle_to_emulation(command.front());
    return !obstacle.empty() ? obstacle
                             : "squall sim needs a host of the lock-step protocol "
                               "(docs/guides/simulate.md), or a "
                               "Maelstrom program; for the latter, --system maelstrom shows why it "
                               "did not respond to init";
}

}  // namespace

/// A child dies with the thread that started it, so it gets a thread that only waits.
class HostProcess::Process {
  public:
    explicit Process(const os::Command& command) {
        std::packaged_task<std::unique_ptr<os::Child>()> start(
            [&] { return std::make_unique<os::Child>(io_, command, [](int) {}); });
        auto started = start.get_future();
        parent_ =
            std::jthread([task = std::move(start), released = release_.get_future()]() mutable {
                task();
                released.wait();
            });
        child_ = started.get();
    }

    explicit Process(pid_t copy) : child_(std::make_unique<os::Child>(io_, copy, [](int) {})) {}

    [[nodiscard]] os::Child& child() { return *child_; }

  private:
    boost::asio::io_context io_;
    std::jthread parent_;
    std::promise<void> release_;  ///< Its destructor wakes the thread.
    std::unique_ptr<os::Child> child_;
};

HostProcess::HostProcess(std::vector<std::string> command,
                         history::Duration patience,
                         std::map<std::string, std::string> environment)
    : command_(std::move(command)), patience_(patience) {
    spawn({command_.front(), {command_.begin() + 1, command_.end()}, {}, std::move(environment)});
    try {
        send(lockstep::hello_line);
        hello_ok_ = receive();
        offer_ = lockstep::read_offer(hello_ok_, systems::host().workloads());
    } catch (const HostFailure& failure) {
        constexpr std::size_t shown_max = 1000;
        errors_.erase(0, errors_.size() - std::min(errors_.size(), shown_max));
        throw Failure(
            fmt::format("{} {}{}{}{}\n  {}",
                        command_.front(),
                        failure.problem,
                        failure.remedy.empty() ? "" : "; flush its output, or raise --init-timeout",
                        errors_.empty() ? "" : "; its standard error ends with:\n",
                        errors_,
                        advice_for(command_)));
    }
    errors_.clear();
}

HostProcess::HostProcess(os::Command command, history::Duration patience, OriginalProcess* original)
    : command_{command.program}, patience_(patience) {
    spawn(std::move(command), original);
}

void HostProcess::spawn(os::Command command, OriginalProcess* original) {
    if (os::find_program(command_.front(), ".").empty()) {
        throw Failure(fmt::format(
            "{}: there is no such executable program; build it or name another with --bin",
            command_.front()));
    }
    {
        os::Descriptor output;
        os::Descriptor errors;
        std::tie(own_reader_, to_host_) = os::make_pipe();
        std::tie(from_host_, output) = os::make_pipe();
        std::tie(from_errors_, errors) = os::make_pipe();
        command.log_file = "/dev/null";
        command.input = own_reader_.number();
        command.output = output.number();
        command.errors = errors.number();
        const std::optional<pid_t> copy =
            original == nullptr ? std::nullopt
                                : original->copy({command.input, command.output, command.errors});
        process_ = copy ? std::make_unique<Process>(*copy) : std::make_unique<Process>(command);
    }
    ::fcntl(to_host_.number(), F_SETFL, O_NONBLOCK);
    ::fcntl(from_errors_.number(), F_SETFL, O_NONBLOCK);
}

HostProcess::~HostProcess() {
    if (const auto processor = processor_.lock()) {
        processor->remove(process_->child().id());
    }
    to_host_ = os::Descriptor();
    process_->child().wait(wait_slice);
}

void HostProcess::finish(history::Duration limit) {
    to_host_ = os::Descriptor();
    process_->child().wait(std::chrono::ceil<std::chrono::milliseconds>(limit));
}

void HostProcess::kill() {
    process_->child().signal(SIGKILL);
}

std::shared_ptr<os::SharedProcessor> HostProcess::share_processor() {
    auto shared = std::make_shared<os::SharedProcessor>();
    share(shared);
    return shared;
}

void HostProcess::share(const std::shared_ptr<os::SharedProcessor>& processor) {
    processor->add(process_->child().id());
    processor_ = processor;
}

void HostProcess::send(std::string_view lines) {
    input_ += lines;
    step_bytes_ = 0;
    waited_ = {};
}

std::string_view HostProcess::receive() {
    for (std::size_t searched = taken_;;) {
        const std::size_t end = output_.find('\n', searched);
        if (end != std::string::npos) {
            const std::size_t begin = std::exchange(taken_, end + 1);
            if (end > begin) {
                return std::string_view(output_).substr(begin, end - begin);
            }
            searched = taken_;
            continue;
        }
        output_.erase(0, std::exchange(taken_, 0));
        searched = output_.size();
        pump();
    }
}

std::string HostProcess::take_errors() {
    limit_.reset();
    return std::exchange(errors_, {});
}

void HostProcess::write_input() {
    const ssize_t count =
        ::write(to_host_.number(), input_.data() + written_, input_.size() - written_);
    written_ += static_cast<std::size_t>(std::max<ssize_t>(count, 0));
    if (written_ == input_.size()) {
        input_.clear();
        written_ = 0;
    }
}

bool HostProcess::read_into(const os::Descriptor& pipe, std::string& text) {
    const ssize_t count = ::read(pipe.number(), chunk_.data(), chunk_.size());
    const auto size = static_cast<std::size_t>(std::max<ssize_t>(count, 0));
    text.append(chunk_.data(), size);
    step_bytes_ += size;
    return count != 0;
}

void HostProcess::read_errors() {
    if (from_errors_.number() >= 0 && !read_into(from_errors_, errors_)) {
        from_errors_ = os::Descriptor();
    }
    constexpr std::string_view mark = "[squall dropped earlier output of this step] ";
    if (errors_.size() > kept_errors_max + mark.size()) {
        limit_ = limit_ ? limit_ : lockstep::runtime_limit_in(errors_);
        errors_.replace(0, errors_.size() - kept_errors_max, mark);
    }
}

void HostProcess::pump() {
    const auto began = std::chrono::steady_clock::now();
    if (const auto processor = processor_.lock()) {
        processor->take_turn(began);
    }
    if (!input_.empty()) {
        write_input();
    }
    std::array<pollfd, 3> pipes{{{from_host_.number(), POLLIN, 0},
                                 {from_errors_.number(), POLLIN, 0},
                                 {input_.empty() ? -1 : to_host_.number(), POLLOUT, 0}}};
    const int ready = ::poll(pipes.data(), pipes.size(), static_cast<int>(wait_slice.count()));
    // Time in which Squall itself was stopped does not count against the host.
    waited_ += std::min<history::Duration>(std::chrono::steady_clock::now() - began, wait_slice);
    if (pipes[1].revents != 0) {
        read_errors();
    }
    if (pipes[0].revents != 0 ? !read_into(from_host_, output_)
                              : ready == 0 && process_->child().wait({})) {
        ended();
    }
    if (step_bytes_ > step_bytes_max) {
        const std::string_view text = pipes[0].revents != 0 ? output_ : errors_;
        throw HostFailure{.problem = "wrote more than 64 MiB without ending the step, such as " +
                                     lockstep::quoted_line(text.substr(0, text.find('\n'))),
                          .remedy = "look for an endless loop, or write less in one step"};
    }
    if (waited_ > patience_) {
        timed_out();
    }
}

void HostProcess::timed_out() {
    const std::string problem = fmt::format(
        "did not finish its response within {} s{}",
        history::to_seconds(patience_),
        output_.empty() ? "" : ", after the partial line " + lockstep::quoted_line(output_));
    // Any other host may only be slow, or wait for a thread that the simulator does not run. The
    // pipe is examined last, because the host may have responded just before it began to read.
    pollfd output{from_host_.number(), POLLIN, 0};
    if (!hello_ok_.empty() && input_.empty() && process_->child().only_awaits_input() &&
        ::poll(&output, 1, 0) == 0) {
        throw HostFailure{.crash = true,
                          .problem = problem +
                                     ", and waits for further input; it must end each step with "
                                     "step_ok, and flush its output"};
    }
    throw HostFailure{
        .problem = problem,
        .remedy =
            "if it is slow, raise --init-timeout; otherwise look for unflushed output, an "
            "endless loop, a deadlock, real I/O, or a loop that polls without sleeping, "
            "which the simulator does not preempt"};
}

void HostProcess::ended() {
    os::Child& child = process_->child();
    child.wait(std::chrono::seconds(1));
    read_errors();
    if (const auto limit = limit_ ? limit_ : lockstep::runtime_limit_in(errors_)) {
        throw HostFailure(*limit);
    }
    const std::optional<int> status = child.status();
    if (status && WIFSIGNALED(*status) && WTERMSIG(*status) == SIGKILL) {
        throw HostFailure{
            .problem = "was killed by SIGKILL",
            .remedy =
                "all nodes share one process, so if memory ran out, use fewer --nodes or --jobs"};
    }
    throw HostFailure{.crash = true,
                      .problem = status ? "ended with " + os::describe_exit(*status)
                                        : "closed its standard output"};
}

}  // namespace squall::harness::experiment
