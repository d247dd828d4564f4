#include <algorithm>

#include "checker/trace/applied.hpp"
#include "checker/trace/commits.hpp"
#include "checker/trace/configurations.hpp"
#include "checker/trace/elections.hpp"
#include "checker/trace/invariant.hpp"
#include "checker/trace/kept_entries.hpp"
#include "checker/trace/logs.hpp"
#include "checker/trace/quorums.hpp"
#include "checker/trace/reigns.hpp"
#include "checker/trace/trace.hpp"
#include "checker/trace/truncations.hpp"
#include "checker/trace/votes.hpp"

namespace squall::checker {

/// Follows each life, and tells every group of invariants what concerns it.
class TraceChecker::Impl {
  public:
    explicit Impl(TraceOrder order)
        : quorums_(order), truncations_(order), configurations_(order), certificate_(order) {}

    void require_strict_conventions() { strict_ = true; }

    void require_intact_disks() { intact_ = true; }

    void allow(const Variants& variants) {
        variants_ = variants;
        if (variants.removed_leader_commits) {
            ignore(Anomaly::leads_without_being_member);
            // The same design lets a learner campaign. Its quorums are still checked.
            ignore(Anomaly::learner_campaigned);
        }
    }

    void ignore(Anomaly anomaly) {
        election_safety_.ignore(anomaly);
        votes_.ignore(anomaly);
        logs_.ignore(anomaly);
        configurations_.ignore(anomaly);
        certificate_.ignore(anomaly);
    }

    bool add(const TraceRecord& record) {
        TracedLife& life = lives_[record.node];
        if (!life.started || record.incarnation != life.incarnation) {
            life = {};
            life.incarnation = record.incarnation;
            life.started = true;
            life.strict = strict_;
        }
        std::visit([&](const auto& body) { handle(record, life, body); }, record.body);
        if (intact_) {
            kept_.add(record, certificate_.invariant());
        }
        return holds();
    }

    [[nodiscard]] std::vector<Check> results() const {
        std::vector<Check> checks{quorums_.added_to(election_safety_.invariant()),
                                  votes_.vote_once().check(),
                                  reigns_.added_to(votes_.hard_state()),
                                  logs_.matching().check(),
                                  certificate_.check(),
                                  hashes_.invariant().check(),
                                  monotone_.invariant().check(),
                                  logs_.append_only().check(),
                                  completeness_.invariant().check(),
                                  once_.invariant().check(),
                                  bounds_.check(),
                                  term_growth_check(),
                                  truncations_.check(),
                                  configurations_.invariant().check()};
        for (Check& check : checks) {
            if (check.verdict == Verdict::invalid && traces_init_ && !strict_) {
                check.details.emplace_back(tracing_hint);
            }
        }
        return checks;
    }

  private:
    [[nodiscard]] Check term_growth_check() const {
        const Check check = term_growth_.invariant().check();
        // Traces do not show which campaigns an operator has requested.
        return variants_.pre_vote_exceptions
                   ? Check{.name = check.name,
                           .detector = check.detector,
                           .idle = true,
                           .details = {"not checked: some campaigns need no pre-vote"}}
                   : check;
    }

    [[nodiscard]] bool holds() const {
        return election_safety_.invariant().holds() && votes_.vote_once().holds() &&
               votes_.hard_state().holds() && logs_.matching().holds() && certificate_.holds() &&
               hashes_.invariant().holds() && monotone_.invariant().holds() &&
               logs_.append_only().holds() && completeness_.invariant().holds() &&
               once_.invariant().holds() && bounds_.invariant().holds() && truncations_.holds() &&
               configurations_.invariant().holds();
    }

    void handle(const TraceRecord& record, TracedLife& life, const TraceInit& init) {
        if (init.replaced) {
            // What it held stays known: an earlier leader may count on that still.
            votes_.forget(record.node);
        }
        votes_.durable(record, {init.term, init.vote}, "recovered");
        quorums_.durable(record, {init.term, init.vote});
        term_growth_.durable(record, variants_.plain_term(init.term));
        reigns_.started(record, init);
        certificate_.reached(record, init.last_index);
        traces_init_ = true;
        life.log.reset(init.last_index, init.last_term);
        life.recovered = init.last_index;
        life.commit = life.applied = init.snapshot_index;
        life.committed_by = life.applied_by = TraceEventId::of(record);
        if (init.snapshot_index > 0) {
            hashes_.applied(
                TraceEventId::of(record), init.snapshot_index, init.snapshot_term, init.hash);
        }
    }

    void handle(const TraceRecord& record, TracedLife& /*life*/, const TraceHardState& state) {
        votes_.durable(record, state, "made durable");
        quorums_.durable(record, state);
        term_growth_.durable(record, variants_.plain_term(state.term));
    }

    void handle(const TraceRecord& record, TracedLife& life, const TraceRole& role) {
        if (role.role == "candidate") {
            term_growth_.candidate(record, variants_.plain_term(role.term));
        }
        election_safety_.role(record, role);
        quorums_.role(record, role, configurations_.in_force(record));
        logs_.current_term(record, life, role.term);
        if (role.role == "candidate" || role.role == "pre_candidate") {
            configurations_.campaigns(record, life);
        }
        life.leads = role.role == "leader";
        life.foreign_append.reset();
        if (!life.leads) {
            return;
        }
        life.leads_since = TraceEventId::of(record);
        life.leads_term = role.term;
        reigns_.leads(record, role.term);
        if (life.log.end() > 0) {
            completeness_.elected(record, role.term, life.log.end() - 1, [&life](auto index) {
                return life.log.term_at(index);
            });
        }
    }

    void handle(const TraceRecord& record, TracedLife& life, const TraceAppend& append) {
        configurations_.appended(record, append);
        truncations_.appended(record, life, append);
        logs_.appended(record, life, append);
        reigns_.appended(record, append);
    }

    void handle(const TraceRecord& record, TracedLife& /*life*/, const TraceDurable& durable) {
        certificate_.durable(record, durable.index);
    }

    void handle(const TraceRecord& record, TracedLife& life, const TraceCommit& commit) {
        logs_.current_term(record, life, commit.term);
        // Without `match`, only an entry of its own term shows that the leader decided the commit.
        if (commit.omits_match
                ? life.leads && commit.term == life.leads_term &&
                      life.log.term_at(commit.index) == commit.term
                : !commit.match.empty() && !certificate_.is_inherited(life, commit)) {
            quorums_.committed(commit);
            logs_.still_leads(record, life, commit.term);
            configurations_.committed(record, life, commit);
            certificate_.leader_commit(record, life, commit, configurations_.in_force(record));
            // What a leader commits lies above every snapshot that it received, so that its log
            // here is as the trace tells it.
            if (const auto term = life.log.term_at(commit.index)) {
                completeness_.committed(record, commit.term, commit.index, *term);
            }
        } else {
            certificate_.reached(record, commit.index);
        }
        certificate_.note_commit(life, commit);
        monotone_.commits(record, life, commit.index);
        life.recovered = 0;
        life.committed_since_append = true;
    }

    void handle(const TraceRecord& record, TracedLife& life, const TraceApply& apply) {
        monotone_.applies(record, life, apply.first);
        const TraceEventId event = TraceEventId::of(record);
        const std::size_t count = std::min(apply.terms.size(), apply.hashes.size());
        for (std::size_t i = 0; i < count; ++i) {
            const std::uint64_t index = apply.first + i;
            certificate_.committed(event, index, apply.terms[i]);
            hashes_.applied(event, index, apply.terms[i], apply.hashes[i]);
            if (i < apply.effects.size()) {
                once_.took_effect(event, index, apply.effects[i]);
            }
            logs_.confirm(life, index, apply.terms[i]);
        }
        if (count > 0 && apply.first + count - 1 > life.applied) {
            life.applied = apply.first + count - 1;
            life.applied_by = event;
        }
    }

    void handle(const TraceRecord& record, TracedLife& life, const TraceSnapshot& snapshot) {
        const TraceEventId event = TraceEventId::of(record);
        hashes_.applied(event, snapshot.index, snapshot.term, snapshot.hash);
        if (!snapshot.installed) {
            configurations_.took(record, snapshot);
            return;
        }
        monotone_.installs(record, life, snapshot.index);
        configurations_.installs(record, life, snapshot);
        certificate_.durable(record, snapshot.index);
        logs_.confirm(life, snapshot.index, snapshot.term);
        if (snapshot.index > life.applied) {
            life.applied = snapshot.index;
            life.applied_by = event;
        }
        if (snapshot.index > life.commit) {
            life.commit = snapshot.index;
            life.committed_by = event;
        }
        life.log.install(snapshot.index, snapshot.term);
    }

    void handle(const TraceRecord& record, TracedLife& /*life*/, const TraceBound& bound) {
        bounds_.told(record, bound, strict_);
    }

    void handle(const TraceRecord& record,
                TracedLife& life,
                const TraceConfiguration& configuration) {
        quorums_.configured();
        configurations_.told(record, life, configuration);
    }

    bool strict_ = false;
    bool intact_ = false;
    Variants variants_;
    bool traces_init_ = false;  ///< The traces that Squall derives from logs have no `init`.
    std::map<NodeId, TracedLife> lives_;
    ElectionSafety election_safety_;
    ElectionQuorums quorums_;
    DurableVotes votes_;
    ForgottenReigns reigns_;
    LogInvariants logs_;
    Truncations truncations_;
    Configurations configurations_;
    CommitCertificate certificate_;
    KeptEntries kept_;
    AppliedHash hashes_;
    MonotoneIndices monotone_;
    LeaderCompleteness completeness_;
    ExactlyOnce once_;
    BoundedResources bounds_;
    TermGrowth term_growth_;
};

TraceChecker::TraceChecker(TraceOrder order) : impl_(std::make_unique<Impl>(order)) {}

TraceChecker::~TraceChecker() = default;
TraceChecker::TraceChecker(TraceChecker&&) noexcept = default;
TraceChecker& TraceChecker::operator=(TraceChecker&&) noexcept = default;

void TraceChecker::require_strict_conventions() {
    impl_->require_strict_conventions();
}

void TraceChecker::require_intact_disks() {
    impl_->require_intact_disks();
}

void TraceChecker::allow(const Variants& variants) {
    impl_->allow(variants);
}

void TraceChecker::ignore(std::span<const std::string> names) {
    for (const Anomaly anomaly : invariant_cases()) {
        if (std::ranges::count(names, name_of(anomaly)) > 0) {
            impl_->ignore(anomaly);
        }
    }
}

bool TraceChecker::add(const TraceRecord& record) {
    return impl_->add(record);
}

std::vector<Check> TraceChecker::results() const {
    return impl_->results();
}

}  // namespace squall::checker
