// Trace events (docs/reference/trace-format.md). Declare the events that you write under `traces`.
//
// Nodes are numbers, and 0 means none. Roles, hard states, commits, configurations and members are
// written only when they change, so a host may report them after every call into its library.
#ifndef SQUALL_TRACE_H
#define SQUALL_TRACE_H

#include "squall_host.h"

/// Identifies a log entry. All zero is the position before the first one.
typedef struct squall_position {
    unsigned long long term, index;
} squall_position;

typedef struct squall_match {
    unsigned long long node, index;
} squall_match;

/// A list of terms or nodes.
typedef struct squall_numbers {
    const unsigned long long* items;
    size_t count;
} squall_numbers;

/// Zero it and set `node`; release it with squall_tracer_free.
typedef struct squall_tracer {
    squall_node* node;
    unsigned long long commit, applied;  ///< The latest reported indices.
    unsigned long long term_, vote_, role_term_, leader_, unflushed_;
    char role_[16];
    squall_buffer terms_, hashes_, configuration_, members_;
} squall_tracer;

static inline void squall_tracer_free(squall_tracer* tracer) {
    free(tracer->terms_.data);
    free(tracer->hashes_.data);
    free(tracer->configuration_.data);
    free(tracer->members_.data);
}

/// Reports the recovered state, with the hash of the snapshot. It must be the first event.
static inline void squall_trace_init(squall_tracer* tracer,
                                     unsigned long long term,
                                     unsigned long long vote,
                                     squall_position snapshot,
                                     squall_position last,
                                     unsigned long long hash) {
    tracer->term_ = term;
    tracer->vote_ = vote;
    tracer->commit = tracer->applied = snapshot.index;
    squall_tell(tracer->node,
                "init",
                "\"term\":%llu,\"vote\":%llu,\"snapshot_term\":%llu,\"snapshot_index\":%llu,"
                "\"last_term\":%llu,\"last_index\":%llu,\"hash\":\"%016llx\"",
                term,
                vote,
                snapshot.term,
                snapshot.index,
                last.term,
                last.index,
                hash);
}

/// The term and vote must be durable.
static inline void squall_trace_hard_state(squall_tracer* tracer,
                                           unsigned long long term,
                                           unsigned long long vote) {
    if (term != tracer->term_ || vote != tracer->vote_) {
        tracer->term_ = term;
        tracer->vote_ = vote;
        squall_tell(tracer->node, "hard_state", "\"term\":%llu,\"vote\":%llu", term, vote);
    }
}

/// The role is "follower", "pre_candidate", "candidate" or "leader".
static inline void squall_trace_role(squall_tracer* tracer,
                                     const char* role,
                                     unsigned long long term,
                                     unsigned long long leader) {
    if (term != tracer->role_term_ || leader != tracer->leader_ || strcmp(role, tracer->role_)) {
        snprintf(tracer->role_, sizeof tracer->role_, "%s", role);
        tracer->role_term_ = term;
        tracer->leader_ = leader;
        squall_tell(tracer->node,
                    "role",
                    "\"role\":\"%s\",\"term\":%llu,\"leader\":%llu",
                    role,
                    term,
                    leader);
    }
}

static inline void squall_list_(squall_buffer* out,
                                const char* field,
                                squall_numbers list,
                                bool as_names) {
    squall_printf(out, ",\"%s\":[", field);
    for (size_t i = 0; i < list.count; ++i) {
        squall_printf(out, as_names ? "%s\"n%llu\"" : "%s%llu", i > 0 ? "," : "", list.items[i]);
    }
    squall_puts(out, "]");
}

/// Entries of these terms replaced the log in memory from `first` on.
static inline void squall_trace_append(squall_tracer* tracer,
                                       unsigned long long first,
                                       squall_numbers terms) {
    squall_printf(squall_begin(tracer->node, "squall", "append"), ",\"first\":%llu", first);
    squall_list_(tracer->node->out, "terms", terms, false);
    squall_end(tracer->node);
}

static inline void squall_trace_durable(squall_tracer* tracer, squall_position last) {
    squall_tell(tracer->node, "durable", "\"term\":%llu,\"index\":%llu", last.term, last.index);
}

/// A leader passes the durable index of each voter, and other nodes pass none.
static inline void squall_trace_commit(squall_tracer* tracer,
                                       unsigned long long index,
                                       unsigned long long term,
                                       const squall_match* voters,
                                       size_t count) {
    if (index == tracer->commit) {
        return;
    }
    tracer->commit = index;
    squall_buffer* out = squall_begin(tracer->node, "squall", "commit");
    squall_printf(out, ",\"index\":%llu,\"term\":%llu,\"match\":{", index, term);
    for (size_t i = 0; i < count; ++i) {
        squall_printf(out, "%s\"%llu\":%llu", i > 0 ? "," : "", voters[i].node, voters[i].index);
    }
    squall_puts(out, "}");
    squall_end(tracer->node);
}

/// For a library that does not tell whom it counted. Squall takes that from the messages.
static inline void squall_trace_commit_index(squall_tracer* tracer,
                                             unsigned long long index,
                                             unsigned long long term) {
    if (index != tracer->commit) {
        tracer->commit = index;
        squall_tell(tracer->node, "commit", "\"index\":%llu,\"term\":%llu", index, term);
    }
}

/// Writes the applied entries. Call it after their commit is traced, and before the step ends.
static inline void squall_trace_flush(squall_tracer* tracer) {
    if (tracer->unflushed_ > 0) {
        squall_tell(tracer->node,
                    "apply",
                    "\"first\":%llu,\"terms\":[%.*s],\"hashes\":[%.*s]",
                    tracer->applied + 1 - tracer->unflushed_,
                    SQUALL_TEXT(tracer->terms_),
                    SQUALL_TEXT(tracer->hashes_));
        tracer->unflushed_ = tracer->terms_.size = tracer->hashes_.size = 0;
    }
}

/// Notes an entry, with the hash of the state after it, for squall_trace_flush.
static inline void squall_trace_apply(squall_tracer* tracer,
                                      squall_position entry,
                                      unsigned long long hash) {
    if (entry.index != tracer->applied + 1) {
        squall_trace_flush(tracer);
    }
    tracer->applied = entry.index;
    const char* comma = tracer->unflushed_++ > 0 ? "," : "";
    squall_printf(&tracer->terms_, "%s%llu", comma, entry.term);
    squall_printf(&tracer->hashes_, "%s\"%016llx\"", comma, hash);
}

/// Reports a snapshot that the node installed from a leader, or else took itself.
static inline void squall_trace_snapshot(squall_tracer* tracer,
                                         bool installed,
                                         squall_position last,
                                         unsigned long long hash) {
    squall_trace_flush(tracer);
    squall_tell(tracer->node,
                "snapshot",
                "\"installed\":%s,\"term\":%llu,\"index\":%llu,\"hash\":\"%016llx\"",
                installed ? "true" : "false",
                last.term,
                last.index,
                hash);
    if (installed) {
        tracer->applied = last.index;
        tracer->configuration_.size = 0;  // A configuration must follow, even an unchanged one.
    }
}

/// Stores the tag and the lists in `latest`, and returns whether that has changed it.
static inline bool squall_update_(squall_buffer* latest,
                                  unsigned long long tag,
                                  const squall_numbers* lists,
                                  size_t count) {
    const size_t before = latest->size;
    squall_put(latest, &tag, sizeof tag);
    for (size_t i = 0; i < count; ++i) {
        squall_put(latest, &lists[i].count, sizeof lists[i].count);
        squall_put(latest, lists[i].items, lists[i].count * sizeof *lists[i].items);
    }
    latest->size -= before;
    const bool changed =
        latest->size != before || memcmp(latest->data, latest->data + before, before);
    memmove(latest->data, latest->data + before, latest->size);
    return changed;
}

static inline void squall_trace_configuration(squall_tracer* tracer,
                                              unsigned long long index,
                                              squall_numbers voters,
                                              squall_numbers outgoing,
                                              squall_numbers learners) {
    const squall_numbers lists[] = {voters, outgoing, learners};
    if (squall_update_(&tracer->configuration_, index, lists, 3)) {
        squall_buffer* out = squall_begin(tracer->node, "squall", "configuration");
        squall_printf(out, ",\"index\":%llu", index);
        squall_list_(out, "voters", voters, false);
        squall_list_(out, "outgoing", outgoing, false);
        squall_list_(out, "learners", learners, false);
        squall_end(tracer->node);
    }
}

/// Reports the membership for the faults `member` and `transfer`.
static inline void squall_trace_members(squall_tracer* tracer,
                                        squall_numbers voters,
                                        squall_numbers learners,
                                        bool pending) {
    const squall_numbers lists[] = {voters, learners};
    if (squall_update_(&tracer->members_, pending, lists, 2)) {
        squall_buffer* out = squall_begin(tracer->node, "squall", "members");
        squall_list_(out, "voters", voters, true);
        squall_list_(out, "learners", learners, true);
        squall_printf(out, ",\"pending\":%s", pending ? "true" : "false");
        squall_end(tracer->node);
    }
}

#endif
