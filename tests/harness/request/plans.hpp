// The plans that a command line gives, on a machine that has every ability.
#pragma once

#include <algorithm>
#include <string>
#include <vector>

#include <CLI/CLI.hpp>

#include "harness/cli/compare_flags.hpp"
#include "harness/cli/plan_flags.hpp"
#include "harness/jobs/experiment/this_machine.hpp"
#include "harness/jobs/request/planner.hpp"
#include "harness/jobs/suite/work/input.hpp"
#include "harness/support/shell_word.hpp"

namespace squall::harness::request {

struct Plans {
    Plans() {
        machine.obstacle_to_namespaces = machine.obstacle_to_fuse =
            machine.obstacle_to_mounts = [] { return std::string(); };
        machine.obstacle_to_clocks = [](const std::string&) { return std::string(); };
        machine.warn = [this](const std::string& text) { warnings += text + "\n"; };
    }

    /// Returns the JSON of the plans. In both, DIR stands for this directory. `suite` takes no
    /// file.
    std::string of(const std::string& line) {
        std::vector<std::string> words = split_command("", line);
        for (std::string& word : words) {
            word = word.starts_with("DIR/") ? folder + word.substr(3) : word;
        }
        std::ranges::reverse(words);
        const std::string command = words.back();
        words.pop_back();
        warnings.clear();
        std::string json = command == "suite"     ? of_suite(words)
                           : command == "compare" ? of_compare(words)
                                                  : of_run(command, words);
        for (std::size_t at = 0; (at = json.find(folder, at)) != std::string::npos;) {
            json.replace(at, folder.size(), "DIR");
        }
        return json;
    }

    std::string of_run(const std::string& command, std::vector<std::string>& words) {
        CLI::App app;
        Request asked;
        if (command == "sim") {
            asked.tier = Tier::simulation;
            asked.add("rate", "150", Rank::preset).add("heal", "drawn", Rank::preset);
        }
        cli::add_plan_flags(app, asked, cli::Flags::run);
        app.parse(words);
        const Planner planner(asked, machine);
        const std::uint64_t seed = asked.has("seed") ? experiment::fresh_seed(asked) : 1;
        const std::vector<std::string> arguments = planner.arguments(seed);
        printed = command + as_shell_words(arguments.empty() ? command_line(asked) : arguments);
        return to_json(planner.plan(seed));
    }

    std::string of_compare(std::vector<std::string>& words) {
        CLI::App app;
        compare::work::CompareOptions asked;
        cli::add_compare_options(app, asked);
        app.parse(words);
        asked = with_system(asked);
        printed = compare_command_line(asked, asked.seed.value_or(1));
        printed.erase(0, printed.find(" compare ") + 1);
        return to_json(Planner(plan_options(asked), machine).plan(asked.seed.value_or(1)));
    }

    std::string of_suite(std::vector<std::string>& words) {
        CLI::App app;
        Request flags;
        cli::add_plan_flags(app, flags, cli::Flags::suite);
        app.parse(words);
        printed = "suite" + as_shell_words(command_line(flags));
        const suite::Context context{
            machine, flags, folder, suite::work::suite_context(folder + "/s.toml").find_program};
        std::string json;
        for (const suite::Cell& cell :
             expand(read_suite(suite_text, "s.toml", context), "s.toml", context).cells) {
            json += cell.name + " " + cell.request.text("heal") + " " + to_json(cell.like);
        }
        return json;
    }

    std::string folder = REQUEST_FIXTURES;
    systems::Machine machine = experiment::this_machine();
    std::string suite_text = suite::work::read_suite_text(folder + "/suite.toml");
    std::string warnings;  ///< Of the last line.
    std::string printed;   ///< The command that Squall prints for the last line.
};

}  // namespace squall::harness::request
