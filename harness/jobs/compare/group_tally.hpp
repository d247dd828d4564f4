// Compares the sides by groups of failures, for a base that has defects of its own. Pure.
//
// A harmless patch may shift schedules, so that an old defect appears in other plans than on the
// base. One failure of the patch alone therefore proves nothing. With a fresh seed, however, an old
// defect is as likely on either side. A group is new if it keeps occurring on the patch and never
// on the base, and more frequent if the sequential test says so.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "harness/jobs/compare/pair_outcome.hpp"
#include "harness/jobs/compare/sequential_test.hpp"

namespace squall::harness::compare {

/// Returns whether `side` failed with this group, and `other` neither did so nor failed in a way of
/// its own, which could hide the group or be the same defect.
[[nodiscard]] bool fails_alone(const SideOutcome& side,
                               const SideOutcome& other,
                               const std::string& group);

class GroupTally {
  public:
    struct Pairs {
        std::uint64_t all = 0;
        std::uint64_t differing = 0;
    };

    struct Row {
        std::string check;
        std::string quarantine;
        std::uint64_t base = 0;  ///< Runs with this group.
        std::uint64_t patch = 0;
        Discordant fair;                ///< Without branches, which follow the patch's runs.
        std::set<std::uint64_t> seeds;  ///< With which the patch failed alone.
        /// With which the patch had this group, while the base failed only in other ways.
        std::set<std::uint64_t> masked_seeds;
        Pairs variations;
        bool unfinished = false;  ///< The time ran out during its variations.
        bool repeated = false;    ///< A failure of the patch repeated exactly.
    };

    enum class State : std::uint8_t { known, rare, suspect, introduced, more_frequent };

    /// `alpha` is the error rate of a test for one new group, and of all tests of frequency.
    explicit GroupTally(double alpha) : alpha_(alpha) {}

    void add(const PairOutcome& pair);

    /// Takes a pair whose plan had failed with `group`, and got a fresh seed.
    void add_variation(const std::string& group, const PairOutcome& pair);

    void add_repeat(const std::string& group) { rows_.at(group).repeated = true; }

    /// Returns whether more variations could show that the group is the patch's.
    [[nodiscard]] bool wants_variation(const std::string& group) const;

    /// No further variation runs for now. If more are wanted, the group stays a suspect.
    void end_variations(const std::string& group);

    /// Returns whether the group is judged here, and not by a confirmation of its check.
    [[nodiscard]] bool decides(const std::string& group) const;

    [[nodiscard]] State state(const std::string& group) const;
    [[nodiscard]] bool blames(const std::string& group) const;

    /// Returns the number of seeds with which a new defect must fail to prevent a pass.
    [[nodiscard]] std::uint64_t seeds_for_doubt() const;

    /// Each returns sentences: why the patch fails, why it cannot pass, and what did not count.
    [[nodiscard]] std::vector<std::string> proofs() const;
    [[nodiscard]] std::vector<std::string> doubts() const;
    [[nodiscard]] std::vector<std::string> notes() const;

    /// Returns a sentence for each group of the patch that is in one of these states.
    [[nodiscard]] std::vector<std::string> sentences(const std::set<State>& states) const;

    [[nodiscard]] const std::map<std::string, Row>& rows() const { return rows_; }

  private:
    void count_groups(const PairOutcome& pair);
    [[nodiscard]] double patch_share(const Row& row) const;

    double alpha_;
    bool by_groups_ = false;  ///< As in PairOutcome.
    Pairs pairs_;
    std::uint64_t both_failed_ = 0;
    std::set<std::string> base_checks_;
    std::map<std::string, Row> rows_;
    /// By check, in pairs that both sides failed: a known group may hide its violations.
    std::map<std::string, Discordant> hidden_;
};

[[nodiscard]] const char* to_string(GroupTally::State state);

}  // namespace squall::harness::compare
