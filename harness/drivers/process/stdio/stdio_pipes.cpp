#include "harness/drivers/process/stdio/stdio_pipes.hpp"

#include <array>
#include <cerrno>
#include <csignal>
#include <fcntl.h>
#include <sys/ioctl.h>
#include <tuple>
#include <unistd.h>
#include <utility>

#include <boost/asio/buffer.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/posix/stream_descriptor.hpp>
#include <boost/asio/write.hpp>

#include "harness/support/os/descriptor.hpp"
#include "harness/support/os/timer.hpp"
#include "harness/systems/maelstrom/line_splitter.hpp"

namespace squall::harness::process {

namespace asio = boost::asio;
using boost::system::error_code;
using Clock = std::chrono::steady_clock;

namespace {

constexpr std::size_t chunk_bytes = std::size_t{64} << 10U;
/// What an unprivileged process may ask for. A node that writes while we are busy does not feel it.
constexpr int pipe_bytes = 1 << 20;
/// More than a pipe holds. A child of the node may go on writing for ever.
constexpr std::size_t drain_bytes_max = std::size_t{4} << 20U;

std::pair<os::Descriptor, os::Descriptor> node_pipe() {
    auto ends = os::make_pipe("cannot make a pipe for a node");
    // Where a user has many pipes the kernel refuses, and 64 KiB have to do.
    static_cast<void>(::fcntl(ends.second.number(), F_SETPIPE_SZ, pipe_bytes));
    return ends;
}

}  // namespace

class StdioPipes::Impl : public std::enable_shared_from_this<Impl> {
  public:
    Impl(asio::io_context& io, const Limits& limits, Events events)
        : limits_(limits),
          events_(std::move(events)),
          splitter_(limits.line_bytes_max),
          to_node_(io),
          from_node_(io),
          timer_(io) {
        os::Descriptor ours;
        std::tie(node_input_, ours) = node_pipe();
        to_node_.assign(ours.release());
        std::tie(ours, node_output_) = node_pipe();
        from_node_.assign(ours.release());
        to_node_.native_non_blocking(true);
        from_node_.native_non_blocking(true);
    }

    void start() {
        node_input_ = os::Descriptor();
        node_output_ = os::Descriptor();
        period_began_ = Clock::now();
        read();
    }

    bool write(std::string_view bytes) {
        if (waiting_.size() + writing_.size() + bytes.size() > limits_.unread_bytes_max) {
            return false;
        }
        waiting_.append(bytes);
        if (writing_.empty()) {
            write_on();
        }
        return true;
    }

    [[nodiscard]] std::size_t unread() {
        int bytes = 0;
        return ::ioctl(to_node_.native_handle(), FIONREAD, &bytes) == 0
                   ? static_cast<std::size_t>(bytes)
                   : 0;
    }

    void drain() {
        std::size_t drained = 0;
        while (!closed_ && drained < drain_bytes_max) {
            const ssize_t size = take_chunk();
            if (size <= 0) {
                break;
            }
            drained += static_cast<std::size_t>(size);
        }
        if (!closed_ && !splitter_.pending().empty()) {
            events_.cut_off(splitter_.pending());
        }
    }

    void close() {
        closed_ = true;
        error_code ignored;
        to_node_.close(ignored);
        from_node_.close(ignored);
        timer_.cancel();
    }

    os::Descriptor node_input_;
    os::Descriptor node_output_;

  private:
    /// Waits for bytes and reads them in the handler: a read that the io_context finishes by itself
    /// holds bytes in `chunk_` until its handler runs, and `drain` would read over them.
    void read() {
        from_node_.async_wait(asio::posix::stream_descriptor::wait_read,
                              [self = shared_from_this()](const error_code& error) {
                                  if (self->closed_) {
                                      return;
                                  }
                                  const ssize_t size = error ? 0 : self->take_chunk();
                                  if (size == 0) {
                                      self->events_.closed();
                                      return;
                                  }
                                  self->read_on();
                              });
    }

    /// Its size; 0 at the end of the stream, negative when nothing is there now. Never waits.
    ssize_t take_chunk() {
        ssize_t size = 0;
        do {
            size = ::read(from_node_.native_handle(), chunk_.data(), chunk_.size());
        } while (size < 0 && errno == EINTR);
        if (size < 0) {
            return errno == EAGAIN ? -1 : 0;
        }
        take({chunk_.data(), static_cast<std::size_t>(size)});
        return size;
    }

    void take(std::string_view bytes) {
        bytes_ += bytes.size();
        splitter_.feed(
            bytes,
            [this](std::string_view line) {
                ++lines_;
                if (!closed_) {
                    events_.line(line);
                }
            },
            [this](std::string_view start) {
                if (!closed_) {
                    events_.line_too_long(start);
                }
            });
    }

    /// At once, or when the period is over if it has had its share.
    void read_on() {
        if (closed_) {
            return;
        }
        const Clock::time_point now = Clock::now();
        const bool over = now - period_began_ >= limits_.period;
        const bool too_much = lines_ > limits_.lines_max || bytes_ > limits_.bytes_max;
        if (!over && !too_much) {
            read();
            return;
        }
        count_slow_period(too_much);
        if (over) {
            begin_period(now);
            read();
            return;
        }
        os::call_at(timer_, period_began_ + limits_.period, [self = shared_from_this()] {
            if (!self->closed_) {
                self->begin_period(Clock::now());
                self->read();
            }
        });
    }

    void begin_period(Clock::time_point now) {
        period_began_ = now;
        lines_ = 0;
        bytes_ = 0;
    }

    void count_slow_period(bool too_much) {
        slow_periods_ = too_much ? slow_periods_ + 1 : 0;
        if (slow_periods_ * limits_.period >= std::chrono::seconds(1)) {
            slow_periods_ = 0;
            events_.flood();
        }
    }

    void write_on() {
        writing_.swap(waiting_);
        asio::async_write(
            to_node_,
            asio::buffer(writing_),
            [self = shared_from_this()](const error_code& error, std::size_t /*size*/) {
                self->writing_.clear();
                // A node that has closed its input, or ended: nothing will be read any more.
                if (error || self->closed_) {
                    self->waiting_.clear();
                } else if (!self->waiting_.empty()) {
                    self->write_on();
                }
            });
    }

    const Limits limits_;
    const Events events_;
    maelstrom::LineSplitter splitter_;
    asio::posix::stream_descriptor to_node_;
    asio::posix::stream_descriptor from_node_;
    asio::steady_timer timer_;
    std::array<char, chunk_bytes> chunk_{};
    std::string writing_;
    std::string waiting_;
    Clock::time_point period_began_;
    std::size_t lines_ = 0;
    std::size_t bytes_ = 0;
    int slow_periods_ = 0;
    bool closed_ = false;
};

StdioPipes::StdioPipes(asio::io_context& io, const Limits& limits, Events events)
    : impl_(std::make_shared<Impl>(io, limits, std::move(events))) {
    // A program that ends leaves a pipe that nobody reads; writing to it is an error, no end of us.
    sigset_t broken_pipe;
    ::sigemptyset(&broken_pipe);
    ::sigaddset(&broken_pipe, SIGPIPE);
    ::pthread_sigmask(SIG_BLOCK, &broken_pipe, nullptr);
}

StdioPipes::~StdioPipes() {
    impl_->close();
}

int StdioPipes::node_input() const {
    return impl_->node_input_.number();
}

int StdioPipes::node_output() const {
    return impl_->node_output_.number();
}

void StdioPipes::start() {
    impl_->start();
}

bool StdioPipes::write(std::string_view bytes) {
    return impl_->write(bytes);
}

std::size_t StdioPipes::unread() const {
    return impl_->unread();
}

void StdioPipes::drain() {
    impl_->drain();
}

}  // namespace squall::harness::process
