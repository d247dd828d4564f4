#include "harness/triage/sentences.hpp"

#include <algorithm>
#include <array>

namespace squall::harness::triage {
namespace {

struct Sentence {
    std::string_view property;
    std::string_view state;  ///< Empty: whatever the state is.
    std::string_view words;
};

/// The first match counts.
constexpr std::array sentences{
    Sentence{"linearizable",
             "what had failed took effect",
             "a request took effect although its client was told that it had failed"},
    Sentence{"linearizable",
             "acknowledged before it was committed",
             "{} acknowledged a write before any node had recorded its commit"},
    Sentence{
        "linearizable", "an element was delivered twice", "a queue delivered one element twice"},
    Sentence{"linearizable",
             "read behind, served by no leader",
             "{} answered from its own state, although it did not lead"},
    Sentence{"linearizable",
             "read behind, served by a follower that had asked the leader",
             "{} returned an old state, although it had asked the leader"},
    Sentence{"linearizable",
             "read behind, served by a leader that asked nobody",
             "leader {} answered from its own state without asking the others"},
    Sentence{"linearizable",
             "read behind, served by a leader that no majority had answered",
             "leader {} answered before a majority had confirmed that it still led"},
    Sentence{"linearizable",
             "read behind, served by a leader that had committed nothing yet",
             "leader {} was asked before it had committed an entry of its own term"},
    Sentence{"linearizable",
             "read behind, served by a leader of an earlier term",
             "{} went on answering as a leader after another one had been elected"},
    Sentence{
        "linearizable", "read behind, served by the leader", "leader {} returned an old state"},
    Sentence{"claimed-order",
             "one place in the log for two requests",
             "two requests were acknowledged at one log position"},
    Sentence{"claimed-order",
             "places that no one log holds",
             "responses report terms and indices that no single log can hold"},
    Sentence{
        "claimed-order",
        "places against the order of time",
        "a response reports a log position before that of an operation that had completed earlier"},
    Sentence{"claimed-order",
             "result that its place in the log does not explain",
             "a result does not match the log position that its response reports"},
    Sentence{"commit-certificate",
             "committed without a majority",
             "{} committed an entry that no majority had confirmed"},
    Sentence{"commit-certificate",
             "entries of an earlier term committed by counting",
             "{} committed entries of an earlier term by counting copies"},
    Sentence{"commit-certificate",
             "two entries committed at one index",
             "different entries were committed at one index"},
    Sentence{"commit-certificate",
             "committed with entries that were not durable",
             "{} counted on entries that were not recorded as durable"},
    Sentence{"commit-certificate", "", "a commit broke Raft's commit rules"},
    Sentence{"election-safety",
             "led without a majority of votes",
             "a node led without the recorded votes of a majority"},
    Sentence{"election-safety", "", "one term had two leaders"},
    Sentence{"one-leader-per-term", "", "clients were told of two leaders in one term"},
    Sentence{
        "leader-completeness", "", "{} led without an entry that was committed in an earlier term"},
    Sentence{"durable-hard-state", "", "{} forgot its term or its vote"},
    Sentence{"durable-acknowledgement", "", "the disk of {} contradicts what it had acknowledged"},
    Sentence{"vote-once", "", "{} voted twice in one term"},
    Sentence{"leader-append-only", "", "leader {} replaced entries of its own log"},
    Sentence{"truncate-on-conflict", "", "{} deleted entries that its leader had not contradicted"},
    Sentence{"log-matching", "", "two logs differ below an entry that both have"},
    Sentence{"membership",
             "a node went by other members than its log says",
             "{} went by other members than its log says"},
    Sentence{"membership",
             "old and new members could decide without each other",
             "old and new members could decide without each other"},
    Sentence{"membership",
             "members changed before the leader knew who they were",
             "leader {} changed the members before it had committed an entry of its term"},
    Sentence{"membership",
             "a leader that had been removed went on leading",
             "{} went on leading, although its committed configuration gives it no vote"},
    Sentence{"membership", "", "a node broke the rules of membership changes"},
    Sentence{"applied-hash",
             "a state that began from a snapshot became another one",
             "states differ at one index, after {} went on from a snapshot"},
    Sentence{"applied-hash",
             "the same entries made another state",
             "the same log entry led to different states"},
    Sentence{"applied-hash", "", "applied entries or states differ at one index"},
    Sentence{"bank", "", "a read returned balances that the transfers cannot explain"},
    Sentence{"mutual-exclusion", "", "two clients held one lock at the same time"},
    Sentence{"fencing",
             "",
             "a fencing token did not grow, or a former holder released another client's lock"},
    Sentence{"unique-ids", "", "an id that must be unique was given out twice"},
    Sentence{"watch", "", "a watch contradicts the writes or another watch"},
    Sentence{"exactly-once", "", "a request took effect twice, or only on some nodes"},
    Sentence{"monotone-commit-and-applied", "", "{} went back in what it had committed or applied"},
    Sentence{
        "term-growth", "", "{} began one term after another, and no other node joined any of them"},
    Sentence{"progress",
             "a leader that hears no majority goes on leading",
             "a leader that hears no majority goes on leading"},
    Sentence{"progress",
             "a leader does not send its entries to a node that follows it",
             "a leader does not send its entries to a node that follows it"},
    Sentence{"progress",
             "one node does not serve after healing",
             "a key could not be read through {} after healing"},
    Sentence{"progress", "", "the cluster did not recover within the bound after healing"},
    Sentence{"convergence",
             "the members are not those that the leader was asked for",
             "the members were not restored after healing"},
    Sentence{"convergence",
             "no write is taken",
             "the cluster takes no writes, although a majority is up and connected"},
    Sentence{"convergence",
             "a node whose log is behind the snapshot does not catch up",
             "{} does not catch up, and its log is behind the leader's snapshot"},
    Sentence{"convergence",
             "a node whose log conflicts does not catch up",
             "{} does not catch up, and has entries that conflict with the leader's"},
    Sentence{"convergence",
             "a node that campaigns in the term of the leader does not catch up",
             "{} does not catch up, and is campaigning in a term that has a leader"},
    Sentence{"convergence",
             "a node that campaigns in another term does not catch up",
             "{} does not catch up, and is campaigning in another term than the leader's"},
    Sentence{"convergence",
             "a node that follows does not catch up",
             "follower {} does not catch up after healing"},
    Sentence{"convergence",
             "a node that follows in another term does not catch up",
             "follower {} does not catch up, and is in another term than the leader"},
    Sentence{"convergence", "", "the cluster did not converge within the bound after healing"},
    Sentence{"unanswered", "", "{} left a request unanswered after healing"},
    Sentence{"availability",
             "",
             "reads or writes stalled beyond the bound, although a majority was up and connected"},
    Sentence{"ok-fraction", "", "fewer operations succeeded than --availability requires"},
    Sentence{"answers", "", "{} sent a response that matches no open request"},
    Sentence{"protocol", "", "{} sent what the protocol does not allow"},
    Sentence{"bounded-resources", "", "{} reported a size far beyond its declared limit"},
};

}  // namespace

std::string_view sentence_for(std::string_view property, std::string_view state) {
    const auto* found = std::ranges::find_if(sentences, [&](const Sentence& sentence) {
        return sentence.property == property && (sentence.state.empty() || sentence.state == state);
    });
    return found == sentences.end() ? "" : found->words;
}

}  // namespace squall::harness::triage
