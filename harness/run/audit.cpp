#include "harness/run/audit.hpp"

#include <algorithm>
#include <set>
#include <utility>

#include "nemesis/topology.hpp"

namespace squall::harness {
namespace {

/// After faults, a quarter as many keys as in the main phase are written again, up to this number.
/// Otherwise a defect that the last fault triggers would meet few writes.
constexpr double keys_after_healing_max = 1500;

/// Of one sweep over all keys.
Duration sweep_time_max(const Plan& plan) {
    return 2 * plan.time_limit + 2 * plan.recovery_bound;
}

std::uint32_t keys_after_healing(const Plan& plan) {
    const double planned = plan.write_once_rate * history::to_seconds(plan.time_limit);
    return plan.faults.empty()
               ? 0
               : static_cast<std::uint32_t>(std::min(planned / 4, keys_after_healing_max));
}

}  // namespace

Duration audit_time_max(const Plan& plan) {
    // Reading back, reading again and local reads take up to two sweeps each.
    constexpr int sweeps = 6;
    constexpr int recovery_bounds = 8;
    return plan.audit ? sweeps * sweep_time_max(plan) + tour_time_max(plan) +
                            recovery_bounds * plan.recovery_bound
                      : Duration{};
}

Audit::Audit(const Plan& plan, RunOutput& output, const ClusterWatch& watch, FaultBook& faults)
    : plan_(plan),
      output_(output),
      watch_(watch),
      faults_(faults),
      operations_(plan, output, true),
      keys_(plan, watch, operations_),
      sweep_(plan, keys_, operations_),
      replica_reads_(plan, output),
      stage_(plan.audit ? Stage::writing : Stage::done) {}

void Audit::start() {
    keys_.start(output_.now());
}

void Audit::healed() {
    if (stage_ == Stage::writing) {
        enter(Stage::recovering, output_.now());
    }
}

void Audit::verify() {
    may_verify_ = true;
}

void Audit::write_again() {
    if (writes()) {
        verified_ = verified_ == 0 ? keys_.count() : verified_;
        stage_ = Stage::writing;
        keys_.resume(output_.now());
    }
}

void Audit::verify_again() {
    if (writes()) {
        keys_.finish(output_.now(), 0, output_.now());
        // The resumed leader gets one timeout for the requests that waited for it.
        operations_.limit_late(output_.now() + plan_.operation_timeout);
        enter(Stage::finishing_writes, output_.now());
    }
}

void Audit::hurry() {
    hurried_ = replicas_.interrupted = true;
    replica_reads_.abandon();
    if (stage_ > Stage::rereading && stage_ != Stage::done) {
        sweep_.abandon();
        resume_.reset();
        next_.clear();
    }
    if (tour_) {
        tour_->abandon();
    }
}

std::optional<Completed> Audit::complete(OpId op, const Answer& answer) {
    std::optional<Completed> ended = operations_.complete(op, answer);
    if (ended) {
        completed(*ended);
    } else if (reading_replicas_) {
        replica_reads_.complete(op, answer);
    }
    return ended;
}

void Audit::completed(const Completed& ended) {
    if (ended.owner.final_reader) {
        reads_ += ended.event.type == history::EventType::ok ? 1U : 0U;
        if (tour_ && ended.event.type == history::EventType::ok) {
            tour_->served(ended.invoked);
        }
        sweep_.completed(output_.now(), ended);
        return;
    }
    keys_.completed(output_.now(), ended);
    recovered_ = recovered_ || (stage_ == Stage::recovering && ended.invoked >= entered_ &&
                                ended.event.type == history::EventType::ok);
}

void Audit::run_due() {
    if (done()) {
        return;
    }
    const Time now = output_.now();
    for (const Completed& expired : operations_.expire()) {
        completed(expired);
    }
    for (bool changed = true; changed && stage_ != Stage::done;) {
        keys_.run_due(now);
        sweep_.run_due(now);
        changed = step(now);
    }
}

std::optional<Time> Audit::next_due() const {
    if (done()) {
        return std::nullopt;
    }
    constexpr Time never = Time::max();
    const bool bounded = stage_ == Stage::recovering || stage_ == Stage::resuming;
    const Time due = std::min({operations_.next_deadline().value_or(never),
                               keys_.next_due().value_or(never),
                               sweep_.next_due().value_or(never),
                               replica_reads_.next_due().value_or(never),
                               resume_.value_or(never),
                               bounded ? entered_ + plan_.recovery_bound : never});
    return due == never ? std::nullopt : std::optional(due);
}

void Audit::enter(Stage stage, Time now) {
    stage_ = stage;
    entered_ = now;
    swept_ = now;
    backoff_ = plan_.timing.election_max / 4;
}

/// Returns whether anything changed.
bool Audit::step(Time now) {
    if (!sweep_.done() || resume_ > now) {
        return false;
    }
    resume_.reset();
    if (!next_.empty()) {
        swept_ = now;
        next_options_.deadline = now + sweep_time_max(plan_);
        sweep_.start(now, std::exchange(next_, {}), next_options_);
        return true;
    }
    switch (stage_) {
        case Stage::recovering:
            if (!recovered_ && writes() && now < entered_ + plan_.recovery_bound) {
                return false;
            }
            keys_.finish(now,
                         recovered_ && !hurried_ ? keys_after_healing(plan_) : 0,
                         now + plan_.recovery_bound / 2);
            enter(Stage::finishing_writes, now);
            return true;
        case Stage::finishing_writes:
            // A write that is acknowledged after its read could not be verified.
            if (!keys_.stopped() || !may_verify_ || operations_.overdue() > 0) {
                return false;
            }
            begin_read_back(now);
            return true;
        case Stage::reading_back:
            after_read_back(now);
            return true;
        case Stage::rereading:
            after_rereading(now);
            return true;
        case Stage::restarting:
            begin_comparison(now);
            return true;
        case Stage::local_reads:
            after_local_reads(now);
            return true;
        case Stage::workload_keys:
            return compare_workload_keys(now);
        case Stage::digests:
            after_digests(now);
            return true;
        case Stage::touring:
            if (tour_ && !tour_->step(now)) {
                replicas_ = tour_->result();
                enter(Stage::resuming, now);
            }
            return true;
        case Stage::resuming:
            if (faults_.all_ended() || now >= entered_ + plan_.recovery_bound) {
                stage_ = Stage::done;
            }
            return false;
        case Stage::writing:
        case Stage::done:
            break;
    }
    return false;
}

void Audit::begin_read_back(Time now) {
    operations_.limit_late(Time::max());
    nodes_ = watch_.remaining();
    if (nodes_.empty()) {
        stage_ = Stage::done;
        return;
    }
    NodeId first = watch_.leader(faults_.down());
    first = first == 0 ? keys_.latest_server() : first;
    // Keys whose writes failed are read too, because they must be absent.
    std::vector<KeyNumber> all = keys_.readable();
    // A failover may lose old keys too. The newest and an even sample stand for those already read.
    constexpr KeyNumber sample = 100;
    std::erase_if(all, [this](KeyNumber key) {
        return key + sample < verified_ && key % (verified_ / sample + 1) != 0;
    });
    enter(Stage::reading_back, now);
    sweep_.start(now,
                 {{first == 0 ? nodes_.front() : first, std::move(all)}},
                 {.pinned = false,
                  .patience = recovered_ ? plan_.recovery_bound : 2 * plan_.operation_timeout,
                  .deadline = now + sweep_time_max(plan_)});
}

void Audit::after_read_back(Time now) {
    const SweepLane& lane = sweep_.lanes().front();
    read_from_ = lane.keys.empty() && lane.servers.size() == 1 ? *lane.servers.begin() : 0;
    known_ = lane.present;
    std::vector<KeyNumber> missing = lane.absent;
    std::erase_if(missing, [this](KeyNumber key) { return !keys_.acknowledged(key); });
    known_.insert(known_.end(), missing.begin(), missing.end());
    std::ranges::sort(known_);
    if (missing.empty()) {
        begin_comparison(now);
        return;
    }
    enter(Stage::rereading, now);
    resume_ = now + plan_.timing.election_max;
    next_options_ = {.patience = 2 * plan_.operation_timeout};
    if (plan_.consistency_model.empty()) {
        next_ = {{lane.node, std::move(missing)}};
        next_options_.pinned = false;
    } else {
        next_ = lanes_for_all(missing);
    }
}

/// Under a weak model a read may be stale, so a key is lost only if no node ever returns it.
void Audit::after_rereading(Time now) {
    std::set<KeyNumber> missing;
    for (const SweepLane& lane : sweep_.lanes()) {
        missing.insert(lane.absent.begin(), lane.absent.end());
    }
    for (const SweepLane& lane : sweep_.lanes()) {
        for (const KeyNumber key : lane.present) {
            missing.erase(key);
        }
    }
    if (plan_.consistency_model.empty() || missing.empty() ||
        !retry(now, lanes_for_all({missing.begin(), missing.end()}), next_options_)) {
        begin_comparison(now);
    }
}

/// Schedules another sweep, unless the previous one began after the recovery bound.
bool Audit::retry(Time now, std::vector<SweepLane> lanes, SweepOptions options) {
    const Time bound = entered_ + plan_.recovery_bound;
    if (hurried_ || swept_ >= bound) {
        return false;
    }
    resume_ = std::clamp(bound, now, now + backoff_);
    backoff_ *= 2;
    next_ = std::move(lanes);
    next_options_ = std::move(options);
    return true;
}

std::vector<SweepLane> Audit::lanes_for_all(const std::vector<KeyNumber>& keys) const {
    std::vector<SweepLane> lanes;
    lanes.reserve(nodes_.size());
    for (const NodeId node : nodes_) {
        lanes.push_back({node, keys});
    }
    return lanes;
}

void Audit::begin_comparison(Time now) {
    stage_ = Stage::done;
    if (hurried_ || verified_ > 0 || nodes_.size() < 2 || (writes() && !recovered_)) {
        return;
    }
    const Offers& offers = watch_.offers();
    if (offers.local_reads && keys_.are_registers() && !known_.empty()) {
        enter(Stage::local_reads, now);
        sweep_.start(now,
                     lanes_for_all(known_),
                     {.function = "local-read",
                      .patience = plan_.recovery_bound,
                      .deadline = now + sweep_time_max(plan_)});
    } else if (offers.digests) {
        begin_digests(now);
    } else if (!known_.empty() && !plan_.faults.empty() && plan_.consistency_model.empty() &&
               nodes_.size() > nemesis::majority_of(plan_.nodes) && faults_.all_ended()) {
        enter(Stage::touring, now);
        tour_.emplace(plan_, watch_, faults_, sweep_, nodes_, known_).start(now, read_from_);
    }
}

void Audit::drop_unanswered() {
    for (const SweepLane& lane : sweep_.lanes()) {
        if (!lane.keys.empty()) {
            std::erase(nodes_, lane.node);
            if (!hurried_ && !watch_.gone(lane.node)) {
                replicas_.unanswered.push_back(lane.node);
            }
        }
    }
}

/// Also considers the nodes that did not respond. Returns whether the comparison begins again.
bool Audit::restart_halted(Time now, std::vector<NodeId> nodes) {
    nodes.insert(nodes.end(), replicas_.unanswered.begin(), replicas_.unanswered.end());
    if (hurried_ || !faults_.restart_halted(nodes)) {
        return false;
    }
    replicas_ = {};
    nodes_ = watch_.remaining();
    enter(Stage::restarting, now);
    resume_ = now + plan_.timing.election_max;
    return true;
}

void Audit::after_local_reads(Time now) {
    drop_unanswered();
    std::vector<SweepLane> behind;
    for (const SweepLane& lane : sweep_.lanes()) {
        if (lane.keys.empty() && !lane.absent.empty()) {
            behind.push_back({lane.node, lane.absent});
        }
    }
    replicas_.differed = !behind.empty() || (hurried_ && replicas_.differed);
    if (!behind.empty() &&
        retry(now, behind, {.function = "local-read", .patience = plan_.recovery_bound})) {
        return;
    }
    // A node that has the newest key did not halt, and a restart could hide its holes.
    std::vector<NodeId> halted;
    for (const SweepLane& lane : behind) {
        if (std::ranges::count(lane.keys, known_.back()) > 0) {
            halted.push_back(lane.node);
        }
    }
    if (restart_halted(now, halted)) {
        return;
    }
    stage_ = Stage::done;
    if (!hurried_) {
        replicas_.method = ReplicaMethod::local_reads;
        replicas_.compared = nodes_;
        if (watch_.offers().digests && behind.empty()) {
            begin_digests(now);
        } else if (behind.empty()) {
            begin_workload_keys(now);
        }
    }
}

void Audit::begin_workload_keys(Time now) {
    workload_reads_ = replica_requests(plan_, watch_.offers(), workload_reads_, true);
    if (!workload_reads_.empty() && nodes_.size() > 1) {
        enter(Stage::workload_keys, now);
    }
}

/// A write that timed out may still arrive, so a difference counts only if it lasts for the bound.
bool Audit::compare_workload_keys(Time now) {
    if (!std::exchange(reading_replicas_, true)) {
        swept_ = now;
        replica_reads_.start(nodes_, workload_reads_);
    }
    if (!replica_reads_.finish()) {
        return false;
    }
    reading_replicas_ = false;
    std::vector<NodeId> silent = nodes_;
    std::erase_if(silent, [this](NodeId node) { return replica_reads_.responded(node); });
    const std::vector<NodeId> heard = nemesis::others(nodes_, silent);
    std::string difference;
    for (const NodeId node : heard) {
        difference =
            difference.empty() ? replica_reads_.difference(node, heard.front()) : difference;
    }
    const bool overdue = swept_ >= entered_ + plan_.recovery_bound;
    if ((!silent.empty() || !difference.empty()) && !overdue && !hurried_) {
        resume_ = std::clamp(entered_ + plan_.recovery_bound, now, now + backoff_);
        backoff_ *= 2;
        return true;
    }
    stage_ = Stage::done;
    replicas_.differed = !difference.empty();
    if (overdue) {
        replicas_.difference = std::move(difference);
        std::ranges::copy_if(silent, std::back_inserter(replicas_.unanswered), [this](NodeId node) {
            return !watch_.gone(node);
        });
    }
    return true;
}

void Audit::begin_digests(Time now) {
    enter(Stage::digests, now);
    sweep_.start(now, lanes_for_all({0}), {.function = "digest", .patience = plan_.recovery_bound});
}

void Audit::after_digests(Time now) {
    drop_unanswered();
    std::set<history::Value> digests;
    for (const SweepLane& lane : sweep_.lanes()) {
        if (lane.keys.empty()) {
            digests.insert(lane.latest);
        }
    }
    replicas_.differed = digests.size() > 1 || (hurried_ && replicas_.differed);
    if (digests.size() > 1 &&
        retry(now, lanes_for_all({0}), {.function = "digest", .patience = plan_.recovery_bound})) {
        return;
    }
    if (restart_halted(now, digests.size() > 1 ? nodes_ : std::vector<NodeId>{})) {
        return;
    }
    stage_ = Stage::done;
    if (!hurried_ && replicas_.method == ReplicaMethod::none) {
        replicas_.method = ReplicaMethod::digests;
        replicas_.compared = nodes_;
    }
}

}  // namespace squall::harness
