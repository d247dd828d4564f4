#include "harness/verdict/report/worth.hpp"

#include <algorithm>
#include <optional>
#include <vector>

#include <fmt/format.h>

#include "nemesis/fault_class.hpp"

namespace squall::harness::report {
namespace {

struct Detection {
    std::vector<int> runs;  ///< Until each measured bug was detected; 0: it was missed.
    int budget = 0;         ///< The largest number of runs that the report quotes.
};

/// Nothing for a configuration that was not measured.
std::optional<Detection> detection_of(const Results& results) {
    const bool simulated = results.command == "sim";
    if (results.plan.swarm && results.plan.system == Plan().system && !results.plan_given) {
        return simulated ? std::optional(Detection{{SQUALL_RUNS_SIM_SWARM}, 50}) : std::nullopt;
    }
    if (results.arguments !=
        std::vector<std::string>{"--seed", std::to_string(results.plan.seed)}) {
        return std::nullopt;
    }
    return simulated ? Detection{{SQUALL_RUNS_SIM}, 50} : Detection{{SQUALL_RUNS_REAL}, 4};
}

}  // namespace

std::string worth_words(const Results& results) {
    if (results.verdict != RunVerdict::valid || results.command == "check") {
        return "";
    }
    const std::optional<Detection> detection = detection_of(results);
    if (!detection) {
        return "The detection rate of this configuration was not measured. See docs/results.md for "
               "the measured ones.";
    }
    const auto within = [&runs = detection->runs](int most) {
        return std::ranges::count_if(runs, [most](int one) { return one > 0 && one <= most; });
    };
    return fmt::format(
        "One run of this configuration detected {} of {} injected bugs; {} runs detected {}.",
        within(1),
        detection->runs.size(),
        detection->budget,
        within(detection->budget));
}

std::vector<std::string> classes_never_hit(const Results& results) {
    std::vector<std::string> never;
    for (const nemesis::FaultClass* each : nemesis::fault_classes()) {
        const auto found = results.faults.find(std::string(each->name()));
        const bool hit = found != results.faults.end() && found->second.injected > 0;
        if (!hit && !each->only_when_asked()) {
            never.emplace_back(each->name());
        }
    }
    return never;
}

}  // namespace squall::harness::report
