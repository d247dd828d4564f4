// Trace events (docs/reference/trace-format.md), read from the public fields of struct raft.
#include <inttypes.h>

#include "node.h"

#define HASH "\"%016" PRIx64 "\""

raft_id known_leader(struct node* node) {
    const struct raft* raft = &node->raft;
    if (raft->state == RAFT_LEADER) {
        return raft->id;
    }
    // A follower keeps its former leader when a candidate raises its term.
    const bool current = raft->state == RAFT_FOLLOWER && node->heard_term == raft->current_term;
    return current ? raft->follower_state.current_leader.id : 0;
}

void trace_init(struct node* node,
                const struct raft_snapshot* snapshot,
                const struct raft_entry* last) {
    const struct raft_snapshot base = snapshot ? *snapshot : (struct raft_snapshot){0};
    node->traced.commit = node->traced.applied = base.index;
    squall_tell(node->host,
                "init",
                "\"term\":%llu,\"vote\":%llu,\"snapshot_term\":%llu,\"snapshot_index\":%llu,"
                "\"last_term\":%llu,\"last_index\":%llu,\"hash\":" HASH,
                node->disk.term,
                node->disk.vote,
                base.term,
                base.index,
                last ? last->term : base.term,
                node->disk.end - 1,
                snapshot ? store_hash_of(&snapshot->bufs[0]) : 0);
}

static void trace_role(struct node* node) {
    static const char pre_candidate[] = "pre_candidate";
    static const char* const roles[] = {
        [RAFT_FOLLOWER] = "follower", [RAFT_CANDIDATE] = "candidate", [RAFT_LEADER] = "leader"};
    const struct raft* raft = &node->raft;
    struct traced* traced = &node->traced;
    const bool polls = raft->state == RAFT_CANDIDATE && raft->candidate_state.in_pre_vote;
    const char* role = polls ? pre_candidate : roles[raft->state];
    const raft_id leader = known_leader(node);
    if (role == traced->role && raft->current_term == traced->term && leader == traced->leader) {
        return;
    }
    traced->role = role;
    traced->term = raft->current_term;
    traced->leader = leader;
    squall_tell(node->host,
                "role",
                "\"role\":\"%s\",\"term\":%llu,\"leader\":%llu",
                role,
                traced->term,
                leader);
}

static void trace_commit(struct node* node) {
    const struct raft* raft = &node->raft;
    if (raft->commit_index == node->traced.commit) {
        return;
    }
    node->traced.commit = raft->commit_index;
    squall_buffer* out = squall_begin(node->host, "squall", "commit");
    squall_printf(
        out, ",\"index\":%llu,\"term\":%llu,\"match\":{", raft->commit_index, raft->current_term);
    const char* comma = "";
    for (unsigned i = 0; raft->state == RAFT_LEADER && i < raft->configuration.n; ++i) {
        const struct raft_server* server = &raft->configuration.servers[i];
        if (server->role == RAFT_VOTER) {
            // A leader sets its own match only when it has written something in its term.
            const raft_index match = server->id == raft->id ? raft->last_stored : match_at(raft, i);
            squall_printf(out, "%s\"%llu\":%llu", comma, server->id, match);
            comma = ",";
        }
    }
    squall_puts(out, "}");
    squall_end(node->host);
}

void trace_applied(struct node* node, raft_index index) {
    struct traced* traced = &node->traced;
    for (; traced->applied < index; ++traced->applied) {
        const char* comma = traced->unreported++ > 0 ? "," : "";
        squall_printf(&traced->terms, "%s%llu", comma, term_at(&node->raft, traced->applied + 1));
        squall_printf(&traced->hashes, "%s" HASH, comma, node->store.hash);
    }
}

static void trace_apply(struct node* node) {
    struct traced* traced = &node->traced;
    // Barriers and configurations bypass the state machine.
    trace_applied(node, node->raft.last_applied);
    if (traced->unreported == 0) {
        return;
    }
    squall_tell(node->host,
                "apply",
                "\"first\":%llu,\"terms\":[%.*s],\"hashes\":[%.*s]",
                traced->applied + 1 - traced->unreported,
                SQUALL_TEXT(traced->terms),
                SQUALL_TEXT(traced->hashes));
    traced->unreported = traced->terms.size = traced->hashes.size = 0;
}

void trace_changes(struct node* node) {
    if (node->raft.state != RAFT_UNAVAILABLE) {
        trace_role(node);
        trace_commit(node);
        trace_apply(node);
    }
}

void trace_append(struct node* node, raft_index first, const struct raft_entry* entries, size_t n) {
    trace_role(node);
    squall_buffer* out = squall_begin(node->host, "squall", "append");
    squall_printf(out, ",\"first\":%llu,\"terms\":[", first);
    for (size_t i = 0; i < n; ++i) {
        squall_printf(out, "%s%llu", i > 0 ? "," : "", entries[i].term);
    }
    squall_puts(out, "]");
    squall_end(node->host);
}

void trace_snapshot(struct node* node, const struct raft_snapshot* snapshot, bool installed) {
    squall_tell(node->host,
                "snapshot",
                "\"installed\":%s,\"term\":%llu,\"index\":%llu,\"hash\":" HASH,
                installed ? "true" : "false",
                snapshot->term,
                snapshot->index,
                store_hash_of(&snapshot->bufs[0]));
    if (installed) {
        node->traced.applied = snapshot->index;
    }
}

void trace_close(struct node* node) {
    free(node->traced.terms.data);
    free(node->traced.hashes.data);
    free(node->traced.members.data);
}
