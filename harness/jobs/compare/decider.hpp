// What the pairs seen so far amount to. Pure: told of every pair, and of what became of a failure
// when it was looked into, it says whether to go on.
//
// A *safety* failure of the patch is a proof about the patch's build, so one suffices, if it comes
// again (exactly, in the simulator; at least once more on real processes) and the base has never
// failed the same check: neither in its pairs nor around the plan in question. A *service* failure
// is chance as well as fault, and is judged by sequential tests: one over all pairs, and one over
// fresh pairs around the plan that failed, where a rare fault shows often. A safety failure that
// the base has, too, is judged by the former, and by its group. Hosts are judged only by groups and
// over all pairs.
#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "harness/jobs/compare/group_tally.hpp"
#include "harness/jobs/compare/pair_outcome.hpp"
#include "harness/jobs/compare/sequential_test.hpp"
#include "harness/jobs/compare/setbacks.hpp"
#include "harness/support/tier.hpp"

namespace squall::harness::compare {

/// With fewer judged runs of the patch, real processes cannot show that there is no difference.
inline constexpr std::uint64_t real_runs_min = 10;

struct DeciderOptions {
    double alpha = 0.01;  ///< Of saying wrongly that a side fails more often, over all tests.
    double power = 0.95;  ///< For what could have been seen.
    std::vector<std::string> allowed_losses = {};  ///< Capabilities that the patch may remove.
};

/// A failure of the patch, looked into.
struct Confirmation {
    std::string check;
    Tier tier = Tier::simulation;
    std::uint64_t patch_again = 0;    ///< How often it came again...
    std::uint64_t patch_runs = 0;     ///< ...in how many runs of the same plan, after the first.
    std::uint64_t base_failed = 0;    ///< On the same plan and around it.
    std::uint64_t base_runs = 0;      ///< Without inconclusive runs.
    std::uint64_t around_failed = 0;  ///< The patch, on the plans around it.
    std::uint64_t around_runs = 0;
    Discordant around{};  ///< Of the same runs, in pairs: the patch alone failed, the base alone.
    /// Of a service failure: the error rate that its test may have. From `alpha_of_next_around`.
    double alpha_around = 0;
    std::uint64_t again_min = 1;  ///< The repeats that prove a safety failure.
};

/// Tells a confirmation of a pair around the plan in question.
void add_around(Confirmation& confirmation, bool patch_failed, bool base_failed);

/// More pairs around a service failure may still tell whether it is the patch's: less than `least`
/// were run, or what was seen is suspicious, no proof, and from fewer than `most`.
[[nodiscard]] bool worth_going_on(const Confirmation& so_far,
                                  std::uint64_t least,
                                  std::uint64_t most);

/// Whether more pairs may prove that a capability is lost. About three in four must show the loss,
/// so that something which only works less often is no failure.
[[nodiscard]] bool loss_is_open(const Confirmation& so_far);

struct Tally {
    std::uint64_t pairs = 0;      ///< Judged on both sides.
    std::uint64_t undecided = 0;  ///< Not: unknown or void on either.
    std::uint64_t identical = 0;
    Discordant safety;                ///< against: the patch alone failed.
    Discordant service;               ///< The same.
    std::uint64_t both = 0;           ///< Both failed in some way.
    std::uint64_t patch_only = 0;     ///< Plans that the patch passed, and the base did not run.
    std::uint64_t reached = 0;        ///< Those of `pairs` in which changed code ran.
    std::uint64_t sampled = 0;        ///< Those of `reached` that count for the sequential test.
    std::uint64_t reached_alone = 0;  ///< Those of `patch_only` in which changed code ran.
};

/// The runs of each side that had one deviation from a policy.
struct DeviatingRuns {
    std::uint64_t base = 0;
    std::uint64_t patch = 0;
};

enum class Verdict : std::uint8_t {
    no_difference,
    fixes_failures,
    introduces_failures,
    could_not_tell,
    not_built  ///< A side cannot be compiled; nothing was compared.
};

/// "no difference found within budget"...
[[nodiscard]] const char* to_string(Verdict verdict);

/// 0 no difference or fixes, 1 introduces, 2 could not tell, 3 not built.
[[nodiscard]] int exit_code(Verdict verdict);

struct Decision {
    Verdict verdict = Verdict::no_difference;
    std::vector<std::string> reasons;  ///< A sentence each.
};

/// The smallest rates that would have been noticed; nothing: none would.
struct Sight {
    Tier tier = Tier::simulation;
    std::uint64_t pairs = 0;
    std::optional<double> safety;
    std::optional<double> service;
    std::uint64_t reached = 0;  ///< Those of `pairs` that the rates are computed from.
};

class Decider {
  public:
    explicit Decider(DeciderOptions options = {}) : options_(std::move(options)) {}

    /// Whether the simulator runs all that the patch changes. If not, its pairs acquit nobody.
    void set_simulated(bool simulated) { simulated_ = simulated; }

    /// Takes the result of Coverage::gaps. Any gap prevents a pass.
    void set_gaps(std::vector<std::string> gaps) { gaps_ = std::move(gaps); }

    void add(const PairOutcome& pair);

    /// To be asked after `add`: the check of a failure of the patch alone that is worth looking
    /// into, safety first. Nothing: it is known, or the base has it.
    [[nodiscard]] std::optional<std::string> suspicious(const PairOutcome& pair) const;

    void add(const Confirmation& confirmation);

    /// Whether this setback, or a loss of this capability, is neither allowed nor proven.
    [[nodiscard]] bool watches_loss(const std::string& capability) const;

    /// Returns the error rate for the next test of a setback. Together, they get `alpha_of_test`.
    [[nodiscard]] double alpha_of_next_setback() const;

    /// Takes a trial that has ended.
    void add(const SetbackTrial& trial);

    /// Takes a run outside the pairs. A safety failure that only the patch has prevents a pass.
    void add_unpaired(const SideOutcome& run, bool patch) {
        if (patch && run.quarantined()) {
            return;
        }
        (patch ? patch_unpaired_ : base_unpaired_).insert(run.safety.begin(), run.safety.end());
    }

    /// The patch is convicted: nothing that may still come acquits it.
    [[nodiscard]] bool settled() const;

    /// A failure of that check proves that the patch is wrong.
    [[nodiscard]] bool convicted_by(const std::string& check) const;

    /// As of now. `cut_short`: not empty when the budget was not used up; then that nothing was
    /// found says nothing, and this is why.
    [[nodiscard]] Decision decision(const std::string& cut_short = "") const;

    /// Returns by which factor the budget must grow for enough simulated pairs, with a margin.
    /// Returns nothing if there are enough, or if more time would bring none.
    [[nodiscard]] std::optional<double> missing_budget() const;

    /// Returns the undecided groups of the patch that are not among the reasons for this verdict.
    [[nodiscard]] std::vector<std::string> further_groups(Verdict verdict) const;

    /// Returns the sum over one tier, or over both.
    [[nodiscard]] Tally total(std::optional<Tier> tier = std::nullopt) const;

    [[nodiscard]] const std::map<std::pair<Tier, std::string>, Tally>& tallies() const {
        return tallies_;
    }

    [[nodiscard]] const std::vector<Confirmation>& confirmations() const { return confirmations_; }

    [[nodiscard]] const std::map<std::string, DeviatingRuns>& deviations() const {
        return deviations_;
    }

    [[nodiscard]] GroupTally& groups() { return groups_; }

    [[nodiscard]] const GroupTally& groups() const { return groups_; }

    [[nodiscard]] bool base_has_failures() const { return !base_failed_.empty(); }

    [[nodiscard]] Sight sight(Tier tier) const;

    [[nodiscard]] const DeciderOptions& options() const { return options_; }

    /// Of one of the tests over all pairs: two kinds, two directions. As much is left to all those
    /// around service failures together (Bonferroni).
    [[nodiscard]] double alpha_of_test() const { return options_.alpha / 5; }

    /// Of the test around the next service failure: half of what is left.
    [[nodiscard]] double alpha_of_next_around() const;

  private:
    [[nodiscard]] bool base_has(const std::string& check) const {
        return base_failed_.contains(check);
    }

    [[nodiscard]] std::vector<std::string> proofs() const;
    /// Adds the losses that a fix of other failures excuses.
    void add_costs(Decision& good, Decision& bad, std::vector<std::string>& open) const;
    [[nodiscard]] std::vector<std::string> open_questions() const;
    [[nodiscard]] std::vector<std::string> too_few_pairs(const Tally& simulated,
                                                         const Tally& real) const;
    [[nodiscard]] bool patch_evades_judgement() const;
    [[nodiscard]] std::string unsettled_words(const std::string& check) const;
    [[nodiscard]] std::vector<std::string> shared_failures() const;

    DeciderOptions options_;
    GroupTally groups_{alpha_of_test()};
    bool simulated_ = true;
    std::vector<std::string> gaps_;
    std::uint64_t patch_unfit_ = 0;  ///< Runs on processes in which only the base could be judged.
    std::uint64_t base_unfit_ = 0;   ///< Only the patch could.
    std::uint64_t patch_void_ = 0;   ///< Those of `patch_unfit_` that were void.
    std::string patch_alone_problem_;
    std::map<std::pair<Tier, std::string>, Tally> tallies_;
    std::vector<Confirmation> confirmations_;
    std::uint64_t setback_tests_ = 0;
    std::map<std::string, std::string> setbacks_;  ///< The proofs, by name.
    std::map<std::string, std::string> doubted_setbacks_;
    std::map<std::string, DeviatingRuns> deviations_;
    std::set<std::string> base_failed_;   ///< Checks of both kinds.
    std::set<std::string> patch_failed_;  ///< The same, looked into or not.
    std::string base_problem_;            ///< Of its first run that could not be judged.
    std::string patch_problem_;
    std::set<std::string> base_unpaired_;
    std::set<std::string> patch_unpaired_;
};

}  // namespace squall::harness::compare
