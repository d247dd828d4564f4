// Membership changes and leadership transfers. A learner is libraft's stand-by. A spare, which
// receives nothing, is only the first step of joining and is not reported.
#include "node.h"

enum { absent = -1 };

static int role_of(const struct raft* raft, raft_id id) {
    for (unsigned i = 0; i < raft->configuration.n; ++i) {
        if (raft->configuration.servers[i].id == id) {
            return raft->configuration.servers[i].role;
        }
    }
    return absent;
}

static int wanted_role(squall_json to) {
    if (squall_is(to, "voter")) {
        return RAFT_VOTER;
    }
    return squall_is(to, "learner") ? RAFT_STANDBY : absent;
}

/// Squall repeats its requests and watches the reports, so outcomes need no handling.
static void changed(struct raft_change* request, int status) {
    (void)request;
    (void)status;
}

void members_change(struct node* node, squall_json changes) {
    struct raft* raft = &node->raft;
    // A change is safe only after the leader has committed an entry of its own term, which libraft
    // leaves to its caller.
    if (raft->state != RAFT_LEADER || is_changing(raft) ||
        term_at(raft, raft->commit_index) != raft->current_term) {
        return;
    }
    // Removals come last, so that a replacement never shrinks the cluster first.
    raft_id leaving = 0;
    for (squall_json change = {0}; squall_next(changes, &change);) {
        const raft_id id = squall_number_at(change, "node");
        const int role = role_of(raft, id);
        const int wanted = wanted_role(squall_field(change, "to"));
        if (role == wanted) {
            continue;
        }
        if (wanted == absent) {
            leaving = id;
        } else if (role == absent) {
            raft_add(raft, &node->change, id, address_of(id).text, changed);
            return;
        } else {
            raft_assign(raft, &node->change, id, wanted, changed);
            return;
        }
    }
    if (leaving != 0) {
        raft_remove(raft, &node->change, leaving, changed);
    }
}

void members_transfer(struct node* node, raft_id to) {
    if (!node->raft.transfer) {
        raft_transfer(&node->raft, &node->transfer, to, NULL);
    }
}

static void put_names(squall_buffer* out, const struct raft_configuration* members, int role) {
    const char* comma = "";
    for (unsigned i = 0; i < members->n; ++i) {
        if (members->servers[i].role == role) {
            squall_printf(out, "%s\"n%llu\"", comma, members->servers[i].id);
            comma = ",";
        }
    }
}

void members_report(struct node* node) {
    const struct raft* raft = &node->raft;
    const bool pending = raft->configuration_uncommitted_index != 0;
    // This runs in every step, so it compares a form that is cheaper than the text.
    squall_buffer* now = &node->scratch;
    now->size = 0;
    put_number(now, pending);
    for (unsigned i = 0; i < raft->configuration.n; ++i) {
        put_number(now, raft->configuration.servers[i].id);
        put_number(now, (uint64_t)raft->configuration.servers[i].role);
    }
    squall_buffer* told = &node->traced.members;
    if (now->size == told->size && memcmp(now->data, told->data, now->size) == 0) {
        return;
    }
    told->size = 0;
    squall_put(told, now->data, now->size);
    squall_buffer* out = squall_begin(node->host, "squall", "members");
    squall_puts(out, ",\"voters\":[");
    put_names(out, &raft->configuration, RAFT_VOTER);
    squall_puts(out, "],\"learners\":[");
    put_names(out, &raft->configuration, RAFT_STANDBY);
    squall_printf(out, "],\"pending\":%s", pending ? "true" : "false");
    squall_end(node->host);
}
