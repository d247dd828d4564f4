#include "checker/transactions/repeated_values.hpp"

#include <algorithm>
#include <map>
#include <numeric>
#include <string>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "checker/linearizability.hpp"
#include "checker/transactions/facts.hpp"
#include "checker/transactions/sequential_search.hpp"
#include "checker/transactions/story.hpp"
#include "checker/transactions/words.hpp"

namespace squall::checker::transactions {

namespace {

using history::CompactHistory;
using history::ElementId;
using history::Operation;
using history::Outcome;
using history::StepKind;
using history::TransactionHistory;
using history::TransactionStep;
using history::Value;

/// Several registers as one object. Its state lists [key, value] for the keys that differ from the
/// initial value, sorted by key. Steps are ["r", key, value] and ["w", key, value].
class MultiRegister final : public Model {
  public:
    explicit MultiRegister(Value initial) : initial_(std::move(initial)) {}

    [[nodiscard]] std::string_view name() const override { return "multi-register"; }

    [[nodiscard]] State initial() const override { return Value::List{}; }

    [[nodiscard]] std::optional<State> apply(const State& state,
                                             const Operation& operation) const override {
        const bool answered = operation.outcome == Outcome::ok;
        Value::List pairs = *state.as_list();
        for (const Value& step : *(answered ? operation.result : operation.argument).as_list()) {
            const Value& key = (*step.as_list())[1];
            const Value& value = step.as_list()->back();
            auto place = std::partition_point(pairs.begin(), pairs.end(), [&](const Value& pair) {
                return pair.as_list()->front() < key;
            });
            const bool there = place != pairs.end() && place->as_list()->front() == key;
            if (!writes(step)) {
                if (answered && value != (there ? place->as_list()->back() : initial_)) {
                    return std::nullopt;
                }
                continue;
            }
            place = there ? pairs.erase(place) : place;
            if (value != initial_) {
                pairs.insert(place, Value::List{key, value});
            }
        }
        return pairs;
    }

    [[nodiscard]] bool is_read(const Operation& operation) const override {
        return std::ranges::none_of(*operation.argument.as_list(), writes);
    }

    [[nodiscard]] std::optional<std::string> reject(const Operation& /*operation*/) const override {
        return std::nullopt;
    }

  private:
    static bool writes(const Value& step) { return *step.as_list()->front().as_string() == "w"; }

    Value initial_;
};

/// By element: does it equal the initial value?
std::vector<bool> initial_elements(const TransactionHistory& history) {
    std::vector<bool> initial(history.elements.size());
    for (ElementId id = 0; history.initial != "nil" && id < initial.size(); ++id) {
        initial[id] = to_text(history.value_of(id)) == history.initial;
    }
    return initial;
}

class RepeatedValues {
  public:
    RepeatedValues(const TransactionHistory& history, const Budget& budget)
        : history_(history), budget_(budget), is_initial_(initial_elements(history)) {
        const auto found = std::find(is_initial_.begin(), is_initial_.end(), true);
        if (found != is_initial_.end()) {
            initial_ = history.value_of(static_cast<ElementId>(found - is_initial_.begin()));
        } else if (history.initial != "nil") {
            initial_ = history.initial;
        }
    }

    TransactionsResult check(std::optional<Consistency> model) {
        if (const std::optional<BadRead> read = garbage_read()) {
            return violated(tell(history_, Facts(history_), *read));
        }
        const LinearizabilityResult strict = linearize();
        result_.spent = strict.spent;
        if (strict.verdict == Verdict::valid) {
            result_.may_hold = strongest_beside({});
            return result_;
        }
        if (model == Consistency::strict_serializable) {
            return strict.counterexample ? violated(finding_of(*strict.counterexample))
                                         : unknown(strict.reason);
        }
        constexpr Consistency sequential = Consistency::strong_session_serializable;
        const bool follows = !model || implied_by(sequential).has(*model);
        const Verdict ordered =
            follows ? find_sequential_order(history_, is_initial_, budget_) : Verdict::unknown;
        if (ordered == Verdict::valid) {
            return result_;
        }
        if (ordered == Verdict::invalid && model == sequential) {
            Finding finding = finding_of(strict.counterexample.value_or(Counterexample{}));
            finding.excludes = {sequential};
            finding.sentences.emplace_back(
                "no order explains the reads even without real time, if each client keeps its own "
                "order");
            return violated(std::move(finding));
        }
        return unknown(fmt::format(
            "values repeat, so reads do not identify their writes, and no serial order was "
            "found{}; "
            "write every value only once to a key",
            follows && ordered == Verdict::unknown ? " within --steps and --bytes" : ""));
    }

  private:
    TransactionsResult violated(Finding finding) {
        result_.verdict = Verdict::invalid;
        result_.excluded = 1;
        result_.violated = finding.excludes;
        result_.may_hold = strongest_beside(fallen_with(finding.excludes));
        result_.findings = {std::move(finding)};
        return result_;
    }

    TransactionsResult unknown(std::string reason) {
        result_.verdict = Verdict::unknown;
        result_.reason = std::move(reason);
        return result_;
    }

    [[nodiscard]] std::optional<BadRead> garbage_read() const {
        for (std::uint32_t at = 0; at < history_.steps.size(); ++at) {
            const ElementId what = history_.steps[at].what;
            if (what != nothing && history_.elements[what].writer == nothing &&
                !is_initial_[what]) {
                return BadRead{Phenomenon::garbage_read, at, what};
            }
        }
        return std::nullopt;
    }

    [[nodiscard]] Value value_in(const TransactionStep& step) const {
        return step.what == nothing ? initial_ : history_.value_of(step.what);
    }

    [[nodiscard]] Operation operation_of(TransactionId id) const {
        Operation operation;
        operation.invoked = history_.invoked[id];
        operation.outcome = history_.outcomes[id];
        operation.completed =
            operation.outcome == Outcome::info ? history::never : history_.completed[id];
        operation.client = history_.clients[id];
        return operation;
    }

    /// Every key must be linearizable by itself. That is faster to judge and easier to explain than
    /// the whole, and it is all there is to judge if no transaction does more than a cas.
    [[nodiscard]] LinearizabilityResult linearize() const {
        CompactHistory keys;
        keys.initial = initial_;
        bool single = true;
        for (TransactionId id = 0; id < history_.size(); ++id) {
            add_by_key(id, keys);
            const auto steps = history_.steps_of(id);
            single =
                single && (steps.size() < 2 ||
                           (steps.size() == 2 && steps[0].key == steps[1].key &&
                            steps[0].kind == StepKind::read && steps[1].kind == StepKind::write));
        }
        const CheckOptions options{.budget = budget_};
        const LinearizabilityResult result =
            check_linearizable(keys, *find_model("cas-register"), options);
        return single || result.verdict == Verdict::invalid
                   ? result
                   : check_linearizable(as_objects(), MultiRegister(initial_), options);
    }

    /// Adds a read, a write or a cas for each key of the transaction.
    void add_by_key(TransactionId id, CompactHistory& keys) const {
        const bool answered = history_.outcomes[id] == Outcome::ok;
        std::map<KeyId, Effect> effects;
        for (const TransactionStep& step : history_.steps_of(id)) {
            Effect& effect = effects[step.key];
            if (step.kind == StepKind::write) {
                effect.writes = value_in(step);
            } else if (answered && !effect.observes && !effect.writes) {
                effect.observes = value_in(step);
            }
        }
        for (const auto& [key, effect] : effects) {
            Operation operation = operation_of(id);
            operation.key = history_.keys.at(key);
            if (effect.observes && effect.writes) {
                operation.function = "cas";
                operation.argument = Value::List{*effect.observes, *effect.writes};
                operation.applied = true;
            } else {
                operation.function = effect.writes ? "write" : "read";
                operation.argument = effect.writes.value_or(Value{});
                operation.result = effect.observes.value_or(Value{});
            }
            keys.add(operation);
        }
    }

    /// Returns by key the first key that transactions connect it with.
    [[nodiscard]] std::vector<KeyId> groups_of_keys() const {
        std::vector<KeyId> groups(history_.keys.size());
        std::iota(groups.begin(), groups.end(), KeyId{0});
        const auto root = [&](KeyId key) {
            while (groups[key] != key) {
                groups[key] = groups[groups[key]];
                key = groups[key];
            }
            return key;
        };
        for (TransactionId id = 0; id < history_.size(); ++id) {
            for (const TransactionStep& step : history_.steps_of(id)) {
                const KeyId one = root(step.key);
                const KeyId other = root(history_.steps_of(id).front().key);
                groups[std::max(one, other)] = std::min(one, other);
            }
        }
        for (KeyId key = 0; key < groups.size(); ++key) {
            groups[key] = root(key);
        }
        return groups;
    }

    /// Unconnected groups of keys are separate objects, which keeps the searches small.
    [[nodiscard]] CompactHistory as_objects() const {
        const std::vector<KeyId> groups = groups_of_keys();
        CompactHistory whole;
        for (TransactionId id = 0; id < history_.size(); ++id) {
            if (history_.steps_of(id).empty()) {
                continue;
            }
            Value::List asked;
            Value::List answered;
            for (const TransactionStep& step : history_.steps_of(id)) {
                const bool writes = step.kind == StepKind::write;
                const std::string function = writes ? "w" : "r";
                const std::string& key = history_.keys.at(step.key);
                asked.emplace_back(Value::List{function, key, writes ? value_in(step) : Value{}});
                answered.emplace_back(Value::List{function, key, value_in(step)});
            }
            Operation operation = operation_of(id);
            operation.function = "txn";
            operation.key =
                history_.keys.at(groups[history_.steps_of(id).front().key]) + " and others";
            operation.argument = std::move(asked);
            operation.result =
                operation.outcome == Outcome::ok ? Value(std::move(answered)) : Value{};
            whole.add(operation);
        }
        return whole;
    }

    /// Lists the last transactions of the counterexample, because the contradiction is at its end.
    [[nodiscard]] Finding finding_of(const Counterexample& example) const {
        constexpr std::size_t listed_max = 12;
        Finding finding{.name = name_of(Phenomenon::no_version_order),
                        .meaning = std::string(meaning_of(Phenomenon::no_version_order)),
                        .excludes = {Consistency::strict_serializable}};
        for (const Operation& operation :
             std::span(example.core).last(std::min(example.core.size(), listed_max))) {
            const auto id = static_cast<TransactionId>(
                std::ranges::lower_bound(history_.invoked, operation.invoked) -
                history_.invoked.begin());
            finding.transactions.push_back(
                {.name = fmt::format("T{}", finding.transactions.size() + 1),
                 .id = id,
                 .event = operation.invoked,
                 .client = operation.client,
                 .steps = steps_text(history_, id)});
        }
        if (!example.sentence.empty()) {
            finding.sentences.push_back(example.sentence);
        }
        return finding;
    }

    const TransactionHistory& history_;
    const Budget& budget_;
    const std::vector<bool> is_initial_;
    Value initial_;
    TransactionsResult result_;
};

}  // namespace

bool repeats_values(const TransactionHistory& history) {
    if (history.kind != history::TransactionKind::rw_register) {
        return false;
    }
    const std::vector<bool> initial = initial_elements(history);
    for (std::uint32_t at = 0; at < history.steps.size(); ++at) {
        const TransactionStep& step = history.steps[at];
        if (step.kind == StepKind::write &&
            (history.elements[step.what].step != at || initial[step.what])) {
            return true;
        }
    }
    return false;
}

bool may_begin_with_zero(const TransactionHistory& history) {
    bool zero = false;
    for (TransactionId id = 0; id < history.size(); ++id) {
        for (const TransactionStep& step : history.steps_of(id)) {
            if (step.kind != StepKind::read || history.outcomes[id] != Outcome::ok) {
                continue;
            }
            if (step.what == nothing || history.kind != history::TransactionKind::rw_register) {
                return false;
            }
            zero = zero || history.elements[step.what].value == 0;
        }
    }
    return zero && history.initial == "nil" && repeats_values(history);
}

TransactionsResult check_repeated_values(const TransactionHistory& history,
                                         std::optional<Consistency> model,
                                         const Budget& budget) {
    return RepeatedValues(history, budget).check(model);
}

}  // namespace squall::checker::transactions
