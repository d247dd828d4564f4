#include "harness/drivers/process/service/service_wiring.hpp"

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <set>
#include <utility>

#include <boost/asio/io_context.hpp>

#include "harness/drivers/process/link/link_thread.hpp"
#include "harness/drivers/process/service/hook_command.hpp"
#include "harness/drivers/process/service/peer_traffic.hpp"
#include "harness/drivers/process/service/service_control.hpp"
#include "harness/drivers/process/service/service_network.hpp"
#include "harness/drivers/process/service/tls.hpp"
#include "harness/run/node_names.hpp"
#include "harness/support/failure.hpp"
#include "harness/systems/services/launch.hpp"

namespace squall::harness::process {

namespace {

std::map<NodeId, services::NodePlace> places_of(const Plan& plan,
                                                const ServiceNetwork& network,
                                                const std::map<NodeId, std::string>& directories) {
    const NodeNames names(plan);
    std::map<NodeId, services::NodePlace> places;
    for (const auto& [node, directory] : directories) {
        places[node] = {names.name(node),
                        network.client(node).host,
                        network.peer(node).port,
                        network.client(node).port,
                        directory + "/data",
                        directory + "/trace",
                        directory + "/config"};
    }
    return places;
}

std::shared_ptr<TlsContext> tls_context(services::Tls tls, const services::Names& names) {
    for (std::string* path : {&tls.ca, &tls.certificate, &tls.key}) {
        if (!path->empty()) {
            *path = std::filesystem::path(names.at("folder")) / services::fill(*path, names);
        }
    }
    return std::make_shared<TlsContext>(std::move(tls));
}

void write_config_files(const services::Description& service,
                        const std::string& directory,
                        const services::Names& names) {
    std::error_code ignored;
    std::filesystem::create_directories(directory, ignored);
    for (const auto& [name, text] : service.files) {
        const std::filesystem::path path = std::filesystem::path(directory) / name;
        if (!(std::ofstream(path, std::ios::binary) << services::fill(text, names) << std::flush)) {
            throw Failure("cannot write " + path.string());
        }
    }
}

class ServiceWiring final : public Wiring {
  public:
    ServiceWiring(boost::asio::io_context& io,
                  const Plan& plan,
                  const std::map<NodeId, std::string>& directories,
                  News news)
        : plan_(plan),
          news_(std::move(news)),
          network_(make_service_network(plan)),
          traffic_(plan),
          links_(io,
                 [this](boost::asio::io_context& thread) {
                     return network_->make_links(
                         thread, std::bind_front(&PeerTraffic::frame_arrives, &traffic_));
                 }),
          runtime_(make_real_runtime(io, *network_)),
          control_(*runtime_, plan, places_of(plan, *network_, directories), news_, false) {
        if (const auto& tls = service_.tls) {
            network_->use_tls(tls_context(*tls, control_.hooks().names(1)));
        }
    }

    [[nodiscard]] os::Command command(NodeId node, const std::string& directory) override {
        const std::string log = std::filesystem::path(directory).parent_path() / "clients.log";
        control_.log_clients_to(log);
        if (auto decoder = plan_.loopback ? std::nullopt : decoder_command(service_)) {
            decoder->log_file = log;
            traffic_.use_decoder(std::move(*decoder));
        }
        services::Launch launch = services::launch_of(service_, node, places_);
        logs_.watch(node, directory);
        if (!logs_.keep_traces()) {
            launch.environment.emplace("SQUALL_TRACE_DIR", directory + "/trace");
        }
        return {.program = plan_.program.front(),
                .arguments = {launch.command.begin() + 1, launch.command.end()},
                .log_file = directory + "/log",
                .environment = std::move(launch.environment),
                .network = network_->name_space(node)};
    }

    void prepare(NodeId node) override {
        const services::Names names = control_.names_to_prepare(node);
        write_config_files(service_, places_.at(node).config_directory, names);
        if (!prepared_names_.insert_or_assign(node, names).second) {
            note_lost_state(node);
        }
        if (const auto& hook = service_.prepare) {
            const std::string problem = run_now(*hook, names, news_.stop_requests);
            if (!problem.empty()) {
                fail_hook(hook->name, problem);
            }
        }
    }

    [[nodiscard]] std::vector<std::string> filled(
        NodeId node, const std::vector<std::string>& words) const override {
        return services::words_of(words, hooks_.names(node));
    }

    void change_settings(NodeId node,
                         const nemesis::ChangedSettings& settings,
                         os::Command& command) override {
        const services::Description usual = control_.with_settings({});
        services::Description changed = control_.with_settings(settings);
        control_.change_command(node, changed, command);
        // A node may have edited its files, so those without a changeable setting are left alone.
        std::erase_if(changed.files, [&](const auto& entry) {
            const bool differs = usual.files.at(entry.first) != entry.second;
            return !differs && !varying_files_.contains(entry.first);
        });
        for (const auto& [name, text] : changed.files) {
            varying_files_.insert(name);
        }
        write_config_files(changed, places_.at(node).config_directory, prepared_names_.at(node));
    }

    void spawning(NodeId node, os::Command& command) override {
        // It may keep its state in memory only.
        if (std::error_code unreadable;
            !spawned_.insert(node).second &&
            (plan_.declared_limits.log_in_memory ||
             std::filesystem::is_empty(places_.at(node).data_directory, unreadable))) {
            note_lost_state(node);
        }
        traffic_.node_starts(node);
        std::ranges::copy(control_.start_arguments(node), std::back_inserter(command.arguments));
    }

    [[nodiscard]] bool any_exit_code() const override { return true; }

    [[nodiscard]] Stop stop_method() const override { return control_.stop_method(); }

    std::string run_stop_hook(NodeId node, bool wait) override {
        const std::optional<pid_t> process = news_.process(node);
        if (!process || !service_.stop) {
            return {};
        }
        services::Names names = hooks_.names(node);
        names["pid"] = std::to_string(*process);
        if (wait) {
            return run_now(service_.stop->hook, names, nullptr);
        }
        control_.begin_stop_hook(node, names);
        return {};
    }

    [[nodiscard]] LogTail* log_reader(NodeId node) override { return logs_.reader(node); }

    [[nodiscard]] BrokenHook finish() override {
        logs_.drain();
        return hooks_.broken();
    }

    [[nodiscard]] std::string why_silent(NodeId node) const override {
        return control_.why_silent(node);
    }

    [[nodiscard]] bool may_end(NodeId node) const override { return control_.is_away(node); }

    void begin_fault(FaultId id, const nemesis::Fault& fault) override {
        traffic_.note([fault](WireObserver& observer) { observer.fault_began(fault); });
        control_.begin_fault(id, fault);
    }

    void heal_fault(FaultId id) override { control_.heal_fault(id); }

    void on_clock(NodeId node, bool faulty) override {
        traffic_.note([node, faulty](WireObserver& observer) { observer.clock_set(node, faulty); });
    }

    void begin(Time origin) override {
        origin_ = origin;
        control_.begin_run();
    }

    void conclude(RunRecord& record) override {
        traffic_.conclude(origin_, news_.stop_requests, record);
    }

    [[nodiscard]] std::vector<NodeMessage> messages(Time /*origin*/) const override {
        return traffic_.messages();
    }

    [[nodiscard]] std::vector<checker::Check> checks() const override { return control_.checks(); }

    [[nodiscard]] bool repeats_first_start() const override {
        return control_.repeats_first_start();
    }

    [[nodiscard]] bool admits_next(NodeId latest) override { return control_.has_joined(latest); }

    [[nodiscard]] std::string awaits() override { return control_.awaits(); }

    void start() override { control_.poll_status(); }

    [[nodiscard]] bool leaders_are_seen() const override { return control_.leaders_are_seen(); }

    [[nodiscard]] std::string doubt() const override { return control_.doubt(); }

    void on_change(NodeId node, NodeChange change) override {
        links_.set_running(node, change == NodeChange::started || change == NodeChange::resumed);
        if (change == NodeChange::started) {
            control_.node_started(node);
        } else if (change == NodeChange::killed || change == NodeChange::died) {
            control_.node_ended(node);
        }
    }

    void invoke(const Invocation& invocation) override { control_.clients().invoke(invocation); }

    void abandon(OpId op) override { control_.clients().abandon(op); }

    void apply_links(std::map<nemesis::Link, nemesis::LinkRule> rules,
                     std::function<void(LinkReadings)> done) override {
        links_.apply(std::move(rules), std::move(done));
    }

    [[nodiscard]] Duration take_lag() override { return links_.take_lag(); }

    [[nodiscard]] bool checks_stopped_nodes() const override {
        return service_.checker.has_value();
    }

    [[nodiscard]] std::vector<std::string> remarks(Time /*origin*/) const override {
        return control_.remarks();
    }

  private:
    void note_lost_state(NodeId node) {
        traffic_.note([node](WireObserver& observer) { observer.rules().lost_state(node); });
    }

    /// Runs a command to its end. Returns the problem, or nothing. Throws Failure.
    [[nodiscard]] std::string run_now(const services::Hook& hook,
                                      const services::Names& names,
                                      const std::atomic<int>* stop_requests) const {
        services::Hook filled = hook;
        filled.command = services::words_of(hook.command, names);
        const os::Captured result =
            os::run_captured(command_of(service_, filled, network_->clients_name_space()),
                             hook.timeout,
                             stop_requests);
        return result.exit_code() == 0 ? "" : describe(filled, result);
    }

    const Plan& plan_;
    News news_;
    std::unique_ptr<ServiceNetwork> network_;
    PeerTraffic traffic_;
    LinkThread links_;
    std::unique_ptr<ServiceRuntime> runtime_;
    ServiceControl control_;
    const services::Description& service_ = control_.hooks().service();
    const std::map<NodeId, services::NodePlace>& places_ = control_.hooks().places();
    ServiceHooks& hooks_ = control_.hooks();
    ServiceLogs& logs_ = control_.logs();
    Time origin_ = Time::max();  ///< Until the run begins, all messages have its time 0.
    std::map<NodeId, services::Names> prepared_names_;
    std::set<NodeId> spawned_;
    std::set<std::string> varying_files_;  ///< A changed setting has altered their text.
};

}  // namespace

std::unique_ptr<Wiring> make_service_wiring(boost::asio::io_context& io,
                                            const Plan& plan,
                                            const std::map<NodeId, std::string>& directories,
                                            Wiring::News news) {
    return std::make_unique<ServiceWiring>(io, plan, directories, std::move(news));
}

}  // namespace squall::harness::process
