// The raft_fsm, and the requests of clients. Reads go through the log too.
#include "node.h"

struct proposal {
    struct raft_apply apply;
    struct node* node;
    squall_client client;
    bool reads;
};

static int apply(struct raft_fsm* fsm, const struct raft_buffer* command, void** result) {
    static squall_response outcome;
    struct node* node = fsm->data;
    // The previous command's callback needs the outcome and the value that this one overwrites.
    complete_requests(&node->raft);
    const raft_index before = raft_last_applied(&node->raft);
    trace_applied(node, before);
    outcome = squall_store_apply(&node->store, (squall_json){command->base, command->len});
    *result = &outcome;
    trace_applied(node, before + 1);
    return 0;
}

static int snapshot(struct raft_fsm* fsm, struct raft_buffer* buffers[], unsigned* count) {
    struct node* node = fsm->data;
    raft_set_snapshot_threshold(&node->raft, node->snapshot_interval);  // An action lowers it.
    node->scratch.size = 0;
    squall_store_encode(&node->store, &node->scratch);
    *buffers = raft_malloc(sizeof **buffers);
    **buffers = copy_bytes(squall_reader_of(&node->scratch));
    *count = 1;
    return 0;
}

static int restore(struct raft_fsm* fsm, struct raft_buffer* snapshot) {
    struct node* node = fsm->data;
    squall_store_decode(&node->store, (squall_reader){snapshot->base, snapshot->len});
    raft_free(snapshot->base);
    return 0;
}

static void respond(struct raft_apply* request, int status, void* result) {
    struct proposal* proposal = request->data;
    squall_node* host = proposal->node->host;
    if (status != 0) {
        // The entry is in the log, and a later leader may still commit it.
        squall_reply_error(
            host, &proposal->client, proposal->reads ? squall_unavailable : squall_indefinite);
    } else {
        squall_respond(host, &proposal->client, *(squall_response*)result);
    }
    raft_free(proposal);
}

void store_request(struct node* node, const squall_message* request) {
    struct proposal* proposal = raft_malloc(sizeof *proposal);
    *proposal = (struct proposal){.apply.data = proposal,
                                  .node = node,
                                  .client = squall_client_of(request),
                                  .reads = squall_is(request->type, "read")};
    const struct raft_buffer command = copy_bytes(request->body);
    const int status = raft_apply(&node->raft, &proposal->apply, &command, 1, respond);
    if (status != 0) {
        const int error = status == RAFT_NOTLEADER ? squall_unavailable : squall_indefinite;
        squall_reply_error(node->host, &proposal->client, error);
        raft_free(command.base);
        raft_free(proposal);
    }
}

#if LIBRAFT_MINOR == 15

/// `snapshot` has already encoded the store.
static int snapshot_async(struct raft_fsm* fsm, struct raft_buffer* buffers[], unsigned* count) {
    (void)fsm, (void)buffers, (void)count;
    return 0;
}

static int async_work(struct raft_io* io,
                      struct raft_io_async_work* work,
                      raft_io_async_work_cb callback) {
    struct node* node = io->impl;
    assert(!node->work);
    work->cb = callback;
    node->work = work;
    return 0;
}

#endif

void store_finish_work(struct node* node) {
    struct raft_io_async_work* work = node->work;
    if (work && !node->host->storage_stalled) {
        node->work = NULL;
#if LIBRAFT_MINOR == 15
        work->cb(work, work->work(work));
#endif
    }
}

void store_open(struct node* node, squall_json settings) {
    node->fsm = (struct raft_fsm){
        .version = 1, .data = node, .apply = apply, .snapshot = snapshot, .restore = restore};
    if (squall_true_at(settings, "async_snapshots")) {
#if LIBRAFT_MINOR == 15  // 0.22 has no async_work.
        node->fsm.version = 3;
        node->fsm.snapshot_async = snapshot_async;
        node->io.version = 2;
        node->io.async_work = async_work;
#endif
    }
}
