#include "checker/transactions/sequential_search.hpp"

#include <algorithm>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <utility>

namespace squall::checker::transactions {

namespace {

using history::nothing;
using history::Outcome;
using history::StepKind;
using history::TransactionHistory;
using history::TransactionId;
using history::TransactionStep;

/// Depth first, and in order of completion, which is the likeliest order.
class SequentialSearch {
  public:
    SequentialSearch(const TransactionHistory& history, const std::vector<bool>& is_initial)
        : history_(history), is_initial_(is_initial) {
        std::map<history::ClientId, std::size_t> numbers;
        for (TransactionId id = 0; id < history.size(); ++id) {
            const Outcome outcome = history.outcomes[id];
            if (outcome == Outcome::ok || (outcome == Outcome::info && writes(id))) {
                const std::size_t number =
                    numbers.try_emplace(history.clients[id], numbers.size()).first->second;
                clients_.resize(numbers.size());
                clients_[number].push_back(id);
            }
        }
    }

    Verdict run(const Budget& budget) {
        Configuration first(clients_.size(), 0);
        first.resize(clients_.size() + history_.keys.size(), nothing);
        constexpr std::uint64_t bytes_of_node = 100;
        const std::uint64_t seen_max =
            budget.bytes / (first.size() * sizeof(std::uint32_t) + bytes_of_node);
        std::vector<const Configuration*> open{&*seen_.insert(first).first};
        while (!open.empty()) {
            if (steps_ > budget.steps || seen_.size() > seen_max) {
                return Verdict::unknown;
            }
            const Configuration& from = *open.back();
            open.pop_back();
            if (is_complete(from)) {
                return Verdict::valid;
            }
            for (auto& [completed, next] : successors(from)) {
                if (const auto [place, is_new] = seen_.insert(std::move(next)); is_new) {
                    open.push_back(&*place);
                }
            }
        }
        return Verdict::invalid;
    }

  private:
    /// By client, how many of its transactions are done; then by key, its value.
    using Configuration = std::vector<std::uint32_t>;
    /// By the completion of the executed transaction, the latest first.
    using Successors = std::multimap<history::EventIndex, Configuration, std::greater<>>;

    [[nodiscard]] bool writes(TransactionId id) const {
        return std::ranges::any_of(history_.steps_of(id), [](const TransactionStep& step) {
            return step.kind == StepKind::write;
        });
    }

    /// A transaction of unknown outcome is the last one of its client, and may be left out.
    [[nodiscard]] bool is_complete(const Configuration& done) const {
        for (std::size_t client = 0; client < clients_.size(); ++client) {
            if (done[client] < clients_[client].size() &&
                history_.outcomes[clients_[client][done[client]]] == Outcome::ok) {
                return false;
            }
        }
        return true;
    }

    /// Returns nothing if the transaction would have read something else.
    std::optional<Configuration> execute(TransactionId id, Configuration state) {
        // The constant stands for the lookup among the configurations that were seen.
        constexpr std::size_t steps_of_lookup = 16;
        steps_ += steps_of_lookup + state.size() / 4 + history_.steps_of(id).size();
        for (const TransactionStep& step : history_.steps_of(id)) {
            const std::uint32_t value =
                step.what == nothing || is_initial_[step.what] ? nothing : step.what;
            std::uint32_t& held = state[clients_.size() + step.key];
            if (step.kind == StepKind::write) {
                held = value;
            } else if (history_.outcomes[id] == Outcome::ok && held != value) {
                return std::nullopt;
            }
        }
        return state;
    }

    Successors successors(const Configuration& from) {
        Successors found;
        for (std::size_t client = 0; client < clients_.size(); ++client) {
            if (from[client] == clients_[client].size()) {
                continue;
            }
            const TransactionId id = clients_[client][from[client]];
            std::optional<Configuration> next = execute(id, from);
            if (!next) {
                continue;
            }
            ++(*next)[client];
            // A read that fits changes nothing, so no order gains from postponing it.
            if (!writes(id)) {
                return {{0, std::move(*next)}};
            }
            found.emplace(history_.completed[id], std::move(*next));
        }
        return found;
    }

    const TransactionHistory& history_;
    const std::vector<bool>& is_initial_;
    std::vector<std::vector<TransactionId>> clients_;
    std::set<Configuration> seen_;
    std::uint64_t steps_ = 0;
};

}  // namespace

Verdict find_sequential_order(const TransactionHistory& history,
                              const std::vector<bool>& is_initial,
                              const Budget& budget) {
    return SequentialSearch(history, is_initial).run(budget);
}

}  // namespace squall::checker::transactions
