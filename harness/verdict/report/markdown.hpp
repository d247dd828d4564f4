// report.md: a run in words, fit for an issue tracker: short, long lists folded, below the size
// that trackers accept. Everything that came from nodes stands as text or in a code block.
#pragma once

#include <span>
#include <string>

#include "harness/verdict/judge/results.hpp"
#include "harness/verdict/report/story.hpp"
#include "history/event.hpp"

namespace squall::harness::report {

/// GitHub takes 65,536 characters.
inline constexpr std::size_t markdown_bytes_max = 60'000;

/// `picture`: name of a file beside it that shows the story; empty: there is none.
[[nodiscard]] std::string markdown(const Results& results,
                                   std::span<const history::Event> events,
                                   const Story& story = {},
                                   const std::string& picture = {});

/// The short text of a bundle, for the maintainers of the tested system. `needed` lists the
/// programs that a replay requires.
[[nodiscard]] std::string issue_text(const Results& results,
                                     const Material& material,
                                     const std::vector<std::string>& needed);

}  // namespace squall::harness::report
