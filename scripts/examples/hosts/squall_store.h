// The state machine of the key-value workloads.
//
// A command is the body of a client's request. Keys and values are compared as JSON text, which
// Squall writes in only one way.
#ifndef SQUALL_STORE_H
#define SQUALL_STORE_H

#include "squall_log.h"

/// The field of `hello_ok` that lists the store's workloads.
#define SQUALL_STORE_WORKLOADS \
    "\"workloads\":[\"lin-kv\",\"register\",\"lin-kv-create\",\"set\",\"append\",\"counter\"]"

enum {
    squall_not_supported = 10,
    squall_unavailable = 11,  ///< The request never takes effect.
    squall_indefinite = 13,   ///< It may still take effect.
    squall_no_such_key = 20,
    squall_precondition_failed = 22
};

typedef struct squall_pair_ {
    struct squall_pair_* next;
    squall_buffer key, value;
} squall_pair_;

/// All zero is empty; release with squall_store_clear.
typedef struct squall_store {
    squall_pair_* pairs_;  ///< Newest first, because workloads move on to new keys.
    uint64_t hash;         ///< The hash of all applied commands, for traces.
} squall_store;

/// An error code, or else a type. The value of a read is valid until the store changes.
typedef struct squall_response {
    int error;
    const char* type;
    squall_json value;
} squall_response;

static inline squall_response squall_response_(int error, const char* type) {
    const squall_response response = {error, type, {NULL, 0}};
    return response;
}

static inline void squall_respond(squall_node* node,
                                  const squall_client* client,
                                  squall_response response) {
    if (response.error != 0) {
        squall_reply_error(node, client, response.error);
        return;
    }
    squall_buffer* out = squall_begin_reply(node, client, response.type);
    if (response.value.size > 0) {
        squall_puts(out, ",\"value\":");
        squall_put(out, response.value.data, response.value.size);
    }
    squall_end(node);
}

static inline bool squall_equal_(squall_json a, squall_json b) {
    return a.size == b.size && (a.size == 0 || memcmp(a.data, b.data, a.size) == 0);
}

static inline squall_buffer* squall_find_(const squall_store* store, squall_json key) {
    for (squall_pair_* pair = store->pairs_; pair; pair = pair->next) {
        if (squall_equal_(squall_reader_of(&pair->key), key)) {
            return &pair->value;
        }
    }
    return NULL;
}

/// Inserts a pair at the link, and returns its empty value.
static inline squall_buffer* squall_insert_(squall_pair_** link, squall_json key) {
    squall_pair_* pair = (squall_pair_*)calloc(1, sizeof *pair);
    if (!pair) {
        abort();
    }
    squall_put(&pair->key, key.data, key.size);
    pair->next = *link;
    *link = pair;
    return &pair->value;
}

static inline long long squall_integer_(squall_json value) {
    const bool negative = value.size > 0 && *value.data == '-';
    squall_take_(&value, negative);
    return (negative ? -1 : 1) * (long long)squall_number(value);
}

/// Applies an `add` or `append` to a counter, set or list.
static inline void squall_extend_(squall_buffer* value, squall_json command, bool is_set) {
    const squall_json old = squall_reader_of(value);
    const squall_json delta = squall_field(command, "delta");
    const squall_json element = squall_field(command, "element");
    if (delta.size > 0) {
        value->size = 0;
        squall_printf(value, "%lld", squall_integer_(old) + squall_integer_(delta));
        return;
    }
    for (squall_json item = {NULL, 0}; is_set && squall_next(old, &item);) {
        if (squall_equal_(item, element)) {
            return;
        }
    }
    value->size -= old.size > 0;
    squall_printf(value, "%c%.*s]", old.size > 0 ? ',' : '[', SQUALL_TEXT(element));
}

/// Responds to a `read` that bypasses the log.
static inline squall_response squall_store_read(const squall_store* store, squall_json request) {
    const squall_buffer* value = squall_find_(store, squall_field(request, "key"));
    if (!value) {
        return squall_response_(squall_no_such_key, NULL);
    }
    const squall_response response = {0, "read_ok", squall_reader_of(value)};
    return response;
}

/// Executes a committed command. Anything else, such as a no-op, changes only the hash.
static inline squall_response squall_store_apply(squall_store* store, squall_json command) {
    store->hash = squall_hash(store->hash, command.data, command.size);
    const squall_json type = squall_field(command, "type");
    if (squall_is(type, "read")) {
        return squall_store_read(store, command);
    }
    const squall_json key = squall_field(command, "key");
    squall_buffer* value = squall_find_(store, key);
    const bool adds = squall_is(type, "add"), compares = squall_is(type, "cas");
    if (adds || squall_is(type, "append")) {
        squall_extend_(value ? value : squall_insert_(&store->pairs_, key), command, adds);
        return squall_response_(0, adds ? "add_ok" : "append_ok");
    }
    if (!compares && !squall_is(type, "write")) {
        return squall_response_(squall_not_supported, NULL);
    }
    if (compares && !value && !squall_true_at(command, "create_if_not_exists")) {
        return squall_response_(squall_no_such_key, NULL);
    }
    if (compares && value &&
        !squall_equal_(squall_reader_of(value), squall_field(command, "from"))) {
        return squall_response_(squall_precondition_failed, NULL);
    }
    const squall_json written = squall_field(command, compares ? "to" : "value");
    value = value ? value : squall_insert_(&store->pairs_, key);
    value->size = 0;
    squall_put(value, written.data, written.size);
    return squall_response_(0, compares ? "cas_ok" : "write_ok");
}

static inline void squall_store_clear(squall_store* store) {
    while (store->pairs_) {
        squall_pair_* pair = store->pairs_;
        store->pairs_ = pair->next;
        free(pair->key.data);
        free(pair->value.data);
        free(pair);
    }
    store->hash = 0;
}

/// Appends a snapshot to `out`.
static inline void squall_store_encode(const squall_store* store, squall_buffer* out) {
    squall_put_number(out, store->hash);
    for (const squall_pair_* pair = store->pairs_; pair; pair = pair->next) {
        squall_put_bytes(out, pair->key.data, pair->key.size);
        squall_put_bytes(out, pair->value.data, pair->value.size);
    }
}

static inline uint64_t squall_snapshot_hash(squall_reader snapshot) {
    return squall_get_number(&snapshot);
}

/// Replaces the store's content by the snapshot.
static inline void squall_store_decode(squall_store* store, squall_reader snapshot) {
    squall_store_clear(store);
    store->hash = squall_get_number(&snapshot);
    for (squall_pair_** link = &store->pairs_; snapshot.size > 0; link = &(*link)->next) {
        const squall_reader key = squall_get_bytes(&snapshot);
        const squall_reader value = squall_get_bytes(&snapshot);
        squall_put(squall_insert_(link, key), value.data, value.size);
    }
}

#endif
