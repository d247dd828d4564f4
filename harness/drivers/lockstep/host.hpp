// The port to a host of the lock-step protocol (docs/reference/lockstep.md): lines in both
// directions. It knows nothing about their content.
#pragma once

#include <string>
#include <string_view>

namespace squall::harness::lockstep {

/// The host is of no further use. It is no std::exception, because it is a finding about the
/// system under test and not a failure of the harness.
struct HostFailure {
    bool crash =
        false;  ///< It exited or hangs. Otherwise it broke the protocol or reached a limit.
    std::string problem;  ///< A predicate for the subject "the host".
    /// Set for a limit of the simulator. A correct host can reach one, so the run is *unknown*.
    std::string remedy{};
    std::string stack{};  ///< Of an emulated program that reached a limit.
};

class Host {
  public:
    Host() = default;
    Host(const Host&) = delete;
    Host& operator=(const Host&) = delete;
    virtual ~Host() = default;

    /// Queues whole lines, which are written when `receive` is called. Also renews the limits on
    /// time and output.
    virtual void send(std::string_view lines) = 0;

    /// Blocks until there is a line, and returns it without its newline. It is valid until the next
    /// call of any method. Throws HostFailure.
    [[nodiscard]] virtual std::string_view receive() = 0;

    /// Returns the output that has arrived after the last line received.
    [[nodiscard]] virtual std::string_view unread() const = 0;

    /// Returns the end of its standard error since the last call.
    [[nodiscard]] virtual std::string take_errors() = 0;
};

}  // namespace squall::harness::lockstep
