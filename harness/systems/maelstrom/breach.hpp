// What nodes do against the protocol, collected while a run goes on and judged at its end.
// Maelstrom is the measure: what it refuses is a finding, what it delivers or its clients ignore is
// at most a remark. Bounded: each kind is counted per node, and only its first case is kept.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "checker/check.hpp"
#include "history/event.hpp"

namespace squall::harness::maelstrom {

enum class Breach : std::uint8_t {
    // What Maelstrom refuses, or what contradicts itself: findings.
    not_a_message,          ///< A line that is no JSON, or no envelope.
    line_too_long,          ///< Skipped to its end, and its beginning is no message's.
    no_such_receiver,       ///< A message to a name that nobody has.
    no_such_sender,         ///< A message in a name that nobody has.
    unexpected_reply,       ///< Of a type, or without the fields, that the request calls for.
    contradicting_replies,  ///< One says that it was done, the other that it never will be.
    // Everything else is a remark.
    message_too_long,  ///< For us; Maelstrom has no limit. It is lost.
    more_on_a_line,    ///< Behind the first message. Maelstrom passes it over.
    cut_off,           ///< A line that a pause or a kill left incomplete.
    false_sender,      ///< In the name of another node.
    reply_to_nobody,   ///< To a client, for no request of that client.
    second_reply,      ///< To a request that had an answer.
    output_closed,     ///< Its standard output, while it lived on.
    flood,             ///< More output than the router will read; it was slowed down.
    input_unread,      ///< So much waits at its standard input that messages were lost.
};

class BreachLog {
  public:
    void add(history::NodeId node, Breach breach, std::string_view sample);

    /// *invalid* when there is a finding. Where messages between nodes were duplicated,
    /// contradicting answers are none: they may answer two copies of one request.
    [[nodiscard]] checker::Check check(bool duplicates_were_injected) const;

    /// Returns a sentence for each kind of output that was dropped unread and may hold a response.
    [[nodiscard]] std::vector<std::string> remarks() const;

  private:
    struct Seen {
        std::uint64_t count = 0;
        std::string first;
    };

    std::map<std::pair<Breach, history::NodeId>, Seen> seen_;
};

}  // namespace squall::harness::maelstrom
