// Asks every node for its role, again and again, and passes on what each says of itself or that it
// does not answer. Never blocks, and never has more than one question open at a node.
#pragma once

#include <functional>
#include <map>
#include <memory>

#include "harness/drivers/process/link/client_connection.hpp"
#include "harness/run/answer_log.hpp"

namespace squall::harness::process {

class StatusPoller {
  public:
    using OnObserved = std::function<void(const Observed&)>;

    /// All references must outlive it, `strays` as well: answers that it had not asked for.
    /// `on_observed` is called about ten times
    /// a second and node, twenty while no leader is known.
    StatusPoller(NodeAccess access,
                 const systems::SocketSystem& system,
                 AnswerLog& strays,
                 OnObserved on_observed);
    ~StatusPoller();
    StatusPoller(const StatusPoller&) = delete;
    StatusPoller& operator=(const StatusPoller&) = delete;

    void start() { ask_all(); }

  private:
    struct Asked {
        std::shared_ptr<ClientConnection> connection;
        std::uint64_t request = 0;  ///< Open question; 0: none.
        Time since{};
        bool leads = false;
    };

    void ask_all();
    [[nodiscard]] bool leader_known() const;
    void ask(NodeId node, Asked& asked);
    void on_message(NodeId node, const systems::FromNode& message);
    void on_closed(NodeId node);
    void silent(NodeId node, Asked& asked);

    NodeAccess access_;
    const systems::SocketSystem& system_;
    AnswerLog& strays_;
    OnObserved on_observed_;
    /// Expires with the poller, whose timer cannot be cancelled.
    std::shared_ptr<StatusPoller*> self_ = std::make_shared<StatusPoller*>(this);
    std::map<NodeId, Asked> asked_;
    std::uint64_t next_request_ = 1;
};

}  // namespace squall::harness::process
