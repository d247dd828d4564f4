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
    const bool early = term_at(raft, raft->commit_index) != raft->current_term;
    if (raft->state != RAFT_LEADER || is_changing(raft) ||
        (early && node->workarounds.early_change)) {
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

/// `ids` needs room for all servers.
static squall_numbers with_role(const struct raft_configuration* members, int role, raft_id* ids) {
    size_t count = 0;
    for (unsigned i = 0; i < members->n; ++i) {
        if (members->servers[i].role == role) {
            ids[count++] = members->servers[i].id;
        }
    }
    return (squall_numbers){ids, count};
}

void members_report(struct node* node) {
    const struct raft_configuration* members = &node->raft.configuration;
    raft_id voters[members->n + 1], learners[members->n + 1];
    squall_trace_members(&node->tracer,
                         with_role(members, RAFT_VOTER, voters),
                         with_role(members, RAFT_STANDBY, learners),
                         node->raft.configuration_uncommitted_index != 0);
}
