#include <algorithm>
#include <vector>

#include "checker/transactions/dependencies.hpp"
#include "checker/transactions/followers.hpp"

namespace squall::checker::transactions {

namespace {

using history::ElementId;
using history::Outcome;
using history::StepKind;
using history::TransactionHistory;
using history::TransactionStep;

class ListDependencies {
  public:
    ListDependencies(const TransactionHistory& history, const Facts& facts, GraphBuilder& graph)
        : history_(history), facts_(facts), graph_(graph) {}

    void add() {
        order_writers();
        find_unread();
        for (KeyId key = 0; key < history_.keys.size(); ++key) {
            add_writes(key);
        }
        for (TransactionId id = 0; id < history_.size(); ++id) {
            if (history_.outcomes[id] == Outcome::ok) {
                add_reads(id);
            }
        }
    }

  private:
    /// Writers of the state that has so many elements, and of the next one. Elements that failed
    /// transactions or nobody appended are passed over.
    struct State {
        TransactionId before = nothing;
        TransactionId after = nothing;
    };

    [[nodiscard]] std::span<const ElementId> order_of(KeyId key) const {
        const history::ListId list = facts_.order[key];
        return list == nothing ? std::span<const ElementId>{} : std::span(history_.lists[list]);
    }

    [[nodiscard]] TransactionId writer_at(std::span<const ElementId> order,
                                          std::uint32_t place) const {
        const TransactionId writer = history_.elements[order[place]].writer;
        const bool counts = facts_.places[order[place]] == place && writer != nothing &&
                            facts_.took_effect[writer] != 0;
        return counts ? writer : nothing;
    }

    void order_writers() {
        for (KeyId key = 0; key < history_.keys.size(); ++key) {
            first_states_.push_back(states_.size());
            const std::span<const ElementId> order = order_of(key);
            const auto length = static_cast<std::uint32_t>(order.size());
            const std::size_t first = states_.size();
            states_.resize(first + length + 1);
            for (std::uint32_t place = 0; place < length; ++place) {
                const TransactionId writer = writer_at(order, place);
                states_[first + place + 1].before =
                    writer == nothing ? states_[first + place].before : writer;
            }
            for (std::uint32_t place = length; place > 0; --place) {
                const TransactionId writer = writer_at(order, place - 1);
                states_[first + place - 1].after =
                    writer == nothing ? states_[first + place].after : writer;
            }
        }
    }

    /// Appends that no read shows come after all that reads show.
    void find_unread() {
        std::vector<std::vector<Follower>> unread(history_.keys.size());
        for (TransactionId id = 0; id < history_.size(); ++id) {
            if (facts_.took_effect[id] == 0) {
                continue;
            }
            for (const TransactionStep& step : history_.steps_of(id)) {
                if (step.kind == StepKind::write && facts_.places[step.what] == nothing &&
                    (unread[step.key].empty() || unread[step.key].back().writer != id)) {
                    unread[step.key].push_back({id, {.reason = OrderReason::unread}});
                }
            }
        }
        for (KeyId key = 0; key < unread.size(); ++key) {
            unread_.emplace_back(key, std::move(unread[key]), graph_);
        }
    }

    void add_writes(KeyId key) {
        const auto* const states = &states_[first_states_[key]];
        const std::size_t length = order_of(key).size();
        // What committed is in order whether or not something of unknown outcome between them did.
        TransactionId committed = nothing;
        for (std::size_t place = 1; place <= length; ++place) {
            const TransactionId before = states[place - 1].before;
            const TransactionId now = states[place].before;
            if (now == before) {
                continue;
            }
            if (before != nothing) {
                graph_.add(before, now, key, {});
            }
            if (history_.outcomes[now] == Outcome::ok) {
                if (committed != before && committed != now && committed != nothing) {
                    graph_.add(committed, now, key, {});
                }
                committed = now;
            }
        }
        const TransactionId last = states[length].before;
        if (last != nothing) {
            unread_[key].add_edges(last, EdgeKind::ww, graph_);
        }
        if (committed != last && committed != nothing) {
            unread_[key].add_edges(committed, EdgeKind::ww, graph_);
        }
    }

    void add_reads(TransactionId id) {
        for (std::uint32_t at = history_.first_steps[id]; at < history_.first_steps[id + 1]; ++at) {
            const TransactionStep& step = history_.steps[at];
            if (!facts_.reads_others(history_, id, at) || !facts_.fits(step)) {
                continue;
            }
            const State& state = states_[first_states_[step.key] + step.length];
            if (state.before != nothing && state.before != id) {
                graph_.add(state.before, id, step.key, {.kind = EdgeKind::wr});
            }
            if (state.after == nothing) {
                unread_[step.key].add_edges(id, EdgeKind::rw, graph_);
            } else if (state.after != id) {
                graph_.add(id, state.after, step.key, {.kind = EdgeKind::rw});
            }
        }
    }

    const TransactionHistory& history_;
    const Facts& facts_;
    GraphBuilder& graph_;
    std::vector<State> states_;              ///< By key and number of elements.
    std::vector<std::size_t> first_states_;  ///< By key.
    std::vector<Followers> unread_;          ///< By key.
};

}  // namespace

void add_dependencies_of_lists(const TransactionHistory& history,
                               const Facts& facts,
                               GraphBuilder& graph) {
    ListDependencies(history, facts, graph).add();
}

}  // namespace squall::checker::transactions
