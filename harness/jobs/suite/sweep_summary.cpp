#include "harness/jobs/suite/sweep_summary.hpp"

#include <nlohmann/json.hpp>

#include "harness/run/plan/json_fields.hpp"
#include "harness/support/failure.hpp"
#include "history/format_version.hpp"
#include "history/text_input.hpp"

namespace squall::harness::suite {
namespace {

using Json = JsonFields::Json;

std::set<std::string> read_classes(JsonFields& fields, const char* key) {
    std::set<std::string> classes;
    if (const Json* names = fields.find(key)) {
        for (const Json& name : fields.array(key, *names)) {
            if (!name.is_string()) {
                fields.fail(key, "must be a list of strings");
            }
            classes.insert(name.get<std::string>());
        }
    }
    return classes;
}

}  // namespace

std::string to_json(const SweepSummary& summary) {
    Json covered = Json::array();
    for (const auto& [pair, times] : summary.covered) {
        covered.push_back({{"fault", pair.first}, {"state", pair.second}, {"times", times}});
    }
    Json json{{"squall_sweep", sweep_version},
              {"verdict", summary.verdict},
              {"first_seed", summary.first_seed},
              {"seeds", summary.seeds},
              {"unknown", summary.unknown},
              {"hollow", summary.hollow},
              {"ok_operations", summary.ok_operations},
              {"simulated_s", summary.simulated_s},
              {"effective", summary.effective},
              {"fault_states", std::move(covered)}};
    if (!summary.untried.empty()) {
        json["untried"] = summary.untried;
        json["lacks_only_untried"] = summary.lacks_only_untried;
    }
    if (summary.missing_pairs) {
        json["missing_pairs"] = *summary.missing_pairs;
    }
    if (!summary.library.empty()) {
        json["library"] = summary.library;
    }
    if (!summary.note.empty()) {
        json["note"] = summary.note;
    }
    for (const checker::RuleStatus& status : summary.rules) {
        Json& rule = json["rules"].emplace_back(
            Json{{"rule", status.rule}, {"checked", status.missing.empty()}});
        if (!status.missing.empty()) {
            rule["missing"] = status.missing;
        }
    }
    return json.dump(2) + "\n";
}

SweepSummary sweep_from_json(const std::string& text, const std::string& name) {
    constexpr std::size_t depth_max = 8;
    if (history::nests_deeper(text, depth_max) || !history::why_not_json(text).empty()) {
        throw Failure(name + ": is not a summary of a sweep");
    }
    const Json json = Json::parse(text);
    if (!json.is_object()) {
        throw Failure(name + ": is not a summary of a sweep");
    }
    JsonFields fields(json, name, "");
    std::uint64_t version = 0;
    fields.read_unsigned("squall_sweep", version);
    if (version != sweep_version) {
        fields.fail("squall_sweep", history::unread_version(version, sweep_version));
    }
    SweepSummary summary;
    fields.read("verdict", summary.verdict);
    fields.read("note", summary.note);
    fields.read_unsigned("first_seed", summary.first_seed);
    fields.read_unsigned("seeds", summary.seeds);
    fields.read_unsigned("unknown", summary.unknown);
    fields.read_unsigned("hollow", summary.hollow);
    fields.read_unsigned("ok_operations", summary.ok_operations);
    fields.read_number("simulated_s", summary.simulated_s, 0, 1e15);
    summary.effective = read_classes(fields, "effective");
    summary.untried = read_classes(fields, "untried");
    fields.read("lacks_only_untried", summary.lacks_only_untried);
    if (const Json* states = fields.find("fault_states"); states != nullptr && states->is_array()) {
        for (const Json& entry : *states) {
            if (!entry.is_object()) {
                fields.fail("fault_states", "must be a list of objects");
            }
            JsonFields state(entry, name, "fault_states[]");
            std::string fault;
            std::string met;
            std::uint64_t times = 0;
            state.read("fault", fault);
            state.read("state", met);
            state.read_unsigned("times", times);
            state.finish();
            summary.covered[{fault, met}] += times;
        }
    }
    static_cast<void>(fields.find("missing_pairs"));  // For people; suites do not use it.
    static_cast<void>(fields.find("rules"));
    static_cast<void>(fields.find("library"));
    fields.finish();
    return summary;
}

}  // namespace squall::harness::suite
