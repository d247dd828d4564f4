#include "harness/experiment/program.hpp"

#include <algorithm>
#include <charconv>
#include <chrono>
#include <cstdio>
#include <cstdlib>
#include <filesystem>
#include <sstream>

#include <fmt/format.h>

#include "harness/failure.hpp"
#include "harness/maelstrom/leader_pattern.hpp"
#include "harness/os/find_program.hpp"
#include "harness/process/node/clock_support.hpp"
#include "harness/remark.hpp"
#include "harness/services/description_fields.hpp"
#include "harness/shell_word.hpp"
#include "nemesis/restart.hpp"

namespace squall::harness::experiment {

namespace {

void require(bool holds, const std::string& message) {
    if (!holds) {
        throw UsageError(message);
    }
}

std::optional<Duration> time_within_bounds(const char* flag, const std::optional<double>& value) {
    if (!value) {
        return std::nullopt;
    }
    constexpr double shortest = 0.01;
    constexpr double longest = 3600;
    require(
        *value >= shortest && *value <= longest,
        fmt::format(
            "{}: {} is not in the range from {} to {} seconds", flag, *value, shortest, longest));
    return history::from_seconds(*value);
}

Duration election_timeout_within_bounds(double seconds) {
    constexpr double shortest = 0.05;
    constexpr double longest = 60;
    require(seconds >= shortest && seconds <= longest,
            fmt::format("--election-timeout: {} is not in the range from {} to {} seconds",
                        seconds,
                        shortest,
                        longest));
    return history::from_seconds(seconds);
}

double read_availability(const std::string& text) {
    if (text == "total") {
        return 1;
    }
    double share = -1;
    const char* end = text.data() + text.size();
    require(std::from_chars(text.data(), end, share).ptr == end && share >= 0 && share <= 1,
            fmt::format("--availability: '{}' is neither total nor a number from 0 to 1", text));
    return share;
}

void ignore_availability(const ProgramOptions& options) {
    if (!options.availability.empty()) {
        remark("squall: --availability: is ignored, because it applies only to --bin programs\n");
    }
}

}  // namespace

NodeTiming timing_for(Duration election_timeout) {
    NodeTiming timing;
    timing.election_max = election_timeout;
    timing.election_min = election_timeout / 2;
    timing.heartbeat = election_timeout / 12;
    return timing;
}

void apply_program_options(const ProgramOptions& options,
                           const systems::System& system,
                           Plan& plan) {
    if (system.over_sockets() != nullptr) {
        const bool none = options.program.empty() && options.arguments.empty() &&
                          options.latency_ms == 0 && options.election_timeout_s == 0 &&
                          options.leader_pattern.empty() && !options.operation_timeout_s &&
                          !options.init_timeout_s;
        require(none,
                fmt::format("--bin, --latency, --election-timeout, --operation-timeout, "
                            "--init-timeout, --leader-pattern and arguments after -- work only "
                            "with --system maelstrom, not with {}",
                            system.name()));
        ignore_availability(options);
        return;
    }
    const bool fresh = plan.program.empty();
    require(!fresh || !options.program.empty(),
            "--bin: is missing; name the program that each node runs");
    require(options.latency_ms >= 0 && options.latency_ms <= 10'000,
            fmt::format("--latency: {} is not in the range from 0 to 10000 milliseconds",
                        options.latency_ms));
    if (fresh || options.election_timeout_s != 0) {
        plan.timing = timing_for(election_timeout_within_bounds(
            options.election_timeout_s == 0 ? 1 : options.election_timeout_s));
    }
    if (!options.leader_pattern.empty()) {
        try {
            static_cast<void>(maelstrom::LeaderPattern(options.leader_pattern));
        } catch (const Failure& failure) {
            throw UsageError(failure.what());
        }
        plan.leader_pattern = options.leader_pattern;
        plan.leader_by_writes = false;
    }
    if (fresh) {
        const std::string found = os::find_program(options.program, ".");
        // What cannot be run says so when it is started, under its whole name.
        plan.program = {found.empty() ? std::filesystem::absolute(options.program).string()
                                      : found};
        plan.program.insert(plan.program.end(), options.arguments.begin(), options.arguments.end());
    }
    if (!options.availability.empty()) {
        plan.availability = read_availability(options.availability);
    }
    if (options.latency_ms != 0) {
        plan.latency = history::from_seconds(options.latency_ms / 1000);
    }
    if (options.latency_ms != 0 || options.operation_timeout_s) {
        set_patience(plan, time_within_bounds("--operation-timeout", options.operation_timeout_s));
    }
    plan.start_bound =
        time_within_bounds("--init-timeout", options.init_timeout_s).value_or(plan.start_bound);
}

void apply_service_options(const ProgramOptions& options, const std::string& file, Plan& plan) {
    ignore_availability(options);
    require(options.program.empty() && options.arguments.empty(),
            fmt::format("--bin and arguments after -- do not work with a service definition; write "
                        "them into node.command of {}",
                        file));
    require(options.latency_ms == 0,
            "--latency works only with --system maelstrom; with a service definition, use --faults "
            "packet");
    require(options.leader_pattern.empty(),
            fmt::format("--leader-pattern does not work with a service definition; write it as "
                        "log.leader into {}",
                        file));
    if (options.operation_timeout_s) {
        const Duration described = plan.recovery_bound;
        set_patience(plan, time_within_bounds("--operation-timeout", options.operation_timeout_s));
        plan.recovery_bound = std::max(plan.recovery_bound, described);
    }
    plan.start_bound =
        time_within_bounds("--init-timeout", options.init_timeout_s).value_or(plan.start_bound);
    if (options.election_timeout_s != 0) {
        plan.timing = timing_for(election_timeout_within_bounds(options.election_timeout_s));
    }
}

void apply_upgrade(const std::string& command, const std::string& rollback, Plan& plan) {
    if (!command.empty()) {
        std::vector<std::string> words = split_command("--upgrade-from", command);
        require(words.size() == 1 || !plan.program.empty(),
                "--upgrade-from: Squall sets the arguments of raft-node; name only the program");
        if (!plan.service.empty()) {
            const services::Description service =
                services::read_description(plan.service, plan.service_file);
            words.front() = services::fill(words.front(), {{"folder", service.folder}});
            for (const std::string& word : words) {
                const auto unknown =
                    services::unknown_name(word, services::names_of_a_node(service));
                require(!unknown,
                        fmt::format("--upgrade-from: there is no {{{}}}; use the placeholders of "
                                    "node.command",
                                    unknown.value_or("")));
            }
        }
        const std::string found = os::find_program_or_own(words.front(), ".");
        require(!found.empty(),
                fmt::format(R"(--upgrade-from: there is no program "{}")", words.front()));
        words.front() = found;
        plan.upgrade_from = std::move(words);
    }
    if (!rollback.empty()) {
        require(!plan.upgrade_from.empty(), "--rollback: needs --upgrade-from");
        plan.rollback = nemesis::find_rollback(rollback).value_or(nemesis::Rollback::none);
    }
}

void leave_out_clocks_out_of_reach(Plan& plan) {
    const auto clock = std::find(plan.fault_classes.begin(), plan.fault_classes.end(), "clock");
    if (plan.program.empty() || plan.hosted() || clock == plan.fault_classes.end()) {
        return;
    }
    const auto problem =
        process::clock_problem(plan.program.front(), process::default_clock_shim());
    if (problem) {
        remark("squall: this run has no clock faults: {}\n", *problem);
        plan.fault_classes.erase(clock);
    }
}

std::uint32_t read_concurrency(const std::string& text, std::uint32_t nodes) {
    const bool per_node = !text.empty() && text.back() == 'n';
    const char* end = text.data() + text.size() - (per_node ? 1 : 0);
    std::uint32_t number = 0;
    const auto parsed = std::from_chars(text.data(), end, number);
    require(parsed.ec == std::errc() && parsed.ptr == end && number <= 1'000'000,
            fmt::format("--concurrency: '{}' is neither a number nor a multiple of n such as 2n",
                        text));
    return per_node ? number * nodes : number;
}

}  // namespace squall::harness::experiment
