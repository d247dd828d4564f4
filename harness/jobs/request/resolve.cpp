#include "harness/jobs/request/resolve.hpp"

#include <algorithm>
#include <filesystem>

#include "harness/jobs/request/plan_check.hpp"
#include "harness/systems/services/settings.hpp"
#include "history/visible_text.hpp"

namespace squall::harness::request {

namespace {

using systems::Machine;

std::string place_of_system(const Request& request) {
    const Given* given = request.find("system");
    return given != nullptr ? given->place : "--system";
}

/// A service falls back to the loopback network if this machine allows no namespaces.
void choose_network(const Request& request, const Machine& machine, Plan& plan) {
    if (request.tier == Tier::simulation || !plan.needs_namespaces() ||
        request.find("network") != nullptr) {
        return;
    }
    const std::string obstacle = machine.obstacle_to_namespaces();
    plan.loopback = !obstacle.empty();
    if (plan.loopback && has_link_faults(plan)) {
        throw MissingCapability("the plan's link faults need network namespaces: " + obstacle);
    }
    if (plan.loopback) {
        machine.warn("the nodes share the loopback network: " + obstacle);
    }
}

/// A node that cannot open its script would only exit, without a remedy.
void note_missing_files(const Plan& plan, const Machine& machine) {
    for (const std::string& word : systems::find_system(plan.system)->paths(plan)) {
        const std::string folder = std::filesystem::path(word).parent_path();
        if (word.starts_with('/') && !machine.exists(folder)) {
            machine.warn(fmt::format(
                "note: the plan's directory {} does not exist; name another build with {}",
                folder,
                plan.facts().build_flag));
            return;
        }
    }
}

/// Returns the deciding one of the two options that choose a library, or null.
const Given* chosen_library(const Request& request) {
    for (const Given& value : request.values) {
        // An unset shell variable must not select the pinned release.
        if (value.option->name.starts_with("library") && value.text.empty()) {
            refuse("{}: is empty; give it a value, or leave it out", value.place);
        }
    }
    const Given* directory = request.find("library");
    const Given* version = request.find("library-version");
    if (directory == nullptr || version == nullptr) {
        return directory == nullptr ? version : directory;
    }
    if (directory->rank == version->rank) {
        refuse("{}: a checkout has its own version; leave out this or {}",
               version->place,
               directory->place);
    }
    return directory->rank > version->rank ? directory : version;
}

Library requested_library(const Request& request, const std::string& system) {
    Library library{.system = system, .version = {}, .directory = {}};
    if (const Given* given = chosen_library(request)) {
        (given->option->name == "library" ? library.directory : library.version) = given->text;
    }
    return library;
}

/// A stored plan keeps its program while that exists, and otherwise gets the same library again.
/// Returns `request` with the options that select the program.
Request with_stored_library(Request request, const Machine& machine, const Plan& plan) {
    const Library& stored = plan.library;
    const bool chosen = chosen_library(request) != nullptr;
    if (request.has("bin") || (request.has("system") && !stored.system.empty() &&
                               request.text("system") != stored.system)) {
        return request;
    }
    if (stored.system.empty()) {
        // Releases that recorded no library had hosts only for Debian's versions.
        if (const std::string name = request.text("system");
            !chosen && machine.builds(name) && !machine.library_in_environment() &&
            machine.find_program(name + "-host").empty()) {
            machine.warn(
                "the plan records no library, so Debian's version is tested; "
                "--library-version names another");
            request.add("library-version", "debian", Rank::preset);
        }
        return request;
    }
    if (!chosen && machine.library_in_environment()) {
        machine.warn(
            "the plan keeps its library, whatever the environment says; "
            "pass --library or --library-version to replace it");
    }
    if (!chosen && machine.exists(node_program(plan, ""))) {
        return request.erase("system");
    }
    if (!chosen && !stored.directory.empty()) {
        machine.warn(fmt::format("the plan's program is gone; building it from the current {}",
                                 history::visible(stored.directory)));
        request.add("library", stored.directory, Rank::preset);
    } else if (!chosen && !stored.version.empty()) {
        request.add("library-version", stored.version, Rank::preset);
    }
    return request.add("system", stored.system);
}

}  // namespace

Plan locate(const Request& request, const Machine& machine) {
    Plan plan;
    std::string bin = request.text("bin");
    if (const Given* given = request.find("system")) {
        plan.system = given->text;
    } else if (!bin.empty()) {
        plan.system = request.tier == Tier::simulation ? host_system : "maelstrom";
    }
    if (const std::string name = plan.system; systems::find_system(name) == nullptr) {
        Library library = requested_library(request, name);
        if (std::string host = machine.find_host(library); !host.empty()) {
            if (!bin.empty()) {
                refuse("--bin: {} has a program of its own; leave out one of the two", name);
            }
            bin = std::move(host);
            plan.library = std::move(library);
            plan.system = host_system;
        }
        if (plan.service_file = machine.find_definition(name); !plan.service_file.empty()) {
            plan.system = "service";
        }
        at_place(place_of_system(request), [&] { require_system(plan.system, machine, {}); });
    }
    if (const Given* given = chosen_library(request); given != nullptr && !given->lenient &&
                                                      given->rank != Rank::preset &&
                                                      plan.library.system.empty()) {
        refuse(
            "{}: is for a system that Squall builds around a library; name it, as in --system "
            "etcd-raft",
            given->place);
    }
    if (!bin.empty()) {
        plan.program = request.list("arguments");
        plan.program.insert(plan.program.begin(), machine.path_of(bin));
    }
    if (!request.has("system") && !bin.empty() && request.tier == Tier::simulation &&
        machine.is_maelstrom_program && machine.is_maelstrom_program(plan.program)) {
        plan.system = "maelstrom";
    }
    return plan;
}

Request admit(Request request, const Plan& plan, const Machine& machine, std::string_view source) {
    const systems::Profile profile(plan, request.tier, machine);
    const std::string& name = plan.system_argument();
    const Given* origin = source.empty() ? nullptr : request.find(source);
    const unsigned needed = origin == nullptr ? 0 : origin->option->works_with;
    const std::string excluded = origin == nullptr ? "" : origin->place + " excludes it";
    for (const Option& option : options()) {
        const Given* value = request.find(option.name);
        if (value == nullptr) {
            continue;
        }
        const bool open = (option.works_with & needed) == needed;
        const std::string why = open ? profile.obstacle(option.needs) : excluded;
        if (!why.empty() && value->rank != Rank::preset) {
            if (!open && !value->lenient) {
                refuse("{}: {}", value->place, why);
            }
            if (option.otherwise == Otherwise::refuse && !value->lenient) {
                refuse("{}: does not work with the system {}: {}", value->place, name, why);
            }
            machine.warn(
                fmt::format("{}: is ignored for the system {}: {}", value->place, name, why));
        }
        if (!why.empty() && (needed != 0 || option.otherwise != Otherwise::warn_and_store)) {
            request.erase(option.name);
        }
    }
    return request;
}

void apply_options(const Request& request, const Machine& machine, Plan& plan) {
    for (const Option& option : options()) {
        const Given* deciding = option.apply == nullptr ? nullptr : request.find(option.name);
        for (const Given& value : request.values) {
            const bool listed = option.type == Type::list && value.option == &option;
            if (deciding == nullptr || (!listed && &value != deciding)) {
                continue;
            }
            at_place(value.place, [&] { option.apply(value, plan, machine); });
        }
    }
    if (!plan.model_program.empty() && !plan.consistency_model.empty()) {
        const Given* given = request.find("consistency-model");
        refuse("{}: a model program is checked for linearizability; leave out one of the two",
               given != nullptr ? given->place : "the plan's consistency_model");
    }
}

void choose_emulation(const Request& request, Plan& plan) {
    if (request.has("emulate") && plan.has(Ability::own_raft)) {
        plan.emulated_node = own_node;
    }
}

Plan describe(const Request& request, const Machine& machine) {
    Plan plan = locate(request, machine);
    at_place(place_of_system(request), [&] { require_system(plan.system, machine, request.tier); });
    choose_emulation(request, plan);
    const Request admitted = admit(request, plan, machine);
    const systems::System& system = *systems::find_system(plan.system);
    system.begin_plan(plan, place_of_system(request));
    if (const Given* nodes = admitted.find("nodes");
        nodes != nullptr && nodes->rank == Rank::flag && admitted.has("node-count")) {
        machine.warn("--nodes: is ignored, because --node-count is given");
    }
    if (const Given* bound = admitted.find("init-timeout")) {
        plan.start_bound = bound->seconds();  // It also bounds the wait for an offer.
    }
    plan.workload = system.workloads().front();
    system.configure(plan, true, admitted.list("set"), machine);
    require_emulation(plan, request.tier, machine);
    const HostOffer* offer = system.offer(plan, machine);
    plan.leader_by_messages =
        offer != nullptr ? !offer->traces.contains("role")
                         : systems::abilities_on(system, request.tier).has(Ability::messages) &&
                               !system.abilities().has(Ability::traces);
    plan.aims_at_local_reads = offer != nullptr || system.abilities().has(Ability::stdio);
    plan.kills_need_data = system.abilities().has(Ability::stdio) && !admitted.has("faults");
    apply_options(admitted, machine, plan);
    choose_network(admitted, machine, plan);
    system.assign_clients(plan);
    return plan;
}

void replace_system(const Request& request, const Machine& machine, Plan& plan) {
    const Request asked = with_stored_library(admit(request, plan, machine), machine, plan);
    const Plan named = locate(asked, machine);
    if (request.has("system") && asked.has("system") && named.system != plan.system) {
        refuse(
            "--system: the plan is for {}; only a service definition can be replaced; for a "
            "program, use --bin",
            plan.system);
    }
    if (!named.library.system.empty() && !request.has("system")) {
        if (named.system != plan.system) {
            refuse("the plan's library_system {} does not fit its system", named.library.system);
        }
        plan.program.at(0) = named.program.front();
        plan.library = named.library;
    } else if (!named.service_file.empty()) {
        plan.program = named.program;
        plan.library = named.library;
        const auto settings = services::chosen_settings(plan.service, plan.service_file);
        plan.service.clear();
        plan.service_file = named.service_file;
        systems::find_system(plan.system)->configure(plan, false, settings, machine);
        check_plan("--system", plan, request.tier, machine);
    } else if (!named.program.empty()) {
        plan.program = named.program;
        plan.library = named.library;
    } else if (request.has("arguments")) {
        refuse(
            "--bin: is missing; arguments after -- replace the stored ones only together with it");
    }
    note_missing_files(plan, machine);
}

void amend(const Request& request, const Machine& machine, Plan& plan) {
    const Request admitted = admit(request, plan, machine);
    if (admitted.has("set")) {
        systems::find_system(plan.system)->configure(plan, false, admitted.list("set"), machine);
    }
    apply_options(admitted, machine, plan);
    choose_network(admitted, machine, plan);
    if (!plan.model_program.empty()) {
        at_place("the plan's model_program (--model-program replaces it)",
                 [&] { plan.model_program = machine.load_model(plan.model_program, "."); });
    }
    if (plan.loopback) {
        check_plan("--network", plan, request.tier, machine);
    }
}

}  // namespace squall::harness::request
