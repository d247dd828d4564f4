// A described service in the simulator. Its nodes have the addresses of real ones, and the same
// ServiceControl drives its clients and hooks.
#include <utility>

#include <fmt/format.h>

#include "harness/drivers/emulated/clusters.hpp"
#include "harness/drivers/emulated/networked_cluster.hpp"
#include "harness/drivers/emulated/peer_streams.hpp"
#include "harness/drivers/emulated/virtual_runtime.hpp"
#include "harness/drivers/process/service/hook_command.hpp"
#include "harness/drivers/process/service/service_control.hpp"
#include "harness/run/plan/crash_points.hpp"
#include "harness/run/server_ids.hpp"
#include "harness/support/failure.hpp"

namespace squall::harness::emulated {

namespace {

class ServiceCluster final : public NetworkedCluster {
  public:
    ServiceCluster(const Plan& plan,
                   lockstep::HostSession& session,
                   sim::TraceFeed& traces,
                   sim::MessageLog& messages)
        : NetworkedCluster(plan, session, traces, messages),
          control_(std::in_place, runtime_, plan, places_of(plan.nodes), news_, true),
          peers_(std::in_place, helpers_, service()) {
        scan_logs_with(control_->logs());
        control_->log_clients_to("nodes/clients.log");
        for (NodeId id = 1; id <= plan.nodes; ++id) {
            empty_.insert(id);
            if (id > 1 && !service().join.empty()) {
                away_.insert(id);
            }
        }
    }

    void start_up() override {
        const Time deadline = now_ + plan_.start_bound;
        for (NodeId id = 1; id <= plan_.nodes; ++id) {
            bring_back(id);
            await(deadline, [&] {
                return control_->has_joined(id) ? ""
                                                : about(id, "has not joined the cluster in time");
            });
        }
        control_->poll_status();
        await(deadline, [this] {
            const std::string awaited = control_->awaits();
            return !awaited.empty() ? awaited
                                    : not_ready(
                                          control_->leaders_are_seen(),
                                          [this](NodeId id) { return control_->why_silent(id); },
                                          control_->doubt());
        });
        control_->begin_run();
        begin_run();
    }

    void abandon(OpId op) override { control_->clients().abandon(op); }

    void conclude(RunRecord& record, std::span<const NodeId> without) override {
        NetworkedCluster::conclude(record, without);
        std::ranges::move(control_->checks(), std::back_inserter(record.wiring_checks));
        std::ranges::move(control_->remarks(), std::back_inserter(record.remarks));
        if (control_->repeats_first_start() &&
            std::ranges::any_of(plan_.faults, interrupts_first_start)) {
            record.remarks.emplace_back(
                "crashes in a node's first start are left out, because only squall run can inject "
                "them");
        }
        if (const process::BrokenHook hook = control_->hooks().broken();
            !hook.reason.empty() && record.void_reason.empty() && !session_.failed) {
            record.void_reason = hook.reason;
            record.void_after_run = !hook.hinders_recovery;
        }
        for (checker::RuleStatus& rule : record.rules) {
            rule.missing = decoded_any_ ? rule.missing : process::undecoded_messages;
        }
        // The helpers stop while the transcript is still open.
        peers_.reset();
        control_.reset();
    }

  private:
    [[nodiscard]] const services::Description& service() { return control_->hooks().service(); }

    [[nodiscard]] std::map<std::string, std::string> config_of(
        NodeId id, const services::Description& described) const {
        std::map<std::string, std::string> files;
        for (const auto& [name, text] : described.files) {
            files[name] = services::fill(text, prepared_names_.at(id));
        }
        return files;
    }

    /// The node gets the files that the hook leaves, as if they had been synced.
    void prepare(lockstep::HostedNode& node) override {
        const services::Names& names = prepared_names_[node.id()] =
            control_->names_to_prepare(node.id());
        lockstep::FileContents files;
        if (std::optional<services::Hook> hook = service().prepare) {
            hook->command = services::words_of(hook->command, names);
            const auto helper = std::make_shared<Helper>(
                helpers_,
                Launch{.command = process::command_of(service(), *hook, -1),
                       .streams = "command",
                       .config = config_of(node.id(), service())});
            helper->finish({}, hook->timeout, false);
            if (helper->wait_status != 0 && !session_.failed) {
                process::fail_hook(
                    hook->name,
                    process::describe(*hook,
                                      {helper->wait_status, helper->output, helper->errors}));
            }
            files = std::move(helper->files);
        }
        node.restore(now_, files);
    }

    void begin_life(lockstep::HostedNode& node, const nemesis::ChangedSettings& changed) override {
        const NodeId id = node.id();
        services::Launch words = services::launch_of(service(), id, control_->hooks().places());
        Launch program{.command = {plan_.program.front(),
                                   {words.command.begin() + 1, words.command.end()},
                                   {},
                                   std::move(words.environment)},
                       .streams = "log",
                       .addressed_nodes = plan_.nodes,
                       .config = config_of(id, service())};
        versions_.apply(id,
                        services::words_of(plan_.upgrade_from, control_->hooks().names(id)),
                        program.command);
        if (!changed.empty()) {
            const services::Description described = control_->with_settings(changed);
            control_->change_command(id, described, program.command);
            program.config = config_of(id, described);
        }
        std::ranges::move(control_->start_arguments(id),
                          std::back_inserter(program.command.arguments));
        launch(node, std::move(program));
        control_->node_started(id);
    }

    void node_ended(NodeId id) override {
        NetworkedCluster::node_ended(id);
        control_->node_ended(id);
    }

    void exited(Member& owner, lockstep::CaughtPanic&& end) override {
        const NodeId id = owner.node.id();
        if (end.code >= 0 && control_->is_away(id)) {
            kill(owner);
            call_at(now_ + plan_.timing.election_min, [this, &owner] { restart(owner); });
            return;
        }
        NetworkedCluster::exited(owner, std::move(end));
    }

    void ask(const Invocation& invocation) override { control_->clients().invoke(invocation); }

    void send_to_peer(Member& sender, lockstep::PeerMessage&& message) override {
        for (PeerStreams::Piece& piece : peers_->split(sender.node.id(), std::move(message))) {
            decoded_any_ = decoded_any_ || !piece.meaning.empty();
            transmit(sender, std::move(piece.message), piece.meaning);
        }
        if (peers_->saw_opaque() && !std::exchange(suspended_, true)) {
            observer_.rules().suspend(process::undecoded_connections);
        }
    }

    [[nodiscard]] static bool needs_hooks(const nemesis::Action& action) {
        return std::holds_alternative<nemesis::HookFault>(action) ||
               std::holds_alternative<nemesis::MemberFault>(action);
    }

    bool begin_own_fault(FaultId id, const nemesis::Fault& fault) override {
        control_->begin_fault(id, fault);
        return needs_hooks(fault.action) || NetworkedCluster::begin_own_fault(id, fault);
    }

    bool heal_own_fault(FaultId id, const nemesis::Action& action) override {
        control_->heal_fault(id);
        return needs_hooks(action) || NetworkedCluster::heal_own_fault(id, action);
    }

    [[nodiscard]] process::Wiring::Stop stop_method() override { return control_->stop_method(); }

    [[nodiscard]] bool any_exit_code() const override { return true; }

    void run_stop_hook(NodeId id) override {
        control_->begin_stop_hook(id, control_->hooks().names(id));
    }

    void complete_status(Observed observed) {
        const dialect::Standing implied = observer_.standing(observed.node);
        if (observed.up && observed.role == "unknown") {
            observed.role = implied.role;
            observed.term = implied.term;
        }
        observed.reads_locally = observer_.reads_locally();
        hear_status(std::move(observed));
    }

    Helper::Context helpers_{
        plan_, world_, links_, session_, [this](const auto& failure) { host_failed(0, failure); }};
    VirtualRuntime runtime_{helpers_};
    process::Wiring::News news_{
        .answered = [this](OpId op, const Answer& answer) { complete(op, answer); },
        .observed = [this](const Observed& observed) { complete_status(observed); },
        .members = member_events(),
        .process = [](NodeId) { return std::nullopt; },
        .stop = [this](const std::string& reason) { inputs_.emplace_back(StopRequested{reason}); }};
    std::optional<process::ServiceControl> control_;
    std::optional<PeerStreams> peers_;
    std::map<NodeId, services::Names> prepared_names_;
    bool decoded_any_ = false;
    bool suspended_ = false;
};

}  // namespace

std::unique_ptr<lockstep::HostedCluster> make_service_cluster(const Plan& plan,
                                                              lockstep::HostSession& session,
                                                              sim::TraceFeed& traces,
                                                              sim::MessageLog& messages) {
    return std::make_unique<ServiceCluster>(plan, session, traces, messages);
}

}  // namespace squall::harness::emulated
