#include "harness/cli/campaign_flags.hpp"

#include <CLI/CLI.hpp>

#include "harness/cli/typed_values.hpp"
#include "harness/jobs/campaign/work/keep_going.hpp"
#include "harness/jobs/experiment/budget.hpp"
#include "harness/support/failure.hpp"

namespace squall::harness::cli {

void add_campaign_flags(CLI::App& command, campaign::CampaignOptions& options, Tier tier) {
    const bool real = tier == Tier::processes;
    const auto option = [&](const char* name, auto& value, const char* help) {
        return command.add_option(name, value, help);
    };
    const auto flag = [&](const char* name, bool& value, const char* help) {
        return command.add_flag(name, value, help);
    };
    const auto duration = [&](const char* name, const char* help) {
        return command.add_option(name)->description(help)->type_name("TEXT");
    };
    option(real ? "--seeds,--test-count" : "--seeds",
           options.runs,
           "Number of runs, with seeds counting up from --seed; the first failure ends them")
        ->capture_default_str()
        ->excludes("--plan");
    duration("--for",
             "Run for this time, such as 90s or 5m, or until --seeds or --repeat are done; "
             "the last runs get 12 s more, and shrinking has its own budget");
    duration("--budget", "The same as --for")->excludes("--for");
    flag("--search",
         options.search,
         real ? "Run many short plans in parallel until one fails, and shrink it; default: --for 3m"
              : "As --swarm, but guided: mostly short plans, and branches from rare states; "
                "default: --for 1m");
    flag("--shrink", options.shrink, "Shrink a failing run; the default for sim and --search");
    command.add_flag("--no-shrink")
        ->description("Do not shrink a failing run")
        ->excludes("--shrink");
    duration("--shrink-budget",
             real ? "Time for shrinking; default: 5m, or about 1m with --search"
                  : "Time for shrinking; default: 30s");
    option("--repeat", options.repeat, "Run the --plan this many times, and count its failures")
        ->check(CLI::Range(1, 1'000'000))
        ->needs("--plan")
        ->excludes("--shrink", "--shrink-budget", "--search");
    flag("--until-failure", options.until_failure, "Run the repeats in parallel until one fails")
        ->needs("--repeat");
    flag("--keep-going",
         options.keep_going,
         "Continue after failures, and store one run of each group")
        ->excludes("--plan");
    option("--quarantine",
           options.quarantine,
           "Known failures, which do not count; implies --keep-going")
        ->excludes("--plan");
    option("--sweep-summary",
           options.summary,
           "Write a summary of all runs to this file (docs/reference/suites.md)");
}

void settle_campaign_flags(const CLI::App& command, campaign::CampaignOptions& options, Tier tier) {
    const bool real = tier == Tier::processes;
    const auto duration = [&](const char* flag, std::optional<Duration> otherwise) {
        const auto text = command[flag]->as<std::string>();
        return text.empty() ? otherwise : experiment::read_budget(flag, text);
    };
    require_range("--seeds", options.runs, 1, campaign::unlimited_runs);
    options.time = duration("--for", duration("--budget", std::nullopt));
    if (options.repeat > 0) {
        options.runs = options.repeat;
    } else if (command.count("--plan") > 0) {
        if (options.time || !options.summary.empty()) {
            throw UsageError("with --plan, --for, --budget and --sweep-summary require --repeat");
        }
    } else if (command.count("--seeds") == 0 && (options.time || options.search)) {
        options.runs = campaign::unlimited_runs;
        options.time = options.time.value_or(std::chrono::minutes(real ? 3 : 1));
    }
    options.shrink |=
        (!real || options.search) && options.repeat == 0 && !command["--no-shrink"]->as<bool>();
    options.shrink_budget = duration("--shrink-budget", options.shrink_budget);
    if (real && options.shrink_budget && !options.shrink && !options.search) {
        throw UsageError("--shrink-budget requires --shrink or --search");
    }
    options.keep_going |= !options.quarantine.empty();
    static_cast<void>(campaign::read_entries(options.quarantine));
}

}  // namespace squall::harness::cli
