// Turns what the harness sees of raft-node processes into calls of the checker of Raft's rules, and
// keeps the messages for the diagram. It needs its events in causal order (RuleFeed).
//
// A node writes each trace record before it sends the resulting messages. Reading its trace to the
// end before judging a message therefore orders the two without timestamps.
#pragma once

#include <cstdint>
#include <fstream>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <variant>
#include <vector>

#include "checker/rules/rules.hpp"
#include "harness/run/node_message.hpp"
#include "harness/run/plan/plan.hpp"
#include "harness/run/server_ids.hpp"
#include "harness/systems/messages/message_log.hpp"

namespace squall::harness::process {

class NodeObserver {
  public:
    /// A message on a link. Only the observer reads or writes the fields.
    struct InTransit {
        std::optional<checker::rules::Message> message;
        sim::MessageLog::Id logged = 0;
    };

    struct Sent {
        ServerId from = 0;
        ServerId to = 0;
        std::string payload;
        std::shared_ptr<InTransit> transit;
    };

    struct Ended {
        std::shared_ptr<InTransit> transit;
        Fate fate = Fate::arrived;
    };

    struct Started {
        ServerId server = 0;
        /// The process has yet to create it. Empty: its trace comes in `Traced` events.
        std::string trace_file;
        /// False if the previous process created no trace file, whose name may then be used again.
        bool predecessor_traced = false;
    };

    struct Traced {
        NodeId node = 0;
        std::string bytes;
    };

    /// Concerns the server that ran on the node last.
    struct LostState {
        NodeId node = 0;
    };

    struct ClockSet {
        NodeId node = 0;
        bool faulty = false;
    };

    struct ReadBegan {
        NodeId node = 0;
        std::uint64_t id = 0;
    };

    struct ReadEnded {
        NodeId node = 0;
        std::uint64_t id = 0;
        std::optional<std::uint64_t> index;  ///< Empty: the read was not served.
    };

    struct Suspended {
        std::string missing;
    };

    using Happened = std::
        variant<Sent, Ended, Started, Traced, LostState, ClockSet, ReadBegan, ReadEnded, Suspended>;

    struct Event {
        Time at{};  ///< On the monotonic clock.
        Happened what;
    };

    explicit NodeObserver(const Plan& plan);

    /// All events must have happened before the call. `origin` is the start of the run.
    void observe(const std::vector<Event>& events, Time origin);

    [[nodiscard]] const checker::rules::RuleChecker& rules() const { return rules_; }

    /// Returns the latest messages, or those around the first violation.
    [[nodiscard]] std::vector<NodeMessage> take_messages() { return log_.take(); }

  private:
    struct Process {
        ServerId server = 0;
        std::string trace_file;
        std::ifstream trace;
        std::string partial_line;
        bool trace_is_current = false;  ///< For the events of this call of `observe`.
        std::set<std::uint64_t> reads;
    };

    void on(const Sent& sent);
    void on(const Ended& ended);
    void on(const Started& started);
    void on(const Traced& traced);
    void on(const LostState& lost);
    void on(const ClockSet& clock);
    void on(const ReadBegan& read);
    void on(const ReadEnded& read);
    void on(const Suspended& suspended);
    /// The process must be known to have created its file.
    void read_trace(Process& process);
    void add_trace(Process& process, std::string_view bytes);

    checker::rules::RuleChecker rules_;
    sim::MessageLog log_{true};
    std::size_t sent_since_violation_ = 0;
    std::map<NodeId, Process> processes_;
    std::map<NodeId, bool> faulty_clocks_;
    Time now_{};
    bool suspended_ = false;
};

/// Returns the kind of a message for triggers and message rules; empty if it cannot be decoded.
[[nodiscard]] std::string_view payload_kind(std::string_view payload);

}  // namespace squall::harness::process
