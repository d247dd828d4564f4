#include "harness/jobs/check/check_etcd.hpp"

#include <algorithm>

#include "checker/etcd/check.hpp"
#include "checker/etcd/findings.hpp"
#include "checker/explain/explain.hpp"

namespace squall::harness::check {
namespace {

/// Lists the cited operations, and the writes that created the revisions just before theirs.
void list_etcd_operations(const history::formats::Imported& imported, checker::Check& check) {
    constexpr std::int64_t earlier_revisions = 3;
    std::set<std::uint64_t> listed(check.evidence.begin(), check.evidence.end());
    std::int64_t last = 0;
    for (const history::etcd::Call& call : imported.etcd->calls) {
        if (call.event && listed.contains(*call.event)) {
            last = std::max(last, call.response.revision.value_or(0));
        }
    }
    for (const history::etcd::Call& call : imported.etcd->calls) {
        if (call.event && checker::etcd::created_revision(call) && call.response.revision <= last &&
            call.response.revision >= last - earlier_revisions) {
            listed.insert(*call.event);
        }
    }
    for (history::OperationId id = 0; id < imported.history.operations.size(); ++id) {
        if (listed.contains(imported.history.operations[id].invoked)) {
            const history::Operation operation = imported.history.expand(id);
            check.details.push_back(operation.key + (operation.key.empty() ? "" : ": ") +
                                    checker::line_of(operation));
        }
    }
}

}  // namespace

checker::Check check_etcd(const WorkloadJudge& translated,
                          const history::formats::Imported& imported,
                          const checker::Budget& budget,
                          CheckedFile& checked) {
    std::vector<checker::Check> checks = checker::etcd::check_report(*imported.etcd, budget);
    const bool requests_valid = checks.front().verdict == checker::Verdict::valid;
    checked.ignore(checks);
    checker::Check worst = *std::ranges::max_element(checks, {}, &checker::Check::verdict);
    if (!requests_valid && !checker::etcd::shows_earlier_data(*imported.etcd)) {
        // An ignored violation ended the exact search, so only the translation can still decide.
        checker::Check other = check_workload(translated, imported, checked);
        if (other.verdict == checker::Verdict::invalid ||
            worst.verdict == checker::Verdict::valid) {
            return other;
        }
    } else if (std::ranges::all_of(imported.etcd->calls,
                                   [](const history::etcd::Call& call) {
                                       return call.response.kind ==
                                              history::etcd::Response::Kind::unknown;
                                   }) &&
               imported.etcd->watches.empty()) {
        worst.verdict = checker::Verdict::unknown;
        worst.reason = "no request has a response, so nothing was checked";
    }
    if (worst.verdict == checker::Verdict::invalid) {
        list_etcd_operations(imported, worst);
    }
    return worst;
}

}  // namespace squall::harness::check
