#include "harness/drivers/process/service/service_wiring.hpp"

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <set>
#include <utility>

#include <boost/asio/io_context.hpp>
#include <fmt/format.h>
#include <fmt/ranges.h>

#include "harness/drivers/process/link/link_thread.hpp"
#include "harness/drivers/process/service/collection_transport.hpp"
#include "harness/drivers/process/service/hook_command.hpp"
#include "harness/drivers/process/service/http_transport.hpp"
#include "harness/drivers/process/service/lock_transport.hpp"
#include "harness/drivers/process/service/program_transport.hpp"
#include "harness/drivers/process/service/replica_transport.hpp"
#include "harness/drivers/process/service/service_clients.hpp"
#include "harness/drivers/process/service/service_hooks.hpp"
#include "harness/drivers/process/service/service_logs.hpp"
#include "harness/drivers/process/service/service_members.hpp"
#include "harness/drivers/process/service/service_network.hpp"
#include "harness/drivers/process/service/service_start.hpp"
#include "harness/drivers/process/service/service_status.hpp"
#include "harness/drivers/process/service/service_transfers.hpp"
#include "harness/drivers/process/service/tls.hpp"
#include "harness/drivers/process/service/user_faults.hpp"
#include "harness/run/node_names.hpp"
#include "harness/support/failure.hpp"
#include "harness/support/os/find_program.hpp"
#include "harness/systems/services/launch.hpp"
#include "harness/systems/services/offers.hpp"
#include "harness/systems/services/settings.hpp"
#include "history/assert.hpp"

namespace squall::harness::process {

namespace {

std::map<NodeId, Endpoint> client_endpoints(const ServiceNetwork& network, NodeId nodes) {
    std::map<NodeId, Endpoint> endpoints;
    for (NodeId node = 1; node <= nodes; ++node) {
        endpoints.emplace(node, network.client(node));
    }
    return endpoints;
}

/// The plan's command replaces node.command, so that compare can run two commands on one
/// definition.
services::Description description_of(const Plan& plan, const services::Names& captured = {}) {
    services::Description service = services::definition_of(plan, captured).value();
    if (plan.program.size() > 1) {
        service.command = plan.program;
    }
    return service;
}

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
        : io_(io),
          plan_(plan),
          service_(description_of(plan)),
          news_(std::move(news)),
          logs_(service_),
          network_(make_service_network(plan)),
          endpoints_(client_endpoints(*network_, plan.nodes)),
          places_(places_of(plan, *network_, directories)),
          links_(io,
                 [this](boost::asio::io_context& thread) { return network_->make_links(thread); }),
          transport_(with_collections(make_transport())),
          hooks_(io, service_, *network_, places_, programs_),
          replicas_(*transport_, hooks_),
          clients_(replicas_, plan.nodes, news_.answered),
          start_(hooks_, *transport_, [this](const auto& all) { use_captured(all); }),
          status_(hooks_, *transport_, logs_, [this](const Observed& seen) { tell(seen); }),
          transfers_(hooks_, status_, news_.members.ended),
          faults_(hooks_,
                  plan.recovery_bound,
                  {news_.process,
                   [this] { return clients_.position(); },
                   news_.members.ended,
                   news_.stop}) {
        if (const auto& members = service_.members) {
            members_ = std::make_unique<ServiceMembers>(hooks_, *members, news_.members);
        }
        if (const auto& tls = service_.tls) {
            network_->use_tls(tls_context(*tls, hooks_.names(1)));
        }
    }

    [[nodiscard]] os::Command command(NodeId node, const std::string& directory) override {
        if (programs_ != nullptr) {
            programs_->log_to(
                (std::filesystem::path(directory).parent_path() / "clients.log").string());
        }
        services::Launch launch = services::launch_of(service_, node, places_);
        join_[node] = std::move(launch.join);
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
        services::Names names = names_now(node);
        names.emplace("origin",
                      members_ && members_->membership().joins(node) ? "rejoin" : "founder");
        write_config_files(service_, places_.at(node).config_directory, names);
        prepared_names_[node] = names;
        if (const auto& hook = service_.prepare) {
            const std::string problem = hooks_.run_now(*hook, names, news_.stop_requests);
            if (!problem.empty()) {
                fail_hook(hook->name, problem);
            }
        }
    }

    [[nodiscard]] std::vector<std::string> filled(
        NodeId node, const std::vector<std::string>& words) const override {
        return services::words_of(words, hooks_.names(node));
    }

    /// An upgrade or a comparison may have replaced arguments, so only the definition's own change.
    void change_settings(NodeId node,
                         const nemesis::ChangedSettings& settings,
                         os::Command& command) override {
        std::vector<std::string> choices;
        for (const auto& [name, value] : settings) {
            choices.push_back(fmt::format("{}={}", name, value));
        }
        Plan defined = plan_;
        defined.program.clear();
        const services::Description usual = description_of(defined);
        defined.service = services::with_settings(plan_.service, plan_.service_file, choices);
        services::Description changed = description_of(defined);
        const services::Launch before = services::launch_of(usual, node, places_);
        const services::Launch after = services::launch_of(changed, node, places_);
        SQUALL_ASSERT(before.command.size() == after.command.size());
        for (std::size_t i = 1; i < before.command.size() && i <= command.arguments.size(); ++i) {
            if (command.arguments[i - 1] == before.command[i]) {
                command.arguments[i - 1] = after.command[i];
            }
        }
        for (const auto& [variable, value] : after.environment) {
            if (value != before.environment.at(variable)) {
                command.environment[variable] = value;
            }
        }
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
        if (const auto words = join_.extract(node)) {
            std::ranges::copy(words.mapped(), std::back_inserter(command.arguments));
        }
        if (service_.members && members_->membership().joins(node)) {
            rejoin_[node] = services::words_of(service_.members->start, names_now(node));
        }
        std::ranges::copy(rejoin_[node], std::back_inserter(command.arguments));
    }

    [[nodiscard]] bool any_exit_code() const override { return true; }

    [[nodiscard]] Stop stop_method() const override {
        const auto& stop = service_.stop;
        return stop ? Stop{stop->hook.command.empty() ? stop->signal : 0, stop->hook.timeout}
                    : Stop{};
    }

    std::string run_stop_hook(NodeId node, bool wait) override {
        const std::optional<pid_t> process = news_.process(node);
        if (!process || !service_.stop) {
            return {};
        }
        services::Names names = hooks_.names(node);
        names["pid"] = std::to_string(*process);
        if (wait) {
            return hooks_.run_now(service_.stop->hook, names, nullptr);
        }
        services::RequestText step;
        step.hook = service_.stop->hook;
        stops_[node] = hooks_.call(node, services::filled(step, names), [](const auto&) {});
        return {};
    }

    [[nodiscard]] LogTail* log_reader(NodeId node) override { return logs_.reader(node); }

    [[nodiscard]] BrokenHook finish() override {
        logs_.drain();
        return hooks_.broken();
    }

    [[nodiscard]] std::string why_silent(NodeId node) const override {
        const std::string problem = status_.problem_of(node);
        return problem.empty() ? "" : "; the last attempt: " + problem;
    }

    [[nodiscard]] bool may_end(NodeId node) const override {
        return members_ && members_->membership().is_away(node);
    }

    void begin_fault(FaultId id, const nemesis::Fault& fault) override {
        hooks_.fault_began(
            id,
            std::holds_alternative<nemesis::RestartFault>(fault.action) ? "restart" : fault.name);
        const auto* member = std::get_if<nemesis::MemberFault>(&fault.action);
        if (const auto* hook = std::get_if<nemesis::HookFault>(&fault.action)) {
            faults_.begin(id, *hook);
        } else if (member != nullptr && member->way == nemesis::MemberWay::leader) {
            transfers_.begin(id, member->nodes.empty() ? 1 : member->nodes.front());
        } else if (member != nullptr && members_) {
            members_->begin(id, fault);
        } else if (member != nullptr) {
            throw Failure("the plan changes members, but the definition has no [member] tables");
        }
    }

    void heal_fault(FaultId id) override {
        hooks_.fault_healed(id);
        faults_.heal(id);
        transfers_.heal(id);
        if (members_) {
            members_->heal(id);
        }
    }

    void begin(Time /*origin*/) override {
        if (checks_roles()) {
            members_->watch_roles();
        }
    }

    [[nodiscard]] std::vector<checker::Check> checks() const override {
        std::vector<checker::Check> checks = logs_.checks();
        if (checks_roles()) {
            checks.push_back(members_->roles().check());
        }
        return checks;
    }

    /// A join or a setup step that was interrupted may not be repeatable.
    [[nodiscard]] bool repeats_first_start() const override {
        return service_.crash_in_first_start && service_.join.empty() && service_.setup.empty();
    }

    [[nodiscard]] bool admits_next(NodeId latest) override { return start_.has_joined(latest); }

    [[nodiscard]] std::string awaits() override {
        const std::string programs = programs_ != nullptr ? programs_->awaits() : "";
        const std::string_view native = services::native_function(plan_.workload);
        if (programs.empty() && !native.empty() &&
            !services::serves_collections(native, [this](auto name) { return offers(name); })) {
            throw Failure(fmt::format(
                R"(this workload needs a client program whose "ops" include read, and either {} or both write and cas)",
                native));
        }
        return programs.empty() ? start_.awaits() : programs;
    }

    void start() override { status_.poll(); }

    [[nodiscard]] bool leaders_are_seen() const override {
        return service_.status && service_.status->tells_leader();
    }

    [[nodiscard]] std::string doubt() const override {
        constexpr std::size_t shown = 300;
        return fmt::format(", or [status] does not recognise it; the latest response began: {}",
                           status_.leaderless_response().substr(0, shown));
    }

    void on_change(NodeId node, NodeChange change) override {
        links_.set_running(node, change == NodeChange::started || change == NodeChange::resumed);
        if (change == NodeChange::started) {
            logs_.begin_life(node);
            start_.started(node);
            if (members_) {
                members_->node_started(node);
            }
        } else if (change == NodeChange::killed || change == NodeChange::died) {
            logs_.end_life(node);
            start_.ended(node);
        }
    }

    void invoke(const Invocation& invocation) override { clients_.invoke(invocation); }

    void abandon(OpId op) override { clients_.abandon(op); }

    void apply_links(std::map<nemesis::Link, nemesis::LinkRule> rules,
                     std::function<void(LinkReadings)> done) override {
        links_.apply(std::move(rules), std::move(done));
    }

    [[nodiscard]] Duration take_lag() override { return links_.take_lag(); }

    [[nodiscard]] std::vector<std::string> remarks(Time /*origin*/) const override {
        std::vector<std::string> sentences = hooks_.remarks();
        std::ranges::copy(start_.remarks(), std::back_inserter(sentences));
        if (const auto settings = services::sampled_settings(plan_.service, plan_.service_file);
            !settings.empty()) {
            sentences.push_back(fmt::format("the settings were {}", fmt::join(settings, ", ")));
        }
        return sentences;
    }

  private:
    /// Only texts change, so references to the parts of the definition stay valid.
    void use_captured(const services::Names& captured) {
        try {
            service_ = description_of(plan_, captured);
        } catch (const UsageError& error) {
            fail_hook("setup", fmt::format("a captured value does not fit: {}", error.what()));
        }
        if (programs_ != nullptr) {
            programs_->set_captured(captured);
        }
    }

    /// For a node that joins, lists of members have only those that belong to the cluster now.
    [[nodiscard]] services::Names names_now(NodeId node) const {
        if (!members_ || !members_->membership().joins(node)) {
            return hooks_.names(node);
        }
        std::set<NodeId> members{node};
        for (const auto& [member, listed] : members_->members()) {
            members.insert(member);
        }
        return services::all_names_of(service_, node, places_, &members);
    }

    [[nodiscard]] bool checks_roles() const {
        return service_.members && service_.members->check_roles;
    }

    [[nodiscard]] bool offers(std::string_view function) const {
        return (programs_ != nullptr && programs_->offers(function)) ||
               services::describes(service_, function);
    }

    [[nodiscard]] std::unique_ptr<ServiceTransport> with_collections(
        std::unique_ptr<ServiceTransport> transport) const {
        const std::string_view native = services::native_function(plan_.workload);
        if (native.empty()) {
            return transport;
        }
        return std::make_unique<CollectionTransport>(
            std::move(transport), std::string(native), [this](auto name) { return offers(name); });
    }

    [[nodiscard]] std::unique_ptr<ServiceTransport> make_transport() {
        const std::vector<std::string> words = services::client_command(service_);
        if (words.empty()) {
            auto plain = std::make_unique<HttpTransport>(io_, service_, *network_, endpoints_);
            const auto& locks = service_.locks;
            if (!locks) {
                return plain;
            }
            return std::make_unique<LockTransport>(
                LockSession::Place{io_, service_, *locks, *network_}, endpoints_, std::move(plain));
        }
        ProgramTransport::Setup setup;
        setup.command.program = os::find_program(words.front(), service_.folder);
        setup.command.arguments = {words.begin() + 1, words.end()};
        setup.command.network = network_->clients_name_space();
        setup.needed = services::needed_functions(service_, plan_.workload);
        setup.timeout = plan_.operation_timeout * 4 / 5;
        setup.late_bound = plan_.late_bound;
        // Each node also gets status requests, and writes of write-once keys.
        setup.programs = plan_.concurrency + plan_.nodes * (plan_.write_once_rate > 0 ? 2 : 1);
        setup.programs += static_cast<std::size_t>(std::ranges::count_if(
            service_.hooks(), [](const services::Hook* hook) { return !hook->op.empty(); }));
        const NodeNames names(plan_);
        for (const auto& [node, endpoint] : endpoints_) {
            setup.nodes[node] = {names.name(node), to_string(endpoint)};
        }
        auto programs = std::make_unique<ProgramTransport>(io_, std::move(setup));
        programs_ = programs.get();
        return programs;
    }

    void tell(Observed observed) {
        observed.offers = {offers("read") && offers("write"),
                           offers("local-read"),
                           offers("digest"),
                           offers("cas") || !offers("write")};
        news_.observed(observed);
    }

    boost::asio::io_context& io_;
    const Plan& plan_;
    services::Description service_;
    News news_;
    ServiceLogs logs_;
    std::unique_ptr<ServiceNetwork> network_;
    std::map<NodeId, Endpoint> endpoints_;
    std::map<NodeId, services::NodePlace> places_;
    LinkThread links_;
    ProgramTransport* programs_ = nullptr;  ///< The transport, if it is one.
    std::unique_ptr<ServiceTransport> transport_;
    ServiceHooks hooks_;
    ReplicaTransport replicas_;
    ServiceClients clients_;
    ServiceStart start_;
    ServiceStatus status_;
    ServiceTransfers transfers_;
    UserFaults faults_;
    std::unique_ptr<ServiceMembers> members_;            ///< Null: its members cannot change.
    std::map<NodeId, std::vector<std::string>> join_;    ///< Arguments of first lives.
    std::map<NodeId, std::vector<std::string>> rejoin_;  ///< Arguments of nodes that were added.
    std::map<NodeId, std::shared_ptr<ServiceHooks::Call>> stops_;
    std::map<NodeId, services::Names> prepared_names_;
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
