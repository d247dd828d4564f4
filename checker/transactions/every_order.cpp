#include "checker/transactions/every_order.hpp"

#include <algorithm>
#include <array>
#include <vector>

#include "checker/transactions/cycle_search.hpp"

namespace squall::checker::transactions {

namespace {

using history::ElementId;
using history::StepKind;
using history::TransactionHistory;
using history::TransactionKind;
using history::TransactionStep;

/// Weaker ones do not depend on the order: any that fits the cycles of writes and reads will do.
constexpr std::array tried{Consistency::consistent_view,
                           Consistency::repeatable_read,
                           Consistency::snapshot_isolation,
                           Consistency::strong_session_snapshot_isolation,
                           Consistency::strong_snapshot_isolation,
                           Consistency::serializable,
                           Consistency::strong_session_serializable,
                           Consistency::strict_serializable};

constexpr std::size_t orders_max = 20'000;

/// Steps that are looked at for all orders together, so that long transactions take no longer.
constexpr std::size_t work_max = 200'000'000;

/// Consistent view allows the cycles of several edges rw, so that components do not decide it.
bool has_g_single(const Graph& graph) {
    if (!components(graph, {Phenomenon::g1c, OrderLevel::data}).empty()) {
        return true;
    }
    const std::vector<std::uint32_t> one_component(graph.size(), 0);
    CycleSearch search(graph, {Phenomenon::g_single, OrderLevel::data}, one_component);
    for (std::uint32_t node = 0; node < graph.size(); ++node) {
        if (search.through(node, graph.size())) {
            return true;
        }
    }
    return false;
}

bool holds_in(const Graph& graph, Consistency model) {
    return components(graph, filter_of(model)).empty() ||
           (model == Consistency::consistent_view && !has_g_single(graph));
}

class EveryOrder {
  public:
    EveryOrder(const TransactionHistory& history, const Facts& facts, const GraphBuilder& certain)
        : history_(history), facts_(facts), certain_(certain), open_(history.keys.size()) {
        const bool lists = history.kind == TransactionKind::list_append;
        for (TransactionId id = 0; id < history.size(); ++id) {
            for (const TransactionStep& step : history.steps_of(id)) {
                if (step.kind == StepKind::write && facts.took_effect[id] != 0 &&
                    facts.intermediate[step.what] == 0 &&
                    (!lists || facts.places[step.what] == nothing)) {
                    open_[step.key].push_back(step.what);
                }
            }
        }
        for (std::vector<ElementId>& versions : open_) {
            std::ranges::sort(versions);
        }
    }

    [[nodiscard]] bool are_few() const {
        std::size_t orders = 1;
        std::size_t pairs = 1;
        for (const std::vector<ElementId>& versions : open_) {
            for (std::size_t i = 2; i <= versions.size(); ++i) {
                ++pairs;
                orders *= i;
                if (orders > orders_max) {
                    return false;
                }
            }
        }
        return orders * pairs <= work_max / std::max<std::size_t>(history_.steps.size(), 1);
    }

    /// Those of the models that hold in some order.
    ConsistencySet held(const std::vector<Consistency>& models) {
        ConsistencySet held;
        do {
            const Graph graph = with_these_orders();
            bool all = true;
            for (const Consistency model : models) {
                if (!held.has(model) && holds_in(graph, model)) {
                    held.add(implied_by(model));
                }
                all = all && held.has(model);
            }
            if (all) {
                break;
            }
        } while (go_on());
        return held;
    }

  private:
    [[nodiscard]] Graph with_these_orders() const {
        GraphBuilder builder = certain_;
        for (KeyId key = 0; key < open_.size(); ++key) {
            const std::vector<ElementId>& versions = open_[key];
            for (std::size_t i = 1; i < versions.size(); ++i) {
                add(builder, key, versions[i - 1], versions[i]);
            }
        }
        return builder.build();
    }

    void add(GraphBuilder& builder, KeyId key, ElementId before, ElementId after) const {
        const TransactionId next = history_.elements[after].writer;
        builder.add(history_.elements[before].writer, next, key, {});
        if (history_.kind == TransactionKind::list_append) {
            return;  // Nobody read it.
        }
        for (std::uint32_t at = 0; at < history_.steps.size(); ++at) {
            const TransactionStep& step = history_.steps[at];
            if (step.kind == StepKind::read && step.what == before &&
                facts_.previous[at] == nothing) {
                const TransactionId reader = history_.transaction_of(at);
                if (reader != next) {
                    builder.add(reader, next, key, {.kind = EdgeKind::rw});
                }
            }
        }
    }

    bool go_on() {
        return std::ranges::any_of(open_, [](std::vector<ElementId>& versions) {
            return std::ranges::next_permutation(versions).found;
        });
    }

    const TransactionHistory& history_;
    const Facts& facts_;
    const GraphBuilder& certain_;
    std::vector<std::vector<ElementId>> open_;  ///< By key.
};

}  // namespace

EdgeFilter filter_of(Consistency model) {
    using enum Consistency;
    switch (model) {
        case read_uncommitted:
            return {Phenomenon::g0, OrderLevel::data};
        case strong_session_read_uncommitted:
            return {Phenomenon::g0, OrderLevel::process};
        case strong_read_uncommitted:
            return {Phenomenon::g0, OrderLevel::real_time};
        case read_committed:
        case monotonic_atomic_view:
        case read_atomic:
        case update_atomic:
        case cursor_stability:
            return {Phenomenon::g1c, OrderLevel::data};
        case strong_session_read_committed:
            return {Phenomenon::g1c, OrderLevel::process};
        case strong_read_committed:
            return {Phenomenon::g1c, OrderLevel::real_time};
        case consistent_view:
        case snapshot_isolation:
            return {Phenomenon::g_nonadjacent, OrderLevel::data};
        case strong_session_snapshot_isolation:
            return {Phenomenon::g_nonadjacent, OrderLevel::process};
        case strong_snapshot_isolation:
            return {Phenomenon::g_nonadjacent, OrderLevel::real_time};
        case repeatable_read:
        case serializable:
            return {Phenomenon::g2, OrderLevel::data};
        case strong_session_serializable:
            return {Phenomenon::g2, OrderLevel::process};
        case strict_serializable:
            break;
    }
    return {};
}

EveryOrderResult try_every_order(const TransactionHistory& history,
                                 const Facts& facts,
                                 const GraphBuilder& certain,
                                 const ConsistencySet& fallen) {
    std::vector<Consistency> models;
    std::ranges::copy_if(
        tried, std::back_inserter(models), [&](Consistency model) { return !fallen.has(model); });
    if (models.empty()) {
        return {};
    }
    EveryOrder orders(history, facts, certain);
    if (!orders.are_few()) {
        return {.undecided = true};
    }
    const ConsistencySet held = orders.held(models);
    std::erase_if(models, [&](Consistency model) { return held.has(model); });
    return {.excluded = weakest(fallen_with(models))};
}

}  // namespace squall::checker::transactions
