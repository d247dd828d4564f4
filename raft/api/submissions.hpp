// Commands that a node's users submit: each takes effect exactly once and in their order, whoever
// leads and however often it has to be tried. Decides only what is tried when; the node does it.
//
// Invariant: one batch is on its way at most, under a number that no other batch of its session has
// (dissertation §6.3).
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <optional>
#include <string>
#include <vector>

#include "raft/api/done.hpp"
#include "raft/replica/reply.hpp"
#include "raft/types.hpp"

namespace squall::raft::api {

class Submissions {
  public:
    static constexpr Duration retry_after = std::chrono::milliseconds(20);
    static constexpr std::size_t max_batch_bytes = std::size_t{1} << 20U;

    /// `session`: drawn at random, never used before by any node.
    explicit Submissions(std::uint64_t session) : session_(session) {}

    /// Deadlines must not decrease from one call to the next.
    void add(std::string command, Done done, Time deadline = Time::max());

    /// Answers `unknown` for commands whose deadline has passed. They stay in line, so that the
    /// order has no gaps.
    void expire(Time now);

    /// When `expire` has something to do.
    [[nodiscard]] Time next_expiry() const;

    /// The memory held by commands that were answered by `expire`.
    [[nodiscard]] std::size_t expired_bytes() const { return expired_bytes_; }

    /// Answers everything: `unknown` for the batch, which stays, and `not_leader` for commands
    /// that were never proposed, which are dropped.
    void refuse_all(const std::string& reason);

    /// The entry to propose now; nothing while one is on its way, or there is nothing to do.
    [[nodiscard]] std::optional<std::string> next(Time now);

    /// What became of the last entry. Whoever submitted its commands is told, or it is tried again.
    void settle(Time now, const replica::Reply& reply);

    /// When `next` will have something: the end of time while it has to wait for a reply.
    [[nodiscard]] Time next_deadline() const;

    /// The node has stopped: of everything here it is not known whether it takes effect.
    void give_up(const std::string& reason = "the node has stopped");

  private:
    struct Waiting {
        std::string command;
        Done done;
        Time deadline = Time::max();
        std::size_t bytes = 0;
    };

    static constexpr Duration longest_pause = 32 * retry_after;

    void finish(const replica::Reply& reply);
    void expire_next(const std::string& reason);
    /// Removes the first command, and answers it unless it has expired.
    void pop(const replica::Reply& reply);

    std::uint64_t session_;
    std::uint64_t sequence_ = 0;
    std::deque<Waiting> waiting_;
    std::size_t batch_ = 0;    ///< The first so many are the batch, until it has taken effect.
    std::size_t expired_ = 0;  ///< The first so many were answered already.
    std::size_t expired_bytes_ = 0;
    std::string entry_;  ///< Of the batch.
    bool under_way_ = false;
    Time retry_at_{};
    Duration pause_ = retry_after;  ///< After the next attempt that a leader may have received.
};

}  // namespace squall::raft::api
