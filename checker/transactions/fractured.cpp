#include "checker/transactions/fractured.hpp"

#include <algorithm>
#include <span>
#include <utility>
#include <vector>

namespace squall::checker::transactions {

namespace {

using history::ElementId;
using history::Outcome;
using history::StepKind;
using history::TransactionHistory;
using history::TransactionKind;
using history::TransactionStep;

class AtomicReads {
  public:
    AtomicReads(const TransactionHistory& history,
                const Facts& facts,
                Consistency model,
                GraphBuilder& graph)
        : history_(history),
          facts_(facts),
          all_reads_(model == Consistency::read_atomic),
          graph_(graph) {
        for (TransactionId id = 0; id < history.size(); ++id) {
            first_writes_.push_back(writes_.size());
            collect(id, writes_, [&](std::uint32_t at) {
                const TransactionStep& step = history.steps[at];
                return step.kind == StepKind::write && facts.intermediate[step.what] == 0;
            });
        }
        first_writes_.push_back(writes_.size());
    }

    std::optional<Cycle> require() {
        std::vector<TransactionId> seen_by(history_.size(), nothing);
        for (TransactionId id = 0; id < history_.size() && !found_; ++id) {
            if (history_.outcomes[id] != Outcome::ok) {
                continue;
            }
            const auto reads = [&](std::uint32_t at) {
                return facts_.reads_others(history_, id, at);
            };
            reads_.clear();
            collect(id, reads_, reads);
            for (std::uint32_t at = history_.first_steps[id]; at < history_.first_steps[id + 1];
                 ++at) {
                const TransactionId writer = reads(at) ? source_of(at) : nothing;
                if (writer != nothing && std::exchange(seen_by[writer], id) != id) {
                    compare_with({id, writer, at});
                }
            }
        }
        return found_;
    }

  private:
    struct KeyedStep {
        KeyId key = 0;
        std::uint32_t at = 0;
    };

    /// The first read by which a transaction saw another one.
    struct Seen {
        TransactionId reader = 0;
        TransactionId writer = 0;
        std::uint32_t at = 0;
    };

    /// Appends the wanted steps of a transaction, sorted by key.
    template <typename Wanted>
    void collect(TransactionId id, std::vector<KeyedStep>& steps, const Wanted& wanted) const {
        const auto begin = static_cast<std::ptrdiff_t>(steps.size());
        for (std::uint32_t at = history_.first_steps[id]; at < history_.first_steps[id + 1]; ++at) {
            if (wanted(at)) {
                steps.push_back({history_.steps[at].key, at});
            }
        }
        std::ranges::sort(steps.begin() + begin, steps.end(), {}, [](const KeyedStep& step) {
            return std::pair(step.key, step.at);
        });
    }

    [[nodiscard]] TransactionId source_of(std::uint32_t read) const {
        const ElementId version = Facts::version_of(history_, history_.steps[read]);
        return version == nothing ? nothing : history_.elements[version].writer;
    }

    /// Walks the shorter side, because one large transaction may meet many small ones.
    void compare_with(const Seen& seen) {
        const std::size_t first = first_writes_[seen.writer];
        const auto writes =
            std::span(writes_).subspan(first, first_writes_[seen.writer + 1] - first);
        const bool by_writes = writes.size() < reads_.size();
        const std::span<const KeyedStep> fewer = by_writes ? writes : std::span(reads_);
        const std::span<const KeyedStep> more = by_writes ? std::span(reads_) : writes;
        for (const KeyedStep& one : fewer) {
            for (const KeyedStep& other :
                 std::ranges::equal_range(more, one.key, {}, &KeyedStep::key)) {
                compare(seen, by_writes ? other : one, by_writes ? one : other);
            }
        }
    }

    void compare(const Seen& seen, const KeyedStep& read, const KeyedStep& write) {
        const TransactionId source = source_of(read.at);
        if (found_ || source == seen.writer || (!all_reads_ && read.at < seen.at)) {
            return;
        }
        const bool lists = history_.kind == TransactionKind::list_append;
        if (!lists && source != nothing) {
            graph_.add(seen.writer,
                       source,
                       read.key,
                       {.reason = OrderReason::seen_apart, .derived = Phenomenon::g1c});
        } else if (!lists ||
                   facts_.places[history_.steps[write.at].what] >= history_.steps[read.at].length) {
            const Dependency saw{.from = seen.writer,
                                 .to = seen.reader,
                                 .key = history_.steps[seen.at].key,
                                 .label = {.kind = EdgeKind::wr}};
            const Dependency missed{
                .from = seen.reader,
                .to = seen.writer,
                .key = read.key,
                .label = {.kind = EdgeKind::rw, .reason = OrderReason::initial}};
            found_ = Cycle{.dependencies = {saw, missed}};
        }
    }

    const TransactionHistory& history_;
    const Facts& facts_;
    const bool all_reads_;
    GraphBuilder& graph_;
    std::vector<KeyedStep> writes_;          ///< By transaction: its last write of each key.
    std::vector<std::size_t> first_writes_;  ///< By transaction, and one more.
    std::vector<KeyedStep> reads_;           ///< Of the current transaction.
    std::optional<Cycle> found_;
};

}  // namespace

std::optional<Cycle> require_atomic_reads(const TransactionHistory& history,
                                          const Facts& facts,
                                          Consistency model,
                                          GraphBuilder& graph) {
    return AtomicReads(history, facts, model, graph).require();
}

}  // namespace squall::checker::transactions
