#include "harness/jobs/check/check_etcd.hpp"

#include <algorithm>

#include "checker/etcd/check.hpp"

namespace squall::harness::check {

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
    return worst;
}

}  // namespace squall::harness::check
