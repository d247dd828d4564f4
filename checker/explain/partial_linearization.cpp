#include "checker/explain/partial_linearization.hpp"

#include <bitset>
#include <map>
#include <unordered_set>

#include <fmt/format.h>

#include "checker/explain/abridged.hpp"

namespace squall::checker {

namespace {

using history::Operation;
using history::Outcome;

using Done = std::bitset<partial_linearization_max>;

struct Configuration {
    Done done;
    std::uint32_t state = 0;
    friend bool operator==(const Configuration&, const Configuration&) = default;
};

struct ConfigurationHash {
    std::size_t operator()(const Configuration& configuration) const {
        return std::hash<Done>{}(configuration.done) + std::size_t{configuration.state} * 31;
    }
};

/// Depth first; the number of operations bounds the depth. States are numbered, and the model is
/// asked once for each pair of a state and an operation.
class Explorer {
  public:
    Explorer(std::span<const Operation* const> operations, const Model& model, std::uint64_t tries)
        : operations_(operations), model_(model), tries_(tries), earlier_(operations.size()) {
        for (std::size_t i = 0; i < operations.size(); ++i) {
            for (std::size_t other = 0; other < operations.size(); ++other) {
                earlier_[i][other] = operations[other]->outcome == Outcome::ok &&
                                     precedes(*operations[other], *operations[i]);
            }
        }
    }

    std::uint32_t number_of(const Model::State& state) {
        const auto [known, is_new] =
            numbers_.try_emplace(state, static_cast<std::uint32_t>(states_.size()));
        if (is_new) {
            states_.push_back(&known->first);
            successors_.resize(states_.size() * operations_.size(), not_asked);
        }
        return known->second;
    }

    void explore(const Configuration& from) {
        if (!seen_.insert(from).second) {
            return;
        }
        if (completed_ > best_completed_ ||
            (completed_ == best_completed_ && order_.size() < best_order_.size())) {
            best_completed_ = completed_;
            best_order_ = order_;
        }
        for (std::size_t i = 0; i < operations_.size() && tries_ > 0; ++i) {
            if (!may_be_next(from.done, i)) {
                continue;
            }
            --tries_;
            const bool known = operations_[i]->outcome == Outcome::ok;
            Configuration next{from.done, successor(from.state, i)};
            // An operation of unknown outcome that changes nothing is in no best order.
            if (next.state != impossible && (known || next.state != from.state)) {
                next.done.set(i);
                order_.push_back(i);
                completed_ += known ? 1 : 0;
                explore(next);
                completed_ -= known ? 1 : 0;
                order_.pop_back();
            }
        }
    }

    /// Is it still to be placed, and nothing that ended before it began?
    [[nodiscard]] bool may_be_next(const Done& done, std::size_t i) const {
        return !done[i] && operations_[i]->outcome != Outcome::fail && (earlier_[i] & ~done).none();
    }

    [[nodiscard]] const std::vector<std::size_t>& best() const { return best_order_; }

  private:
    static constexpr std::uint32_t not_asked = UINT32_MAX;
    static constexpr std::uint32_t impossible = UINT32_MAX - 1;

    std::uint32_t successor(std::uint32_t state, std::size_t i) {
        const std::size_t place = state * operations_.size() + i;
        if (successors_[place] == not_asked) {
            const auto after = model_.apply(*states_[state], *operations_[i]);
            const std::uint32_t number = after ? number_of(*after) : impossible;
            successors_[place] = number;
        }
        return successors_[place];
    }

    std::span<const Operation* const> operations_;
    const Model& model_;
    std::uint64_t tries_;
    std::vector<Done> earlier_;  ///< By operation: those that had succeeded before it began.
    std::map<Model::State, std::uint32_t> numbers_;
    std::vector<const Model::State*> states_;
    std::vector<std::uint32_t> successors_;  ///< By state and operation.
    std::unordered_set<Configuration, ConfigurationHash> seen_;
    std::vector<std::size_t> order_;
    std::size_t completed_ = 0;
    std::vector<std::size_t> best_order_;
    std::size_t best_completed_ = 0;
};

}  // namespace

std::string why_not(const Operation& operation, const Model& model, const Model::State& state) {
    if (const auto after = model.apply(state, operation)) {
        return fmt::format(
            "may take effect here, making it {}, but that does not extend the linearization",
            abridged(*after));
    }
    const auto effect = model.effect(operation);
    if (effect && effect->writes && effect->observes) {
        return fmt::format(
            "needs {}, but the state is {}", abridged(*effect->observes), abridged(state));
    }
    if (operation.any_result || operation.outcome != Outcome::ok ||
        (!effect && operation.result.is_null() &&
         (operation.applied || !model.is_read(operation)))) {
        return fmt::format("is not possible in the state {}", abridged(state));
    }
    return fmt::format("returned {}, but the state is {}",
                       abridged(effect && effect->observes ? *effect->observes : operation.result),
                       abridged(state));
}

PartialLinearization longest_partial_linearization(std::span<const Operation* const> operations,
                                                   const Model& model,
                                                   const Model::State& initial,
                                                   std::uint64_t tries) {
    PartialLinearization result;
    result.initial = abridged(initial);
    if (operations.size() > partial_linearization_max) {
        return result;
    }
    Explorer explorer(operations, model, tries);
    explorer.explore({{}, explorer.number_of(initial)});
    Done done;
    Model::State state = initial;
    for (const std::size_t i : explorer.best()) {
        state = *model.apply(state, *operations[i]);
        done.set(i);
        result.steps.push_back({operations[i]->invoked, abridged(state)});
    }
    for (std::size_t i = 0; i < operations.size(); ++i) {
        if (explorer.may_be_next(done, i)) {
            result.blocked.push_back(
                {operations[i]->invoked, why_not(*operations[i], model, state)});
        }
    }
    return result;
}

}  // namespace squall::checker
