#include "harness/verdict/triage/stoppage.hpp"

#include <algorithm>
#include <map>
#include <set>

#include <fmt/format.h>

#include "checker/trace/invariant.hpp"
#include "harness/run/run.hpp"
#include "harness/verdict/triage/election_stages.hpp"
#include "history/assert.hpp"
#include "nemesis/targets.hpp"

namespace squall::harness::triage {
namespace stages {
namespace {

bool is_decoded(const NodeMessage& message) {
    return message.client < 0 && !message.opaque();
}

class StageFinder {
  public:
    StageFinder(const Results& results, JudgedPeriod period, const NodesSaid& nodes)
        : judged_(results.plan, std::move(period), nodes.messages),
          origin_(results.monotonic_origin),
          nodes_(nodes) {}

    [[nodiscard]] std::optional<Stoppage> find(NodeId blamed) const {
        if (std::ranges::none_of(nodes_.messages, is_decoded)) {
            std::optional<Stoppage> found = silent_node(judged_, judged_.during);
            for (const NodeId node : judged_.period.active) {
                found = found ? found : responses_of(node, {}, {});
            }
            return found;
        }
        const Messages led = only(only(judged_.during, is_from_leader), has_arrived);
        std::set<std::uint64_t> terms;
        const NodeMessage* latest = nullptr;
        for (const NodeMessage* message : led) {
            terms.insert(message->term);
            latest = latest == nullptr || message->term >= latest->term ? message : latest;
        }
        if (judged_.disturbed) {
            return latest == nullptr ? std::nullopt : frequent_exchange(latest->from, blamed);
        }
        if (latest != nullptr && terms.size() >= several) {
            const bool one_leader = std::ranges::all_of(
                led, [latest](const NodeMessage* each) { return each->from == latest->from; });
            return one_leader ? repeated_elections(judged_, latest->from, terms)
                              : changing_leaders(judged_, terms);
        }
        if (latest == nullptr ||
            latest->sent + 2 * judged_.plan.timing.election_max < judged_.period.to) {
            return election(judged_, latest == nullptr ? judged_.period.from : latest->sent);
        }
        auto stage = under_leader(latest->from, latest->term, blamed);
        return stage ? stage : frequent_exchange(latest->from, blamed);
    }

  private:
    [[nodiscard]] std::optional<Stoppage> replication(NodeId leader, NodeId follower) const {
        const Messages sent = only(judged_.between(leader, follower), is_from_leader);
        const Messages arrived = only(sent, has_arrived);
        const Messages responses =
            only(judged_.between(follower, leader),
                 [](const NodeMessage& message) { return !message.name.starts_with("vote"); });
        const std::string figures =
            fmt::format("n{} sent {} requests that reached n{}, and n{} sent it {} responses",
                        leader,
                        arrived.size(),
                        follower,
                        follower,
                        responses.size());
        const ConcernedState position{leader, {"next_index"}, follower};
        if (sent.empty() && !has_unrecognized(judged_.between(leader, follower)) &&
            !changes_members(judged_.plan)) {
            return Stoppage{fmt::format("leader n{} sends nothing to n{}", leader, follower),
                            figures,
                            {leader},
                            position};
        }
        if (arrived.size() >= several && responses.empty()) {
            return judged_.with_round(
                {fmt::format("n{} does not respond to leader n{}", follower, leader),
                 figures,
                 {follower}},
                arrived);
        }
        const Messages snapshots = named(arrived, "snapshot_chunk");
        const Messages replies = named(responses, "append_reply");
        if (has_unrecognized(responses) ||
            !only(replies, [](const NodeMessage& reply) { return reply.agreed; }).empty()) {
            return std::nullopt;
        }
        Stoppage stoppage{.sentence = {},
                          .figures = figures,
                          .suspects = {leader, follower},
                          .state = position,
                          .mismatched = follower};
        if (snapshots.size() >= several && 2 * (snapshots.back()->sent - snapshots.front()->sent) >
                                               judged_.period.to - judged_.period.from) {
            stoppage.sentence =
                fmt::format("leader n{} keeps sending snapshots to n{}, which accepts no append",
                            leader,
                            follower);
            return judged_.with_round(std::move(stoppage), snapshots);
        }
        if (replies.size() < several) {
            return std::nullopt;
        }
        const Messages appends = named(arrived, "append_request");
        const bool stays = appends.size() >= several && appends.size() == arrived.size() &&
                           std::ranges::all_of(appends, [&](const NodeMessage* append) {
                               return append->index == appends.front()->index;
                           });
        stoppage.sentence = fmt::format("n{} rejects every append of leader n{}{}",
                                        follower,
                                        leader,
                                        stays ? ", which never tries another index" : "");
        stoppage.suspects = {follower, leader};
        return judged_.with_round(std::move(stoppage), appends);
    }

    /// Returns a lower bound on the index that the follower had acknowledged early in the period.
    [[nodiscard]] std::uint64_t acknowledged(NodeId leader, NodeId follower) const {
        const Time middle = judged_.period.from + (judged_.period.to - judged_.period.from) / 2;
        const Messages replies = named(judged_.between(follower, leader), "append_reply");
        const Messages appends = named(judged_.between(leader, follower), "append_request");
        std::uint64_t index = 0;
        for (const NodeMessage* reply : replies) {
            if (reply->agreed && reply->word.empty() && has_arrived(*reply) &&
                reply->received < middle) {
                index = std::max(index, reply->index);
            }
        }
        // Responses without an index confirm at least the shortest request, if none is a rejection.
        const auto unplaced = [](const NodeMessage& reply) {
            return reply.agreed && !reply.word.empty() && has_arrived(reply);
        };
        if (replies.size() >= several && only(replies, unplaced).size() + 1 >= replies.size() &&
            std::ranges::all_of(replies, &NodeMessage::agreed) && !appends.empty()) {
            index = UINT64_MAX;
            for (const NodeMessage* append : appends) {
                index = std::min(index, append->index + append->entries);
            }
        }
        return index;
    }

    [[nodiscard]] std::optional<std::uint64_t> applied_by(NodeId node) const {
        std::optional<std::uint64_t> applied;
        bool traced = false;
        for (const checker::TraceRecord& record : nodes_.records) {
            if (record.node != node || Time(record.raw_time_ns) - origin_ > judged_.period.to) {
                continue;
            }
            if (const auto* apply = std::get_if<checker::TraceApply>(&record.body)) {
                applied = apply->first + apply->terms.size() - 1;
                traced = true;
            } else if (const auto* snapshot = std::get_if<checker::TraceSnapshot>(&record.body)) {
                applied = std::max(applied.value_or(0), snapshot->index);
            } else if (const auto* init = std::get_if<checker::TraceInit>(&record.body)) {
                applied = init->snapshot_index;
            }
        }
        return traced ? applied : std::nullopt;
    }

    /// What a leader's requests have shown of its log.
    struct Extent {
        std::uint64_t end = 0;
        std::optional<std::uint64_t> commit;
    };

    [[nodiscard]] static Extent extent_of(const Messages& messages,
                                          NodeId leader,
                                          std::uint64_t term,
                                          Extent extent) {
        for (const NodeMessage* message : messages) {
            if (message->from == leader && message->term == term && is_from_leader(*message)) {
                extent.end = std::max(extent.end, message->index + message->entries);
                extent.commit = std::max(extent.commit, message->commit);
            }
        }
        return extent;
    }

    /// Whether the log still ends where it did when the leader requested its votes. Such a leader
    /// must not commit (Raft §5.4.2), so what is missing is an entry.
    [[nodiscard]] bool added_nothing(NodeId leader, std::uint64_t term, Extent extent) const {
        return std::ranges::any_of(named(judged_.before, "vote_request"),
                                   [&](const NodeMessage* request) {
                                       return request->from == leader && request->term == term &&
                                              request->index == extent.end;
                                   });
    }

    [[nodiscard]] std::optional<Stoppage> under_leader(NodeId leader,
                                                       std::uint64_t term,
                                                       NodeId blamed) const {
        std::optional<Stoppage> trouble;
        std::vector<std::uint64_t> held;
        for (const NodeId follower : nemesis::others(judged_.period.active, {leader})) {
            if (auto found = replication(leader, follower); !found) {
                held.push_back(acknowledged(leader, follower));
            } else if (follower == blamed) {
                return found;
            } else {
                trouble = std::move(found);
            }
        }
        if (trouble && !judged_.is_majority(held.size() + 1)) {
            return trouble;
        }
        Extent earlier = extent_of(judged_.before, leader, term, {});
        for (auto each = judged_.during.begin(); each != judged_.during.end() && !earlier.commit;
             ++each) {
            earlier = extent_of({*each}, leader, term, earlier);  // The term began in the period.
        }
        const Extent extent = extent_of(judged_.during, leader, term, earlier);
        const Messages appends =
            only(named(judged_.during, "append_request"),
                 [leader](const NodeMessage& append) { return append.from == leader; });
        const auto own = [&](std::uint64_t index) {
            return checker::own_index(index, appends.empty() ? 0 : appends.front()->origin);
        };
        if (extent.commit && extent.commit == earlier.commit) {
            std::erase_if(held, [&](std::uint64_t index) { return index <= *extent.commit; });
            if (!held.empty() && judged_.is_majority(held.size() + 1)) {
                return judged_.with_round(
                    {fmt::format("leader n{} does not commit entries that a majority has "
                                 "acknowledged{}",
                                 leader,
                                 added_nothing(leader, term, extent)
                                     ? ", and has sent no entry of its own term"
                                     : ""),
                     fmt::format("a majority acknowledged index {} in term {}, but its appends "
                                 "kept the commit index {}",
                                 own(std::ranges::min(held)),
                                 term,
                                 own(*extent.commit)),
                     {leader},
                     {leader, {"commit_index", "match_index"}}},
                    appends);
            }
        }
        const NodeId node = blamed != 0 && judged_.is_active(blamed) ? blamed : leader;
        for (const NodeId each : {leader, node}) {
            const std::uint64_t known =
                std::min(earlier.commit.value_or(0),
                         each == leader ? UINT64_MAX : acknowledged(leader, each));
            if (const auto applied = applied_by(each);
                applied && std::cmp_less(*applied, own(known))) {
                return Stoppage{
                    fmt::format("n{} does not apply committed entries", each),
                    fmt::format(
                        "it has index {}, which n{} has committed, but applied only index {}",
                        own(known),
                        leader,
                        *applied),
                    {each},
                    {each, {"applied_index", "commit_index"}}};
            }
        }
        auto unserved = responses_of(leader, earlier, extent);
        return unserved || node == leader ? unserved : responses_of(node, {}, {});
    }

    /// Returns the blamed follower, or else the one with the most snapshots and rejections, or 0.
    [[nodiscard]] NodeId lagging(NodeId leader, NodeId blamed) const {
        if (blamed != leader && judged_.is_active(blamed)) {
            return blamed;
        }
        std::pair<std::size_t, NodeId> worst{several, 0};
        for (const NodeId node : nemesis::others(judged_.period.active, {leader})) {
            const std::size_t setbacks =
                named(judged_.between(leader, node), "snapshot_chunk").size() +
                only(named(judged_.between(node, leader), "append_reply"),
                     [](const NodeMessage& reply) { return !reply.agreed; })
                    .size();
            worst = std::max(worst, {setbacks, node});
        }
        return worst.second;
    }

    /// Without a stage, the code that handles the most frequent request is the best place to look.
    [[nodiscard]] std::optional<Stoppage> frequent_exchange(NodeId leader, NodeId blamed) const {
        const NodeId follower = lagging(leader, blamed);
        const Messages arrived =
            only(only(judged_.between(leader, follower), is_from_leader), has_arrived);
        std::map<std::pair<std::string_view, std::uint64_t>, Messages> alike;
        for (const NodeMessage* request : arrived) {
            alike[{request->name, request->index}].push_back(request);
        }
        const auto most = std::ranges::max_element(
            alike, {}, [](const auto& entry) { return entry.second.size(); });
        if (most == alike.end() || most->second.size() < several) {
            return std::nullopt;
        }
        // A request that ends before the commit index cannot bring the follower there.
        const NodeMessage& last = *most->second.back();
        const bool falls_short =
            last.name == "snapshot_chunk" || last.index + last.entries < last.commit.value_or(0);
        return judged_.with_round(
            {.sentence = fmt::format("leader n{} repeats one request to n{}", leader, follower),
             .figures =
                 fmt::format("{} of the {} requests that reached n{} had the same type and index",
                             most->second.size(),
                             arrived.size(),
                             follower),
             .suspects = {follower, leader},
             .state = falls_short ? ConcernedState{leader, {"next_index"}, follower}
                                  : ConcernedState{follower, {"commit_index", "applied_index"}},
             .is_stage = false},
            most->second);
    }

    /// The extents are empty for a follower.
    [[nodiscard]] std::optional<Stoppage> responses_of(NodeId node,
                                                       const Extent& earlier,
                                                       const Extent& extent) const {
        const std::size_t requests = only(judged_.of_clients, [node](const NodeMessage& message) {
                                         return message.to == node && has_arrived(message);
                                     }).size();
        const Messages replies = only(judged_.of_clients, [node](const NodeMessage& message) {
            return message.from == node;
        });
        // These errors are results of executed requests.
        const auto is_served = [](const NodeMessage* reply) {
            return reply->agreed || reply->word == "key-does-not-exist" ||
                   reply->word == "key-already-exists" || reply->word == "precondition-failed";
        };
        if (requests < several || std::ranges::any_of(replies, is_served) ||
            (!extent.commit && !replies.empty())) {
            return std::nullopt;
        }
        const std::string figures = fmt::format(
            "it received {} requests of clients, and responded to {}, never with success",
            requests,
            replies.size());
        if (extent.commit && extent.commit <= earlier.commit &&
            has_unrecognized(only(judged_.during, [node](const NodeMessage& message) {
                return message.from == node;
            }))) {
            return std::nullopt;
        }
        const char* sentence = !extent.commit ? "n{} responds to no client"
                               : extent.commit > earlier.commit
                                   ? "leader n{} commits entries, but completes no request"
                               : extent.end == earlier.end
                                   ? "leader n{} receives requests, but replicates no new entry"
                                   : "leader n{} sends new entries, but commits none";
        return Stoppage{fmt::format(fmt::runtime(sentence), node),
                        figures,
                        {node},
                        {node, {"commit_index", "applied_index"}}};
    }

    PeriodMessages judged_;
    Time origin_;  ///< Of the clock of the traces.
    const NodesSaid& nodes_;
};

}  // namespace
}  // namespace stages

std::optional<Stoppage> stoppage_of(const Results& results,
                                    const checker::Check& violation,
                                    std::span<const history::Event> events,
                                    const NodesSaid& nodes) {
    const std::string& name = violation.name;
    if ((name != "progress" && name != "convergence" && name != "availability") ||
        nodes.messages.empty() || events.empty()) {
        return std::nullopt;
    }
    JudgedPeriod period = judged_period(
        results, violation, events, std::max(events.back().time, nodes.messages.back().sent));
    period.to = std::min(period.to, decoded_until(nodes.messages));
    // In a shorter period, a correct node need not send anything. The log keeps only its end.
    if (period.to - period.from < 2 * results.plan.timing.election_max ||
        (nodes.messages.size() >= messages_max && nodes.messages.front().sent > period.from)) {
        return std::nullopt;
    }
    std::optional<Stoppage> stoppage =
        stages::StageFinder(results, period, nodes).find(violation.node);
    if (stoppage) {
        SQUALL_ASSERT(stoppage->round.size() <= 2);
        stoppage->from = period.from;
        stoppage->to = period.to;
    }
    return stoppage;
}

}  // namespace squall::harness::triage
