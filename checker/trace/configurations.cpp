#include "checker/trace/configurations.hpp"

#include <algorithm>
#include <iterator>
#include <string>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

namespace squall::checker {

namespace {

std::vector<NodeId> electors(const TraceConfiguration& configuration) {
    std::vector<NodeId> all;
    std::ranges::set_union(configuration.voters, configuration.outgoing, std::back_inserter(all));
    return all;
}

std::string in_words(const std::vector<NodeId>& nodes) {
    return nodes.empty() ? "" : fmt::format("n{}", fmt::join(nodes, " n"));
}

/// Returns whether every majority of `a` has a node in common with every majority of `b`.
bool majorities_intersect(const std::vector<NodeId>& a, const std::vector<NodeId>& b) {
    if (a.empty() || b.empty()) {
        return a.size() + b.size() <= 1;  // The first voter.
    }
    std::vector<NodeId> shared;
    std::ranges::set_intersection(a, b, std::back_inserter(shared));
    // A majority that avoids the other first takes the nodes that only its own side has.
    const auto shared_needed = [&shared](const std::vector<NodeId>& voters) {
        const std::size_t majority = voters.size() / 2 + 1;
        return majority - std::min(majority, voters.size() - shared.size());
    };
    return shared_needed(a) + shared_needed(b) > shared.size();
}

/// Whether any quorum of the one has a node in common with any of the other.
bool overlap(const TraceConfiguration& before, const TraceConfiguration& after) {
    // Either majority of a joint configuration may be the one that the next has in common with it.
    return majorities_intersect(before.voters, after.voters) ||
           (!after.outgoing.empty() && majorities_intersect(before.voters, after.outgoing)) ||
           (!before.outgoing.empty() && majorities_intersect(before.outgoing, after.voters)) ||
           (!before.outgoing.empty() && !after.outgoing.empty() &&
            majorities_intersect(before.outgoing, after.outgoing));
}

}  // namespace

Configurations::Life& Configurations::life_of(const TraceRecord& record) {
    Life& life = lives_[record.node];
    if (life.incarnation != record.incarnation) {
        life = {};
        life.incarnation = record.incarnation;
    }
    return life;
}

void Configurations::told(const TraceRecord& record,
                          const TracedLife& traced,
                          const TraceConfiguration& configuration) {
    invariant_.seen();
    Life& life = life_of(record);
    const std::uint64_t index = configuration.index;
    const bool is_new = index >= life.appended_first && index < life.appended_end;
    const Told next{
        configuration,
        TraceEventId::of(record),
        !traced.strict && index > 0 && index <= std::max(traced.commit, traced.applied)};
    if (index == 0) {
        // Another Raft may begin with its initial members, and then replay the later ones.
        if (traced.strict && traced.applied > 0 && life.configurations.empty() &&
            life.appended_end == 0 && life.installed == 0) {
            snapshots_[traced.applied].recovered = next;
            compare_at_snapshot(traced.applied);
        }
        life.configurations.clear();
    } else if (!life.configurations.empty()) {
        const auto& [last, told] = *std::prev(life.configurations.end());
        if (index != last && !is_new && (traced.strict || !may_lack_append(life, next))) {
            invariant_.violate(
                TraceEventId::of(record),
                told.event,
                traced.strict
                    ? fmt::format("n{} goes by the configuration of entry {}, but the last one in "
                                  "its log is that of entry {}",
                                  record.node,
                                  index,
                                  last)
                    : fmt::format(
                          "n{} replaced the configuration of entry {} by that of entry {}, which "
                          "is {}",
                          record.node,
                          last,
                          index,
                          index < last ? "older" : "neither committed nor in its latest append"),
                Anomaly::other_configuration);
        } else if (index > last && traced.leads && (is_new || next.late)) {
            changed(record, traced, life, next);
        }
    }
    life.configurations[index] = next;
}

/// Returns whether another Raft may trace this configuration apart from the append of its entry.
bool Configurations::may_lack_append(const Life& life, const Told& told) {
    const TraceConfiguration& last = std::prev(life.configurations.end())->second.configuration;
    const TraceConfiguration& next = told.configuration;
    // A snapshot need not store the index of its configuration, so one membership may have two
    // indices.
    if (next.index == life.installed ||
        (next.voters == last.voters && next.outgoing == last.outgoing &&
         next.learners == last.learners)) {
        return true;
    }
    // The node applies the entry, or replays the configurations of its recovered log.
    return next.index > last.index && (told.late || life.appended_end == 0);
}

/// The leader has appended or applied a configuration.
void Configurations::changed(const TraceRecord& record,
                             const TracedLife& traced,
                             Life& life,
                             const Told& told) {
    const TraceConfiguration& next = told.configuration;
    const Told& before = std::prev(life.configurations.end())->second;
    if (!overlap(before.configuration, next)) {
        invariant_.violate(TraceEventId::of(record),
                           before.event,
                           fmt::format("n{} changed the voters to {} from {} in one step, so old "
                                       "and new majorities need not intersect",
                                       record.node,
                                       in_words(next.voters),
                                       in_words(before.configuration.voters)),
                           Anomaly::disjoint_configurations);
    }
    if (told.late) {
        return;
    }
    const std::uint64_t term = traced.log.term_at(next.index).value_or(0);
    if (life.committed_in < term) {
        invariant_.violate(TraceEventId::of(record),
                           fmt::format("n{} changed the members in term {} before it had committed "
                                       "an entry of that term",
                                       record.node,
                                       term),
                           Anomaly::configured_too_early);
    } else if (life.committed_in > 0 && before.configuration.index > traced.commit) {
        life.overlap = {before, told, record.raw_time_ns};
    }
}

/// Only in a simulator do the events of a step have one time.
void Configurations::settle_overlap(const TraceRecord& record, const TraceCommit& commit) {
    const std::optional<Overlap> overlap = std::exchange(life_of(record).overlap, std::nullopt);
    if (overlap && (commit.index < overlap->before.configuration.index ||
                    (order_ == TraceOrder::real && record.raw_time_ns > overlap->time_ns))) {
        invariant_.violate(overlap->next.event,
                           overlap->before.event,
                           fmt::format("n{} appended a configuration at index {} before the one at "
                                       "index {} was committed",
                                       record.node,
                                       overlap->next.configuration.index,
                                       overlap->before.configuration.index),
                           Anomaly::overlapping_changes);
    }
}

/// A demoted voter may campaign until its demotion is committed (dissertation §4.2.2).
void Configurations::campaigns(const TraceRecord& record, const TracedLife& life) {
    const Told* told = last_told(record);
    const auto only_learns = [&record](const Told& each) {
        return std::ranges::count(each.configuration.learners, record.node) > 0 &&
               std::ranges::count(electors(each.configuration), record.node) == 0;
    };
    if (told == nullptr || !only_learns(*told)) {
        return;
    }
    // The node need not know it, but a configuration is committed before the next one is appended.
    const auto& known = lives_.at(record.node).configurations;
    const bool committed = told->configuration.index <= life.commit;
    if (committed || (known.size() > 1 && only_learns(std::prev(known.end(), 2)->second))) {
        invariant_.violate(
            TraceEventId::of(record),
            told->event,
            fmt::format("n{} campaigned, although it is a learner in its {}",
                        record.node,
                        committed ? "committed configuration" : "two latest configurations"),
            Anomaly::learner_campaigned);
    }
}

void Configurations::appended(const TraceRecord& record, const TraceAppend& append) {
    Life& life = life_of(record);
    life.appended_first = append.first;
    life.appended_end = append.first + append.terms.size();
    life.configurations.erase(
        life.configurations.lower_bound(std::max<std::uint64_t>(append.first, 1)),
        life.configurations.end());
}

void Configurations::took(const TraceRecord& record, const TraceSnapshot& snapshot) {
    const auto& known = life_of(record).configurations;
    const auto after = known.upper_bound(snapshot.index);
    // A configuration without an entry may belong to a later snapshot that is being installed.
    if (after != known.begin() && std::prev(after)->first > 0) {
        snapshots_[snapshot.index].logged = std::prev(after)->second;
        compare_at_snapshot(snapshot.index);
    }
}

void Configurations::compare_at_snapshot(std::uint64_t index) {
    const auto& [logged, recovered] = snapshots_.at(index);
    if (logged && recovered &&
        electors(logged->configuration) != electors(recovered->configuration)) {
        invariant_.violate(recovered->event,
                           logged->event,
                           fmt::format("n{} restarted from the snapshot at index {} with the "
                                       "voters {}, but the log up to there has {}",
                                       recovered->event.node,
                                       index,
                                       in_words(electors(recovered->configuration)),
                                       in_words(electors(logged->configuration))),
                           Anomaly::other_configuration);
    }
}

void Configurations::installs(const TraceRecord& record,
                              const TracedLife& traced,
                              const TraceSnapshot& snapshot) {
    // §7: a conflicting snapshot discards the log. It may or may not contain an unapplied
    // configuration of that log, so the members are unknown until the node reports them again.
    // The commit index is no guide, because it may already refer to the snapshot.
    const Told* told = last_told(record);
    life_of(record).installed = snapshot.index;
    if (told != nullptr && !told->late && told->configuration.index > traced.applied &&
        traced.log.term_at(snapshot.index) != snapshot.term) {
        life_of(record).configurations.clear();
    }
}

const Configurations::Told* Configurations::last_told(const TraceRecord& record) const {
    const auto found = lives_.find(record.node);
    if (found == lives_.end() || found->second.incarnation != record.incarnation ||
        found->second.configurations.empty()) {
        return nullptr;
    }
    return &std::prev(found->second.configurations.end())->second;
}

const TraceConfiguration* Configurations::in_force(const TraceRecord& record) const {
    const Told* told = last_told(record);
    return told == nullptr ? nullptr : &told->configuration;
}

void Configurations::committed(const TraceRecord& record,
                               const TracedLife& traced,
                               const TraceCommit& commit) {
    settle_overlap(record, commit);
    life_of(record).committed_in = commit.term;
    const Told* told = last_told(record);
    if (told == nullptr) {
        return;
    }
    const TraceEventId event = TraceEventId::of(record);
    std::vector<NodeId> counted;
    std::ranges::transform(
        commit.match, std::back_inserter(counted), [](const auto& entry) { return entry.first; });
    const std::vector<NodeId> wanted = electors(told->configuration);
    // Other Rafts may list learners and removed nodes, or leave out the leader. The commit
    // certificate
    // counts only voters.
    const auto is_listed = [&](NodeId voter) {
        return voter == record.node || commit.omits_match || commit.match.contains(voter);
    };
    // Libraries that apply configurations leave it to the application to stop a removed leader. Its
    // commits are safe, because it does not count itself.
    const bool must_leave =
        !told->late && told->configuration.index > 0 && traced.commit >= told->configuration.index;
    if (traced.strict ? counted != wanted : !std::ranges::all_of(wanted, is_listed)) {
        invariant_.violate(
            event,
            told->event,
            fmt::format("n{} committed index {} by counting {}, but its {} has the voters {}",
                        record.node,
                        commit.index,
                        in_words(counted),
                        told->late ? "configuration" : "log",
                        in_words(wanted)),
            Anomaly::other_configuration);
    } else if (!std::ranges::binary_search(wanted, record.node) && must_leave) {
        invariant_.violate(
            event,
            told->event,
            fmt::format("n{} goes on leading, though entry {}, which is committed, has "
                        "no place for it",
                        record.node,
                        told->configuration.index),
            Anomaly::leads_without_being_member);
    }
}

}  // namespace squall::checker
