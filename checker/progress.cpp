#include "checker/progress.hpp"

#include <algorithm>
#include <map>
#include <optional>
#include <string>
#include <utility>

#include <fmt/format.h>

#include "history/notes.hpp"

namespace squall::checker {

namespace {

using history::Event;
using history::EventType;

/// A key that was asked for through a node in the final phase.
struct FinalRead {
    const Event* first_asked = nullptr;
    const Event* last_failed = nullptr;  ///< Null while an attempt is open.
    bool served = false;
};

/// What happened once everything was undone. What was asked before proves nothing: it may have been
/// answered while the faults were being healed.
struct Recovery {
    const Event* healed = nullptr;   ///< The settling began.
    const Event* success = nullptr;  ///< The first.
    const Event* final_phase = nullptr;
    std::uint64_t asked = 0;
    bool not_undone = false;        ///< Some fault could not be healed in time.
    bool over_budget = false;       ///< Faults took more nodes for ever than a cluster bears.
    std::string broken;             ///< Not empty: only a quorum was healed, without these nodes.
    const Event* unread = nullptr;  ///< A reader gave up on a node that is not gone.
    bool done = false;              ///< The run came to its planned end.
    bool stopped = false;           ///< Nodes were stopped together with the run.
    std::map<std::pair<history::NodeId, std::string>, FinalRead> final_reads;
};

void note(const Event& event, Recovery& recovery) {
    const std::optional<history::Note> note = history::note_of(event);
    if (!note) {
        return;
    }
    if (history::begins(event, history::RunPhase::settle)) {
        recovery.healed = &event;
    } else if (history::begins(event, history::RunPhase::final_reads)) {
        recovery.final_phase = &event;
    } else if (history::begins(event, history::RunPhase::done)) {
        recovery.done = true;
    } else if (std::holds_alternative<history::NotUndone>(*note)) {
        recovery.not_undone = true;
    } else if (std::holds_alternative<history::BeyondFaultBudget>(*note)) {
        recovery.over_budget = true;
    } else if (const auto* quorum = std::get_if<history::QuorumHealed>(&*note)) {
        recovery.broken = quorum->without;
    } else if (std::holds_alternative<history::StoppedWithTheRun>(*note)) {
        recovery.stopped = true;
    } else if (const auto* unread = std::get_if<history::NotReadThrough>(&*note);
               unread != nullptr && unread->why != "is gone") {
        recovery.unread = &event;
    }
}

Recovery recovery_of(std::span<const Event> events) {
    Recovery recovery;
    std::map<history::ClientId, const Event*> open;  // Asked after healing.
    for (const Event& event : events) {
        if (event.type == EventType::note) {
            note(event, recovery);
        } else if (recovery.healed == nullptr) {
            continue;
        } else if (event.type == EventType::invoke) {
            ++recovery.asked;
            open[event.client] = &event;
            if (event.final_read) {
                FinalRead& read = recovery.final_reads[{event.node, event.key}];
                read.first_asked = read.first_asked == nullptr ? &event : read.first_asked;
                read.last_failed = nullptr;
            }
        } else if (const auto found = open.find(event.client); found != open.end()) {
            const bool ok = event.type == EventType::ok;
            recovery.success = ok && recovery.success == nullptr ? &event : recovery.success;
            if (const Event& invocation = *found->second; invocation.final_read) {
                FinalRead& read = recovery.final_reads[{invocation.node, invocation.key}];
                read.served = read.served || ok;
                read.last_failed = &event;
            }
        }
    }
    return recovery;
}

/// Why the harness, not the cluster, may be to blame for what came late; empty if it is not.
std::string excuse(const Recovery& recovery, const ProgressLimits& limits, const LagFacts& lag) {
    if (recovery.stopped) {
        return "nodes were stopped together with the run";
    }
    if (recovery.not_undone) {
        return "a fault could not be healed in time";
    }
    if (recovery.over_budget) {
        return "faults had permanently disabled more nodes than the cluster tolerates";
    }
    if (2 * lag.recovery_loop_lag_max > limits.election_timeout) {
        return fmt::format("the machine stalled the harness or a node for {:.3f} s",
                           history::to_seconds(lag.recovery_loop_lag_max));
    }
    return {};
}

/// What is owed, and by whom.
std::string owed(const Recovery& recovery, const ProgressLimits& limits) {
    return fmt::format("bound {:.3f} s{}",
                       history::to_seconds(limits.recovery_bound),
                       recovery.broken.empty()
                           ? std::string()
                           : "; only a quorum was healed, without " + recovery.broken);
}

void fail(Check& check, Anomaly anomaly, const std::string& what, const std::string& excuse) {
    check.anomaly = anomaly;
    check.verdict = excuse.empty() ? Verdict::invalid : Verdict::unknown;
    check.reason = excuse.empty() ? what : what + ", but " + excuse;
}

/// Every key that was asked for through every node has to be served in the end.
void check_final_reads(const Recovery& recovery,
                       history::Time end,
                       const ProgressLimits& limits,
                       const std::string& excuse,
                       Check& check) {
    for (const auto& [where, read] : recovery.final_reads) {
        if (read.served) {
            continue;
        }
        history::Duration waited = end - read.first_asked->time;
        if (read.last_failed != nullptr) {
            // Readers give up at the bound or at the end of their phase, and the audit may run
            // long after that.
            history::Duration allowed = limits.recovery_bound;
            if (recovery.final_phase != nullptr) {
                const history::Time deadline =
                    recovery.final_phase->time + final_phase_bounds * limits.recovery_bound;
                allowed = std::min(allowed, deadline - read.first_asked->time);
            }
            const history::Duration tried = read.last_failed->time - read.first_asked->time;
            waited = std::min(waited, std::max(tried, allowed));
        }
        const std::string what = fmt::format("key {} was not read through n{} in {:.3f} s ({})",
                                             where.second,
                                             where.first,
                                             history::to_seconds(waited),
                                             owed(recovery, limits));
        check.evidence.push_back(read.first_asked->index);
        if (waited >= limits.recovery_bound) {
            fail(check, Anomaly::one_node_does_not_serve, what, excuse);
            check.node = where.first;
            return;
        }
        check.verdict = Verdict::unknown;
        check.reason = what;
    }
    // Keys that were never requested leave no operation in the history.
    if (recovery.unread != nullptr && check.verdict == Verdict::valid) {
        check.verdict = Verdict::unknown;
        check.reason =
            "the final reads ran out of time before every key was read through every node";
        check.evidence.push_back(recovery.unread->index);
    }
}

bool killed(const CrashFinding& finding) {
    return finding.how.starts_with("signal 9 ");
}

/// Nobody can do that to himself but on purpose.
bool by_another_hand(const CrashFinding& finding) {
    return killed(finding) || (ended_on_request(finding.how) && finding.how != "exit code 0");
}

std::string reason_of(const CrashFinding& finding) {
    if (is_hang(finding.how)) {
        return fmt::format("n{} stopped responding: {}", finding.node, finding.how);
    }
    if (!by_another_hand(finding)) {
        return fmt::format("n{} ended by itself: {}", finding.node, finding.how);
    }
    if (!killed(finding)) {
        return fmt::format(
            "n{} was told to stop by a process other than Squall: {}", finding.node, finding.how);
    }
    return fmt::format(
        "n{} was ended by {}, which Squall did not send: by the kernel's OOM killer (see dmesg), "
        "or by another process",
        finding.node,
        finding.how);
}

}  // namespace

Check progress_check(std::span<const Event> events,
                     const ProgressLimits& limits,
                     const LagFacts& lag) {
    Check check;
    check.name = "progress";
    check.detector = "progress";
    check.verdict = Verdict::unknown;
    const Recovery recovery = recovery_of(events);
    if (recovery.healed == nullptr) {
        check.reason =
            recovery.stopped
                ? "the nodes were stopped together with the run, so their recovery was not observed"
                : "the run ended before its faults were healed";
        return check;
    }
    const history::Time healed_at = recovery.healed->time;
    const history::Duration watched = events.back().time - healed_at;
    const std::string excused = excuse(recovery, limits, lag);
    check.evidence.push_back(recovery.healed->index);
    if (!recovery.broken.empty()) {
        check.details.push_back(to_text(history::QuorumHealed{recovery.broken}));
    }
    if (recovery.success != nullptr &&
        recovery.success->time - healed_at <= limits.recovery_bound) {
        check.verdict = Verdict::valid;
        check.evidence.push_back(recovery.success->index);
        check.details.push_back(
            fmt::format("served again {:.3f} s after healing",
                        history::to_seconds(recovery.success->time - healed_at)));
        check_final_reads(recovery, events.back().time, limits, excused, check);
    } else if (recovery.asked == 0) {
        check.reason = "no request was sent to the cluster after healing";
    } else if (!recovery.done && watched < limits.recovery_bound) {
        check.reason =
            fmt::format("the run ended {:.3f} s after healing, before the bound of {:.3f} s",
                        history::to_seconds(watched),
                        history::to_seconds(limits.recovery_bound));
    } else {
        const bool withheld =
            recovery.success != nullptr &&
            recovery.success->time - healed_at <= limits.recovery_bound + limits.withheld;
        fail(check,
             Anomaly::nobody_served,
             fmt::format(
                 "of {} operations invoked after healing none succeeded within {:.3f} s ({})",
                 recovery.asked,
                 history::to_seconds(std::min(watched, limits.recovery_bound)),
                 owed(recovery, limits)),
             withheld ? "they were withheld while an idle replica was behind" : excused);
        if (recovery.success != nullptr) {
            check.details.push_back(
                fmt::format("the first success came after {:.3f} s",
                            history::to_seconds(recovery.success->time - healed_at)));
        }
    }
    return check;
}

Check progress_check(std::span<const Event> events,
                     const ProgressLimits& limits,
                     const LagFacts& lag,
                     const RecoveryWrites& writes) {
    Check check = progress_check(events, limits, lag);
    if (check.verdict != Verdict::valid || writes.asked == 0) {
        return check;
    }
    const Recovery recovery = recovery_of(events);
    const history::Time healed_at = recovery.healed->time;
    if (writes.succeeded && *writes.succeeded - healed_at <= limits.recovery_bound) {
        check.details.push_back(fmt::format("a write succeeded {:.3f} s after healing",
                                            history::to_seconds(*writes.succeeded - healed_at)));
        return check;
    }
    // Reads succeed, so the nodes do run.
    const bool stalled = is_long_stall(lag.recovery_loop_lag_max, limits.recovery_bound);
    std::string excused = excuse(recovery, limits, stalled ? lag : LagFacts{});
    if (!writes.ever) {
        excused = "none succeeded before either; check how write requests are sent";
    } else if (events.back().time - healed_at < limits.recovery_bound) {
        excused = "the run ended before the bound";
    }
    fail(check,
         Anomaly::no_write_served,
         fmt::format("reads succeed after healing, but none of {} writes did in time ({})",
                     writes.asked,
                     owed(recovery, limits)),
         excused);
    return check;
}

std::string recovery_excuse(std::span<const Event> events,
                            const ProgressLimits& limits,
                            const LagFacts& lag) {
    return excuse(recovery_of(events), limits, lag);
}

bool ended_on_request(std::string_view how) {
    return how == "exit code 0" || how == "exit code 143" || how == "exit code 130" ||
           how == "exit code 129" || how.starts_with("signal 15 ") ||
           how.starts_with("signal 2 ") || how.starts_with("signal 1 ");
}

bool is_hang(std::string_view how) {
    return how.find("the host did not finish its response") != std::string_view::npos;
}

Check crash_check(std::span<const CrashFinding> findings) {
    Check check;
    check.name = "no-crash";
    check.detector = "process";
    if (findings.empty()) {
        return check;
    }
    const auto own = std::find_if_not(findings.begin(), findings.end(), by_another_hand);
    const bool crashed = own != findings.end();
    check.verdict = crashed ? Verdict::invalid : Verdict::unknown;
    const CrashFinding& first = crashed ? *own : findings.front();
    check.node = first.node;
    check.reason = reason_of(first);
    if (findings.size() > 1) {
        check.reason += fmt::format(" (and {} more unplanned exits)", findings.size() - 1);
    }
    for (const CrashFinding& finding : findings) {
        check.details.push_back(fmt::format("n{}: {}", finding.node, finding.how));
        if (!finding.last_words.empty()) {
            check.details.push_back(finding.last_words);
        }
    }
    return check;
}

}  // namespace squall::checker
