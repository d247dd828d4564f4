// The names that suites of tests may use.
#pragma once

#include <string>
#include <vector>

#include "harness/failure.hpp"
#include "harness/suite/cells.hpp"
#include "harness/suite/suite_file.hpp"

namespace squall::harness::suite {

inline Vocabulary::Faults faults_in_tests(const Plan& plan, Tier tier) {
    std::vector<std::string> faults;
    if (plan.nodes > 1) {
        faults.emplace_back("partition");
    }
    if (plan.system != "service") {
        faults.emplace_back("kill");
    }
    if (tier == Tier::simulation) {
        faults.emplace_back("disk");
    }
    return {.possible = faults, .usual = faults};
}

inline Vocabulary words() {
    return {.systems =
                {{.name = "raft-node",
                  .workloads = {"register", "append"},
                  .has_simulation = true,
                  .bugs = {"stale-read"}},
                 {.name = "maelstrom", .workloads = {"lin-kv"}, .needs_program = true, .bugs = {}},
                 {.name = "service",
                  .workloads = {"register", "queue"},
                  .needs_program = true,
                  .is_described = true,
                  .bugs = {}}},
            .fault_classes = {"disk", "kill", "partition"},
            .faults_of = faults_in_tests,
            .describe =
                [](const Program& program) {
                    return Plan{
                        .system = "maelstrom", .program = program.command, .workload = "lin-kv"};
                },
            .consistency_models =
                [](std::string_view workload) {
                    return workload == "register"
                               ? std::vector<std::string_view>{"linearizable", "causal"}
                               : std::vector<std::string_view>{};
                }};
}

/// The message of the UsageError; "" when there is none.
inline std::string refusal(const std::string& text) {
    try {
        static_cast<void>(expand(read_suite(text, "s.toml", words()), "s.toml", words()));
        return "";
    } catch (const UsageError& error) {
        return error.what();
    }
}

inline std::vector<std::string> names(const std::string& text) {
    std::vector<std::string> found;
    for (const Cell& cell : expand(read_suite(text, "s.toml", words()), "s.toml", words()).cells) {
        found.push_back(cell.name);
    }
    return found;
}

inline const std::string head = "[suite]\nname = \"night\"\nbudget = \"10m\"\n";

}  // namespace squall::harness::suite
