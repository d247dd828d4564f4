#include "harness/verdict/triage/stoppage.hpp"

#include <algorithm>
#include <map>
#include <set>

#include <fmt/format.h>

#include "checker/trace/invariant.hpp"
#include "harness/run/run.hpp"
#include "harness/verdict/triage/judged_period.hpp"
#include "history/assert.hpp"
#include "nemesis/targets.hpp"

namespace squall::harness::triage {
namespace {

using Messages = std::vector<const NodeMessage*>;

/// Fewer messages may be lost, or cross the ends of the period, by chance.
constexpr std::size_t several = 3;

bool is_from_leader(const NodeMessage& message) {
    return !message.opaque() && (message.name == "append_request" || message.name == "heartbeat" ||
                                 message.name == "snapshot_chunk");
}

bool is_decoded(const NodeMessage& message) {
    return message.client < 0 && !message.opaque();
}

/// An unrecognized message may be of any kind, so no stage may claim the absence of a kind.
bool has_unrecognized(const Messages& messages) {
    return std::ranges::any_of(messages, &NodeMessage::opaque);
}

bool has_arrived(const NodeMessage& message) {
    return message.fate == Fate::arrived;
}

Messages only(Messages messages, const auto& wanted) {
    std::erase_if(messages, [&](const NodeMessage* message) { return !wanted(*message); });
    return messages;
}

Messages named(const Messages& messages, std::string_view name) {
    return only(messages, [name](const NodeMessage& message) { return message.name == name; });
}

class StageFinder {
  public:
    StageFinder(const Results& results, JudgedPeriod period, const NodesSaid& nodes)
        : results_(results), period_(std::move(period)), nodes_(nodes) {
        for (const NodeMessage& message : nodes.messages) {
            if (message.copy || message.sent > period_.to) {
                continue;
            }
            if (message.sent <= period_.from) {
                before_.push_back(&message);
            } else if (message.client >= 0) {
                of_clients_.push_back(&message);
            } else if (is_active(message.from)) {
                during_.push_back(&message);
            } else if (is_from_leader(message) || message.name == "vote_request") {
                // A node whose pause ends the period sends at its last instant.
                disturbed_ = disturbed_ || message.sent < period_.to;
            }
        }
    }

    [[nodiscard]] std::optional<Stoppage> find(NodeId blamed) const {
        if (std::ranges::none_of(nodes_.messages, is_decoded)) {
            std::optional<Stoppage> found = silent_node(during_);
            for (const NodeId node : period_.active) {
                found = found ? found : responses_of(node, {}, {});
            }
            return found;
        }
        const Messages led = only(only(during_, is_from_leader), has_arrived);
        std::set<std::uint64_t> terms;
        const NodeMessage* latest = nullptr;
        for (const NodeMessage* message : led) {
            terms.insert(message->term);
            latest = latest == nullptr || message->term >= latest->term ? message : latest;
        }
        if (disturbed_) {
            return latest == nullptr ? std::nullopt : frequent_exchange(latest->from, blamed);
        }
        if (latest != nullptr && terms.size() >= several) {
            const bool one_leader = std::ranges::all_of(
                led, [latest](const NodeMessage* each) { return each->from == latest->from; });
            return one_leader ? repeated_elections(latest->from, terms) : changing_leaders(terms);
        }
        if (latest == nullptr ||
            latest->sent + 2 * results_.plan.timing.election_max < period_.to) {
            return election(latest == nullptr ? period_.from : latest->sent);
        }
        auto stage = under_leader(latest->from, latest->term, blamed);
        return stage ? stage : frequent_exchange(latest->from, blamed);
    }

  private:
    [[nodiscard]] bool is_active(NodeId node) const {
        return std::ranges::count(period_.active, node) > 0;
    }

    /// Returns false if the members change, because the majority is then unknown.
    [[nodiscard]] bool is_majority(std::size_t count) const {
        return !changes_members(results_.plan) &&
               count >= nemesis::majority_of(results_.plan.nodes);
    }

    [[nodiscard]] Messages between(NodeId from, NodeId to) const {
        return only(during_, [=](const NodeMessage& message) {
            return message.from == from && message.to == to;
        });
    }

    /// Adds the latest request that arrived in good time, and the next message in return.
    [[nodiscard]] Stoppage with_round(Stoppage stoppage, const Messages& requests) const {
        // A paused node cannot respond, so its requests show nothing.
        const Messages arrived = only(requests, [this](const NodeMessage& request) {
            return has_arrived(request) && is_active(request.to);
        });
        if (arrived.empty()) {
            return stoppage;
        }
        const NodeMessage* request = arrived[arrived.size() - std::min(arrived.size(), several)];
        stoppage.round = {request};
        stoppage.repeats = only(arrived, [request](const NodeMessage& other) {
                               return other.from == request->from && other.to == request->to &&
                                      other.name == request->name && other.term == request->term &&
                                      other.index == request->index;
                           }).size();
        const std::string family = request->name.substr(0, request->name.find('_'));
        const Messages responses =
            only(between(request->to, request->from), [&](const NodeMessage& message) {
                return message.sent >= request->received &&
                       (message.name == family + "_reply" ||
                        (message.opaque() && is_from_leader(*request)));
            });
        if (!responses.empty()) {
            stoppage.round.push_back(responses.front());
        }
        return stoppage;
    }

    [[nodiscard]] std::optional<Stoppage> silent_node(const Messages& messages) const {
        for (const NodeId node : period_.active) {
            const Messages received = only(messages, [node](const NodeMessage& message) {
                return message.to == node && has_arrived(message);
            });
            if (received.size() >= several && only(during_, [node](const NodeMessage& message) {
                                                  return message.from == node;
                                              }).empty()) {
                return with_round(
                    {fmt::format("n{} receives messages, but sends its peers none", node),
                     fmt::format("{} messages reached n{}", received.size(), node),
                     {node}},
                    received);
            }
        }
        return std::nullopt;
    }

    [[nodiscard]] Stoppage changing_leaders(const std::set<std::uint64_t>& terms) const {
        std::map<NodeId, std::set<std::uint64_t>> campaigns;
        for (const NodeMessage* request : named(during_, "vote_request")) {
            campaigns[request->from].insert(request->term);
        }
        Stoppage stoppage{"the leader keeps changing",
                          fmt::format("{} terms from {} to {} had a leader",
                                      terms.size(),
                                      *terms.begin(),
                                      *terms.rbegin()),
                          {}};
        const auto most = std::ranges::max_element(
            campaigns, {}, [](const auto& entry) { return entry.second.size(); });
        if (most == campaigns.end()) {
            return stoppage;
        }
        const NodeId node = most->first;
        stoppage.figures +=
            fmt::format("; n{} campaigned most often, in {} terms", node, most->second.size());
        stoppage.suspects = {node};
        stoppage.state = {node, {"role"}};
        return with_round(stoppage,
                          only(named(during_, "vote_request"), [node](const NodeMessage& request) {
                              return request.from == node;
                          }));
    }

    /// A follower that hears nothing from its leader starts the next election.
    [[nodiscard]] Stoppage repeated_elections(NodeId leader,
                                              const std::set<std::uint64_t>& terms) const {
        Stoppage stoppage = changing_leaders(terms);
        stoppage.sentence = fmt::format("n{} leads one term after another", leader);
        for (const NodeId follower : nemesis::others(period_.active, {leader})) {
            const Messages sent = between(leader, follower);
            if (only(sent, is_from_leader).empty() && !has_unrecognized(sent) &&
                !changes_members(results_.plan)) {
                stoppage.sentence += fmt::format(", but sends n{} no append", follower);
                stoppage.suspects = {leader};
                stoppage.state = {leader, {"role", "next_index"}};
                const Messages appends = only(during_, [leader](const NodeMessage& message) {
                    return message.from == leader && is_from_leader(message);
                });
                SQUALL_ASSERT(!appends.empty());
                stoppage.round = {appends.back()};
                stoppage.repeats = 1;
                break;
            }
        }
        return stoppage;
    }

    /// Returns the latest candidate that has the votes of a majority, and has not used them.
    [[nodiscard]] std::optional<Stoppage> unused_majority() const {
        std::map<std::pair<std::uint64_t, NodeId>, std::set<NodeId>> voters;
        std::uint64_t led = 0;
        for (const Messages* part : {&before_, &during_}) {
            for (const NodeMessage* message : *part) {
                led = is_from_leader(*message) ? std::max(led, message->term) : led;
                if (message->name == "vote_reply" && message->agreed && !message->pre_vote &&
                    has_arrived(*message) &&
                    message->received + results_.plan.timing.election_max < period_.to) {
                    voters[{message->term, message->to}].insert(message->from);
                }
            }
        }
        for (auto each = voters.rbegin(); each != voters.rend() && each->first.first > led;
             ++each) {
            const auto [term, node] = each->first;
            if (is_active(node) && is_majority(each->second.size() + 1)) {
                return Stoppage{
                    fmt::format("n{} receives the votes of a majority, but sends no append", node),
                    fmt::format("in term {}, it received those of {}",
                                term,
                                nemesis::to_text({each->second.begin(), each->second.end()})),
                    {node},
                    {node, {"role"}}};
            }
        }
        return std::nullopt;
    }

    /// No append has arrived since `since`.
    [[nodiscard]] std::optional<Stoppage> election(Time since) const {
        const Messages later =
            only(during_, [since](const NodeMessage& message) { return message.sent > since; });
        if (auto silent = silent_node(later)) {
            return silent;
        }
        if (!only(later, is_from_leader).empty()) {
            return std::nullopt;  // A fault isolates the leader.
        }
        if (has_unrecognized(during_)) {
            return std::nullopt;
        }
        if (auto unused = unused_majority()) {
            return unused;
        }
        const Messages requests = named(later, "vote_request");
        if (requests.empty()) {
            return Stoppage{
                "no node campaigns or sends appends",
                fmt::format("neither was sent after {:.3f} s, until the end of that time",
                            history::to_seconds(since)),
                period_.active};
        }
        const NodeId node = requests.back()->from;
        const Messages own =
            only(requests, [node](const NodeMessage& request) { return request.from == node; });
        const Messages replies = only(named(later, "vote_reply"), [node](const NodeMessage& reply) {
            return reply.to == node;
        });
        const Messages grants =
            only(replies, [](const NodeMessage& reply) { return reply.agreed; });
        const bool repeats =
            own.size() >= several * results_.plan.nodes && own.front()->term == own.back()->term;
        const char* what = own.back()->pre_vote ? "pre-votes" : "votes";
        return with_round(
            {repeats ? fmt::format("n{} keeps requesting {} for term {}, and no leader emerges",
                                   node,
                                   what,
                                   own.back()->term)
                     : fmt::format("n{} requests {}, but no leader emerges", node, what),
             fmt::format(
                 "it sent {} requests in terms {} to {}; its peers granted {} and refused {}",
                 own.size(),
                 own.front()->term,
                 own.back()->term,
                 grants.size(),
                 replies.size() - grants.size()),
             {node},
             {node, {"role", "term"}}},
            own);
    }

    [[nodiscard]] std::optional<Stoppage> replication(NodeId leader, NodeId follower) const {
        const Messages sent = only(between(leader, follower), is_from_leader);
        const Messages arrived = only(sent, has_arrived);
        const Messages responses = only(between(follower, leader), [](const NodeMessage& message) {
            return !message.name.starts_with("vote");
        });
        const std::string figures =
            fmt::format("n{} sent {} requests that reached n{}, and n{} sent it {} responses",
                        leader,
                        arrived.size(),
                        follower,
                        follower,
                        responses.size());
        const ConcernedState position{leader, {"next_index"}, follower};
        if (sent.empty() && !has_unrecognized(between(leader, follower)) &&
            !changes_members(results_.plan)) {
            return Stoppage{fmt::format("leader n{} sends nothing to n{}", leader, follower),
                            figures,
                            {leader},
                            position};
        }
        if (arrived.size() >= several && responses.empty()) {
            return with_round({fmt::format("n{} does not respond to leader n{}", follower, leader),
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
        if (snapshots.size() >= several &&
            2 * (snapshots.back()->sent - snapshots.front()->sent) > period_.to - period_.from) {
            stoppage.sentence =
                fmt::format("leader n{} keeps sending snapshots to n{}, which accepts no append",
                            leader,
                            follower);
            return with_round(std::move(stoppage), snapshots);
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
        return with_round(std::move(stoppage), appends);
    }

    /// Returns a lower bound on the index that the follower had acknowledged early in the period.
    [[nodiscard]] std::uint64_t acknowledged(NodeId leader, NodeId follower) const {
        const Time middle = period_.from + (period_.to - period_.from) / 2;
        const Messages replies = named(between(follower, leader), "append_reply");
        const Messages appends = named(between(leader, follower), "append_request");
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
            if (record.node != node ||
                Time(record.raw_time_ns) - results_.monotonic_origin > period_.to) {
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
        return std::ranges::any_of(named(before_, "vote_request"), [&](const NodeMessage* request) {
            return request->from == leader && request->term == term && request->index == extent.end;
        });
    }

    [[nodiscard]] std::optional<Stoppage> under_leader(NodeId leader,
                                                       std::uint64_t term,
                                                       NodeId blamed) const {
        std::optional<Stoppage> trouble;
        std::vector<std::uint64_t> held;
        for (const NodeId follower : nemesis::others(period_.active, {leader})) {
            if (auto found = replication(leader, follower); !found) {
                held.push_back(acknowledged(leader, follower));
            } else if (follower == blamed) {
                return found;
            } else {
                trouble = std::move(found);
            }
        }
        if (trouble && !is_majority(held.size() + 1)) {
            return trouble;
        }
        Extent earlier = extent_of(before_, leader, term, {});
        for (auto each = during_.begin(); each != during_.end() && !earlier.commit; ++each) {
            earlier = extent_of({*each}, leader, term, earlier);  // The term began in the period.
        }
        const Extent extent = extent_of(during_, leader, term, earlier);
        const Messages appends =
            only(named(during_, "append_request"),
                 [leader](const NodeMessage& append) { return append.from == leader; });
        const auto own = [&](std::uint64_t index) {
            return checker::own_index(index, appends.empty() ? 0 : appends.front()->origin);
        };
        if (extent.commit && extent.commit == earlier.commit) {
            std::erase_if(held, [&](std::uint64_t index) { return index <= *extent.commit; });
            if (!held.empty() && is_majority(held.size() + 1)) {
                return with_round(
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
        const NodeId node = blamed != 0 && is_active(blamed) ? blamed : leader;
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
        if (blamed != leader && is_active(blamed)) {
            return blamed;
        }
        std::pair<std::size_t, NodeId> worst{several, 0};
        for (const NodeId node : nemesis::others(period_.active, {leader})) {
            const std::size_t setbacks =
                named(between(leader, node), "snapshot_chunk").size() +
                only(named(between(node, leader), "append_reply"), [](const NodeMessage& reply) {
                    return !reply.agreed;
                }).size();
            worst = std::max(worst, {setbacks, node});
        }
        return worst.second;
    }

    /// Without a stage, the code that handles the most frequent request is the best place to look.
    [[nodiscard]] std::optional<Stoppage> frequent_exchange(NodeId leader, NodeId blamed) const {
        const NodeId follower = lagging(leader, blamed);
        const Messages arrived = only(only(between(leader, follower), is_from_leader), has_arrived);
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
        return with_round(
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
        const std::size_t requests = only(of_clients_, [node](const NodeMessage& message) {
                                         return message.to == node && has_arrived(message);
                                     }).size();
        const Messages replies =
            only(of_clients_, [node](const NodeMessage& message) { return message.from == node; });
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
            has_unrecognized(only(
                during_, [node](const NodeMessage& message) { return message.from == node; }))) {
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

    const Results& results_;
    JudgedPeriod period_;
    const NodesSaid& nodes_;
    Messages before_;
    Messages during_;  ///< Between nodes.
    Messages of_clients_;
    bool disturbed_ = false;  ///< A node led or campaigned, and was also paused or down.
};

}  // namespace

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
    std::optional<Stoppage> stoppage = StageFinder(results, period, nodes).find(violation.node);
    if (stoppage) {
        SQUALL_ASSERT(stoppage->round.size() <= 2);
        stoppage->from = period.from;
        stoppage->to = period.to;
    }
    return stoppage;
}

}  // namespace squall::harness::triage
