#include "checker/transactions/check.hpp"

#include <algorithm>
#include <optional>
#include <span>
#include <utility>

#include <fmt/format.h>

#include "checker/transactions/cycles.hpp"
#include "checker/transactions/dependencies.hpp"
#include "checker/transactions/every_order.hpp"
#include "checker/transactions/facts.hpp"
#include "checker/transactions/fractured.hpp"
#include "checker/transactions/graph.hpp"
#include "checker/transactions/reads.hpp"
#include "checker/transactions/repeated_values.hpp"
#include "checker/transactions/replay.hpp"

namespace squall::checker::transactions {

namespace {

using history::StepKind;
using history::TransactionHistory;
using history::TransactionId;
using history::TransactionKind;
using history::TransactionStep;

/// What a search over this history takes beside it. Each step of a transaction leads to about one
/// edge, and each transaction to a few numbers in several arrays.
std::uint64_t bytes_needed(const TransactionHistory& history) {
    constexpr std::uint64_t of_step = 60;
    constexpr std::uint64_t of_transaction = 100;
    return history.bytes() + history.steps.size() * of_step + history.size() * of_transaction;
}

/// Of so many transactions every order of their writes may be tried.
constexpr std::size_t small_history = 64;

GraphBuilder dependencies(const TransactionHistory& history, const Facts& facts, bool positions) {
    GraphBuilder builder(history);
    builder.reserve(history.steps.size() * 5 / 4);
    if (history.kind == TransactionKind::list_append) {
        add_dependencies_of_lists(history, facts, builder);
    } else {
        add_dependencies_of_registers(history, facts, positions, builder);
    }
    return builder;
}

/// `weakest`: the weakest models that cannot have it.
bool excludes(Consistency model, std::span<const Consistency> weakest) {
    return std::ranges::any_of(
        weakest, [&](Consistency excluded) { return implied_by(model).has(excluded); });
}

class TransactionsCheck {
  public:
    TransactionsCheck(const TransactionHistory& history, const TransactionsOptions& options)
        : history_(history), options_(options), facts_(history) {}

    TransactionsResult run() {
        for (const BadRead& read : bad_reads(history_, facts_)) {
            result_.findings.push_back(tell(history_, facts_, read));
        }
        // An execution knows nothing of positions.
        if (result_.findings.empty() && !has_positions() && orders_are_open() &&
            finds_execution(history_, facts_, Consistency::strict_serializable)) {
            sum_up();  // All models hold.
            return std::move(result_);
        }
        GraphBuilder builder = dependencies(history_, facts_, options_.positions);
        const bool small = history_.size() <= small_history;
        const GraphBuilder certain = small ? builder : GraphBuilder(history_);
        CyclesFound found = find_cycles(builder.build(), options_.budget.steps);
        result_.spent.steps = found.steps;
        for (const Cycle& cycle : found.cycles) {
            result_.findings.push_back(tell(history_, facts_, cycle));
        }
        // Lists without any cycle: elements that nobody read can be in an order that fits the rest.
        const bool open = orders_are_open();
        bool tried = !open;
        if (small && (open || !found.cycles.empty())) {
            tried = add_what_no_order_allows(certain) || !open;
        }
        if (options_.model == Consistency::monotonic_atomic_view ||
            options_.model == Consistency::read_atomic) {
            add_fractured_read(found.undecided);
        }
        sum_up();
        if (result_.verdict == Verdict::valid) {
            doubt(tried, found.undecided);
        }
        return std::move(result_);
    }

  private:
    [[nodiscard]] bool has_positions() const {
        return options_.positions && !history_.positions.empty();
    }

    /// Do reads leave it open in which order keys were written? Positions tell it for registers,
    /// where all writes have one.
    [[nodiscard]] bool orders_are_open() const {
        if (history_.kind == TransactionKind::list_append) {
            return false;
        }
        if (!has_positions()) {
            return true;
        }
        for (TransactionId id = 0; id < history_.size(); ++id) {
            if (facts_.took_effect[id] != 0 && history_.positions[id].index == 0 &&
                std::ranges::any_of(history_.steps_of(id), [](const TransactionStep& step) {
                    return step.kind == StepKind::write;
                })) {
                return true;
            }
        }
        return false;
    }

    /// No cycle is not enough where another order of the writes may have one, or where the search
    /// for cycles ended early. `tried`: every order that is possible.
    void doubt(bool tried, const std::vector<PossibleCycle>& undecided) {
        const auto possible = std::ranges::find_if(undecided, [&](const PossibleCycle& each) {
            return excludes(options_.model, excluded_by(each.phenomenon, each.level));
        });
        const bool depends_on_order = filter_of(options_.model).phenomenon > Phenomenon::g1c;
        if ((possible == undecided.end() && (tried || !depends_on_order)) ||
            (depends_on_order && orders_are_open() && is_explained())) {
            return;
        }
        result_.verdict = Verdict::unknown;
        result_.reason =
            possible != undecided.end()
                ? fmt::format(
                      "the search for a {}, which {} excludes, ended early; allow more "
                      "with --steps",
                      name_of(possible->phenomenon, possible->level),
                      name_of(options_.model))
                : fmt::format(
                      "nothing contradicts {}, but no execution that explains all reads was found; "
                      "reads do not show in which order keys were written. Histories in which "
                      "transactions read a key before they write it, or append to lists, can "
                      "always be decided",
                      name_of(options_.model));
    }

    /// Of registers: does some execution have no cycle that the model excludes?
    [[nodiscard]] bool is_explained() const {
        const Consistency model = options_.model;
        // Most databases keep more order than they promise, and with it there is less to try.
        return (filter_of(model).phenomenon != Phenomenon::g2 &&
                finds_execution(history_, facts_, Consistency::strong_snapshot_isolation)) ||
               finds_execution(history_, facts_, model);
    }

    [[nodiscard]] ConsistencySet fallen() const {
        std::vector<Consistency> excluded;
        for (const Finding& finding : result_.findings) {
            excluded.insert(excluded.end(), finding.excludes.begin(), finding.excludes.end());
        }
        return fallen_with(excluded);
    }

    /// False if there are too many orders to try them.
    bool add_what_no_order_allows(const GraphBuilder& certain) {
        EveryOrderResult tried = try_every_order(history_, facts_, certain, fallen());
        if (!tried.excluded.empty()) {
            result_.findings.push_back(
                tell_of_every_order(history_, facts_, std::move(tried.excluded)));
        }
        return !tried.undecided;
    }

    /// Stronger models need no such search, because a fractured read is a G-single.
    void add_fractured_read(std::vector<PossibleCycle>& undecided) {
        if (fallen().has(options_.model)) {
            return;
        }
        GraphBuilder builder = dependencies(history_, facts_, options_.positions);
        std::optional<Cycle> cycle =
            require_atomic_reads(history_, facts_, options_.model, builder);
        if (!cycle && history_.kind == TransactionKind::rw_register) {
            const CyclesFound found = find_cycles(builder.build(), options_.budget.steps);
            undecided.insert(undecided.end(), found.undecided.begin(), found.undecided.end());
            if (!found.cycles.empty() && found.cycles.front().level == OrderLevel::data &&
                found.cycles.front().phenomenon <= Phenomenon::g1c) {
                cycle = found.cycles.front();
            }
        }
        if (cycle) {
            cycle->phenomenon = Phenomenon::fractured_read;
            result_.findings.push_back(tell(history_, facts_, *cycle));
            result_.findings.back().excludes = {options_.model};
        }
    }

    void sum_up() {
        const ConsistencySet all = fallen();
        result_.violated = weakest(all);
        result_.may_hold = strongest_beside(all);
        std::ranges::stable_sort(result_.findings, {}, [&](const Finding& finding) {
            return std::pair(!excludes(options_.model, finding.excludes),
                             finding.transactions.size());
        });
        result_.excluded = static_cast<std::size_t>(std::ranges::count_if(
            result_.findings,
            [&](const Finding& finding) { return excludes(options_.model, finding.excludes); }));
        if (result_.excluded > 0) {
            result_.verdict = Verdict::invalid;
        }
    }

    const TransactionHistory& history_;
    const TransactionsOptions& options_;
    const Facts facts_;
    TransactionsResult result_;
};

}  // namespace

TransactionsResult check_transactions(const TransactionHistory& history,
                                      const TransactionsOptions& options) {
    const std::uint64_t bytes = bytes_needed(history);
    if (bytes > options.budget.bytes) {
        return {
            .verdict = Verdict::unknown,
            .reason = fmt::format("{} transactions need about {} bytes; allow more with --bytes",
                                  history.size(),
                                  bytes),
            .spent = {.bytes = bytes}};
    }
    if (repeats_values(history)) {
        return check_repeated_values(history, options.model, options.budget);
    }
    TransactionsResult result = TransactionsCheck(history, options).run();
    result.spent.bytes = bytes;
    return result;
}

}  // namespace squall::checker::transactions
