#include "harness/verdict/judge/workload_checks.hpp"

#include <algorithm>
#include <array>

#include "checker/bank.hpp"
#include "checker/election.hpp"
#include "checker/key_value.hpp"
#include "checker/locks.hpp"
#include "checker/transactions/run_check.hpp"
#include "checker/unique_ids.hpp"
#include "checker/watches.hpp"
#include "workloads/workload.hpp"

namespace squall::harness {

namespace {

using checker::Check;
using checker::transactions::Consistency;
using checker::transactions::consistency_names;
using checker::transactions::find_consistency;
using checker::transactions::judge_registers;
using checker::transactions::judge_transactions;
using checker::transactions::JudgedRun;
using checker::transactions::register_models;
using OperationSpan = std::span<const history::Operation>;

struct Entry {
    std::string_view workload;
    std::string_view detector;
    std::vector<Check> (*run)(OperationSpan) = nullptr;
    bool by_key = false;
};

std::vector<Check> key_value_and_watches(OperationSpan operations) {
    std::vector<Check> checks = checker::key_value_checks(operations);
    if (std::ranges::any_of(operations, [](const history::Operation& operation) {
            return operation.function == "watch" && operation.outcome == history::Outcome::ok;
        })) {
        checks.push_back(checker::watch_check(operations));
    }
    return checks;
}

constexpr std::array judges{
    Entry{"key-value", "key-value", key_value_and_watches},
    Entry{"election",
          "election",
          [](OperationSpan operations) { return std::vector{checker::election_check(operations)}; },
          true},
    // A client that is retired by an operation on one lock gives up its others, too.
    Entry{"lock",
          "locks",
          [](OperationSpan operations) {
              return std::vector{checker::mutual_exclusion_check(operations),
                                 checker::fencing_check(operations)};
          }},
    Entry{"fenced-lock",
          "locks",
          [](OperationSpan operations) { return std::vector{checker::fencing_check(operations)}; }},
    Entry{"bank",
          "bank",
          [](OperationSpan operations) { return std::vector{checker::bank_check(operations)}; }},
    Entry{
        "unique-ids",
        "unique-ids",
        [](OperationSpan operations) { return std::vector{checker::unique_ids_check(operations)}; },
        true},
    Entry{"watch",
          "watch",
          [](OperationSpan operations) { return std::vector{checker::watch_check(operations)}; },
          true},
};

const Entry* find_entry(std::string_view workload) {
    const auto* const found = std::ranges::find(judges, workload, &Entry::workload);
    return found == judges.end() ? nullptr : found;
}

/// As a whole, and not by something that it alone promises.
bool is_judged_as_transactions(std::string_view workload) {
    return workloads::uses(workload, workloads::Interface::transactions) &&
           find_entry(workload) == nullptr;
}

/// Whatever the plan promises.
std::string_view sequential_model(std::string_view workload) {
    const workloads::Workload* found = workloads::find_workload(workload);
    return found == nullptr ? std::string_view() : found->model();
}

/// By what each operation read of the others.
bool is_judged_by_dependencies(const Plan& plan) {
    return plan.model_program.empty() &&
           (is_judged_as_transactions(plan.workload) || !plan.consistency_model.empty());
}

JudgedRun judge_by_dependencies(std::string_view workload,
                                std::string_view model,
                                OperationSpan operations) {
    return is_judged_as_transactions(workload)
               ? judge_transactions(
                     operations, find_consistency(model).value_or(Consistency::strict_serializable))
               : judge_registers(operations, model);
}

}  // namespace

std::string_view model_of(const Plan& plan) {
    return plan.consistency_model.empty() && plan.model_program.empty()
               ? sequential_model(plan.workload)
               : std::string_view();
}

std::optional<WorkloadJudge> judge_of(const Plan& plan) {
    if (is_judged_by_dependencies(plan)) {
        return WorkloadJudge{
            "transactions",
            [workload = plan.workload, model = plan.consistency_model](OperationSpan operations) {
                return std::vector{judge_by_dependencies(workload, model, operations).check};
            }};
    }
    const Entry* found = find_entry(plan.workload);
    return found == nullptr || !plan.model_program.empty()
               ? std::nullopt
               : std::optional(WorkloadJudge{found->detector, found->run, found->by_key});
}

std::optional<checker::transactions::Finding> worst_finding(const Plan& plan,
                                                            OperationSpan operations) {
    return is_judged_by_dependencies(plan)
               ? judge_by_dependencies(plan.workload, plan.consistency_model, operations).worst
               : std::nullopt;
}

std::string_view usual_consistency_name(std::string_view name) {
    return checker::transactions::usual_name(name);
}

std::vector<std::string_view> consistency_models(std::string_view workload) {
    if (is_judged_as_transactions(workload)) {
        return consistency_names();
    }
    // Others have operations that are no reads and writes of registers.
    const std::string_view model = sequential_model(workload);
    if (model != "register" && model != "cas-register") {
        return {};
    }
    std::vector<std::string_view> names = register_models();
    names.insert(names.begin(), "linearizable");
    return names;
}

}  // namespace squall::harness
