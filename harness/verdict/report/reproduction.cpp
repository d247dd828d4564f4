#include "harness/verdict/report/reproduction.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "harness/support/shell_word.hpp"
#include "harness/verdict/report/words.hpp"

namespace squall::harness::report {
namespace {

constexpr const char* exact = "every time, because the simulation is deterministic";

std::string shrunk_plan(const Results& results) {
    Results smaller = results;
    smaller.directory =
        results.directory.empty() ? "shrunk" : fmt::format("{}/shrunk", results.directory);
    smaller.plan_given = true;
    const Shrinkage measured = results.shrunk_to.value_or(Shrinkage{});
    smaller.reproduction =
        Reproduction{.check = "", .failed = measured.failed, .runs = measured.runs};
    return reproduce_command(smaller);
}

std::string rate_words(std::uint64_t failed, std::uint64_t runs, const char* otherwise) {
    if (runs == 0) {
        return otherwise;
    }
    const double share = 100 * static_cast<double>(failed) / static_cast<double>(runs);
    return failed == 0
               ? fmt::format("none of {} failed", counted(runs, "more run"))
               : fmt::format(
                     "{} of {} failed again ({:.0f} %)", failed, counted(runs, "run"), share);
}

std::string how_often_this_fails(const Results& results) {
    const auto& measured = results.reproduction;
    const bool never = measured && measured->runs > 0 && measured->failed == 0;
    if (results.command == "sim") {
        return never ? "it did not fail again, probably because the Raft or Squall was rebuilt"
                     : std::string(exact);
    }
    return measured
               ? rate_words(
                     measured->failed, measured->runs, "not measured, because it ran only once")
               : "not measured, because it ran only once";
}

/// The check that shrinking was about.
std::string shrunk_check(const Results& results) {
    if (results.reproduction) {
        return results.reproduction->check;
    }
    const auto failed =
        std::ranges::find(results.checks, checker::Verdict::invalid, &checker::Check::verdict);
    return failed == results.checks.end() ? "a check" : failed->name;
}

/// A plan names its program by path, and `compare` deletes the programs that it built.
std::string other_build_words(const Results& results) {
    const SystemFacts& facts = results.plan.facts();
    if (results.verdict != RunVerdict::invalid || facts.build_flag.empty()) {
        return "";
    }
    return fmt::format(
        " To replay the plan on another build, or after squall compare has deleted this one, add "
        "{} {}.",
        facts.build_flag,
        facts.build_placeholder);
}

}  // namespace

std::vector<WayAgain> ways_again(const Results& results) {
    if (results.command == "check") {
        return {{.what = "this history",
                 .command = reproduce_command(results),
                 .how_often = "every time",
                 .page = ""}};
    }
    std::vector<WayAgain> ways;
    if (results.shrunk_to) {
        ways.push_back(
            {.what = "shrunk run",
             .command = shrunk_plan(results),
             .how_often = results.command == "sim"
                              ? exact
                              : rate_words(results.shrunk_to->failed,
                                           results.shrunk_to->runs,
                                           "not measured, because shrinking ended early"),
             .page = "shrunk/report.html"});
    }
    const bool failed = results.verdict == RunVerdict::invalid;
    ways.push_back({.what = "this run",
                    .command = reproduce_command(results),
                    .how_often = failed ? how_often_this_fails(results)
                                 : results.command == "sim"
                                     ? "exactly the same history, byte for byte"
                                     : "the same plan, but real processes are not deterministic",
                    .page = ""});
    return ways;
}

std::string shrinkage_words(const Results& results) {
    const auto& shrinkage = results.shrunk_to ? results.shrunk_to : results.shrunk_from;
    if (!shrinkage) {
        return "";
    }
    const char* cut_short =
        shrinkage->complete ? "" : " The search ended early, so a smaller run may exist.";
    const RunSize& before = shrinkage->before;
    const RunSize& after = shrinkage->after;
    if (after.faults >= before.faults && after.nodes >= before.nodes &&
        after.operations >= before.operations) {
        return fmt::format("Shrinking repeated the failure of {}, but found no smaller run.{}",
                           shrunk_check(results),
                           cut_short);
    }
    return results.shrunk_to ? fmt::format(
                                   "Shrunk to {}; {} still fails. The original plan has {}. These "
                                   "sizes exclude the recovery.{}",
                                   to_text(shrinkage->after),
                                   shrunk_check(results),
                                   to_text(shrinkage->before),
                                   cut_short)
                             : fmt::format(
                                   "The plan of this run ({}) was shrunk from one with {}, and {} "
                                   "still fails. These sizes exclude the recovery.{}",
                                   to_text(shrinkage->after),
                                   to_text(shrinkage->before),
                                   shrunk_check(results),
                                   cut_short);
}

std::string shrink_command(const Results& results) {
    const bool wants = results.verdict == RunVerdict::invalid && results.command != "check" &&
                       !results.plan.operations && !results.shrunk_to && !results.shrunk_from &&
                       results.replay_script.empty();
    return wants ? fmt::format(
                       "{} shrink {}",
                       as_shell_word(results.squall),
                       results.directory.empty() ? "DIRECTORY" : as_shell_word(results.directory))
                 : "";
}

std::string next_command(const Results& results) {
    if (results.verdict != RunVerdict::invalid || results.directory.empty() ||
        !results.plan.own_replay().empty()) {
        return "";
    }
    const std::string shrink = shrink_command(results);
    return !shrink.empty() ? shrink
                           : fmt::format("{} report {} --bundle",
                                         as_shell_word(results.squall),
                                         as_shell_word(results.directory));
}

std::string reproduction_words(const Results& results) {
    if (results.command == "check") {
        return "";
    }
    if (results.command == "sim") {
        return "The simulation is deterministic: the same plan and build always give the same "
               "history, byte for byte." +
               other_build_words(results);
    }
    std::string words =
        "Real processes are not deterministic: the plan repeats the operations and faults, but not "
        "their interleaving. The faults that were injected, with their times, are in "
        "realised.json.";
    if (results.reproduction && results.reproduction->runs == 0 && results.shrunk_to) {
        words += fmt::format(" Measured: {} failed in {} of {} runs of the shrunk plan.",
                             results.reproduction->check,
                             results.shrunk_to->failed,
                             results.shrunk_to->runs);
    } else if (results.reproduction) {
        const Reproduction& measured = *results.reproduction;
        words += fmt::format(" Measured: {} failed in {} of {} runs of {}",
                             measured.check,
                             measured.failed,
                             measured.runs,
                             results.shrunk_from || measured.runs_before > 0 || results.plan.swarm
                                 ? "this plan"
                                 : "the operations and faults of this run at their recorded times");
        if (measured.runs_before > 0) {
            words += fmt::format(", and in {} of {} runs of the original plan",
                                 measured.failed_before,
                                 measured.runs_before);
        } else if (results.shrunk_to && results.shrunk_to->runs > 0) {
            words += fmt::format(", and in {} of {} runs of the shrunk plan",
                                 results.shrunk_to->failed,
                                 results.shrunk_to->runs);
        }
        words += ".";
    } else if (results.verdict == RunVerdict::invalid) {
        words +=
            " This plan ran only once, so nothing is known about how often it fails. Shrinking "
            "repeats "
            "the run and measures that.";
    }
    return words + other_build_words(results);
}

}  // namespace squall::harness::report
