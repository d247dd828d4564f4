#include "harness/verdict/report/words.hpp"

#include <algorithm>
#include <cmath>
#include <sstream>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "checker/catalogue.hpp"
#include "checker/coverage.hpp"
#include "harness/run/log_line.hpp"
#include "harness/run/root_cause.hpp"
#include "harness/run/rust_panic.hpp"
#include "harness/run/telling_line.hpp"
#include "harness/support/shell_word.hpp"
#include "harness/verdict/judge/ignored_checks.hpp"
#include "harness/verdict/judge/loss_words.hpp"
#include "harness/verdict/report/escape.hpp"
#include "history/assert.hpp"

namespace squall::harness::report {
namespace {

std::string with_spaces(std::string_view name) {
    std::string words(name);
    std::ranges::replace(words, '_', ' ');
    return words;
}

/// Exact while it is short, then as exact as anybody reads it.
std::string milliseconds_in_words(std::int64_t amount) {
    const double seconds = static_cast<double>(amount) / 1000;
    const double size = std::abs(seconds);
    return size < 10     ? fmt::format("{} ms", amount)
           : size < 120  ? fmt::format("{:.1f} s", seconds)
           : size < 7200 ? fmt::format("{:.1f} min", seconds / 60)
                         : fmt::format("{:.1f} h", seconds / 3600);
}

}  // namespace

std::string tested_words(const Tested& tested) {
    std::string words =
        fmt::format("{} ({})", shortened(tested.name, 100), shortened(tested.version, 200));
    if (!tested.library.empty()) {
        words = shortened(tested.library, 200) + " in " + words;
    }
    return tested.previous.empty() ? words
                                   : words + ", upgraded from " + shortened(tested.previous, 200);
}

std::string settings_words(const Results& results) {
    return results.tested ? fmt::format("{}", fmt::join(results.tested->settings, ", ")) : "";
}

const checker::Check* headline_check(const Results& results) {
    const auto found = std::ranges::find_if(results.checks, [&](const checker::Check& check) {
        return results.cause && check.name == results.cause->check &&
               check.verdict == checker::Verdict::invalid;
    });
    return found == results.checks.end() ? nullptr : &*found;
}

std::string upper(std::string text) {
    for (char& c : text) {
        c = (c >= 'a' && c <= 'z') ? static_cast<char>(c - 'a' + 'A') : c;
    }
    return text;
}

namespace {

/// What the node said that ended by itself, where that is why the run is bad: it names the line.
std::string last_words(const Results& results) {
    for (const checker::Check& check : results.checks) {
        if (check.name != "no-crash" || check.verdict != checker::Verdict::invalid ||
            results.reasons.front() != check.name + ": " + check.reason) {
            continue;
        }
        const std::string_view line = why_ended(check);
        if (line.empty()) {
            return "";
        }
        const std::string& log = check.details.at(1);
        const bool mere_last_line = !tells_why(line) && traced_cause(log).empty();
        const std::string cause = rust_panic_in(log) || mere_last_line ? root_cause(log) : "";
        return ": " + shortened(cause.empty() ? message_of(line) : cause, 200);
    }
    return "";
}

}  // namespace

std::string interruption_words(const Results& results) {
    if (!results.interrupted_after) {
        return "";
    }
    const double after = history::to_seconds(*results.interrupted_after);
    return fmt::format("{} after {:.{}f} of {:g} s",
                       results.ended_at_violation ? "ended by a violation" : "interrupted",
                       after,
                       after < 1 ? 1 : 0,
                       history::to_seconds(results.plan.time_limit));
}

std::string without_commands(const std::string& reason) {
    std::istringstream in(reason);
    std::string text;
    for (std::string line; std::getline(in, line);) {
        if (!line.starts_with("  command: ") && !line.empty()) {
            text += (text.empty() ? "" : "\n    ") + shortened(line, 200);
        }
    }
    return text;
}

std::string verdict_sentence(const Results& results) {
    const std::string verdict = upper(to_string(results.verdict));
    const std::string ignored =
        ignored_words(results.plan.ignored_checks, ignored_violations(results.checks));
    const std::string limits =
        (results.interrupted_after ? fmt::format(" ({})", interruption_words(results)) : "") +
        ignored + results.plan.declared_limits.words();
    if (!results.reasons.empty()) {
        std::string sentence = verdict + ": " + results.reasons.front() + last_words(results);
        return sentence.insert(std::min(sentence.find('\n'), sentence.size()), limits);
    }
    std::size_t injected = 0;
    for (const auto& [name, summary] : results.faults) {
        injected += summary.injected;
    }
    return fmt::format("{}: {} succeeded through {} and every {}check holds{}",
                       verdict,
                       counted(results.operations.ok + results.final_reads.ok, "operation"),
                       counted(injected, "fault"),
                       ignored.empty() ? "" : "other ",
                       limits);
}

std::string verdict_meaning(RunVerdict verdict) {
    switch (verdict) {
        case RunVerdict::unknown:
            return "No violation was found, but this run has too little evidence to count as a "
                   "pass.";
        case RunVerdict::void_run:
            return "The harness failed, so this run says nothing about the system under test.";
        case RunVerdict::valid:
        case RunVerdict::invalid:
            break;
    }
    return "";
}

std::string headline(const Results& results) {
    if (results.cause) {
        return results.cause->sentence;
    }
    const std::string sentence = verdict_sentence(results);
    return sentence.substr(0, sentence.find('\n'));
}

std::string after_headline(const Results& results) {
    if (results.cause) {
        return "";
    }
    const std::string sentence = verdict_sentence(results);
    const std::size_t end = sentence.find('\n');
    return end == std::string::npos ? "" : sentence.substr(end + 1);
}

std::vector<std::string> repeat_arguments(std::uint64_t failed, std::uint64_t runs) {
    // Laplace's rule of succession allows for the uncertainty of a rate from few runs.
    constexpr double miss_max = 0.005;
    constexpr std::uint64_t repeats_max = 400;
    // A plan with fewer runs was chosen for its failures, so the missing runs count as passes.
    constexpr std::uint64_t sample_min = 10;
    runs = runs == 0 ? 0 : std::max(runs, sample_min);
    const std::uint64_t passed = runs - std::min(runs, failed);
    constexpr std::uint64_t step = 20;  // Rounding up leaves a margin for a different load.
    std::uint64_t repeats = 0;
    for (double miss = 1; repeats < repeats_max && (miss > miss_max || repeats % step != 0);
         ++repeats) {
        miss *= static_cast<double>(passed + repeats + 1) / static_cast<double>(runs + repeats + 2);
    }
    return {"--repeat", std::to_string(repeats), "--until-failure"};
}

std::vector<std::string> replay_flags(const Results& results) {
    if (results.command != "run" || results.verdict != RunVerdict::invalid ||
        (!results.plan_given && !results.reproduction)) {
        return {};
    }
    const Reproduction measured = results.reproduction.value_or(Reproduction{});
    return repeat_arguments(measured.failed, measured.runs);
}

std::string reproduce_command(const Results& results) {
    const Plan& plan = results.plan;
    if (!results.replay_script.empty()) {
        return results.replay_script;
    }
    if (!plan.own_replay().empty()) {
        return plan.own_replay();
    }
    if (results.command == "check") {
        return as_shell_word(results.squall) + " check" + as_shell_words(results.arguments);
    }
    const std::string kept = results.directory.empty() ? "" : results.directory + "/";
    std::vector<std::string> words = replay_flags(results);
    if (!words.empty() || results.arguments.empty() || results.plan_given) {
        words.insert(words.begin(), {"--plan", kept + "plan.json"});
    } else {
        words = results.arguments;
    }
    if (!results.node_binary.empty()) {
        words.insert(std::ranges::find(words, "--"), {"--node-binary", results.node_binary});
    }
    return fmt::format(
        "{} {}{}", as_shell_word(results.squall), results.command, as_shell_words(words));
}

const char* verdict_word(const checker::Check& check) {
    if (check.ignored) {
        return "ignored";
    }
    return check.idle ? "not checked" : checker::to_string(check.verdict);
}

std::string title_of(const checker::Check& check) {
    if (!check.rule.empty() && check.rule != check.name) {
        return fmt::format("{}: {}", check.name, check.rule);
    }
    return check.anomaly ? fmt::format("{}: {}", check.name, in_words(*check.anomaly)) : check.name;
}

std::string_view meaning_of(const checker::Check& check) {
    const checker::CheckEntry* entry = checker::find_check(check.name);
    return entry == nullptr ? std::string_view() : entry->meaning;
}

bool is_finding(const checker::Check& check, RunVerdict run) {
    return check.verdict == checker::Verdict::invalid ||
           (check.verdict == checker::Verdict::unknown && run == RunVerdict::unknown);
}

std::vector<const checker::Check*> findings(const Results& results) {
    std::vector<const checker::Check*> found;
    for (const checker::Check& check : results.checks) {
        if (is_finding(check, results.verdict)) {
            found.push_back(&check);
        }
    }
    std::ranges::stable_sort(found, {}, [](const checker::Check* check) {
        return checker::distance_from_cause(check->name);
    });
    return found;
}

std::string undecided_words(const Results& results) {
    std::vector<std::string> names;
    for (const checker::Check& check : results.checks) {
        if (check.verdict == checker::Verdict::unknown && check.detector != "coverage") {
            names.push_back(fmt::format("{} ({})", check.name, shortened(check.reason, 160)));
        }
    }
    return names.empty() || results.verdict != RunVerdict::invalid
               ? ""
               : fmt::format("This run did not decide these checks: {}.", fmt::join(names, ", "));
}

std::string violation_words(const std::string& check) {
    const bool several = check.ends_with('s') && !check.ends_with("ss");
    return check + (several ? " are violated" : " is violated");
}

std::vector<std::string> clue_lines(const Results& results) {
    constexpr std::size_t lines_max = 30;
    constexpr std::size_t line_bytes_max = 400;
    std::vector<std::string> lines;
    for (const Clue& clue : results.clues) {
        for (const std::string& line : clue.lines) {
            const bool first = &line == clue.lines.data();
            const std::string time =
                first && clue.at ? fmt::format("{:.3f} s: ", history::to_seconds(*clue.at)) : "";
            lines.push_back(shortened(
                fmt::format("{:<10}  {}{}", first ? clue.label : "", time, line), line_bytes_max));
        }
    }
    lines.resize(std::min(lines.size(), lines_max));
    return lines;
}

std::span<const std::string> further_details(const checker::Check& check) {
    const std::span<const std::string> all = check.details;
    return !all.empty() && all.front() == check.reason ? all.subspan(1) : all;
}

std::vector<std::string> evidence_lines(const checker::Check& check,
                                        std::size_t most,
                                        const char* rest) {
    SQUALL_ASSERT(most > 0);
    std::vector<std::string> lines;
    std::size_t first_log_end = 0;
    for (std::size_t index = 0; const std::string& detail : further_details(check)) {
        std::istringstream text(detail);
        for (std::string line; std::getline(text, line);) {
            lines.push_back(std::move(line));
        }
        first_log_end = index++ == 1 ? lines.size() : first_log_end;
    }
    const std::size_t count = lines.size();
    // A crash has the exit and then the log of each node, whose last lines matter most.
    if (check.name == "no-crash" && first_log_end > most) {
        const auto skipped = static_cast<std::ptrdiff_t>(first_log_end - most);
        lines.erase(lines.begin() + 1, lines.begin() + 1 + skipped);
    }
    if (count > most) {
        lines.resize(most);
        lines.push_back(fmt::format("... {} in {}", counted(count - most, "more line"), rest));
    }
    return lines;
}

std::string effect_words(const std::string& name, std::int64_t amount) {
    constexpr std::string_view largest = "_ms_max";
    constexpr std::string_view time = "_ms";
    const std::string_view what = name;
    if (what.ends_with(largest)) {
        return fmt::format("{} {} at most",
                           with_spaces(what.substr(0, what.size() - largest.size())),
                           milliseconds_in_words(amount));
    }
    if (what.ends_with(time)) {
        return fmt::format("{} {}",
                           with_spaces(what.substr(0, what.size() - time.size())),
                           milliseconds_in_words(amount));
    }
    return fmt::format("{} {}", with_spaces(what), amount);
}

std::vector<std::string> effects_in_words(const std::map<std::string, std::int64_t>& effect) {
    std::vector<std::string> words;
    for (const auto& [name, amount] : effect) {
        if (name != checker::while_serving && amount != 0) {
            words.push_back(effect_words(name, amount));
        }
    }
    return words;
}

std::vector<std::string> measured_in_words(const history::FaultRow& fault, const NodeNames& names) {
    std::vector<std::string> words = effects_in_words(fault.effect);
    for (const history::FileLoss& loss : fault.lost) {
        words.push_back(loss_words(loss, names));
    }
    return words;
}

std::string fault_line(const FaultSummary& summary) {
    std::string line = fmt::format("{} injected", summary.injected);
    if (summary.skipped > 0) {
        line += fmt::format(", {} skipped", summary.skipped);
    }
    const char* separator = "; ";
    for (const std::string& words : effects_in_words(summary.effect)) {
        line += separator + words;
        separator = ", ";
    }
    return line;
}

std::string counts_line(const OperationCounts& counts) {
    std::string line;
    for (const auto& [count, outcome] : {std::pair{counts.ok, "ok"},
                                         std::pair{counts.fail, "fail"},
                                         std::pair{counts.info, "info"}}) {
        line += count == 0 ? "" : fmt::format("{}{} {}", line.empty() ? "" : ", ", count, outcome);
    }
    return line.empty() ? "none" : line;
}

}  // namespace squall::harness::report
