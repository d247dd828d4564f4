// A model of a replicated store with optional defects, which drives whole runs in virtual time.
#pragma once

#include <algorithm>
#include <chrono>
#include <map>

#include <gtest/gtest.h>

#include "harness/run/run.hpp"
#include "harness/verdict/judge/judge.hpp"

namespace squall::harness {

using namespace std::chrono_literals;  // NOLINT(google-build-using-namespace)

struct StoreTraits {
    Offers offers{.keys = true};
    bool tells_roles = true;
    bool forwards = true;  ///< Otherwise only the leader serves.
    bool fails_over = true;
    NodeId forgetful = 0;  ///< It skips every 50th write-once key.
    bool all_forget = false;
    Duration lag{};                    ///< Of followers.
    Time writes_end = Time::max();     ///< From then on writes are refused...
    Time writes_resume = Time::max();  ///< ...until then.
    NodeId no_local_reads = 0;
    bool only_workload_keys = false;
    Duration delay = 1ms;                      ///< Of every response.
    Duration slow_reads{};                     ///< Of every tenth read of the first five seconds...
    bool slow_reads_lie = false;               ///< ...which may return an unwritten value.
    Reception followers = Reception::refusal;  ///< If they do not forward.
    bool reads_need_leader = true;
    Duration lease{};  ///< Followers serve for so long after their leader was paused.
    /// From 3 s on, these nodes respond so, and the leader serves their clients.
    std::map<NodeId, Reception> broken{};
    NodeId refuses_writes = 0;
    bool wedged_by_failover = false;
    bool emptied_by_failover = false;
    NodeId halted = 0;  ///< It applies nothing from 3 s on.
    bool restart_repairs = false;
    bool tells_applied = false;
    Duration promotion{};  ///< Of the member that fault 2 takes away.
    Time stop = Time::max();
    bool deposed_reads = false;  ///< A leader that is cut off reads locally until it gets a write.
    bool reads_locally = false;
    Time first_file = Time::max();
    NodeId pretender = 0;  ///< Its status says that it leads, from 3 s on.
    NodeId outdated = 0;   ///< It keeps the first value of each key.
};

/// Applies each operation at once, a millisecond before its response.
class ModelStore {
  public:
    ModelStore(const Plan& plan, const StoreTraits& traits) : traits_(traits), run_(plan) {
        record_.plan = plan;
        if (traits.stop != Time::max()) {
            queue_.emplace(traits.stop, StopRequested{"interrupted"});
        }
    }

    RunRecord play() {
        feed(Wake{});
        for (Time poll{}; !finished_;) {
            const Time wake = std::max(now_, run_.next_wake().value_or(Time::max()));
            const Time input = queue_.empty() ? Time::max() : queue_.begin()->first;
            now_ = std::min({poll, wake, input});
            if (now_ == poll) {
                observe();
                poll += 100ms;
            } else if (now_ == input) {
                feed(queue_.extract(queue_.begin()).mapped());
            } else {
                feed(Wake{});
            }
        }
        EXPECT_TRUE(paused_.empty());
        record_.realised = run_.realised();
        record_.replicas = run_.replicas();
        record_.recovery = run_.recovery();
        record_.leader_changes = run_.leader_changes();
        return record_;
    }

  private:
    struct Stored {
        history::Value value;
        Time since{};
        std::uint64_t ordinal = 0;
    };

    [[nodiscard]] bool is_paused(NodeId node) const {
        return std::ranges::any_of(paused_, [node](const auto& fault) {
            return std::ranges::count(fault.second, node) > 0;
        });
    }

    void observe() {
        const NodeId nodes = record_.plan.nodes;
        if (is_paused(leader_) && traits_.fails_over) {
            leader_ = leader_ % nodes + 1;
            ++term_;
        }
        for (NodeId node = 1; node <= nodes; ++node) {
            Observed seen{.node = node, .up = !is_paused(node), .role = "unknown"};
            seen.offers = traits_.offers;
            seen.reads_locally = traits_.reads_locally;
            seen.stores_data = now_ >= traits_.first_file;
            if (traits_.tells_applied) {
                seen.applied = node == traits_.halted ? 0 : keys_.size();
            }
            if (traits_.tells_roles && seen.up) {
                const bool pretends = node == traits_.pretender && now_ > 3s;
                seen.role = node == leader_ || pretends ? "leader" : "follower";
                seen.role_from_status = traits_.pretender != 0;
                seen.term = term_;
            }
            feed(seen);
        }
    }

    void begin_fault(const Inject& inject) {
        latest_fault_ = now_;
        if (std::holds_alternative<nemesis::DiskFault>(inject.fault.action)) {
            effects_[inject.id] = "write_errors";
        } else if (std::holds_alternative<nemesis::MemberFault>(inject.fault.action)) {
            effects_[inject.id] = "members_changed";
        } else if (std::holds_alternative<nemesis::LinkFault>(inject.fault.action)) {
            effects_[inject.id] = "messages_cut";
            deposed_ = std::exchange(leader_, leader_ % record_.plan.nodes + 1);
            ++term_;
            deposed_keys_ = traits_.deposed_reads ? keys_ : decltype(keys_){};
            traits_.writes_end = now_;
            traits_.writes_resume = now_ + 1s;
        } else {
            effects_[inject.id] = "nodes_paused";
            paused_[inject.id] = inject.fault.targets;
        }
        if (inject.fault.name == failover_fault && traits_.wedged_by_failover) {
            traits_.broken[leader_] = Reception::error;
        }
        if (inject.fault.name == failover_fault && traits_.emptied_by_failover) {
            keys_.erase("once0");
        }
        if (inject.fault.name == revival_fault && traits_.restart_repairs) {
            traits_.broken.clear();
            traits_.halted = traits_.forgetful = 0;
            traits_.writes_resume = now_;
        }
        queue_.emplace(now_, FaultBegun{inject.id});
    }

    void feed(const Input& input) {
        for (const RunAction& action : run_.on(now_, input)) {
            if (const auto* record = std::get_if<Record>(&action)) {
                (record->audit ? record_.audit_events : record_.events).push_back(record->event);
            } else if (const auto* invoke = std::get_if<Invoke>(&action)) {
                const Invocation& asked = invoke->invocation;
                asked.node == deposed_ ? serve_deposed(asked) : serve(asked);
            } else if (const auto* inject = std::get_if<Inject>(&action)) {
                begin_fault(*inject);
            } else if (const auto* heal = std::get_if<Heal>(&action)) {
                paused_.erase(heal->id);
                deposed_ = 0;
                const std::string& effect = effects_.at(heal->id);
                queue_.emplace(
                    now_ + (heal->id == 2 && effect == "members_changed" ? traits_.promotion : 0s),
                    FaultEnded{heal->id, {{effect, 1}}});
            }
            finished_ = finished_ || std::holds_alternative<Finish>(action);
        }
    }

    [[nodiscard]] history::Value value_at(NodeId node, const std::string& key) const {
        const auto found = keys_.find(key);
        if (found == keys_.end()) {
            return {};
        }
        if (node == traits_.outdated) {
            return first_values_.at(key);
        }
        const bool forgot = (traits_.all_forget || node == traits_.forgetful) &&
                            (key.starts_with("once") || key.starts_with("k10000")) &&
                            found->second.ordinal % 50 == 0;
        const bool behind = node != leader_ && now_ < found->second.since + traits_.lag;
        const bool halted = node == traits_.halted && found->second.since > 3s;
        return forgot || behind || halted ? history::Value() : found->second.value;
    }

    void serve_deposed(const Invocation& invocation) {
        const auto found = deposed_keys_.find(invocation.request.key);
        if (invocation.request.function != "read") {
            deposed_keys_.clear();
        } else if (found != deposed_keys_.end()) {
            queue_.emplace(now_ + traits_.delay,
                           Replied{invocation.op,
                                   {.outcome = history::Outcome::ok,
                                    .value = found->second.value,
                                    .node = deposed_}});
        }
    }

    void serve(const Invocation& invocation) {
        const workloads::Request& request = invocation.request;
        const bool local = request.function == "local-read" || request.function == "digest";
        Reception reception = local || traits_.forwards || invocation.node == leader_
                                  ? Reception::served
                                  : traits_.followers;
        if (!local && now_ > 3s && traits_.broken.contains(invocation.node)) {
            reception = traits_.broken.at(invocation.node);
        }
        if (request.function == "write" && invocation.node == traits_.refuses_writes) {
            reception = Reception::error;
        }
        const NodeId node =
            reception == Reception::served || invocation.pinned ? invocation.node : leader_;
        const bool needs_leader = (traits_.reads_need_leader || request.function != "read") &&
                                  now_ >= latest_fault_ + traits_.lease;
        if (is_paused(node) ||
            (local ? node == traits_.no_local_reads : needs_leader && is_paused(leader_))) {
            return;
        }
        Answer answer{.outcome = history::Outcome::ok, .node = node, .reception = reception};
        const bool read_only = now_ >= traits_.writes_end && now_ < traits_.writes_resume;
        if (request.function == "digest") {
            answer.value = std::ranges::count_if(
                keys_, [&](const auto& entry) { return !value_at(node, entry.first).is_null(); });
        } else if (traits_.only_workload_keys && !request.key.starts_with('k')) {
            answer.outcome =
                request.function == "write" ? history::Outcome::info : history::Outcome::fail;
            answer.error = "refused-without-proof";
        } else if (local) {
            answer.value = value_at(node, request.key);
        } else if ((reception != Reception::served && node == invocation.node) ||
                   request.function == "cas" || (read_only && request.function == "write")) {
            answer.outcome = history::Outcome::fail;
            answer.error = "not-leader";
        } else if (request.function == "read") {
            answer.value = value_at(leader_, request.key);
        } else {
            keys_[request.key] = {request.value, now_, keys_.size()};
            first_values_.try_emplace(request.key, request.value);
        }
        const bool slow = request.function == "read" && now_ < 5s && invocation.op % 10 == 0;
        if (slow && traits_.slow_reads_lie) {
            answer.value = -7;
        }
        queue_.emplace(now_ + traits_.delay + (slow ? traits_.slow_reads : 0s),
                       Replied{invocation.op, answer});
    }

    StoreTraits traits_;
    Run run_;
    RunRecord record_;
    std::multimap<Time, Input> queue_;
    std::map<std::string, Stored> keys_;
    std::map<std::string, history::Value> first_values_;
    std::map<FaultId, std::vector<NodeId>> paused_;
    std::map<FaultId, std::string> effects_;
    NodeId leader_ = 1;
    NodeId deposed_ = 0;
    std::map<std::string, Stored> deposed_keys_;
    std::uint64_t term_ = 1;
    Time now_{};
    Time latest_fault_{};
    bool finished_ = false;
};

/// Its only fault pauses n2, so that n1 leads until the audit.
inline Plan audited_plan() {
    Plan plan;
    plan.seed = 1;
    plan.program = {"store"};
    plan.service = "described";
    plan.time_limit = 10s;
    plan.rate = 40;
    plan.audit = true;
    plan.write_once_rate = 20;
    plan.faults = {
        {.id = 1, .name = "pause", .shape = "one", .at = 2s, .duration = 1s, .nodes = {2}}};
    plan.fault_classes = {"pause"};
    return plan;
}

inline Results audited_run(const StoreTraits& traits, const Plan& plan = audited_plan()) {
    return judge(ModelStore(plan, traits).play(), {});
}

inline const checker::Check& audit_check(const Results& results, const std::string& name) {
    return *std::ranges::find(results.checks, name, &checker::Check::name);
}

}  // namespace squall::harness
