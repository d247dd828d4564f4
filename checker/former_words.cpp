#include "checker/former_words.hpp"

#include <array>
#include <cstdio>
#include <string>

namespace squall::checker {

namespace {

struct Phrase {
    std::string_view words;
    Anomaly anomaly;
};

/// The first one that a sentence has counts.
constexpr std::array phrases{
    Phrase{"it must never take effect", Anomaly::failed_took_effect},
    Phrase{"which no operation wrote", Anomaly::unwritten_value},
    Phrase{"began only later", Anomaly::unwritten_value},
    Phrase{"but no operation is a", Anomaly::unwritten_value},
    Phrase{"but all adds that had begun by then", Anomaly::unwritten_value},
    Phrase{"both got the lock", Anomaly::held_by_two},
    Phrase{"both gave the lock back", Anomaly::took_effect_twice},
    Phrase{"both found and replaced", Anomaly::took_effect_twice},
    Phrase{"replaced the same value", Anomaly::took_effect_twice},
    Phrase{"had returned it too", Anomaly::took_effect_twice},
    Phrase{"which was appended", Anomaly::took_effect_twice},
    Phrase{"which is what it expected", Anomaly::wrongly_refused},
    Phrase{": one has ", Anomaly::contradicting_reads},
    Phrase{" one has ", Anomaly::contradicting_reads},
    Phrase{" found nothing, but ", Anomaly::lost_write},
    Phrase{"nobody had taken that", Anomaly::out_of_order},
    Phrase{"had completed before append", Anomaly::out_of_order},
    Phrase{"no order of ", Anomaly::unexplained},
    Phrase{"claim one place", Anomaly::place_taken_twice},
    Phrase{"no log holds both", Anomaly::places_of_no_log},
    Phrase{"which had completed when it began", Anomaly::place_against_time},
    Phrase{", where key ", Anomaly::result_against_place},
    Phrase{"known to hold durably", Anomaly::committed_without_majority},
    Phrase{"do not commit by counting", Anomaly::committed_by_earlier_term},
    Phrase{"was committed with an entry of term", Anomaly::committed_two_entries},
    Phrase{"for a durable log up to index", Anomaly::counted_on_lost_entries},
    Phrase{"none succeeded within", Anomaly::nobody_served},
    Phrase{"was not read through", Anomaly::one_node_does_not_serve},
    // What is left says that something newer had been there by then.
    Phrase{" found and replaced ", Anomaly::lost_write},
    Phrase{"before the ", Anomaly::stale_read},
    Phrase{"the newer value of", Anomaly::stale_read},
    Phrase{" before that", Anomaly::stale_read},
    Phrase{"the adds that had completed before", Anomaly::stale_read},
};

struct Rewording {
    std::string_view current;
    std::string_view released;
};

/// Phrases in the reasons of checks that differ from those of a release. Longer ones come first.
constexpr std::array rewordings{
    Rewording{"sent appends or heartbeats as the leader", "became leader"},
    Rewording{"it had neither received that entry nor won its term",
              "it had neither received nor created that entry"},
    Rewording{"although it had used or accepted term", "although it had been in term"},
    Rewording{"(incarnation ", "(life "},
    Rewording{" stopped responding: in ", " ended by itself: in "},
    Rewording{"five election timeouts without", "two election timeouts without"},
    Rewording{"no client had dequeued", "nobody had taken"},
    Rewording{"operations invoked after healing", "operations asked after healing"},
    Rewording{"but that node had reported", "but that had told of"},
    Rewording{"in a row, and no other node", "one after the other, and nobody else"},
    Rewording{"another watcher was notified", "somebody else was told"},
    Rewording{"was notified", "was told"},
    Rewording{"which no write had stored", "which nobody had written"},
    Rewording{"which cannot be summed", "which are no sums"},
    Rewording{"precedes that of", "stands before that of"},
    Rewording{"sent a message to an unknown name", "sent to a name that nobody has"},
    Rewording{"sent a message from an unknown name", "sent in a name that nobody has"},
    Rewording{"sent a response that does not match its request",
              "gave an answer that does not fit the request"},
    Rewording{
        "sent both a success and a definite error for one request",
        "answered a request with a definite error though it was done, or the other way round"},
    Rewording{"a line that is not a message", "a line that is no message"},
    Rewording{"responded to a client that had not sent the request",
              "sent an answer to a client that had not asked for it"},
    Rewording{"although the cluster had healed and served other requests",
              "though everything was whole and others were answered"},
    Rewording{"although the leader had received that request",
              "though the leader had been asked for that"},
    Rewording{"the cluster had healed", "everything was whole"},
    Rewording{"it belongs to the quorum that had healed",
              "it is of the quorum that was healed, which was whole"},
    Rewording{"the replacement of index", "what took the place of index"},
    Rewording{"its disk has the old entry again", "its disk has that again"},
    Rewording{"its disk says no node", "its disk says nobody"},
    Rewording{"older than one that it had seen before", "older than what it had met"},
    Rewording{"a value that no transaction had written", "what no transaction had written"},
    Rewording{"a value that it wrote only later", "what it wrote only afterwards"},
    Rewording{" incarnation ", " life "},
};

history::NodeId node_at_front(const std::string& sentence) {
    unsigned node = 0;
    return std::sscanf(sentence.c_str(), "n%9u", &node) == 1 ? node : 0;
}

/// Of "(n3 life 1 event 77)" or "against n3 life 1 event 77".
std::optional<TraceEventId> event_after(const std::string& sentence, std::string_view before) {
    const std::size_t at = sentence.rfind(before);
    TraceEventId event;
    unsigned long long life = 0;
    unsigned long long sequence = 0;
    if (at == std::string::npos || std::sscanf(sentence.c_str() + at + before.size(),
                                               "n%9u life %18llu event %18llu",
                                               &event.node,
                                               &life,
                                               &sequence) != 3) {
        return std::nullopt;
    }
    event.incarnation = life;
    event.sequence = sequence;
    return event;
}

}  // namespace

std::optional<Anomaly> anomaly_of_words(std::string_view sentence) {
    for (const Phrase& phrase : phrases) {
        if (sentence.find(phrase.words) != std::string_view::npos) {
            return phrase.anomaly;
        }
    }
    return std::nullopt;
}

std::string in_released_words(std::string sentence) {
    for (const auto& [current, released] : rewordings) {
        for (std::size_t at = sentence.find(current); at != std::string::npos;
             at = sentence.find(current, at + released.size())) {
            sentence.replace(at, current.size(), released);
        }
    }
    return sentence;
}

std::string former_title(const Check& check) {
    return in_released_words(check.reason.substr(0, check.reason.find(", against n")));
}

void read_former_words(Check& check) {
    if (check.verdict != Verdict::invalid || check.anomaly || !check.traced.empty() ||
        check.node != 0) {
        return;
    }
    if (check.detector != "trace" || check.name == "commit-certificate") {
        check.anomaly = anomaly_of_words(check.reason);
    }
    check.node = node_at_front(check.reason);
    constexpr std::string_view start = "(start of life ";
    unsigned long long life = 0;
    if (const std::size_t at = check.reason.rfind(start);
        check.node != 0 && at != std::string::npos &&
        std::sscanf(check.reason.c_str() + at + start.size(), "%18llu)", &life) == 1) {
        check.traced = {{check.node, life, 0}};
        return;
    }
    if (const auto event = event_after(check.reason, "(")) {
        check.traced = {*event};
        if (const auto other = event_after(check.reason, ", against ")) {
            check.traced.push_back(*other);
        }
    }
}

}  // namespace squall::checker
