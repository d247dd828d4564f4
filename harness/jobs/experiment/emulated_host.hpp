// A host made of unchanged programs. Each `start` runs its command as a new process with the
// emulator preloaded, and `stop` kills that process. So globals, leaks and crashes stay within one
// life of one node.
#pragma once

#include <map>
#include <memory>
#include <string>
#include <vector>

#include "harness/jobs/experiment/host_process.hpp"
#include "harness/jobs/experiment/original_process.hpp"
#include "harness/run/plan/plan.hpp"

namespace squall::harness::experiment {

class EmulatedHost final : public lockstep::Host {
  public:
    /// `patience` bounds each step. Use it from one thread.
    explicit EmulatedHost(history::Duration patience);
    ~EmulatedHost() override;

    void send(std::string_view lines) override;
    /// Also throws Failure if a program cannot be started.
    [[nodiscard]] std::string_view receive() override;

    [[nodiscard]] std::string_view unread() const override { return {}; }

    [[nodiscard]] std::string take_errors() override;

    /// Returns for each node the script that repeats one of its lives alone, by its path in the
    /// directory of the run.
    [[nodiscard]] std::map<std::string, std::string> replay_scripts() const;

  private:
    void dispatch();
    void start(const std::string& name, std::string_view line);

    history::Duration patience_;
    std::shared_ptr<os::SharedProcessor> processor_ = std::make_shared<os::SharedProcessor>();
    std::map<std::string, OriginalProcess> originals_;  ///< By the field `program` of `start`.
    std::map<std::string, std::unique_ptr<HostProcess>, std::less<>> processes_;  ///< By name.
    std::map<std::string, std::vector<os::Command>> lives_;
    std::string input_;
    std::size_t dispatched_ = 0;
    HostProcess* current_ = nullptr;  ///< It got the latest step.
    bool in_step_ = false;
};

/// Returns a sentence with the alternative if the program cannot be simulated at all, or nothing.
[[nodiscard]] std::string obstacle_to_emulation(const std::string& program);

/// Runs a command alone in the emulator for a moment. Returns the limit that it reaches, as a
/// predicate, or nothing. Results are cached.
[[nodiscard]] std::string limit_of_command(const std::vector<std::string>& command);

/// Returns whether the command responds to Maelstrom's `init` and not to `hello`. It runs only in
/// the emulator for that.
[[nodiscard]] bool is_maelstrom_program(const std::vector<std::string>& command);

}  // namespace squall::harness::experiment
