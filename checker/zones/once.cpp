#include "checker/zones/once.hpp"

#include <algorithm>
#include <array>
#include <functional>
#include <optional>
#include <queue>
#include <utility>
#include <vector>

#include "checker/zones/era_table.hpp"
#include "checker/zones/input.hpp"

namespace squall::checker {

namespace {

using history::Applied;
using history::CompactOperation;
using history::OperationId;
using history::ValueId;

/// What an operation says of the values.
struct ValueSight {
    std::optional<ValueId> sees;
    std::optional<ValueId> leaves;
    std::optional<ValueId> denies;  ///< At some moment while it was open it was not this.

    [[nodiscard]] bool replaces() const { return sees && leaves; }
};

struct SeenOperation {
    OperationId id = 0;
    ValueSight sight;
};

/// What is known of one value.
struct ValueLife {
    std::uint32_t writers = 0;  ///< The beginning and those of unknown outcome count.
    OperationId writer = no_operation;
    Moment written = 0;  ///< When the last of them was invoked.
    Moment first = end_of_time;
    Moment last = 0;
    OperationId taker = no_operation;  ///< A cas that replaced it.
    Moment writers_done = 0;           ///< When the last of those invoked so far completes.
};

/// It was certainly there all that time.
struct Presence {
    Moment first = 0;
    Moment last = 0;
    std::size_t value = 0;  ///< Where its life is.
};

class Refutation {
  public:
    explicit Refutation(const KeyProblem& problem)
        : problem_(problem),
          input_(problem),
          known_(problem.part.operations.size(), problem.history.values) {}

    /// Nothing: an operation is not one of a register's.
    std::optional<std::vector<OperationId>> run() {
        if (const auto initial = problem_.history.values.find(problem_.initial)) {
            facts_of(*initial) = {.writers = 1, .first = 0};
        }
        for (const OperationId id : problem_.part.operations) {
            if (!take(id)) {
                return std::nullopt;
            }
        }
        for (const auto& rule : {&Refutation::check_origins,
                                 &Refutation::check_presences,
                                 &Refutation::check_returns}) {
            if (conflict_.empty()) {
                (this->*rule)();
            }
        }
        return std::move(conflict_);
    }

  private:
    [[nodiscard]] const CompactOperation& at(OperationId id) const {
        return problem_.history.operations[id];
    }

    ValueLife& facts_of(ValueId value) {
        const auto next = static_cast<EraId>(facts_.size());
        if (known_.insert(value, next)) {
            facts_.emplace_back();
            return facts_.back();
        }
        return facts_[known_.find(value)];
    }

    [[nodiscard]] std::optional<ValueSight> sight_of(const CompactOperation& operation) const {
        const std::string_view function = input_.function(operation);
        const bool ok = input_.is_ok(operation);
        const bool refused = ok && operation.applied == Applied::no;
        const auto result =
            ok && !operation.any_result ? std::optional{operation.result} : std::nullopt;
        if (function == "read" || function == "get") {
            return ValueSight{.sees = result};
        }
        if (function == "write" || function == "put") {
            return ValueSight{.leaves = operation.argument};
        }
        if (function == "delete") {
            return refused ? ValueSight{.sees = history::null_value}
                           : ValueSight{.leaves = history::null_value};
        }
        if (function != "cas") {
            return std::nullopt;
        }
        if (refused) {
            return result ? ValueSight{.sees = result} : ValueSight{.denies = operation.argument};
        }
        const bool changes = operation.argument != operation.second;
        return ValueSight{.sees = operation.argument,
                          .leaves = changes ? std::optional{operation.second} : std::nullopt};
    }

    /// False if the function is unknown.
    bool take(OperationId id) {
        const CompactOperation& operation = at(id);
        if (!input_.present(operation)) {
            return true;
        }
        const auto sight = sight_of(operation);
        if (!sight) {
            return false;
        }
        if (sight->leaves) {
            ValueLife& facts = facts_of(*sight->leaves);
            ++facts.writers;
            facts.writer = id;
            facts.written = input_.invoked(operation);
        }
        seen_.push_back({id, *sight});
        return true;
    }

    void see(ValueId value, const CompactOperation& operation) {
        ValueLife& facts = facts_of(value);
        facts.first = std::min(facts.first, input_.completed(operation));
        facts.last = std::max(facts.last, input_.invoked(operation));
    }

    /// Each value that was seen has a writer, invoked before that; what was written once is taken
    /// by one cas.
    void check_origins() {
        for (const SeenOperation& seen : seen_) {
            const ValueSight& sight = seen.sight;
            const OperationId id = seen.id;
            const CompactOperation& operation = at(id);
            if (!input_.is_ok(operation)) {
                continue;
            }
            if (sight.leaves) {
                see(*sight.leaves, operation);
            }
            if (!sight.sees) {
                continue;
            }
            see(*sight.sees, operation);
            ValueLife& facts = facts_of(*sight.sees);
            const bool too_early =
                facts.writers == 1 && input_.completed(operation) < facts.written;
            if (facts.writers == 0 || too_early) {
                conflict_ = {id};
            } else if (facts.writers == 1 && sight.replaces()) {
                if (facts.taker != no_operation) {
                    conflict_ = {facts.taker, id};
                }
                facts.taker = id;
            }
            if (!conflict_.empty()) {
                return;
            }
        }
    }

    // ---- what was written once is there without a break

    void find_presences() {
        for (std::size_t value = 0; value < facts_.size(); ++value) {
            const ValueLife& facts = facts_[value];
            if (facts.writers == 1 && facts.first < facts.last) {
                presences_.push_back({facts.first, facts.last, value});
            }
        }
        std::ranges::sort(presences_, {}, &Presence::first);
    }

    /// The value that was certainly there during all of that time.
    [[nodiscard]] const Presence* around(Moment begin, Moment end) const {
        const auto next = std::ranges::lower_bound(presences_, begin, {}, &Presence::first);
        return next == presences_.begin() || end >= (next - 1)->last ? nullptr : &*(next - 1);
    }

    void check_presences() {
        find_presences();
        for (std::size_t i = 1; i < presences_.size(); ++i) {
            if (presences_[i].first < presences_[i - 1].last) {
                blame(presences_[i - 1], presences_[i]);
                return;
            }
        }
        for (const ValueLife& facts : facts_) {
            const bool short_one = facts.writers == 1 && facts.last < facts.first && facts.last > 0;
            const Presence* other = short_one ? around(facts.last, facts.first) : nullptr;
            if (other != nullptr) {
                blame(*other, {facts.first, facts.last, 0});
                return;
            }
        }
        for (const SeenOperation& seen : seen_) {
            const ValueSight& sight = seen.sight;
            const OperationId id = seen.id;
            const CompactOperation& operation = at(id);
            const Presence* other = input_.is_ok(operation) ? around(input_.invoked(operation),
                                                                     input_.completed(operation))
                                                            : nullptr;
            if (other != nullptr && contradicts(sight, *other)) {
                blame(*other, {input_.completed(operation), input_.invoked(operation), 0});
                return;
            }
        }
    }

    /// Does an operation that lies within the presence need another value, or none of this one?
    [[nodiscard]] bool contradicts(const ValueSight& sight, const Presence& presence) const {
        const auto is_there = [&](const std::optional<ValueId>& value) {
            return value && known_.find(*value) == presence.value;
        };
        return (sight.sees && !is_there(sight.sees)) || (sight.leaves && !is_there(sight.leaves)) ||
               is_there(sight.denies);
    }

    void blame(const Presence& a, const Presence& b) {
        for (const OperationId id : problem_.part.operations) {
            const CompactOperation& operation = at(id);
            const auto shows = [&](const Presence& presence) {
                return input_.completed(operation) == presence.first ||
                       input_.invoked(operation) == presence.last;
            };
            if (input_.is_ok(operation) && (shows(a) || shows(b))) {
                conflict_.push_back(id);
            }
        }
    }

    // ---- no value returns by itself

    /// At some moment after it was invoked the value was `only`, or had just been replaced.
    struct OtherValue {
        Moment invoked = 0;
        std::optional<ValueId> only;
        OperationId operation = no_operation;
    };

    struct Open {
        Moment completed = 0;
        std::size_t place = 0;  ///< In `seen_`.
        OtherValue
            other;  ///< The latest that was over when this one began, and showed another value.

        friend bool operator>(const Open& a, const Open& b) { return a.completed > b.completed; }
    };

    /// Somebody who writes the value must not have been over when another one was there.
    void check_returns() {
        std::priority_queue<Open, std::vector<Open>, std::greater<>> open;
        const auto complete_until = [&](Moment moment) {
            for (; !open.empty() && open.top().completed < moment && conflict_.empty();
                 open.pop()) {
                complete(open.top());
            }
        };
        for (std::size_t place = 0; place < seen_.size() && conflict_.empty(); ++place) {
            const ValueSight& sight = seen_[place].sight;
            const OperationId id = seen_[place].id;
            const CompactOperation& operation = at(id);
            complete_until(input_.invoked(operation));
            if (sight.leaves) {
                Moment& done = facts_of(*sight.leaves).writers_done;
                done = std::max(done, input_.completed(operation));
            }
            if (input_.is_ok(operation) && (sight.sees || sight.leaves)) {
                const bool same = sight.sees && latest_[0].only == sight.sees;
                open.push({input_.completed(operation), place, latest_[same ? 1 : 0]});
            }
        }
        complete_until(end_of_time);
    }

    void complete(const Open& done) {
        const ValueSight& sight = seen_[done.place].sight;
        const OperationId id = seen_[done.place].id;
        if (sight.sees && done.other.operation != no_operation &&
            facts_of(*sight.sees).writers_done < done.other.invoked) {
            conflict_ = {done.other.operation, id};
            std::ranges::sort(conflict_);
            return;
        }
        const OtherValue shown{input_.invoked(at(id)),
                               sight.replaces() ? std::nullopt
                               : sight.leaves   ? sight.leaves
                                                : sight.sees,
                               id};
        if (shown.only == latest_[0].only) {
            latest_[0] = shown.invoked > latest_[0].invoked ? shown : latest_[0];
        } else if (shown.invoked > latest_[0].invoked) {
            latest_ = {shown, latest_[0]};
        } else if (shown.invoked > latest_[1].invoked) {
            latest_[1] = shown;
        }
    }

    const KeyProblem& problem_;
    ZoneInput input_;
    EraTable known_;  ///< Where the facts of a value are.
    std::vector<ValueLife> facts_;
    std::vector<SeenOperation> seen_;
    std::vector<Presence> presences_;
    std::array<OtherValue, 2> latest_;  ///< The latest two with different values.
    std::vector<OperationId> conflict_;
};

bool is_register(const KeyProblem& problem) {
    const ObjectShape shape = problem.model.traits().shape;
    return shape == ObjectShape::cell || shape == ObjectShape::text;
}

EngineResult without_verdict(const char* why) {
    EngineResult result;
    result.reason = why;
    return result;
}

}  // namespace

EngineResult judge_by_once(const KeyProblem& problem) {
    if (!is_register(problem)) {
        return without_verdict("the object is not a register");
    }
    auto conflict = Refutation(problem).run();
    if (!conflict) {
        return without_verdict("more than read, write, cas and delete");
    }
    if (conflict->empty()) {
        return without_verdict("nothing contradicts a value that was written once");
    }
    EngineResult result;
    result.verdict = Verdict::invalid;
    result.conflict = std::move(*conflict);
    result.spent.steps = problem.part.operations.size();
    return result;
}

}  // namespace squall::checker
