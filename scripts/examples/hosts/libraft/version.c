#include "version.h"

#include <assert.h>

#if LIBRAFT_MINOR == 15

raft_term term_at(const struct raft* raft, raft_index index) {
    const struct raft_log* log = &raft->log;
    const size_t count = log->back + (log->back < log->front ? log->size : 0) - log->front;
    if (index > log->offset && index - log->offset <= count) {
        return log->entries[(log->front + (index - log->offset - 1)) % log->size].term;
    }
    return index == log->snapshot.last_index ? log->snapshot.last_term : 0;
}

raft_index snapshot_index(const struct raft* raft) {
    return raft->log.snapshot.last_index;
}

raft_index match_at(const struct raft* raft, unsigned position) {
    assert(raft->state == RAFT_LEADER);
    return raft->leader_state.progress[position].match_index;
}

bool is_changing(const struct raft* raft) {
    return raft->leader_state.change;
}

bool is_pre_vote(const struct raft_request_vote_result* result) {
    return result->pre_vote == raft_tribool_true;
}

void set_pre_vote(struct raft_request_vote_result* result, bool pre_vote) {
    result->pre_vote = TO_RAFT_TRIBOOL(pre_vote);
}

void complete_requests(struct raft* raft) {
    (void)raft;
}

#else

/// The trail is a ring with the last index of each term.
raft_term term_at(const struct raft* raft, raft_index index) {
    const struct raft_trail* trail = &raft->trail;
    for (unsigned i = trail->front; i != trail->back; i = (i + 1) % trail->size) {
        if (index > trail->offset && index <= trail->records[i].index) {
            return trail->records[i].term;
        }
    }
    return index == trail->snapshot.index ? trail->snapshot.term : 0;
}

raft_index snapshot_index(const struct raft* raft) {
    return raft->trail.snapshot.index;
}

raft_index match_at(const struct raft* raft, unsigned position) {
    assert(raft->state == RAFT_LEADER);
    raft_index match = 0;
    raft_match_index(raft, raft->configuration.servers[position].id, &match);
    return match;
}

bool is_changing(const struct raft* raft) {
    return raft->legacy.change;
}

bool is_pre_vote(const struct raft_request_vote_result* result) {
    return result->pre_vote;
}

void set_pre_vote(struct raft_request_vote_result* result, bool pre_vote) {
    // libraft ignores the flag in earlier versions of this message.
    result->version = 2;
    result->pre_vote = pre_vote;
}

/// libraft puts completed requests in a circular list, and does not export the function with which
/// its own backends empty it. All kinds of request begin with the same fields.
void complete_requests(struct raft* raft) {
    enum { next, previous };

    void** head = raft->legacy.requests;
    while (head[next] != head) {
        void** link = head[next];
        assert(link[previous] == head);
        head[next] = link[next];
        ((void**)link[next])[previous] = head;
        void* request = (char*)link - offsetof(struct raft_apply, queue);
        struct raft_apply* command = request;
        struct raft_barrier* barrier = request;
        if (command->type == RAFT_COMMAND) {
            command->cb(command, command->status, command->result);
        } else if (command->type == RAFT_BARRIER) {
            barrier->cb(barrier, barrier->status);
        }
    }
}

#endif
