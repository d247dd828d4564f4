// Lets `squall run --faults member` change the members of a Maelstrom program
// (docs/reference/maelstrom.md#membership).
//
//     config.core = core_config(clients.names());
//     Node node({config, log, transport, make_my_state_machine});
//     serve_members(clients, node);
#pragma once

#include <functional>
#include <vector>

#include "raft/api/maelstrom.hpp"
#include "raft/api/node.hpp"

namespace squall::raft::api {

/// Returns the default configuration of a founder, or of a node that waits to be added.
[[nodiscard]] CoreConfig core_config(const MaelstromNode::Names& names);

struct MembersView {
    bool leads = false;
    Term term = 0;
    Membership members;
    bool settled = false;  ///< `members` is committed, and no change is in flight.
};

/// Makes `clients.next` serve both membership requests. The callbacks run inside `next`, must not
/// block, and stay valid as long as `next` is called. `change` may ignore a request: Squall repeats
/// it until `view` shows the result. Throws std::invalid_argument if a callback is empty.
void serve_members(MaelstromNode& clients,
                   std::function<MembersView()> view,
                   std::function<void(std::vector<MemberChange>)> change);

/// The same for a `Node`, which outlives the last call of `clients.next`.
void serve_members(MaelstromNode& clients, Node& node);

}  // namespace squall::raft::api
