// One libraft server inside the host, and what the source files offer each other.
#ifndef NODE_H
#define NODE_H

#include "codec.h"
#include "squall_store.h"
#include "squall_trace.h"
#include "version.h"

struct block;
struct job;
struct link;
struct sent;

struct disk {
    raft_term term;
    raft_id vote;
    squall_buffer snapshot;  ///< Its record in the log file, or empty.
    squall_buffer entries;   ///< The records of the entries that count in the log file.
    raft_index first, end;   ///< Of those entries; `end` is one past the last.
    raft_index next;         ///< The index of the next entry that libraft appends.
    struct job* jobs;        ///< Oldest first.
    struct job* last_job;
    unsigned running;  ///< How many of the jobs the sync under way covers.
    struct job* reads;
};

/// Which workarounds are on, and their state. See workarounds.c.
struct workarounds {
    bool own_term, acks, stored, backtrack, no_leader, vote, commit, install, stale_index, reject;
    bool barrier, early_change, ahead, first, pre_vote, timeout;
    bool stale_request;  ///< The latest message from a peer was a request of an earlier term.
    raft_term verified_term;
    raft_index verified;  ///< The log is known to match that of this term's leader up to here.
};

struct node {
    squall_node* host;
    struct raft raft;
    struct raft_io io;
    struct raft_fsm fsm;
    struct block* heap;
    squall_buffer scratch;  ///< Free for use between calls into libraft.

    raft_io_tick_cb tick;
    raft_io_recv_cb receive;
    raft_time next_tick;
    unsigned snapshot_interval;
    raft_term heard_term;    ///< The latest in which a leader has sent something.
    raft_term barrier_term;  ///< The latest in which it led and appended a barrier.
    bool receiving;          ///< libraft is handling a peer's message.
    bool rejects_zero;       ///< That message is a former leader's, and starts after index 0.
    bool failed;

    bool tcp, late_callbacks;
    struct link* links;
    struct sent* sent;                ///< Sends whose callback is due.
    struct raft_io_async_work* work;  ///< The snapshot that a thread would be encoding.
    struct raft_change change;
    struct raft_transfer transfer;

    struct disk disk;
    squall_store store;
    squall_tracer tracer;
    struct workarounds workarounds;
};

// heap.c

/// Until the next call, raft_malloc and its relatives allocate for this node.
void heap_use(struct node* node);
/// Frees all that was allocated for the node.
void heap_release(struct node* node);

// disk.c

/// Recovers from the `files` of `start`, and fills in the storage functions of node->io.
void disk_open(struct node* node, squall_json files);
void disk_synced(struct node* node);
/// Starts the next write, unless one is under way or storage is stalled.
void disk_flush(struct node* node);
/// Runs one callback that is due. Returns false if there is none.
bool disk_call_back(struct node* node);
void disk_close(struct node* node);

// network.c

void network_open(struct node* node);
/// Takes a message from a peer.
void network_receive(struct node* node, const squall_message* message);
/// Runs one callback that is due. Returns false if there is none.
bool network_call_back(struct node* node);

// store.c

void store_open(struct node* node, squall_json settings);
/// Completes an asynchronous snapshot, unless storage is stalled.
void store_finish_work(struct node* node);
void store_request(struct node* node, const squall_message* request);

// members.c

void members_change(struct node* node, squall_json changes);
void members_transfer(struct node* node, raft_id to);
/// Tells Squall the membership if it has changed.
void members_report(struct node* node);

// trace.c

/// The leader of the current term, or 0.
raft_id known_leader(struct node* node);
/// Reports the recovered state before libraft acts on it. Either pointer is null if there is none.
void trace_init(struct node* node,
                const struct raft_snapshot* snapshot,
                const struct raft_entry* last);
/// Reports changes of role, commit index and applied index. libraft has no hooks for these.
void trace_changes(struct node* node);
void trace_append(struct node* node, raft_index first, const struct raft_entry* entries, size_t n);
/// Notes that the entries up to `index` are applied and have led to the store's present hash.
void trace_applied(struct node* node, raft_index index);
void trace_snapshot(struct node* node, const struct raft_snapshot* snapshot, bool installed);

// workarounds.c

/// The settings that only this version of libraft has, as JSON members with leading commas.
extern const char workarounds_more_settings[];
void workarounds_open(struct node* node, squall_json settings);
/// May amend the message. Returns false after it has freed a message that must be dropped.
bool workarounds_incoming(struct node* node, struct raft_message* message);
/// May amend the message. Returns false to drop it.
bool workarounds_outgoing(struct node* node, struct raft_message* message);
bool workarounds_allow_tick(const struct node* node);

#endif
