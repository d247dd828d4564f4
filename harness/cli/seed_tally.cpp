#include "harness/cli/seed_tally.hpp"

#include <fmt/format.h>

#include "harness/verdict/judge/ignored_checks.hpp"

namespace squall::harness::cli {

SeedTally::Next SeedTally::count(const Results& results, int code, bool stopped) {
    elapsed += results.elapsed;
    const bool valid = code == harness::exit_code(RunVerdict::valid);
    if (!valid && stopped && results.verdict != RunVerdict::invalid) {
        ++interrupted;
        total.ok_operations += results.operations.ok;
    } else if (valid || code == harness::exit_code(RunVerdict::unknown)) {
        plan = results.plan;
        total.add(results);
    } else {
        return Next::end;
    }
    return Next::go_on;
}

std::string SeedTally::summary() const {
    std::string text = fmt::format("{}: {} seeds from {}, {:.0f} s, {} ok operations; {} unknown",
                                   exit_code() == 0 ? "VALID" : "UNKNOWN",
                                   total.runs,
                                   first,
                                   history::to_seconds(elapsed),
                                   total.ok_operations,
                                   total.unknown);
    if (begun < wanted || interrupted > 0) {
        text += fmt::format(" (interrupted in run {} of {})", begun, wanted);
    }
    return text + ignored_words(plan.ignored_checks, total.ignored_violations) +
           total.explanation(plan);
}

int SeedTally::exit_code() const {
    const bool valid = total.runs > 0 && total.gap(plan).empty();
    return harness::exit_code(valid ? RunVerdict::valid : RunVerdict::unknown);
}

}  // namespace squall::harness::cli
