// A run as a story: the sentences that a reader needs to understand what went wrong, in the order
// of time. Of a shrunk run nearly everything; of a long one what matters, nearest to the violation,
// with the number of what was left out.
#pragma once

#include <cstddef>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "harness/verdict/judge/results.hpp"
#include "harness/verdict/report/happening.hpp"
#include "harness/verdict/report/material.hpp"
#include "history/operation.hpp"

namespace squall::harness::report {

struct Story {
    /// Name and sentence of the check that it is told for; empty: nothing was violated, and there
    /// is no story.
    std::string check;
    std::string reason;
    std::optional<Time> moment;  ///< Of the violation, as far as anybody knows it.
    std::vector<Happening> lines;
    std::size_t left_out = 0;  ///< Of those that are more than details.
    /// The details too, for drawings, from the first line to the last.
    std::vector<Happening> details;
};

inline constexpr std::size_t story_lines_max = 70;

[[nodiscard]] Story tell(const Results& results,
                         const Material& material,
                         std::span<const history::Operation> operations,
                         std::size_t lines_max = story_lines_max);

/// What a list of the story says of it. The reports that have such a list say above it what was
/// violated, and say it once.
[[nodiscard]] const std::string& words_in_list(const Happening& line);

/// Returns whether the check comes from Raft's rules (checker/rules), and so names a cause.
[[nodiscard]] bool is_raft_rule(const checker::Check& check);

/// The violation of a run that came first, and when; of those without a moment the first one. The
/// page, the story and the other reports all speak of this one.
struct FirstViolation {
    const checker::Check* check = nullptr;  ///< Nothing: no check is violated.
    std::optional<Time> moment;
};

[[nodiscard]] FirstViolation first_violation(const Results& results, const Material& material);

/// When the first operation or quoted message of the violation began; nothing if there are none.
[[nodiscard]] std::optional<Time> begin_of(const checker::Check& check,
                                           std::span<const history::Event> events);

/// When a check was violated, as far as anybody knows: the end of its evidence, or when the event
/// of a trace happened that shows it. `origin`: of the run's time in that of the traces.
[[nodiscard]] std::optional<Time> moment_of(const checker::Check& check,
                                            const Material& material,
                                            Time origin);

}  // namespace squall::harness::report
