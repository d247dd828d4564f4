// The careless half of the operator: decides which stray machines run, which files are damaged and
// which arbitrary requests are sent, and judges the stray machines. Pure; both tiers carry it out.
// docs/reference/faults.md lists the actions that are excluded, with the reasons.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "checker/check.hpp"
#include "harness/run/backup.hpp"
#include "harness/run/operator_types.hpp"

namespace squall::harness {

/// A machine that runs beside a node and shares its links. No client uses it.
struct Stray {
    enum class Command : std::uint8_t { founder, alone, joiner };

    std::uint32_t directory = 0;  ///< From 1. A foreign one starts empty.
    bool foreign = false;
    ServerId server = 0;
    std::uint32_t address = 0;  ///< Of its node, or `unreachable_address`.
    Command command = Command::alone;

    friend bool operator==(const Stray&, const Stray&) = default;
};

/// A foreign machine founds its cluster here.
inline constexpr std::uint32_t unreachable_address = addresses_per_node;

/// Returns whether only a foreign machine can have this id.
[[nodiscard]] bool is_foreign_id(ServerId server);

struct FileDamage {
    std::string name;
    std::optional<std::uint64_t> kept_bytes;  ///< Nothing: the file is deleted.
};

/// `used` has the bytes of each file without its trailing zeros, and is not empty.
[[nodiscard]] FileDamage choose_damage(const std::map<std::string, std::uint64_t>& used,
                                       std::uint32_t choice);

class Mistakes {
  public:
    Mistakes(std::uint32_t nodes, AddressOf address_of)
        : address_of_(std::move(address_of)), nodes_(nodes) {}

    // ---- for the tiers

    /// `addresses` are those in the node's configuration.
    void see_node(NodeId node,
                  Affiliation affiliation,
                  const std::map<ServerId, std::string>& addresses = {});
    void see_commit(NodeId node, std::uint64_t commit);
    /// `leader` is the node that the stray machine follows or is, or 0.
    void see_stray(NodeId node, bool leads, NodeId leader, Affiliation affiliation);
    /// A refusal to start is no crash.
    void stray_crashed(NodeId node, const std::string& how);

    /// Returns the machine that should run beside the node now.
    [[nodiscard]] const std::optional<Stray>& stray(NodeId node) const {
        return nodes_.at(node - 1).stray;
    }

    /// Returns the number under which the directory of a replaced node is to be kept, once.
    [[nodiscard]] std::optional<std::uint32_t> take_retired(NodeId node);
    /// Likewise for a copy of the directory of a node that moves.
    [[nodiscard]] std::optional<std::uint32_t> take_copied(NodeId node);
    /// Returns the argument of `choose_damage` for the node's next start, once. If the node refuses
    /// to start, the tier puts the file back.
    [[nodiscard]] std::optional<std::uint32_t> take_damage(NodeId node);

    [[nodiscard]] Backup& backup() { return backup_; }

    [[nodiscard]] const Backup& backup() const { return backup_; }

    /// Returns the check "stray-machines", if one has run.
    [[nodiscard]] std::optional<checker::Check> check() const;

    // ---- for MembersBook

    void begin(FaultId id, NodeId node, const nemesis::Procedure& procedure);
    void heal(FaultId id);

    [[nodiscard]] bool made(FaultId id) const {
        return made_.contains(id) || backup_.was_noticed(id);
    }

    void retire(NodeId node, const NodeIdentity& identity);
    void lose_directory(NodeId node);
    /// The node is about to restart: at its next address, unless the copy is for a `clone`. Returns
    /// false if no copy may be made now.
    [[nodiscard]] bool copy_directory(NodeId node,
                                      const LeaderView& leader,
                                      const NodeIdentity& member,
                                      bool clone);
    /// Returns whether the node must restart for the next step of its backup.
    [[nodiscard]] bool advance_backup(FaultId id,
                                      NodeId node,
                                      const LeaderView& leader,
                                      const NodeIdentity& member);

    /// Returns whether the cluster's identity is committed and durable on the node.
    [[nodiscard]] bool is_established(NodeId node) const {
        return nodes_.at(node - 1).affiliation == Affiliation::durable;
    }

    [[nodiscard]] bool refuses(NodeId node) const {
        return nodes_.at(node - 1).affiliation == Affiliation::refuses;
    }

    /// Returns the nodes that are to restart with a damaged file.
    [[nodiscard]] std::vector<NodeId> advance(const LeaderView& leader,
                                              const std::vector<NodeIdentity>& identities);

    /// Stops each stray machine to whose address its node has moved.
    void vacate(const std::vector<NodeIdentity>& identities);

    [[nodiscard]] bool has_requests() const { return !requests_.empty() || !standing_.empty(); }

    /// Returns an empty request while an earlier one stands, and nothing when repairs may go on.
    /// `orderly`: the membership is as the faults want it.
    [[nodiscard]] std::optional<MembersRequest> next_request(
        const LeaderView& leader, const std::vector<NodeIdentity>& identities, bool orderly);

  private:
    struct Action {
        FaultId id = 0;
        NodeId node = 0;
        nemesis::Mistake kind = nemesis::Mistake::none;
        std::uint32_t choice = 0;
    };

    struct Node {
        Affiliation affiliation = Affiliation::none;
        std::vector<Stray> former;  ///< As each last ran.
        std::optional<std::uint32_t> retired;
        std::optional<std::uint32_t> damage;
        std::optional<Stray> stray;
        std::optional<Stray> foreign;  ///< It has founded its cluster.
        bool tampered = false;  ///< It has had a damaged file or a copy, so it gets no backup.
    };

    /// The machine that a move has left behind, or a clone, until it starts.
    struct Original {
        NodeId node = 0;
        Stray machine;
        std::string new_address;  ///< Empty for a clone.
        bool copied = false;
        /// The nodes on which the new address is durable. For a clone: those that have `commit`.
        std::set<NodeId> informed{};
        std::uint64_t commit = 0;  ///< The highest one at the time of the copy.
    };

    /// Each returns false if the action has to wait.
    [[nodiscard]] bool start_old(const Action& action,
                                 const LeaderView& leader,
                                 const NodeIdentity& member);
    [[nodiscard]] bool start_foreign(const Action& action, const NodeIdentity& member);
    [[nodiscard]] bool start_original(const Action& action, const LeaderView& leader);
    [[nodiscard]] bool has_identity(const LeaderView& leader) const;
    void violate(NodeId node, const std::string& problem);

    AddressOf address_of_;
    std::vector<Node> nodes_;
    std::vector<Action> pending_;
    std::vector<Action> requests_;
    std::set<FaultId>
        standing_;  ///< Their requests were sent, and are not repaired before they heal.
    std::set<FaultId> made_;
    std::optional<Original> original_;
    bool has_copied_ = false;
    NodeId cloned_ = 0;
    std::uint64_t highest_commit_ = 0;
    Backup backup_;
    std::uint32_t directories_ = 0;
    std::set<std::uint32_t> seen_running_;
    checker::Check check_{.name = "stray-machines", .detector = "trace"};
};

}  // namespace squall::harness
