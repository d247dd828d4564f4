#include "harness/support/os/child.hpp"

#include <fcntl.h>
#include <linux/close_range.h>
#include <poll.h>
#include <sched.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <sys/timerfd.h>
#include <sys/wait.h>
#include <unistd.h>
extern "C" {
#include <sys/pidfd.h>
}

#include <algorithm>
#include <csignal>
#include <cstdint>
#include <cstring>
#include <filesystem>
#include <fstream>
#include <optional>
#include <tuple>
#include <utility>

#include <boost/asio/io_context.hpp>
#include <boost/asio/posix/stream_descriptor.hpp>
#include <fmt/format.h>
#include <fmt/ranges.h>

#include "harness/support/failure.hpp"
#include "harness/support/os/boost_process.hpp"
#include "harness/support/os/descriptor.hpp"
#include "harness/support/os/files.hpp"

namespace squall::harness::os {

namespace {

/// Marks all descriptors but the standard ones. Linux before 5.11 and older container profiles
/// refuse close_range. The loop has a bound because containers set limits of up to a billion.
bool close_others_on_exec() {
    if (::close_range(STDERR_FILENO + 1, ~0U, CLOSE_RANGE_CLOEXEC) == 0) {
        return true;
    }
    const int end = std::min(::getdtablesize(), 1 << 16);
    for (int file = STDERR_FILENO + 1; file < end; ++file) {
        if (::fcntl(file, F_SETFD, FD_CLOEXEC) != 0 && errno != EBADF) {
            return false;
        }
    }
    return true;
}

namespace asio = boost::asio;

Descriptor open_for_child(const std::string& path, int flags) {
    Descriptor file(::open(path.c_str(), flags | O_CLOEXEC, 0644));
    if (file.number() < 0) {
        throw Failure(fmt::format("{}: {}", path, std::strerror(errno)));
    }
    return file;
}

/// Runs in the child between vfork and exec: only async-signal-safe calls, and no writes to our
/// memory. What fails here ends the child before it is the program; the parent then sees an exit
/// with code 127.
void prepare_child(pid_t parent, const Command& command, int input, int output, int errors) {
    // A process that dies with its parent's thread needs no cleaning up after a SIGKILL of the
    // harness. The parent may have died before prctl; then the signal will never come.
    bool good = ::prctl(PR_SET_PDEATHSIG, SIGKILL) == 0 && ::getppid() == parent;
    good = good && ::setpgid(0, 0) == 0;
    good = good && (command.network < 0 || ::setns(command.network, CLONE_NEWNET) == 0);
    good = good && (!command.before_exec || command.before_exec());
    good = good && ::dup2(input, STDIN_FILENO) >= 0 && ::dup2(output, STDOUT_FILENO) >= 0 &&
           ::dup2(errors, STDERR_FILENO) >= 0;
    good = good && close_others_on_exec();
    // Discards the signals that were sent to the parent's group. The parent has its own copies.
    for (const int number : {SIGINT, SIGTERM, SIGHUP}) {
        if (std::signal(number, SIG_IGN) != SIG_IGN) {
            std::signal(number, SIG_DFL);
        }
    }
    sigset_t none;
    ::sigemptyset(&none);
    good = good && ::sigprocmask(SIG_SETMASK, &none, nullptr) == 0;
    if (!good) {
        ::_exit(127);
    }
}

/// Keeps signal handlers out of a child while it shares our memory and our process group.
class BlockedSignals {
  public:
    BlockedSignals() {
        sigset_t all;
        ::sigfillset(&all);
        ::pthread_sigmask(SIG_SETMASK, &all, &before_);
    }

    BlockedSignals(const BlockedSignals&) = delete;
    BlockedSignals& operator=(const BlockedSignals&) = delete;

    ~BlockedSignals() { ::pthread_sigmask(SIG_SETMASK, &before_, nullptr); }

  private:
    sigset_t before_{};
};

pid_t spawn(const Command& command) {
    const Descriptor nothing = open_for_child("/dev/null", O_RDONLY);
    const Descriptor log = open_for_child(command.log_file, O_WRONLY | O_CREAT | O_APPEND);
    const int input = command.input < 0 ? nothing.number() : command.input;
    const int output = command.output < 0 ? log.number() : command.output;
    const int errors = command.errors < 0 ? log.number() : command.errors;
    const pid_t parent = ::getpid();
    namespace bp = boost_process;
    bp::environment environment(boost::this_process::environment());
    for (const auto& [name, value] : command.environment) {
        environment[name] = value;
    }
    const BlockedSignals blocked;
    try {
        bp::child child(
            bp::exe = command.program,
            bp::args = command.arguments,
            environment,
            // After a fork, all clusters of this process would copy each page that they write.
            bp::posix::use_vfork,
            bp::extend::on_exec_setup = [&](auto& /*executor*/) {
                prepare_child(parent, command, input, output, errors);
            });
        const pid_t id = child.id();
        child.detach();  // We reap it ourselves.
        return id;
    } catch (const bp::process_error& error) {
        throw Failure(fmt::format("cannot start {}: {}", to_string(command), error.what()));
    }
}

}  // namespace

std::string to_string(const Command& command) {
    return fmt::format("{} {}", command.program, fmt::join(command.arguments, " "));
}

std::string describe_exit(int wait_status) {
    if (WIFSIGNALED(wait_status)) {
        const int number = WTERMSIG(wait_status);
        return fmt::format("signal {} ({})", number, ::strsignal(number));
    }
    return fmt::format("exit code {}", WEXITSTATUS(wait_status));
}

namespace {

/// Returns a descriptor that becomes readable when the child may have ended, or -1. Some sandboxes
/// refuse pidfd_open; there, a periodic timer takes its place.
int open_exit_watch(pid_t child) {
    if (const int descriptor = ::pidfd_open(child, 0); descriptor >= 0) {
        return descriptor;
    }
    constexpr timespec period{0, 5'000'000};
    constexpr itimerspec periodic{period, period};
    const int timer = ::timerfd_create(CLOCK_MONOTONIC, TFD_CLOEXEC | TFD_NONBLOCK);
    if (timer >= 0) {
        ::timerfd_settime(timer, 0, &periodic, nullptr);
    }
    return timer;
}

}  // namespace

class Child::Impl : public std::enable_shared_from_this<Impl> {
  public:
    Impl(asio::io_context& io, pid_t id, OnExit on_exit)
        : pid_(id), on_exit_(std::move(on_exit)), watch_(io) {
        // The child is not reaped yet, so its pid cannot be anybody else's.
        const int descriptor = open_exit_watch(pid_);
        if (descriptor < 0) {
            const int problem = errno;
            ::kill(pid_, SIGKILL);
            ::waitpid(pid_, nullptr, 0);
            throw Failure(fmt::format("cannot watch a child process: {}", std::strerror(problem)));
        }
        watch_.assign(descriptor);
    }

    void watch() {
        watch_.async_wait(asio::posix::stream_descriptor::wait_read,
                          [self = shared_from_this()](const boost::system::error_code& error) {
                              if (!error && self->on_exit_) {
                                  self->look();
                              }
                          });
    }

    [[nodiscard]] bool running() const { return !status_; }

    [[nodiscard]] std::optional<int> status() const { return status_; }

    void signal(int number) const {
        if (running()) {
            ::kill(-pid_, number);
        }
    }

    bool wait(std::chrono::milliseconds limit) {
        on_exit_ = nullptr;
        const auto deadline = std::chrono::steady_clock::now() + limit;
        for (auto left = limit; running() && !reap() && left.count() > 0;) {
            pollfd poller{watch_.native_handle(), POLLIN, 0};
            ::poll(&poller, 1, static_cast<int>(left.count()));  // Signals may cut it short.
            left = std::chrono::ceil<std::chrono::milliseconds>(deadline -
                                                                std::chrono::steady_clock::now());
        }
        return !running() || reap();
    }

    /// Lets the pending wait go.
    void close() {
        boost::system::error_code ignored;
        watch_.close(ignored);
    }

    const pid_t pid_;

  private:
    void look() {
        if (!reap()) {
            // Asio reuses what it kept of a descriptor that was just closed, and the last event of
            // that one, if it is still queued, wakes us.
            watch();
            return;
        }
        // Moved out, since the callback may destroy the Child.
        const OnExit on_exit = std::exchange(on_exit_, nullptr);
        on_exit(status_.value_or(0));
    }

    bool reap() {
        // A timer stays readable until it is read. On a pidfd, the call fails without an effect.
        std::uint64_t ticks = 0;
        std::ignore = ::read(watch_.native_handle(), &ticks, sizeof ticks);
        siginfo_t ended{};
        ::waitid(P_PID, static_cast<id_t>(pid_), &ended, WEXITED | WNOHANG | WNOWAIT);
        if (ended.si_pid != pid_) {
            return status_.has_value();
        }
        // While the leader is not reaped the group's id is nobody else's.
        ::kill(-pid_, SIGKILL);
        int status = 0;
        ::waitpid(pid_, &status, 0);
        status_ = status;
        wait_for_group();
        return true;
    }

    /// What the leader had started may hold addresses that the next incarnation needs. Dying takes
    /// a moment; nothing to wait for, mostly.
    void wait_for_group() const {
        constexpr int moments_max = 100;
        constexpr timespec moment{0, 1'000'000};
        for (int i = 0; i < moments_max && ::kill(-pid_, 0) == 0; ++i) {
            ::nanosleep(&moment, nullptr);
        }
    }

    OnExit on_exit_;
    asio::posix::stream_descriptor watch_;  ///< See open_exit_watch.
    std::optional<int> status_;
};

Child::Child(asio::io_context& io, const Command& command, OnExit on_exit)
    : Child(io, spawn(command), std::move(on_exit)) {}

Child::Child(asio::io_context& io, pid_t id, OnExit on_exit)
    : impl_(std::make_shared<Impl>(io, id, std::move(on_exit))) {
    impl_->watch();
}

Child::~Child() {
    constexpr auto dying_takes_at_most = std::chrono::seconds(5);
    impl_->signal(SIGKILL);
    impl_->wait(dying_takes_at_most);
    impl_->close();
}

pid_t Child::id() const {
    return impl_->pid_;
}

bool Child::running() const {
    return impl_->running();
}

std::optional<int> Child::status() const {
    return impl_->status();
}

void Child::signal(int number) {
    impl_->signal(number);
}

bool Child::wait(std::chrono::milliseconds limit) {
    return impl_->wait(limit);
}

bool Child::stopped() const {
    if (!running()) {
        return false;
    }
    // The threads of a group stop one after the other; a node is paused when the last one is. One
    // that waits in the kernel (state D), such as for the child of a vfork that was stopped before
    // it could exec, runs nothing any more either: it stops before it comes back.
    std::error_code error;
    std::filesystem::directory_iterator threads(fmt::format("/proc/{}/task", id()), error);
    for (; !error && threads != std::filesystem::directory_iterator(); threads.increment(error)) {
        const std::string fields = stat_fields(threads->path());
        if (!fields.starts_with('T') && !fields.starts_with('D')) {
            return false;
        }
    }
    return !error;
}

bool Child::only_awaits_input() const {
    std::error_code error;
    std::filesystem::directory_iterator threads(fmt::format("/proc/{}/task", id()), error);
    if (error || threads == std::filesystem::directory_iterator()) {
        return false;
    }
    const std::filesystem::path thread = threads->path();
    std::string call;  // "NUMBER ARGUMENTS...", or "running".
    std::getline(std::ifstream(thread / "syscall"), call);
    std::ifstream children(thread / "children");
    return call.starts_with(fmt::format("{} 0x0 ", SYS_read)) && children.is_open() &&
           children.peek() == EOF &&
           threads.increment(error) == std::filesystem::directory_iterator() && !error;
}

}  // namespace squall::harness::os
