#include "checker/etcd/check.hpp"

#include <algorithm>
#include <map>

#include <fmt/format.h>

#include "checker/etcd/findings.hpp"
#include "checker/etcd/order_search.hpp"
#include "checker/etcd/watch_rules.hpp"

namespace squall::checker::etcd {
namespace {

Check misplaced(const Call& first, const Call& second, Anomaly anomaly, const char* relation) {
    Check check = violation("claimed-order",
                            fmt::format("{} has revision {}, {} {} {} revision {}",
                                        text_of(second),
                                        *second.response.revision,
                                        anomaly == Anomaly::place_taken_twice ? "but" : "after",
                                        text_of(first),
                                        relation,
                                        *first.response.revision),
                            {&first, &second});
    check.anomaly = anomaly;
    return check;
}

/// Revisions are global: they follow real time, and each has one creator.
std::optional<Check> check_revisions(const Report& report) {
    std::vector<const Call*> by_call;
    for (const Call& call : report.calls) {
        if (call.response.revision) {
            by_call.push_back(&call);
        }
    }
    std::ranges::stable_sort(by_call, {}, &Call::called);
    std::vector<const Call*> by_return = by_call;
    std::ranges::stable_sort(by_return, {}, &Call::returned);
    std::map<std::int64_t, const Call*> creators;
    const Call* highest = nullptr;
    auto returned = by_return.begin();
    for (const Call* call : by_call) {
        for (; (*returned)->returned < call->called; ++returned) {
            if (highest == nullptr || (*returned)->response.revision > highest->response.revision) {
                highest = *returned;
            }
        }
        const std::int64_t revision = *call->response.revision;
        const bool creates = created_revision(*call);
        if (creates && !creators.emplace(revision, call).second) {
            return misplaced(
                *creators[revision], *call, Anomaly::place_taken_twice, "also created");
        }
        if (highest != nullptr && (revision < *highest->response.revision ||
                                   (creates && revision == *highest->response.revision))) {
            return misplaced(*highest, *call, Anomaly::place_against_time, "had completed with");
        }
    }
    return std::nullopt;
}

/// Returns the earliest revision in which a request was executed.
std::int64_t first_revision(const Report& report) {
    std::int64_t first = INT64_MAX;
    for (const Call& call : report.calls) {
        first = std::min(first,
                         std::max<std::int64_t>(call.response.revision.value_or(INT64_MAX), 0) -
                             (created_revision(call) ? 1 : 0));
    }
    return first;
}

/// Like etcd's own validation, the search assumes that the store begins empty at revision 1.
bool may_begin_later(const Report& report) {
    return first_revision(report) > 1 && first_revision(report) != INT64_MAX;
}

Check search(const Report& report, const Budget& budget, bool watches) {
    SearchOptions options{{budget.steps / 2, budget.bytes}, watches, true};
    SearchResult result = search_order(report, options);
    if (result.check.verdict != Verdict::invalid) {
        options.relaxed = false;
        result = search_order(report, options);
    }
    if (result.check.verdict == Verdict::invalid && !watches && may_begin_later(report)) {
        result.check = {};
        result.check.verdict = Verdict::unknown;
        result.check.reason =
            "the report does not show that the store began empty, which etcd's model assumes; "
            "begin the test with a read at revision 1";
    }
    return result.check;
}

Check named(Check check, const char* name) {
    check.name = check.verdict == Verdict::invalid ? check.name : name;
    check.detector = "etcd";
    return check;
}

}  // namespace

bool shows_earlier_data(const Report& report) {
    const std::int64_t first = may_begin_later(report) ? first_revision(report) : 0;
    const auto is_earlier = [&](const auto& pair) {
        return pair.second.modified > 0 && pair.second.modified <= first;
    };
    return std::ranges::any_of(report.calls, [&](const Call& call) {
        return std::ranges::any_of(call.response.results, [&](const Result& result) {
            return std::ranges::any_of(result.entries, is_earlier);
        });
    });
}

std::vector<Check> check_report(const Report& report, const Budget& budget) {
    std::optional<Check> alone;
    for (auto watch = report.watches.begin(); !alone && watch != report.watches.end(); ++watch) {
        alone = check_watch_alone(*watch);
    }
    std::optional<Check> requests = check_revisions(report);
    if (!requests && (alone || report.watches.empty())) {
        requests = search(report, budget, false);
    }
    if (requests) {
        std::vector checks{named(std::move(*requests), "linearizable")};
        if (alone) {
            checks.push_back(std::move(*alone));
        }
        return checks;
    }
    // Watches show which requests without a response took effect, so they go first.
    Check watches = named(search(report, budget, true), "watch");
    std::vector checks{
        named(watches.verdict == Verdict::valid ? Check{} : search(report, budget, false),
              "linearizable")};
    if (checks.front().verdict == Verdict::valid) {
        watches.name = "watch";  // The requests alone have an order.
    } else if (checks.front().verdict == Verdict::invalid || may_begin_later(report)) {
        return checks;
    }
    checks.push_back(std::move(watches));
    return checks;
}

}  // namespace squall::checker::etcd
