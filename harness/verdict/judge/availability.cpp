#include "harness/verdict/judge/availability.hpp"

#include <algorithm>
#include <array>
#include <optional>
#include <set>
#include <string>
#include <utility>

#include <fmt/format.h>

#include "harness/run/exits.hpp"
#include "harness/run/node_names.hpp"
#include "harness/run/plan/client_slots.hpp"
#include "harness/verdict/judge/availability_bound.hpp"
#include "harness/verdict/judge/machine_lag.hpp"
#include "harness/verdict/judge/majorities.hpp"
#include "history/notes.hpp"
#include "nemesis/active_faults.hpp"
#include "nemesis/link_fate.hpp"
#include "nemesis/mistake.hpp"
#include "workloads/workload.hpp"

namespace squall::harness {

namespace {

using history::Event;
using history::EventType;

/// Fewer prove nothing: the clients themselves may have been waiting.
constexpr std::uint64_t asked_min = 5;
constexpr std::uint64_t asked_late_min = 3;

/// Returns whether the fault leaves each node and link either healthy or unusable. A leader with a
/// moderately slow disk stays in office, and clients may time out.
bool only_cuts_or_stops(const nemesis::Fault& fault, const NodeTiming& timing) {
    if (const auto* disks = std::get_if<nemesis::DiskFault>(&fault.action)) {
        return std::ranges::all_of(disks->rules, [&timing](const auto& entry) {
            const nemesis::DiskRule& rule = entry.second;
            return rule.stuck || rule.sync_delay == Duration::zero() ||
                   rule.sync_delay >= 2 * timing.election_max;
        });
    }
    if (const auto* links = std::get_if<nemesis::LinkFault>(&fault.action)) {
        return std::all_of(links->rules.begin(), links->rules.end(), [](const auto& entry) {
            return entry.second == nemesis::LinkRule{.cut = entry.second.cut};
        });
    }
    return std::holds_alternative<nemesis::KillFault>(fault.action) ||
           std::holds_alternative<nemesis::PowerFault>(fault.action) ||
           std::holds_alternative<nemesis::PauseFault>(fault.action);
}

/// Returns whether the action is only a stray machine or a careless request.
bool leaves_nodes_healthy(const nemesis::Action& action) {
    const auto* member = std::get_if<nemesis::MemberFault>(&action);
    return member != nullptr && member->way == nemesis::MemberWay::voter &&
           (member->procedure.mistake == nemesis::Mistake::old_machine ||
            member->procedure.mistake == nemesis::Mistake::foreign ||
            member->procedure.mistake == nemesis::Mistake::request);
}

/// Walks through the history and measures for how long nobody was served though somebody could be.
class Watch {
  public:
    Watch(const RunRecord& record, Duration bound)
        : record_(record), bound_(bound), slots_(record.plan) {
        for (const nemesis::PlannedFault& fault : record.realised.faults) {
            planned_[fault.id] = &fault;
        }
    }

    checker::Check run() {
        checker::Check check;
        check.name = "availability";
        check.detector = "availability";
        for (const Event& event : record_.events) {
            see(event);
            if (violation_) {
                check.reason = *std::exchange(violation_, std::nullopt);
                check.evidence = {violated_.event, event.index};
                if (!machine_stalled(record_, violated_.since, event.time)) {
                    check.verdict = checker::Verdict::invalid;
                    return check;
                }
                // A later outage may have no such excuse.
                check.verdict = checker::Verdict::unknown;
                check.reason += ", but the machine stalled under load";
            }
            if (history::begins(event, history::RunPhase::heal)) {
                break;
            }
        }
        check.details.push_back(
            fmt::format("at most {:.3f} s without a success while a majority "
                        "was connected, of {:.3f} s allowed",
                        history::to_seconds(longest_),
                        history::to_seconds(bound_)));
        return check;
    }

  private:
    /// Reads are served without the log, so each kind has to prove itself.
    struct Silence {
        Time since{};
        std::uint64_t event = 0;
        std::uint64_t asked = 0;  ///< Since then.
        /// The nodes, as bits, that were asked after any election and in time for a response.
        std::uint32_t reached = 0;
        std::uint64_t asked_late = 0;  ///< After three quarters of the allowed time.
        Time overdue = Time::max();    ///< When `asked_late_min` of those had timed out.
    };

    [[nodiscard]] Silence& silence_of(const Event& event) {
        return silences_[workloads::is_mutation(event.function) ? 1 : 0];
    }

    void see(const Event& event) {
        slots_.see(event);
        if (record_.host_elections) {
            follow_host(event);
        }
        if (history::begins(event, history::RunPhase::main)) {
            begin(event);
        } else if (event.fault) {
            end(event.time);
            apply(*event.fault, event.time);
            begin(event);
        } else if (event.type == EventType::invoke) {
            // Whoever asks one of the others, or one node alone, may never hear of those that could
            // serve.
            const bool of_majority = event.node > 0 && ((members_ >> (event.node - 1)) & 1U) != 0;
            if (of_majority && !slots_.pinned(event.client)) {
                count_request(silence_of(event), event);
            }
        } else if (event.type == EventType::ok || is_refused_session(event)) {
            end(silence_of(event), event.time);
            silence_of(event) = {event.time, event.index, 0};
        } else if (const std::optional<history::Note> note = history::note_of(event)) {
            end(event.time);
            const auto* ended = std::get_if<history::NodeEnded>(&*note);
            if (ended != nullptr) {
                // One whose disk rotted never starts again; any other is about to.
                const NodeId node = NodeNames(record_.plan).numbered(ended->number);
                if (ended->how == history::refused_to_start ||
                    ended->how.ends_with(after_corruption)) {
                    gone_.insert(node);
                }
                // Exits of a node with a failing disk are no excuse for the healthy majority.
                if (faults_.disk(node) == nemesis::DiskRule{}) {
                    begin(event);
                }
            }
        }
    }

    void follow_host(const Event& event) {
        if (event.type == EventType::invoke && event.node > 0) {
            Silence& silence = silence_of(event);
            const Duration age = event.time - silence.since;
            if (age >= allowed() / 2 && age <= allowed() - record_.plan.operation_timeout) {
                silence.reached |= 1U << (event.node - 1);
            }
        } else if ((event.type == EventType::ok || event.type == EventType::info) &&
                   !faults_.active().empty()) {
            // Some node may have missed this entry, and a correct leader may step back by only one
            // entry per heartbeat (§5.3).
            backlog_ += record_.plan.timing.election_min / 2;
        }
    }

    [[nodiscard]] Duration allowed() const { return bound_ + catch_up_ + queued_; }

    /// Requires of a host only what its declared features guarantee.
    void limit_to_features(HostElections elections) {
        const std::uint32_t nodes = record_.plan.nodes;
        // No feature makes a leader resign whose disk hangs. Without all three, a leader that hears
        // no responses, or a candidate that hears no leader, can block the others forever.
        if ((elections != HostElections::stable || has_disk_fault()) &&
            !is_undisturbed(members_, faults_, nodes)) {
            members_ = 0;
        }
        catch_up_ = backlog_;
        // Refusals name no leader, so a client tries the nodes in turn, and a paused node or a
        // deposed leader may hold it up. Then only a client that starts at the leader is sure of
        // service.
        to_reach_ = 0;
        for (NodeId node = 1; node <= nodes; ++node) {
            if (((members_ >> (node - 1)) & 1U) == 0 && !faults_.down(node)) {
                to_reach_ = members_;
            }
        }
    }

    [[nodiscard]] bool has_disk_fault() const {
        return std::ranges::any_of(faults_.active(), [](const auto& entry) {
            return std::holds_alternative<nemesis::DiskFault>(entry.second.action);
        });
    }

    /// An idle leader cannot notice that its disk hangs, so then the time counts from the first
    /// request.
    void count_request(Silence& silence, const Event& event) {
        if (silence.asked++ == 0 && has_disk_fault()) {
            silence.since = event.time;
            silence.event = event.index;
        }
        if (event.time - silence.since >= allowed() * 3 / 4 &&
            ++silence.asked_late == asked_late_min) {
            silence.overdue = event.time + record_.plan.operation_timeout;
        }
    }

    /// Where a plan lets nodes remember few sessions, a new one may find no place. The log says so:
    /// the request was committed like any other.
    [[nodiscard]] bool is_refused_session(const Event& event) const {
        const std::optional<NodeLimits>& limits = record_.plan.limits;
        return limits && limits->max_sessions < NodeLimits{}.max_sessions &&
               event.error == "session-expired";
    }

    void begin(const Event& event) {
        const auto& active = faults_.active();
        const bool judged = std::all_of(active.begin(), active.end(), [this](const auto& entry) {
            return leaves_nodes_healthy(entry.second.action) ||
                   (only_cuts_or_stops(entry.second, record_.plan.timing) &&
                    survives_requests(entry.second));
        });
        members_ = judged ? connected_majorities(faults_, gone_, record_.plan.nodes) : 0;
        if (record_.host_elections) {
            limit_to_features(*record_.host_elections);
        }
        silences_.fill({event.time, event.index, 0});
    }

    void end(Time now) {
        for (const Silence& silence : silences_) {
            end(silence, now);
        }
    }

    void end(const Silence& silence, Time now) {
        if (members_ == 0 || silence.asked < asked_min) {
            return;
        }
        // A varying mix may stop sending writes during an election, so only late ones are evidence.
        if (record_.plan.mix_period > Duration{} && now - silence.since >= allowed() &&
            now < silence.overdue) {
            return;
        }
        longest_ = std::max(longest_, now - silence.since);
        if (now - silence.since >= allowed() && (to_reach_ & ~silence.reached) == 0 &&
            !violation_) {
            violation_ = fmt::format(
                "for {:.3f} s no {} was served though a majority was up and connected, more than "
                "{:.3f} s",
                history::to_seconds(now - silence.since),
                &silence == &silences_[1] ? "mutation" : "read",
                history::to_seconds(allowed()));
            violated_ = silence;
        }
    }

    /// A request may rightly leave fewer voters, which a later fault can stop. So service is owed
    /// only if the leader had time to notice every stopped node before the first request.
    [[nodiscard]] bool survives_requests(const nemesis::Fault& fault) const {
        const bool stops = std::holds_alternative<nemesis::KillFault>(fault.action) ||
                           std::holds_alternative<nemesis::PowerFault>(fault.action) ||
                           std::holds_alternative<nemesis::PauseFault>(fault.action);
        return !first_request_ || (stops && *first_request_ - last_disturbance_ >=
                                                2 * record_.plan.timing.election_max);
    }

    void apply(const history::FaultRecord& fault, Time now) {
        const auto known = planned_.find(fault.id);
        const auto* action =
            known != planned_.end() && known->second->action ? &*known->second->action : nullptr;
        if (action == nullptr || !leaves_nodes_healthy(*action)) {
            last_disturbance_ = now;
        } else if (nemesis::mistake_of(*known->second) != nemesis::Mistake::old_machine) {
            first_request_ = first_request_.value_or(now);
        }
        if (fault.phase == history::FaultPhase::end) {
            faults_.end(fault.id);
            // The fault of a request ends when all nodes are voters again.
            if (std::ranges::none_of(faults_.active(), [](const auto& entry) {
                    return leaves_nodes_healthy(entry.second.action);
                })) {
                first_request_.reset();
            }
        } else if (fault.phase == history::FaultPhase::begin && action != nullptr) {
            faults_.begin(fault.id, {fault.name, fault.detail, {}, *action});
            if (const auto* links = std::get_if<nemesis::LinkFault>(action)) {
                for (const auto& [link, rule] : links->rules) {
                    queued_ = std::max(queued_, nemesis::longest_backlog(rule));
                }
            }
        }
    }

    const RunRecord& record_;
    Duration bound_;
    ClientSlots slots_;
    std::map<FaultId, const nemesis::PlannedFault*> planned_;
    nemesis::ActiveFaults faults_;
    std::set<NodeId> gone_;      ///< For ever.
    std::uint32_t members_ = 0;  ///< Of connected majorities; 0: nothing is owed.
    std::array<Silence, 2> silences_{};
    Silence violated_;
    Duration longest_{};
    Duration backlog_{};          ///< The time that a host may need for the entries missed so far.
    Duration catch_up_{};         ///< The backlog when the faults last changed.
    Duration queued_{};           ///< For this long, a narrow link may stay full after healing.
    std::uint32_t to_reach_ = 0;  ///< The nodes, as bits, that clients must have asked.
    std::optional<Time> first_request_;
    Time last_disturbance_{};
    std::optional<std::string> violation_;
};

/// Over the main phase. With a varying mix, all operations of a period may be mutations.
double mutations_per_second(const RunRecord& record) {
    double mutations = 0;
    Time end{};
    for (const Event& event : record.events) {
        end = event.time;
        if (history::begins(event, history::RunPhase::heal)) {
            break;
        }
        const bool mutates =
            record.plan.mix_period > Duration{} || workloads::is_mutation(event.function);
        mutations += event.type == EventType::invoke && mutates ? 1 : 0;
    }
    return mutations / std::max(history::to_seconds(end), 1e-3);
}

}  // namespace

checker::Check availability_check(const RunRecord& record) {
    checker::Check check{.name = "availability", .detector = "availability"};
    if (!record.unplanned_exits.empty()) {
        check.idle = true;
        check.details = {"not checked: nodes exited unexpectedly"};
        return check;
    }
    if (!record.plan.has(Ability::known_elections) && !record.host_elections) {
        check.idle = true;
        check.details = {"not checked: the election timeout of this program is unknown"};
        return check;
    }
    const std::optional<AvailabilityBound> bound =
        record.host_elections
            ? host_availability_bound(record.plan, record.delays, *record.host_elections)
            : availability_bound(record.plan, record.delays, mutations_per_second(record));
    if (!bound) {
        check.idle = true;
        check.details = {"not checked: with these timeouts and limits no bound can be given"};
        return check;
    }
    if (bound->bound > record.plan.time_limit) {
        check.idle = true;
        check.details = {
            fmt::format("not checked: the bound, {:.3f} s, is longer than the main phase",
                        history::to_seconds(bound->bound))};
        return check;
    }
    check = Watch(record, bound->bound).run();
    check.details.push_back(
        fmt::format("an election fails with a probability of at most {:.3f}; the probability that "
                    "electing a leader takes longer than {:.3f} s is below {:g}",
                    bound->split,
                    history::to_seconds(bound->election),
                    availability_alarm_probability));
    return check;
}

}  // namespace squall::harness
