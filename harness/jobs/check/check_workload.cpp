#include "harness/jobs/check/check_workload.hpp"

#include <algorithm>
#include <filesystem>
#include <system_error>
#include <utility>
#include <vector>

#include "harness/jobs/experiment/read_files.hpp"
#include "harness/run/node_names.hpp"
#include "harness/verdict/judge/audit_checks.hpp"
#include "history/jsonl.hpp"

namespace squall::harness::check {
namespace {

/// Explanations name times, which a compact history lacks, so Squall's own files are read again.
std::vector<history::Operation> operations_in(const history::formats::Imported& imported,
                                              const std::string& file,
                                              bool with_times) {
    std::error_code ignored;
    if (with_times && imported.format == history::formats::Format::jsonl && !imported.compressed &&
        std::filesystem::is_regular_file(file, ignored) && !file.starts_with("/dev/")) {
        const history::Loaded loaded = history::load_file(file);
        if (!loaded.error) {
            return history::pair(loaded.events).operations;
        }
    }
    std::vector<history::Operation> operations;
    operations.reserve(imported.history.operations.size());
    for (history::OperationId id = 0; id < imported.history.operations.size(); ++id) {
        operations.push_back(imported.history.expand(id));
    }
    return operations;
}

}  // namespace

std::optional<WorkloadJudge> judge_of_workload(const std::string& name) {
    Plan plan;
    plan.workload = name;
    std::optional<WorkloadJudge> judge = judge_of(plan);
    return judge && judge->detector != "transactions" ? std::move(judge) : std::nullopt;
}

checker::Check check_workload(const WorkloadJudge& judge,
                              const history::formats::Imported& imported,
                              CheckedFile& checked) {
    const std::vector<history::Operation> operations =
        operations_in(imported, checked.file, judge.detector != "key-value");
    std::vector<checker::Check> checks = judge.run(operations);
    const bool idle = std::ranges::all_of(checks, [](const checker::Check& check) {
        return check.idle || check.name == "claimed-order";
    });
    checked.ignore(checks);
    checker::Check worst = *std::ranges::max_element(checks, {}, &checker::Check::verdict);
    for (const checker::Check& check : checks) {
        for (const std::string& detail : check.details) {
            // The details of a valid check state what it left out.
            if (worst.verdict == checker::Verdict::valid &&
                std::ranges::count(worst.details, detail) == 0) {
                worst.details.push_back(detail);
            }
        }
    }
    if (worst.verdict == checker::Verdict::valid &&
        (idle ||
         std::ranges::count(operations, history::Outcome::ok, &history::Operation::outcome) == 0)) {
        worst.verdict = checker::Verdict::unknown;
        worst.reason = "no operation returned anything that this check uses";
    }
    return worst;
}

std::optional<checker::Check> check_audit(const Plan& plan,
                                          const std::string& directory,
                                          CheckedFile& checked) {
    const std::string file = directory + "/audit.jsonl";
    if (std::error_code ignored; !plan.audit || !std::filesystem::exists(file, ignored)) {
        return std::nullopt;
    }
    RunRecord record;
    record.plan = plan;
    record.events = experiment::read_history(directory + "/history.jsonl");
    record.audit_events = experiment::read_history(file);
    std::vector<checker::Check> checks = judge_audit(record, {}, true).checks;
    if (checks.empty()) {
        return std::nullopt;
    }
    checked.ignore(checks);
    checker::Check worst = *std::ranges::max_element(checks, {}, &checker::Check::verdict);
    const NodeNames names(plan);
    worst.reason = names.in(std::move(worst.reason));
    for (std::string& detail : worst.details) {
        detail = names.in(std::move(detail));
    }
    return worst;
}

}  // namespace squall::harness::check
