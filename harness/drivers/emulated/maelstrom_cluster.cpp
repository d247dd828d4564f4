// A Maelstrom program already writes the messages of the lock-step protocol. It only needs its
// `init`, and the variables that it gets on real processes.
#include "harness/drivers/emulated/clusters.hpp"
#include "harness/drivers/emulated/launch.hpp"
#include "harness/drivers/emulated/logging_cluster.hpp"
#include "harness/drivers/process/node/data_directories.hpp"
#include "harness/systems/maelstrom/messages.hpp"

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
    }

    void conclude(RunRecord& record, std::span<const NodeId> without) override {
        LoggingCluster::conclude(record, without);
        std::ranges::move(leader_lines_.checks(), std::back_inserter(record.wiring_checks));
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
        launch(node,
               {.command = std::move(command),
                .streams = "messages",
                .input = maelstrom::init_line(
                    node.id(), NodeNames(plan_.nodes), node.incarnation() + 1)});
        leader_lines_.begin_life(node.id());
    }

    void node_ended(NodeId id) override {
        leader_lines_.end_life(id);
        LoggingCluster::node_ended(id);
    }

    void report(Observed observed) override {
        if (observed.up && observed.role == "unknown") {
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

    process::ServiceLogs leader_lines_;
};

}  // namespace

std::unique_ptr<lockstep::HostedCluster> make_maelstrom_cluster(const Plan& plan,
                                                                lockstep::HostSession& session,
                                                                sim::TraceFeed& traces,
                                                                sim::MessageLog& messages) {
    return std::make_unique<MaelstromCluster>(plan, session, traces, messages);
}

}  // namespace squall::harness::emulated
