// How a node's messages reach the others. A transport may lose, repeat, delay and reorder them.
// Shipped are MemoryNetwork (nodes of one process), TcpTransport, and MaelstromTransport (under
// test). Your own needs `start` and `send`.
#pragma once

#include <functional>
#include <vector>

#include "raft/message.hpp"
#include "raft/types.hpp"

namespace squall::raft::api {

class Transport {
  public:
    /// Takes a message that has arrived; may be called on any thread.
    using Receive = std::function<void(Envelope)>;

    Transport() = default;
    virtual ~Transport() = default;
    Transport(const Transport&) = delete;
    Transport& operator=(const Transport&) = delete;

    /// Once, before the first `send`. `receive` may be called until `stop` returns.
    virtual void start(Receive receive) = 0;

    /// Called on the node's thread; must not block.
    virtual void send(const Envelope& message) = 0;

    /// No `receive` is running any more, and none will. Harmless when called again.
    virtual void stop() = 0;

    /// The cluster has these members now, some with the addresses that they joined with.
    virtual void know(const Membership& members) { static_cast<void>(members); }

    /// Once, before `start`: the node's disk. A transport that closes connections which bring
    /// messages for another disk helps their senders to find the right machine.
    virtual void know_disk(DiskId /*disk*/) { ignores_disks_ = true; }

    /// A disk gets another id when its node moves, and keeps the earlier ones. These are all of
    /// them, oldest first: after `know_disk`, and on the node's thread when they change. Returns
    /// whether messages for each of them arrive; otherwise the node warns and keeps its id.
    /// Override it if you override `know_disk`.
    virtual bool know_disks(const std::vector<DiskId>& /*disks*/) { return ignores_disks_; }

    /// As `send`, for a transport that can save a copy.
    virtual void send_owned(Envelope&& message) { send(message); }

    struct Guarantees {
        /// Every field of an Envelope arrives, as with `encode(envelope)`. The node then also
        /// refuses other clusters that have no identity yet.
        bool whole_envelopes = false;
        /// `send` may run on a second thread, never in parallel with itself. The node then keeps
        /// its role during one slow command, and not only between commands.
        bool sends_on_any_thread = false;
    };

    [[nodiscard]] virtual Guarantees guarantees() const { return {}; }

  private:
    bool ignores_disks_ = false;  ///< `know_disk` is not overridden.
};

}  // namespace squall::raft::api
