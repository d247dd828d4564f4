// The network half of raft_io: libraft's messages as JSON, with entries and snapshots in base64.
#include "node.h"

struct sent {
    struct sent* next;
    struct raft_io_send* request;
    int status;
};

/// As in the libuv backend, a server dials each peer and uses that connection only for sending.
struct link {
    struct link* next;
    raft_id peer;
    squall_connection connection;  ///< Its name is empty while there is none.
    raft_time retry_at;
};

static const char* const names[] = {[RAFT_APPEND_ENTRIES] = "append",
                                    [RAFT_APPEND_ENTRIES_RESULT] = "append_result",
                                    [RAFT_REQUEST_VOTE] = "vote",
                                    [RAFT_REQUEST_VOTE_RESULT] = "vote_result",
                                    [RAFT_INSTALL_SNAPSHOT] = "install_snapshot",
                                    [RAFT_TIMEOUT_NOW] = "timeout_now"};

/// An absent field reads as 0.
static void put_field(squall_buffer* out, const char* name, unsigned long long value) {
    if (value != 0) {
        squall_printf(out, ",\"%s\":%llu", name, value);
    }
}

static void put_data(squall_buffer* out, const squall_buffer* data) {
    squall_puts(out, ",\"data\":");
    squall_encode(out, data->data, data->size);
}

/// The result comes from raft_malloc.
static squall_reader get_data(squall_json body) {
    const squall_json encoded = squall_field(body, "data");
    char* data = raft_malloc(encoded.size);
    return (squall_reader){data, squall_decode(encoded, data)};
}

static void encode_append(struct node* node, const struct raft_append_entries* append) {
    squall_buffer* out = node->host->out;
    put_field(out, "term", append->term);
    put_field(out, "prev", append->prev_log_index);
    put_field(out, "prev_term", append->prev_log_term);
    put_field(out, "commit", append->leader_commit);
    put_field(out, "count", append->n_entries);
    if (append->n_entries > 0) {
        node->scratch.size = 0;
        for (unsigned i = 0; i < append->n_entries; ++i) {
            put_entry(&node->scratch, &append->entries[i]);
        }
        put_data(out, &node->scratch);
    }
}

static struct raft_append_entries decode_append(squall_json body, raft_term term) {
    struct raft_append_entries append = {.term = term,
                                         .prev_log_index = squall_number_at(body, "prev"),
                                         .prev_log_term = squall_number_at(body, "prev_term"),
                                         .leader_commit = squall_number_at(body, "commit"),
                                         .n_entries = (unsigned)squall_number_at(body, "count")};
    if (append.n_entries > 0) {
        squall_reader in = get_data(body);
        void* batch = (void*)in.data;
        append.entries = raft_calloc(append.n_entries, sizeof *append.entries);
        for (unsigned i = 0; i < append.n_entries; ++i) {
            append.entries[i] = get_entry(&in, batch);
        }
    }
    return append;
}

static void encode_install(struct node* node, struct raft_install_snapshot install) {
    const struct raft_snapshot snapshot = {
        install.last_index, install.last_term, install.conf, install.conf_index, &install.data, 1};
    node->scratch.size = 0;
    put_snapshot(&node->scratch, &snapshot);
    put_field(node->host->out, "term", install.term);
    put_data(node->host->out, &node->scratch);
}

static struct raft_install_snapshot decode_install(squall_json body, raft_term term) {
    squall_reader in = get_data(body);
    void* data = (void*)in.data;
    const struct raft_snapshot snapshot = get_snapshot(&in);
    const struct raft_install_snapshot install = {.term = term,
                                                  .last_index = snapshot.index,
                                                  .last_term = snapshot.term,
                                                  .conf = snapshot.configuration,
                                                  .conf_index = snapshot.configuration_index,
                                                  .data = snapshot.bufs[0]};
    raft_free(snapshot.bufs);
    raft_free(data);
    return install;
}

static void put_kind(squall_buffer* out, const char* kind, raft_term term) {
    squall_printf(out, ",\"raft\":{\"kind\":\"%s\",\"term\":%llu", kind, term);
}

static void put_log(squall_buffer* out, raft_index index, raft_term term) {
    squall_printf(out, ",\"log_index\":%llu,\"log_term\":%llu", index, term);
}

static void put_flag(squall_buffer* out, const char* name, bool value) {
    if (value) {
        squall_printf(out, ",\"%s\":true", name);
    }
}

/// Repeats the message for Squall's rules (docs/reference/messages.md).
static void put_standard_fields(struct node* node, const struct raft_message* message) {
    squall_buffer* out = node->host->out;
    const struct raft_append_entries* append = &message->append_entries;
    const struct raft_append_entries_result* result = &message->append_entries_result;
    const struct raft_request_vote* vote = &message->request_vote;
    switch (message->type) {
        case RAFT_APPEND_ENTRIES:
            put_kind(out, "append_request", append->term);
            put_log(out, append->prev_log_index, append->prev_log_term);
            squall_printf(out, ",\"commit\":%llu,\"entries\":[", append->leader_commit);
            for (unsigned i = 0; i < append->n_entries; ++i) {
                squall_printf(out, "%s%llu", i > 0 ? "," : "", append->entries[i].term);
            }
            squall_puts(out, "]");
            break;
        case RAFT_APPEND_ENTRIES_RESULT:
            put_kind(out, "append_response", result->term);
            // A rejection of index 0 has the same fields as a success.
            if (result->rejected == 0 && !node->rejects_zero && result->last_log_index > 0) {
                squall_printf(out, ",\"granted\":true,\"index\":%llu", result->last_log_index);
            }
            break;
        case RAFT_REQUEST_VOTE:
            put_kind(out, "vote_request", vote->term);
            put_log(out, vote->last_log_index, vote->last_log_term);
            put_flag(out, "pre_vote", vote->pre_vote);
            put_flag(out, "transfer", vote->disrupt_leader);
            break;
        case RAFT_REQUEST_VOTE_RESULT:
            put_kind(out, "vote_response", message->request_vote_result.term);
            put_flag(out, "pre_vote", is_pre_vote(&message->request_vote_result));
            put_flag(out, "granted", message->request_vote_result.vote_granted);
            break;
        case RAFT_INSTALL_SNAPSHOT:
            put_kind(out, "snapshot", message->install_snapshot.term);
            put_log(out, message->install_snapshot.last_index, message->install_snapshot.last_term);
            break;
        case RAFT_TIMEOUT_NOW:
            put_kind(out, "transfer", message->timeout_now.term);
            break;
    }
    squall_puts(out, "}");
}

static void encode(struct node* node, const char* connection, const struct raft_message* message) {
    const struct address dest = address_of(message->server_id);
    squall_buffer* out = squall_begin_on(node->host, connection, dest.text, names[message->type]);
    put_standard_fields(node, message);
    switch (message->type) {
        case RAFT_APPEND_ENTRIES:
            encode_append(node, &message->append_entries);
            break;
        case RAFT_APPEND_ENTRIES_RESULT:
            put_field(out, "term", message->append_entries_result.term);
            put_field(out, "last", message->append_entries_result.last_log_index);
            put_field(out, "rejected", message->append_entries_result.rejected);
            break;
        case RAFT_REQUEST_VOTE:
            put_field(out, "term", message->request_vote.term);
            put_field(out, "last", message->request_vote.last_log_index);
            put_field(out, "last_term", message->request_vote.last_log_term);
            put_field(out, "disrupt", message->request_vote.disrupt_leader);
            put_field(out, "pre_vote", message->request_vote.pre_vote);
            break;
        case RAFT_REQUEST_VOTE_RESULT:
            put_field(out, "term", message->request_vote_result.term);
            put_field(out, "granted", message->request_vote_result.vote_granted);
            put_field(out, "pre_vote", is_pre_vote(&message->request_vote_result));
            break;
        case RAFT_INSTALL_SNAPSHOT:
            encode_install(node, message->install_snapshot);
            break;
        case RAFT_TIMEOUT_NOW:
            put_field(out, "term", message->timeout_now.term);
            put_field(out, "last", message->timeout_now.last_log_index);
            put_field(out, "last_term", message->timeout_now.last_log_term);
            break;
    }
    squall_end(node->host);
}

/// Needs the type and the sender. libraft frees what this allocates.
static void decode(squall_json body, struct raft_message* message) {
    const raft_term term = squall_number_at(body, "term");
    switch (message->type) {
        case RAFT_APPEND_ENTRIES:
            message->append_entries = decode_append(body, term);
            break;
        case RAFT_APPEND_ENTRIES_RESULT:
            message->append_entries_result = (struct raft_append_entries_result){
                .term = term,
                .rejected = squall_number_at(body, "rejected"),
                .last_log_index = squall_number_at(body, "last")};
            break;
        case RAFT_REQUEST_VOTE:
            message->request_vote =
                (struct raft_request_vote){.term = term,
                                           .candidate_id = message->server_id,
                                           .last_log_index = squall_number_at(body, "last"),
                                           .last_log_term = squall_number_at(body, "last_term"),
                                           .disrupt_leader = squall_number_at(body, "disrupt"),
                                           .pre_vote = squall_number_at(body, "pre_vote")};
            break;
        case RAFT_REQUEST_VOTE_RESULT:
            message->request_vote_result = (struct raft_request_vote_result){
                .term = term, .vote_granted = squall_number_at(body, "granted")};
            set_pre_vote(&message->request_vote_result, squall_number_at(body, "pre_vote"));
            break;
        case RAFT_INSTALL_SNAPSHOT:
            message->install_snapshot = decode_install(body, term);
            break;
        case RAFT_TIMEOUT_NOW:
            message->timeout_now =
                (struct raft_timeout_now){.term = term,
                                          .last_log_index = squall_number_at(body, "last"),
                                          .last_log_term = squall_number_at(body, "last_term")};
            break;
    }
}

static struct link* link_to(struct node* node, raft_id peer) {
    struct link** link = &node->links;
    while (*link && (*link)->peer != peer) {
        link = &(*link)->next;
    }
    if (!*link) {
        *link = raft_calloc(1, sizeof **link);
        (*link)->peer = peer;
    }
    return *link;
}

/// Returns the status of the send. Like a write to a socket, it can succeed without arriving.
static int transmit(struct node* node, const struct raft_message* message) {
    struct link* link = node->tcp ? link_to(node, message->server_id) : NULL;
    if (link && !*link->connection.name) {
        if (node->io.time(&node->io) < link->retry_at) {
            return RAFT_NOCONNECTION;
        }
        link->connection = squall_connect(node->host, address_of(link->peer).text);
    }
    encode(node, link ? link->connection.name : NULL, message);
    return 0;
}

static void note_reset(struct node* node, const squall_message* reset) {
    struct link* link = link_to(node, squall_number(reset->src));
    if (squall_is(reset->conn, link->connection.name)) {
        *link->connection.name = 0;
        link->retry_at = node->io.time(&node->io) + node->raft.heartbeat_timeout;
    }
}

static int send_message(struct raft_io* io,
                        struct raft_io_send* request,
                        const struct raft_message* message,
                        raft_io_send_cb callback) {
    struct node* node = io->impl;
    trace_changes(node);
    struct raft_message amended = *message;
    const int status = workarounds_outgoing(node, &amended) ? transmit(node, &amended) : 0;
    request->cb = callback;
    struct sent* sent = raft_malloc(sizeof *sent);
    *sent = (struct sent){node->sent, request, status};
    node->sent = sent;
    return 0;
}

bool network_call_back(struct node* node) {
    struct sent* sent = node->sent;
    if (!sent) {
        return false;
    }
    node->sent = sent->next;
    if (sent->request->cb) {
        sent->request->cb(sent->request, sent->status);
    }
    raft_free(sent);
    return true;
}

void network_receive(struct node* node, const squall_message* line) {
    if (squall_is(line->type, "reset")) {
        note_reset(node, line);
        return;
    }
    unsigned short type = RAFT_APPEND_ENTRIES;
    while (!squall_is(line->type, names[type])) {
        if (++type > RAFT_TIMEOUT_NOW) {
            return;
        }
    }
    const raft_id sender = squall_number(line->src);
    const struct address address = address_of(sender);
    struct raft_message message = {
        .type = type, .server_id = sender, .server_address = address.text};
    decode(line->body, &message);
    if (type == RAFT_APPEND_ENTRIES || type == RAFT_INSTALL_SNAPSHOT) {
        const raft_term term = squall_number_at(line->body, "term");
        node->heard_term = term > node->heard_term ? term : node->heard_term;
    }
    if (!workarounds_incoming(node, &message)) {
        return;
    }
    const struct raft_append_entries* append = &message.append_entries;
    node->rejects_zero = type == RAFT_APPEND_ENTRIES && append->prev_log_index == 0 &&
                         append->term < node->raft.current_term && sender != known_leader(node);
    node->receiving = true;
    node->receive(&node->io, &message);
    node->receiving = node->rejects_zero = false;
}

void network_open(struct node* node) {
    node->io.send = send_message;
}
