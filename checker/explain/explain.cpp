#include "checker/explain/explain.hpp"

#include <algorithm>
#include <map>
#include <optional>
#include <utility>

#include <fmt/format.h>

#include "checker/explain/abridged.hpp"
#include "checker/explain/collection.hpp"
#include "checker/explain/outnumbered.hpp"

namespace squall::checker {

namespace {

using history::never;
using history::Operation;
using history::Outcome;
using history::Value;

/// Recognises the ways in which a register goes wrong. All patterns speak of `value_`, which the
/// bad operation observed; each is tried in turn, the most telling first.
class Explainer {
  public:
    Explainer(std::span<const Operation* const> core,
              const Operation& bad,
              std::span<const Operation* const> all,
              const Model& model,
              const Value& initial)
        : core_(core), bad_(bad), all_(all), model_(model), begins_(initial) {
        if (const auto effect = model.effect(bad); effect && effect->observes) {
            value_ = effect->observes;
            initial_ = *value_ == initial;
        }
        for (const Operation* operation : core) {
            if (std::optional<Value> written = writes(*operation)) {
                writers_.try_emplace(std::move(*written), operation);
            }
            if (is_observer(*operation)) {
                first_observed_ = std::min(first_observed_, operation->completed);
            }
        }
    }

    Explanation run() {
        Explanation explanation{both_took()};
        Told& told = explanation.told;
        if (told.empty()) {
            told = explain_outnumbered(core_, bad_, model_, begins_);
        }
        if (told.empty() && value_) {
            explanation = unwritten(*value_);
            if (told.empty()) {
                told = contradicted();
            }
        }
        if (told.empty()) {
            told = refused();
        }
        if (told.empty()) {
            told = explain_collection(core_, bad_, all_, model_.traits().shape);
        }
        if (told.empty()) {
            told = {
                fmt::format(
                    "no order of {} operations explains that {}", core_.size(), observation(bad_)),
                Anomaly::unexplained};
        }
        if (!bad_.key.empty()) {
            told.sentence = fmt::format("key {}: {}", bad_.key, told.sentence);
        }
        return explanation;
    }

  private:
    // ---- what is said of one operation

    /// "c4 read 7 (#40)".
    [[nodiscard]] std::string observation(const Operation& operation) const {
        const auto effect = model_.effect(operation);
        if (operation.any_result && !operation.applied.value_or(true)) {
            return name_of(operation) + " did not apply";
        }
        if (effect && effect->writes && !effect->observes) {
            return name_of(operation) + " took effect";
        }
        const std::string value =
            abridged(effect && effect->observes ? *effect->observes : operation.result);
        if (writes(operation)) {
            return fmt::format("{} found and replaced {}", name_of(operation), value);
        }
        if (operation.function == "txn") {
            return fmt::format("{} returned {}", name_of(operation), value);
        }
        if (reads(operation)) {
            return did(operation, "read " + value);
        }
        if (operation.applied == false) {
            return fmt::format("{} did not apply and returned {}", name_of(operation), value);
        }
        return name_of(operation) + (operation.applied ? " applied" : " succeeded") +
               (operation.result.is_null() ? "" : " and returned " + value);
    }

    /// Whatever the model calls it; a cas that did not apply is none.
    [[nodiscard]] bool reads(const Operation& operation) const {
        return model_.is_read(operation) && !operation.applied;
    }

    /// "c1 had overwritten it with 7 (#10)".
    [[nodiscard]] static std::string overwrote(const Operation& operation, const Value& written) {
        return operation.function == "write" || operation.function == "put"
                   ? did(operation, "had overwritten it with " + abridged(written))
                   : fmt::format(
                         "{} had replaced it with {}", name_of(operation), abridged(written));
    }

    /// "c1 had read the newer 7 (#10)". `which` is "the newer " or nothing.
    [[nodiscard]] std::string had_seen(const Operation& operation,
                                       std::string_view which,
                                       const Value& seen) const {
        return reads(operation)
                   ? did(operation, fmt::format("had read {}{}", which, abridged(seen)))
                   : fmt::format("{} had found {}{}", name_of(operation), which, abridged(seen));
    }

    [[nodiscard]] std::optional<Value> observed(const Operation& operation) const {
        const auto effect = model_.effect(operation);
        return effect ? effect->observes : std::nullopt;
    }

    [[nodiscard]] std::optional<Value> writes(const Operation& operation) const {
        const auto effect = model_.effect(operation);
        return effect ? effect->writes : std::nullopt;
    }

    /// What it writes if it takes effect, whether or not it did.
    [[nodiscard]] std::optional<Value> would_write(const Operation& operation) const {
        return writes(opened(operation));
    }

    /// As if its outcome were not known.
    [[nodiscard]] static Operation opened(Operation operation) {
        operation.outcome = Outcome::info;
        operation.applied.reset();
        return operation;
    }

    // ---- patterns

    /// Two operations are the whole matter (checker/taken_twice.hpp).
    [[nodiscard]] Told both_took() const {
        if (core_.size() != 2 || model_.traits().shape != ObjectShape::other || !value_ ||
            observed(*core_[0]) != value_ || observed(*core_[1]) != value_ || !writes(*core_[0]) ||
            !writes(*core_[1])) {
            return {};
        }
        const std::string both = fmt::format("{} and {}", name_of(*core_[0]), name_of(*core_[1]));
        if (bad_.function == "acquire") {
            return {both + " both got the lock, and no release can have come between them",
                    Anomaly::held_by_two};
        }
        if (bad_.function == "release") {
            return {both + " both gave the lock back, and no acquire can have come between them",
                    Anomaly::took_effect_twice};
        }
        return {fmt::format("{} both found and replaced {}, and nothing can have brought it back",
                            both,
                            abridged(*value_)),
                Anomaly::took_effect_twice};
    }

    /// Nobody can have written the value by then.
    [[nodiscard]] Explanation unwritten(const Value& value) const {
        if (!model_.apply(value, bad_)) {
            return {{fmt::format("{}, which is what it expected", observation(bad_)),
                     Anomaly::wrongly_refused}};
        }
        if (initial_) {
            return {};
        }
        const Operation* failed = nullptr;
        const Operation* later = nullptr;
        for (const Operation* writer : all_) {
            if (writer->invoked == bad_.invoked || would_write(*writer) != value) {
                continue;
            }
            if (writer->invoked > bad_.completed) {
                later = later == nullptr ? writer : later;
            } else if (writer->outcome == Outcome::fail || !writes(*writer)) {
                failed = failed == nullptr ? writer : failed;
            } else {
                return {};
            }
        }
        if (failed != nullptr) {
            return {{fmt::format("{}, but {} {}: it must never take effect",
                                 observation(bad_),
                                 name_of(*failed, value),
                                 failed->outcome == Outcome::fail ? "had failed" : "did not apply"),
                     Anomaly::failed_took_effect},
                    failed->outcome == Outcome::fail ? failed : nullptr};
        }
        if (later != nullptr) {
            return {{fmt::format(
                         "{}, but {} began only later", observation(bad_), name_of(*later, value)),
                     Anomaly::unwritten_value}};
        }
        if (model_.traits().shape == ObjectShape::text) {
            return {};  // Several may have written it together.
        }
        return {{fmt::format("{}, which no operation wrote", observation(bad_)),
                 Anomaly::unwritten_value}};
    }

    /// The value had a single origin and something shows that it was gone.
    [[nodiscard]] Told contradicted() const {
        const Operation* origin = nullptr;
        for (const Operation* operation : core_) {
            if (operation != &bad_ && writes(*operation) == value_) {
                if (origin != nullptr || initial_) {
                    return {};
                }
                origin = operation;
            }
        }
        if (origin == nullptr && !initial_) {
            return {};
        }
        // Whoever replaced an old value has lost what came after it.
        const Anomaly behind = writes(bad_) ? Anomaly::lost_write : Anomaly::stale_read;
        for (const auto& [pattern, anomaly] :
             {std::pair{&Explainer::replaced_twice, Anomaly::took_effect_twice},
              std::pair{&Explainer::overwritten, behind},
              std::pair{&Explainer::newer_was_read, behind}}) {
            if (std::string objection = (this->*pattern)(origin); !objection.empty()) {
                return {observation(bad_) + objection, anomaly};
            }
        }
        return {};
    }

    /// A cas of which only this is known did not apply, though nothing but what it expected can
    /// have been there.
    [[nodiscard]] Told refused() const {
        const Operation* cas = nullptr;
        const Operation* origin = nullptr;
        std::size_t mutations = 0;
        for (const Operation* operation : core_) {
            if (operation->any_result && !operation->applied.value_or(true)) {
                cas = operation;
            } else if (!model_.is_read(*operation)) {
                origin = operation;
                ++mutations;
            }
        }
        const auto expected = cas == nullptr ? std::nullopt : model_.effect(opened(*cas));
        const bool only_this =
            expected &&
            (mutations == 0 || (mutations == 1 && writes(*origin) == expected->observes));
        if (!only_this || !expected->observes) {
            return {};
        }
        return {fmt::format(
                    "{} expected {}, {}, and did not apply, but while it was open nothing else can "
                    "have been there",
                    name_of(*cas),
                    abridged(*expected->observes),
                    origin == nullptr ? "the initial value"
                                      : fmt::format("the value of {}", name_of(*origin))),
                Anomaly::wrongly_refused};
    }

    [[nodiscard]] std::string replaced_twice(const Operation* /*origin*/) const {
        for (const Operation* other : core_) {
            if (other != &bad_ && other->outcome == Outcome::ok && writes(*other) &&
                observed(*other) == value_ && writes(bad_)) {
                return fmt::format(", but {} replaced the same value, which was written only once",
                                   name_of(*other));
            }
        }
        return {};
    }

    /// "Had" speaks of what was complete when the bad operation began.
    [[nodiscard]] std::string overwritten(const Operation* origin) const {
        for (const Operation* other : core_) {
            const auto written = writes(*other);
            if (!written || written == value_ || !precedes(*other, bad_)) {
                continue;
            }
            std::string over = " after " + overwrote(*other, *written);
            if (origin == nullptr || observed(*other) == value_ || precedes(*origin, *other)) {
                return over;
            }
            if (const Operation* seen = observer_before(*other)) {
                return fmt::format("{}, and {} before that", over, had_seen(*seen, "", *value_));
            }
        }
        return {};
    }

    [[nodiscard]] std::string newer_was_read(const Operation* origin) const {
        for (const Operation* other : core_) {
            const auto newer = observed(*other);
            if (!newer || newer == value_ || other->outcome != Outcome::ok ||
                !precedes(*other, bad_)) {
                continue;
            }
            const std::string seen = " after " + had_seen(*other, "the newer ", *newer);
            if (origin == nullptr || precedes(*origin, *other)) {
                return seen;
            }
            if (const Operation* first = observer_before(*other)) {
                return fmt::format("{}, and {} before that", seen, had_seen(*first, "", *value_));
            }
            const auto writer = writers_.find(*newer);
            if (writer != writers_.end() && precedes(*origin, *writer->second)) {
                return seen;
            }
        }
        return {};
    }

    [[nodiscard]] bool is_observer(const Operation& operation) const {
        return &operation != &bad_ && operation.outcome == Outcome::ok &&
               observed(operation) == value_;
    }

    /// An operation that observed the value and completed before the other began.
    [[nodiscard]] const Operation* observer_before(const Operation& other) const {
        if (first_observed_ >= other.invoked) {
            return nullptr;
        }
        return *std::ranges::find_if(core_, [&](const Operation* candidate) {
            return is_observer(*candidate) && precedes(*candidate, other);
        });
    }

    std::span<const Operation* const> core_;
    const Operation& bad_;
    std::span<const Operation* const> all_;
    const Model& model_;
    const Value& begins_;
    std::optional<Value> value_;
    bool initial_ = false;
    std::map<Value, const Operation*> writers_;  ///< The first one in the core.
    std::uint64_t first_observed_ = never;       ///< When an observer of the value first completed.
};

}  // namespace

Explanation explain(std::span<const Operation* const> core,
                    const Operation& bad,
                    std::span<const Operation* const> all,
                    const Model& model,
                    const Value& initial) {
    return Explainer(core, bad, all, model, initial).run();
}

std::string name_of(const Operation& operation) {
    return fmt::format("c{}'s {} (#{})", operation.client, operation.function, operation.invoked);
}

std::string name_of(const Operation& operation, const Value& what) {
    return fmt::format("c{}'s {} {} {} (#{})",
                       operation.client,
                       operation.function,
                       operation.function == "cas" ? "to" : "of",
                       abridged(what),
                       operation.invoked);
}

std::string did(const Operation& operation, std::string_view what) {
    return fmt::format("c{} {} (#{})", operation.client, what, operation.invoked);
}

std::string line_of(const Operation& operation) {
    std::string line = fmt::format("#{}", operation.invoked);
    line += operation.completed == never ? ".. " : fmt::format("..#{} ", operation.completed);
    line += fmt::format("c{}", operation.client);
    // Histories of other tools do not say who was asked.
    line += operation.node == 0 ? ": " : fmt::format(" on n{}: ", operation.node);
    line += operation.function;
    if (!operation.argument.is_null()) {
        line += fmt::format(" {}", abridged(operation.argument));
    }
    if (operation.outcome != Outcome::ok) {
        return line + (operation.outcome == Outcome::fail ? " failed" : " (outcome unknown)");
    }
    if (operation.applied) {
        line += *operation.applied ? " applied" : " did not apply";
    }
    if (operation.any_result) {
        return operation.applied ? line : line + " (result not recorded)";
    }
    if (operation.function == "read" || !operation.result.is_null() ||
        !operation.applied.value_or(true)) {
        line += fmt::format(" -> {}", abridged(operation.result));
    }
    if (operation.position) {
        line += fmt::format(
            " (term {}, index {})", operation.position->term, operation.position->index);
    }
    return line;
}

}  // namespace squall::checker
