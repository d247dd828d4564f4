// Pairs the responses of one process with the requests that it was given. Requests that a response
// cannot tell apart are merged, and rules use only facts that hold for all of them.
#pragma once

#include <deque>
#include <limits>
#include <map>
#include <memory>
#include <optional>
#include <tuple>
#include <vector>

#include "checker/rules/message.hpp"
#include "checker/rules/rule.hpp"

namespace squall::checker::rules {

/// A message that is kept for a quote. May be null.
using Claim = std::shared_ptr<const Message>;

/// A response is quoted together with its `request`.
[[nodiscard]] Claim keep(const Message& message, Claim request = nullptr);

inline constexpr Index any_index = std::numeric_limits<Index>::max();

struct ClaimedTerm {
    Term term = 0;
    Claim claim{};
};

struct Acknowledgement {
    Term term = 0;  ///< Of the leader.
    LogId entry{};
    Claim claim{};
    bool before_restart = false;
};

/// A reason to refuse a vote.
struct Objection {
    Rule rule;
    const char* reason;
    Claim claim{};
};

struct Request {
    Claim first{};
    Claim latest{};
    std::optional<LogId> log{};  ///< Empty if the requests differ in it.
    /// The extremes of the last index that a success would acknowledge.
    Index end_min = any_index;
    Index end_max = 0;

    // The receiver's claims before the first delivery. Only they certainly precede the response.
    ClaimedTerm term_before{};
    Acknowledgement acknowledged_before{};

    ClaimedTerm term_before_latest{};
    std::optional<Objection> objection{};
    bool obsolete = false;  ///< It was duplicated or overtaken.
};

struct Pairing {
    std::vector<const Request*> possible;
    const Request* request = nullptr;  ///< Null unless there is exactly one possibility.
    /// Set if the responder had left the request's term before the delivery.
    const ClaimedTerm* outdated_by = nullptr;
    Claim quote{};
};

class Requests {
  public:
    /// The result is valid until the next call.
    Request& add(const Message& request,
                 const ClaimedTerm& term,
                 const Acknowledgement& acknowledged);
    [[nodiscard]] Pairing pair(const Message& response) const;
    [[nodiscard]] bool fits_heartbeat(const Message& response) const;

  private:
    enum class Family : std::uint8_t { pre_vote, vote, log, heartbeat };
    using Key = std::tuple<NodeId, Family, std::optional<std::uint64_t>, Term>;

    [[nodiscard]] static Key key_of(const Message& message, NodeId requester, Term term);

    std::map<Key, Request> requests_;
    std::deque<Key> order_;
    std::map<NodeId, Term> heartbeat_terms_;  ///< The earliest term of each leader's heartbeats.
    Time newest_{};
};

}  // namespace squall::checker::rules
