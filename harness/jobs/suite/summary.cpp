#include "harness/jobs/suite/summary.hpp"

#include <algorithm>
#include <set>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <nlohmann/json.hpp>

#include "harness/jobs/suite/cell_course.hpp"
#include "harness/support/exit_code.hpp"
#include "harness/verdict/triage/group_names.hpp"
#include "harness/verdict/triage/symptom.hpp"

namespace squall::harness::suite {
namespace {

using store::AttemptRow;
using store::AttemptState;
using store::CellRow;
using store::CellState;
using store::FailureRow;
using triage::harms_consistency;

std::vector<CellLine> cell_lines(const SuitePast& past) {
    std::vector<CellLine> lines;
    std::map<store::RowId, std::size_t> position;
    for (const CellRow& cell : past.cells) {
        position[cell.id] = lines.size();
        lines.push_back({.name = cell.name,
                         .state = cell.state,
                         .verdict = cell.verdict,
                         .reason = cell.reason,
                         .kept = {}});
    }
    for (const AttemptRow& attempt : past.attempts) {
        if (attempt.state != AttemptState::ended) {
            continue;
        }
        CellLine& line = lines.at(position.at(attempt.cell));
        ++line.attempts;
        line.seeds += attempt.seeds;
        line.ok_operations += attempt.ok_operations;
        line.duration_s += static_cast<double>(attempt.duration_ms) / 1000;
        line.failures += attempt.verdict == "invalid" ? 1U : 0U;
        if (attempt.bytes > 0 && attempt.verdict != "valid") {
            const bool worst = worse_verdict(attempt.verdict, line.verdict) == attempt.verdict;
            line.kept.insert(worst ? line.kept.begin() : line.kept.end(), attempt.directory);
        }
    }
    return lines;
}

Night night_of(const SuitePast& past, const std::vector<FailureRow>& failures) {
    Night night;
    night.suite = past.suite.id;
    night.started = past.suite.started;
    night.version = past.suite.version;
    night.verdict =
        past.suite.verdict.empty() ? store::to_string(past.suite.state) : past.suite.verdict;
    night.elapsed_s = static_cast<double>(past.suite.elapsed_ms) / 1000;
    for (const CellRow& cell : past.cells) {
        ++night.cells[cell.state == CellState::done ? cell.verdict : store::to_string(cell.state)];
    }
    for (const AttemptRow& attempt : past.attempts) {
        night.seeds += attempt.seeds;
    }
    std::set<std::string> signatures;
    for (const FailureRow& failure : failures) {
        if (failure.suite == past.suite.id) {
            signatures.insert(triage::names_of(failure.failure).today);
        }
    }
    night.groups = signatures.size();
    return night;
}

triage::NightSeeds seeds_of(const SuitePast& past) {
    triage::NightSeeds night{past.suite.id, {}, {}};
    std::map<store::RowId, std::string> names;
    for (const CellRow& cell : past.cells) {
        names[cell.id] = cell.name;
    }
    for (const AttemptRow& attempt : past.attempts) {
        night.seeds[names.at(attempt.cell)] += attempt.seeds;
        if (!attempt.program.identity.empty()) {  // One that was lost does not know it.
            night.programs[names.at(attempt.cell)] = attempt.program.identity;
        }
    }
    return night;
}

/// The worst cell's; a cell that was not run leaves something unknown.
std::string verdict_of(const std::vector<CellLine>& cells) {
    std::string verdict = "valid";
    for (const CellLine& cell : cells) {
        if (cell.state != CellState::done) {
            verdict = worse_verdict(verdict, "unknown");
        } else if (cell.verdict != "quarantined") {
            verdict = worse_verdict(verdict, cell.verdict);
        }
    }
    return verdict;
}

std::string known_defect_in(const nlohmann::json& evidence) {
    const bool labelled = evidence.contains("known") && evidence.at("known").is_string();
    return labelled ? evidence.at("known").get<std::string>() : "";
}

/// Maps each explanation of a group's failures to the first cell that had it.
using CellsByReason = std::map<std::string, std::string>;

/// Different defects can share a signature, so each of several reasons is given with its cell.
std::string describe_reasons(const CellsByReason& reasons) {
    if (reasons.size() == 1) {
        return reasons.begin()->first;
    }
    std::string text;
    for (const auto& [reason, cell] : reasons) {
        text += fmt::format("{}[{}] {}", text.empty() ? "" : " ", cell, reason);
    }
    return text;
}

bool applies_to(const Quarantine& entry, const std::string& cell, const std::string& today) {
    // Days in this form compare like their texts.
    return (entry.until.empty() || entry.until >= today) && matches(entry.cell, cell);
}

/// Returns the other checks that the failure's run violated, unless an entry names them.
std::set<std::string> other_violations(const std::vector<Quarantine>& quarantine,
                                       const std::string& cell,
                                       const store::NewFailure& failure,
                                       const std::string& today) {
    const auto evidence = nlohmann::json::parse(failure.evidence, nullptr, false);
    if (!evidence.contains("also")) {
        return {};
    }
    const bool known = evidence.contains("known");
    std::set<std::string> checks;
    for (const auto& name : evidence.at("also")) {
        const std::string check = name.is_string() ? name.get<std::string>() : name.dump();
        if (std::ranges::none_of(quarantine, [&](const Quarantine& entry) {
                return applies_to(entry, cell, today) && (known || !entry.known) &&
                       matches(entry.check, check) &&
                       (entry.check == check ||
                        matches(entry.signature.substr(0, entry.signature.find(':')), check));
            })) {
            checks.insert(check);
        }
    }
    return checks;
}

/// Quarantine excuses a cell's failures, but not its undecided seeds or a void last attempt.
/// Coverage is not required, because failures end a cell early.
void excuse_failures(const SuitePast& past, const std::string& why, CellLine& cell) {
    const store::RowId id = std::ranges::find(past.cells, cell.name, &CellRow::name)->id;
    bool undecided = false;
    bool ends_void = false;
    for (const AttemptRow& attempt : past.attempts) {
        if (attempt.cell == id && attempt.state == AttemptState::ended) {
            undecided = undecided || attempt.measured.undecided > attempt.measured.hollow;
            ends_void = attempt.verdict == "void";
        }
    }
    cell.verdict = ends_void ? "void" : undecided ? "unknown" : "quarantined";
    cell.reason = fmt::format("quarantined: {}; {}", why, cell.reason);
    if (ends_void || undecided) {
        cell.reason = fmt::format("another seed is {}; {}", cell.verdict, cell.reason);
    }
}

std::set<std::string> libraries_of(const SuitePast& past, const SuiteFile& file) {
    std::set<store::RowId> cells;
    for (const store::CellRow& cell : past.cells) {
        const std::string system = cell.name.substr(cell.name.find('/') + 1) + "/";
        if (std::ranges::any_of(file.programs, [&system](const Program& program) {
                return !program.plan.library.system.empty() &&
                       system.starts_with(program.name + "/");
            })) {
            cells.insert(cell.id);
        }
    }
    std::set<std::string> libraries;
    for (const store::AttemptRow& attempt : past.attempts) {
        if (cells.contains(attempt.cell) && !attempt.program.version.empty()) {
            libraries.insert(attempt.program.version);
        }
    }
    return libraries;
}

}  // namespace

std::size_t SuiteSummary::count(const std::string& wanted) const {
    return static_cast<std::size_t>(std::ranges::count_if(cells, [&](const CellLine& cell) {
        return cell.state == CellState::done ? cell.verdict == wanted : wanted == "not_run";
    }));
}

std::uint64_t SuiteSummary::seeds() const {
    std::uint64_t total = 0;
    for (const CellLine& cell : cells) {
        total += cell.seeds;
    }
    return total;
}

std::size_t SuiteSummary::cells_run() const {
    return static_cast<std::size_t>(std::ranges::count_if(cells, [](const CellLine& cell) {
        return cell.state == CellState::done || cell.attempts > 0;
    }));
}

std::string quarantine_of(const std::vector<Quarantine>& quarantine,
                          const std::string& cell,
                          const store::NewFailure& failure,
                          const std::string& today) {
    const triage::GroupNames names = triage::names_of(failure);
    const auto evidence = nlohmann::json::parse(failure.evidence, nullptr, false);
    const bool grouped = evidence.contains("group") && evidence.at("group").is_string();
    const std::string group = grouped ? evidence.at("group").get<std::string>() : names.today;
    const std::string known = known_defect_in(evidence);
    std::vector<std::string> aliases{names.today, names.former, group, failure.signature};
    if (evidence.contains("former_names")) {
        for (const nlohmann::json& name : evidence.at("former_names")) {
            aliases.push_back(name.is_string() ? name.get<std::string>() : group);
        }
    }
    for (const Quarantine& entry : quarantine) {
        const auto is_named = [&entry](const auto& name) { return matches(entry.signature, name); };
        if (applies_to(entry, cell, today) && (!entry.known || !known.empty()) &&
            matches(entry.check, failure.check) &&
            (std::ranges::any_of(aliases, is_named) ||
             triage::tells_of(entry.signature, failure.check, names.today))) {
            return entry.known ? entry.reason + ": " + known : entry.reason;
        }
    }
    return "";
}

std::string quarantine_of(const std::vector<Quarantine>& quarantine,
                          const std::string& cell,
                          const triage::Symptom& symptom,
                          const std::string& today) {
    store::NewFailure failure;
    failure.signature = triage::signature(symptom.evidence);
    failure.check = symptom.evidence.property;
    auto evidence = nlohmann::json::parse(triage::to_json(symptom.evidence, symptom.group));
    evidence["known"] = symptom.known;
    failure.evidence = evidence.dump();
    return quarantine_of(quarantine, cell, failure, today);
}

bool failure_counts(const std::vector<Quarantine>& quarantine,
                    const std::string& cell,
                    const store::NewFailure& failure,
                    const std::string& today) {
    // One inconsistency usually causes others, but a crash or an outage explains none.
    return quarantine_of(quarantine, cell, failure, today).empty() ||
           (!harms_consistency(failure.check) &&
            std::ranges::any_of(other_violations(quarantine, cell, failure, today),
                                harms_consistency));
}

SuiteSummary summarise(const std::vector<SuitePast>& nights,
                       const std::vector<FailureRow>& failures,
                       const SuiteFile& file,
                       const std::vector<LeftOut>& left_out,
                       const std::string& today,
                       const std::vector<store::TestedSeeds>& tested) {
    const SuitePast& past = nights.back();
    SuiteSummary summary;
    summary.suite = past.suite;
    summary.left_out = left_out;
    summary.loopback =
        std::ranges::any_of(file.programs, [](const Program& each) { return each.plan.loopback; });
    summary.cells = cell_lines(past);
    summary.libraries = libraries_of(past, file);
    std::map<std::string, CellsByReason> quarantined;  // By signature, when all of it is.
    std::map<std::string, std::pair<std::size_t, std::string>> by_cell;
    std::set<std::string> counted;
    std::map<std::string, CellsByReason> defects;       // By signature.
    std::map<std::string, std::set<std::string>> also;  // By cell.
    std::set<store::RowId> excused;                     // Of all nights, by today's entries.
    for (const FailureRow& row : failures) {
        const store::NewFailure& failure = row.failure;
        std::string why = quarantine_of(file.quarantine, row.cell, failure, today);
        const auto others = why.empty()
                                ? std::set<std::string>()
                                : other_violations(file.quarantine, row.cell, failure, today);
        const bool counts = failure_counts(file.quarantine, row.cell, failure, today);
        if (!counts) {
            excused.insert(row.id);
        }
        if (row.suite != past.suite.id) {
            continue;
        }
        const std::string signature = triage::names_of(failure).today;
        const std::string defect =
            known_defect_in(nlohmann::json::parse(failure.evidence, nullptr, false));
        defects[signature].try_emplace(defect, row.cell);
        also[row.cell].insert(others.begin(), others.end());
        if (counts) {
            counted.insert(signature);
            continue;
        }
        auto& [number, reason] = by_cell[row.cell];
        ++number;
        reason = why;
        quarantined[signature].try_emplace(std::move(why), row.cell);
    }
    for (CellLine& cell : summary.cells) {
        const auto found = by_cell.find(cell.name);
        if (found != by_cell.end() && found->second.first == cell.failures &&
            cell.verdict == "invalid") {
            excuse_failures(past, found->second.second, cell);
        }
        if (const auto& checks = also[cell.name]; !checks.empty()) {
            cell.reason = fmt::format("{} also failed, without a quarantine entry; {}",
                                      fmt::join(checks, ", "),
                                      cell.reason);
        }
    }
    std::vector<triage::NightSeeds> seeds;
    for (const SuitePast& night : nights) {
        seeds.push_back(seeds_of(night));
        summary.nights.push_back(night_of(night, failures));
    }
    for (triage::Group& group :
         triage::group_failures(failures, seeds, {past.suite.name, tested}, excused)) {
        std::string why =
            counted.contains(group.signature) ? "" : describe_reasons(quarantined[group.signature]);
        // One failure without a label may be a new defect.
        const CellsByReason& labels = defects[group.signature];
        std::string defect = labels.contains("") ? "" : describe_reasons(labels);
        summary.groups.push_back({.group = std::move(group),
                                  .quarantined = std::move(why),
                                  .known_defect = std::move(defect)});
    }
    // A cell that was interrupted has no verdict yet, but its failures count.
    const bool failed = std::ranges::any_of(summary.cells, [&by_cell](const CellLine& cell) {
        return cell.failures > by_cell[cell.name].first;
    });
    summary.verdict = failed ? "invalid" : verdict_of(summary.cells);
    summary.nights.back().verdict = summary.verdict;
    return summary;
}

void judged_several(SuiteSummary& summary, const std::string& changed) {
    if (!changed.empty()) {
        summary.changed = changed;
        summary.verdict = worse_verdict(summary.verdict, "void");
        summary.nights.back().verdict = summary.verdict;
    }
}

int exit_code(const SuiteSummary& summary) {
    return summary.verdict == "valid"     ? exit_valid
           : summary.verdict == "invalid" ? exit_invalid
           : summary.verdict == "unknown" ? exit_unknown
                                          : exit_void;
}

}  // namespace squall::harness::suite
