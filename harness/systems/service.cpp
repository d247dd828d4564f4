#include "harness/systems/service.hpp"

#include <algorithm>
#include <array>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "harness/support/failure.hpp"
#include "harness/systems/profile.hpp"
#include "harness/systems/services/description_fields.hpp"
#include "harness/systems/services/launch.hpp"
#include "harness/systems/services/offers.hpp"
#include "harness/systems/services/settings.hpp"
#include "nemesis/restart.hpp"

namespace squall::harness::systems {

namespace {

class Service final : public System {
  public:
    [[nodiscard]] std::string_view name() const override { return "service"; }

    [[nodiscard]] std::string_view description() const override {
        return "a service with ports and HTTP clients, given by a service definition (--system "
               "FILE.toml)";
    }

    [[nodiscard]] std::vector<Addition> additions() const override {
        return {{Ability::members, "add [member] tables to the definition"},
                {Ability::transfers, "add [transfer] to the definition"},
                {Ability::changeable_settings, R"(give a setting a `sample` and scope = "start")"},
                {Ability::restores, "set node.survives_restore = true in the definition"},
                {Ability::traces, "write them to the directory {trace}"},
                {Ability::positions,
                 "set client.position, or return `position` from a client program"}};
    }

    void begin_plan(Plan& plan, const std::string& place) const override {
        if (plan.service_file.empty()) {
            throw UsageError(
                place +
                ": service needs a service definition; name its file, such as ./my-service.toml");
        }
    }

    /// A definition may ask for more time to recover than follows from the timeout.
    void set_operation_timeout(Plan& plan, Duration timeout) const override {
        const Duration defined = plan.recovery_bound;
        set_patience(plan, timeout);
        plan.recovery_bound = std::max(plan.recovery_bound, defined);
    }

    void prepare_previous_version(Plan& plan) const override {
        const auto service = services::definition_of(plan).value_or(services::Description());
        std::vector<std::string>& words = plan.upgrade_from;
        words.front() = services::fill(words.front(), {{"folder", service.folder}});
        for (const std::string& word : words) {
            if (const auto name =
                    services::unknown_name(word, services::names_of_a_node(service))) {
                throw UsageError(
                    fmt::format("there is no {{{}}}; use the placeholders of node.command", *name));
            }
        }
    }

    [[nodiscard]] std::vector<std::string> paths(const Plan& plan) const override {
        const bool relative =
            fmt::format("{} {}", plan.service, fmt::join(plan.program, " ")).find("{folder}") !=
            std::string::npos;
        return relative ? std::vector{plan.service_file} : std::vector<std::string>();
    }

    void configure(Plan& plan,
                   bool is_new,
                   const std::vector<std::string>& settings,
                   const Machine& machine) const override {
        Plan defined = plan;
        machine.apply_definition(defined, settings);
        if (is_new) {
            plan = std::move(defined);
            plan.changeable_settings =
                services::changeable_settings(plan.service, plan.service_file);
            const auto service = services::definition_of(plan);
            plan.workload =
                service && service->queue && !service->has_reads() ? "queue" : "register";
            // A client program says only at its start whether it has local reads.
            plan.audit_workload_keys =
                service && (service->local_read || !service->client_command.empty());
            return;
        }
        if (defined.model_program != plan.model_program) {
            // The model follows the settings, unless a flag has replaced the definition's.
            Plan before = plan;
            machine.apply_definition(before, {});
            if (plan.model_program.empty() || plan.model_program == before.model_program) {
                plan.model_program = defined.model_program;
            }
        }
        // The timeouts and the previous version stay, because flags may have set them.
        plan.service = defined.service;
        plan.service_file = defined.service_file;
        plan.program = defined.program;
        plan.library = defined.library;
        plan.user_faults = defined.user_faults;
        plan.hook_time = defined.hook_time;
        plan.leader_pattern = defined.leader_pattern;
    }

    [[nodiscard]] std::vector<std::string> further_workloads(const Plan& plan) const override {
        // A client program says only at its start which operations it has.
        const auto service = services::definition_of(plan);
        const bool offered = service && service->client_command.empty() &&
                             plan.model_program.empty() &&
                             services::missing_for(*service, "key-value").empty();
        return offered ? std::vector<std::string>{"key-value"} : std::vector<std::string>();
    }

    void sample_settings(Plan& plan,
                         const std::vector<std::string>& fixed,
                         const Machine& machine) const override {
        const std::string text = services::with_settings(plan.service, plan.service_file, fixed);
        std::vector<std::string> settings =
            services::draw_settings(text, plan.service_file, plan.seed);
        if (settings.empty()) {
            return;
        }
        settings.insert(settings.end(), fixed.begin(), fixed.end());
        Plan before = plan;
        Plan after = plan;
        machine.apply_definition(before, {});
        machine.apply_definition(after, settings);
        // A service's other timers, such as those of its connections, do not shrink with a sampled
        // election timeout. So it keeps the time to recover that a run with the default gets.
        constexpr int timeouts_to_recover = 16;
        after.recovery_bound =
            std::max(after.recovery_bound, timeouts_to_recover * before.timing.election_max);
        const auto follow = [&](auto... fields) {
            ((plan.*fields = plan.*fields == before.*fields ? after.*fields : plan.*fields), ...);
        };
        follow(&Plan::service,
               &Plan::program,
               &Plan::upgrade_from,
               &Plan::model_program,
               &Plan::hook_time,
               &Plan::leader_pattern,
               &Plan::timing,
               &Plan::operation_timeout,
               &Plan::start_bound,
               &Plan::recovery_bound);
        plan.user_faults = after.user_faults;
        const services::Names drawn = services::setting_values(plan.service, plan.service_file);
        for (auto& [name, values] : plan.changeable_settings) {
            const auto first = std::ranges::find(values, drawn.at(name));
            std::rotate(values.begin(), first, values.end());
        }
    }

    void refine(Profile& profile) const override {
        const auto service = services::definition_of(profile.plan);
        profile.abilities.set(Ability::members, service && service->members);
        profile.abilities.set(Ability::transfers, service && service->transfer);
        profile.abilities.set(Ability::restores, service && service->survives_restore);
        for (const Ability ability : {Ability::links, Ability::delays}) {
            profile.abilities.set(ability, !profile.plan.loopback);
            profile.additions.push_back(
                {ability, "the nodes share the loopback network, so use --network netns"});
        }
        if (profile.tier == Tier::simulation) {
            profile.left_out = faults_left_out(profile.plan, profile.machine);
        }
        profile.additions.push_back(
            {Ability::command, "for a service, use --system and node.command"});
        profile.additions.push_back(
            {Ability::stdio,
             "for a service, log.leader finds the leader, and --faults packet adds latency"});
    }

    void require_requests(const Profile& profile) const override {
        const std::string& file = profile.plan.service_file;
        const auto service = services::definition_of(profile.plan);
        if (!service) {
            return;
        }
        if (profile.tier == Tier::simulation && service->tls) {
            throw UsageError(
                file +
                ": Squall's simulated clients have no TLS; use squall run, or a client program");
        }
        for (const auto& [fault, why] : profile.left_out) {
            profile.machine.warn(fmt::format("the fault {} is left out, because {}", fault, why));
        }
        for (const std::string& warning : service->warnings) {
            profile.machine.warn("warning: " + warning);
        }
        for (const auto& [name, values] : profile.plan.changeable_settings) {
            if (nemesis::changes_settings(profile.plan.faults) &&
                !services::setting_values(profile.plan.service, file).contains(name)) {
                throw UsageError(fmt::format(
                    "{}: the plan changes the setting {}; add [settings.{}]", file, name, name));
            }
        }
        // Releases have differed in whether such a rule overrides a 2xx response.
        const auto rule =
            std::ranges::find_if(service->definite, [](const services::Definite& one) {
                return one.status.empty() || std::ranges::any_of(one.status, [](unsigned code) {
                           return code / 100 == 2;
                       });
            });
        if (!service->redis && !service->rules_first.has_value() &&
            rule != service->definite.end()) {
            profile.machine.warn(fmt::format(
                "warning: {}: {} can match a 2xx response; under [client], set rules_first = true "
                "if that is a failure, or false if `ok` and `value` take precedence",
                file,
                rule->name));
        }
        if (const std::string missing = services::missing_for(*service, profile.plan.workload);
            !missing.empty()) {
            throw UsageError(fmt::format("{}: {}", file, missing));
        }
    }

    [[nodiscard]] std::span<const std::string_view> workloads() const override {
        static constexpr std::array<std::string_view, 14> names{"register",
                                                                "append",
                                                                "set",
                                                                "counter",
                                                                "list-append",
                                                                "rw-register",
                                                                "multi-register",
                                                                "bank",
                                                                "queue",
                                                                "unordered-queue",
                                                                "lock",
                                                                "fenced-lock",
                                                                "watch",
                                                                "key-value"};
        return names;
    }
};

}  // namespace

std::map<std::string, std::string> faults_left_out(const Plan& plan, const Machine& machine) {
    const auto service = services::definition_of(plan);
    std::map<std::string, std::string> faults;
    if (!service || !machine.limit_of_command) {
        return faults;
    }
    const auto try_hook = [&](const std::string& fault, const services::RequestText& step) {
        std::vector<std::string> words = step.hook.command;
        const std::string all = fmt::format(
            "{} {} {} {}", step.path, step.body, fmt::join(step.words, " "), fmt::join(words, " "));
        std::string limit =
            all.find("{pid}") != std::string::npos ? "needs the {pid} of a real process" : "";
        if (limit.empty() && !words.empty()) {
            const services::NodePlace place{
                "n1", "127.0.0.1", 7001, 7002, "/squall/data", "/squall/trace", "/squall/config"};
            words = services::words_of(words, services::all_names_of(*service, 1, {{1, place}}));
            const std::string beside = service->folder + "/" + words.front();
            words.front() = machine.exists(beside) ? beside : machine.find_program(words.front());
            limit = words.front().empty() ? "" : machine.limit_of_command(words);
        }
        if (!limit.empty()) {
            faults.emplace(fault, fmt::format("its hook {} {}", step.hook.name, limit));
        }
    };
    for (const auto& [name, fault] : service->faults) {
        try_hook(fault.spec.name, fault.inject);
        try_hook(fault.spec.name, fault.heal.value_or(services::RequestText()));
    }
    try_hook("transfer", service->transfer.value_or(services::RequestText()));
    services::RequestText stop;
    stop.hook = service->stop.value_or(services::GracefulStop()).hook;
    for (const char* fault : {"restart", "upgrade"}) {
        try_hook(fault, stop);
    }
    if (const auto& members = service->members) {
        for (const auto& step :
             {members->list, members->remove, members->add.value_or(members->list)}) {
            try_hook("member", step);
        }
    }
    return faults;
}

const System& service() {
    static const Service system;
    return system;
}

}  // namespace squall::harness::systems
