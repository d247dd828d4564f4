// A broken rule, such as a forgotten vote, often harms nobody in the run that shows it. A search
// that continues after failures therefore adds faults around such a precursor, until replicas
// diverge or a client gets a wrong result. That plan convinces a maintainer. Pure.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "harness/run/plan/draws.hpp"
#include "harness/search/states.hpp"
#include "harness/verdict/judge/results.hpp"

namespace squall::harness::search {

/// Returns the violated check that shows diverged replicas or a wrong result, or an empty string.
[[nodiscard]] std::string harm_in(const Results& results);

struct Precursor {
    Moment moment;                      ///< Of the first violation.
    std::string first;                  ///< The check that was violated then.
    std::set<std::string> checks;       ///< All violated checks of consistency.
    std::set<std::uint64_t> standings;  ///< Of the nodes at that moment.
    std::vector<Time> steps{};          ///< The last protocol events of that node until then.
    bool forgot = false;                ///< The violation showed when the node restarted.
    bool harmful = false;
};

/// Returns nothing unless a trace shows a violation of consistency. `origin` is the start of the
/// main phase.
[[nodiscard]] std::optional<Precursor> find_precursor(const Results& results,
                                                      Time origin,
                                                      std::span<const checker::TraceRecord> traces);

/// The runs that are worth escalating. Each combination of violated checks and standings keeps its
/// latest run, so a run that breaks a further rule, or the same one in another situation, becomes a
/// new starting point.
class Escalations {
  public:
    struct Start {
        std::shared_ptr<const Plan> plan;
        Precursor precursor;
    };

    void add(const std::shared_ptr<const Plan>& plan, const Precursor& precursor);

    /// Returns the start that was tried least, unless each has led to harm or had its share.
    [[nodiscard]] std::optional<Start> choose();

  private:
    struct Entry {
        Start start;
        std::uint64_t tries = 0;
    };

    std::map<std::pair<std::set<std::string>, std::set<std::uint64_t>>, Entry> entries_;
    std::map<std::string, std::uint64_t> tries_by_check_;  ///< By the first check.
    std::set<std::string> proven_;  ///< The first checks of the runs that did harm.
};

}  // namespace squall::harness::search
