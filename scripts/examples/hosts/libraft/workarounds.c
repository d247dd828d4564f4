// Workarounds for bugs of libraft, without which a sweep soon ends. Each is a setting, and
// `--set NAME=false` brings its bug back. Issue numbers are those of canonical/raft.
//
// Both versions:
//
// fix_barrier    A leader begins its term without an entry, so earlier ones wait for a client.
// fix_change     A leader accepts a membership change before it has committed in its own term.
// fix_ahead      A follower acknowledges a snapshot older than its log, but rejects the entries
//                that follow it. This repeats until the leader takes another snapshot.
// fix_first      A follower accepts entries from index 1 although it has compacted them, and then
//                shuts down or crashes.
//
// Bugs of 0.15. With 0.22, these settings have no effect.
//
// fix_own_term   A leader commits entries of earlier terms by counting replicas (issue 220).
// fix_acks       A follower acknowledges its whole log, also a tail from an earlier leader that the
//                request did not cover. The leader counts that tail as its own entries, and can
//                commit one that nobody else has.
// fix_stored     A follower acknowledges a snapshot at once if it has the entries in memory, even
//                while it is still writing them.
// fix_no_leader  When a write ends, a server reports to its leader although it has none, or is a
//                candidate by now. The libuv backend crashes on that address (issues 339, 350).
// fix_backtrack  A leader finds the end of a follower's conflicting tail by one entry per
//                heartbeat, so a cluster that needs it can be unavailable for many seconds.
// fix_pre_vote   A refused pre-vote echoes the request's term. A node with the best log but an old
//                term never learns the current one, so no election succeeds.
// fix_timeout    A follower keeps its random election timeout across terms. With a long one, it
//                votes in every term for a candidate that receives nothing, and never campaigns.
//
// Bugs of 0.22:
//
// fix_vote       A server that grants a repeated request stores its term again, which erases its
//                vote until the next write. After a crash in between, it could vote twice.
// fix_commit     A follower lowers its commit index to the end of a request that covers only older
//                entries. Its next snapshot can then have a lower index than its state.
// fix_install    A follower that receives a snapshot while it writes its own dereferences null.
// fix_reject     An overtaken rejection moves a probing leader below its match index, which fails
//                an assertion.
// fix_index      The response to a request of an earlier term has an uninitialized index. Without
//                this workaround, runs do not repeat.
//
// Membership changes have bugs without a workaround, so the host declares the fault `member` only
// if it has the argument `--members`.
#include "node.h"

/// For a workaround that may be older than its switch, which a recorded input then lacks.
static bool is_on(squall_json settings, const char* name) {
    return squall_field(settings, name).size == 0 || squall_true_at(settings, name);
}

void workarounds_open(struct node* node, squall_json settings) {
    node->workarounds =
        (struct workarounds){.barrier = is_on(settings, "fix_barrier"),
                             .early_change = is_on(settings, "fix_change"),
                             .ahead = squall_true_at(settings, "fix_ahead"),
                             .first = squall_true_at(settings, "fix_first"),
                             .pre_vote = squall_true_at(settings, "fix_pre_vote"),
                             .timeout = squall_true_at(settings, "fix_timeout"),
                             .own_term = is_on(settings, "fix_own_term"),
                             .acks = is_on(settings, "fix_acks"),
                             .stored = is_on(settings, "fix_stored"),
                             .backtrack = is_on(settings, "fix_backtrack"),
                             .no_leader = is_on(settings, "fix_no_leader"),
                             .vote = LIBRAFT_MINOR == 22 && is_on(settings, "fix_vote"),
                             .commit = is_on(settings, "fix_commit"),
                             .install = is_on(settings, "fix_install"),
                             .reject = is_on(settings, "fix_reject"),
                             .stale_index = is_on(settings, "fix_index")};
}

/// Makes the follower acknowledge its own snapshot, which is committed and so matches the leader.
static void skip_compacted(const struct node* node, struct raft_message* message) {
    const struct raft* raft = &node->raft;
    const raft_index own = snapshot_index(raft);
    struct raft_install_snapshot* install = &message->install_snapshot;
    struct raft_append_entries* append = &message->append_entries;
    if (message->type == RAFT_INSTALL_SNAPSHOT && node->workarounds.ahead &&
        install->last_index < own && term_at(raft, install->last_index) == 0) {
        install->last_index = own;
        install->last_term = term_at(raft, own);
    } else if (message->type == RAFT_APPEND_ENTRIES && node->workarounds.first &&
               append->prev_log_index == 0 && append->n_entries > 0 && own > 0 &&
               term_at(raft, 1) == 0) {
        raft_free(append->entries[0].batch);
        raft_free(append->entries);
        *append = (struct raft_append_entries){
            .term = append->term, .prev_log_index = own, .prev_log_term = term_at(raft, own)};
    }
}

#if LIBRAFT_MINOR == 15

const char workarounds_more_settings[] =
    ",\"async_snapshots\":[false,true],\"fix_pre_vote\":[true],\"fix_timeout\":[true]";

static raft_index min(raft_index a, raft_index b) {
    return a < b ? a : b;
}

static void note_match(struct workarounds* state, raft_term term, raft_index index) {
    if (term > state->verified_term || (term == state->verified_term && index > state->verified)) {
        state->verified_term = term;
        state->verified = index;
    }
}

/// An acknowledgement commits nothing until both it and the leader's own disk have reached the
/// current term. The barrier that begins each term makes sure that they do.
static void discount_earlier_terms(const struct raft* raft,
                                   struct raft_append_entries_result* result) {
    const raft_index shared = min(result->last_log_index, raft->last_stored);
    if (result->rejected == 0 && term_at(raft, shared) != raft->current_term) {
        result->last_log_index = min(result->last_log_index, raft->commit_index);
    }
}

bool workarounds_incoming(struct node* node, struct raft_message* message) {
    struct workarounds* state = &node->workarounds;
    skip_compacted(node, message);
    if (message->type == RAFT_APPEND_ENTRIES) {
        const struct raft_append_entries* append = &message->append_entries;
        if (term_at(&node->raft, append->prev_log_index) == append->prev_log_term) {
            note_match(state, append->term, append->prev_log_index + append->n_entries);
        }
    } else if (message->type == RAFT_INSTALL_SNAPSHOT) {
        note_match(state, message->install_snapshot.term, message->install_snapshot.last_index);
    } else if (message->type == RAFT_APPEND_ENTRIES_RESULT && state->own_term) {
        discount_earlier_terms(&node->raft, &message->append_entries_result);
    } else if (message->type == RAFT_REQUEST_VOTE && state->timeout &&
               node->raft.state == RAFT_FOLLOWER &&
               message->request_vote.term > node->raft.current_term) {
        const int shortest = (int)node->raft.election_timeout;
        node->raft.follower_state.randomized_election_timeout =
            (unsigned)node->io.random(&node->io, shortest, 2 * shortest);
    }
    return true;
}

bool workarounds_outgoing(struct node* node, struct raft_message* message) {
    const struct workarounds* state = &node->workarounds;
    if (message->type == RAFT_REQUEST_VOTE_RESULT && state->pre_vote &&
        message->request_vote_result.term < node->raft.current_term) {
        message->request_vote_result.term = node->raft.current_term;
    }
    if (message->type != RAFT_APPEND_ENTRIES_RESULT) {
        return true;
    }
    struct raft_append_entries_result* result = &message->append_entries_result;
    if (state->acks && result->rejected == 0) {
        const raft_index verified = state->verified_term == result->term ? state->verified : 0;
        result->last_log_index = min(result->last_log_index, verified);
    }
    if (state->stored && result->rejected == 0) {
        result->last_log_index = min(result->last_log_index, node->raft.last_stored);
    }
    if (state->backtrack && result->rejected != 0) {
        result->last_log_index = min(result->last_log_index, node->raft.commit_index);
    }
    // An immediate answer goes to the sender. A later one takes its address from follower_state,
    // which is part of a union.
    if (node->receiving || (node->raft.state == RAFT_FOLLOWER && message->server_address)) {
        return true;
    }
    if (!state->no_leader) {
        squall_tell(node->host, "crashed", "\"message\":\"libraft sent to an invalid address\"");
    }
    return false;
}

/// As in later versions of libraft, no election begins while a snapshot is being installed.
bool workarounds_allow_tick(const struct node* node) {
    const bool installs = node->raft.last_stored == 0 && node->raft.snapshot.put.data;
    return !(node->workarounds.no_leader && installs);
}

#else

const char workarounds_more_settings[] =
    ",\"fix_vote\":[true],\"fix_commit\":[true],\"fix_install\":[true],\"fix_index\":[true],"
    "\"fix_reject\":[true]";

bool workarounds_incoming(struct node* node, struct raft_message* message) {
    struct workarounds* state = &node->workarounds;
    const struct raft* raft = &node->raft;
    state->stale_request = false;
    skip_compacted(node, message);
    if (message->type == RAFT_APPEND_ENTRIES) {
        struct raft_append_entries* append = &message->append_entries;
        state->stale_request = append->term < raft->current_term;
        if (state->commit && append->prev_log_index + append->n_entries < raft->commit_index) {
            append->leader_commit = raft->commit_index;
        }
    } else if (message->type == RAFT_INSTALL_SNAPSHOT) {
        state->stale_request = message->install_snapshot.term < raft->current_term;
        if (state->install && raft->legacy.snapshot_taking) {
            raft_configuration_close(&message->install_snapshot.conf);
            raft_free(message->install_snapshot.data.base);
            return false;
        }
    } else if (message->type == RAFT_APPEND_ENTRIES_RESULT && state->reject) {
        struct raft_append_entries_result* result = &message->append_entries_result;
        raft_index match = 0;
        if (raft->state == RAFT_LEADER && result->term == raft->current_term) {
            raft_match_index(raft, message->server_id, &match);
        }
        if (result->rejected >= match && result->last_log_index < match) {
            result->last_log_index = match;
            return result->rejected > match;
        }
    }
    return true;
}

bool workarounds_outgoing(struct node* node, struct raft_message* message) {
    if (message->type == RAFT_APPEND_ENTRIES_RESULT && node->receiving &&
        node->workarounds.stale_request && node->workarounds.stale_index) {
        message->append_entries_result =
            (struct raft_append_entries_result){.term = node->raft.current_term};
    }
    return true;
}

bool workarounds_allow_tick(const struct node* node) {
    (void)node;
    return true;
}

#endif
