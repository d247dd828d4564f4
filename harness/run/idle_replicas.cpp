#include "harness/run/idle_replicas.hpp"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "history/assert.hpp"
#include "nemesis/targets.hpp"

namespace squall::harness {

void IdleReplicas::start(Time now, Time requests_due, const workloads::Generator& workload) {
    if (plan_.idle_from == Time{} || members().empty()) {
        return;
    }
    SQUALL_ASSERT(!plan_.audit);
    if (std::ranges::none_of(members(),
                             [this](NodeId node) { return watch_.applied(node).has_value(); })) {
        requests_ = replica_requests(plan_, watch_.offers(), workload.final_requests());
        facts_.unobservable = requests_.empty();
    }
    next_ = facts_.unobservable ? std::nullopt : std::optional(now);
    requests_due_ = requests_due;
    unchanged_since_ = now;
}

bool IdleReplicas::await(Time now) {
    if (!next_) {
        return true;
    }
    const NodeId leader = watch_.leader(faults_.down());
    const std::uint64_t term = leader == 0 ? 0 : watch_.term(leader);
    if (leader != leader_ || term != term_) {
        leader_ = leader;
        term_ = term;
        unchanged_since_ = now;
        deadline_.reset();
    }
    if (!reading_ && now >= *next_) {
        reads_.start(members(), requests_);
        reading_ = true;
    }
    if (reading_ && reads_.finish()) {
        reading_ = false;
        const Duration timeout = plan_.timing.election_max;
        next_ = std::min(now + timeout / 4, now < requests_due_ ? requests_due_ : Time::max());
        // A deposed leader needs a moment to notice, and an election several.
        if (now >= std::min(requests_due_, unchanged_since_ + (leader == 0 ? 4 : 1) * timeout)) {
            decide(now);
        }
    }
    return !next_;
}

std::vector<NodeId> IdleReplicas::members() const {
    return nemesis::others(watch_.remaining(), faults_.members_away());
}

NodeId IdleReplicas::reference() const {
    const std::vector<NodeId> all = members();
    const auto ahead =
        std::ranges::max_element(all, {}, [this](NodeId node) { return watch_.applied(node); });
    return leader_ != 0 || ahead == all.end() ? leader_ : *ahead;
}

IdleReplicas::Lag IdleReplicas::find_lag() const {
    const NodeId ahead = reference();
    Lag silence;
    for (const NodeId node : members()) {
        if (requests_.empty()) {
            if (const auto applied = watch_.applied(node).value_or(target_); applied < target_) {
                return {node,
                        fmt::format("n{} had applied only index {}, although n{} had reached {}",
                                    node,
                                    applied,
                                    ahead,
                                    target_)};
            }
        } else if (!reads_.responded(node) || !reads_.responded(ahead)) {
            const NodeId silent = reads_.responded(node) ? ahead : node;
            silence = {silent, fmt::format("n{} did not reveal its state", silent), true};
        } else if (std::string clause = reads_.difference(node, ahead); !clause.empty()) {
            return {node, std::move(clause)};
        }
    }
    return silence;
}

void IdleReplicas::decide(Time now) {
    using enum checker::Verdict;
    const bool late = now >= requests_due_;
    // The leader may have applied more while its followers were catching up.
    const bool new_target = !deadline_ || (!late && find_lag().node == 0);
    if (const NodeId ahead = reference(); new_target && ahead != 0) {
        target_ = watch_.applied(ahead).value_or(0);
        deadline_ = now + plan_.recovery_bound;
    }
    const Lag lag = find_lag();
    if (lag.node == 0) {
        end(now, valid);
    } else if (late && (new_target || leader_ == 0 || lag.silent)) {
        end(now,
            unknown,
            lag.node,
            fmt::format("the convergence of the idle cluster is undecided: {}{}",
                        lag.silent ? "" : "no leader was seen to last, and ",
                        lag.clause));
    } else if (now >= deadline_ && faults_.restart_halted({lag.node, leader_})) {
        deadline_ = now + plan_.recovery_bound;  // A node may halt after an injected disk error.
    } else if (now >= deadline_) {
        end(now,
            invalid,
            lag.node,
            fmt::format("after {:.3f} s, the bound, in which n{} led a healed cluster without new "
                        "writes, {}",
                        history::to_seconds(plan_.recovery_bound),
                        leader_,
                        lag.clause));
    }
}

void IdleReplicas::end(Time now, checker::Verdict verdict, NodeId node, std::string reason) {
    facts_ = {.verdict = verdict,
              .node = node,
              .reason = std::move(reason),
              .withheld = std::max(now - requests_due_, Duration{})};
    next_.reset();
    if (!requests_.empty() && verdict != checker::Verdict::unknown) {
        replicas_ = {watch_.offers().digests ? ReplicaMethod::digests : ReplicaMethod::local_reads,
                     members()};
    }
}

}  // namespace squall::harness
