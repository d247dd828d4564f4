#include "harness/verdict/triage/sentences.hpp"

#include <algorithm>
#include <array>

#include "checker/catalogue.hpp"

namespace squall::harness::triage {
namespace {

struct Sentence {
    std::string_view property;
    std::string_view state;
    std::string_view words;
};

constexpr std::array sentences{
    Sentence{"linearizable",
             "what had failed took effect",
             "a request took effect although it was reported as failed"},
    Sentence{"linearizable",
             "acknowledged before it was committed",
             "{} acknowledged a write before any node had recorded its commit"},
    Sentence{
        "linearizable", "an element was delivered twice", "a queue delivered one element twice"},
    Sentence{"linearizable",
             "read behind, served by no leader",
             "{} served a read from its local state, although it was not the leader"},
    Sentence{"linearizable",
             "read behind, served by a follower that had asked the leader",
             "{} returned stale data, although it had contacted the leader"},
    Sentence{"linearizable",
             "read behind, served by a leader that asked nobody",
             "leader {} served a read from its local state without contacting a quorum"},
    Sentence{"linearizable",
             "read behind, served by a leader that no majority had answered",
             "leader {} served a read before a majority had confirmed its leadership"},
    Sentence{"linearizable",
             "read behind, served by a leader that had committed nothing yet",
             "leader {} received a read before it had committed an entry of its own term"},
    Sentence{"linearizable",
             "read behind, served by a leader of an earlier term",
             "{} kept serving as leader after another one had been elected"},
    Sentence{"linearizable", "read behind, served by the leader", "leader {} returned stale data"},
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
             "{} committed entries of an earlier term by counting replicas"},
    Sentence{"commit-certificate",
             "two entries committed at one index",
             "different entries were committed at one index"},
    Sentence{"commit-certificate",
             "committed with entries that were not durable",
             "{} relied on entries that were not recorded as durable"},
    Sentence{"election-safety",
             "led without a majority of votes",
             "a node led without the recorded votes of a majority"},
    Sentence{"leader-append-only",
             "log entry with an impossible term",
             "leader {} appended an entry of an earlier term"},
    Sentence{"log-matching",
             "log entry with an impossible term",
             "the log of {} has an entry with an impossible term"},
    Sentence{"membership",
             "a node went by other members than its log says",
             "{} used a configuration other than the latest in its log"},
    Sentence{"membership",
             "old and new members could form disjoint quorums",
             "old and new members could form disjoint quorums"},
    Sentence{"membership",
             "members changed before the leader knew who they were",
             "leader {} changed the members before it had committed an entry of its term"},
    Sentence{"membership",
             "a leader that had been removed went on leading",
             "{} remained leader, although its committed configuration gives it no vote"},
    Sentence{"membership",
             "two membership changes in flight",
             "leader {} began a membership change before the previous one was committed"},
    Sentence{"membership", "a learner campaigned", "learner {} campaigned"},
    Sentence{"applied-hash",
             "a state that began from a snapshot became another one",
             "states differ at one index; {} had restored a snapshot, which may be unrelated"},
    Sentence{"applied-hash",
             "the same entries made another state",
             "entries with equal index and term led to different states"},
    Sentence{"durability", "lost write", "acknowledged writes were lost"},
    Sentence{"durability", "stale read", "a read missed a write that existed before it began"},
    Sentence{"durability", "what had failed took effect", "a write that had failed took effect"},
    Sentence{"durability", "one request took effect twice", "a write took effect twice"},
    Sentence{"progress",
             "a leader that cannot reach a majority does not step down",
             "a leader that cannot reach a majority does not step down"},
    Sentence{"progress",
             "a leader does not replicate its entries to a follower",
             "a leader does not replicate its entries to a follower"},
    Sentence{"progress",
             "one node does not serve after healing",
             "a key could not be read through {} after healing"},
    Sentence{"progress",
             "no write succeeded after healing",
             "the cluster serves reads after healing, but no writes"},
    Sentence{"convergence",
             "the members are not those that the leader was asked for",
             "the members were not restored after healing"},
    Sentence{"convergence",
             "neither served nor redirected",
             "{} neither serves nor redirects requests after healing"},
    Sentence{"convergence",
             "a node does not catch up without new requests",
             "{} does not catch up while the healed cluster is idle"},
    Sentence{"convergence",
             "no node took over",
             "the healed cluster stops serving while one node is paused"},
    Sentence{"convergence",
             "no write is taken",
             "the cluster accepts no writes, although a majority is up and connected"},
    Sentence{"convergence",
             "a node whose log is behind the snapshot does not catch up",
             "{} does not catch up, and its log is behind the leader's snapshot"},
    Sentence{"convergence",
             "a node whose log conflicts does not catch up",
             "{} does not catch up, and has traced entries that conflict with the leader's"},
    Sentence{"convergence",
             "a node that campaigns in the term of the leader does not catch up",
             "{} does not catch up, and is campaigning in a term that has a leader"},
    Sentence{"convergence",
             "a node that campaigns in another term does not catch up",
             "{} does not catch up, and is campaigning in another term than the leader's"},
    Sentence{"convergence",
             "a node that follows does not catch up",
             "follower {} does not catch up in time after healing"},
    Sentence{"convergence",
             "a node that follows in another term does not catch up",
             "follower {} does not catch up, and is in another term than the leader"},
};

}  // namespace

std::string_view sentence_for(std::string_view property, std::string_view state) {
    const auto* found = std::ranges::find_if(sentences, [&](const Sentence& sentence) {
        return sentence.property == property && sentence.state == state;
    });
    if (found != sentences.end()) {
        return found->words;
    }
    const checker::CheckEntry* check = checker::find_check(property);
    return check == nullptr ? "" : check->headline;
}

}  // namespace squall::harness::triage
