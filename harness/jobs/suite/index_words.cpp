#include "harness/jobs/suite/index_words.hpp"

#include <array>
#include <map>
#include <vector>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "harness/verdict/report/words.hpp"

namespace squall::harness::suite {
namespace {

using StateMeaning = std::pair<std::string_view, std::string_view>;

/// In the order in which they matter.
constexpr std::array states{
    StateMeaning{"new", "never seen before"},
    StateMeaning{"known", "seen in this suite and in every one since it first appeared"},
    StateMeaning{"flaky", "seen in this suite, but not in every one since it first appeared"},
    StateMeaning{"quarantined", "seen, but the suite file quarantines it, so it does not count"},
    StateMeaning{"fixed", "not seen, although it would have appeared with a probability of 95 %"},
    StateMeaning{
        "absent",
        "not seen, but the program is the same or there were too few runs to call it fixed"}};

/// "1 new, 2 known".
std::string counts_of_states(const std::map<std::string_view, std::size_t>& count) {
    std::vector<std::string> words;
    for (const auto& [name, meaning] : states) {
        if (const auto found = count.find(name); found != count.end()) {
            words.push_back(fmt::format("{} {}", found->second, name));
        }
    }
    return fmt::format("{}", fmt::join(words, ", "));
}

/// ", because 683 cells did not run". Groups of failures explain an invalid suite.
std::string cause_of_verdict(const SuiteSummary& summary) {
    if (summary.verdict != "unknown" && summary.verdict != "void") {
        return "";
    }
    std::vector<std::string> causes;
    if (!summary.changed.empty()) {
        causes.emplace_back("a tested program changed");
    }
    for (const auto& [verdict, predicate] : {std::pair("void", "had a harness failure"),
                                             std::pair("unknown", "could not be decided"),
                                             std::pair("not_run", "did not run to the end")}) {
        if (const std::size_t count = summary.count(verdict); count > 0) {
            const bool never = verdict == std::string_view("not_run") &&
                               count == summary.cells.size() - summary.cells_run();
            causes.push_back(fmt::format(
                "{} {}", report::counted(count, "cell"), never ? "did not run" : predicate));
        }
    }
    return fmt::format(", because {}", fmt::join(causes, " and "));
}

}  // namespace

std::string_view state_meaning(std::string_view state) {
    for (const auto& [name, meaning] : states) {
        if (name == state) {
            return meaning;
        }
    }
    return "";
}

std::string_view state_of(const SuiteGroup& group) {
    return group.quarantined.empty() ? triage::to_string(group.group.state) : "quarantined";
}

std::string index_title(const SuiteSummary& summary) {
    // How many of each state, of those that failed now and of those of before.
    std::map<std::string_view, std::size_t> now;
    std::map<std::string_view, std::size_t> before;
    std::size_t failing = 0;
    for (const SuiteGroup& group : summary.groups) {
        const bool fails = group.group.failures > 0;
        failing += fails ? 1U : 0U;
        ++(fails ? now : before)[state_of(group)];
    }
    const std::string groups = failing == 0 ? "no failures"
                                            : fmt::format("{} of failures ({})",
                                                          report::counted(failing, "group"),
                                                          counts_of_states(now));
    return fmt::format(
        "{}: {}{}: {} in {} and {}{}",
        summary.suite.name,
        summary.verdict,
        cause_of_verdict(summary),
        groups,
        report::counted(summary.cells_run(), "cell"),
        report::counted(summary.seeds(), "seed"),
        before.empty() ? "" : fmt::format("; earlier groups: {}", counts_of_states(before)));
}

}  // namespace squall::harness::suite
