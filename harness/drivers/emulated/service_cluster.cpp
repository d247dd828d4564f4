// A described service in the simulator. Its nodes have the addresses of real ones, and the same
// ServiceControl drives its clients and hooks.
#include <utility>

#include <fmt/format.h>

#include "harness/drivers/emulated/clusters.hpp"
#include "harness/drivers/emulated/logging_cluster.hpp"
#include "harness/drivers/emulated/peer_streams.hpp"
#include "harness/drivers/emulated/virtual_runtime.hpp"
#include "harness/drivers/process/node_exits.hpp"
#include "harness/drivers/process/service/hook_command.hpp"
#include "harness/drivers/process/service/service_control.hpp"
#include "harness/run/server_ids.hpp"
#include "harness/support/failure.hpp"

namespace squall::harness::emulated {

namespace {

class ServiceCluster final : public LoggingCluster {
  public:
    ServiceCluster(const Plan& plan,
                   lockstep::HostSession& session,
                   sim::TraceFeed& traces,
                   sim::MessageLog& messages)
        : LoggingCluster(plan, session, traces, messages),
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
        await(deadline, [this] { return not_ready(); });
        session_.transcript.set_origin(now_);
        control_->begin_run();
        started_ = true;
        for (const auto& [id, observed] : latest_) {
            inputs_.emplace_back(observed);
        }
    }

    void abandon(OpId op) override { control_->clients().abandon(op); }

    void conclude(RunRecord& record, std::span<const NodeId> without) override {
        LoggingCluster::conclude(record, without);
        // A service has no protocol to follow, so this check only reports limits.
        std::erase_if(record.wiring_checks, [](const checker::Check& check) {
            return check.name == "protocol" && check.verdict == checker::Verdict::valid;
        });
        std::ranges::move(control_->checks(), std::back_inserter(record.wiring_checks));
        std::ranges::move(control_->remarks(), std::back_inserter(record.remarks));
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

    /// `why` returns what is still missing. A crash or a limit ends the start-up with its finding.
    void await(Time deadline, const std::function<std::string()>& why) {
        for (std::string missing; !session_.failed && !crashed_ && !(missing = why()).empty();
             handle_next()) {
            if (next_event() > deadline) {
                throw Failure(missing);
            }
        }
    }

    [[nodiscard]] std::string about(NodeId id, std::string_view what) const {
        return fmt::format("node n{} {}; see nodes/{}/log", id, what, id);
    }

    [[nodiscard]] std::string not_ready() {
        if (std::string awaited = control_->awaits(); !awaited.empty()) {
            return awaited;
        }
        const double bound = history::to_seconds(plan_.start_bound);
        bool led = !control_->leaders_are_seen();
        for (NodeId id = 1; id <= plan_.nodes; ++id) {
            if (!latest_[id].up) {
                return about(
                    id,
                    fmt::format("was not ready within {} s{}", bound, control_->why_silent(id)));
            }
            led = led || latest_[id].role == "leader";
        }
        return led ? ""
                   : fmt::format(
                         "the nodes elected no leader within {} s{}", bound, control_->doubt());
    }

    void bring_back(NodeId id) {
        if (away_.erase(id) > 0) {
            restart(member(id));
        }
    }

    void take_away(NodeId id) {
        away_.insert(id);
        empty_.insert(id);
        kill(member(id));
    }

    void start_node(NodeId id) override {
        if (away_.contains(id)) {
            return;
        }
        if (empty_.erase(id) > 0) {
            prepare(member(id).node);
        }
        LoggingCluster::start_node(id);
    }

    [[nodiscard]] std::map<std::string, std::string> config_of(
        NodeId id, const services::Description& described) const {
        std::map<std::string, std::string> files;
        for (const auto& [name, text] : described.files) {
            files[name] = services::fill(text, prepared_names_.at(id));
        }
        return files;
    }

    /// The node gets the files that the hook leaves, as if they had been synced.
    void prepare(lockstep::HostedNode& node) {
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
        if (node.incarnation() > 0) {
            observer_.rules().lost_state(node.server());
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
        LoggingCluster::node_ended(id);
        links_.node_ended(id);
        control_->node_ended(id);
    }

    void exited(Member& owner, lockstep::CaughtPanic&& end) override {
        const NodeId id = owner.node.id();
        if (end.code >= 0 && control_->is_away(id)) {
            kill(owner);
            call_at(now_ + plan_.timing.election_min, [this, &owner] { restart(owner); });
            return;
        }
        if (!started_ && !process::is_crash_at_start(end.how, end.message)) {
            throw Failure(fmt::format("node n{} ended at the start with {}\n  last output:\n{}",
                                      id,
                                      end.how,
                                      end.message));
        }
        crashed_ = true;
        LoggingCluster::exited(owner, std::move(end));
        if (!started_) {
            inputs_.emplace_back(ViolationFound{});
        }
    }

    void ask(const Invocation& invocation) override { control_->clients().invoke(invocation); }

    void respond(const Member& /*owner*/, const lockstep::ClientResponse& response) override {
        links_.node_sent(response.envelope.type, response.line);
    }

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
        return needs_hooks(fault.action);
    }

    bool heal_own_fault(FaultId id, const nemesis::Action& action) override {
        control_->heal_fault(id);
        return needs_hooks(action);
    }

    /// As on real processes, only the status requests say which nodes are up.
    void report(Observed /*observed*/) override {}

    void hear_status(Observed observed) {
        const dialect::Standing implied = observer_.standing(observed.node);
        if (observed.up && observed.role == "unknown") {
            observed.role = implied.role;
            observed.term = implied.term;
        }
        observed.reads_locally = observer_.reads_locally();
        latest_[observed.node] = observed;
        if (started_) {
            inputs_.emplace_back(std::move(observed));
        }
    }

    std::uint64_t segments_ = 0;
    Surroundings world_{
        .now = now_,
        .call_at = [this](Time time,
                          std::function<void()> callback) { call_at(time, std::move(callback)); },
        .latency = [this] { return client_latency(++segments_, false); },
        .life_of =
            [this](NodeId id) { return member(id).node.up() ? member(id).node.incarnation() : 0; },
        .deliver =
            [this](NodeId id, std::string line) {
                member(id).node.deliver(std::move(line));
                advance(member(id));
            }};
    ClientLinks links_{world_};
    Helper::Context helpers_{
        plan_, world_, links_, session_, [this](const auto& failure) { host_failed(0, failure); }};
    VirtualRuntime runtime_{helpers_};
    process::Wiring::News news_{
        .answered = [this](OpId op, const Answer& answer) { complete(op, answer); },
        .observed = [this](const Observed& observed) { hear_status(observed); },
        .members = {.gone = [this](NodeId id) { take_away(id); },
                    .back = [this](NodeId id) { bring_back(id); },
                    .ended = [this](const FaultEnded& ended) { inputs_.emplace_back(ended); }},
        .process = [](NodeId) { return std::nullopt; },
        .stop = [this](const std::string& reason) { inputs_.emplace_back(StopRequested{reason}); }};
    std::optional<process::ServiceControl> control_;
    std::optional<PeerStreams> peers_;
    std::set<NodeId> away_;   ///< They must not start.
    std::set<NodeId> empty_;  ///< They start next with an empty disk.
    std::map<NodeId, services::Names> prepared_names_;
    std::map<NodeId, Observed> latest_;
    bool decoded_any_ = false;
    bool suspended_ = false;
    bool started_ = false;
    bool crashed_ = false;
};

}  // namespace

std::unique_ptr<lockstep::HostedCluster> make_service_cluster(const Plan& plan,
                                                              lockstep::HostSession& session,
                                                              sim::TraceFeed& traces,
                                                              sim::MessageLog& messages) {
    return std::make_unique<ServiceCluster>(plan, session, traces, messages);
}

}  // namespace squall::harness::emulated
