#include "harness/verdict/report/results_json.hpp"

#include <nlohmann/json.hpp>

#include "harness/verdict/report/words.hpp"

namespace squall::harness::report {
namespace {

using Json = nlohmann::ordered_json;

Json counts_json(const OperationCounts& counts) {
    return {{"ok", counts.ok}, {"fail", counts.fail}, {"info", counts.info}};
}

Json linearization_json(const checker::PartialLinearization& linearization) {
    Json steps = Json::array();
    for (const checker::LinearizedStep& step : linearization.steps) {
        steps.push_back({step.operation, step.state});
    }
    Json blocked = Json::array();
    for (const checker::Blocked& operation : linearization.blocked) {
        blocked.push_back({operation.operation, operation.why});
    }
    return {{"initial", linearization.initial}, {"steps", steps}, {"blocked", blocked}};
}

Json check_json(const checker::Check& check) {
    Json json = {{"name", check.name},
                 {"detector", check.detector},
                 {"verdict", checker::to_string(check.verdict)},
                 {"reason", check.reason},
                 {"details", check.details},
                 {"evidence", check.evidence},
                 {"budget_used", {{"steps", check.spent.steps}, {"bytes", check.spent.bytes}}}};
    if (check.idle) {
        json["nothing_to_judge"] = true;
    }
    if (check.anomaly) {
        json["case"] = name_of(*check.anomaly);
    }
    for (const checker::TraceEventId& event : check.traced) {
        json["traced"].push_back(
            {{"node", event.node}, {"life", event.incarnation}, {"event", event.sequence}});
    }
    if (check.node != 0) {
        json["node"] = check.node;
    }
    if (check.linearization) {
        json["linearization"] = linearization_json(*check.linearization);
    }
    if (!check.rule.empty()) {
        json["rule"] = check.rule;
    }
    if (!check.headline.empty()) {
        json["headline"] = check.headline;
    }
    for (const checker::QuotedMessage& message : check.messages) {
        json["messages"].push_back({{"from", message.from},
                                    {"to", message.to},
                                    {"sent_ns", message.sent.count()},
                                    {"text", message.text}});
    }
    if (!check.deviations.empty()) {
        json["deviations"] = check.deviations;
    }
    if (check.ignored) {
        json["ignored"] = true;
    }
    return json;
}

Json faults_json(const Results& results) {
    Json faults = Json::object();
    for (const auto& [name, summary] : results.faults) {
        faults[name] = {{"injected", summary.injected},
                        {"skipped", summary.skipped},
                        {"effect", summary.effect}};
    }
    return faults;
}

double milliseconds(Duration duration) {
    return static_cast<double>(duration.count() / 1000) / 1000.0;
}

Json basis_json(const Basis& basis) {
    Json json{{"seconds", basis.serving.seconds},
              {"seconds_with_writes", basis.serving.with_writes},
              {"writes_acknowledged", basis.writes_acknowledged},
              {"writes_verified", basis.writes_verified},
              {"replicas_compared_by", name_of(basis.replica_method)},
              {"replicas_compared", basis.replicas},
              {"leader_changes", basis.leader_changes ? Json(*basis.leader_changes) : Json()},
              {"fault_classes_left_out", basis.faults_left_out}};
    if (const auto& exposure = basis.exposure) {
        json["window_ms"] = milliseconds(exposure->window);
        json["windows"] = exposure->windows;
        json["windows_with_writes"] = exposure->windows_with_writes;
        json["under_faults_ms"] = milliseconds(exposure->under_faults);
        json["fault_class_ms"] = Json::object();
        for (const auto& [name, time] : exposure->by_class) {
            json["fault_class_ms"][name] = milliseconds(time);
        }
        json["writes_under_faults"] = exposure->writes;
        json["writes_verified_under_faults"] = exposure->writes_verified;
        json["late_responses"] = basis.timeouts.late;
        json["unanswered_requests"] = basis.timeouts.unanswered;
        json["failed_over"] = basis.failed_over ? Json(*basis.failed_over) : Json();
    }
    for (const checker::RuleStatus& status : basis.rules) {
        Json& rule = json["rules"].emplace_back(
            Json{{"rule", status.rule}, {"checked", status.missing.empty()}});
        if (!status.missing.empty()) {
            rule["missing"] = status.missing;
        }
    }
    return json;
}

Json size_json(const RunSize& size) {
    return {{"faults", size.faults},
            {"operations", size.operations},
            {"nodes", size.nodes},
            {"time_limit_ms", milliseconds(size.length)}};
}

Json shrinkage_json(const Shrinkage& shrinkage) {
    return {{"before", size_json(shrinkage.before)},
            {"after", size_json(shrinkage.after)},
            {"complete", shrinkage.complete},
            {"failed", shrinkage.failed},
            {"runs", shrinkage.runs}};
}

}  // namespace

namespace {

void add_replay(const Results& results, Json& json) {
    if (!results.node_binary.empty()) {
        json["node_binary"] = results.node_binary;
    }
    if (const std::vector<std::string> flags = replay_flags(results); !flags.empty()) {
        json["replay_flags"] = flags;
    }
}

Json tested_json(const Tested& tested) {
    Json json{{"name", tested.name}, {"version", tested.version}};
    if (!tested.previous.empty()) {
        json["previous_version"] = tested.previous;
    }
    if (!tested.library.empty()) {
        json["library"] = tested.library;
    }
    if (!tested.settings.empty()) {
        json["settings"] = tested.settings;
    }
    return json;
}

void add_quotes(const char* field, const std::vector<NodeQuote>& quotes, Json& json) {
    for (const NodeQuote& quote : quotes) {
        Json& added = json[field].emplace_back(Json{{"node", quote.node},
                                                    {"text", quote.text},
                                                    {"count", quote.count},
                                                    {"first_ms", milliseconds(quote.first)},
                                                    {"last_ms", milliseconds(quote.last)}});
        if (quote.warning) {
            added["warning"] = true;
        }
    }
}

void add_explanation(const Results& results, Json& json) {
    if (results.cause) {
        json["cause"] = {{"sentence", results.cause->sentence},
                         {"severity", name_of(results.cause->severity)}};
        if (!results.cause->check.empty()) {
            json["cause"]["check"] = results.cause->check;
        }
    }
    if (results.tested) {
        json["system"] = tested_json(*results.tested);
    }
    add_quotes("log_excerpts", results.log_excerpts, json);
    add_quotes("error_responses", results.error_responses, json);
}

}  // namespace

std::string results_json(const Results& results) {
    Json by_function = Json::object();
    for (const auto& [function, counts] : results.by_function) {
        by_function[function] = counts_json(counts);
    }
    Json checks = Json::array();
    for (const checker::Check& check : results.checks) {
        checks.push_back(check_json(check));
    }
    Json json = {
        {"squall_results", results_version},
        {"verdict", to_string(results.verdict)},
        {"reasons", results.reasons},
        {"checks", checks},
        {"operations",
         {{"main", counts_json(results.operations)},
          {"by_function", by_function},
          {"final_reads", counts_json(results.final_reads)}}},
        {"faults", faults_json(results)},
        {"events", results.events},
        {"command", results.command},
        {"seed", results.plan.seed},
        {"version", results.version},
        {"timings",
         {{"elapsed_ms", milliseconds(results.elapsed)},
          {"monotonic_origin_ns", results.monotonic_origin.count()},
          {"ok_operations_per_second", results.operations_per_second},
          {"loop_lag_max_ms", milliseconds(results.lag.loop_lag_max)},
          {"loop_lag_recovery_max_ms", milliseconds(results.lag.loop_lag_recovery_max)},
          {"cpu_steal", results.lag.cpu_steal}}},
    };
    if (results.basis) {
        json["basis"] = basis_json(*results.basis);
    }
    add_explanation(results, json);
    if (results.interrupted_after) {
        json["interrupted"] = {{"after_ms", milliseconds(*results.interrupted_after)},
                               {"of_ms", milliseconds(results.plan.time_limit)}};
    }
    if (results.ended_at_violation) {
        json["ended_at_violation"] = true;
    }
    if (!results.remarks.empty()) {
        json["remarks"] = results.remarks;
    }
    if (!results.arguments.empty()) {
        json["arguments"] = results.arguments;
    }
    if (results.plan_given) {
        json["plan_given"] = true;
    }
    add_replay(results, json);
    if (results.reproduction) {
        json["reproduction"] = {{"check", results.reproduction->check},
                                {"failed", results.reproduction->failed},
                                {"runs", results.reproduction->runs},
                                {"failed_before", results.reproduction->failed_before},
                                {"runs_before", results.reproduction->runs_before}};
    }
    if (results.shrunk_to) {
        json["shrunk_to"] = shrinkage_json(*results.shrunk_to);
    }
    if (results.shrunk_from) {
        json["shrunk_from"] = shrinkage_json(*results.shrunk_from);
    }
    // A node's last words may hold any bytes.
    return json.dump(2, ' ', false, Json::error_handler_t::replace) + "\n";
}

}  // namespace squall::harness::report
