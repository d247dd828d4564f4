// The operator of a cluster: decides which requests to send to the leader, and when a node may be
// wiped or moved, so that the cluster becomes what the faults want. Pure; the simulator and the
// process runner ask again until nothing is missing.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "harness/run/mistakes.hpp"
#include "harness/run/operator_types.hpp"
#include "harness/run/place.hpp"
#include "harness/run/plan/plan.hpp"
#include "harness/run/roles.hpp"
#include "harness/run/run.hpp"
#include "nemesis/active_faults.hpp"

namespace squall::harness {

/// The member faults of one run, from their begin until everybody is back.
class MembersBook {
  public:
    using AddressOf = harness::AddressOf;

    /// `usual_id` is the tier's meaning of ReplacementId::usual.
    MembersBook(const Plan& plan, nemesis::ReplacementId usual_id, AddressOf address_of);

    void begin(FaultId id, const nemesis::Fault& fault);

    /// From now on everybody is wanted back.
    void heal(FaultId id);

    /// Returns the nodes that must restart with their data although there may be no leader, once.
    [[nodiscard]] std::vector<NodeId> take_restarts() { return std::exchange(restarts_, {}); }

    /// The listed nodes must be stopped, and started with their new identity.
    struct News {
        std::vector<NodeId> replaced;   ///< No members any more: their disks are to be emptied.
        std::vector<NodeId> wiped;      ///< Members whose disks are to be emptied.
        std::vector<NodeId> moved;      ///< They keep their data, but for Mistakes::take_damage.
        std::vector<FaultEnded> ended;  ///< Everybody is back.
        std::vector<NodeId> added{};    ///< They no longer await their addition.
    };

    /// What a leader says is so. What one of an earlier term says need not be: whoever emptied the
    /// disk of a node on its word could empty that of a voter.
    [[nodiscard]] News see(const LeaderView& leader);

    /// Records the commit index that a node reports.
    void see_commit(NodeId node, std::uint64_t commit) {
        nodes_.at(node - 1).commit = commit;
        mistakes_.see_commit(node, commit);
    }

    /// What to ask this leader for. Where faults want several things they take turns: one that is
    /// impossible now, such as a transfer to a node that is down, must not keep the others waiting.
    [[nodiscard]] MembersRequest next_request(const LeaderView& leader);

    [[nodiscard]] const NodeIdentity& identity(NodeId node) const {
        return nodes_.at(node - 1).identity;
    }

    [[nodiscard]] std::string address(NodeId node) const {
        return address_of_(node, identity(node).address);
    }

    [[nodiscard]] std::string address(NodeId node, std::uint32_t number) const {
        return address_of_(node, number);
    }

    [[nodiscard]] std::string first_address(NodeId node) const { return address_of_(node, 0); }

    /// What the faults make of the node.
    [[nodiscard]] Place wanted_place(NodeId node) const;

    /// Returns whether the node must stay down until the operator has added it.
    [[nodiscard]] bool awaits_addition(NodeId node) const { return nodes_.at(node - 1).absent; }

    /// Returns whether a node that is started with --join asks to be admitted now.
    [[nodiscard]] bool asks_to_join(NodeId node) const;

    /// Returns those of the checks "stray-machines" and "member-roles" that had something to judge.
    [[nodiscard]] std::vector<checker::Check> checks() const;

    [[nodiscard]] Mistakes& mistakes() { return mistakes_; }

    /// Nobody is away.
    [[nodiscard]] bool restored() const { return away_.empty(); }

  private:
    struct Away {
        nemesis::MemberFault fault;
        bool healed = false;
        std::set<NodeId> changed;      ///< Its nodes that were seen where it wanted them.
        std::set<NodeId> flagged{};    ///< Those that still run with its flags.
        std::uint64_t cleared_at = 0;  ///< A log of this length has the usual settings again.
    };

    struct Node {
        NodeIdentity identity;
        bool held_back = false;  ///< It is no founder, and its fault has yet to begin.
        std::uint32_t priority = 0;
        bool replaced = false;             ///< By the faults that want it now.
        nemesis::Procedure replacement{};  ///< Of the latest fault that replaces or wipes it.
        bool starts_over = false;          ///< It is to be removed, emptied and added again.
        bool added_first = false;          ///< It then starts with --join only after it was added.
        bool absent = false;  ///< It has been emptied for that, and not been added yet.
        std::uint64_t commit = 0;
    };

    [[nodiscard]] Place place_of(const LeaderView& leader, NodeId node) const;
    [[nodiscard]] bool awaits_joiner(const LeaderView& leader) const;
    [[nodiscard]] bool has_wiped_member() const;
    [[nodiscard]] ClusterSettings missing_settings(const LeaderView& leader) const;
    [[nodiscard]] std::vector<PlaceChange> missing_changes(const LeaderView& leader) const;
    [[nodiscard]] bool is_as_wanted(const LeaderView& leader) const;
    [[nodiscard]] bool advance(
        FaultId id, Away& away, NodeId node, const LeaderView& leader, News& news);
    [[nodiscard]] bool start_over_as_learner(NodeId node, const LeaderView& leader);
    [[nodiscard]] MembersRequest choose_request(const LeaderView& leader);
    [[nodiscard]] bool change_flags(Away& away, NodeId node, News& news);
    [[nodiscard]] bool restore_flags(Away& away, const LeaderView& leader, News& news);
    [[nodiscard]] std::vector<NodeIdentity> identities() const;
    void settle(const LeaderView& leader, News& news);
    void replace(NodeId node, const LeaderView& leader, News& news);

    NodeTiming timing_;
    Duration lease_;
    bool single_founder_;
    nemesis::ReplacementId usual_id_;
    AddressOf address_of_;
    Mistakes mistakes_;
    RoleCheck roles_;
    std::vector<NodeId> restarts_;
    std::vector<Node> nodes_;
    nemesis::ActiveFaults active_;
    std::map<FaultId, Away> away_;
    std::uint64_t latest_term_ = 0;
    std::size_t asked_ = 0;
};

/// The plan without everything that only clusters whose members change can do.
[[nodiscard]] Plan with_fixed_members(Plan plan);

}  // namespace squall::harness
