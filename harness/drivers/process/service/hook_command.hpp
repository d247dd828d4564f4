// The command of a hook, and the words for its failure.
#pragma once

#include <string>

#include "harness/drivers/process/service/byte_stream.hpp"
#include "harness/support/os/captured_child.hpp"
#include "harness/systems/services/description.hpp"

namespace squall::harness::process {

/// `hook` has its placeholders filled in. `network`: as in os::Command. Throws Failure if there is
/// no such program.
[[nodiscard]] os::Command command_of(const services::Description& service,
                                     const services::Hook& hook,
                                     int network);

/// Returns how the command ended, and the end of its output.
[[nodiscard]] std::string describe(const services::Hook& hook, const os::Captured& result);

[[nodiscard]] std::string broken_hook_words(const std::string& name, const std::string& problem);

/// Throws Failure, which makes the run void.
[[noreturn]] void fail_hook(const std::string& name, const std::string& problem);

/// Returns the command of `peers.decoder`, if there is one. Throws Failure if it does not exist.
[[nodiscard]] std::optional<os::Command> decoder_command(const services::Description& service);

/// Reads all that a decoder has written for `size` bytes. `wait_status` is set if it has ended.
/// Calls `fail_hook` if the decoder is broken.
[[nodiscard]] std::vector<Frame> frames_from_decoder(std::string_view output,
                                                     std::optional<int> wait_status,
                                                     std::size_t size);

}  // namespace squall::harness::process
