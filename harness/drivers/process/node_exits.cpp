#include "harness/drivers/process/node_exits.hpp"

#include <cstdint>
#include <filesystem>
#include <sys/wait.h>

#include <fmt/format.h>

#include "checker/progress.hpp"
#include "harness/run/exits.hpp"
#include "harness/run/rust_panic.hpp"
#include "harness/run/telling_line.hpp"
#include "harness/support/failure.hpp"
#include "history/visible_text.hpp"

namespace squall::harness::process {

namespace {

/// Another exit at the start suggests a wrong command, and a port that is taken is not the node's
/// fault either.
bool panicked(std::string_view words) {
    return (rust_panic_in(words) || telling_line(words).starts_with("panic: ")) &&
           words.find("ddress already in use") == std::string_view::npos;
}

}  // namespace

bool is_crash_at_start(const std::string& how, std::string_view words) {
    return (how.starts_with("signal ") || panicked(words)) && !checker::ended_on_request(how);
}

bool NodeExits::may_end(NodeId node, int status) {
    const std::string how = os::describe_exit(status);
    if (disks_.excuse(node, how) != NodeDisks::Excuse::disk_error) {
        return WIFEXITED(status) &&
               (wiring_.may_end(node) || wiring_.excuse_refusal(node, WEXITSTATUS(status)));
    }
    report_(NodeExited{.node = node,
                       .how = how + " after an injected disk error",
                       .by_fault = true,
                       .awaited = true});
    return true;
}

void NodeExits::on_died(NodeId node,
                        const std::string& how,
                        const std::string& words,
                        bool started) {
    require_space(node, how);
    died_.emplace(node, how);
    if (disks_.excuse(node, how) == NodeDisks::Excuse::corruption) {
        remarks_.push_back(fmt::format(
            "n{} ended with {} after its files were corrupted, which is not a violation: {}",
            node,
            how,
            history::visible_line(telling_line(words).substr(0, 200))));
        report_(NodeExited{.node = node,
                           .how = how + std::string(after_corruption),
                           .by_fault = true,
                           .for_ever = true});
    } else if (started) {
        report_(NodeExited{node, how, words});
    } else if (is_crash_at_start(how, words)) {
        crashed_at_start_.push_back({node, how, words});
    }
}

void NodeExits::require_space(NodeId node, const std::string& how) const {
    // A raft-node reserves the next file of its log whole.
    constexpr std::uintmax_t enough = std::uintmax_t{32} << 20U;
    std::error_code error;
    const auto space = std::filesystem::space(run_directory_, error);
    if (!error && space.available < enough) {
        throw Failure(
            fmt::format("no space left under {} ({} bytes), and n{} ended: {}; free some "
                        "space, or name another directory with --out",
                        run_directory_,
                        space.available,
                        node,
                        how));
    }
}

}  // namespace squall::harness::process
