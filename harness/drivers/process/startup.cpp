#include "harness/drivers/process/startup.hpp"

#include <algorithm>
#include <chrono>

#include <fmt/format.h>

#include "checker/progress.hpp"
#include "harness/run/exits.hpp"
#include "harness/support/failure.hpp"

namespace squall::harness::process {

namespace {

using Clock = std::chrono::steady_clock;

constexpr const char* start_interrupted = "interrupted while the nodes were starting";

class ClusterStart {
  public:
    ClusterStart(boost::asio::io_context& io,
                 const RunningNodes& nodes,
                 const StartingNodes& state,
                 Duration bound)
        : io_(io), nodes_(nodes), state_(state), start_bound_(bound) {}

    void run() {
        const Clock::time_point deadline = Clock::now() + start_bound_;
        for (const auto& [node, process] : nodes_.processes) {
            process->want(state_.away.contains(node), false);
            while (!nodes_.wiring.admits_next(node)) {
                run_one(deadline, [&, latest = node] {
                    return state_.died.empty() ? about(latest, "has not joined the cluster in time")
                                               : why_not_ready();
                });
            }
        }
        nodes_.wiring.start();
        nodes_.logs.watch();
        for (std::string awaited = nodes_.wiring.awaits(); !awaited.empty() || !ready();
             awaited = nodes_.wiring.awaits()) {
            run_one(deadline, [&] {
                return state_.died.empty() && !awaited.empty() ? awaited : why_not_ready();
            });
        }
    }

  private:
    /// Lets one thing happen. Throws Failure when it is too late for that, or a node has ended.
    void run_one(Clock::time_point deadline, const std::function<std::string()>& why) {
        if (stopping()) {
            throw Failure(start_interrupted);
        }
        if (!state_.died.empty() || io_.run_one_until(deadline) == 0) {
            require_no_stop();
            throw Failure(why());
        }
    }

    [[nodiscard]] bool stopping() const {
        return nodes_.stop_requests != nullptr && nodes_.stop_requests->load() > 0;
    }

    /// Nodes that ended at the start as if they had been asked to may have heard of a stop before
    /// we do.
    void require_no_stop() {
        const Clock::time_point deadline = Clock::now() + stop_takes_at_most;
        const auto asked = [](const auto& entry) {
            return checker::ended_on_request(entry.second);
        };
        while (!state_.died.empty() && std::ranges::all_of(state_.died, asked) &&
               Clock::now() < deadline) {
            if (stopping()) {
                throw Failure(start_interrupted);
            }
            io_.run_one_for(std::chrono::milliseconds(10));
        }
    }

    /// Returns whether a node that should be up has not answered.
    [[nodiscard]] bool silent(NodeId node) const {
        const auto found = state_.observed.find(node);
        return !state_.away.contains(node) && (found == state_.observed.end() || !found->second.up);
    }

    [[nodiscard]] bool ready() const {
        const auto leads = [](const auto& entry) { return entry.second.role == "leader"; };
        return std::ranges::none_of(nodes_.processes,
                                    [this](const auto& entry) { return silent(entry.first); }) &&
               (!nodes_.wiring.leaders_are_seen() ||
                std::any_of(state_.observed.begin(), state_.observed.end(), leads));
    }

    [[nodiscard]] std::string about(NodeId node, const std::string& what) const {
        const os::Command& command = nodes_.processes.at(node)->command();
        return fmt::format("node n{} {}\n  command: {}\n  last output ({}):\n{}",
                           node,
                           what,
                           to_string(command),
                           command.log_file,
                           nodes_.logs.last_words_of(node));
    }

    [[nodiscard]] std::string why_not_ready() const {
        if (!state_.died.empty()) {
            const auto& [node, how] = *state_.died.begin();
            return about(node, fmt::format("ended at the start with {}", how));
        }
        for (const auto& [node, process] : nodes_.processes) {
            if (silent(node)) {
                const std::string why = nodes_.wiring.why_silent(node);
                return about(node,
                             fmt::format("{} within {} s{}",
                                         why.empty() ? "did not respond" : "was not ready",
                                         history::to_seconds(start_bound_),
                                         why));
            }
        }
        return about(nodes_.processes.begin()->first,
                     fmt::format("and the others responded, but elected no leader within {} s{}",
                                 history::to_seconds(start_bound_),
                                 nodes_.wiring.doubt()));
    }

    boost::asio::io_context& io_;
    const RunningNodes& nodes_;
    const StartingNodes& state_;
    const Duration start_bound_;
};

}  // namespace

void start_nodes(boost::asio::io_context& io,
                 const RunningNodes& nodes,
                 const StartingNodes& state,
                 Duration bound) {
    ClusterStart(io, nodes, state, bound).run();
}

}  // namespace squall::harness::process
