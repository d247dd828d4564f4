#include "checker/rules/replication.hpp"

#include <iterator>

#include <fmt/format.h>

#include "checker/rules/promises.hpp"
#include "history/assert.hpp"

namespace squall::checker::rules {

namespace {

// Older entries and older leaders' logs are no longer compared with new messages.
constexpr std::size_t sent_entries_max = 20'000;
constexpr std::ptrdiff_t leader_logs_max = 16;

bool contradicts(const Entry& a, const Entry& b) {
    return a.term != b.term || (a.digest != 0 && b.digest != 0 && a.digest != b.digest);
}

/// Quotes abridge entries, so they seldom show this. It follows a semicolon, where the name of a
/// failure group ends.
std::string difference(const Entry& first, const Entry& second, Term leader_term) {
    if (first.term == second.term) {
        return "; their contents differ";
    }
    return fmt::format("; their terms are {} and {}{}",
                       first.term,
                       second.term,
                       std::max(first.term, second.term) > leader_term
                           ? ", so the request got an entry after its own term, perhaps through "
                             "memory that it shares with the log"
                           : "");
}

}  // namespace

std::optional<Term> Replication::Leadership::term_at(Index index) const {
    const auto found = log.find(index);
    return found == log.end() ? std::nullopt : std::optional(found->second.entry.term);
}

void Replication::request_sent(Node& node, const Message& request) {
    SQUALL_ASSERT(is_leader_request(request.kind));
    if (leaderships_.empty()) {
        cluster_.bootstrapped = std::max(cluster_.bootstrapped, request.commit.value_or(0));
    }
    const auto same_term = leaderships_.lower_bound({request.term, 0});
    const bool led_again = request.term > node.process.led_term &&
                           same_term != leaderships_.end() &&
                           same_term->first.first == request.term;
    node.process.led_term = std::max(node.process.led_term, request.term);
    const auto [place, first] = leaderships_.try_emplace({request.term, node.id});
    if (first && std::ssize(leaderships_) > leader_logs_max) {
        std::next(leaderships_.rbegin(), leader_logs_max)->second.log.clear();
    }
    Leadership& leadership = place->second;
    if (request.log) {
        const Index end = request.log->index + request.entries.size();
        leadership.end = std::max(leadership.end, end);
        // It may commit and compact these entries without ever announcing it.
        node.told_commit = std::max(node.told_commit, end);
        node.held = std::max(node.held, end);
    } else if (request.kind == Kind::append_request) {
        leadership.end = any_index;
    }
    if (cluster_.may_decide_alone(node)) {
        const bool unplaced = request.kind == Kind::snapshot && !request.log;
        cluster_.decided_alone = std::max({cluster_.decided_alone,
                                           unplaced ? any_index : leadership.end,
                                           request.commit.value_or(0)});
    }
    const Claim claim = keep(request);
    cluster_.findings.gain(Evidence::appends, request.kind == Kind::append_request && request.log);
    cluster_.findings.gain(Evidence::commits, request.commit.has_value());
    // A leader that forgets this term can win it again, and give other entries the same ids.
    if (request.term > node.replicated && !request.entries.empty() &&
        request.entries.back().term == request.term) {
        node.replicated = request.term;
        promise(node, {request.term, 0}, claim);
    }
    if (record_entries(node, leadership, request, claim) || first) {
        check_completeness(leadership, claim);
    }
    // Nodes without disks may repeat a term or forget a commit. An index and a term then no longer
    // identify an entry, and a follower's committed entries need not match its leader's.
    if (!cluster_.findings.has(Evidence::intact_disks) &&
        (led_again || !completeness_.invariant().holds())) {
        cluster_.findings.lose(Evidence::intact_history);
    }
    if (request.commit && *request.commit > leadership.commit) {
        check_commit(node, leadership, claim, *request.commit);
    }
}

/// Returns whether it revealed an entry at an index that was already committed.
bool Replication::record_entries(const Node& node,
                                 Leadership& leadership,
                                 const Message& request,
                                 const Claim& claim) {
    if (!request.log) {
        return false;
    }
    bool revealed = false;
    std::optional<TraceEventId> event;
    Entry previous;
    for (std::size_t offset = 0; offset <= request.entries.size(); ++offset) {
        const Index index = request.log->index + offset;
        const Entry entry = offset == 0 ? Entry{request.log->term} : request.entries[offset - 1];
        const Term before = std::exchange(previous, entry).term;
        if (entry.term == 0 || index == 0) {
            continue;
        }
        const auto [place, first] = leadership.log.try_emplace(index, SentEntry{entry, claim});
        SentEntry& known = place->second;
        revealed = revealed || (first && index <= cluster_.committed);
        if (contradicts(known.entry, entry)) {
            cluster_.report(
                Rule::stable_entries,
                node,
                fmt::format("sent two different entries for index {} as leader of term {}{}",
                            cluster_.own(index),
                            request.term,
                            difference(known.entry, entry, request.term)),
                {claim, known.claim});
            break;
        }
        if (offset == 0 || known.linked) {
            continue;
        }
        known = {entry, claim, true};
        if (before != 0) {
            event = event ? *event : cluster_.as_event(claim);
            logs_.follows(*event, index, entry.term, before, cluster_.setup.origin);
        }
        if (const auto author = leaderships_.lower_bound({entry.term, 0});
            author != leaderships_.end() && author->first.first == entry.term) {
            if (const auto original = author->second.log.find(index);
                original != author->second.log.end() &&
                contradicts(original->second.entry, entry)) {
                cluster_.report(Rule::matching_entries,
                                node,
                                fmt::format("sent an entry {} of term {} that differs from the one "
                                            "of that term's leader",
                                            cluster_.own(index),
                                            entry.term),
                                {claim, original->second.claim});
            }
        }
    }
    cluster_.adopt(Rule::matching_entries, logs_.matching());
    while (leadership.log.size() > sent_entries_max) {
        leadership.log.erase(leadership.log.begin());
    }
    return revealed;
}

void Replication::check_completeness(const Leadership& leadership, const Claim& claim) {
    // An earlier process may have campaigned for this term without saving it, and with a shorter
    // log.
    const auto& campaigns = cluster_.node(claim->from).process.campaigns;
    const auto campaign = campaigns.find(claim->term);
    const Claim request = campaign == campaigns.end() ? nullptr : campaign->second;
    const LogId last = (request ? request->log : std::nullopt).value_or(LogId{0, any_index});
    completeness_.elected(cluster_.as_event(claim), claim->term, last.index, [&](Index index) {
        return leadership.term_at(index);
    });
    cluster_.adopt(Rule::complete_leader, completeness_.invariant());
}

bool Replication::has_stored(const Node& node, Index index) const {
    return node.may_have_synced({0, index}) || !cluster_.findings.has(Evidence::durable_log);
}

Replication::Support Replication::support(const Key& key,
                                          const Leadership& leadership,
                                          Index commit,
                                          const Node* tracer) {
    const bool stored = tracer == nullptr || has_stored(*tracer, commit);
    const auto is_quorum = [&](const auto& holds) {
        const auto decides = [&holds](const TraceConfiguration& members) {
            return checker::is_quorum(members, holds);
        };
        return tracer == nullptr || tracer->process.deciding.empty()
                   ? cluster_.any_configuration(decides)
                   : std::ranges::any_of(tracer->process.deciding, decides);
    };
    Support best = Support::none;
    for (const auto& candidate : leadership.matches) {
        const Index index = candidate.second.index;
        // A leader may send entries before its own fsync, which messages do not show.
        const auto holds = [&](NodeId voter) {
            const auto match = leadership.matches.find(voter);
            return (voter == key.second && stored) ||
                   (match != leadership.matches.end() && match->second.index >= index);
        };
        if (index < commit || !is_quorum(holds)) {
            continue;
        }
        // An entry that every voter holds is committed whatever its term (§3.6.2).
        const auto everywhere = [&holds](const TraceConfiguration& members) {
            return std::ranges::all_of(members.voters, holds);
        };
        if (leadership.term_at(index).value_or(key.first) == key.first ||
            cluster_.any_configuration(everywhere)) {
            return Support::sufficient;
        }
        best = Support::earlier_term;
    }
    return best;
}

/// `claim` announces the commit. If it is null, the node has traced the commit, and so its own
/// leaderships are judged by its traced configurations and its traced disk.
void Replication::require_support(const Node& node, Term term, Index commit, const Claim& claim) {
    if (commit <= cluster_.decided_alone) {
        return;
    }
    const auto support_of = [&](const auto& each) {
        const bool traced = !claim && each.first.second == node.id;
        return support(each.first, each.second, commit, traced ? &node : nullptr);
    };
    // The commit index may come from an earlier term in which no request announced it.
    if (std::any_of(leaderships_.rbegin(), leaderships_.rend(), [&](const auto& each) {
            return support_of(each) == Support::sufficient;
        })) {
        return;
    }
    const auto own = leaderships_.find({term, node.id});
    SQUALL_ASSERT(own != leaderships_.end());
    const bool counted = support_of(*own) == Support::earlier_term;
    const auto& matches = own->second.matches;
    const auto best =
        std::ranges::max_element(matches, {}, [](const auto& match) { return match.second.index; });
    const Claim highest = best == matches.end() ? nullptr : best->second.claim;
    // The latest acceptance has probably caused the commit, whatever it acknowledged.
    const Claim& latest = node.process.last_response;
    const bool adds = latest && latest->granted && latest != node.process.outdated_acceptance &&
                      !(highest && highest->from == latest->from && highest->sent == latest->sent &&
                        highest->token == latest->token);
    cluster_.report(
        counted ? Rule::commit_own_term : Rule::commit_quorum,
        node,
        fmt::format("committed index {} in term {}, although no quorum had acknowledged {}{}",
                    cluster_.own(commit),
                    term,
                    counted ? "an entry of that term" : "that index",
                    // A field that the mapping leaves out may claim more.
                    !counted && highest && !highest->index
                        ? "; a response acknowledges only the entries of its request"
                        : ""),
        {claim, highest, node.process.outdated_acceptance, adds ? latest : nullptr});
}

void Replication::commit_traced(Node& node, const TraceCommit& commit) {
    Process& process = node.process;
    if (cluster_.may_decide_alone(node) && has_stored(node, commit.index)) {
        cluster_.decided_alone = std::max(cluster_.decided_alone, commit.index);
    }
    // A library may report a commit late, even after another election. A recovered commit index
    // was decided under configurations that this process has not traced.
    if (process.led_term > 0 &&
        commit.index > std::max({traced_commit_, cluster_.bootstrapped, process.recovered})) {
        require_support(node, process.led_term, commit.index, nullptr);
    }
    traced_commit_ = std::max(traced_commit_, commit.index);
    while (process.deciding.size() > 1 && process.deciding[1].index <= commit.index) {
        process.deciding.erase(process.deciding.begin());
    }
}

void Replication::check_commit(const Node& node,
                               Leadership& leadership,
                               const Claim& claim,
                               Index commit) {
    leadership.commit = commit;
    if (commit > std::max(cluster_.committed, cluster_.bootstrapped)) {
        require_support(node, claim->term, commit, claim);
        cluster_.committed = commit;
        cluster_.committed_by = claim;
    }
    // A message with an entry of a later term does not show in which term that was committed.
    if (const std::optional<Term> term = leadership.term_at(commit); term && *term <= claim->term) {
        completeness_.committed(cluster_.as_event(claim), claim->term, commit, *term);
        cluster_.adopt(Rule::complete_leader, completeness_.invariant());
    }
}

void leader_request_delivered(Node& node, const Message& request) {
    node.process.requests.add(request, node.process.term, node.acknowledged);
    node.newest_leader = std::max(node.newest_leader, request.term);
    node.told_commit = std::max(node.told_commit, request.commit.value_or(0));
    const Index in_snapshot = request.log ? request.log->index : any_index;
    node.process.learned_commit =
        std::max(node.process.learned_commit,
                 request.kind == Kind::snapshot ? in_snapshot : request.commit.value_or(0));
    if (request.kind == Kind::heartbeat) {
        return;
    }
    if (!request.log || request.kind == Kind::snapshot) {
        node.covered = std::max(node.covered, request.log ? request.log->index : any_index);
        return;
    }
    ++node.offered[request.log->index + request.entries.size()];
    // Entries count even behind a gap, because a node may handle requests out of order.
    Index index = request.log->index;
    for (const Entry& entry : request.entries) {
        ++index;
        if (entry.term == 0) {
            node.covered = std::max(node.covered, index);
        } else {
            node.give({entry.term, index});
        }
    }
}

void Replication::response_sent(Node& node, const Message& response) {
    cluster_.findings.gain(Evidence::acknowledgements, response.kind == Kind::append_response);
    cluster_.findings.gain(Evidence::tokens,
                           response.kind == Kind::append_response && response.token);
    const Pairing pairing = node.process.requests.pair(response);
    // Requests without a token are merged, so only the first is known to have been handled.
    if (pairing.request != nullptr && pairing.quote->term == response.term &&
        node.newest_leader == response.term &&
        (response.granted || response.kind == Kind::heartbeat_response)) {
        node.heard = {
            .term = response.term, .leader = response.to, .claim = pairing.request->first};
    }
    if (response.kind == Kind::heartbeat_response) {
        heartbeat_responses_ = true;
        // It may report the progress of a write that finished in the background.
        if (response.index) {
            count(keep(response), {});
        }
        return;
    }
    // Some Rafts answer a heartbeat with an append response, which then claims nothing about the
    // log.
    if (!heartbeat_responses_ && node.process.requests.fits_heartbeat(response) &&
        (!response.index || pairing.outdated_by != nullptr)) {
        if (response.granted && (response.index || !pairing.possible.empty())) {
            count(keep(response), pairing);
        }
        return;
    }
    if (!response.granted) {
        if (pairing.request != nullptr && response.kind == Kind::append_response) {
            node.withdraw(*pairing.request);
            check_rejection(node, response, *pairing.request);
        }
        return;
    }
    const bool paired =
        pairing.request != nullptr && pairing.request->first == pairing.request->latest;
    const Claim claim = keep(response, paired ? pairing.request->first : nullptr);
    count(claim, pairing);
    node.held = std::max(node.held, response.index.value_or(0));
    // etcd tells an outdated leader the new term with a success for index 0. Figure 5.3 gives a
    // snapshot response no result at all.
    if (response.index == Index{0} ||
        (response.kind == Kind::snapshot_response && !response.index)) {
        return;
    }
    if (pairing.outdated_by != nullptr && response.kind == Kind::append_response) {
        const bool restarted = pairing.outdated_by->claim == node.process.start_term.claim;
        cluster_.report(
            Rule::append_current_term,
            node,
            fmt::format("accepted an append of term {}, although it had used or accepted term {}{}",
                        pairing.quote->term,
                        pairing.outdated_by->term,
                        restarted ? " before a restart" : ""),
            {claim, pairing.quote, pairing.outdated_by->claim});
    } else if (pairing.request != nullptr && pairing.quote->term >= response.term) {
        check_acceptance(node, claim, *pairing.request);
    }
}

/// Credits the response to every request that it may belong to.
void Replication::count(const Claim& response, const Pairing& pairing) {
    const auto credit = [&response](Leadership& leadership, Index end) {
        // A snapshot without a position holds only entries that other acknowledgements committed.
        end = std::min(end, leadership.end);
        // With a token, the leader may rely on its own request instead of the reported index.
        const Index index = response->index && !response->token
                                ? *response->index
                                : std::max(end, response->index.value_or(0));
        if (Match& match = leadership.matches[response->from]; index > match.index) {
            match = {index, response};
        }
    };
    for (const Request* request : pairing.possible) {
        credit(leaderships_[{request->first->term, response->to}], request->end_max);
    }
    if (!pairing.possible.empty() && pairing.possible.back()->first->term >= response->term) {
        return;
    }
    // The request is no longer known, or the follower reports its progress unasked.
    for (auto each = leaderships_.lower_bound({response->term, 0}); each != leaderships_.end();
         ++each) {
        if (each->first.second == response->to) {
            credit(each->second, response->index.value_or(any_index));
        }
    }
}

void Replication::check_acceptance(Node& node, const Claim& response, const Request& request) {
    const Term term = request.first->term;
    // A follower may report the end of its log, of which the leader only counts the part that it
    // sent.
    const Index index = std::min(response->index.value_or(request.end_min), request.end_max);
    const LogId entry{leaderships_[{term, response->to}].term_at(index).value_or(0), index};
    const LogId previous = request.log && request.log->index <= index ? *request.log : LogId{};
    for (const LogId held : {previous, entry}) {
        if (!cluster_.may_hold(node, held)) {
            cluster_.report(
                Rule::append_consistency,
                node,
                fmt::format(
                    "acknowledged a log with entry {} of term {}, which it had never received",
                    cluster_.own(held.index),
                    held.term),
                {response, request.log ? request.latest : nullptr});
            return;
        }
    }
    // A committed entry is durable on a quorum, so a follower may confirm it from memory. A later
    // leader may have replaced the entry while the response waited for the disk. The earlier leader
    // can then never commit it.
    if (index > cluster_.committed &&
        std::min(node.newest_leader, node.durable_vote.term) <= term) {
        check_durable(cluster_, node, *response, index);
        if (node.may_have_synced({0, index}) && !node.may_have_synced(entry)) {
            node.process.unsynced = {term, entry, response};
        }
    }
    if (entry.term != 0 && std::pair(term, index) >=
                               std::pair(node.acknowledged.term, node.acknowledged.entry.index)) {
        node.impaired = node.impaired && (node.clock_fault || entry == node.acknowledged.entry);
        promise(node, {term, 0}, response);
        node.acknowledged = {term, entry, response};
        node.held = std::max(node.held, index);
        node.offered.erase(node.offered.begin(), node.offered.upper_bound(node.held));
    }
}

void Replication::check_rejection(const Node& node,
                                  const Message& response,
                                  const Request& request) {
    const Acknowledgement& before = request.acknowledged_before;
    const Term term = request.first->term;
    // A rejection may echo the request's term although the node has moved on.
    if (!before.claim || before.term != term || !request.log || response.term != term ||
        std::max(node.newest_term, node.process.term.term) > term) {
        return;
    }
    // A node may reject a request that is out of sequence, or entries that it cannot store.
    if (request.obsolete || (node.impaired && request.end_max > before.entry.index)) {
        return;
    }
    // A node may reject a position that its snapshot has replaced, or a request that ends there.
    const Index index = request.log->index;
    if (index > 0 && request.log->term != 0 && index <= before.entry.index &&
        index >= node.compacted_max() && request.end_max > node.process.snapshot &&
        index > node.covered) {
        cluster_.report(before.before_restart ? Rule::persistent_log : Rule::keep_acknowledged,
                        node,
                        fmt::format("rejected an append after entry {}, although it had "
                                    "acknowledged entry {} to the same leader{}",
                                    cluster_.own(index),
                                    cluster_.own(before.entry.index),
                                    before.before_restart ? " before a restart" : ""),
                        {keep(response), request.latest, before.claim});
    }
}

void check_durable(Cluster& cluster, const Node& node, const Message& response, Index index) {
    if (!node.may_have_synced({0, index}) &&
        cluster.findings.applies(Rule::acknowledge_after_sync)) {
        cluster.report(Rule::acknowledge_after_sync,
                       node,
                       fmt::format("acknowledged index {} before it was durable", index),
                       {keep(response)});
    }
}

void log_synced(Cluster& cluster, Node& node, LogId last) {
    node.sync(last);
    // A source need not trace an index again when it replaces the entry. So only this event proves
    // that the replacement was not yet durable.
    if (const Acknowledgement& early = node.process.unsynced; early.claim && early.entry == last) {
        cluster.report(Rule::acknowledge_after_sync,
                       node,
                       fmt::format("acknowledged entry {} of term {} before it was durable, while "
                                   "its disk held only the entries that it replaced",
                                   cluster.own(last.index),
                                   last.term),
                       {early.claim});
    }
    // A single voter may crash before it traces or announces this commit.
    if (cluster.may_decide_alone(node)) {
        cluster.decided_alone = std::max(cluster.decided_alone, last.index);
    }
}

}  // namespace squall::checker::rules
