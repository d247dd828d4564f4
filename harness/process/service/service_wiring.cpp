#include "harness/process/service/service_wiring.hpp"

#include <algorithm>
#include <chrono>
#include <filesystem>
#include <limits>
#include <set>
#include <utility>

#include <boost/asio/io_context.hpp>
#include <boost/asio/steady_timer.hpp>
#include <fmt/format.h>

#include "harness/failure.hpp"
#include "harness/node_names.hpp"
#include "harness/os/find_program.hpp"
#include "harness/process/link/link_thread.hpp"
#include "harness/process/service/collection_transport.hpp"
#include "harness/process/service/http_transport.hpp"
#include "harness/process/service/lock_transport.hpp"
#include "harness/process/service/program_transport.hpp"
#include "harness/process/service/service_clients.hpp"
#include "harness/process/service/service_logs.hpp"
#include "harness/process/service/service_members.hpp"
#include "harness/process/service/service_network.hpp"
#include "harness/process/service/service_start.hpp"
#include "harness/services/launch.hpp"
#include "harness/services/offers.hpp"

namespace squall::harness::process {

namespace {

using Clock = std::chrono::steady_clock;

constexpr auto status_interval = std::chrono::milliseconds(100);
constexpr auto serves_until = std::chrono::seconds(1);
constexpr auto silent_after = std::chrono::milliseconds(300);
/// Nobody writes it.
constexpr const char* probed_key = "squall-probe";

/// A client for each node that no workload has.
[[nodiscard]] ClientId prober_of(NodeId node) {
    return std::numeric_limits<ClientId>::max() - node;
}

std::map<NodeId, Endpoint> client_endpoints(const ServiceNetwork& network, NodeId nodes) {
    std::map<NodeId, Endpoint> endpoints;
    for (NodeId node = 1; node <= nodes; ++node) {
        endpoints.emplace(node, network.client(node));
    }
    return endpoints;
}

/// The plan's command replaces node.command, so that compare can run two commands on one
/// definition.
services::Description description_of(const Plan& plan) {
    services::Description service = services::read_description(plan.service, plan.service_file);
    if (plan.program.size() > 1) {
        service.command = plan.program;
    }
    return service;
}

class ServiceWiring final : public Wiring {
  public:
    ServiceWiring(boost::asio::io_context& io, const Plan& plan, News news)
        : io_(io),
          plan_(plan),
          service_(description_of(plan)),
          news_(std::move(news)),
          logs_(service_),
          network_(make_service_network(plan)),
          endpoints_(client_endpoints(*network_, plan.nodes)),
          links_(io,
                 [this](boost::asio::io_context& thread) { return network_->make_links(thread); }),
          transport_(with_collections(make_transport())),
          clients_(*transport_, plan.nodes, news_.answered),
          start_(io, service_, *network_, *transport_, places("")),
          timer_(io) {
        if (const auto& members = service_.members) {
            members_ = std::make_unique<ServiceMembers>(
                io, service_, *members, *network_, places(""), news_.members);
        }
    }

    ~ServiceWiring() override {
        for (auto& [node, asked] : asked_) {
            if (asked.connection) {
                asked.connection->close();
            }
        }
    }

    [[nodiscard]] os::Command command(NodeId node, const std::string& directory) override {
        if (programs_ != nullptr) {
            programs_->log_to(
                (std::filesystem::path(directory).parent_path() / "clients.log").string());
        }
        services::Launch launch = services::launch_of(service_, node, places(directory));
        join_[node] = std::move(launch.join);
        directories_[node] = directory;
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

    void spawning(NodeId node, os::Command& command) override {
        const auto words = join_.extract(node);
        if (!words.empty()) {
            command.arguments.insert(
                command.arguments.end(), words.mapped().begin(), words.mapped().end());
        }
        if (members_ && members_->membership().joins(node)) {
            std::set<NodeId> members;
            for (const auto& [member, listed] : members_->members()) {
                members.insert(member);
            }
            rejoin_[node] =
                services::joining_words(service_, node, places(directories_.at(node)), members);
        }
        if (const auto words_again = rejoin_.find(node); words_again != rejoin_.end()) {
            command.arguments.insert(
                command.arguments.end(), words_again->second.begin(), words_again->second.end());
        }
    }

    [[nodiscard]] bool may_end(NodeId node) const override {
        return members_ && members_->membership().is_away(node);
    }

    void change_members(FaultId id, const nemesis::Fault& fault) override {
        members_->begin(id, fault);
    }

    void restore_members(FaultId id) override {
        if (members_) {
            members_->heal(id);
        }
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

    void start() override { look(); }

    [[nodiscard]] bool leaders_are_seen() const override {
        return service_.status && service_.status->tells_leader();
    }

    [[nodiscard]] std::string doubt() const override {
        constexpr std::size_t shown = 300;
        return fmt::format(", or [status] does not recognise it; the latest answer to it began: {}",
                           latest_status_.substr(0, shown));
    }

    void on_change(NodeId node, NodeChange change) override {
        links_.set_running(node, change == NodeChange::started || change == NodeChange::resumed);
        if (change == NodeChange::started) {
            logs_.begin_life(node);
        } else if (change == NodeChange::killed || change == NodeChange::died) {
            logs_.end_life(node);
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
        return plan_.loopback ? std::vector<std::string>{loopback_remark()}
                              : std::vector<std::string>{};
    }

  private:
    /// A question to a node for its state that has no answer yet.
    struct Asked {
        std::shared_ptr<HttpConnection> connection;
        Clock::time_point since{};
        bool waits = false;
    };

    [[nodiscard]] std::map<NodeId, services::NodePlace> places(const std::string& directory) const {
        const NodeNames names(plan_);
        std::map<NodeId, services::NodePlace> places;
        for (const auto& [node, endpoint] : endpoints_) {
            places[node] = {names.name(node),
                            endpoint.host,
                            network_->peer(node).port,
                            endpoint.port,
                            directory + "/data",
                            directory + "/trace"};
        }
        return places;
    }

    [[nodiscard]] bool offers(std::string_view function) const {
        return programs_ != nullptr ? programs_->offers(function)
                                    : services::describes(service_, function);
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
        // Each node also gets status requests, and writes of write-once keys.
        setup.programs = plan_.concurrency + plan_.nodes * (plan_.write_once_rate > 0 ? 2 : 1);
        const NodeNames names(plan_);
        for (const auto& [node, endpoint] : endpoints_) {
            setup.nodes[node] = {names.name(node), to_string(endpoint)};
        }
        auto programs = std::make_unique<ProgramTransport>(io_, std::move(setup));
        programs_ = programs.get();
        return programs;
    }

    void look() {
        logs_.look();
        for (const auto& [node, endpoint] : endpoints_) {
            ask(node, endpoint);
        }
        timer_.expires_after(status_interval);
        timer_.async_wait([this](const boost::system::error_code& error) {
            if (!error) {
                look();
            }
        });
    }

    void ask(NodeId node, const Endpoint& endpoint) {
        Asked& asked = asked_[node];
        if (asked.waits) {
            // It may answer yet, as a paused node does when it goes on.
            if (Clock::now() - asked.since > silent_after) {
                tell(node, {});
            }
            return;
        }
        asked.waits = true;
        asked.since = Clock::now();
        if (!service_.status) {
            // Whoever answers a read is up.
            transport_->ask(prober_of(node),
                            node,
                            {"read", probed_key, {}},
                            [this, node](const ServiceTransport::Outcome& outcome) {
                                Observed observed;
                                observed.up = is_up(outcome);
                                asked_.at(node).waits = false;
                                tell(node, observed);
                            });
            return;
        }
        if (!asked.connection || !asked.connection->idle()) {
            asked.connection = open_to(service_, io_, network_->client_socket(), endpoint);
        }
        asked.connection->ask(services::status_request(*service_.status),
                              [this, node](const HttpConnection::Outcome& outcome) {
                                  asked_.at(node).waits = false;
                                  const auto* answer = std::get_if<services::HttpAnswer>(&outcome);
                                  if (answer != nullptr && !leader_seen_) {
                                      latest_status_ = answer->body;
                                  }
                                  tell(node,
                                       answer != nullptr
                                           ? services::observed_in(*service_.status, *answer)
                                           : Observed{});
                              });
    }

    /// Whoever serves, or sends clients to another node while one serves. A program that asks may
    /// say the same of a node that does not listen yet; then nobody serves, mostly.
    [[nodiscard]] bool is_up(const ServiceTransport::Outcome& outcome) {
        const auto* reply = std::get_if<NodeReply>(&outcome);
        const Clock::time_point now = Clock::now();
        if (reply != nullptr && reply->status == NodeReply::Status::ok) {
            served_ = now;
        }
        return reply != nullptr && now - served_ < serves_until &&
               (reply->status == NodeReply::Status::ok ||
                reply->status == NodeReply::Status::not_leader);
    }

    void tell(NodeId node, Observed observed) {
        observed.node = node;
        observed.offers = {
            offers("read") && offers("write"), offers("local-read"), offers("digest")};
        leader_seen_ = leader_seen_ || observed.role == "leader";
        if (observed.role.empty() || observed.role == "unknown") {
            const ServiceLogs::Role said = logs_.role(node);
            observed.role = said.name;
            observed.term = std::max(observed.term, said.term);
        }
        news_.observed(observed);
    }

    boost::asio::io_context& io_;
    const Plan& plan_;
    services::Description service_;
    News news_;
    ServiceLogs logs_;
    std::unique_ptr<ServiceNetwork> network_;
    std::map<NodeId, Endpoint> endpoints_;
    LinkThread links_;
    ProgramTransport* programs_ = nullptr;  ///< The transport, if it is one.
    std::unique_ptr<ServiceTransport> transport_;
    ServiceClients clients_;
    ServiceStart start_;
    std::map<NodeId, std::vector<std::string>> join_;    ///< Arguments of first lives.
    std::map<NodeId, std::vector<std::string>> rejoin_;  ///< Arguments of nodes that were added.
    std::map<NodeId, std::string> directories_;
    std::unique_ptr<ServiceMembers> members_;  ///< Null: its members cannot change.
    boost::asio::steady_timer timer_;
    std::map<NodeId, Asked> asked_;
    std::string latest_status_;  ///< Until a leader was seen.
    bool leader_seen_ = false;
    Clock::time_point served_{};  ///< When a node last served a read to whoever asks how it is.
};

}  // namespace

std::unique_ptr<Wiring> make_service_wiring(boost::asio::io_context& io,
                                            const Plan& plan,
                                            Wiring::News news) {
    return std::make_unique<ServiceWiring>(io, plan, std::move(news));
}

}  // namespace squall::harness::process
