// Judges the history of a run while the run goes on. Pure: events go in, violations come out.
//
// What it finds holds for the whole run. If no order explains the operations so far, then no later
// event can change that: an operation that is still open may have taken effect already, and is
// judged so, while one that has not begun cannot have. What only the end of a run can show, such as
// recovery, is left to `judge`.
#pragma once

#include <cstddef>
#include <deque>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "checker/check.hpp"
#include "checker/model.hpp"
#include "harness/run/node_names.hpp"
#include "harness/run/plan/plan.hpp"
#include "harness/run/record.hpp"
#include "harness/verdict/judge/workload_checks.hpp"
#include "history/compact_builder.hpp"

namespace squall::harness {

/// Small, because the run goes on meanwhile. What it does not decide is left to `judge`.
inline constexpr checker::Budget live_budget{.steps = 200'000, .bytes = std::uint64_t{64} << 20U};

class LiveJudge {
  public:
    explicit LiveJudge(const Plan& plan, const checker::Budget& budget = live_budget);

    /// Events come in the order of the history, all of them.
    void add(const history::Event& event);

    /// Judges the key that has waited the longest since an operation on it ended. Returns false if
    /// no key waits.
    bool judge_next();

    /// What was found since the last call: at most one finding for each check.
    [[nodiscard]] std::vector<LiveFinding> take_findings();

  private:
    struct Key {
        std::vector<history::OperationId> operations;
        bool waits = false;
    };

    void begin(const history::Event& event);
    void end(const history::Event& event);
    /// Which of `keys_` has the operations of this key: the first has all of them where they are
    /// judged together.
    [[nodiscard]] history::KeyId place_of(history::KeyId key) const;
    void wait_for_judgement(history::KeyId key);
    [[nodiscard]] checker::Check judged(const std::vector<history::OperationId>& ids) const;

    checker::Budget budget_;
    std::vector<std::string> ignored_;
    const checker::Model* model_ = nullptr;
    std::optional<WorkloadJudge> judge_;  ///< Instead of a model.
    bool elections_ = false;
    std::size_t next_size_ = 0;  ///< With fewer operations a key is not judged.
    history::CompactBuilder history_;
    std::vector<Key> keys_;  ///< By their numbers in the history.
    std::deque<history::KeyId> waiting_;
    /// Of a workload that elects: no answer counts twice.
    std::set<history::ValueId> answers_;
    std::vector<history::Time> times_;  ///< By event.
    bool done_ = false;                 ///< Nothing more can be found.
    std::vector<LiveFinding> found_;
};

/// "INVALID so far, at 0.7 s: linearizable: key k3: ...", one line.
[[nodiscard]] std::string to_text(const LiveFinding& finding, const NodeNames& names);

}  // namespace squall::harness
