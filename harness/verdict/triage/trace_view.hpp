// Questions that triage asks of the nodes' traces. Pure. Times place records beside the history;
// that is exact in the simulator and good to a few milliseconds on processes, where an answer can
// be wrong: it names a group, and decides no verdict.
#pragma once

#include <algorithm>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "checker/trace/majority.hpp"
#include "checker/trace/trace.hpp"

namespace squall::harness::triage {

using history::NodeId;

struct RoleAt {
    std::string role = "follower";
    std::uint64_t term = 0;
    /// Nothing was committed by it as the leader of this term yet.
    bool unconfirmed = true;
};

class TraceView {
  public:
    /// `records`: per node by incarnation and sequence; they live longer. `origin_ns`: of the
    /// history's time 0 in the traces' time.
    TraceView(std::span<const checker::TraceRecord> records,
              std::uint32_t nodes,
              std::int64_t origin_ns);

    [[nodiscard]] bool empty() const { return records_.empty(); }

    /// Whether the traces tell of commits at all: what is absent from those that do not is nobody's
    /// fault.
    [[nodiscard]] bool tells_commits() const { return tells_commits_; }

    [[nodiscard]] bool tells_matches() const { return tells_matches_; }

    /// Returns whether any node traced an event of this type.
    template <typename Event>
    [[nodiscard]] bool has() const {
        return std::ranges::any_of(records_, [](const checker::TraceRecord& record) {
            return std::holds_alternative<Event>(record.body);
        });
    }

    /// Whether the node tells what it takes itself for, and not only that it leads.
    [[nodiscard]] bool tells_roles(NodeId node) const { return whole_.contains(node); }

    /// Some node knew the index to be committed at that time of the history.
    [[nodiscard]] bool committed(std::uint64_t index, history::Time at) const;

    [[nodiscard]] RoleAt role(NodeId node, history::Time at) const;

    /// Some leader had fewer durable votes than a majority, its own included; nodes that run and
    /// tell nothing of their votes may have given it theirs.
    [[nodiscard]] bool led_without_majority() const;

    /// How many others a leader has to hear at least.
    [[nodiscard]] std::uint32_t others_needed() const {
        return checker::others_needed(records_, nodes_);
    }

    /// By then somebody else led a later term than the node's.
    [[nodiscard]] bool deposed(NodeId node, history::Time at) const;

    /// In which state a node is at the end that does not catch up with the last leader: "whose log
    /// is behind the snapshot" when they agree only on entries that the leader no longer has,
    /// "whose log conflicts" when entries differ in their terms, and else what it takes itself for.
    /// Nothing: nobody led, or the node itself. `margin`: entries that are kept behind a snapshot.
    [[nodiscard]] std::optional<std::string> trouble(NodeId node, std::uint64_t margin) const;

    /// By the last configuration that any node knows, not every node is a voter.
    [[nodiscard]] bool members_missing() const;

    struct Divergence {
        bool same_entry = false;   ///< All applied an entry of the same term there.
        NodeId from_snapshot = 0;  ///< One of them that had begun from a snapshot; 0: none.
    };

    /// Describes the first applied index with different states. Nothing: there is none.
    [[nodiscard]] std::optional<Divergence> divergence() const;

  private:
    struct Log {
        std::vector<std::uint64_t> terms;  ///< Of entry i + 1; 0: not known.
        std::uint64_t snapshot = 0;
    };

    [[nodiscard]] RoleAt role_until(NodeId node, std::int64_t raw_time_ns) const;
    [[nodiscard]] Log log_of(NodeId node) const;

    [[nodiscard]] std::int64_t time_of(history::Time at) const { return origin_ns_ + at.count(); }

    std::span<const checker::TraceRecord> records_;
    std::uint32_t nodes_;
    std::int64_t origin_ns_;
    std::set<NodeId> whole_;  ///< Nodes that tell how they start: they tell their votes and roles.
    bool tells_commits_ = false;
    bool tells_matches_ = false;  ///< What leaders count on.
};

}  // namespace squall::harness::triage
