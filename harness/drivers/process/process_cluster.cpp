#include "harness/drivers/process/process_cluster.hpp"

#include <algorithm>
#include <chrono>
#include <filesystem>
#include <iterator>
#include <set>
#include <system_error>
#include <unistd.h>
#include <utility>

#include <boost/asio/io_context.hpp>
#include <fmt/format.h>

#include "harness/drivers/process/cpu_waits.hpp"
#include "harness/drivers/process/fault_injector.hpp"
#include "harness/drivers/process/first_start.hpp"
#include "harness/drivers/process/node/clock_control.hpp"
#include "harness/drivers/process/node/clock_support.hpp"
#include "harness/drivers/process/node/data_directories.hpp"
#include "harness/drivers/process/node/node_disks.hpp"
#include "harness/drivers/process/node/node_logs.hpp"
#include "harness/drivers/process/node/node_process.hpp"
#include "harness/drivers/process/node/node_versions.hpp"
#include "harness/drivers/process/node/stack_dump.hpp"
#include "harness/drivers/process/node/trace_headers.hpp"
#include "harness/drivers/process/node_exits.hpp"
#include "harness/drivers/process/service/service_wiring.hpp"
#include "harness/drivers/process/socket/socket_wiring.hpp"
#include "harness/drivers/process/startup.hpp"
#include "harness/drivers/process/stdio/stdio_wiring.hpp"
#include "harness/drivers/process/teardown.hpp"
#include "harness/drivers/process/thread_times.hpp"
#include "harness/support/failure.hpp"
#include "nemesis/trigger.hpp"

namespace squall::harness::process {

namespace {

using Clock = std::chrono::steady_clock;

/// What runs as a node.
const std::string& program_of(const Plan& plan, const ProcessCluster::Options& options) {
    return node_program(plan, options.node_binary);
}

bool bends_clocks(const Plan& plan) {
    return std::any_of(plan.faults.begin(), plan.faults.end(), [](const auto& fault) {
        return fault.action ? std::holds_alternative<nemesis::ClockFault>(*fault.action)
                            : fault.name == "clock";
    });
}

void make_directories(const std::string& directory) {
    std::error_code error;
    for (const char* part : {"data", "trace"}) {
        std::filesystem::create_directories(fmt::format("{}/{}", directory, part), error);
        if (error) {
            throw Failure(fmt::format("{}/{}: {}", directory, part, error.message()));
        }
    }
}

class WiredCluster final : public ProcessCluster, private FaultSurface {
  public:
    WiredCluster(boost::asio::io_context& io,
                 const Plan& plan,
                 const systems::System& system,
                 const Options& options,
                 std::function<void(const Input&)> report)
        : io_(io),
          run_directory_(options.run_directory),
          names_(plan),
          stop_requests_(options.stop_requests),
          report_([this](const Input& input) { first_start_.report(input); }),
          start_bound_(plan.start_bound),
          wait_interval_(plan.timing.election_max / 2),
          upgrade_from_(plan.upgrade_from),
          versions_(plan),
          wiring_(make_wiring(plan, system, options)),
          disks_(io, plan, program_of(plan, options)),
          injector_(*this, disks_),
          first_start_(plan, disks_, injector_, std::move(report)),
          logs_(io) {
        if (nemesis::awaits_messages(plan.faults)) {
            wiring_->watch_messages(report_);
        }
        if (bends_clocks(plan)) {
            if (const auto problem = clock_problem(program_of(plan, options), options.clock_shim)) {
                throw Failure(*problem);
            }
        }
        for (NodeId node = 1; node <= plan.nodes; ++node) {
            const std::string directory = directory_of(node);
            make_directories(directory);
            if (plan.kills_need_data) {
                data_.add(directory + "/data");
            }
            disks_.add(node, directory);
            if (bends_clocks(plan)) {
                // An ordinary user's networks, disks and images each need a user namespace, and
                // descriptors cannot be opened across its border.
                const bool needs_file = ::geteuid() != 0;
                clocks_.emplace(
                    node, std::make_unique<ClockControl>(needs_file ? directory + "/clock" : ""));
            }
            const auto& [entry, added] =
                nodes_.emplace(node,
                               std::make_unique<NodeProcess>(
                                   io, node, command(options, node, directory), node_events()));
            logs_.add(node, entry->second->command().log_file, wiring_->log_reader(node));
            if (!plan.has(Ability::member_hooks) &&
                std::ranges::count(founders_of(plan), node) == 0) {
                away_.insert(node);
            }
        }
    }

    ~WiredCluster() override {
        try {
            started_and_running_ = false;  // The disks of a void run may not respond.
            stop();
        } catch (const Failure&) {
            // Whoever wants to know has called `stop` before.
        }
    }

    void start() override {
        disks_.watch_calls(report_);
        first_start_.run(io_, running(), {away_, observed_, exits_.died()}, start_bound_);
        disks_.begin_run();
        started_ = started_and_running_ = true;
        // The run begins with what is known now.
        for (const auto& [node, observed] : observed_) {
            report_(observed);
        }
    }

    Duration take_lag() override {
        const Clock::time_point now = Clock::now();
        if (now - waits_read_ >= wait_interval_) {
            ThreadReadings threads;
            for (const auto& [node, process] : nodes_) {
                if (const auto id = process->id()) {
                    read_threads(*id, threads);
                }
            }
            for (const pid_t server : disks_.servers()) {
                read_threads(server, threads);
            }
            waits_.see(threads, now - waits_read_);
            waits_read_ = now;
        }
        return std::max(wiring_->take_lag(), waits_.take_worst());
    }

    std::map<NodeId, std::string> end_with_stacks() override {
        std::map<NodeId, std::string> stacks;
        if (wiring_->checks_stopped_nodes()) {
            return stacks;
        }
        // All end together, so that none exits because it has lost a peer.
        std::map<NodeId, StackRequest> asked;
        for (const auto& [node, running] : nodes_) {
            if (auto request = ask_for_stacks(*running)) {
                asked[node] = std::move(*request);
            }
        }
        for (const auto& [node, request] : asked) {
            if (std::string dump = collect_stacks(*nodes_.at(node), request); !dump.empty()) {
                stacks[node] = std::move(dump);
            }
        }
        return stacks;
    }

    Teardown stop() override {
        // A node may sync everything when it is asked to end.
        const std::string never_synced =
            std::exchange(started_and_running_, false) ? disks_.never_synced_remark() : "";
        Teardown teardown = end_nodes(running());
        if (!never_synced.empty()) {
            teardown.remarks.push_back(never_synced);
        }
        for (const NodeExited& crash : teardown.crashes) {
            exits_.require_space(crash.node, crash.how);
        }
        teardown.broken_hook = wiring_->finish();
        logs_.trim();
        for (std::string& remark : logs_.remarks()) {
            teardown.remarks.push_back(std::move(remark));
        }
        return teardown;
    }

    [[nodiscard]] std::vector<NodeExited> crashed_at_start() const override {
        return first_start_.failures().empty() ? exits_.crashed_at_start()
                                               : first_start_.failures();
    }

    [[nodiscard]] std::vector<NodeMessage> messages(Time origin) const override {
        return wiring_->messages(origin);
    }

    [[nodiscard]] std::vector<std::string> remarks(Time origin) const override {
        std::vector<std::string> remarks = wiring_->remarks(origin);
        std::ranges::move(disks_.remarks(!started_ || !exits_.died().empty()),
                          std::back_inserter(remarks));
        std::ranges::copy(exits_.remarks(), std::back_inserter(remarks));
        return remarks;
    }

    [[nodiscard]] std::vector<checker::Check> checks() const override {
        std::vector<checker::Check> checks = wiring_->checks();
        if (std::optional<checker::Check> missing = disks_.missing_capabilities()) {
            checks.push_back(std::move(*missing));
        }
        if (std::optional<checker::Check> unused = data_.check(); unused && started_) {
            checks.push_back(std::move(*unused));
        }
        return checks;
    }

    void begin(Time origin) override { wiring_->begin(origin); }

    [[nodiscard]] std::vector<checker::Check> rule_checks() const override {
        return wiring_->rule_checks();
    }

    void conclude(RunRecord& record) override { wiring_->conclude(record); }

    void invoke(const Invocation& invocation) override { wiring_->invoke(invocation); }

    void abandon(OpId op) override { wiring_->abandon(op); }

    void inject(FaultId id, const nemesis::Fault& fault) override {
        if (first_start_.inject(id)) {
            return;
        }
        wiring_->begin_fault(id, fault);
        if (const auto* restart = std::get_if<nemesis::RestartFault>(&fault.action)) {
            injector_.inject(id, fault, versions_.change(*restart));
        } else if (std::holds_alternative<nemesis::MemberFault>(fault.action) ||
                   std::holds_alternative<nemesis::HookFault>(fault.action)) {
            report_(FaultBegun{id});
        } else {
            injector_.inject(id, fault);
        }
    }

    void heal(FaultId id) override {
        if (!first_start_.heal(id)) {
            wiring_->heal_fault(id);
            injector_.heal(id);
        }
    }

    void arm(FaultId id, const nemesis::Trigger& trigger) override {
        if (!first_start_.arm(id)) {
            wiring_->arm(id, trigger);
            disks_.arm(id, trigger);
        }
    }

    void disarm(FaultId id) override {
        wiring_->disarm(id);
        disks_.disarm(id);
    }

  private:
    RunningNodes running() { return {nodes_, *wiring_, disks_, logs_, stop_requests_}; }

    /// Absolute, because a node may change its directory before it looks for its data.
    [[nodiscard]] std::string directory_of(NodeId node) const {
        return std::filesystem::absolute(node_directory(run_directory_, names_, node));
    }

    std::unique_ptr<Wiring> make_wiring(const Plan& plan,
                                        const systems::System& system,
                                        const Options& options) {
        const Wiring::News news{
            .answered =
                [this](OpId op, const Answer& answer) {
                    report_(Replied{op, answer});
                },
            .observed = [this](const Observed& observed) { on_observed(observed); },
            .members = {.gone = [this](NodeId node) { take_away(node); },
                        .back = [this](NodeId node) { bring_back(node); },
                        .ended = [this](const FaultEnded& ended) { report_(ended); },
                        .restart = [this](NodeId node, bool wipe) { restart(node, wipe); }},
            .remark = options.on_remark,
            .process = [this](NodeId node) { return nodes_.at(node)->id(); },
            .stop_requests = options.stop_requests,
            .stop = [this](const std::string& reason) { report_(StopRequested{reason}); }};
        if (!plan.service.empty()) {
            std::map<NodeId, std::string> directories;
            for (NodeId node = 1; node <= plan.nodes; ++node) {
                directories[node] = directory_of(node);
            }
            return make_service_wiring(io_, plan, directories, news);
        }
        const systems::SocketSystem* sockets = system.over_sockets();
        return sockets != nullptr
                   ? make_socket_wiring(io_, plan, *sockets, program_of(plan, options), news)
                   : make_stdio_wiring(io_, plan, {.show_logs = options.show_logs}, news);
    }

    os::Command command(const Options& options, NodeId node, const std::string& directory) {
        os::Command command = wiring_->command(node, directory);
        command.environment.insert(options.environment.begin(), options.environment.end());
        command.environment.emplace(python_stacks_variable, "1");
        // A plan without clock faults runs the nodes as they are.
        if (const auto clock = clocks_.find(node); clock != clocks_.end()) {
            command.environment.merge(clock_environment(options.clock_shim, clock->second->path()));
        }
        return command;
    }

    NodeProcess::Events node_events() {
        return {.spawning =
                    [this](NodeId node, os::Command& command) {
                        wiring_->tamper(
                            node, empty_.contains(node), [this, node] { disks_.detach(node); });
                        if (empty_.erase(node) > 0) {
                            disks_.eject(node);
                            empty_data(node);
                            prepared_.erase(node);
                        }
                        if (prepared_.insert(node).second) {
                            wiring_->prepare(node);
                        }
                        versions_.apply(node, wiring_->filled(node, upgrade_from_), command);
                        administer(node, command);
                        disks_.attach(node, command);
                        wiring_->spawning(node, command);
                    },
                .may_end = [this](NodeId node, int status) { return exits_.may_end(node, status); },
                .changed =
                    [this](NodeId node, NodeChange change, const std::string& how) {
                        wiring_->on_change(node, change);
                        if (change == NodeChange::died) {
                            exits_.on_died(node,
                                           how,
                                           logs_.last_words_of(node),
                                           started_ || first_start_.interrupted(node));
                        }
                        injector_.on_change(node, change);
                    }};
    }

    /// Carries out the backup and the settings that faults have ordered for this start.
    void administer(NodeId node, os::Command& command) {
        const nemesis::BackupStep step = injector_.take_backup_step(node);
        if (step == nemesis::BackupStep::take) {
            disks_.detach(node);
            take_backup(directory_of(node));
            backed_up_ = node;
        } else if (step == nemesis::BackupStep::restore) {
            disks_.detach(node);
            restore_backup(directory_of(node), directory_of(backed_up_));
            trace_replacement(directory_of(node) + "/trace");
        }
        if (injector_.changed_settings().contains(node)) {
            wiring_->change_settings(node, injector_.changed_settings().at(node), command);
        }
    }

    void want(NodeId node, bool down, bool paused) override {
        NodeProcess& process = *nodes_.at(node);
        const bool graceful = injector_.only_stopped(node) && !away_.contains(node);
        const Wiring::Stop method = wiring_->stop_method();
        if (graceful &&
            process.stop_gracefully(
                method.signal, method.timeout.value_or(restart_grace), wiring_->any_exit_code()) &&
            method.signal == 0) {
            wiring_->run_stop_hook(node, false);
        }
        process.want(down || away_.contains(node), paused);
        if (!graceful && (down || away_.contains(node))) {
            process.kill();
            disks_.killed(node);
        }
    }

    /// It is no member any more. Its data goes when it starts the next time.
    void take_away(NodeId node) {
        away_.insert(node);
        empty_.insert(node);
        injector_.restate(node);
    }

    void bring_back(NodeId node) {
        away_.erase(node);
        injector_.restate(node);
    }

    void restart(NodeId node, bool wipe) {
        if (wipe) {
            empty_.insert(node);
        }
        want(node, true, false);
        injector_.restate(node);
    }

    void empty_data(NodeId node) const {
        const std::string data = node_directory(run_directory_, names_, node) + "/data";
        std::error_code error;
        std::filesystem::remove_all(data, error);
        std::filesystem::create_directories(data, error);
        if (error) {
            throw Failure(fmt::format("{}: {}", data, error.message()));
        }
    }

    [[nodiscard]] bool up(NodeId node) const override { return nodes_.at(node)->up(); }

    [[nodiscard]] bool paused(NodeId node) const override { return nodes_.at(node)->paused(); }

    void apply_links(std::map<nemesis::Link, nemesis::LinkRule> rules,
                     std::function<void(LinkReadings)> done) override {
        wiring_->apply_links(std::move(rules), std::move(done));
    }

    void set_clock(NodeId node, const nemesis::ClockRule& rule) override {
        wiring_->on_clock(node, true);
        clocks_.at(node)->set(rule);
        wiring_->on_clock(node, rule.rate != 1);
    }

    void measure_clock(NodeId node) override { clocks_.at(node)->restart_measurement(); }

    [[nodiscard]] ClockControl::Reading read_clock(NodeId node) const override {
        return clocks_.at(node)->reading();
    }

    [[nodiscard]] Time now() const override { return Clock::now().time_since_epoch(); }

    void report(const Input& input) override { report_(input); }

    void on_observed(Observed observed) {
        observed.stores_data = data_.look();
        observed_[observed.node] = observed;
        if (observed.up) {
            disks_.serves(observed.node);
            first_start_.serves(observed.node);
        }
        if (started_) {
            report_(observed);
        }
    }

    boost::asio::io_context& io_;
    std::string run_directory_;
    NodeNames names_;
    const std::atomic<int>* stop_requests_;
    std::function<void(const Input&)> report_;
    const Duration start_bound_;
    const Duration wait_interval_;  ///< Two of them are watched together.
    const std::vector<std::string> upgrade_from_;
    NodeVersions versions_;
    CpuWaits waits_;
    Clock::time_point waits_read_ = Clock::now();
    std::unique_ptr<Wiring> wiring_;
    DataDirectories data_;
    NodeDisks disks_;
    FaultInjector injector_;
    FirstStart first_start_;
    NodeLogs logs_;
    bool started_ = false;
    bool started_and_running_ = false;
    std::set<NodeId> away_;   ///< No members, and down until they are wanted back.
    std::set<NodeId> empty_;  ///< Their data goes before their next life.
    std::set<NodeId> prepared_;
    NodeId backed_up_ = 0;  ///< Its directory holds the latest backup.
    std::map<NodeId, Observed> observed_;
    NodeExits exits_{run_directory_, *wiring_, disks_, report_};
    std::map<NodeId, std::unique_ptr<ClockControl>> clocks_;  ///< Empty: none is ever bent.
    /// Last, so that the nodes end before what serves them.
    std::map<NodeId, std::unique_ptr<NodeProcess>> nodes_;
};

}  // namespace

std::unique_ptr<ProcessCluster> make_process_cluster(boost::asio::io_context& io,
                                                     const Plan& plan,
                                                     const systems::System& system,
                                                     const ProcessCluster::Options& options,
                                                     std::function<void(const Input&)> report) {
    return std::make_unique<WiredCluster>(io, plan, system, options, std::move(report));
}

std::string node_directory(const std::string& run_directory, const NodeNames& names, NodeId node) {
    return fmt::format("{}/nodes/{}", run_directory, names.number(node));
}

}  // namespace squall::harness::process
