// results.json. Each map_result() describes a type for both reading and writing.
#include "harness/verdict/report/results_json.hpp"

#include <array>
#include <cmath>
#include <concepts>
#include <cstdint>
#include <map>
#include <utility>
#include <vector>

#include <nlohmann/json.hpp>

#include "checker/former_words.hpp"
#include "harness/support/failure.hpp"
#include "harness/verdict/report/results_load.hpp"
#include "harness/verdict/report/words.hpp"
#include "history/format_version.hpp"
#include "history/text_input.hpp"

namespace squall::harness::report {
namespace {

using Json = nlohmann::ordered_json;

constexpr std::size_t depth_max = 16;
constexpr std::size_t stored_quotes_max = 1000;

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

Duration from_ms(const Json& json) {
    constexpr double year = 365.0 * 86'400'000;
    const auto ms = json.get<double>();
    if (!(ms >= 0 && ms <= year)) {
        throw Failure("a duration is not from 0 to a year");
    }
    return Duration(std::llround(ms * 1e6));
}

double milliseconds(Duration duration) {
    return static_cast<double>(duration.count() / 1000) / 1000.0;
}

/// A JSON value that is being read or written: exactly one pointer is set. Fields are written in
/// the order of the calls, and adding one invalidates the ResultFields of its siblings.
struct ResultFields {
    const Json* input = nullptr;
    Json* output = nullptr;

    [[nodiscard]] bool reading() const { return input != nullptr; }

    /// Whether the file has the field. For a writer, `written` decides.
    [[nodiscard]] bool has(const char* name, bool written) const {
        return reading() ? input->contains(name) : written;
    }

    /// `key` is a name or an index.
    [[nodiscard]] ResultFields at(auto key) const {
        return reading() ? ResultFields{.input = &input->at(key)}
                         : ResultFields{.output = &(*output)[key]};
    }

    void always(const char* name, auto& value) const { map_result(at(name), value); }

    /// The field is absent while it is zero, false or empty.
    void if_set(const char* name, auto& value) const {
        bool is_set = false;
        if constexpr (requires { value.empty(); }) {
            is_set = !value.empty();
        } else {
            is_set = !!value;
        }
        if (has(name, is_set)) {
            always(name, value);
        }
    }

    template <typename Value>
    void nullable(const char* name, std::optional<Value>& value) const {
        const ResultFields field = at(name);
        if (reading() ? !field.input->is_null() : value.has_value()) {
            map_result(field, value);
        }
    }

    /// Reads or writes a converted value, and returns it.
    template <typename Value>
    [[nodiscard]] Value as(const char* name, const auto& value) const {
        Value converted(value);
        always(name, converted);
        return converted;
    }

    /// A field that readers ignore.
    void write_only(const char* name, Json value) const {
        if (!reading()) {
            (*output)[name] = std::move(value);
        }
    }
};

template <typename Value>
    requires std::is_arithmetic_v<Value> || std::same_as<Value, std::string>
void map_result(ResultFields fields, Value& value) {
    if (!fields.reading()) {
        *fields.output = value;
    } else if constexpr (std::integral<Value> && !std::same_as<Value, bool>) {
        value = integer<Value>(*fields.input);
    } else {
        value = fields.input->get<Value>();
    }
}

void map_result(ResultFields fields, Duration& value) {
    if (fields.reading()) {
        value = from_ms(*fields.input);
    } else {
        *fields.output = milliseconds(value);
    }
}

template <typename Value>
void map_result(ResultFields fields, std::optional<Value>& value) {
    map_result(fields, value ? *value : value.emplace());
}

template <typename Value>
void map_result(ResultFields fields, std::vector<Value>& values) {
    if (!fields.reading()) {
        *fields.output = Json::array();
        for (Value& value : values) {
            map_result(ResultFields{.output = &fields.output->emplace_back()}, value);
        }
    } else if constexpr (std::same_as<Value, std::string>) {
        fields.input->get_to(values);
    } else {
        for (const Json& json : *fields.input) {
            map_result(ResultFields{.input = &json}, values.emplace_back());
        }
    }
}

template <typename Value>
void map_result(ResultFields fields, std::map<std::string, Value>& values) {
    if (fields.reading()) {
        for (const auto& [name, json] : fields.input->items()) {
            map_result(ResultFields{.input = &json}, values[name]);
        }
        return;
    }
    *fields.output = Json::object();
    for (auto& [name, value] : values) {
        map_result(fields.at(name), value);
    }
}

void map_result(ResultFields fields, OperationCounts& counts) {
    fields.always("ok", counts.ok);
    fields.always("fail", counts.fail);
    fields.always("info", counts.info);
}

void map_result(ResultFields fields, FaultSummary& summary) {
    fields.always("injected", summary.injected);
    fields.always("skipped", summary.skipped);
    fields.always("effect", summary.effect);
}

void map_result(ResultFields fields, checker::LinearizedStep& step) {
    map_result(fields.at(0U), step.operation);
    map_result(fields.at(1U), step.state);
}

void map_result(ResultFields fields, checker::Blocked& blocked) {
    map_result(fields.at(0U), blocked.operation);
    map_result(fields.at(1U), blocked.why);
}

void map_result(ResultFields fields, checker::PartialLinearization& linearization) {
    fields.always("initial", linearization.initial);
    fields.always("steps", linearization.steps);
    fields.always("blocked", linearization.blocked);
}

void map_result(ResultFields fields, checker::TraceEventId& event) {
    fields.always("node", event.node);
    fields.always("life", event.incarnation);
    fields.always("event", event.sequence);
}

void map_result(ResultFields fields, checker::QuotedMessage& message) {
    constexpr Time year = std::chrono::days(365);
    fields.always("from", message.from);
    fields.always("to", message.to);
    message.sent = Time(fields.as<std::int64_t>("sent_ns", message.sent.count()));
    if (fields.reading() && (message.sent < -year || message.sent > year)) {
        throw Failure("messages: sent_ns must be within a year of the start");
    }
    fields.always("text", message.text);
}

void map_result(ResultFields fields, checker::Check& check) {
    using checker::Verdict;
    constexpr std::array verdicts{Verdict::valid, Verdict::unknown, Verdict::invalid};
    fields.always("name", check.name);
    fields.always("detector", check.detector);
    check.verdict = one_of(verdicts, fields.as<std::string>("verdict", to_string(check.verdict)));
    fields.always("reason", check.reason);
    fields.always("details", check.details);
    fields.always("evidence", check.evidence);
    fields.at("budget_used").always("steps", check.spent.steps);
    fields.at("budget_used").always("bytes", check.spent.bytes);
    fields.if_set("nothing_to_judge", check.idle);
    if (fields.has("case", check.anomaly.has_value())) {
        // One of a later squall is none here.
        check.anomaly = checker::find_anomaly(
            fields.as<std::string>("case", check.anomaly ? name_of(*check.anomaly) : ""));
    }
    fields.if_set("traced", check.traced);
    fields.if_set("node", check.node);
    fields.if_set("linearization", check.linearization);
    fields.if_set("rule", check.rule);
    fields.if_set("headline", check.headline);
    fields.if_set("messages", check.messages);
    fields.if_set("deviations", check.deviations);
    fields.if_set("ignored", check.ignored);
    if (fields.reading()) {
        if (check.messages.size() > stored_quotes_max) {
            throw Failure("messages: a check may quote at most " +
                          std::to_string(stored_quotes_max));
        }
        checker::read_former_words(check);
    }
}

void map_result(ResultFields fields, RunSize& size) {
    fields.always("faults", size.faults);
    fields.always("operations", size.operations);
    fields.always("nodes", size.nodes);
    fields.always("time_limit_ms", size.length);
}

void map_result(ResultFields fields, Shrinkage& shrinkage) {
    fields.always("before", shrinkage.before);
    fields.always("after", shrinkage.after);
    fields.always("complete", shrinkage.complete);
    fields.always("failed", shrinkage.failed);
    fields.always("runs", shrinkage.runs);
}

void map_result(ResultFields fields, Reproduction& reproduction) {
    fields.always("check", reproduction.check);
    fields.always("failed", reproduction.failed);
    fields.always("runs", reproduction.runs);
    fields.always("failed_before", reproduction.failed_before);
    fields.always("runs_before", reproduction.runs_before);
}

void map_result(ResultFields fields, checker::RuleStatus& status) {
    fields.always("rule", status.rule);
    fields.write_only("checked", status.missing.empty());
    fields.if_set("missing", status.missing);
}

void map_result(ResultFields fields, Basis& basis) {
    fields.always("seconds", basis.serving.seconds);
    fields.always("seconds_with_writes", basis.serving.with_writes);
    fields.always("writes_acknowledged", basis.writes_acknowledged);
    fields.always("writes_verified", basis.writes_verified);
    const auto method =
        fields.as<std::string>("replicas_compared_by", name_of(basis.replica_method));
    basis.replica_method = find_replica_method(method).value_or(ReplicaMethod::none);
    fields.always("replicas_compared", basis.replicas);
    fields.nullable("leader_changes", basis.leader_changes);
    fields.always("fault_classes_left_out", basis.faults_left_out);
    if (fields.has("window_ms", basis.exposure.has_value())) {
        Exposure& exposure = basis.exposure ? *basis.exposure : basis.exposure.emplace();
        fields.always("window_ms", exposure.window);
        fields.always("windows", exposure.windows);
        fields.always("windows_with_writes", exposure.windows_with_writes);
        fields.always("under_faults_ms", exposure.under_faults);
        fields.always("fault_class_ms", exposure.by_class);
        fields.always("writes_under_faults", exposure.writes);
        fields.always("writes_verified_under_faults", exposure.writes_verified);
        fields.always("late_responses", basis.timeouts.late);
        fields.always("unanswered_requests", basis.timeouts.unanswered);
        fields.nullable("failed_over", basis.failed_over);
    }
    fields.if_set("rules", basis.rules);
}

void map_result(ResultFields fields, Tested& tested) {
    fields.always("name", tested.name);
    fields.always("version", tested.version);
    fields.if_set("previous_version", tested.previous);
    fields.if_set("library", tested.library);
    fields.if_set("settings", tested.settings);
}

void map_result(ResultFields fields, Clue& clue) {
    fields.always("label", clue.label);
    fields.always("lines", clue.lines);
    fields.if_set("at_ms", clue.at);
    fields.if_set("node", clue.node);
}

void map_result(ResultFields fields, NodeQuote& quote) {
    fields.always("node", quote.node);
    fields.always("text", quote.text);
    fields.always("count", quote.count);
    fields.always("first_ms", quote.first);
    fields.always("last_ms", quote.last);
    fields.if_set("warning", quote.warning);
}

void map_result(ResultFields fields, std::optional<Headline>& cause) {
    if (fields.reading()) {
        const auto severity = find_severity(fields.input->at("severity").get<std::string>());
        if (!severity) {
            return;  // A later squall may know others.
        }
        cause.emplace().severity = *severity;
    }
    fields.always("sentence", cause->sentence);
    fields.write_only("severity", name_of(cause->severity));
    fields.if_set("check", cause->check);
}

void map_node_quotes(ResultFields fields, const char* name, std::vector<NodeQuote>& quotes) {
    fields.if_set(name, quotes);
    if (fields.reading() && quotes.size() > stored_quotes_max) {
        throw Failure(std::string(name) + ": has more than 1000 entries");
    }
}

void map_timings(ResultFields fields, Results& results) {
    fields.always("elapsed_ms", results.elapsed);
    // Absent in runs that were kept before it was recorded.
    if (fields.has("monotonic_origin_ns", true)) {
        Time& origin = results.monotonic_origin;
        origin = Time(fields.as<std::int64_t>("monotonic_origin_ns", origin.count()));
        if (fields.reading() && origin < Time::zero()) {
            throw Failure("monotonic_origin_ns is negative");
        }
    }
    fields.always("ok_operations_per_second", results.operations_per_second);
    fields.always("loop_lag_max_ms", results.lag.loop_lag_max);
    fields.always("loop_lag_recovery_max_ms", results.lag.loop_lag_recovery_max);
    fields.always("cpu_steal", results.lag.cpu_steal);
}

void map_result(ResultFields fields, Results& results) {
    constexpr std::array verdicts{
        RunVerdict::valid, RunVerdict::unknown, RunVerdict::invalid, RunVerdict::void_run};
    results.verdict =
        one_of(verdicts, fields.as<std::string>("verdict", to_string(results.verdict)));
    fields.always("reasons", results.reasons);
    fields.always("checks", results.checks);
    fields.at("operations").always("main", results.operations);
    fields.at("operations").always("by_function", results.by_function);
    fields.at("operations").always("final_reads", results.final_reads);
    fields.always("faults", results.faults);
    fields.always("events", results.events);
    fields.always("command", results.command);
    fields.write_only("seed", results.plan.seed);
    fields.always("version", results.version);
    map_timings(fields.at("timings"), results);
    fields.if_set("basis", results.basis);
    fields.if_set("cause", results.cause);
    fields.if_set("clues", results.clues);
    fields.if_set("system", results.tested);
    map_node_quotes(fields, "log_excerpts", results.log_excerpts);
    map_node_quotes(fields, "error_responses", results.error_responses);
    if (fields.has("interrupted", results.interrupted_after.has_value())) {
        fields.at("interrupted").always("after_ms", results.interrupted_after);
        fields.at("interrupted").write_only("of_ms", milliseconds(results.plan.time_limit));
    }
    fields.if_set("ended_at_violation", results.ended_at_violation);
    fields.if_set("remarks", results.remarks);
    fields.if_set("arguments", results.arguments);
    fields.if_set("plan_given", results.plan_given);
    fields.if_set("node_binary", results.node_binary);
    if (!fields.reading()) {
        std::vector<std::string> flags = replay_flags(results);
        fields.if_set("replay_flags", flags);
    }
    fields.if_set("reproduction", results.reproduction);
    fields.if_set("shrunk_to", results.shrunk_to);
    fields.if_set("shrunk_from", results.shrunk_from);
}

}  // namespace

std::string results_json(const Results& results) {
    Json json{{"squall_results", results_version}};
    Results copy = results;
    map_result({.output = &json}, copy);
    // A node's last words may hold any bytes.
    return json.dump(2, ' ', false, Json::error_handler_t::replace) + "\n";
}

Results results_from_json(const std::string& text, const std::string& name, Plan plan) {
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
        map_result({.input = &json}, results);
    } catch (const std::exception& error) {
        throw Failure(name + ": not the results of a run: " + error.what());
    }
    return results;
}

}  // namespace squall::harness::report
