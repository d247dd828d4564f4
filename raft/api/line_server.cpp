#include "raft/api/line_server.hpp"

#include <algorithm>
#include <atomic>
#include <chrono>
#include <list>
#include <mutex>
#include <stdexcept>
#include <sys/socket.h>
#include <thread>
#include <utility>

#include <boost/asio/buffer.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/read_until.hpp>
#include <boost/asio/write.hpp>
#include <fmt/format.h>

#include "raft/net/bind.hpp"

namespace squall::raft::api {

using boost::asio::ip::tcp;

namespace {

[[nodiscard]] std::string response_to(const std::string& line, const LineServer::Answer& answer) {
    try {
        return answer(line);
    } catch (const std::exception& error) {
        std::string message = error.what();
        std::ranges::replace(message, '\n', ' ');
        return "Error: " + message;
    } catch (...) {
        return "Error: unknown exception";
    }
}

/// The client may be gone, which its next read tells.
void write_line(tcp::socket& socket, const std::string& text) {
    boost::system::error_code ignored;
    boost::asio::write(socket, boost::asio::buffer(text + "\n"), ignored);
}

/// Answers lines until the client goes, or `socket` is shut down.
void serve(tcp::socket& socket,
           const LineServer::Answer& answer,
           const std::atomic<bool>& stopping) {
    std::string received;
    auto buffer = boost::asio::dynamic_buffer(received, LineServer::longest_line_bytes + 1);
    bool too_long = false;
    while (!stopping) {
        boost::system::error_code error;
        const std::size_t size = boost::asio::read_until(socket, buffer, '\n', error);
        if (error == boost::asio::error::not_found) {
            // The rest of the line is read, too: a client that still sends would not see the error.
            too_long = true;
            buffer.consume(received.size());
            continue;
        }
        if (error) {
            // A last line without an end may have been cut off, so it is not answered.
            return;
        }
        std::string line = received.substr(0, size - 1);
        buffer.consume(size);
        if (line.ends_with('\r')) {
            line.pop_back();
        }
        write_line(socket,
                   std::exchange(too_long, false)
                       ? fmt::format("Error: the line has more than {} bytes",
                                     LineServer::longest_line_bytes)
                       : response_to(line, answer));
    }
}

/// Wakes whoever waits for the socket. To close it is for the thread that uses it.
void shut_down(int descriptor) {
    ::shutdown(descriptor, SHUT_RDWR);
}

}  // namespace

class LineServer::Impl {
  public:
    Impl(const std::string& listen, Answer answer) : acceptor_(io_), answer_(std::move(answer)) {
        if (!answer_) {
            throw std::invalid_argument("LineServer: `answer` is empty; pass a function");
        }
        address_ = to_string(
            net::listen_on(acceptor_, net::given_address(listen, false), "port for clients"));
        thread_ = std::thread([this] { accept(); });
    }

    ~Impl() { stop(); }

    Impl(const Impl&) = delete;
    Impl& operator=(const Impl&) = delete;

    [[nodiscard]] const std::string& address() const { return address_; }

    void stop() {
        {
            const std::scoped_lock lock(mutex_);
            stopping_ = true;
            shut_down(acceptor_.native_handle());
            for (Guest& guest : guests_) {
                shut_down(guest.socket.native_handle());
            }
            if (std::ranges::count(guests_, std::this_thread::get_id(), &Guest::id) > 0) {
                return;  // A thread cannot join itself; the destructor does that.
            }
        }
        const std::scoped_lock joining(join_mutex_);
        if (thread_.joinable()) {
            thread_.join();
        }
        for (Guest& guest : guests_) {
            guest.thread.join();
        }
        const std::scoped_lock lock(mutex_);
        guests_.clear();
    }

  private:
    struct Guest {
        tcp::socket socket;
        bool gone = false;  ///< Under the mutex.
        std::thread thread{};
        std::thread::id id{};  ///< Under the mutex; `join` resets the one in `thread`.
    };

    void accept() {
        while (true) {
            boost::system::error_code error;
            tcp::socket socket = acceptor_.accept(error);
            const std::scoped_lock lock(mutex_);
            if (stopping_) {
                return;
            }
            forget_gone();
            if (error) {
                // The client has gone again, or descriptors have run out, which may pass.
                std::this_thread::sleep_for(std::chrono::milliseconds(10));
            } else if (guests_.size() == most_connections) {
                write_line(socket,
                           fmt::format("Error: there are {} connections already, try again later",
                                       most_connections));
            } else {
                Guest& guest = guests_.emplace_back(Guest{std::move(socket)});
                guest.thread = std::thread([this, &guest] {
                    serve(guest.socket, answer_, stopping_);
                    shut_down(guest.socket.native_handle());
                    const std::scoped_lock gone(mutex_);
                    guest.gone = true;
                });
                guest.id = guest.thread.get_id();
            }
        }
    }

    void forget_gone() {
        guests_.remove_if([](Guest& guest) {
            if (guest.gone) {
                guest.thread.join();
            }
            return guest.gone;
        });
    }

    boost::asio::io_context io_;
    tcp::acceptor acceptor_;
    Answer answer_;
    std::string address_;
    std::mutex mutex_;
    std::list<Guest> guests_;  ///< Changed by the accepting thread only, under the mutex.
    std::atomic<bool> stopping_ = false;
    std::mutex join_mutex_;  ///< Taken before the other.
    std::thread thread_;
};

LineServer::LineServer(const std::string& listen, Answer answer)
    : impl_(std::make_unique<Impl>(listen, std::move(answer))) {}

LineServer::~LineServer() = default;

std::string LineServer::address() const {
    return impl_->address();
}

void LineServer::stop() {
    impl_->stop();
}

}  // namespace squall::raft::api
