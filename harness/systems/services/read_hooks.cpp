// Reads the parts of a definition that run the user's own code.
#include <algorithm>
#include <array>
#include <csignal>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "harness/systems/services/description_fields.hpp"
#include "nemesis/restart.hpp"

namespace squall::harness::services {

namespace {

constexpr double hook_timeout_max_s = 3600;

Hook read_command_hook(TomlFields fields, const KnownNames& known, Hook hook) {
    hook.command = read_command(fields, "command", known);
    read_duration(fields, "timeout", hook.timeout, hook_timeout_max_s);
    fields.finish();
    return hook;
}

KnownNames names_of_an_empty_node(const Description& service) {
    KnownNames known = names_of_a_node(service);
    known.insert("origin");
    return known;
}

void read_files(TomlFields& node, Description& target) {
    for (TomlFields& file : node.tables("file", entries_max)) {
        std::string name;
        std::string text;
        file.read("name", name);
        file.read("text", text);
        if (name.empty() || name == "." || name == ".." || name.find('/') != std::string::npos) {
            file.fail("name", R"(must be a file name without a directory, such as "node.conf")");
        }
        require_names(file, "text", text, names_of_an_empty_node(target));
        if (!target.files.emplace(name, text).second) {
            file.fail("name", "is the name of an earlier file; choose another");
        }
        file.finish();
    }
}

void read_stop(TomlFields stop, Description& target) {
    constexpr std::array<std::pair<std::string_view, int>, 3> signals{
        {{"TERM", SIGTERM}, {"INT", SIGINT}, {"HUP", SIGHUP}}};
    GracefulStop& read = target.stop.emplace();
    read.hook.name = "node.stop";
    if (stop.has("command") && stop.has("signal")) {
        stop.fail("signal", "cannot be combined with command; keep one of them");
    }
    if (stop.has("command")) {
        KnownNames known = names_of_a_node(target);
        known.insert("pid");
        read.hook.command = read_command(stop, "command", known);
    }
    std::string name = "TERM";
    stop.read("signal", name);
    const auto* found = std::ranges::find(signals, name, &decltype(signals)::value_type::first);
    if (found == signals.end()) {
        stop.fail("signal", R"(must be "TERM", "INT" or "HUP")");
    }
    read.signal = found->second;
    read_duration(stop, "timeout", read.hook.timeout, hook_timeout_max_s);
    stop.finish();
}

void read_targets(TomlFields& fields, nemesis::UserFaultSpec& spec) {
    constexpr std::array shapes{"one", "leader", "followers", "minority", "majority", "all"};
    std::vector<Placed> named;
    fields.read_texts("on", named, shapes.size());
    if (!named.empty()) {
        spec.shapes.clear();
    }
    for (const Placed& shape : named) {
        if (std::ranges::find(shapes, shape.text) == shapes.end()) {
            fields.fail(shape, fmt::format("must be one of {}", fmt::join(shapes, ", ")));
        }
        spec.shapes.push_back(shape.text);
    }
}

DefinedFault read_fault(const std::string& name, TomlFields& fields, const Description& service) {
    if (name.empty() ||
        name.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789-_") != std::string::npos) {
        fields.fail("", "must be named with lower-case letters, digits, - and _");
    }
    // This list must not grow: a definition may have taken the name of a later class, and then
    // the name selects its own fault.
    constexpr auto reserved = std::to_array<std::string_view>({"all",
                                                               "none",
                                                               "partition",
                                                               "kill",
                                                               "pause",
                                                               "packet",
                                                               "ramp",
                                                               "clock",
                                                               "disk",
                                                               "member",
                                                               "transfer",
                                                               "duplicate",
                                                               "power",
                                                               "operator",
                                                               "corrupt",
                                                               "restart",
                                                               "upgrade",
                                                               "message"});
    if (std::ranges::count(reserved, name) != 0) {
        fields.fail("", "is the name of a built-in fault class; choose another");
    }
    if (!fields.has("inject")) {
        fields.fail("inject", R"(is missing; write for example inject.command = ["my-tool"])");
    }
    KnownNames known = names_of_a_node(service);
    known.insert({"pid", "position"});
    const auto step = [&](const char* field) {
        TomlFields table = fields.table(field);
        RequestText hook = read_hook(
            table, known, service, {.name = fmt::format("fault.{}.{}", name, field)}, true);
        table.finish();
        return hook;
    };
    DefinedFault fault;
    fault.spec.name = std::string(nemesis::user_prefix) + name;
    fault.inject = step("inject");
    if (fields.has("heal")) {
        fault.heal = step("heal");
    }
    constexpr double shortest = 0.05;
    double seconds = fault.heal ? 0 : shortest;  // Without a heal hook it ends with `inject`.
    fields.read_time("duration", seconds, shortest, 3600);
    fault.spec.duration = history::from_seconds(seconds);
    read_targets(fields, fault.spec);
    fields.read("default", fault.spec.usual);
    if (fields.has("tolerate")) {
        read_pattern(fields, "tolerate", fault.tolerate.emplace());
    }
    fields.finish();
    return fault;
}

void read_transfer(TomlFields transfer, Description& target) {
    if (!(target.status && target.status->tells_leader()) && target.leader_line().empty()) {
        transfer.fail("", "needs to know the leader; add [status] or log.leader");
    }
    KnownNames known = names_of_a_node(target);
    for (const std::string& name : names_of_one_node(target)) {
        known.insert("to_" + name);
    }
    if (target.status && !target.status->self.empty()) {
        known.insert("to_id");
    }
    target.transfer = read_hook(transfer, known, target, {.name = "transfer"}, true);
    transfer.finish();
}

void read_upgrade(TomlFields upgrade, Description& target) {
    target.upgrade_from = read_command(upgrade, "from", names_of_a_node(target));
    std::string name = "none";
    upgrade.read("rollback", name);
    const std::optional<nemesis::Rollback> rollback = nemesis::find_rollback(name);
    if (!rollback) {
        upgrade.fail("rollback", R"(must be "none", "full" or "partial")");
    }
    target.rollback = *rollback;
    upgrade.finish();
}

}  // namespace

KnownNames names_of_one_node(const Description& service) {
    KnownNames known{
        "node", "i", "host", "peer_port", "client_port", "data", "trace", "config", "folder"};
    for (const std::string& port : service.ports) {
        known.insert(port + "_port");
    }
    return known;
}

KnownNames names_of_a_node(const Description& service) {
    KnownNames known = names_of_one_node(service);
    known.insert({"first_host", "first_peer_port", "first_client_port", "first_config", "nodes"});
    for (const std::string& port : service.ports) {
        known.insert("first_" + port + "_port");
    }
    for (const auto& [name, list] : service.lists) {
        known.insert(name);
    }
    return known;
}

RequestText read_hook(TomlFields& fields,
                      const KnownNames& known,
                      const Description& service,
                      const Hook& defaults,
                      bool always_named) {
    constexpr std::array ways{"request", "command", "op"};
    if (std::ranges::count_if(ways, [&fields](const char* way) { return fields.has(way); }) > 1) {
        fields.fail(fields.has("op") ? "op" : "command", "keep one of request, command and op");
    }
    RequestText step;
    const bool plain = !fields.has("command") && !fields.has("op");
    if (plain) {
        step = read_request(fields, known, service.redis);
    }
    step.hook = defaults;
    if (fields.has("command")) {
        step.hook.command = read_command(fields, "command", known);
    }
    fields.read("op", step.hook.op);
    if (fields.has("op") && (service.client_command.empty() || step.hook.op.empty())) {
        fields.fail("op", R"(must name an operation of the client program (protocol "program"))");
    }
    if (plain && fields.has("port")) {
        std::string port;
        fields.read("port", port);
        const auto found = std::ranges::find(service.ports, port);
        if (found == service.ports.end()) {
            fields.fail("port", "is not among node.ports; add it there");
        }
        step.hook.port_offset = static_cast<std::uint16_t>(found - service.ports.begin() + 1);
    }
    if (plain && !always_named) {
        step.hook.name.clear();
    } else {
        step.hook.timeout = std::max(step.hook.timeout, usual_hook_timeout);
    }
    read_duration(fields, "timeout", step.hook.timeout, hook_timeout_max_s);
    return step;
}

void read_node_hooks(TomlFields& node, Description& target) {
    read_files(node, target);
    if (node.has("prepare")) {
        target.prepare =
            read_command_hook(node.table("prepare"),
                              names_of_an_empty_node(target),
                              {.name = "node.prepare", .timeout = target.ready_within});
    }
    if (node.has("stop")) {
        read_stop(node.table("stop"), target);
    }
}

void read_cluster_hooks(TomlFields& root, Description& target) {
    if (root.has("transfer")) {
        read_transfer(root.table("transfer"), target);
    }
    if (root.has("fault")) {
        for (auto& [name, fields] : root.named_tables("fault", entries_max)) {
            target.faults.emplace(name, read_fault(name, fields, target));
        }
    }
    if (root.has("checker")) {
        target.checker = read_command_hook(root.table("checker"),
                                           {"folder", "run"},
                                           {.name = "checker", .timeout = std::chrono::minutes(1)});
    }
    if (root.has("model")) {
        TomlFields model = root.table("model");
        target.model = read_command(model, "command", {"folder"});
        target.model_place = model.place("command");
        model.finish();
    }
    if (root.has("upgrade")) {
        read_upgrade(root.table("upgrade"), target);
    }
}

std::vector<const Hook*> Description::hooks() const {
    std::vector<const Hook*> all;
    all.reserve(setup.size());
    for (const SetupStep& step : setup) {
        all.push_back(&step.request.hook);
    }
    for (const auto& [ignored, fault] : faults) {
        all.insert(all.end(), {&fault.inject.hook, fault.heal ? &fault.heal->hook : nullptr});
    }
    if (members) {
        all.insert(all.end(),
                   {&members->list.hook,
                    &members->remove.hook,
                    members->add ? &members->add->hook : nullptr});
    }
    all.insert(all.end(),
               {prepare ? &*prepare : nullptr,
                after_start ? &after_start->request.hook : nullptr,
                stop ? &stop->hook : nullptr,
                checker ? &*checker : nullptr,
                status ? &status->request.hook : nullptr,
                transfer ? &transfer->hook : nullptr,
                local_read ? &local_read->request.hook : nullptr,
                digest ? &digest->request.hook : nullptr});
    std::erase_if(all, [](const Hook* hook) { return hook == nullptr || hook->name.empty(); });
    return all;
}

}  // namespace squall::harness::services
