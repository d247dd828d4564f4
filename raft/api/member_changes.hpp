// The membership changes that clients of a `CommandLog` wait for. Each begins as soon as the core
// accepts it, and completes when the committed membership has what it asked for. For the node's
// thread only.
#pragma once

#include <functional>
#include <future>
#include <list>
#include <optional>
#include <vector>

#include "raft/api/commands.hpp"

namespace squall::raft::api::commands {

class MemberChanges {
  public:
    struct Request {
        std::vector<MemberChange> changes;
        Time deadline{};  ///< It does not begin after this.
        std::promise<MembersResponse> response;
        std::optional<LogId> entry{};  ///< That began it; index 0: it needed none.
    };

    [[nodiscard]] static Error timed_out();

    void add(Request request) { requests_.push_back(std::move(request)); }

    /// Begins and completes what it can. `not_leader` is the response of a node that does not lead.
    void advance(Core& core, Time now, const std::function<NotLeader()>& not_leader);

    /// Completes all with this error.
    void fail(const std::string& text);

  private:
    std::list<Request> requests_;
};

}  // namespace squall::raft::api::commands
