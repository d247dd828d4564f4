// Who led as far as clients can tell: in most systems one node at a time takes the writes. For
// programs that tell nothing of themselves. Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <utility>
#include <vector>

#include "history/operation.hpp"

namespace squall::harness::triage {

class ServiceView {
  public:
    /// `operations` live longer.
    explicit ServiceView(std::span<const history::Operation> operations);

    /// Writes are taken by whichever node is asked, so that they do not show who leads.
    [[nodiscard]] bool any_node_writes() const { return any_node_writes_; }

    /// Many reads are answered by a node while another one takes the writes.
    [[nodiscard]] bool any_node_reads() const { return any_node_reads_; }

    /// Who took the last write that was over by then; 0: nobody had.
    [[nodiscard]] history::NodeId writer_at(history::Time time) const;

    /// Who took the first one after that; 0: nobody did.
    [[nodiscard]] history::NodeId next_writer(history::Time time) const;

    /// Whether the node had taken writes before whoever did at that time.
    [[nodiscard]] bool wrote_earlier(history::NodeId node, history::Time time) const;

    /// Since when the writer of that time had been the only one.
    [[nodiscard]] history::Time writer_since(history::Time time) const;

    /// Two nodes that took writes in turns, faster than elections come, within `around` of `time`.
    [[nodiscard]] std::optional<std::pair<history::NodeId, history::NodeId>> two_writers(
        history::Time time, history::Duration around, history::Duration election) const;

  private:
    struct Taken {
        history::Time asked{};
        history::Time at{};
        history::NodeId node = 0;
    };

    [[nodiscard]] std::vector<Taken>::const_iterator after(history::Time time) const;

    std::vector<Taken> taken_;  ///< Acknowledged mutations, in the order of their answers.
    bool any_node_writes_ = false;
    bool any_node_reads_ = false;
};

/// What became of a write that a read had missed.
enum class Later : std::uint8_t {
    unknown,
    seen,  ///< A later read returned it: the one that missed it was behind.
    gone,  ///< Another node, too, has what had been there before.
};

/// `answer`: the read that missed it. Of registers only. Within `patience` others may be behind,
/// too.
[[nodiscard]] Later what_became_of(const history::Operation& write,
                                   const history::Operation& answer,
                                   std::span<const history::Operation> operations,
                                   history::Duration patience);

}  // namespace squall::harness::triage
