#include "harness/sim/session_rules.hpp"

#include <fmt/format.h>

#include "raft/bytes.hpp"

namespace squall::harness::sim {

void SessionRules::observe(const ObservedStep& step,
                           const ObservedNode& node,
                           checker::TraceInvariant& invariant) {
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
                report_step(
                    invariant,
                    node,
                    apply(index, request.mapped(), applied->effects[i] == request.mapped()));
            }
        }
    }
}

std::string SessionRules::apply(raft::Index index, raft::SessionEffect request, bool took_effect) {
    const auto found = sessions_.find(request.session);
    const bool known = found != sessions_.end();
    const bool kept = known && found->second.used > idle_to_ &&
                      (sessions_.size() <= limit_ || index - found->second.used < guard_);
    const bool fresh = known ? request.sequence > found->second.sequence : request.sequence == 1;
    const bool owed = fresh && (known ? kept : sessions_.size() < limit_);
    const bool forbidden = !fresh && (kept || request.sequence != 1);
    if (took_effect) {
        sessions_[request.session] = {request.sequence, index};
    } else if (kept && request.sequence == found->second.sequence) {
        found->second.used = index;
    }
    if (took_effect ? !forbidden : !owed) {
        return {};
    }
    return fmt::format("{} request {} of session {} at index {}, although {}",
                       took_effect ? "executed" : "refused",
                       request.sequence,
                       request.session,
                       index,
                       took_effect ? "it was a duplicate or out of order"
                       : known     ? "the session was recently used"
                                   : "there was room for the session");
}

}  // namespace squall::harness::sim
