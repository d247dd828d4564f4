// The port through which the clients and hooks of a service reach time, the nodes and programs. On
// real processes it is an io_context with sockets; the simulator has a virtual one. Every callback
// comes later, never from within a call.
#pragma once

#include <functional>
#include <memory>
#include <string_view>

#include "harness/drivers/process/service/http_connection.hpp"
#include "harness/support/os/captured_child.hpp"

namespace squall::harness::process {

/// A program that exchanges lines. Destroying it kills the program, without any event.
class LineProgram {
  public:
    struct Events {
        std::function<void(std::string_view line)> line;
        std::function<void(std::string_view start)> line_too_long;
        std::function<void(int wait_status)> ended;  ///< After its last line.
    };

    virtual ~LineProgram() = default;
    virtual void write(std::string_view bytes) = 0;
};

class ServiceRuntime {
  public:
    virtual ~ServiceRuntime() = default;

    [[nodiscard]] virtual Time now() const = 0;

    /// The call cannot be cancelled; see ServiceTimer.
    virtual void call_later(Duration delay, std::function<void()> callback) = 0;

    /// `service` must outlive the connection.
    [[nodiscard]] virtual std::shared_ptr<HttpConnection> open(const services::Description& service,
                                                               const Endpoint& endpoint) = 0;

    /// Runs a command where it can reach the nodes. Destroying the result kills it, without a call
    /// of `done`. Throws Failure if it cannot be executed.
    [[nodiscard]] virtual std::shared_ptr<void> run(
        const os::Command& command,
        Duration limit,
        std::function<void(const os::Captured&)> done) = 0;

    /// The same for a program that stays.
    [[nodiscard]] virtual std::unique_ptr<LineProgram> start(const os::Command& command,
                                                             LineProgram::Events events) = 0;
};

/// Has at most one callback, which is dropped when the timer is started again or destroyed.
class ServiceTimer {
  public:
    explicit ServiceTimer(ServiceRuntime& runtime) : runtime_(&runtime) {}

    void start(Duration delay, std::function<void()> callback) {
        callback_ = std::make_shared<std::function<void()>>(std::move(callback));
        runtime_->call_later(delay, [weak = std::weak_ptr(callback_)] {
            if (const auto due = weak.lock()) {
                (*due)();
            }
        });
    }

    void cancel() { callback_.reset(); }

  private:
    ServiceRuntime* runtime_;
    std::shared_ptr<std::function<void()>> callback_;
};

/// Starts a real program. Throws Failure if it cannot be executed.
[[nodiscard]] std::unique_ptr<LineProgram> start_line_program(boost::asio::io_context& io,
                                                              const os::Command& command,
                                                              LineProgram::Events events);

class ServiceNetwork;

/// Both arguments must outlive it.
[[nodiscard]] std::unique_ptr<ServiceRuntime> make_real_runtime(boost::asio::io_context& io,
                                                                const ServiceNetwork& network);

}  // namespace squall::harness::process
