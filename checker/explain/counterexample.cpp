#include "checker/explain/counterexample.hpp"

#include <algorithm>
#include <set>
#include <span>
#include <tuple>
#include <unordered_set>
#include <utility>

#include "checker/explain/brute_force.hpp"
#include "checker/explain/explain.hpp"
#include "checker/explain/outnumbered.hpp"
#include "checker/explain/partial_linearization.hpp"
#include "checker/explain/removal.hpp"
#include "checker/taken_twice.hpp"

namespace squall::checker {

namespace {

using history::CompactOperation;
using history::EventIndex;
using history::never_completed;
using history::Operation;
using history::OperationId;
using history::Outcome;
using history::ValueId;

using Ids = std::vector<OperationId>;

/// Nobody reads a longer listing.
constexpr std::size_t listed_whole_max = 200;

class Finder {
  public:
    Finder(const KeyProblem& problem, const KeyJudge& judge) : problem_(problem), judge_(judge) {}

    Violation violation(const EngineResult& found) {
        if (const auto pair = taken_twice(problem_)) {
            return {pair->completed, {pair->first, pair->second}, true};
        }
        if (std::optional<Violation> counted = find_outnumbered(problem_)) {
            return std::move(*counted);
        }
        cut_ = last_completion(problem_.part.operations);
        Ids conflict = found.conflict;
        if (const Ids few = around(conflict); !few.empty()) {
            // Unless at that time others could still have helped.
            const EventIndex sooner = last_completion(few);
            EngineResult then = judge(problem_.part.operations, sooner);
            if (then.verdict == Verdict::invalid) {
                cut_ = sooner;
                conflict = std::move(then.conflict);
            }
        }
        const EventIndex before = cut_;
        shorten_prefix(found.stuck_at);
        if (cut_ != before) {
            conflict = judge(problem_.part.operations, cut_).conflict;
        }
        return {cut_, std::move(conflict), false};
    }

    /// The operations that matter, up to the violation. They are bad, by construction.
    Ids core(const Violation& violation, std::uint64_t steps_max) {
        cut_ = violation.completed;
        if (violation.proven) {
            return violation.conflict;
        }
        Ids core = around(violation.conflict);
        if (core.empty()) {
            core = matter(problem_.part.operations);
        } else if (is_collection() && core.size() > listed_whole_max) {
            // These are the elements that the conflicting reads returned, and each of them must
            // stay.
            return core;
        }
        leave_out(core, steps_max);
        return core;
    }

  private:
    EngineResult judge(std::span<const OperationId> operations, EventIndex cut) {
        auto result = judge_(problem_at(cut, operations));
        spent_ = spent_ || !result;
        return std::move(result).value_or(EngineResult{});
    }

    [[nodiscard]] KeyProblem problem_at(EventIndex cut,
                                        std::span<const OperationId> operations) const {
        return {problem_.history,
                {problem_.part.key, operations},
                problem_.model,
                problem_.initial,
                cut};
    }

    [[nodiscard]] bool is_bad(std::span<const OperationId> operations, EventIndex cut) {
        return judge(operations, cut).verdict == Verdict::invalid;
    }

    [[nodiscard]] bool is_collection() const {
        const ObjectShape shape = problem_.model.traits().shape;
        return shape == ObjectShape::list || shape == ObjectShape::set ||
               shape == ObjectShape::queue || shape == ObjectShape::unordered_queue;
    }

    [[nodiscard]] Ids needed_by(const Ids& operations, const std::vector<bool>& wanted) {
        return with_what_they_need(
            problem_at(cut_, problem_.part.operations), operations, wanted, &steps_);
    }

    [[nodiscard]] const CompactOperation& at(OperationId id) const {
        return problem_.history.operations[id];
    }

    [[nodiscard]] EventIndex last_completion(std::span<const OperationId> operations) const {
        EventIndex last = 0;
        for (const OperationId id : operations) {
            if (at(id).outcome == Outcome::ok && at(id).completed != never_completed) {
                last = std::max(last, at(id).completed);
            }
        }
        return std::min(last, problem_.cut);
    }

    /// Those invoked by the cut that could matter.
    [[nodiscard]] Ids matter(std::span<const OperationId> operations) const {
        Ids result;
        for (const OperationId id : operations) {
            if (at(id).invoked <= cut_ && !means_nothing(problem_, id)) {
                result.push_back(id);
            }
        }
        return result;
    }

    /// The conflict that an engine named with what is needed to judge it; empty if that is not bad.
    Ids around(Ids conflict) {
        if (conflict.empty()) {
            return {};
        }
        std::ranges::sort(conflict);
        const Ids all = matter(problem_.part.operations);
        std::vector<bool> wanted(all.size());
        for (std::size_t i = 0; i < all.size(); ++i) {
            wanted[i] = std::ranges::binary_search(conflict, all[i]);
        }
        Ids few = needed_by(all, wanted);
        return is_bad(few, cut_) ? few : Ids{};
    }

    /// Moves the cut to the first completion by which the history is bad. Badness lasts, so that it
    /// can be bisected; it is sought at the engines' hints and near the cut first.
    void shorten_prefix(EventIndex hint) {
        std::vector<EventIndex> cuts;
        for (const OperationId id : problem_.part.operations) {
            if (at(id).outcome == Outcome::ok && at(id).completed <= cut_) {
                cuts.push_back(at(id).completed);
            }
        }
        std::ranges::sort(cuts);
        const auto repeated = std::ranges::unique(cuts);
        cuts.erase(repeated.begin(), repeated.end());
        std::size_t bad = cuts.size() - 1;
        std::size_t good = 0;  // all before it are not known to be bad
        int hints_left = 4;    // Each may gain only one completion, so their number is bounded.
        for (std::size_t step = 1; good + step <= bad;) {
            const auto hinted =
                static_cast<std::size_t>(std::ranges::lower_bound(cuts, hint) - cuts.begin());
            const bool jumps = hinted >= good && hinted < bad && hints_left-- > 0;
            const std::size_t next = jumps ? hinted : bad - step;
            const EngineResult result = judge(problem_.part.operations, cuts[next]);
            if (result.verdict == Verdict::invalid) {
                bad = next;
                step = jumps ? 1 : 2 * step;
                hint = result.conflict.empty() ? result.stuck_at : last_completion(result.conflict);
                continue;
            }
            good = next + 1;
            if (!jumps) {
                break;
            }
            hint = cuts[good];
        }
        while (good < bad && !spent_) {
            const std::size_t middle = (good + bad) / 2;
            if (is_bad(problem_.part.operations, cuts[middle])) {
                bad = middle;
            } else {
                good = middle + 1;
            }
        }
        cut_ = cuts[bad];
    }

    /// Leaves out ever smaller groups of operations while the rest stays bad.
    void leave_out(Ids& core, std::uint64_t steps_max) {
        const Ids fixed = needed_by(core, std::vector<bool>(core.size(), false));
        const auto is_fixed = [&](OperationId id) { return std::ranges::binary_search(fixed, id); };
        std::set<Ids> tried;  // Different groups often leave the same rest.
        const auto is_new = [&](const Ids& rest) {
            return rest.size() > listed_whole_max || tried.insert(rest).second;
        };
        for (std::size_t group = std::max<std::size_t>(core.size() / 2, 1); group > 0 && !spent_;) {
            bool smaller = false;
            for (std::size_t start = 0; start < core.size() && !spent_ && steps_ < steps_max;) {
                const std::size_t size = std::min(group, core.size() - start);
                if (std::ranges::all_of(std::span(core).subspan(start, size), is_fixed)) {
                    start += group;
                    continue;
                }
                std::vector<bool> wanted(core.size(), true);
                std::fill_n(wanted.begin() + static_cast<std::ptrdiff_t>(start), size, false);
                Ids rest = needed_by(core, wanted);
                if (rest.size() < core.size() && is_new(rest) && is_bad(rest, cut_)) {
                    core = std::move(rest);
                    smaller = true;
                } else {
                    start += group;
                }
            }
            if (group > 1 || !smaller) {
                group /= 2;
            }
        }
    }

    const KeyProblem& problem_;
    const KeyJudge& judge_;
    EventIndex cut_ = never_completed;
    bool spent_ = false;       ///< The judge has said all that it will.
    std::uint64_t steps_ = 0;  ///< Spent on deciding what may be left out.
};

/// As it stood after event `cut`. What failed later is known to have had no effect.
Operation as_of(const KeyProblem& problem, OperationId id, EventIndex cut) {
    Operation operation = problem.history.expand(id);
    if (operation.outcome == Outcome::ok && operation.completed > cut) {
        operation.outcome = Outcome::info;
        operation.completed = history::never;
        operation.result = {};
        operation.any_result = false;
        operation.applied.reset();
        operation.position.reset();
    }
    return operation;
}

std::vector<const Operation*> pointers(const std::vector<Operation>& operations) {
    std::vector<const Operation*> result;
    result.reserve(operations.size());
    for (const Operation& operation : operations) {
        result.push_back(&operation);
    }
    return result;
}

/// Usually what completes at the cut, but a cas that is known there not to have applied can be what
/// takes the explanation from an earlier read.
const Operation& last_to_complete(const std::vector<Operation>& core, ObjectShape shape) {
    // An add contradicts nothing, but it can complete last if the budget left the cut too late.
    const bool grows = shape == ObjectShape::set || shape == ObjectShape::list;
    // The dequeues of one drain complete together, and the last one found the queue empty.
    return *std::ranges::max_element(core, {}, [&](const Operation& operation) {
        return std::tuple{operation.outcome == Outcome::ok,
                          grows && operation.function == "read",
                          operation.completed,
                          &operation};
    });
}

/// Returns how many elements the operations returned; each try of an order may copy them.
std::uint64_t weight_of(const std::vector<Operation>& core) {
    std::uint64_t weight = 0;
    for (const Operation& operation : core) {
        weight += operation.result.as_list() == nullptr ? 0 : operation.result.as_list()->size();
    }
    return weight;
}

/// Of a large core, returns the engine's conflict if the core has it, and at most its two ends.
std::vector<std::size_t> places_to_list(const Ids& core, Ids conflict, std::size_t bad) {
    constexpr std::ptrdiff_t head = 2;
    constexpr std::ptrdiff_t tail = 12;
    const bool large = core.size() > listed_whole_max;
    std::ranges::sort(conflict);
    const bool whole =
        !large || conflict.empty() || !std::ranges::all_of(conflict, [&](OperationId id) {
            return std::ranges::binary_search(core, id);
        });
    std::vector<std::size_t> places;
    for (std::size_t place = 0; place < core.size(); ++place) {
        if (place != bad && (whole || std::ranges::binary_search(conflict, core[place]))) {
            places.push_back(place);
        }
    }
    if (large && std::ssize(places) > head + tail) {
        places.erase(places.begin() + head, places.end() - tail);
    }
    places.insert(std::ranges::lower_bound(places, bad), bad);
    return places;
}

/// Adds an operation to the core, and lists it.
void insert_listed(const Operation& operation, Counterexample& example) {
    const auto at =
        std::ranges::upper_bound(example.core, operation.invoked, {}, &Operation::invoked);
    const auto place = static_cast<std::size_t>(at - example.core.begin());
    example.core.insert(at, operation);
    for (std::size_t& listed : example.listed) {
        listed += listed >= place ? 1 : 0;
    }
    example.listed.insert(std::ranges::lower_bound(example.listed, place), place);
}

/// Operations of the whole key that have to do with a value, or with an element of a list.
std::vector<Operation> about(const KeyProblem& problem, const history::Value& value) {
    std::vector<Operation> result;
    std::unordered_set<ValueId> wanted;
    if (const auto id = problem.history.values.find(value)) {
        wanted.insert(*id);
        if (value.as_list() != nullptr) {
            const std::vector<ValueId> elements = problem.history.values.elements(*id);
            wanted.insert(elements.begin(), elements.end());
        }
    }
    for (const OperationId id : problem.part.operations) {
        const CompactOperation& operation = problem.history.operations[id];
        if (wanted.contains(operation.argument) || wanted.contains(operation.second)) {
            result.push_back(problem.history.expand(id));
        }
    }
    return result;
}

}  // namespace

Violation find_violation(const KeyProblem& problem,
                         const EngineResult& found,
                         const KeyJudge& judge) {
    return Finder(problem, judge).violation(found);
}

std::optional<Counterexample> find_counterexample(const KeyProblem& problem,
                                                  const Violation& violation,
                                                  const KeyJudge& judge,
                                                  std::uint64_t steps) {
    const EventIndex cut = violation.completed;
    const Ids ids = Finder(problem, judge).core(violation, steps);
    Counterexample example;
    example.key = problem.history.keys.at(problem.part.key);
    example.cut = cut;
    example.prefix_operations = static_cast<std::size_t>(std::ranges::count_if(
        problem.part.operations,
        [&](OperationId id) { return problem.history.operations[id].invoked <= cut; }));
    example.core.reserve(ids.size() + 1);
    for (const OperationId id : ids) {
        example.core.push_back(as_of(problem, id, cut));
    }
    const std::vector<const Operation*> core = pointers(example.core);
    const std::uint64_t weight = weight_of(example.core);
    constexpr std::uint64_t light = 1000;
    constexpr std::uint64_t tries = 200'000;
    if (core.size() <= brute_force_max && weight <= light &&
        linearizable_by_brute_force(core, problem.model, problem.initial)) {
        return std::nullopt;
    }
    example.linearization =
        longest_partial_linearization(core,
                                      problem.model,
                                      problem.initial,
                                      weight <= light ? tries : 1 + tries * light / 100 / weight);
    const Operation& bad = last_to_complete(example.core, problem.model.traits().shape);
    const auto effect = problem.model.effect(bad);
    const std::vector<Operation> related =
        about(problem, effect && effect->observes ? *effect->observes : bad.result);
    std::vector<const Operation*> all = pointers(related);
    if (problem.model.traits().shape == ObjectShape::other) {
        // The arguments of such a model need not name the states that they write.
        all.insert(all.end(), core.begin(), core.end());
    }
    Explanation explanation = explain(core, bad, all, problem.model, problem.initial);
    example.listed = places_to_list(
        ids, violation.conflict, static_cast<std::size_t>(&bad - example.core.data()));
    // A failed writer proves nothing, but without it the listing would be hard to believe.
    if (explanation.failed_writer != nullptr) {
        insert_listed(*explanation.failed_writer, example);
    }
    example.sentence = std::move(explanation.told.sentence);
    example.anomaly = explanation.told.anomaly;
    return example;
}

}  // namespace squall::checker
