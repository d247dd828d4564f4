// Learns from the traffic which type of message responds to which, whatever their names are. Pure.
//
// A type of response first appears after its type of request has crossed the same link in the other
// direction. The first message of each type is therefore matched with the recent requests whose
// types have no response yet: by `in_reply_to` if it has one, and otherwise with the newest type.
#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <span>

#include "harness/systems/dialect/message_type.hpp"

namespace squall::harness::dialect {

class Replies {
  public:
    /// Reports each message. `type` is an index into `types`, which only grows.
    void sent(std::span<const MessageType> types,
              std::size_t type,
              const Body& body,
              const Message& message);

    /// Tells each type what the traffic has shown about it.
    void relate(std::span<MessageType> types) const;

  private:
    struct Request {
        history::NodeId from = 0;
        history::NodeId to = 0;
        std::uint64_t id = 0;  ///< A digest. 0: it has none.
    };

    struct Answered {
        std::size_t type = 0;
        bool by_id = false;
    };

    std::size_t types_seen_ = 0;
    std::map<std::size_t, std::deque<Request>> unanswered_;  ///< By type of request.
    std::map<std::size_t, Answered> answered_;               ///< By type of response.
};

}  // namespace squall::harness::dialect
