// The client requests that hosted nodes have received and not yet answered, whether or not a client
// still waits. It also reports reads to Raft's rules. Nodes are server ids.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <utility>

#include "harness/systems/dialect/deferred_rules.hpp"
#include "harness/systems/maelstrom/envelope.hpp"

namespace squall::harness::lockstep {

class HeldRequests {
  public:
    /// `rules` must outlive it.
    explicit HeldRequests(dialect::DeferredRules* rules) : rules_(rules) {}

    /// `line` is a request that Squall wrote.
    void arrived(history::NodeId node, std::string_view line);
    /// Any node may respond, because the receiver may have forwarded the request.
    void answered(const maelstrom::Envelope& response);
    /// The process has ended, and owes nothing.
    void forget(history::NodeId node);

    [[nodiscard]] bool any_at(history::NodeId node) const;

  private:
    struct Held {
        history::NodeId node = 0;
        std::uint64_t read = 0;  ///< Its id for the rules, or 0.
    };

    dialect::DeferredRules* rules_;
    std::map<std::pair<std::string, std::uint64_t>, Held> held_;  ///< By client and message id.
    std::uint64_t reads_ = 0;
};

}  // namespace squall::harness::lockstep
