// The host reads fields of struct raft, which change between versions. This header accepts the
// supported versions and gives them common names; version.c has the code that differs.
#ifndef VERSION_H
#define VERSION_H

#include <raft.h>

#ifndef RAFT_VERSION_NUMBER
// Old versions do not state their number, so 0.15 is recognized by its declarations.
#define LIBRAFT_MINOR 15
_Static_assert(sizeof((struct raft*)0)->log.snapshot && sizeof raft_tribool_true, "libraft 0.15");

enum {
    RAFT_APPEND_ENTRIES = RAFT_IO_APPEND_ENTRIES,
    RAFT_APPEND_ENTRIES_RESULT = RAFT_IO_APPEND_ENTRIES_RESULT,
    RAFT_REQUEST_VOTE = RAFT_IO_REQUEST_VOTE,
    RAFT_REQUEST_VOTE_RESULT = RAFT_IO_REQUEST_VOTE_RESULT,
    RAFT_INSTALL_SNAPSHOT = RAFT_IO_INSTALL_SNAPSHOT,
    RAFT_TIMEOUT_NOW = RAFT_IO_TIMEOUT_NOW
};
#elif RAFT_VERSION_MAJOR == 0 && RAFT_VERSION_MINOR == 22 && !defined(RAFT__LEGACY_no)
#define LIBRAFT_MINOR 22
#else
#error "This host needs libraft 0.15, or 0.22 with the raft_io interface."
#endif

/// 0 if the log does not hold that entry.
raft_term term_at(const struct raft* raft, raft_index index);
/// The last index of the latest snapshot, or 0.
raft_index snapshot_index(const struct raft* raft);
/// A leader's match index for the server at this position of the configuration.
raft_index match_at(const struct raft* raft, unsigned position);
/// Whether a leader has a membership request in flight.
bool is_changing(const struct raft* raft);
bool is_pre_vote(const struct raft_request_vote_result* result);
void set_pre_vote(struct raft_request_vote_result* result, bool pre_vote);
/// Runs the callbacks of completed commands and barriers, unless libraft has already done so.
void complete_requests(struct raft* raft);

#endif
