#include "checker/etcd/findings.hpp"

#include <algorithm>
#include <array>

#include <fmt/format.h>

#include "checker/explain/abridged.hpp"
#include "history/assert.hpp"

namespace squall::checker::etcd {
namespace {

const std::vector<Step>& executed(const Call& call) {
    return call.response.failed ? call.request.on_failure : call.request.on_success;
}

/// Returns the first result that differs. A range at an earlier revision has no expected result.
std::optional<std::size_t> wrong_result(const Call& call,
                                        const Response& expected,
                                        const Report& report) {
    for (std::size_t i = 0; i < expected.results.size(); ++i) {
        if (!same_result(
                executed(call)[i], call.response.results[i], expected.results[i], report)) {
            return i;
        }
    }
    return std::nullopt;
}

const char* duty_of(Response::Kind kind) {
    return kind == Response::Kind::compacted         ? "be refused as compacted"
           : kind == Response::Kind::future_revision ? "be refused for a future revision"
                                                     : "succeed";
}

}  // namespace

bool created_revision(const Call& call) {
    const Response& response = call.response;
    if (response.kind != Response::Kind::complete || !response.revision) {
        return false;
    }
    const auto puts = [](const Step& step) {
        return step.kind == Step::Kind::put && step.lease == 0;
    };
    return std::ranges::any_of(executed(call), puts) ||
           std::ranges::any_of(response.results, [](auto& result) { return result.deleted > 0; });
}

bool same_entry(const Entry& recorded, const Entry& expected, const Report& report) {
    return recorded.value == expected.value && recorded.modified == expected.modified &&
           (!report.has_versions || recorded.version == expected.version);
}

bool same_result(const Step& step,
                 const Result& recorded,
                 const Result& expected,
                 const Report& report) {
    const auto same_pair = [&](const auto& first, const auto& second) {
        Entry entry = first.second;
        // etcd's own model returns the value of a single key even for KeysOnly.
        entry.value = step.keys_only && step.end.empty() ? second.second.value : entry.value;
        return first.first == second.first && same_entry(entry, second.second, report);
    };
    return recorded.deleted == expected.deleted &&
           (!recorded.count || recorded.count == expected.count) &&
           std::ranges::equal(recorded.entries, expected.entries, same_pair);
}

bool same_response(const Call& call, const Response& expected, const Report& report) {
    const Response& recorded = call.response;
    SQUALL_ASSERT(recorded.kind != Response::Kind::unknown);
    if (recorded.revision && recorded.revision != expected.revision) {
        return false;
    }
    return recorded.kind == Response::Kind::persisted ||
           (recorded.kind == expected.kind && (recorded.kind != Response::Kind::complete ||
                                               (recorded.failed == expected.failed &&
                                                recorded.results.size() == executed(call).size() &&
                                                !wrong_result(call, expected, report))));
}

Check violation(const char* name, std::string reason, std::initializer_list<const Call*> calls) {
    Check check;
    check.name = name;
    check.detector = "etcd";
    check.verdict = Verdict::invalid;
    check.reason = std::move(reason);
    for (const Call* call : calls) {
        if (call->event) {
            check.evidence.push_back(*call->event);
        }
    }
    std::ranges::sort(check.evidence);
    return check;
}

Check wrong_response(const Call& call,
                     const Response& expected,
                     std::int64_t revision,
                     const Report& report) {
    const Response& recorded = call.response;
    const auto because = [&](const std::string& difference) {
        return violation("linearizable",
                         fmt::format("at revision {}, {} {}", revision, text_of(call), difference),
                         {&call});
    };
    const bool complete = recorded.kind == Response::Kind::complete;
    if (recorded.kind != expected.kind &&
        (recorded.kind != Response::Kind::persisted || !expected.revision)) {
        return because(fmt::format("must {}, but did not", duty_of(expected.kind)));
    }
    if (complete && recorded.failed != expected.failed) {
        return because(recorded.failed ? "failed, although its comparisons hold"
                                       : "succeeded, although a comparison does not hold");
    }
    if (complete && recorded.results.size() != executed(call).size()) {
        return because(fmt::format(
            "returned {} results for {} steps", recorded.results.size(), executed(call).size()));
    }
    if (const auto step = complete ? wrong_result(call, expected, report) : std::nullopt) {
        return because(fmt::format("returned {} instead of {}",
                                   text_of(recorded.results[*step]),
                                   text_of(expected.results[*step])));
    }
    SQUALL_ASSERT(recorded.revision && expected.revision && recorded.revision != expected.revision);
    return because(
        fmt::format("reported revision {} instead of {}", *recorded.revision, *expected.revision));
}

std::string text_of(const Call& call) {
    constexpr std::array kinds{"range", "transaction", "lease grant", "revocation", "compaction"};
    constexpr std::array steps{"read", "put", "delete"};
    const Request& request = call.request;
    if (request.on_success.size() != 1 || !request.comparisons.empty()) {
        return fmt::format(
            "the {} ({})", kinds.at(static_cast<std::size_t>(request.kind)), call.place);
    }
    const Step& step = request.on_success.front();
    return fmt::format("the {} {} ({})",
                       step.end.empty()
                           ? fmt::format("{} of", steps.at(static_cast<std::size_t>(step.kind)))
                           : "range from",
                       abridged(step.key),
                       call.place);
}

std::string text_of(const Entry& entry) {
    return fmt::format(
        "{} (modified at {}, version {})", abridged(entry.value), entry.modified, entry.version);
}

std::string text_of(const Result& result) {
    std::string text;
    for (const auto& [key, entry] : result.entries) {
        text += fmt::format("{}{} = {}", text.empty() ? "" : ", ", abridged(key), text_of(entry));
    }
    text = "[" + abridged_text(std::move(text)) + "]";
    if (result.count && *result.count != std::ssize(result.entries)) {
        text += fmt::format(" with count {}", *result.count);
    }
    return result.deleted == 0 ? text : fmt::format("{} deleted", result.deleted);
}

}  // namespace squall::checker::etcd
