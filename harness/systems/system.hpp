// What the harness must know of a kind of system under test: how its nodes are started and how its
// clients talk to it. One file per system, one line in registry.cpp, one entry in facts.cpp. A
// System is a constant value without state: it opens nothing and waits for nothing.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "harness/run/attempts.hpp"
#include "harness/run/cluster.hpp"
#include "harness/run/members.hpp"
#include "harness/run/plan/host_offer.hpp"
#include "harness/run/plan/plan.hpp"
#include "harness/run/run.hpp"
#include "harness/systems/facts.hpp"

namespace squall::harness::systems {

/// Where one node listens, whom it dials and where it writes. Addresses are HOST:PORT.
struct NodeLaunch {
    NodeId node = 0;  ///< Its Raft id.
    std::string listen_peer;
    std::string listen_client;
    std::map<NodeId, std::string>
        peers;  ///< Where to dial each node; its own entry is the address that it advertises.
    std::string data_directory;
    std::string trace_directory;
    /// Members' addresses for clients: the node comes with an empty disk and is to be added. Empty:
    /// it belongs to the cluster from the start.
    std::vector<std::string> join{};
};

struct ClientReply {
    std::uint64_t request = 0;
    NodeReply reply;
};

struct StatusReply {
    std::uint64_t request = 0;
    Observed observed;  ///< `node` is left to the asker.
};

using FromNode = std::variant<ClientReply, StatusReply>;

/// What stands at the front of received bytes.
struct Decoded {
    std::size_t consumed = 0;         ///< 0: more bytes are needed.
    std::optional<FromNode> message;  ///< Set when something was consumed.
    bool malformed = false;           ///< The connection is of no more use.
};

/// A documented bug that the system's nodes can be told to have.
struct Bug {
    std::string_view slug;
    std::string_view what;
    std::string_view source;    ///< Who had it.
    std::string_view breaks;    ///< Which property.
    std::string_view detector;  ///< The cheapest that should find it, by its name in judge.cpp.
};

/// The change by which a user gives a system an ability that its kind does not always have.
struct Addition {
    Ability ability;
    std::string_view remedy;
};

struct Machine;
struct Profile;
class SocketSystem;

class System {
  public:
    virtual ~System() = default;

    [[nodiscard]] virtual std::string_view name() const = 0;

    /// One line for `squall list`.
    [[nodiscard]] virtual std::string_view description() const = 0;

    /// The abilities that every system of this kind has, including its tiers.
    [[nodiscard]] virtual Abilities abilities() const { return facts_of(name()).abilities; }

    [[nodiscard]] virtual std::vector<Addition> additions() const { return {}; }

    /// Begins a new plan. Throws UsageError if the request did not name what to run; `place` is
    /// where it chose the system. By default, the nodes run a program of the user.
    virtual void begin_plan(Plan& plan, const std::string& place) const;

    /// Derives the clients' nodes from the numbers of both.
    virtual void assign_clients(Plan& plan) const;

    /// Also sets the time to recover that follows from the timeout.
    virtual void set_operation_timeout(Plan& plan, Duration timeout) const {
        set_patience(plan, timeout);
    }

    /// Validates `plan.upgrade_from`, and fills the placeholders of its program. Throws UsageError.
    virtual void prepare_previous_version(Plan& /*plan*/) const {}

    /// Returns the words of a stored plan that may be paths of files which its nodes need.
    [[nodiscard]] virtual std::vector<std::string> paths(const Plan& plan) const {
        return plan.program;
    }

    /// Whether the nodes can be called n0, n1, ... instead of n1, n2, ...
    [[nodiscard]] virtual bool takes_node_names() const { return true; }

    /// Whether a plan knows before its run if the system can change members.
    [[nodiscard]] virtual bool declares_members() const { return true; }

    /// Gives a new plan, which has only its `program` or `service_file`, the system's defaults, and
    /// any plan the `settings`, each NAME=VALUE. Throws UsageError.
    virtual void configure(Plan& /*plan*/,
                           bool /*is_new*/,
                           const std::vector<std::string>& /*settings*/,
                           const Machine& /*machine*/) const {}

    /// Draws values for the system's settings from the plan's seed, except for the `fixed` ones,
    /// each NAME=VALUE. Timeouts that options have not changed follow the values. Throws
    /// UsageError.
    virtual void sample_settings(Plan& /*plan*/,
                                 const std::vector<std::string>& /*fixed*/,
                                 const Machine& /*machine*/) const {}

    /// Returns the offer of a system that declares one when it starts, or null.
    [[nodiscard]] virtual const HostOffer* offer(const Plan& /*plan*/,
                                                 const Machine& /*machine*/) const {
        return nullptr;
    }

    /// Returns the workloads beside its default that a search should sample.
    [[nodiscard]] virtual std::vector<std::string> further_workloads(const Plan& /*plan*/) const {
        return {};
    }

    /// Adapts the profile of this kind to the one system of its plan.
    virtual void refine(Profile& /*profile*/) const {}

    /// Returns whether `--faults all` includes the class where it is possible.
    [[nodiscard]] virtual bool is_usual(const nemesis::FaultClass& fault,
                                        const Profile& profile) const;

    /// Throws UsageError if the system lacks the requests of its plan's workload.
    virtual void require_requests(const Profile& /*profile*/) const {}

    /// Names of the workloads that its nodes can serve, the usual one first.
    [[nodiscard]] virtual std::span<const std::string_view> workloads() const = 0;

    /// What `--bug` may switch on; empty for systems without such switches.
    [[nodiscard]] virtual std::span<const Bug> bugs() const { return {}; }

    /// How to start and to address its nodes. Null: the user names the program, and nodes speak
    /// Maelstrom's protocol on their standard input and output.
    [[nodiscard]] virtual const SocketSystem* over_sockets() const { return nullptr; }
};

/// A kind of system whose nodes listen for one another and for clients.
class SocketSystem : public System {
  public:
    [[nodiscard]] const SocketSystem* over_sockets() const final { return this; }

    /// The node's command line, without the program.
    [[nodiscard]] virtual std::vector<std::string> arguments(const Plan& plan,
                                                             const NodeLaunch& launch) const = 0;

    /// First bytes of a client on a new connection to `node`.
    [[nodiscard]] virtual std::string greeting(NodeId node) const = 0;

    /// Bytes of an operation. Throws Failure on a function that the system does not offer.
    [[nodiscard]] virtual std::string request(std::uint64_t id,
                                              const Invocation& invocation) const = 0;

    /// Bytes of the question for a node's role. The answer is also the sign that it is ready.
    [[nodiscard]] virtual std::string status_request(std::uint64_t id) const = 0;

    /// Bytes that ask a leader for other members, other settings or another leader. Only where the
    /// abilities say so.
    [[nodiscard]] virtual std::string members_request(std::uint64_t /*id*/,
                                                      const MembersRequest& /*request*/) const {
        return {};
    }

    [[nodiscard]] virtual Decoded decode(std::string_view bytes) const = 0;
};

[[nodiscard]] std::span<const System* const> systems();

[[nodiscard]] const System* find_system(std::string_view name);

/// Registers a further kind, which must never be destroyed. Call it before any thread starts.
void add_system(const System& system);

}  // namespace squall::harness::systems
