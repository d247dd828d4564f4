#include "harness/drivers/process/service/service_runtime.hpp"

#include <utility>

#include <boost/asio/io_context.hpp>
#include <boost/asio/post.hpp>

#include "harness/drivers/process/service/service_network.hpp"
#include "harness/drivers/process/stdio/stdio_pipes.hpp"
#include "harness/support/os/timer.hpp"

namespace squall::harness::process {

namespace {

class RealLineProgram final : public LineProgram {
  public:
    RealLineProgram(boost::asio::io_context& io, os::Command command, Events events)
        : pipes_(io,
                 {},
                 {.line = std::move(events.line),
                  .line_too_long = std::move(events.line_too_long),
                  .cut_off = [](std::string_view) {},
                  .flood = [] {},
                  .closed = [] {}}) {
        command.input = pipes_.node_input();
        command.output = pipes_.node_output();
        child_.emplace(io, command, [this, ended = std::move(events.ended)](int wait_status) {
            // A line may make the owner destroy this program.
            const auto report = ended;
            pipes_.drain();
            report(wait_status);
        });
        pipes_.start();
    }

    void write(std::string_view bytes) override { static_cast<void>(pipes_.write(bytes)); }

  private:
    StdioPipes pipes_;
    std::optional<os::Child> child_;
};

class RealRuntime final : public ServiceRuntime {
  public:
    RealRuntime(boost::asio::io_context& io, const ServiceNetwork& network)
        : io_(io), network_(network) {}

    [[nodiscard]] Time now() const override {
        return std::chrono::steady_clock::now().time_since_epoch();
    }

    void call_later(Duration delay, std::function<void()> callback) override {
        if (delay == Duration{}) {
            boost::asio::post(io_, std::move(callback));
            return;
        }
        const auto timer = std::make_shared<boost::asio::steady_timer>(io_);
        os::call_after(*timer, delay, [timer, due = std::move(callback)] { due(); });
    }

    [[nodiscard]] std::shared_ptr<HttpConnection> open(const services::Description& service,
                                                       const Endpoint& endpoint) override {
        return open_to(service, io_, network_, endpoint);
    }

    [[nodiscard]] std::shared_ptr<void> run(
        const os::Command& command,
        Duration limit,
        std::function<void(const os::Captured&)> done) override {
        return std::make_shared<os::CapturedChild>(io_, placed(command), limit, std::move(done));
    }

    [[nodiscard]] std::unique_ptr<LineProgram> start(const os::Command& command,
                                                     LineProgram::Events events) override {
        return start_line_program(io_, placed(command), std::move(events));
    }

  private:
    [[nodiscard]] os::Command placed(os::Command command) const {
        command.network = network_.clients_name_space();
        return command;
    }

    boost::asio::io_context& io_;
    const ServiceNetwork& network_;
};

}  // namespace

std::unique_ptr<LineProgram> start_line_program(boost::asio::io_context& io,
                                                const os::Command& command,
                                                LineProgram::Events events) {
    return std::make_unique<RealLineProgram>(io, command, std::move(events));
}

std::unique_ptr<ServiceRuntime> make_real_runtime(boost::asio::io_context& io,
                                                  const ServiceNetwork& network) {
    return std::make_unique<RealRuntime>(io, network);
}

}  // namespace squall::harness::process
