#include "harness/verdict/triage/assignments.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <memory>
#include <optional>
#include <ranges>
#include <set>
#include <tuple>

#include <fmt/format.h>

#include "harness/verdict/triage/blocked_tasks.hpp"
#include "history/assert.hpp"

namespace squall::harness::triage {
namespace {

constexpr std::size_t shown_max = 3;

struct Concern {
    std::string_view name;  ///< Of a rule, or else of a check.
    std::array<std::string_view, 2> variables;
};

constexpr auto concerns = std::to_array<Concern>({
    {"one-vote", {"vote", "term"}},
    {"vote-current-term", {"term", "vote"}},
    {"vote-up-to-date", {"log", "snapshot"}},
    {"candidate-log", {"log", "snapshot"}},
    {"election-quorum", {"role"}},
    {"append-current-term", {"term"}},
    {"follower-commit", {"commit_index"}},
    {"persistent-vote", {"term", "vote"}},
    {"persistent-log", {"log", "snapshot"}},
    {"election-safety", {"role", "term"}},
    {"commit-certificate", {"commit_index", "match_index"}},
    {"leader-append-only", {"log", "role"}},
    {"leader-completeness", {"log", "snapshot"}},
    {"log-matching", {"log", "snapshot"}},
    {"log-rules", {"log", "snapshot"}},
    {"applied-hash", {"commit_index", "log"}},
    {"no-crash", {"applied_index", "snapshot"}},
});

bool is_change(const Assignment& assignment) {
    return assignment.old_value != assignment.new_value || assignment.new_value.empty();
}

bool concerns_state(const Assignment& assignment, const ConcernedState& state) {
    return std::ranges::count(state.variables, assignment.variable) > 0 &&
           (state.peer == 0 || assignment.peer == fmt::format("n{}", state.peer)) &&
           !assignment.stack.empty();
}

/// Reads a number, or the length of a collection.
std::optional<std::int64_t> magnitude_of(std::string_view text) {
    constexpr std::string_view length_prefix = "length ";
    text.remove_prefix(text.starts_with(length_prefix) ? length_prefix.size() : 0);
    std::int64_t value = 0;
    const bool parsed =
        std::from_chars(std::to_address(text.begin()), std::to_address(text.end()), value).ec ==
        std::errc();
    return parsed ? std::optional(value) : std::nullopt;
}

std::vector<Assignment> latest_lowering(std::span<const Assignment> all,
                                        const ConcernedState& state) {
    for (const Assignment& each : std::views::reverse(all)) {
        if (const auto now = magnitude_of(each.new_value);
            now && now < magnitude_of(each.old_value) && concerns_state(each, state)) {
            return {each};
        }
    }
    return {};
}

}  // namespace

ConcernedState state_behind(const checker::Check& violation) {
    ConcernedState state{.node = violation.node == 0 && !violation.traced.empty()
                                     ? violation.traced.front().node
                                     : violation.node};
    const auto* found = std::ranges::find_if(concerns, [&violation](const Concern& concern) {
        return concern.name == violation.rule || concern.name == violation.name;
    });
    if (found != concerns.end() && state.node != 0) {
        state.variables.assign(found->variables.begin(), found->variables.end());
        std::erase(state.variables, "");
    }
    return state;
}

std::vector<Assignment> latest_assignments(std::span<const Assignment> all,
                                           const ConcernedState& state,
                                           bool in_loop) {
    std::vector<Assignment> chosen;
    std::set<std::tuple<std::string_view, std::string_view, std::uint32_t>> seen;
    for (const Assignment& each : std::views::reverse(all)) {
        if (!concerns_state(each, state) || (!in_loop && !is_change(each))) {
            continue;
        }
        // The first variable matters most, so the others must not crowd it out.
        if (chosen.size() == shown_max && each.variable == state.variables.front() &&
            std::ranges::count(chosen, each.variable, &Assignment::variable) == 0) {
            chosen.pop_back();
        } else if (chosen.size() == shown_max) {
            continue;
        }
        // Cutting a log takes several lines, which would crowd out other functions.
        const Frame& place = each.stack.front();
        const bool cuts = each.variable == "log" || each.variable == "snapshot";
        if (seen.emplace(each.variable, place.function, cuts ? 0 : place.line).second) {
            chosen.push_back(each);
        }
    }
    return chosen;
}

std::vector<Assignment> last_decrease(std::span<const Assignment> all) {
    return latest_lowering(all, {.variables = {"term", "commit_index"}});
}

std::vector<Assignment> last_cut(std::span<const Assignment> all) {
    return latest_lowering(all, {.variables = {"log"}});
}

std::vector<Assignment> unsaved_assignments(std::span<const Assignment> all, ConcernedState state) {
    std::erase_if(state.variables, [](std::string_view variable) {
        return variable != "term" && variable != "vote" && variable != "log";
    });
    // Appended entries contradict nothing until they are lost.
    if (std::ranges::count(state.variables, "log") > 0) {
        state.variables.emplace_back("log_end");
    }
    const auto first = std::ranges::find(all, false, &Assignment::saved);
    return latest_assignments({first, all.end()}, state, false);
}

std::string assignment_line(std::string_view node, const Assignment& assignment) {
    const auto& [variable, name, peer, old_value, new_value, at, saved, stack] = assignment;
    SQUALL_ASSERT(!stack.empty());
    const std::string subject = peer.empty() ? name : fmt::format("{} of {}", name, peer);
    const std::string action =
        new_value.empty() ? "assigned " + subject
        : old_value == new_value
            ? fmt::format("assigned {}, which stayed at {},", subject, new_value)
            : fmt::format("changed {} from {} to {}", subject, old_value, new_value);
    const std::vector<std::string> lines = stack_lines(stack, 1);
    const auto caller = std::ranges::find_if(stack | std::views::drop(1), is_tested_code);
    return fmt::format("{:.3f} s: {} {} at {}{}",
                       history::to_seconds(at),
                       node,
                       action,
                       lines.empty() ? "an unknown place" : lines.front(),
                       caller == stack.end() ? "" : "  (called from " + place_of(*caller) + ")");
}

}  // namespace squall::harness::triage
