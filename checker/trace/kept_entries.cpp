#include "checker/trace/kept_entries.hpp"

#include <algorithm>
#include <variant>

#include <fmt/format.h>

namespace squall::checker {

void KeptEntries::add(const TraceRecord& record, TraceInvariant& invariant) {
    Log& log = logs_[record.node];
    if (const auto* init = std::get_if<TraceInit>(&record.body)) {
        const std::uint64_t recovered = std::max(init->last_index, init->snapshot_index);
        if (!init->replaced && recovered < log.kept) {
            invariant.violate(TraceEventId::of(record),
                              log.kept_by,
                              fmt::format("n{} recovered its log up to index {}, although it had "
                                          "reported the committed entry {} as durable",
                                          record.node,
                                          recovered,
                                          log.kept),
                              Anomaly::lost_durable_entries);
        }
        log = {};
    } else if (const auto* append = std::get_if<TraceAppend>(&record.body)) {
        log.durable = std::min(log.durable, std::max<std::uint64_t>(append->first, 1) - 1);
    } else if (const auto* durable = std::get_if<TraceDurable>(&record.body)) {
        log.durable = durable->index;
        log.durable_by = TraceEventId::of(record);
    } else if (const auto* apply = std::get_if<TraceApply>(&record.body);
               apply && !apply->terms.empty()) {
        log.applied = apply->first + apply->terms.size() - 1;
    } else if (const auto* snapshot = std::get_if<TraceSnapshot>(&record.body);
               snapshot && snapshot->installed) {
        log.durable = 0;  // The log that it has replaced may have had a conflicting end.
    }
    if (const std::uint64_t both = std::min(log.durable, log.applied); both > log.kept) {
        log.kept = both;
        log.kept_by = log.durable_by;
    }
}

}  // namespace squall::checker
