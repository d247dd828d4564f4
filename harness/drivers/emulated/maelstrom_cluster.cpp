// A Maelstrom program already writes the messages of the lock-step protocol. It only needs its
// `init`, the variables that it gets on real processes, Maelstrom's services and the operator.
#include "harness/drivers/emulated/clusters.hpp"
#include "harness/drivers/emulated/launch.hpp"
#include "harness/drivers/emulated/logging_cluster.hpp"
#include "harness/drivers/process/node/data_directories.hpp"
#include "harness/drivers/process/stdio/stdio_members.hpp"
#include "harness/systems/maelstrom/members.hpp"
#include "harness/systems/maelstrom/messages.hpp"
#include "harness/systems/maelstrom/remarks.hpp"
#include "harness/systems/maelstrom/services.hpp"

namespace squall::harness::emulated {

namespace {

services::Description with_leader_line(const std::string& pattern) {
    services::Description described;
    if (!pattern.empty()) {
        described.role_lines["leader"] = pattern;
    }
    return described;
}

class MaelstromCluster final : public LoggingCluster {
  public:
    MaelstromCluster(const Plan& plan,
                     lockstep::HostSession& session,
                     sim::TraceFeed& traces,
                     sim::MessageLog& messages)
        : LoggingCluster(plan, session, traces, messages),
          leader_lines_(with_leader_line(plan.leader_pattern)) {
        scan_logs_with(leader_lines_);
        if (!changes_members(plan)) {
            return;
        }
        operator_.emplace(
            plan,
            [this](NodeId to, std::string_view line) {
                if (serving_.contains(to) && member(to).node.running()) {
                    offer(to, line.substr(0, line.size() - 1));
                }
            },
            process::MembersOperator::Events{
                .gone = [this](NodeId id) { take_away(id); },
                .back = [this](NodeId id) { bring_back(id); },
                .ended = [this](const FaultEnded& ended) { inputs_.emplace_back(ended); },
                .restart =
                    [this](NodeId id, bool wipe) {
                        wipe ? take_away(id) : kill(member(id));
                        away_.erase(id);
                        restart(member(id));
                    }});
        for (NodeId id = 1; id <= plan.nodes; ++id) {
            if (std::ranges::count(founders_of(plan), id) == 0) {
                away_.insert(id);
            }
        }
    }

    void start_up() override {
        if (operator_) {
            poll_members();
            await(now_ + plan_.start_bound, [this] { return operator_->awaits(); });
            session_.transcript.set_origin(now_);
        }
    }

    void conclude(RunRecord& record, std::span<const NodeId> without) override {
        LoggingCluster::conclude(record, without);
        std::ranges::move(leader_lines_.checks(), std::back_inserter(record.wiring_checks));
        habits_.messages = traffic_.messages > 0;
        habits_.replicated = plan_.workload != "unique-ids";
        if (auto links = maelstrom::links_check(habits_, names_)) {
            std::ranges::move(maelstrom::remarks(habits_, names_),
                              std::back_inserter(record.remarks));
            record.wiring_checks.push_back(std::move(*links));
        }
        if (operator_) {
            std::ranges::move(operator_->book().checks(), std::back_inserter(record.wiring_checks));
        }
        if (plan_.kills_need_data && !stores_data()) {
            record.wiring_checks.push_back(process::unused_data_check());
        }
    }

  private:
    void begin_life(lockstep::HostedNode& node, const nemesis::ChangedSettings& changed) override {
        os::Command command{
            plan_.program.front(), {plan_.program.begin() + 1, plan_.program.end()}, {}, changed};
        for (const auto& [name, values] : plan_.changeable_settings) {
            command.environment.emplace(name, values.front());
        }
        command.environment["SQUALL_DATA_DIR"] = command.environment["RAFT_DATA_DIR"] =
            data_directory;
        versions_.apply(node.id(), plan_.upgrade_from, command);
        launch(node,
               {.command = std::move(command),
                .streams = "messages",
                .input = maelstrom::init_line(node.id(),
                                              names_,
                                              node.incarnation() + 1,
                                              operator_ && operator_->joins(node.id()))});
        leader_lines_.begin_life(node.id());
    }

    void prepare(lockstep::HostedNode& node) override { node.restore(now_, {}); }

    void node_ended(NodeId id) override {
        leader_lines_.end_life(id);
        serving_.erase(id);
        if (operator_) {
            operator_->node_ended(id);
        }
        LoggingCluster::node_ended(id);
    }

    void offer(NodeId to, std::string_view line) {
        if (member(to).node.up()) {
            member(to).node.offer(std::string(line));
            advance(member(to));
        }
    }

    /// The emulator reports each line for Squall or for a service as an output of its own.
    void hear(NodeId id, const lockstep::ProgramOutput& output) override {
        if (output.is_log || !output.trace_file.empty()) {
            LoggingCluster::hear(id, output);
            return;
        }
        const auto read = maelstrom::read_envelope(output.bytes);
        if (const auto* problem = std::get_if<std::string>(&read)) {
            throw lockstep::HostFailure{.problem = "wrote a bad line (" + *problem +
                                                   "): " + lockstep::quoted_line(output.bytes)};
        }
        const auto& envelope = std::get<maelstrom::Envelope>(read);
        if (maelstrom::is_service(envelope.dest)) {
            habits_.store_requests += maelstrom::is_store(envelope.dest) ? 1U : 0U;
            ask_service(member(id), output.bytes.substr(0, envelope.size));
        } else if (operator_ && envelope.in_reply_to == maelstrom::members_msg_id) {
            operator_->heard(id, output.bytes);
        } else if (envelope.type == "init_ok") {
            serving_.insert(id);
        }
    }

    /// As in process::ServiceLink, a request outlives its sender, but the response does not.
    void ask_service(Member& caller, std::string request) {
        const Duration latency = plan_.latency + std::chrono::microseconds(100);
        const auto deliver =
            [this, &caller, life = caller.node.incarnation()](const std::string& line) {
                const auto read = maelstrom::read_envelope(line);
                const auto* envelope = std::get_if<maelstrom::Envelope>(&read);
                if (envelope == nullptr || !caller.node.up() || caller.node.incarnation() != life) {
                    return;
                }
                if (const NodeId to = maelstrom::node_of(envelope->dest, names_); to != 0) {
                    offer(to, line);
                } else {
                    respond(caller, {*envelope, line});
                }
            };
        call_at(now_ + latency, [this, latency, deliver, line = std::move(request)] {
            if (std::optional<std::string> response = services_.respond(line)) {
                call_at(now_ + latency, std::bind_front(deliver, std::move(*response)));
            }
        });
    }

    void respond(const Member& owner, const lockstep::ClientResponse& response) override {
        habits_.successes += response.envelope.type == "error" ? 0U : 1U;
        LoggingCluster::respond(owner, response);
    }

    void poll_members() {
        for (NodeId id = 1; id <= plan_.nodes; ++id) {
            operator_->look(id);
        }
        call_at(now_ + watch_interval, [this] { poll_members(); });
    }

    bool begin_own_fault(FaultId id, const nemesis::Fault& fault) override {
        if (!operator_ || !std::holds_alternative<nemesis::MemberFault>(fault.action)) {
            return LoggingCluster::begin_own_fault(id, fault);
        }
        operator_->members_operator().begin(id, fault);
        return true;
    }

    bool heal_own_fault(FaultId id, const nemesis::Action& action) override {
        if (!operator_ || !std::holds_alternative<nemesis::MemberFault>(action)) {
            return LoggingCluster::heal_own_fault(id, action);
        }
        operator_->members_operator().heal(id);
        return true;
    }

    void report(Observed observed) override {
        if (const Observed* said = operator_ ? operator_->latest(observed.node) : nullptr) {
            observed.role = said->role;
            observed.term = said->term;
        } else if (observed.up && observed.role == "unknown") {
            observed.role = leader_lines_.role(observed.node).name;
        }
        observed.applied.reset();
        observed.stores_data = stores_data();
        LoggingCluster::report(std::move(observed));
    }

    [[nodiscard]] bool stores_data() {
        return std::ranges::any_of(every_node(plan_),
                                   [this](NodeId id) { return member(id).node.has_used_disk(); });
    }

    const NodeNames names_{plan_.nodes};
    process::ServiceLogs leader_lines_;
    maelstrom::Services services_{plan_.seed};
    maelstrom::ProgramHabits habits_;
    std::optional<process::StdioMembers> operator_;  ///< Only with faults of members.
    std::set<NodeId> serving_;                       ///< They have responded to `init`.
};

}  // namespace

std::unique_ptr<lockstep::HostedCluster> make_maelstrom_cluster(const Plan& plan,
                                                                lockstep::HostSession& session,
                                                                sim::TraceFeed& traces,
                                                                sim::MessageLog& messages) {
    return std::make_unique<MaelstromCluster>(plan, session, traces, messages);
}

}  // namespace squall::harness::emulated
