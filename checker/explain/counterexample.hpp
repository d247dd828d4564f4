// From "this key's history is bad" to the few operations that show it: the shortest bad prefix,
// then operations are left out as long as what remains is bad. Only such are left out that could
// not turn a good history bad by their absence (checker/explain/removal.hpp), so that every step
// proves the one before.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "checker/anomaly.hpp"
#include "checker/engine.hpp"
#include "checker/linearization.hpp"

namespace squall::checker {

/// Why one key's history is not linearizable.
struct Counterexample {
    std::string key;
    /// The last event of the shortest bad prefix. An operation that completes later is open in it.
    history::EventIndex cut = history::never_completed;
    std::size_t prefix_operations = 0;  ///< Operations of the key invoked by then.
    /// Few operations of the prefix that are still wrong, and the failed write whose value was
    /// observed, if that is the matter. In order of invocation.
    std::vector<history::Operation> core;
    PartialLinearization linearization;  ///< Of the core.
    /// "key k7: c3 read 48 (#200) after c1 had overwritten it with 50 (#196)".
    /// An operation is named by the index of its invocation, which is how every
    /// report and listing refers to it.
    std::string sentence;
    Anomaly anomaly = Anomaly::unexplained;
    /// The places in the core that are worth listing: all of them, unless the core is large.
    std::vector<std::size_t> listed;
};

/// Judges some operations of a key. Nothing: the budget for explanations is spent.
using KeyJudge = std::function<std::optional<EngineResult>(const KeyProblem&)>;

/// Where a key's history went wrong.
struct Violation {
    /// The completion with which it became bad. Later than that only if the judge's budget was
    /// spent.
    history::EventIndex completed = history::never_completed;
    /// A few operations up to then that cannot be together, where an engine named some.
    std::vector<history::OperationId> conflict;
    bool proven = false;  ///< The conflict needs no other operations to be one.
};

/// For a key that was found *invalid*, with that result.
[[nodiscard]] Violation find_violation(const KeyProblem& problem,
                                       const EngineResult& found,
                                       const KeyJudge& judge);

/// Nothing if brute force contradicts the engine about the core: then one of them is wrong and the
/// history must not be called invalid. The core may stay larger when the judge's budget is spent,
/// or the `steps` for deciding what may be left out.
[[nodiscard]] std::optional<Counterexample> find_counterexample(
    const KeyProblem& problem,
    const Violation& violation,
    const KeyJudge& judge,
    std::uint64_t steps = Budget{}.steps);

}  // namespace squall::checker
