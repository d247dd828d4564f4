#include "raft/node/metrics.hpp"

namespace squall::raft::node {

std::map<std::string, std::uint64_t> named_counters(const Metrics& metrics,
                                                    const Refusals& refusals) {
    std::map<std::string, std::uint64_t> counters{
        {"frames_too_long", metrics.frames_too_long.value()},
        {"frames_bad_checksum", metrics.frames_bad_checksum.value()},
        {"frames_malformed", metrics.frames_malformed.value()},
        {"hellos_refused", metrics.hellos_refused.value()},
        {"frames_truncated", metrics.frames_truncated.value()},
        {"connections", metrics.connections.value()},
        {"connections_refused", metrics.connections_refused.value()},
        {"connections_evicted", metrics.connections_evicted.value()},
        {"handshakes_failed", metrics.handshakes_failed.value()},
        {"stalled_senders", metrics.stalled_senders.value()},
        {"stalled_readers", metrics.stalled_readers.value()},
        {"hoarders_closed", metrics.hoarders_closed.value()},
        {"peers_replaced", metrics.peers_replaced.value()},
        {"dials", metrics.dials.value()},
        {"lines_ignored", metrics.lines_ignored.value()},
        {"lines_too_long", metrics.lines_too_long.value()},
        {"answers_dropped", metrics.answers_dropped.value()},
        {"messages_sent", metrics.messages_sent.value()},
        {"messages_received", metrics.messages_received.value()},
        {"messages_dropped", metrics.messages_dropped.value()},
        {"proposals", metrics.proposals.value()},
        {"reads", metrics.reads.value()},
        {"requests_overloaded", metrics.requests_overloaded.value()},
        {"requests_malformed", metrics.requests_malformed.value()},
        {"admin_refused", metrics.admin_refused.value()},
        {"values_withheld", metrics.values_withheld.value()},
        {"persists", metrics.persists.value()},
        {"log_writes", metrics.log_writes.value()},
        {"snapshots_taken", metrics.snapshots_taken.value()},
        {"snapshots_installed", metrics.snapshots_installed.value()},
        {"messages_misaddressed", refusals.misaddressed},
        {"messages_bad_term", refusals.bad_term},
        {"messages_bad_content", refusals.bad_content},
        {"messages_contradictory", refusals.contradictory},
        {"messages_for_another_disk", refusals.other_disk},
        {"messages_from_another_disk", refusals.other_sender},
        {"messages_from_another_cluster", refusals.other_cluster},
        {"heartbeats_beyond_log", refusals.lost_entries},
        {"snapshots_unusable", refusals.unusable_snapshots},
    };
    counters["frames_rejected"] = metrics.frames_too_long.value() +
                                  metrics.frames_bad_checksum.value() +
                                  metrics.frames_malformed.value() + metrics.hellos_refused.value();
    return counters;
}

}  // namespace squall::raft::node
