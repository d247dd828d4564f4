#include "harness/support/os/captured_child.hpp"

#include <cerrno>
#include <fcntl.h>
#include <sys/wait.h>
#include <unistd.h>
#include <utility>

#include <boost/asio/io_context.hpp>
#include <boost/asio/posix/stream_descriptor.hpp>

#include "harness/support/bounded_text.hpp"
#include "harness/support/failure.hpp"
#include "harness/support/os/descriptor.hpp"
#include "harness/support/os/timer.hpp"

namespace squall::harness::os {

class CapturedChild::Impl : public std::enable_shared_from_this<Impl> {
  public:
    Impl(boost::asio::io_context& io, std::function<void(const Captured&)> done)
        : io_(io), output_(io), errors_(io), timer_(io), done_(std::move(done)) {}

    void start(Command command, std::chrono::nanoseconds limit) {
        const Descriptor output = open_pipe(output_);
        const Descriptor errors = open_pipe(errors_);
        command.log_file = "/dev/null";
        command.output = output.number();
        command.errors = errors.number();
        child_.emplace(io_, command, [this](int status) { end(status); });
        watch(output_);
        watch(errors_);
        call_after(timer_, limit, [weak = weak_from_this()] {
            if (const auto self = weak.lock()) {
                self->end(std::nullopt);
            }
        });
    }

  private:
    using Pipe = boost::asio::posix::stream_descriptor;

    /// Returns the end for the child, which blocks.
    static Descriptor open_pipe(Pipe& reader) {
        auto [ours, theirs] = make_pipe();
        reader.assign(ours.release());
        reader.non_blocking(true);
        return std::move(theirs);
    }

    void watch(Pipe& pipe) {
        pipe.async_wait(Pipe::wait_read,
                        [weak = weak_from_this(), &pipe](const boost::system::error_code& error) {
                            if (const auto self = weak.lock(); self && !error && self->read(pipe)) {
                                self->watch(pipe);
                            }
                        });
    }

    /// Reads as much as a pipe holds. Returns false at its end.
    bool read(Pipe& pipe) {
        constexpr std::size_t errors_max = std::size_t{64} << 10U;
        // The child may have enlarged the pipe.
        const int capacity = ::fcntl(pipe.native_handle(), F_GETPIPE_SZ);
        std::string block(static_cast<std::size_t>(std::max(capacity, 1 << 16)), '\0');
        const ssize_t size = ::read(pipe.native_handle(), block.data(), block.size());
        if (size <= 0) {
            return size < 0 && (errno == EAGAIN || errno == EINTR);
        }
        block.resize(static_cast<std::size_t>(size));
        if (&pipe == &output_) {
            printed_.append(block);
        } else {
            result_.errors += block;
            result_.errors.erase(
                0, result_.errors.size() - std::min(errors_max, result_.errors.size()));
        }
        return true;
    }

    void end(std::optional<int> status) {
        const auto alive = shared_from_this();
        child_.reset();
        timer_.cancel();
        read(output_);
        read(errors_);
        result_.status = status;
        result_.output = printed_.text();
        result_.output_cut = printed_.cut();
        if (const auto done = std::exchange(done_, nullptr)) {
            done(result_);
        }
    }

    boost::asio::io_context& io_;
    Pipe output_;
    Pipe errors_;
    boost::asio::steady_timer timer_;
    std::function<void(const Captured&)> done_;
    BoundedText printed_{std::size_t{8} << 20U};
    Captured result_;
    std::optional<Child> child_;
};

int Captured::exit_code() const {
    const int ended = status.value_or(-1);
    return WIFEXITED(ended) ? WEXITSTATUS(ended) : -1;
}

CapturedChild::CapturedChild(boost::asio::io_context& io,
                             Command command,
                             std::chrono::nanoseconds limit,
                             std::function<void(const Captured&)> done)
    : impl_(std::make_shared<Impl>(io, std::move(done))) {
    impl_->start(std::move(command), limit);
}

CapturedChild::~CapturedChild() = default;

Captured run_captured(const Command& command,
                      std::chrono::nanoseconds limit,
                      const std::atomic<int>* stop_requests) {
    boost::asio::io_context io(1);
    std::optional<Captured> result;
    const CapturedChild child(io, command, limit, [&result](const Captured& all) { result = all; });
    while (!result) {
        if (stop_requests != nullptr && *stop_requests > 0) {
            throw Failure("interrupted while running " + to_string(command));
        }
        io.run_one_for(std::chrono::milliseconds(50));
    }
    return *result;
}

}  // namespace squall::harness::os
