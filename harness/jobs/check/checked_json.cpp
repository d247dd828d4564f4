// The JSON form of a `CheckedFile`, which `--json` prints and child processes send to their parent.
#include <nlohmann/json.hpp>

#include "harness/jobs/check/check_file.hpp"

namespace squall::harness::check {

namespace {

using Json = nlohmann::ordered_json;

/// Calls `field` with the name and the value of each field that follows the verdict in JSON.
void checked_fields(auto& checked, const auto& field) {
    field("format", checked.format);
    field("model", checked.model);
    field("init", checked.initial);
    field("operations", checked.operations);
    field("keys", checked.keys);
    field("engine", checked.engine);
    field("read_ms", checked.read_ms);
    field("check_ms", checked.check_ms);
    field("peak_mb", checked.peak_mb);
    field("reason", checked.reason);
    field("details", checked.details);
    field("warnings", checked.warnings);
    field("check", checked.check);
    field("interpretation", checked.interpretation);
}

}  // namespace

std::string to_json(const CheckedFile& checked) {
    Json json;
    json["squall_check"] = 1;
    json["file"] = checked.file;
    json["verdict"] = checked.error.empty() ? Json(checker::to_string(checked.verdict)) : Json();
    if (!checked.error.empty()) {
        json["error"] = checked.error;
    }
    checked_fields(checked, [&](const char* name, const auto& value) { json[name] = value; });
    if (!checked.ignored.empty()) {
        json["ignored_checks"] = checked.ignored;
        json["ignored_violations"] = checked.ignored_violations;
    }
    if (!checked.transactions.empty()) {
        json.update(Json::parse(checked.transactions));
    }
    return json.dump(-1, ' ', false, Json::error_handler_t::replace);
}

CheckedFile checked_file_of(std::string_view text) {
    const Json json = Json::parse(text);
    CheckedFile checked;
    checked.file = json.at("file").get<std::string>();
    checked.error = json.value("error", "");
    const std::string verdict = json.at("verdict").is_string() ? json.at("verdict") : "unknown";
    for (const checker::Verdict candidate :
         {checker::Verdict::valid, checker::Verdict::unknown, checker::Verdict::invalid}) {
        if (verdict == checker::to_string(candidate)) {
            checked.verdict = candidate;
        }
    }
    checked_fields(checked, [&](const char* name, auto& value) { json.at(name).get_to(value); });
    checked.ignored = json.value("ignored_checks", checked.ignored);
    checked.ignored_violations = json.value("ignored_violations", checked.ignored_violations);
    if (json.contains("consistency_model")) {
        checked.consistency = json.at("consistency_model").get<std::string>();
        Json more;
        for (const char* field : {"consistency_model", "findings", "violated", "may_hold"}) {
            more[field] = json.at(field);
        }
        checked.transactions = more.dump();
    }
    return checked;
}

}  // namespace squall::harness::check
