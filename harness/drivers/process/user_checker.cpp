#include "harness/drivers/process/user_checker.hpp"

#include <filesystem>
#include <sstream>

#include "harness/drivers/process/service/hook_command.hpp"
#include "harness/run/early_end.hpp"
#include "harness/run/root_cause.hpp"
#include "harness/support/failure.hpp"
#include "harness/systems/services/launch.hpp"
#include "history/visible_text.hpp"

namespace squall::harness::process {

namespace {

/// An interpreter also exits with 1 or 2 when a script fails. It then writes only to standard
/// error, or ends that with a stack trace. A failed assertion after a printed reason is the
/// script's verdict.
bool checker_crashed(const os::Captured& result) {
    const std::string cause = traced_cause(result.errors);
    return (result.output.empty() && !result.errors.empty()) ||
           (!cause.empty() && cause.find("Assertion") == std::string::npos);
}

/// The cause may stand above the end of the output that `describe` shows.
std::string cause_words(const os::Captured& result) {
    constexpr std::size_t shown = 300;
    const std::string cause = root_cause(result.errors);
    return cause.empty() ? "" : "; it ended with: " + history::visible_line(cause.substr(0, shown));
}

checker::Check check_of(const services::Hook& hook, const os::Captured& result) {
    constexpr std::size_t lines_max = 20;
    constexpr std::size_t shown = 300;
    const int code = result.exit_code();
    if (code < 0 || code > 2 || (code != 0 && checker_crashed(result))) {
        fail_hook(hook.name, describe(hook, result) + cause_words(result));
    }
    checker::Check check{.name = "user-checker", .detector = "protocol"};
    std::istringstream lines(result.output);
    for (std::string line; check.details.size() < lines_max && std::getline(lines, line);) {
        check.details.push_back(history::visible_line(line.substr(0, shown)));
    }
    if (code != 0) {
        check.verdict = code == 1 ? checker::Verdict::invalid : checker::Verdict::unknown;
        check.reason = check.details.empty() || check.details.front().empty()
                           ? describe(hook, result)
                           : check.details.front() + cause_words(result);
        if (!result.errors.empty()) {
            check.details.push_back(describe(hook, result));
        }
    }
    return check;
}

}  // namespace

void run_user_checker(const std::string& directory,
                      const std::atomic<int>* stop_requests,
                      RunRecord& record) {
    const auto service = services::definition_of(record.plan);
    if (!service || !service->checker || !record.void_reason.empty() ||
        ended_at_violation(record.events)) {
        return;
    }
    services::Hook hook = *service->checker;
    const auto names_run = [](const std::string& word) { return word.find("{run}") != word.npos; };
    if (std::ranges::none_of(hook.command, names_run)) {
        hook.command.emplace_back("{run}");
    }
    hook.command = services::words_of(
        hook.command, {{"folder", service->folder}, {"run", std::filesystem::absolute(directory)}});
    try {
        const os::Command command = command_of(*service, hook, -1);
        record.wiring_checks.push_back(
            check_of(hook, os::run_captured(command, hook.timeout, stop_requests)));
    } catch (const Failure& failure) {
        if (stop_requests != nullptr && *stop_requests > 0) {
            record.wiring_checks.push_back({.name = "user-checker",
                                            .detector = "protocol",
                                            .verdict = checker::Verdict::unknown,
                                            .reason = "it was interrupted"});
            return;
        }
        record.void_reason = failure.what();
        record.void_after_run = true;
    }
}

}  // namespace squall::harness::process
