// Nodes of a described service that leave their cluster and come back. Such a node has ended for
// the others, so it comes back as a new member with an empty disk, as one does that replaces a
// broken machine. Pure: whoever runs the nodes asks a member for the list of members again and
// again, and does what is next.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "harness/run/run.hpp"
#include "harness/systems/services/exchange.hpp"
#include "harness/systems/services/launch.hpp"
#include "nemesis/active_faults.hpp"

namespace squall::harness::services {

/// A member as the list has it.
struct Listed {
    std::string id;
    bool joined = false;  ///< It has taken part since it was added.
};

using MemberList = std::map<NodeId, Listed>;

/// Nothing: this is no list of members.
[[nodiscard]] std::optional<MemberList> members_in(const Description& service,
                                                   const std::map<NodeId, NodePlace>& places,
                                                   const HttpAnswer& answer);

class Membership {
  public:
    enum class Task : std::uint8_t {
        nothing,
        remove,     ///< Ask for its removal.
        take_down,  ///< End the node, which is no member any more, until `start`.
        add,        ///< Ask for it to be a member.
        start       ///< Start the node with an empty disk.
    };

    struct Next {
        Task task = Task::nothing;
        NodeId node = 0;
        std::string id;  ///< The member that it is.
    };

    /// `adds`: a node is added by a request before it starts. Otherwise it joins by itself.
    explicit Membership(bool adds = true) : adds_(adds) {}

    void begin(FaultId id, const nemesis::Fault& fault);

    /// From now on its nodes are wanted back.
    void heal(FaultId id);

    /// The list shows a member that was replaced before: the one that gave it lags, and would have
    /// a current member taken for another one.
    [[nodiscard]] bool outdated(const MemberList& members) const;

    /// One node at a time, so that the one that joins finds the members that it was told of.
    /// `members`: not outdated.
    [[nodiscard]] Next next(const MemberList& members);

    /// Faults whose nodes are all back, since the last call.
    [[nodiscard]] std::vector<FaultEnded> take_ended();

    /// Whether there is anything to wait for.
    [[nodiscard]] bool busy() const { return !faults_.empty(); }

    /// From the request for its removal until it takes part again. Its program may end by itself
    /// meanwhile, because it hears that it is no member any more, or because it cannot reach those
    /// that it is to join.
    [[nodiscard]] bool is_away(NodeId node) const { return away_.contains(node); }

    /// It was started as a new member and has not taken part yet.
    [[nodiscard]] bool joins(NodeId node) const;

  private:
    enum class Stage : std::uint8_t { leaving, out, joining };

    struct Away {
        Stage stage = Stage::leaving;
        std::string id;  ///< Of the member that it was.
    };

    struct Begun {
        nemesis::Fault fault;
        bool healed = false;
        std::set<NodeId> replaced;
    };

    [[nodiscard]] std::optional<Next> next_for(NodeId node, const MemberList& members);
    [[nodiscard]] Next next_to_leave(const MemberList& members);
    void left(NodeId node);

    bool adds_;
    nemesis::ActiveFaults active_;
    std::map<FaultId, Begun> faults_;
    std::map<NodeId, Away> away_;
    std::set<std::string> former_;  ///< Ids of members that others have replaced.
};

}  // namespace squall::harness::services
