// A host of the lock-step protocol as a child process. It may hang, flood or die: every wait and
// every buffer has a bound. Any thread may use it, one at a time.
#pragma once

#include <array>
#include <chrono>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "harness/drivers/lockstep/host.hpp"
#include "harness/run/plan/host_offer.hpp"
#include "harness/support/os/child.hpp"
#include "harness/support/os/descriptor.hpp"
#include "harness/support/os/shared_processor.hpp"

namespace squall::harness::experiment {

class OriginalProcess;

class HostProcess final : public lockstep::Host {
  public:
    /// Starts and greets it. `patience` bounds each step. Throws Failure.
    HostProcess(std::vector<std::string> command,
                history::Duration patience,
                std::map<std::string, std::string> environment = {});
    /// Starts a program whose emulator is the host. It needs no greeting. It is a copy of
    /// `original` if that can make one; `original` may be null, and must outlive it.
    HostProcess(os::Command command, history::Duration patience, OriginalProcess* original);
    /// Lets the host exit by itself for a moment, so that profilers can write their files.
    ~HostProcess() override;

    /// Ends the input, and gives the host this long to write its coverage and exit.
    void finish(history::Duration limit);

    void kill();

    /// The host runs on the caller's processor for as long as the result lives.
    [[nodiscard]] std::shared_ptr<os::SharedProcessor> share_processor();
    void share(const std::shared_ptr<os::SharedProcessor>& processor);

    void send(std::string_view lines) override;
    [[nodiscard]] std::string_view receive() override;

    [[nodiscard]] std::string_view unread() const override {
        return std::string_view(output_).substr(taken_);
    }

    [[nodiscard]] std::string take_errors() override;

    [[nodiscard]] const std::vector<std::string>& command() const { return command_; }

    [[nodiscard]] const HostOffer& offer() const { return offer_; }

    [[nodiscard]] const std::string& hello_ok() const { return hello_ok_; }

  private:
    class Process;

    void spawn(os::Command command, OriginalProcess* original = nullptr);
    void write_input();
    /// Waits until a pipe is ready or a slice of the patience has passed.
    void pump();
    /// Returns false at the end of the stream.
    [[nodiscard]] bool read_into(const os::Descriptor& pipe, std::string& text);
    void read_errors();
    [[noreturn]] void timed_out();
    [[noreturn]] void ended();

    std::vector<std::string> command_;
    history::Duration patience_;
    os::Descriptor to_host_;
    os::Descriptor own_reader_;  ///< Keeps a write to a dead host from raising SIGPIPE.
    os::Descriptor from_host_;
    os::Descriptor from_errors_;
    std::unique_ptr<Process> process_;
    std::weak_ptr<os::SharedProcessor> processor_;
    std::string hello_ok_;
    HostOffer offer_;

    std::string input_;
    std::size_t written_ = 0;
    std::string output_;
    std::size_t taken_ = 0;
    std::string errors_;
    std::optional<lockstep::HostFailure> limit_;  ///< Found in the dropped part of `errors_`.
    std::size_t step_bytes_ = 0;
    history::Duration waited_{};
    std::vector<char> chunk_ = std::vector<char>(std::size_t{64} << 10U);
};

}  // namespace squall::harness::experiment
