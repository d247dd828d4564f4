// The checks of a hosted cluster after its run, and the invariants that its traces allow.
#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "checker/catalogue.hpp"
#include "harness/drivers/lockstep/hello.hpp"
#include "harness/drivers/lockstep/hosted_cluster.hpp"
#include "harness/run/early_end.hpp"
#include "harness/systems/services/description.hpp"

namespace squall::harness::lockstep {

namespace {

void leave_unjudged(checker::Check& check, const std::string& why) {
    check = {.name = check.name,
             .detector = check.detector,
             .idle = true,
             .details = {"not checked: " + why}};
}

}  // namespace

bool HostedCluster::declares(std::string_view feature) const {
    return has_feature(session_.offer, plan_, feature);
}

checker::rules::Setup HostedCluster::rule_setup() const {
    const auto& traces = session_.offer.traces;
    checker::rules::Setup setup = dialect::setup_for(plan_);
    if (traces.contains("configuration")) {
        setup.members = checker::rules::Members::traced;
    } else if (session_.offer.emulated && services::may_grow(plan_)) {
        setup.members = checker::rules::Members::unknown;
    } else if (std::ranges::count(session_.offer.faults, "member") == 0) {
        setup.members = checker::rules::Members::fixed;
    }
    setup.features = {.pre_vote = declares("pre_vote"),
                      .check_quorum = declares("check_quorum"),
                      .stickiness = declares("stickiness"),
                      .read_index = declares("read_index"),
                      .leases = declares("leases")};
    setup.variants = variants_of(session_.offer, plan_);
    const NodeTiming& timing = plan_.timing;
    if (const std::optional<DeclaredLease>& lease = session_.offer.lease) {
        setup.lease = lease->timeout.empty()                ? lease->length
                      : lease->timeout == "election_min_ms" ? timing.election_min
                                                            : timing.election_max;
        setup.features.read_index = setup.features.read_index || setup.features.leases;
    }
    setup.reads = setup.features.read_index;
    setup.traces_hard_state = traces.contains("init") && traces.contains("hard_state");
    setup.traces_durable = traces.contains("init") && traces.contains("durable");
    // Libraries round timeouts to ticks, and many draw up to twice the shortest one.
    setup.election_min = timing.election_min - timing.heartbeat;
    if (session_.offer.election_timeout && setup.features.stickiness) {
        // Stickiness lasts for the shortest timeout, and this host states only its longest.
        constexpr int spread_max = 10;
        setup.election_min = *session_.offer.election_timeout / spread_max;
    }
    setup.election_max = session_.offer.election_timeout.value_or(
                             std::max(timing.election_max, 2 * timing.election_min)) +
                         2 * timing.heartbeat;
    setup.node_of = node_of;
    return setup;
}

checker::Check HostedCluster::unanswered_check(std::span<const NodeId> without) {
    if (declares("responses")) {
        return await_answers(plan_, without);
    }
    // Raft may drop a proposal silently, and leave it to the client's timeout.
    checker::Check check{.name = "unanswered", .detector = "answers"};
    leave_unjudged(check, "the host does not declare the feature responses");
    return check;
}

void HostedCluster::excuse_untraced(checker::Check& check) const {
    const checker::CheckEntry* entry = checker::find_check(check.name);
    if (entry == nullptr) {
        return;
    }
    for (const std::string_view type : entry->trace_types) {
        if (!type.empty() && !session_.offer.traces.contains(type)) {
            leave_unjudged(check, fmt::format("the host does not trace {}", type));
            return;
        }
    }
    if (check.name != "term-growth") {
        return;
    }
    if (!pre_votes_) {
        leave_unjudged(check, "the nodes use no pre-vote");
    } else if (session_.offer.features.contains("pre_vote") && !declares("pre_vote")) {
        leave_unjudged(check, "the settings do not give every node a pre-vote");
    }
}

checker::Check HostedCluster::protocol_check() const {
    const checker::Check breaches =
        breaches_.check(plan_.host_survives("duplicate") ||
                        std::ranges::count(plan_.fault_classes, "duplicate") > 0);
    return violation_ && violation_->verdict >= breaches.verdict ? *violation_ : breaches;
}

std::vector<checker::Check> HostedCluster::safety_checks() const {
    std::vector<checker::Check> checks = traces_.results();
    for (checker::Check& check : checks) {
        excuse_untraced(check);
    }
    checker::rules::merge_checks(checks, observer_.checks());
    return checks;
}

void HostedCluster::conclude(RunRecord& record, std::span<const NodeId> without) {
    for (checker::Check& check : record.trace_checks) {
        excuse_untraced(check);
    }
    if (record.void_reason.empty() && !session_.failed && !ended_at_violation(record.events)) {
        checker::Check converged = converge(record, without);
        if (!session_.offer.traces.contains("apply")) {
            converged.details.emplace_back(
                "only a write was required, because the host does not trace apply");
        }
        std::vector<checker::Check> checks{std::move(converged)};
        if (checks.front().verdict == checker::Verdict::valid) {
            checks.push_back(unanswered_check(without));
        }
        if (!session_.failed) {
            record.trace_checks.insert(record.trace_checks.end(), checks.begin(), checks.end());
        }
    }
    std::ranges::move(members_book_.checks(), std::back_inserter(record.trace_checks));
    observer_.conclude(record);
    record.host_elections = HostElections::basic;
    // A campaign without a pre-vote can depose a healthy leader.
    if (declares("pre_vote") && !variants_of(session_.offer, plan_).pre_vote_exceptions) {
        record.host_elections = declares("check_quorum") && declares("stickiness")
                                    ? HostElections::stable
                                    : HostElections::pre_vote;
    }
    for (Member& each : members_) {
        stop(each);
    }
    if (!session_.failed) {
        round_trip();
    }
    record.wiring_checks.push_back(protocol_check());
}

raft::Index HostedCluster::highest_commit(std::span<const NodeId> without) const {
    raft::Index highest = 0;
    for (const Member& each : members_) {
        if (each.node.running() && std::ranges::count(without, each.node.id()) == 0) {
            highest = std::max(highest, each.node.applied());
        }
    }
    return session_.offer.traces.contains("apply") ? highest : 0;
}

}  // namespace squall::harness::lockstep
