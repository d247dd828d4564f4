#include "harness/compare/work/options.hpp"

#include <algorithm>
#include <charconv>
#include <system_error>

#include <fmt/format.h>

#include "harness/experiment/budget.hpp"
#include "harness/experiment/called_as.hpp"
#include "harness/failure.hpp"
#include "harness/shell_word.hpp"
#include "history/text_input.hpp"

namespace squall::harness::compare::work {

void check_compare_options(const CompareOptions& options) {
    const bool revisions = !options.base.empty() || !options.patch.empty();
    const bool commands = !options.base_command.empty() || !options.patch_command.empty();
    if (revisions == commands) {
        throw UsageError(
            "name either two revisions, --base REV --patch REV|FILE, or two programs, "
            "--base-cmd CMD --patch-cmd CMD");
    }
    if (revisions && (options.base.empty() || options.patch.empty())) {
        throw UsageError(options.base.empty()
                             ? "--base: is missing; name the revision that the patch was made for"
                             : "--patch: is missing; name a revision or a file");
    }
    if (commands && (options.base_command.empty() || options.patch_command.empty())) {
        throw UsageError(options.base_command.empty() ? "--base-cmd: is missing"
                                                      : "--patch-cmd: is missing");
    }
    if (revisions && options.system != "raft-node") {
        throw UsageError(
            "--system: revisions always run raft-node; for other systems, name two programs with "
            "--base-cmd and --patch-cmd");
    }
    for (const auto& [flag, value] : options.plan.given) {
        if (!options.pair.empty() || (!options.plan_file.empty() && flag != "--network")) {
            throw UsageError(
                fmt::format("{}: --plan and --pair decide the whole plan; leave it out", flag));
        }
    }
    if (options.tier != "sim" && options.tier != "process" && options.tier != "both") {
        throw UsageError("--tier: is neither sim, process nor both");
    }
    if (commands && options.tier == "sim") {
        throw UsageError("two commands cannot be simulated: leave out --tier sim");
    }
    if (!options.pair.empty()) {
        if (!options.simulates() || !options.plan_file.empty()) {
            throw UsageError(
                "--pair: repeats a simulated pair; leave out --plan, --tier process and commands");
        }
        static_cast<void>(read_pair(options.pair));
    }
    if (!(options.alpha >= 1e-9 && options.alpha <= 0.5)) {
        throw UsageError(
            fmt::format("--alpha: {} is not in the range from 0.000000001 to 0.5", options.alpha));
    }
    if (options.jobs < 1 || options.jobs > 256) {
        throw UsageError(fmt::format("--jobs: {} is not in the range from 1 to 256", options.jobs));
    }
    static_cast<void>(experiment::read_budget("--budget", options.budget));
    static_cast<void>(experiment::read_budget("--shrink-budget", options.shrink_budget));
}

experiment::PlanOptions plan_options(const CompareOptions& options) {
    experiment::PlanOptions plan = options.plan;
    plan.system = options.system;
    plan.faults = options.faults.empty() ? plan.faults : options.faults;
    plan.tier = options.runs_processes() ? Tier::processes : Tier::simulation;
    if (options.system == "maelstrom") {
        const std::vector<std::string> words = split_command("--base-cmd", options.base_command);
        plan.program.program = words.front();
        plan.program.arguments = {words.begin() + 1, words.end()};
    }
    return plan;
}

PairName read_pair(const std::string& text) {
    const std::size_t colon = text.rfind(':');
    const std::string name = text.substr(0, colon);
    PairName pair{.mix = {}, .seed = 0};
    const std::optional<compare::Mix> mix = compare::find_mix(name);
    const char* const end = text.data() + text.size();
    const char* const digits = colon == std::string::npos ? end : text.data() + colon + 1;
    const auto [rest, error] = std::from_chars(digits, end, pair.seed);
    if (!mix || error != std::errc{} || rest != end) {
        throw UsageError(fmt::format(
            "--pair: \"{}\" is not MIX:SEED, as compare.md names a pair, such as elections:17",
            history::printable(text)));
    }
    pair.mix = *mix;
    return pair;
}

std::string compare_command_line(const CompareOptions& options, std::uint64_t seed) {
    const CompareOptions usual;
    std::string line = as_shell_word(experiment::called_as()) + " compare";
    const auto add = [&line](const char* flag, const std::string& value, const std::string& skip) {
        if (value != skip) {
            line += fmt::format(" {} {}", flag, as_shell_word(value));
        }
    };
    add("--base", options.base, "");
    add("--patch", options.patch, "");
    add("--base-cmd", options.base_command, "");
    add("--patch-cmd", options.patch_command, "");
    add("--system", options.system, usual.system);
    add("--budget", options.budget, usual.budget);
    add("--tier", options.tier, usual.tier);
    add("--faults", options.faults, usual.faults);
    line += options.plan.given_words();
    if (options.alpha != usual.alpha) {
        line += fmt::format(" --alpha {}", options.alpha);
    }
    line += fmt::format(" --seed {}", seed);
    add("--plan", options.plan_file, "");
    add("--pair", options.pair, "");
    return line;
}

std::vector<std::string> split_command(const std::string& flag, const std::string& text) {
    std::vector<std::string> words;
    std::string word;
    bool within = false;  // A word, maybe an empty one in quotes.
    char quote = 0;
    for (std::size_t i = 0; i < text.size(); ++i) {
        const char c = text[i];
        if (quote != 0) {
            if (c == quote) {
                quote = 0;
            } else {
                word += c;
            }
        } else if (c == '\'' || c == '"') {
            quote = c;
            within = true;
        } else if (c == '\\' && i + 1 < text.size()) {
            word += text[++i];
            within = true;
        } else if (c == ' ' || c == '\t' || c == '\n') {
            if (within) {
                words.push_back(std::exchange(word, {}));
            }
            within = false;
        } else {
            word += c;
            within = true;
        }
    }
    if (quote != 0) {
        throw UsageError(flag + ": a quote is not closed");
    }
    if (within) {
        words.push_back(word);
    }
    if (words.empty()) {
        throw UsageError(flag + ": names no program");
    }
    return words;
}

}  // namespace squall::harness::compare::work
