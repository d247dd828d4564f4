// The sentences that the terminal and the Markdown report share.
#pragma once

#include <cstdint>
#include <map>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "harness/run/node_names.hpp"
#include "harness/verdict/judge/results.hpp"
#include "history/fault_rows.hpp"
#include "history/number_text.hpp"

namespace squall::harness::report {

/// "interrupted after 7 of 20 s"; empty: it was not.
[[nodiscard]] std::string interruption_words(const Results& results);

/// A reason without the commands of nodes, which are longer than all else and hide it.
[[nodiscard]] std::string without_commands(const std::string& reason);

/// "INVALID: linearizable: read #12 by c4 returned ...".
[[nodiscard]] std::string verdict_sentence(const Results& results);

/// The cause where it is known, else the first line of the verdict's sentence: what a harness
/// failed at may go on with commands and last words.
[[nodiscard]] std::string headline(const Results& results);

/// The lines after the first of the verdict's sentence, where that is the headline; empty mostly.
[[nodiscard]] std::string after_headline(const Results& results);

/// What a verdict that is neither yes nor no means. Empty: it is one of these.
[[nodiscard]] std::string verdict_meaning(RunVerdict verdict);

/// The command that asks for the same run again, with only the flags that differ from their
/// defaults and the seed; of a plan from a file, or a shrunk one, the plan where it is kept.
[[nodiscard]] std::string reproduce_command(const Results& results);

/// Returns the flags that repeat a plan often enough to fail again, given that it `failed` in that
/// many of its `runs`. Both are 0 without a measurement.
[[nodiscard]] std::vector<std::string> repeat_arguments(std::uint64_t failed, std::uint64_t runs);

/// Returns those flags for a real failure of a given or measured plan, and otherwise none.
[[nodiscard]] std::vector<std::string> replay_flags(const Results& results);

/// "etcd (etcd Version: 3.4.23)", in one line.
[[nodiscard]] std::string tested_words(const Tested& tested);

/// "lease=2, serializable=true"; empty if there are none.
[[nodiscard]] std::string settings_words(const Results& results);

/// Returns the check that the headline states, or null.
[[nodiscard]] const checker::Check* headline_check(const Results& results);

/// Converts ASCII letters to upper case.
[[nodiscard]] std::string upper(std::string text);

using history::counted;

/// "valid", "invalid", "unknown"; "not judged" where there was nothing that the check could have
/// judged, which is no praise.
[[nodiscard]] const char* verdict_word(const checker::Check& check);

/// "linearizable: stale read".
[[nodiscard]] std::string title_of(const checker::Check& check);

/// What it asks, for somebody who has never met it; empty for a check of a later squall.
[[nodiscard]] std::string_view meaning_of(const checker::Check& check);

/// Worth a paragraph of its own: what is violated, and of a run that is *unknown* what could not be
/// judged.
[[nodiscard]] bool is_finding(const checker::Check& check, RunVerdict run);

/// Those of a run, the nearest to the cause first. They live as long as the results.
[[nodiscard]] std::vector<const checker::Check*> findings(const Results& results);

/// The checks of a run that violates something which could not be judged, in one sentence. How much
/// the run covered is no news there. Empty: none, or the run is not invalid.
[[nodiscard]] std::string undecided_words(const Results& results);

/// "linearizable is violated", "transactions are violated".
[[nodiscard]] std::string violation_words(const std::string& check);

/// What a check says beyond its reason: a first line that is the reason again is left out.
[[nodiscard]] std::span<const std::string> further_details(const checker::Check& check);

/// Returns at most `most` single lines of these details, and a reference to `rest` if there are
/// more.
[[nodiscard]] std::vector<std::string> evidence_lines(const checker::Check& check,
                                                      std::size_t most,
                                                      const char* rest);

/// A measured effect: ("down_ms", 16371) is "down 16.4 s", ("messages_cut", 12) "messages cut 12".
[[nodiscard]] std::string effect_words(const std::string& name, std::int64_t amount);

/// The effects of one fault, followed by the files that it damaged.
[[nodiscard]] std::vector<std::string> measured_in_words(const history::FaultRow& fault,
                                                         const NodeNames& names);

/// The effects of a fault that tell a reader something.
[[nodiscard]] std::vector<std::string> effects_in_words(
    const std::map<std::string, std::int64_t>& effect);

/// "14 injected; messages cut 4123, messages delayed 88".
[[nodiscard]] std::string fault_line(const FaultSummary& summary);

/// "3172 ok, 41 fail, 97 info", without counts of zero; "none" if all are.
[[nodiscard]] std::string counts_line(const OperationCounts& counts);

/// Returns the clues as a table with a column of labels.
[[nodiscard]] std::vector<std::string> clue_lines(const Results& results);

}  // namespace squall::harness::report
