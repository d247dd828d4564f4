#include "harness/drivers/process/socket/socket_wiring.hpp"

#include <utility>

#include "harness/drivers/process/link/addresses.hpp"
#include "harness/drivers/process/link/client_connection.hpp"
#include "harness/drivers/process/link/link_thread.hpp"
#include "harness/drivers/process/node/trace_headers.hpp"
#include "harness/drivers/process/socket/careless_machines.hpp"
#include "harness/drivers/process/socket/courier.hpp"
#include "harness/drivers/process/socket/link_proxy.hpp"
#include "harness/drivers/process/socket/member_access.hpp"
#include "harness/drivers/process/socket/rule_feed.hpp"
#include "harness/drivers/process/socket/status_poller.hpp"

namespace squall::harness::process {

namespace {

std::map<NodeId, Endpoint> client_endpoints(const Subnet& subnet,
                                            NodeId nodes,
                                            bool strays = false) {
    std::map<NodeId, Endpoint> endpoints;
    for (NodeId node = 1; node <= nodes; ++node) {
        endpoints.emplace(node, strays ? subnet.stray_client(node) : subnet.client(node));
    }
    return endpoints;
}

std::vector<Route> routes(const Subnet& subnet, NodeId nodes) {
    std::vector<Route> routes;
    for (NodeId node = 1; node <= nodes; ++node) {
        for (std::uint32_t address = 0; address < addresses_per_node; ++address) {
            routes.push_back({node, subnet.proxy(node, address), subnet.peer(node, address)});
        }
    }
    return routes;
}

class SocketWiring final : public Wiring {
  public:
    SocketWiring(boost::asio::io_context& io,
                 const Plan& plan,
                 const systems::SocketSystem& system,
                 std::string node_binary,
                 News news)
        : plan_(plan),
          system_(system),
          node_binary_(std::move(node_binary)),
          subnet_(plan.nodes),
          feed_(plan),
          links_(
              io,
              [this](boost::asio::io_context& thread) {
                  return std::make_unique<LinkProxy>(
                      thread, routes(subnet_, plan_.nodes), plan_.seed, &feed_, plan_.link_latency);
              }),
          access_(socket_access(io, system, client_endpoints(subnet_, plan.nodes))),
          courier_(access_,
                   system,
                   strays_,
                   std::move(news.answered),
                   std::bind_front(&RuleFeed::add, &feed_)),
          operator_(
              plan,
              [this](NodeId node, std::uint32_t address) {
                  return to_string(subnet_.proxy(node, address));
              },
              std::bind_front(&OperatorConnections::send, &requests_),
              std::move(news.members)),
          observed_(std::move(news.observed)),
          poller_(access_,
                  system,
                  strays_,
                  [this](const auto& observed) {
                      observed_(observed);
                      careless_.see_node(observed);
                      see_log(observed);
                      operator_.see(observed);
                  }),
          careless_(io, operator_.mistakes(), std::bind_front(&SocketWiring::stray_command, this)),
          stray_poller_(socket_access(io, system, client_endpoints(subnet_, plan.nodes, true)),
                        system,
                        strays_,
                        [this](const Observed& observed) { careless_.see_stray(observed); }) {}

    [[nodiscard]] os::Command command(NodeId node, const std::string& directory) override {
        directories_[node] = directory;
        const systems::NodeLaunch places{
            .listen_peer = to_string(subnet_.peer(node, operator_.book().identity(node).address)),
            .listen_client = {},
            .peers = {},
            .data_directory = directory + "/data",
            .trace_directory = trace_directory(node)};
        return {node_binary_,
                member_arguments(plan_,
                                 system_,
                                 operator_.book(),
                                 node,
                                 places,
                                 [this](NodeId each) { return to_string(subnet_.client(each)); }),
                directory + "/log"};
    }

    void spawning(NodeId node, os::Command& command) override {
        command.arguments = this->command(node, directories_.at(node)).arguments;
        feed_.starting(server_of(node), trace_directory(node));
        if (plan_.rollback != nemesis::Rollback::none) {
            command.environment[keep_level_variable] = "1";
        }
    }

    void tamper(NodeId node, bool emptied, const std::function<void()>& detach) override {
        if (has_mistakes(plan_)) {
            back_up(node, detach);
            careless_.tamper(node, directories_.at(node), emptied, detach);
        }
        // A successor with a new id has made no promises.
        const bool same_server = std::exchange(servers_[node], server_of(node)) == server_of(node);
        if ((emptied && same_server) || careless_.is_damaged(node)) {
            feed_.add(NodeObserver::LostState{node});
        }
    }

    [[nodiscard]] bool excuse_refusal(NodeId node, int code) override {
        return careless_.excuse_refusal(node, code);
    }

    void begin_fault(FaultId id, const nemesis::Fault& fault) override {
        if (std::holds_alternative<nemesis::MemberFault>(fault.action)) {
            operator_.begin(id, fault);
        }
        const auto* power = std::get_if<nemesis::PowerFault>(&fault.action);
        if (power != nullptr && power->corrupts()) {
            for (const NodeId node : power->nodes) {
                feed_.add(NodeObserver::LostState{node});
            }
        }
    }

    void heal_fault(FaultId id) override { operator_.heal(id); }

    void start() override {
        poller_.start();
        if (has_mistakes(plan_)) {
            stray_poller_.start();
        }
    }

    [[nodiscard]] bool leaders_are_seen() const override { return true; }

    void on_change(NodeId node, NodeChange change) override {
        links_.set_running(node, change == NodeChange::started || change == NodeChange::resumed);
    }

    void on_clock(NodeId node, bool faulty) override {
        feed_.add(NodeObserver::ClockSet{node, faulty});
    }

    void begin(Time origin) override { feed_.begin(origin); }

    [[nodiscard]] std::vector<checker::Check> rule_checks() const override {
        return feed_.findings();
    }

    void conclude(RunRecord& record) override { messages_ = feed_.conclude(record); }

    [[nodiscard]] std::vector<NodeMessage> messages(Time /*origin*/) const override {
        return messages_;
    }

    void invoke(const Invocation& invocation) override { courier_.invoke(invocation); }

    void abandon(OpId op) override { courier_.abandon(op); }

    void apply_links(std::map<nemesis::Link, nemesis::LinkRule> rules,
                     std::function<void(LinkReadings)> done) override {
        links_.apply(std::move(rules), std::move(done));
    }

    void watch_messages(const std::function<void(const Triggered&)>& report) override {
        links_.watch(report);
    }

    void arm(FaultId id, const nemesis::Trigger& trigger) override { links_.arm(id, trigger); }

    void disarm(FaultId id) override { links_.disarm(id); }

    [[nodiscard]] Duration take_lag() override { return links_.take_lag(); }

    [[nodiscard]] std::vector<checker::Check> checks() const override {
        std::vector<checker::Check> all = operator_.book().checks();
        all.insert(all.begin(), strays_.check());
        return all;
    }

  private:
    [[nodiscard]] ServerId server_of(NodeId node) const {
        return operator_.book().identity(node).server;
    }

    void see_log(const Observed& observed) {
        if (observed.members) {
            feed_.with_gate([&](RollbackGate& gate) {
                operator_.mistakes().backup().see_node(
                    observed.node, observed.members->commit, observed.members->last_index, gate);
            });
        }
    }

    void back_up(NodeId node, const std::function<void()>& detach) {
        const Backup::Step step = feed_.with_gate([&](RollbackGate& gate) {
            return operator_.mistakes().backup().take_step(node, gate);
        });
        if (step == Backup::Step::none) {
            return;
        }
        detach();
        careless_.back_up(directories_.at(node), step);
        if (step == Backup::Step::exchange) {
            feed_.add(NodeObserver::LostState{node});
            trace_replacement(trace_directory(node));
        }
    }

    /// A wiped member cannot know that it has forgotten its votes, so the invariants skip its
    /// trace.
    [[nodiscard]] std::string trace_directory(NodeId node) const {
        return directories_.at(node) +
               (operator_.book().identity(node).wiped ? "/wiped-trace" : "/trace");
    }

    /// The machine is about to start.
    [[nodiscard]] os::Command stray_command(NodeId node,
                                            const Stray& stray,
                                            const std::string& directory) {
        // It may use the id of a member, and the proxy cannot tell their connections apart.
        feed_.add(NodeObserver::Suspended{"a cluster without stray machines"});
        const MembersBook& book = operator_.book();
        systems::NodeLaunch launch{stray.server,
                                   to_string(subnet_.peer(node, stray.address)),
                                   to_string(subnet_.stray_client(node)),
                                   {},
                                   directory + "/data",
                                   directory + "/stray-trace"};
        for (const NodeId founder : founders_of(plan_)) {
            if (founder != node && stray.command != Stray::Command::alone) {
                launch.peers[founder] = book.first_address(founder);
            }
        }
        launch.peers[stray.server] = book.address(node, stray.address);
        if (stray.command == Stray::Command::joiner) {
            // With a reachable member, a removed node would rightly join again.
            launch.join = {book.address(node, unreachable_address)};
        }
        return {node_binary_, system_.arguments(plan_, launch), directory + "/log"};
    }

    const Plan& plan_;
    const systems::SocketSystem& system_;
    std::string node_binary_;
    Subnet subnet_;
    RuleFeed feed_;
    std::vector<NodeMessage> messages_;
    std::map<NodeId, ServerId> servers_;  ///< That each node ran last.
    LinkThread links_;
    std::map<NodeId, std::string> directories_;
    AnswerLog strays_;
    NodeAccess access_;
    Courier courier_;
    OperatorConnections requests_{access_, system_};
    MembersOperator operator_;
    std::function<void(const Observed&)> observed_;
    StatusPoller poller_;
    CarelessMachines careless_;
    StatusPoller stray_poller_;
};

}  // namespace

std::unique_ptr<Wiring> make_socket_wiring(boost::asio::io_context& io,
                                           const Plan& plan,
                                           const systems::SocketSystem& system,
                                           std::string node_binary,
                                           Wiring::News news) {
    return std::make_unique<SocketWiring>(
        io, plan, system, std::move(node_binary), std::move(news));
}

}  // namespace squall::harness::process
