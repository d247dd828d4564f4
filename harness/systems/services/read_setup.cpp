// Reads the steps that follow the start of nodes, and the values that they capture.
//
// A captured value is a setting that becomes known late: the definition is read again with it.
#include <algorithm>
#include <array>
#include <iterator>

#include "harness/systems/services/description_fields.hpp"

namespace squall::harness::services {

namespace {

bool has_uncaptured(const std::string& text) {
    return text.find(uncaptured) != std::string::npos;
}

SetupStep read_repeated_step(TomlFields& fields,
                             const Description& service,
                             const Hook& hook,
                             bool always_named) {
    SetupStep step;
    step.request = read_hook(fields, names_of_a_node(service), service, hook, always_named);
    Pattern checked;
    read_pattern(fields, "answer", checked, {{"nodes", "3"}});
    fields.read("answer", step.answer);
    return step;
}

Names read_captures(TomlFields& step, const Description& service) {
    constexpr std::array<std::string_view, 14> of_requests{"key",
                                                           "value",
                                                           "old",
                                                           "version",
                                                           "end",
                                                           "after",
                                                           "next",
                                                           "id",
                                                           "pid",
                                                           "position",
                                                           "session",
                                                           "lock",
                                                           "holder",
                                                           "origin"};
    Names captures;
    if (!step.has("capture")) {
        return captures;
    }
    TomlFields fields = step.table("capture");
    for (const TomlMember& member : step.find("capture")->members) {
        const std::string& name = member.key;
        if (!unknown_name("{" + name + "}", {}) || names_of_a_node(service).contains(name) ||
            std::ranges::count(of_requests, name) > 0) {
            fields.fail(name, "must be a new placeholder of lower-case letters, digits and _");
        }
        std::string& place = captures[name];
        fields.read(name, place);
        Pattern pattern;
        if (place.starts_with('/')) {
            read_pointer(fields, name, place);
            continue;
        }
        read_pattern(fields, name, pattern);
        if (!pattern.has_group()) {
            fields.fail(name, "must be a JSON pointer, or a pattern with a group");
        }
    }
    return captures;
}

/// Returns whether a text that is needed before the setup uses a captured value.
bool starts_with_capture(const Description& service) {
    std::vector<std::string> texts = service.command;
    for (const auto* words : {&service.join, &service.client_command}) {
        texts.insert(texts.end(), words->begin(), words->end());
    }
    if (service.prepare) {
        std::ranges::copy(service.prepare->command, std::back_inserter(texts));
    }
    for (const auto* values : {&service.environment, &service.files}) {
        for (const auto& [name, text] : *values) {
            texts.push_back(text);
        }
    }
    for (const auto& [name, list] : service.lists) {
        texts.push_back(list.each);
    }
    return std::ranges::any_of(texts, has_uncaptured);
}

}  // namespace

bool awaits_capture(const RequestText& request) {
    return has_uncaptured(request.path) || has_uncaptured(request.body) ||
           std::ranges::any_of(request.words, has_uncaptured) ||
           std::ranges::any_of(request.hook.command, has_uncaptured);
}

Names capture_values(const TomlNode& document, const std::string& file, const Names& captured) {
    Names values;
    TomlFields root(document, file, "");
    for (TomlFields& step : root.tables("setup", entries_max)) {
        const TomlNode* captures = step.find("capture");
        for (std::size_t i = 0; captures != nullptr && i < captures->members.size(); ++i) {
            const std::string& name = captures->members[i].key;
            const auto known = captured.find(name);
            values[name] = known == captured.end() ? uncaptured : known->second;
        }
    }
    return values;
}

void read_setup(TomlFields& root, Description& target) {
    std::vector<TomlFields> steps = root.tables("setup", entries_max);
    for (TomlFields& fields : steps) {
        std::string on = "first";
        fields.read("on", on);
        if (on != "first" && on != "others" && on != "each") {
            fields.fail("on", R"(must be "first", "others" or "each")");
        }
        SetupStep step = read_repeated_step(
            fields, target, {.name = "setup", .timeout = target.ready_within}, false);
        step.first = on != "others";
        step.others = on != "first";
        step.captures = read_captures(fields, target);
        if (!step.captures.empty() && starts_with_capture(target)) {
            fields.fail("capture",
                        "is used in [node], a list or client.command, which come before the setup; "
                        "use it only in requests and hooks");
        }
        if (!step.captures.empty() && !target.join.empty()) {
            fields.fail("capture",
                        "cannot be combined with node.join, whose requests come before the setup; "
                        "let a setup step join the nodes");
        }
        fields.finish();
        target.setup.push_back(std::move(step));
    }
    if (TomlFields node = root.table("node"); node.has("after_start")) {
        TomlFields fields = node.table("after_start");
        target.after_start = read_repeated_step(fields, target, {.name = "node.after_start"}, true);
        fields.finish();
    }
}

}  // namespace squall::harness::services
