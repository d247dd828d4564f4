// The raft_fsm: Maelstrom's key-value workloads. A command is the body of a client's request, and
// reads go through the log too. Keys and values are compared as JSON text.
#include "node.h"

enum {
    not_supported = 10,
    unavailable = 11,
    indefinite = 13,
    no_such_key = 20,
    precondition_failed = 22
};

struct pair {
    struct pair* next;
    struct raft_buffer key, value;
};

/// An error code, or else the response's type and, for a read, its value.
struct outcome {
    int error;
    const char* type;
    const struct raft_buffer* value;
};

struct proposal {
    struct raft_apply apply;
    struct node* node;
    squall_client client;
    bool reads;
};

static squall_json json_of(struct raft_buffer buffer) {
    return (squall_json){buffer.base, buffer.len};
}

static bool equal(squall_json a, squall_json b) {
    return a.size == b.size && memcmp(a.data, b.data, a.size) == 0;
}

/// Returns the link to the key's pair, or the null link at the end.
static struct pair** find(struct store* store, squall_json key) {
    struct pair** link = &store->pairs;
    while (*link && !equal(json_of((*link)->key), key)) {
        link = &(*link)->next;
    }
    return link;
}

static void assign(struct store* store, squall_json key, const char* value, size_t size) {
    struct pair* pair = *find(store, key);
    if (!pair) {
        pair = raft_malloc(sizeof *pair);
        *pair = (struct pair){store->pairs, copy_bytes((struct reader){key.data, key.size}), {0}};
        store->pairs = pair;
    }
    raft_free(pair->value.base);
    pair->value = copy_bytes((struct reader){value, size});
}

static bool contains(squall_json list, squall_json element) {
    for (squall_json item = {0}; squall_next(list, &item);) {
        if (equal(item, element)) {
            return true;
        }
    }
    return false;
}

static long long integer_of(squall_json value) {
    const bool negative = value.size > 0 && *value.data == '-';
    const squall_json digits = negative ? (squall_json){value.data + 1, value.size - 1} : value;
    return (negative ? -1 : 1) * (long long)squall_number(digits);
}

/// Writes the value after an `add` or `append` to `out`.
static void extend(squall_buffer* out, squall_json old, squall_json command, bool is_set) {
    const squall_json delta = squall_field(command, "delta");
    const squall_json element = squall_field(command, "element");
    if (delta.size > 0) {
        squall_printf(out, "%lld", integer_of(old) + integer_of(delta));
    } else if (old.size == 0) {
        squall_printf(out, "[%.*s]", SQUALL_TEXT(element));
    } else if (is_set && contains(old, element)) {
        squall_put(out, old.data, old.size);
    } else {
        squall_put(out, old.data, old.size - 1);
        squall_printf(out, ",%.*s]", SQUALL_TEXT(element));
    }
}

static struct outcome execute(struct node* node, squall_json command) {
    const squall_json type = squall_field(command, "type");
    const squall_json key = squall_field(command, "key");
    const struct pair* pair = *find(&node->store, key);
    const squall_json old = pair ? json_of(pair->value) : (squall_json){0};
    if (squall_is(type, "read")) {
        return pair ? (struct outcome){0, "read_ok", &pair->value}
                    : (struct outcome){.error = no_such_key};
    }
    const bool adds = squall_is(type, "add");
    if (adds || squall_is(type, "append")) {
        node->scratch.size = 0;
        extend(&node->scratch, old, command, adds);
        assign(&node->store, key, node->scratch.data, node->scratch.size);
        return (struct outcome){.type = adds ? "add_ok" : "append_ok"};
    }
    const bool compares = squall_is(type, "cas");
    if (!compares && !squall_is(type, "write")) {
        return (struct outcome){.error = not_supported};
    }
    if (compares && !pair && !squall_true_at(command, "create_if_not_exists")) {
        return (struct outcome){.error = no_such_key};
    }
    if (compares && pair && !equal(old, squall_field(command, "from"))) {
        return (struct outcome){.error = precondition_failed};
    }
    const squall_json value = squall_field(command, compares ? "to" : "value");
    assign(&node->store, key, value.data, value.size);
    return (struct outcome){.type = compares ? "cas_ok" : "write_ok"};
}

static int apply(struct raft_fsm* fsm, const struct raft_buffer* command, void** result) {
    static struct outcome outcome;
    struct node* node = fsm->data;
    // The previous command's callback needs the outcome and the value that this one overwrites.
    complete_requests(&node->raft);
    const raft_index before = raft_last_applied(&node->raft);
    trace_applied(node, before);
    outcome = execute(node, json_of(*command));
    *result = &outcome;
    node->store.hash = hash_bytes(node->store.hash, command->base, command->len);
    trace_applied(node, before + 1);
    return 0;
}

static int snapshot(struct raft_fsm* fsm, struct raft_buffer* buffers[], unsigned* count) {
    struct node* node = fsm->data;
    squall_buffer* out = &node->scratch;
    out->size = 0;
    put_number(out, node->store.hash);
    for (const struct pair* pair = node->store.pairs; pair; pair = pair->next) {
        put_bytes(out, pair->key.base, pair->key.len);
        put_bytes(out, pair->value.base, pair->value.len);
    }
    *buffers = raft_malloc(sizeof **buffers);
    **buffers = copy_bytes((struct reader){out->data, out->size});
    *count = 1;
    return 0;
}

uint64_t store_hash_of(const struct raft_buffer* snapshot) {
    return get_number(&(struct reader){snapshot->base, snapshot->len});
}

static int restore(struct raft_fsm* fsm, struct raft_buffer* snapshot) {
    struct store* store = &((struct node*)fsm->data)->store;
    while (store->pairs) {
        struct pair* pair = store->pairs;
        store->pairs = pair->next;
        raft_free(pair->key.base);
        raft_free(pair->value.base);
        raft_free(pair);
    }
    struct reader in = {snapshot->base, snapshot->len};
    store->hash = get_number(&in);
    for (struct pair** link = &store->pairs; in.size > 0; link = &(*link)->next) {
        *link = raft_calloc(1, sizeof **link);
        (*link)->key = copy_bytes(get_bytes(&in));
        (*link)->value = copy_bytes(get_bytes(&in));
    }
    raft_free(snapshot->base);
    return 0;
}

static void respond(struct raft_apply* request, int status, void* result) {
    struct proposal* proposal = request->data;
    squall_node* host = proposal->node->host;
    const struct outcome* outcome = result;
    if (status != 0) {
        // The entry is in the log, and a later leader may still commit it.
        squall_reply_error(host, &proposal->client, proposal->reads ? unavailable : indefinite);
    } else if (outcome->error != 0) {
        squall_reply_error(host, &proposal->client, outcome->error);
    } else {
        squall_buffer* out = squall_begin_reply(host, &proposal->client, outcome->type);
        if (outcome->value) {
            squall_puts(out, ",\"value\":");
            squall_put(out, outcome->value->base, outcome->value->len);
        }
        squall_end(host);
    }
    raft_free(proposal);
}

void store_request(struct node* node, const squall_message* request) {
    struct proposal* proposal = raft_malloc(sizeof *proposal);
    *proposal = (struct proposal){.apply.data = proposal,
                                  .node = node,
                                  .client = squall_client_of(request),
                                  .reads = squall_is(request->type, "read")};
    const struct raft_buffer command =
        copy_bytes((struct reader){request->body.data, request->body.size});
    const int status = raft_apply(&node->raft, &proposal->apply, &command, 1, respond);
    if (status != 0) {
        const int error = status == RAFT_NOTLEADER ? unavailable : indefinite;
        squall_reply_error(node->host, &proposal->client, error);
        raft_free(command.base);
        raft_free(proposal);
    }
}

void store_open(struct node* node) {
    node->fsm = (struct raft_fsm){
        .version = 1, .data = node, .apply = apply, .snapshot = snapshot, .restore = restore};
}
