#include "harness/jobs/campaign/executor.hpp"

#include <algorithm>
#include <filesystem>
#include <mutex>
#include <sys/resource.h>
#include <system_error>
#include <utility>

#include "harness/drivers/sim/trace_files.hpp"
#include "harness/jobs/experiment/called_as.hpp"
#include "harness/jobs/experiment/cause.hpp"
#include "harness/jobs/experiment/program_model.hpp"
#include "harness/jobs/experiment/run_directory.hpp"
#include "harness/jobs/experiment/tested_system.hpp"
#include "harness/jobs/experiment/version.hpp"
#include "harness/run/plan/host_settings.hpp"
#include "harness/support/failure.hpp"
#include "harness/support/os/user_namespace.hpp"
#include "harness/support/remark.hpp"
#include "harness/verdict/judge/judge.hpp"

namespace squall::harness::campaign {

namespace fs = std::filesystem;

Trial::Trial(experiment::SimulatedRun run) : run_(std::move(run)) {}

Trial::Trial(experiment::ProcessRun run, std::string directory, os::ScratchDirectory scratch)
    : run_(std::move(run)), directory_(std::move(directory)), scratch_(std::move(scratch)) {}

Results& Trial::results() {
    return std::visit([](auto& run) -> Results& { return run.results; }, run_);
}

const Results& Trial::results() const {
    return std::visit([](const auto& run) -> const Results& { return run.results; }, run_);
}

const sim::Simulation* Trial::simulation() const {
    const auto* run = std::get_if<experiment::SimulatedRun>(&run_);
    return run == nullptr ? nullptr : &run->simulation;
}

std::shared_ptr<const lockstep::Transcript> Trial::take_transcript() {
    auto* run = std::get_if<experiment::SimulatedRun>(&run_);
    return run == nullptr ? nullptr : std::move(run->transcript);
}

const RunRecord& Trial::record() const {
    const sim::Simulation* simulated = simulation();
    return simulated != nullptr ? simulated->record : std::get<experiment::ProcessRun>(run_).record;
}

std::vector<checker::TraceRecord> Trial::traces() const {
    const sim::Simulation* simulated = simulation();
    return simulated != nullptr
               ? simulated->traces
               : experiment::load_node_traces(directory_, NodeNames(record().plan)).records;
}

std::vector<triage::Symptom> Trial::symptoms() const {
    if (results().verdict != RunVerdict::invalid) {
        return {};
    }
    if (const sim::Simulation* simulated = simulation()) {
        std::vector<checker::TraceRecord> records = simulated->traces;
        sim::sort_traces(records);
        return triage::symptoms_of(results(), record().events, records, simulated->messages);
    }
    const auto nodes = experiment::load_node_traces(directory_, NodeNames(record().plan));
    return triage::symptoms_of(results(), record().events, nodes.records, nodes.messages);
}

bool Trial::shows(const std::string& group) const {
    return std::ranges::any_of(symptoms(), [&group](const triage::Symptom& symptom) {
        return symptom.group == group || triage::without_line(symptom.group) == group;
    });
}

void Trial::focus(const std::string& group) {
    if (group.empty()) {
        return;
    }
    explain();
    for (const triage::Symptom& symptom : symptoms()) {
        if (symptom.group == group &&
            (!results().cause || results().cause->check != symptom.check)) {
            if (auto* simulated = std::get_if<experiment::SimulatedRun>(&run_)) {
                experiment::name_cause(*simulated, symptom.check);
            } else {
                experiment::name_cause(results(),
                                       record().events,
                                       traces(),
                                       std::get<experiment::ProcessRun>(run_).messages,
                                       symptom.check);
            }
        }
    }
}

void Trial::explain() {
    auto* simulated = std::get_if<experiment::SimulatedRun>(&run_);
    if (simulated != nullptr && !simulated->results.cause) {
        simulated->results.squall = experiment::called_as();
        experiment::name_cause(*simulated);
    }
}

void Trial::identify(const std::string& directory) {
    const Tier tier = simulation() == nullptr ? Tier::processes : Tier::simulation;
    if (!results().tested && record().plan.starts_programs(tier)) {
        results().tested = experiment::find_tested_system(record().plan, directory).tested;
    }
}

void Trial::keep(const std::string& directory) {
    std::error_code error;
    auto* simulated = std::get_if<experiment::SimulatedRun>(&run_);
    if (simulated == nullptr && directory_.starts_with(directory + "/")) {
        for (fs::directory_iterator entry(directory_, error), end; !error && entry != end;
             ++entry) {
            fs::rename(entry->path(), directory / entry->path().filename(), error);
        }
        if (error) {
            throw Failure("cannot move the run out of " + directory_ + ": " + error.message());
        }
        fs::remove(std::exchange(directory_, directory), error);
    }
    if (simulated == nullptr && directory != directory_) {
        fs::remove_all(directory, error);
    }
    fs::create_directories(directory, error);
    if (!error && simulated == nullptr && directory != directory_) {
        fs::rename(directory_, directory, error);
        if (error == std::errc::cross_device_link) {
            fs::copy(directory_,
                     directory,
                     fs::copy_options::recursive | fs::copy_options::copy_symlinks,
                     error);
        }
    }
    if (error) {
        throw Failure("cannot create the directory " + directory + ": " + error.message());
    }
    directory_ = directory;
    identify(directory);
    if (simulated == nullptr) {
        experiment::write_process_run(directory, std::get<experiment::ProcessRun>(run_));
        return;
    }
    explain();
    experiment::write_simulated_run(directory, *simulated);
}

TrialOptions until_violation(const std::string& check,
                             const std::string& parent,
                             const std::atomic<int>* stop_requests) {
    return {
        .parent = parent,
        .process = {.stop_requests = stop_requests, .until_violation = true, .until_check = check}};
}

Trial Simulator::run(const Plan& plan, const TrialOptions& options) {
    const JudgeOptions judging{
        .budget = budget_, .version = experiment::version(), .command = "sim"};
    experiment::SimulatedRun done;
    if (plan.has(Ability::lockstep) || plan.has(Ability::emulation)) {
        done = hosts_.run(host_.applied_to(plan),
                          judging,
                          options.traces ? experiment::SelfCheck::always : options.self_check,
                          options.process.environment,
                          options.cutoff);
        if (!options.transcript && done.results.verdict != RunVerdict::invalid) {
            done.transcript.reset();
        }
    } else {
        done.simulation = sim::simulate(plan,
                                        {.keep_traces = options.traces || options.records,
                                         .assertions_off = assertions_off_,
                                         .keep_messages = options.traces || options.messages});
        experiment::run_model_program(budget_, done.simulation.record);
        done.results = judge(done.simulation.record, judging);
    }
    Trial trial(std::move(done));
    if (options.traces) {
        trial.explain();
    }
    return trial;
}

bool Simulator::repeats(const Plan& plan, Trial& other) {
    const auto transcript = other.take_transcript();
    const Plan own = host_.applied_to(plan);
    // The settings are part of the input. A crash may damage the state that later runs share.
    return transcript && other.record().unplanned_exits.empty() &&
           own.host_settings == other.record().plan.host_settings &&
           own.host_node_settings == other.record().plan.host_node_settings &&
           hosts_.repeats(own, *transcript);
}

Plan NodeProgram::applied_to(Plan plan) const {
    if (!program.empty() && program != plan.program) {
        plan.program = program;
        plan.library = {};
    }
    if (!plan.program.empty()) {
        std::string& path = plan.program.front();
        const auto found = program_paths.find(path.substr(path.rfind('/') + 1));
        path = found == program_paths.end() ? path : found->second;
    }
    if (!plan.emulated_node.empty() && !node_binary.empty()) {
        plan.emulated_node = node_binary;
    }
    fix_host_settings(host_settings, plan);
    if (!service.empty()) {
        plan.service = service;
        plan.service_file = service_file;
    }
    return plan;
}

Trial Processes::run(const Plan& plan, const TrialOptions& options) {
    os::ScratchDirectory scratch;
    std::string directory = options.directory;
    if (directory.empty()) {
        scratch = os::ScratchDirectory(options.parent);
        // A subdirectory has ordinary permissions, which it keeps when it is moved.
        directory = experiment::make_output_directory("", scratch.path() + "/run");
    }
    const Plan own = nodes_.applied_to(plan);
    experiment::ProcessRunOptions process = options.process;
    process.node_binary = nodes_.node_binary;
    experiment::ProcessRun done = experiment::run_on_processes(own, directory, process);
    // No report of a scratch run is printed, so the user would not learn why it was inconclusive.
    for (const checker::Check& check : done.results.checks) {
        if (check.name == capabilities_check && options.directory.empty()) {
            static std::once_flag warned;
            std::call_once(warned, [&check] { remark("squall: {}\n", check.reason); });
        }
    }
    return {std::move(done), std::move(directory), std::move(scratch)};
}

void Processes::prepare(const Plan& plan) {
    // The usual soft limit of 1024 open files is enough for only a few clusters.
    constexpr rlim_t files_wanted = 16384;
    if (rlimit files{}; ::getrlimit(RLIMIT_NOFILE, &files) == 0 && files.rlim_cur < files_wanted) {
        files.rlim_cur = std::min(files.rlim_max, files_wanted);
        ::setrlimit(RLIMIT_NOFILE, &files);
    }
    // Only a process with one thread can enter a user namespace.
    if (plan.needs_namespaces()) {
        os::gain_network_rights();
    }
}

std::vector<std::string> Processes::command(const Plan& plan) const {
    return nodes_.program.empty() ? experiment::node_command(plan, nodes_.node_binary)
                                  : nodes_.program;
}

}  // namespace squall::harness::campaign
