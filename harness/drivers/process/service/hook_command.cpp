#include "harness/drivers/process/service/hook_command.hpp"

#include <algorithm>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "harness/support/failure.hpp"
#include "harness/support/os/find_program.hpp"
#include "harness/systems/services/launch.hpp"
#include "history/visible_text.hpp"

namespace squall::harness::process {

os::Command command_of(const services::Description& service,
                       const services::Hook& hook,
                       int network) {
    const std::string& name = hook.command.front();
    const std::string program = os::find_program_or_own(name, service.folder);
    if (program.empty()) {
        fail_hook(
            hook.name,
            fmt::format(R"(there is no program "{}" in PATH or beside the definition)", name));
    }
    return {.program = program,
            .arguments = {hook.command.begin() + 1, hook.command.end()},
            .log_file = {},
            .network = network};
}

std::string describe(const services::Hook& hook, const os::Captured& result) {
    constexpr std::size_t shown = 600;
    std::string text =
        result.output.substr(result.output.size() - std::min(shown, result.output.size())) +
        result.errors.substr(result.errors.size() - std::min(shown, result.errors.size()));
    text.resize(text.find_last_not_of(" \n") + 1);
    return history::visible_line(fmt::format(
        "`{}` {}; {}",
        fmt::join(hook.command, " "),
        result.status ? "ended with " + os::describe_exit(*result.status)
                      : fmt::format("did not end within {:g} s", history::to_seconds(hook.timeout)),
        text.empty() ? "it printed nothing" : "its output: " + text));
}

std::string broken_hook_words(const std::string& name, const std::string& problem) {
    return fmt::format("the hook {} is broken: {}", name, problem);
}

void fail_hook(const std::string& name, const std::string& problem) {
    throw Failure(broken_hook_words(name, problem));
}

constexpr const char* decoder_name = "peers.decoder";

std::optional<os::Command> decoder_command(const services::Description& service) {
    if (service.decoder.empty()) {
        return std::nullopt;
    }
    return command_of(
        service,
        {decoder_name, services::words_of(service.decoder, {{"folder", service.folder}})},
        -1);
}

std::vector<Frame> frames_from_decoder(std::string_view output,
                                       std::optional<int> wait_status,
                                       std::size_t size) {
    constexpr std::size_t shown_bytes = 200;
    if (!output.ends_with('\n')) {
        fail_hook(
            decoder_name,
            fmt::format("it {} instead of writing and flushing a line; see nodes/clients.log",
                        wait_status ? "ended with " + os::describe_exit(*wait_status) : "waits"));
    }
    try {
        return decoder_response(output, size);
    } catch (const Failure& failure) {
        output.remove_suffix(1);
        fail_hook(decoder_name,
                  fmt::format(
                      "it responded {:?}, but {}", output.substr(0, shown_bytes), failure.what()));
    }
}

}  // namespace squall::harness::process
