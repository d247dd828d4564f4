#include "harness/verdict/report/results_load.hpp"

#include <array>
#include <cmath>
#include <cstdint>
#include <map>
#include <utility>
#include <vector>

#include <nlohmann/json.hpp>

#include "checker/former_words.hpp"
#include "harness/support/failure.hpp"
#include "history/format_version.hpp"
#include "history/text_input.hpp"

namespace squall::harness::report {
namespace {

using Json = nlohmann::ordered_json;

constexpr std::size_t depth_max = 16;

template <typename Enum, std::size_t count>
Enum one_of(const std::array<Enum, count>& all, const std::string& text) {
    for (const Enum value : all) {
        if (text == to_string(value)) {
            return value;
        }
    }
    throw Failure("there is no verdict " + history::printable(text));
}

/// The library turns any number into any other.
template <typename Integer>
Integer integer(const Json& json) {
    const bool fits =
        json.is_number_unsigned()
            ? std::in_range<Integer>(json.get<std::uint64_t>())
            : json.is_number_integer() && std::in_range<Integer>(json.get<std::int64_t>());
    if (!fits) {
        throw Failure("a number is not whole or out of range");
    }
    return json.get<Integer>();
}

std::uint64_t count_from(const Json& json) {
    return integer<std::uint64_t>(json);
}

Duration from_ms(const Json& json) {
    constexpr double year = 365.0 * 86'400'000;
    const auto ms = json.get<double>();
    if (!(ms >= 0 && ms <= year)) {
        throw Failure("a duration is not from 0 to a year");
    }
    return Duration(std::llround(ms * 1e6));
}

OperationCounts counts_from(const Json& json) {
    return {count_from(json.at("ok")), count_from(json.at("fail")), count_from(json.at("info"))};
}

std::vector<std::uint64_t> evidence_from(const Json& json) {
    std::vector<std::uint64_t> evidence;
    for (const Json& event : json) {
        evidence.push_back(count_from(event));
    }
    return evidence;
}

std::vector<checker::TraceEventId> traced_from(const Json& check) {
    std::vector<checker::TraceEventId> traced;
    for (const Json& event : check.value("traced", Json::array())) {
        traced.push_back({integer<history::NodeId>(event.at("node")),
                          count_from(event.at("life")),
                          count_from(event.at("event"))});
    }
    return traced;
}

std::map<std::string, std::int64_t> effect_from(const Json& json) {
    std::map<std::string, std::int64_t> effect;
    for (const auto& [what, amount] : json.items()) {
        effect[what] = integer<std::int64_t>(amount);
    }
    return effect;
}

std::optional<checker::PartialLinearization> linearization_from(const Json& check) {
    const auto found = check.find("linearization");
    if (found == check.end()) {
        return std::nullopt;
    }
    checker::PartialLinearization linearization;
    linearization.initial = found->at("initial").get<std::string>();
    for (const Json& step : found->at("steps")) {
        linearization.steps.push_back({count_from(step.at(0)), step.at(1).get<std::string>()});
    }
    for (const Json& operation : found->at("blocked")) {
        linearization.blocked.push_back(
            {count_from(operation.at(0)), operation.at(1).get<std::string>()});
    }
    return linearization;
}

std::vector<checker::QuotedMessage> quotes_from(const Json& check) {
    constexpr std::size_t quotes_max = 1000;
    constexpr Time year = std::chrono::days(365);
    std::vector<checker::QuotedMessage> quotes;
    for (const Json& message : check.value("messages", Json::array())) {
        const Time sent(integer<std::int64_t>(message.at("sent_ns")));
        if (sent < -year || sent > year) {
            throw Failure("messages: sent_ns must be within a year of the start");
        }
        if (quotes.size() == quotes_max) {
            throw Failure("messages: a check may quote at most " + std::to_string(quotes_max));
        }
        quotes.push_back({.from = integer<history::NodeId>(message.at("from")),
                          .to = integer<history::NodeId>(message.at("to")),
                          .sent = sent,
                          .text = message.at("text").get<std::string>()});
    }
    return quotes;
}

checker::Check check_from(const Json& json) {
    using checker::Verdict;
    constexpr std::array verdicts{Verdict::valid, Verdict::unknown, Verdict::invalid};
    const Json& spent = json.at("budget_used");
    checker::Check check{
        .name = json.at("name").get<std::string>(),
        .detector = json.at("detector").get<std::string>(),
        .verdict = one_of(verdicts, json.at("verdict").get<std::string>()),
        .idle = json.value("nothing_to_judge", false),
        .reason = json.at("reason").get<std::string>(),
        .details = json.at("details").get<std::vector<std::string>>(),
        .evidence = evidence_from(json.at("evidence")),
        // One of a later squall is none here.
        .anomaly = checker::find_anomaly(json.value("case", std::string())),
        .traced = traced_from(json),
        .node = json.contains("node") ? integer<history::NodeId>(json.at("node")) : 0,
        .linearization = linearization_from(json),
        .spent = {count_from(spent.at("steps")), count_from(spent.at("bytes"))},
        .rule = json.value("rule", std::string()),
        .headline = json.value("headline", std::string()),
        .messages = quotes_from(json),
        .deviations = json.value("deviations", std::vector<std::string>()),
        .ignored = json.value("ignored", false)};
    checker::read_former_words(check);
    return check;
}

RunSize size_from(const Json& json) {
    return {.faults = count_from(json.at("faults")),
            .operations = count_from(json.at("operations")),
            .nodes = integer<std::uint32_t>(json.at("nodes")),
            .length = from_ms(json.at("time_limit_ms"))};
}

std::optional<Shrinkage> shrinkage_from(const Json& results, const char* key) {
    const auto found = results.find(key);
    if (found == results.end()) {
        return std::nullopt;
    }
    return Shrinkage{.before = size_from(found->at("before")),
                     .after = size_from(found->at("after")),
                     .complete = found->at("complete").get<bool>(),
                     .failed = count_from(found->at("failed")),
                     .runs = count_from(found->at("runs"))};
}

Basis basis_from(const Json& json) {
    Basis basis;
    basis.serving = {count_from(json.at("seconds")), count_from(json.at("seconds_with_writes"))};
    basis.writes_acknowledged = count_from(json.at("writes_acknowledged"));
    basis.writes_verified = count_from(json.at("writes_verified"));
    basis.replica_method = find_replica_method(json.at("replicas_compared_by").get<std::string>())
                               .value_or(ReplicaMethod::none);
    for (const Json& node : json.at("replicas_compared")) {
        basis.replicas.push_back(integer<history::NodeId>(node));
    }
    if (!json.at("leader_changes").is_null()) {
        basis.leader_changes = count_from(json.at("leader_changes"));
    }
    basis.faults_left_out = json.at("fault_classes_left_out").get<std::vector<std::string>>();
    if (json.contains("window_ms")) {
        Exposure& exposure = basis.exposure.emplace();
        exposure.window = from_ms(json.at("window_ms"));
        exposure.windows = count_from(json.at("windows"));
        exposure.windows_with_writes = count_from(json.at("windows_with_writes"));
        exposure.under_faults = from_ms(json.at("under_faults_ms"));
        for (const auto& [name, time] : json.at("fault_class_ms").items()) {
            exposure.by_class[name] = from_ms(time);
        }
        exposure.writes = count_from(json.at("writes_under_faults"));
        exposure.writes_verified = count_from(json.at("writes_verified_under_faults"));
        basis.timeouts = {count_from(json.at("late_responses")),
                          count_from(json.at("unanswered_requests"))};
        if (!json.at("failed_over").is_null()) {
            basis.failed_over = json.at("failed_over").get<bool>();
        }
    }
    for (const Json& status : json.value("rules", Json::array())) {
        basis.rules.push_back(
            {status.at("rule").get<std::string>(), status.value("missing", std::string())});
    }
    return basis;
}

std::vector<NodeQuote> node_quotes_from(const Json& results, const char* field) {
    constexpr std::size_t quotes_max = 1000;
    std::vector<NodeQuote> quotes;
    for (const Json& quote : results.value(field, Json::array())) {
        if (quotes.size() == quotes_max) {
            throw Failure(std::string(field) + ": has more than 1000 entries");
        }
        quotes.push_back({.node = integer<history::NodeId>(quote.at("node")),
                          .text = quote.at("text").get<std::string>(),
                          .count = count_from(quote.at("count")),
                          .first = from_ms(quote.at("first_ms")),
                          .last = from_ms(quote.at("last_ms")),
                          .warning = quote.value("warning", false)});
    }
    return quotes;
}

void read_explanation(const Json& json, Results& results) {
    if (const auto cause = json.find("cause"); cause != json.end()) {
        // A later squall may know others.
        if (const auto severity = find_severity(cause->at("severity").get<std::string>())) {
            results.cause = Headline{
                cause->at("sentence").get<std::string>(), *severity, cause->value("check", "")};
        }
    }
    if (const auto tested = json.find("system"); tested != json.end()) {
        results.tested = Tested{.name = tested->at("name").get<std::string>(),
                                .version = tested->at("version").get<std::string>(),
                                .previous = tested->value("previous_version", ""),
                                .library = tested->value("library", ""),
                                .settings = tested->value("settings", std::vector<std::string>())};
    }
    results.log_excerpts = node_quotes_from(json, "log_excerpts");
    results.error_responses = node_quotes_from(json, "error_responses");
}

void read_happenings(const Json& json, Results& results) {
    const Json& operations = json.at("operations");
    results.operations = counts_from(operations.at("main"));
    results.final_reads = counts_from(operations.at("final_reads"));
    for (const auto& [function, counts] : operations.at("by_function").items()) {
        results.by_function[function] = counts_from(counts);
    }
    for (const auto& [name, fault] : json.at("faults").items()) {
        results.faults[name] = {count_from(fault.at("injected")),
                                count_from(fault.at("skipped")),
                                effect_from(fault.at("effect"))};
    }
    if (const auto basis = json.find("basis"); basis != json.end()) {
        results.basis = basis_from(*basis);
    }
    const Json& timings = json.at("timings");
    results.elapsed = from_ms(timings.at("elapsed_ms"));
    // Absent in runs that were kept before it was recorded.
    const auto origin = timings.contains("monotonic_origin_ns")
                            ? integer<std::int64_t>(timings.at("monotonic_origin_ns"))
                            : 0;
    if (origin < 0) {
        throw Failure("monotonic_origin_ns is negative");
    }
    results.monotonic_origin = Time(origin);
    results.operations_per_second = timings.at("ok_operations_per_second").get<double>();
    results.lag = {from_ms(timings.at("loop_lag_max_ms")),
                   from_ms(timings.at("loop_lag_recovery_max_ms")),
                   timings.at("cpu_steal").get<double>()};
}

}  // namespace

Results results_from_json(const std::string& text, const std::string& name, Plan plan) {
    constexpr std::array verdicts{
        RunVerdict::valid, RunVerdict::unknown, RunVerdict::invalid, RunVerdict::void_run};
    Results results;
    results.plan = std::move(plan);
    try {
        if (history::nests_deeper(text, depth_max)) {
            throw Failure("JSON deeper than " + std::to_string(depth_max));
        }
        const Json json = Json::parse(text, nullptr, false);
        if (json.is_discarded()) {
            throw Failure(history::why_not_json(text));
        }
        const auto version = integer<std::uint64_t>(json.at("squall_results"));
        if (version != results_version) {
            throw Failure("squall_results: " + history::unread_version(version, results_version));
        }
        results.version = json.at("version").get<std::string>();
        results.command = json.at("command").get<std::string>();
        results.verdict = one_of(verdicts, json.at("verdict").get<std::string>());
        results.reasons = json.at("reasons").get<std::vector<std::string>>();
        read_explanation(json, results);
        results.events = count_from(json.at("events"));
        for (const Json& check : json.at("checks")) {
            results.checks.push_back(check_from(check));
        }
        read_happenings(json, results);
        results.remarks = json.value("remarks", std::vector<std::string>());
        results.arguments = json.value("arguments", std::vector<std::string>());
        results.node_binary = json.value("node_binary", "");
        results.plan_given = json.value("plan_given", false);
        results.ended_at_violation = json.value("ended_at_violation", false);
        if (const auto interrupted = json.find("interrupted"); interrupted != json.end()) {
            results.interrupted_after = from_ms(interrupted->at("after_ms"));
        }
        if (const auto measured = json.find("reproduction"); measured != json.end()) {
            results.reproduction =
                Reproduction{.check = measured->at("check").get<std::string>(),
                             .failed = count_from(measured->at("failed")),
                             .runs = count_from(measured->at("runs")),
                             .failed_before = count_from(measured->at("failed_before")),
                             .runs_before = count_from(measured->at("runs_before"))};
        }
        results.shrunk_to = shrinkage_from(json, "shrunk_to");
        results.shrunk_from = shrinkage_from(json, "shrunk_from");
    } catch (const std::exception& error) {
        throw Failure(name + ": not the results of a run: " + error.what());
    }
    return results;
}

}  // namespace squall::harness::report
