#include "harness/jobs/campaign/group_outputs.hpp"

#include <algorithm>

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <nlohmann/json.hpp>

#include "harness/verdict/report/junit_suite.hpp"
#include "harness/verdict/report/words.hpp"
#include "history/visible_text.hpp"

namespace squall::harness::campaign {
namespace {

std::vector<std::string> group_details(const FailureGroups& groups, const FailureGroup& group) {
    std::vector<std::string> lines;
    const auto add = [&lines](const char* label, const std::string& text) {
        const std::string line = history::visible_line(text);
        if (!line.empty()) {
            lines.push_back(fmt::format("{:<12}{}", label, line));
        }
    };
    std::vector<std::string> settings;
    for (const auto& [name, values] : groups.needed_settings(group)) {
        settings.push_back(fmt::format("{}={}", name, fmt::join(values, "|")));
    }
    const FailureGroup::Example& example = group.example;
    if (group.known.empty() && !group.quarantined()) {
        constexpr std::size_t clues_max = 11;
        add("headline", example.headline);
        // The clues refer to the terms and indices of the finding.
        add("finding", example.clues.empty() ? "" : history::visible_line(example.reason));
        for (const std::string& line :
             std::span(example.clues).first(std::min(example.clues.size(), clues_max))) {
            lines.push_back(history::visible_line(line));
        }
    }
    add("known", group.known);
    add("quarantined", group.quarantined() ? group.excuse : "");
    add("warning", example.repeats ? "" : "the run did not repeat; its report says why");
    const std::string faults =
        group.faults.empty() ? "none" : fmt::format("{}", fmt::join(group.faults, ", "));
    add("faults", faults + (example.shrunk ? "" : " (common to all runs; not shrunk)"));
    add("settings", fmt::format("{}", fmt::join(settings, " ")));
    add("also fails", fmt::format("{}", fmt::join(group.also, ", ")));
    add("report", example.directory.empty() ? "" : example.directory + "/report.html");
    add("replay", example.replay);
    return lines;
}

}  // namespace

std::string shown_name(const FailureGroup& group) {
    // Equal index and term are all that was observed. Quarantine files keep the released name.
    return group.name == "applied-hash: the same entries made another state" ? "applied-hash"
                                                                             : group.name;
}

std::string groups_table(const FailureGroups& groups) {
    if (groups.all().empty()) {
        return "";
    }
    const bool known = std::ranges::count(groups.all(), "", &FailureGroup::known) == 0;
    std::string text = fmt::format("\n{} of {} failed, in {}{}:\n\ngroup   runs  symptom\n",
                                   groups.failed_runs(),
                                   report::counted(groups.runs(), "run"),
                                   report::counted(groups.all().size(), "group"),
                                   !groups.failed() ? ", all quarantined"
                                   : known          ? ", all known"
                                                    : "");
    for (const FailureGroup& group : groups.all()) {
        text += fmt::format("{:>5} {:>6}  {}\n", group.number, group.failures, shown_name(group));
        for (const std::string& line : group_details(groups, group)) {
            text += fmt::format("{:16}{}\n", "", line);
        }
    }
    return text;
}

std::string groups_json(const FailureGroups& groups,
                        RunVerdict verdict,
                        const std::string& library) {
    using nlohmann::ordered_json;
    ordered_json rows = ordered_json::array();
    for (const FailureGroup& group : groups.all()) {
        ordered_json settings = ordered_json::object();
        for (const auto& [name, values] : groups.needed_settings(group)) {
            for (const std::string& value : values) {
                settings[name].push_back(ordered_json::parse(value));
            }
        }
        rows.push_back({{"signature", group.name},
                        {"check", group.example.symptom.evidence.property},
                        {"reason", group.example.reason},
                        {"failures", group.failures},
                        {"first_run", group.first_run},
                        {"quarantine", group.quarantined() ? group.excuse : ""},
                        {"known", group.known},
                        {"faults", group.faults},
                        {"settings", settings},
                        {"also", group.also},
                        {"shrunk", group.example.shrunk},
                        {"directory", group.example.directory},
                        {"replay", group.example.replay}});
    }
    const ordered_json whole{{"squall_groups", 1},
                             {"verdict", to_string(verdict)},
                             {"library", library},
                             {"runs", groups.runs()},
                             {"failed", groups.failed_runs()},
                             {"groups", rows}};
    return whole.dump(2, ' ', false, ordered_json::error_handler_t::replace) + "\n";
}

std::string groups_junit(const FailureGroups& groups,
                         RunVerdict verdict,
                         const std::string& library) {
    using Result = report::JunitCase::Result;
    report::JunitSuite suite{.name = "squall.search"};
    if (!library.empty()) {
        suite.properties.emplace_back("library", library);
    }
    for (const FailureGroup& group : groups.all()) {
        suite.cases.push_back({.classname = suite.name,
                               .name = group.name,
                               .result = group.quarantined() ? Result::skipped : Result::failure,
                               .type = "invalid",
                               .message = group.quarantined() ? group.excuse : group.example.reason,
                               .details = group_details(groups, group)});
    }
    if (!groups.failed()) {
        suite.cases.push_back(
            {.classname = suite.name,
             .name = "search",
             .result = verdict == RunVerdict::valid ? Result::passed : Result::error,
             .type = to_string(verdict)});
    }
    return report::to_xml(suite);
}

}  // namespace squall::harness::campaign
