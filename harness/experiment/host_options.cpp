#include "harness/experiment/host_options.hpp"

#include <algorithm>
#include <filesystem>

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <nlohmann/json.hpp>

#include "harness/experiment/host_process.hpp"
#include "harness/failure.hpp"
#include "harness/os/find_program.hpp"
#include "harness/os/own_program.hpp"
#include "harness/plan/swarm.hpp"
#include "harness/suggestion.hpp"
#include "harness/systems/host.hpp"
#include "history/text_input.hpp"

namespace squall::harness::experiment {

namespace {

std::filesystem::path folder_of_hosts() {
    return std::filesystem::path(os::shipped_folder("examples", "scripts/examples")) / "hosts";
}

std::string setting_as_json(const std::string& text) {
    constexpr std::size_t setting_depth_max = 4;
    const bool json =
        !history::nests_deeper(text, setting_depth_max) && nlohmann::json::accept(text);
    return (json ? nlohmann::json::parse(text) : nlohmann::json(text))
        .dump(-1, ' ', false, nlohmann::json::error_handler_t::replace);
}

}  // namespace

std::vector<std::string> shipped_hosts() {
    std::vector<std::string> names;
    std::error_code error;
    for (std::filesystem::directory_iterator entry(folder_of_hosts(), error), end;
         !error && entry != end;
         entry.increment(error)) {
        std::error_code ignored;
        if (std::filesystem::exists(entry->path() / "build", ignored)) {
            names.push_back(entry->path().filename());
        }
    }
    std::ranges::sort(names);
    return names;
}

void resolve_shipped_host(std::string& system, ProgramOptions& program) {
    if (systems::find_system(system) != nullptr ||
        std::ranges::count(shipped_hosts(), system) == 0) {
        return;
    }
    if (!program.program.empty()) {
        throw UsageError(
            fmt::format("--bin: {} has a program of its own; leave out one of the two", system));
    }
    program.program = os::find_program_or_own(system + "-host", ".");
    if (program.program.empty()) {
        throw UsageError(fmt::format(
            "{0}: there is no program \"{0}-host\" in PATH; install the Debian packages in "
            "{1}/packages.txt, and build it with: {1}/build ~/.local/bin/{0}-host",
            system,
            (folder_of_hosts() / system).string()));
    }
    system = host_system;
}

HostOffer ask_host(const ProgramOptions& program) {
    Plan plan;
    apply_program_options(program, systems::host(), plan);
    if (os::find_program(plan.program.front(), ".").empty()) {
        throw UsageError(fmt::format(R"(there is no executable program "{}" to start as a host)",
                                     history::printable(program.program)));
    }
    return HostProcess(plan.program, plan.start_bound).offer();
}

std::map<std::string, std::string> read_host_settings(const std::vector<std::string>& words,
                                                      const Plan& plan) {
    std::map<std::string, std::string> settings;
    for (const std::string& word : words) {
        const std::size_t equals = word.find('=');
        const std::string name = word.substr(0, equals);
        if (equals == std::string::npos) {
            throw UsageError(
                fmt::format(R"(--set: "{}" is not NAME=VALUE)", history::printable(word)));
        }
        if (!plan.host_settings.contains(name)) {
            std::vector<std::string> known;
            std::ranges::transform(plan.host_settings,
                                   std::back_inserter(known),
                                   [](const auto& entry) { return entry.first; });
            throw UsageError(fmt::format(R"(--set: the host declares no setting "{}"{})",
                                         history::printable(name),
                                         known.empty() ? "" : suggestion(name, known)));
        }
        settings[name] = setting_as_json(word.substr(equals + 1));
    }
    return settings;
}

void apply_host_options(const PlanOptions& options, Plan& plan) {
    const ProgramOptions& program = options.program;
    if (program.latency_ms != 0 || !program.leader_pattern.empty() || !options.network.empty()) {
        throw UsageError(
            "--latency, --leader-pattern and --network are for real processes, not for a host");
    }
    apply_program_options(program, systems::host(), plan);
    if (const auto& offer = options.host) {
        plan.host_faults = offer->faults;
        for (const auto& [name, values] : offer->settings) {
            plan.host_settings[name] = values.front();
        }
        if (program.election_timeout_s == 0) {
            plan.timing =
                offer->election_timeout ? timing_for(*offer->election_timeout) : NodeTiming();
        }
        plan.workload = options.workload.empty() ? offer->workloads.front() : plan.workload;
        if (std::ranges::count(offer->workloads, plan.workload) == 0) {
            throw UsageError(fmt::format("--workload: the host does not offer {}, but only {}",
                                         plan.workload,
                                         fmt::join(offer->workloads, ", ")));
        }
    }
    for (auto& [name, value] : read_host_settings(options.service_settings, plan)) {
        plan.host_settings[name] = std::move(value);
    }
}

Plan hosted_swarm_plan(const PlanOptions& options, std::uint64_t seed) {
    const Plan usual = plan_of_system(options);
    if (!options.host) {
        throw Failure("the host's capabilities were not queried");
    }
    const bool fixed = options.host->election_timeout || options.program.election_timeout_s != 0;
    Plan plan = swarm_plan(
        seed,
        {.host = &*options.host, .timing = fixed ? std::optional(usual.timing) : std::nullopt});
    plan.program = usual.program;
    plan.start_bound = usual.start_bound;
    plan.version_command = usual.version_command;
    plan.strict_names = options.strict_names;
    for (auto& [name, value] : read_host_settings(options.service_settings, plan)) {
        plan.host_settings[name] = std::move(value);
    }
    return plan;
}

}  // namespace squall::harness::experiment
