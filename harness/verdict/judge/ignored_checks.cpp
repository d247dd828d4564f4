#include "harness/verdict/judge/ignored_checks.hpp"

#include <algorithm>
#include <sstream>

#include <fmt/format.h>

#include "checker/catalogue.hpp"
#include "checker/rules/rules.hpp"
#include "harness/support/failure.hpp"
#include "harness/support/suggestion.hpp"
#include "history/text_input.hpp"

namespace squall::harness {

void require_check_or_rule(const std::string& name) {
    std::vector<std::string> known;
    for (const checker::CheckEntry& entry : checker::catalogue()) {
        known.emplace_back(entry.name);
    }
    for (const checker::RuleStatus& status : checker::rules::unchecked_rules("")) {
        if (checker::find_check(status.rule) == nullptr) {
            known.push_back(status.rule);
        }
    }
    for (const checker::Anomaly anomaly : checker::invariant_cases()) {
        known.emplace_back(name_of(anomaly));
    }
    if (checker::find_check(name) == nullptr && std::ranges::count(known, name) == 0) {
        throw UsageError(fmt::format(R"(there is no check or rule "{}"{})",
                                     history::printable(name),
                                     suggestion(name, known)));
    }
}

void add_ignored(const std::string& list, std::vector<std::string>& names) {
    std::istringstream in(list);
    for (std::string name; std::getline(in, name, ',');) {
        std::erase(name, ' ');
        require_check_or_rule(name);
        if (std::ranges::count(names, name) == 0) {
            names.push_back(name);
        }
    }
}

std::vector<std::string> read_ignored(std::span<const std::string> lists) {
    std::vector<std::string> names;
    try {
        for (const std::string& list : lists) {
            add_ignored(list, names);
        }
    } catch (const UsageError& error) {
        throw UsageError(fmt::format("--ignore-check: {}", error.what()));
    }
    return names;
}

void ignore_checks(std::span<const std::string> names, std::span<checker::Check> checks) {
    for (checker::Check& check : checks) {
        // A stored result may have been found by a rule or a case that is ignored only now.
        const auto names_it = [&check](const std::string& name) {
            return name == check.name || name == check.rule ||
                   (check.anomaly && name == name_of(*check.anomaly));
        };
        if (check.ignored || std::ranges::none_of(names, names_it)) {
            continue;
        }
        const bool violated = check.verdict == checker::Verdict::invalid;
        check = {.name = check.name,
                 .detector = check.detector,
                 .idle = true,
                 .reason = violated ? check.reason : "",
                 .details = {violated ? "ignored, and violated: " + check.reason : "ignored"},
                 .rule = check.rule,
                 .ignored = true};
    }
}

std::set<std::string> ignored_violations(std::span<const checker::Check> checks) {
    std::set<std::string> names;
    for (const checker::Check& check : checks) {
        if (check.ignored && !check.reason.empty()) {
            names.insert(check.name);
        }
    }
    return names;
}

std::string ignored_words(std::span<const std::string> names,
                          const std::set<std::string>& violated) {
    std::string words;
    for (const std::string& name : names) {
        words += fmt::format("{}{}{}",
                             words.empty() ? "; ignored: " : ", ",
                             name,
                             violated.contains(name) ? " (violated)" : "");
    }
    return words;
}

}  // namespace squall::harness
