// Trace events (docs/reference/trace-format.md), read from the public fields of struct raft.
#include "node.h"

raft_id known_leader(struct node* node) {
    const struct raft* raft = &node->raft;
    if (raft->state == RAFT_LEADER) {
        return raft->id;
    }
    // A follower keeps its former leader when a candidate raises its term.
    const bool current = raft->state == RAFT_FOLLOWER && node->heard_term == raft->current_term;
    return current ? raft->follower_state.current_leader.id : 0;
}

static uint64_t hash_of(const struct raft_snapshot* snapshot) {
    return squall_snapshot_hash((squall_reader){snapshot->bufs[0].base, snapshot->bufs[0].len});
}

void trace_init(struct node* node,
                const struct raft_snapshot* snapshot,
                const struct raft_entry* last) {
    const squall_position base = {snapshot ? snapshot->term : 0, snapshot ? snapshot->index : 0};
    const squall_position end = {last ? last->term : base.term, node->disk.end - 1};
    const uint64_t hash = snapshot ? hash_of(snapshot) : 0;
    squall_trace_init(&node->tracer, node->disk.term, node->disk.vote, base, end, hash);
}

static void trace_role(struct node* node) {
    static const char* const roles[] = {
        [RAFT_FOLLOWER] = "follower", [RAFT_CANDIDATE] = "candidate", [RAFT_LEADER] = "leader"};
    const struct raft* raft = &node->raft;
    const bool polls = raft->state == RAFT_CANDIDATE && raft->candidate_state.in_pre_vote;
    const char* role = polls ? "pre_candidate" : roles[raft->state];
    squall_trace_role(&node->tracer, role, raft->current_term, known_leader(node));
}

static void trace_commit(struct node* node) {
    const struct raft* raft = &node->raft;
    if (raft->commit_index == node->tracer.commit) {
        return;
    }
    squall_match voters[raft->configuration.n + 1];
    size_t count = 0;
    for (unsigned i = 0; raft->state == RAFT_LEADER && i < raft->configuration.n; ++i) {
        const struct raft_server* server = &raft->configuration.servers[i];
        if (server->role == RAFT_VOTER) {
            // A leader sets its own match only when it has written something in its term.
            const raft_index match = server->id == raft->id ? raft->last_stored : match_at(raft, i);
            voters[count++] = (squall_match){server->id, match};
        }
    }
    squall_trace_commit(&node->tracer, raft->commit_index, raft->current_term, voters, count);
}

void trace_applied(struct node* node, raft_index index) {
    for (raft_index next = node->tracer.applied + 1; next <= index; ++next) {
        const squall_position entry = {term_at(&node->raft, next), next};
        squall_trace_apply(&node->tracer, entry, node->store.hash);
    }
}

void trace_changes(struct node* node) {
    if (node->raft.state != RAFT_UNAVAILABLE) {
        trace_role(node);
        trace_commit(node);
        // Barriers and configurations bypass the state machine.
        trace_applied(node, node->raft.last_applied);
        squall_trace_flush(&node->tracer);
    }
}

void trace_append(struct node* node, raft_index first, const struct raft_entry* entries, size_t n) {
    trace_role(node);
    raft_term* terms = raft_calloc(n, sizeof *terms);
    for (size_t i = 0; i < n; ++i) {
        terms[i] = entries[i].term;
    }
    squall_trace_append(&node->tracer, first, (squall_numbers){terms, n});
    raft_free(terms);
}

void trace_snapshot(struct node* node, const struct raft_snapshot* snapshot, bool installed) {
    const squall_position last = {snapshot->term, snapshot->index};
    squall_trace_snapshot(&node->tracer, installed, last, hash_of(snapshot));
}
