// A Python program in the emulator that stops after its imports, and forks copies of itself. See
// hosts/emulator/copies.hpp.
#pragma once

#include <array>
#include <memory>
#include <optional>

#include "harness/support/os/child.hpp"
#include "harness/support/os/descriptor.hpp"
#include "history/event.hpp"

namespace squall::harness::experiment {

class OriginalProcess {
  public:
    /// The original and its copies die with the calling thread. Throws Failure.
    OriginalProcess(os::Command command, history::Duration patience);
    ~OriginalProcess();
    OriginalProcess(const OriginalProcess&) = delete;
    OriginalProcess& operator=(const OriginalProcess&) = delete;

    /// Returns a new child with these standard streams, which the caller must reap. Returns nothing
    /// if the original has ended; a fresh process then shows why. Throws HostFailure.
    [[nodiscard]] std::optional<pid_t> copy(const std::array<int, 3>& streams);

  private:
    os::Descriptor requests_;
    std::unique_ptr<boost::asio::io_context> io_;
    std::optional<os::Child> child_;
};

}  // namespace squall::harness::experiment
