#include "harness/report/words.hpp"

#include <algorithm>
#include <cmath>
#include <sstream>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "checker/catalogue.hpp"
#include "checker/coverage.hpp"
#include "harness/judge/loss_words.hpp"
#include "harness/report/escape.hpp"
#include "harness/run/telling_line.hpp"
#include "harness/shell_word.hpp"
#include "nemesis/fault_class.hpp"

namespace squall::harness::report {
namespace {

std::string upper(std::string text) {
    for (char& c : text) {
        c = (c >= 'a' && c <= 'z') ? static_cast<char>(c - 'a' + 'A') : c;
    }
    return text;
}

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

/// What belongs to a program of the user's own; its arguments come last.
std::string program_flags(const Plan& plan) {
    if (plan.program.empty()) {
        return {};
    }
    std::string flags = fmt::format(" --bin {}", as_shell_word(plan.program.front()));
    if (plan.latency > Duration::zero()) {
        flags += fmt::format(" --latency {}", 1000 * history::to_seconds(plan.latency));
    }
    flags += fmt::format(" --election-timeout {}", history::to_seconds(plan.timing.election_max));
    Plan usual;
    usual.latency = plan.latency;
    set_patience(usual);
    if (plan.operation_timeout != usual.operation_timeout) {
        flags +=
            fmt::format(" --operation-timeout {}", history::to_seconds(plan.operation_timeout));
    }
    if (plan.start_bound != usual.start_bound) {
        flags += fmt::format(" --init-timeout {}", history::to_seconds(plan.start_bound));
    }
    if (plan.availability > 0) {
        flags += fmt::format(" --availability {}", plan.availability);
    }
    if (!plan.leader_pattern.empty()) {
        flags += fmt::format(" --leader-pattern {}", as_shell_word(plan.leader_pattern));
    }
    if (!plan.version_command.empty()) {
        flags += fmt::format(" --version-command {}", as_shell_word(plan.version_command));
    }
    for (std::size_t i = 1; i < plan.program.size(); ++i) {
        flags += (i == 1 ? " -- " : " ") + as_shell_word(plan.program[i]);
    }
    return flags;
}

}  // namespace

std::string tested_words(const Tested& tested) {
    return fmt::format("{} ({})", shortened(tested.name, 100), shortened(tested.version, 200));
}

std::string counted(std::uint64_t count, const char* what) {
    return fmt::format("{} {}{}", count, what, count == 1 ? "" : "s");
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
        return line.empty() ? "" : fmt::format(": {}", shortened(line, 200));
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
    const std::string interrupted =
        results.interrupted_after ? fmt::format(" ({})", interruption_words(results)) : "";
    if (!results.reasons.empty()) {
        std::string sentence = verdict + ": " + results.reasons.front() + last_words(results);
        return sentence.insert(std::min(sentence.find('\n'), sentence.size()), interrupted);
    }
    std::size_t injected = 0;
    for (const auto& [name, summary] : results.faults) {
        injected += summary.injected;
    }
    return fmt::format("{}: {} succeeded through {} and every check holds{}",
                       verdict,
                       counted(results.operations.ok + results.final_reads.ok, "operation"),
                       counted(injected, "fault"),
                       interrupted);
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

namespace {

/// Whether these are the default classes. On real processes, those include `power`.
bool are_all_faults(const std::vector<std::string>& chosen, const std::string& command) {
    const auto classes = nemesis::fault_classes();
    return std::ranges::all_of(classes, [&](const auto* each) {
        const bool meant =
            !each->only_when_asked() || (command != "sim" && each->name() == "power");
        return meant == (std::ranges::count(chosen, each->name()) > 0);
    });
}

/// As the class `packet` did to programs of one's own once.
bool packets_are_copied(const Plan& plan) {
    return std::ranges::any_of(plan.faults, [](const nemesis::PlannedFault& fault) {
        return fault.name == "packet" && (fault.shape == "duplicate" || fault.shape == "flaky");
    });
}

/// Whether a run heals only a quorum when its flags say nothing of that.
bool heals_quorum_by_itself(const Results& results) {
    return results.command == "sim" && !results.plan.fault_classes.empty() &&
           draw_heal_quorum_only(results.plan.seed);
}

}  // namespace

std::string reproduce_command(const Results& results) {
    const Plan& plan = results.plan;
    if (plan.system == state_machine_system && !plan.program.empty()) {
        return plan.program.front();
    }
    if (results.command == "check") {
        return fmt::format("{} check --model {} {}",
                           as_shell_word(results.squall),
                           plan.workload,
                           as_shell_word(plan.program.front()));
    }
    // There are no flags for limits and timings, nor for what earlier versions drew; and the file
    // that described a service may have changed.
    const bool configured =
        !plan.swarm && (plan.limits || (plan.program.empty() && plan.timing != NodeTiming()) ||
                        plan.keep_level_1 || plan.repeated_values != draw_repeated_values(plan) ||
                        (!plan.program.empty() && packets_are_copied(plan)));
    if (plan.operations || results.plan_given || configured || !plan.service.empty() ||
        !plan.upgrade_from.empty() || plan.hosted()) {
        const std::string kept = results.directory.empty() ? "" : results.directory + "/";
        return fmt::format("{} {} --plan {}",
                           as_shell_word(results.squall),
                           results.command,
                           as_shell_word(kept + "plan.json"));
    }
    if (plan.swarm) {
        return fmt::format("{} {} --swarm --seed {}{}",
                           as_shell_word(results.squall),
                           results.command,
                           plan.seed,
                           plan.bug.empty() ? "" : " --bug " + plan.bug);
    }
    const Plan defaults;
    std::string command =
        fmt::format("{} {} --seed {}", as_shell_word(results.squall), results.command, plan.seed);
    const auto flag = [&](const char* name, const auto& value, bool differs) {
        if (differs) {
            command += fmt::format(" {} {}", name, value);
        }
    };
    flag("--system", plan.system, plan.system != defaults.system);
    flag("--workload", plan.workload, plan.workload != defaults.workload);
    flag("--consistency-model", plan.consistency_model, !plan.consistency_model.empty());
    flag(plan.nodes_from_zero ? "--node-count" : "--nodes",
         plan.nodes,
         plan.nodes_from_zero || plan.nodes != defaults.nodes);
    flag("--concurrency", plan.concurrency, plan.concurrency != defaults.concurrency);
    flag("--rate", plan.rate, plan.rate != defaults.rate);
    flag("--keys", plan.keys, plan.keys != defaults.keys);
    flag("--time-limit",
         history::to_seconds(plan.time_limit),
         plan.time_limit != usual_time_limit(plan));
    flag("--min-ok", plan.min_ok, plan.min_ok > 0);
    flag("--write-once-rate",
         plan.write_once_rate,
         plan.audit &&
             (results.command == "sim" || plan.write_once_rate != usual_write_once_rate(plan)));
    flag("--interval",
         history::to_seconds(plan.fault_interval),
         plan.fault_interval != defaults.fault_interval);
    flag("--snapshot-interval",
         plan.snapshot_interval,
         plan.snapshot_interval != defaults.snapshot_interval);
    flag(
        "--faults",
        plan.fault_classes.empty() ? "none" : fmt::format("{}", fmt::join(plan.fault_classes, ",")),
        !are_all_faults(plan.fault_classes, results.command));
    flag("--heal",
         plan.heal_quorum_only ? "quorum" : "all",
         plan.heal_quorum_only != heals_quorum_by_itself(results));
    flag("--bug", plan.bug, !plan.bug.empty());
    command += plan.strict_names ? " --strict-names" : "";
    return command + program_flags(plan);
}

const char* verdict_word(const checker::Check& check) {
    return check.idle ? "not checked" : checker::to_string(check.verdict);
}

std::string title_of(const checker::Check& check) {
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

std::span<const std::string> further_details(const checker::Check& check) {
    const std::span<const std::string> all = check.details;
    return !all.empty() && all.front() == check.reason ? all.subspan(1) : all;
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
        const bool placeholder =
            name == "members_changed" && amount == 0 && effect.contains("leaders_changed");
        if (name != checker::while_serving && !placeholder) {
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
    return fmt::format("{} ok, {} fail, {} info", counts.ok, counts.fail, counts.info);
}

}  // namespace squall::harness::report
