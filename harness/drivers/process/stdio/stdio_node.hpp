// One node as the router sees it: the pipes of its present life, whether it has answered `init`,
// and what it says of leading.
#pragma once

#include <chrono>
#include <compare>
#include <memory>
#include <optional>
#include <string>

#include "harness/drivers/process/node/leader_claims.hpp"
#include "harness/drivers/process/node/log_tail.hpp"
#include "harness/drivers/process/stdio/stdio_pipes.hpp"
#include "harness/run/node_names.hpp"
#include "harness/run/run.hpp"
#include "harness/support/os/child.hpp"
#include "harness/systems/maelstrom/leader_pattern.hpp"
#include "harness/systems/maelstrom/remarks.hpp"

namespace squall::harness::process {

class StdioNode {
  public:
    /// `pattern` may be null. `directory` is the node's own.
    StdioNode(NodeId node,
              NodeNames names,
              const std::string& directory,
              const maelstrom::LeaderPattern* pattern,
              bool show_log);

    /// A new life is about to begin.
    void spawning(boost::asio::io_context& io, StdioPipes::Events events, os::Command& command);

    /// Whether an earlier process has written a message, and has left no files to the next one.
    [[nodiscard]] bool restarts_empty() const;

    /// It has begun: sends `init`. `joins`: it replaces a removed member.
    void started(bool joins = false);

    /// It is over. What it had written was handed over before.
    void ended();

    void set_paused(bool paused) {
        interrupted_ = interrupted_ || paused;
        paused_ = paused;
    }

    /// A write that a pause interrupts may be cut short, and the next one joins what was written.
    /// So the first broken message after a pause is not the program's fault. True for that one
    /// only.
    [[nodiscard]] bool may_have_cut(std::string_view line);

    /// True for the answer to this life's `init`, once.
    [[nodiscard]] bool initialised_by(std::string_view type, std::optional<std::uint64_t> reply_to);

    [[nodiscard]] bool alive() const { return pipes_ != nullptr; }

    [[nodiscard]] bool serving() const { return pipes_ && initialised_; }

    /// In order, behind this life's `init`.
    enum class Delivery : std::uint8_t { done, no_receiver, unread };
    [[nodiscard]] Delivery deliver(std::string_view bytes);

    [[nodiscard]] bool paused() const { return paused_; }

    /// Its output ended. If it lives on for a while that is a breach.
    void output_ended();

    /// Reads its log. True when its output ended a while ago and it still lives.
    [[nodiscard]] bool look();

    /// Reads the rest of its log, after its last life.
    void finish();

    [[nodiscard]] LogTail& log() { return log_; }

    [[nodiscard]] const LogTail& log() const { return log_; }

    /// `origin`: when the run began.
    [[nodiscard]] maelstrom::NodeHabits habits(Time origin) const;

    /// What it last said of leading, in this life. Of two nodes that say so the greater one leads:
    /// the one of the later term, or where no terms are told the one that said so last.
    struct Reign {
        std::uint64_t term = 0;  ///< 0: not told.
        std::chrono::steady_clock::time_point since;
        friend auto operator<=>(const Reign&, const Reign&) = default;
    };

    [[nodiscard]] const std::optional<Reign>& reign() const { return reign_; }

  private:
    void hand_over_early();

    [[nodiscard]] bool reads_log() const { return pattern_ != nullptr || show_log_; }

    [[nodiscard]] LogTail::OnLine scanner();

    NodeId node_;
    NodeNames names_;
    const maelstrom::LeaderPattern* pattern_;
    bool show_log_;
    std::string data_directory_;
    LogTail log_;
    LeaderClaims claims_;
    std::unique_ptr<StdioPipes> pipes_;
    bool took_part_ = false;
    std::uint64_t init_id_ = 0;  ///< Of the latest life.
    bool initialised_ = false;
    /// What peers sent before this node answered `init`, until it gets that: when it answers, or a
    /// moment after it has read its `init`. Programs that handle messages side by side would answer
    /// a peer before they know their own name otherwise.
    std::string early_;
    int looks_since_init_ = 0;  ///< That found `init` read and not answered.
    bool paused_ = false;
    bool interrupted_ = false;  ///< By a pause, and no line was found cut since.
    std::optional<std::chrono::steady_clock::time_point> output_ended_;
    std::optional<Reign> reign_;
    bool led_ = false;        ///< In some life, by its log.
    std::size_t unread_ = 0;  ///< When it was last looked at.
    std::chrono::steady_clock::time_point took_input_;
};

}  // namespace squall::harness::process
