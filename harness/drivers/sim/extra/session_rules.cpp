#include "harness/drivers/sim/extra/session_rules.hpp"

#include <fmt/format.h>

#include "raft/bytes.hpp"

namespace squall::harness::sim {

void SessionRules::observe(const ObservedStep& step, const ObservedNode& node, Findings& findings) {
    for (const raft::Persist& write : step.writes) {
        for (const raft::Entry& entry : write.append) {
            // The layout of docs/internals/state-machine.md, read without the code under test.
            raft::ByteReader reader(entry.data);
            const int tag = entry.kind == raft::EntryKind::command ? reader.get<std::uint8_t>() : 0;
            const raft::SessionEffect request{reader.get<std::uint64_t>(),
                                              reader.get<std::uint64_t>()};
            if (tag == 2 && reader.complete()) {
                idle_to_ = std::max(idle_to_, request.session);  // The first field of an expiry.
            }
            if (tag == 1 && !reader.failed() && request.session != 0 && entry.index > applied_) {
                requests_.try_emplace(entry.id(), request);
            }
        }
    }
    for (const raft::TraceEvent& event : step.output.trace) {
        const auto* applied = std::get_if<raft::ApplyTrace>(&event);
        for (std::size_t i = 0; applied != nullptr && i < applied->effects.size(); ++i) {
            const raft::Index index = applied->first + i;
            if (index <= applied_) {
                continue;
            }
            applied_ = index;
            if (const auto request = requests_.extract({applied->terms[i], index})) {
                apply(node,
                      index,
                      request.mapped(),
                      applied->effects[i] == request.mapped(),
                      findings);
            }
        }
    }
}

void SessionRules::apply(const ObservedNode& node,
                         raft::Index index,
                         raft::SessionEffect request,
                         bool took_effect,
                         Findings& findings) {
    const auto found = sessions_.find(request.session);
    const bool known = found != sessions_.end();
    const bool kept = known && found->second.used > idle_to_ &&
                      (sessions_.size() <= limit_ || index - found->second.used < guard_);
    const bool fresh = known ? request.sequence > found->second.sequence : request.sequence == 1;
    const auto detail = [&] {
        return fmt::format(
            "request {} of session {} at index {}", request.sequence, request.session, index);
    };
    // The invariant "exactly-once" reports a second execution.
    const bool repeated = known && request.sequence == found->second.sequence;
    if (took_effect && !fresh && !repeated && (kept || request.sequence != 1)) {
        findings.violation(
            node, "session-order", "executed a request of a session out of order", detail());
    } else if (!took_effect && fresh && kept && index - found->second.used < guard_) {
        // A copy of its first request could then execute again.
        findings.violation(
            node, "session-retained", "forgot a session that was recently used", detail());
    } else if (!took_effect && fresh && (known ? kept : sessions_.size() < limit_)) {
        findings.deviation("a node refuses a session although its table has room");
    }
    if (took_effect) {
        sessions_[request.session] = {request.sequence, index};
    } else if (kept && request.sequence == found->second.sequence) {
        found->second.used = index;
    }
}

}  // namespace squall::harness::sim
