#include "harness/support/os/tool.hpp"

#include <filesystem>
#include <sys/wait.h>
#include <system_error>

#include <boost/asio/io_context.hpp>
#include <fmt/format.h>
#include <fmt/ranges.h>

#include "harness/support/failure.hpp"
#include "harness/support/os/child.hpp"
#include "harness/support/os/files.hpp"

namespace squall::harness::os {

ToolResult run_tool(const ToolCall& call) {
    constexpr std::size_t output_bytes_max = std::size_t{64} << 20U;
    std::error_code ignored;
    std::filesystem::remove(call.log, ignored);
    boost::asio::io_context io;
    // env finds the program on the path.
    Child child(io,
                {.program = "/usr/bin/env",
                 .arguments = call.words,
                 .log_file = call.log,
                 .environment = call.environment},
                [](int /*status*/) {});
    const auto deadline = std::chrono::steady_clock::now() + call.limit;
    while (!child.wait(std::chrono::milliseconds(100))) {
        if (call.stop_requests != nullptr && *call.stop_requests > 0) {
            throw Interrupted();
        }
        if (call.while_running) {
            call.while_running();
        }
        if (std::chrono::steady_clock::now() > deadline) {
            throw Failure(fmt::format("{} did not end within {} s; its output is in {}",
                                      fmt::join(call.words, " "),
                                      call.limit.count(),
                                      call.log));
        }
    }
    const int status = child.status().value_or(-1);
    return {WIFEXITED(status) ? WEXITSTATUS(status) : 128 + WTERMSIG(status),
            tail_of(call.log, output_bytes_max)};
}

}  // namespace squall::harness::os
