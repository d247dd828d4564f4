// The host's side of Squall's lock-step protocol (docs/reference/lockstep.md), for C11 and C++17.
//
// Include this, fill in a squall_host and return squall_serve(&host) from main. There is no
// global state, so any number of source files may include it. Nothing else may write to standard
// output. A failed allocation aborts. The optional squall_store.h, squall_log.h and squall_trace.h
// add a state machine, a checksummed log and trace events.
#ifndef SQUALL_HOST_H
#define SQUALL_HOST_H

#include <errno.h>
#include <unistd.h>

#include <stdarg.h>
#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#ifdef __GNUC__
#define SQUALL_PRINTF(at) __attribute__((format(printf, at, at + 1)))
#else
#define SQUALL_PRINTF(at)
#endif

/// The two arguments that "%.*s" needs for a squall_json or a squall_buffer.
#define SQUALL_TEXT(text) (int)(text).size, ((text).size ? (text).data : "")

/// A `wake` for a node that has no deadline.
#define SQUALL_NEVER UINT64_MAX

/// Growing bytes. All zero is empty; release with free(buffer.data).
typedef struct squall_buffer {
    char* data;
    size_t size, capacity;
} squall_buffer;

/// Returns room for `size` more bytes at the end, which do not count yet.
static inline char* squall_reserve(squall_buffer* buffer, size_t size) {
    if (!buffer->data || buffer->capacity - buffer->size < size) {
        buffer->capacity = 2 * (buffer->size + size) + 64;
        buffer->data = (char*)realloc(buffer->data, buffer->capacity);
        if (!buffer->data) {
            abort();
        }
    }
    return buffer->data + buffer->size;
}

static inline void squall_put(squall_buffer* buffer, const void* data, size_t size) {
    if (size > 0) {
        memcpy(squall_reserve(buffer, size), data, size);
        buffer->size += size;
    }
}

static inline void squall_puts(squall_buffer* buffer, const char* text) {
    squall_put(buffer, text, strlen(text));
}

static inline void squall_vprintf(squall_buffer* buffer, const char* format, va_list arguments) {
    const size_t usual = 256;
    va_list again;
    va_copy(again, arguments);
    const size_t size = (size_t)vsnprintf(squall_reserve(buffer, usual), usual, format, arguments);
    if (size >= usual) {
        vsnprintf(squall_reserve(buffer, size + 1), size + 1, format, again);
    }
    va_end(again);
    buffer->size += size;
}

SQUALL_PRINTF(2) static inline void squall_printf(squall_buffer* buffer, const char* format, ...) {
    va_list arguments;
    va_start(arguments, format);
    squall_vprintf(buffer, format, arguments);
    va_end(arguments);
}

/// The text of one JSON value, with its quotes or brackets; size 0 if absent. It is not validated,
/// since Squall writes only valid JSON, and escapes in strings are not resolved.
typedef struct squall_json {
    const char* data;
    size_t size;
} squall_json;

/// `at` is the opening quote. A quote closes the string after an even number of backslashes.
static inline const char* squall_string_end_(const char* at, const char* end) {
    while ((at = (const char*)memchr(at + 1, '"', (size_t)(end - at - 1)))) {
        const char* escapes = at;
        while (escapes[-1] == '\\') {
            --escapes;
        }
        if ((at - escapes) % 2 == 0) {
            return at + 1;
        }
    }
    return end;
}

static inline bool squall_separates_(char c) {
    return c == ',' || c == ':' || (unsigned char)c <= ' ';
}

/// Advances `item`, which starts as {NULL, 0}, through an array. An object yields its names and
/// values in turn. Returns false at the end.
static inline bool squall_next(squall_json list, squall_json* item) {
    if (list.size < 2 || (list.data[0] != '[' && list.data[0] != '{')) {
        return false;
    }
    const char* end = list.data + list.size - 1;
    const char* at = item->data ? item->data + item->size : list.data + 1;
    while (at < end && squall_separates_(*at)) {
        ++at;
    }
    item->data = at;
    for (int depth = 0; at < end && (depth > 0 || !squall_separates_(*at));) {
        depth += (*at == '[' || *at == '{') - (*at == ']' || *at == '}');
        at = *at == '"' ? squall_string_end_(at, end) : at + 1;
    }
    item->size = (size_t)(at - item->data);
    return item->size > 0;
}

/// Whether the value is this string.
static inline bool squall_is(squall_json value, const char* text) {
    const size_t size = strlen(text);
    return value.size == size + 2 && *value.data == '"' && !memcmp(value.data + 1, text, size);
}

static inline squall_json squall_field(squall_json object, const char* name) {
    squall_json item = {NULL, 0};
    while (squall_next(object, &item)) {
        const bool wanted = squall_is(item, name);
        if (squall_next(object, &item) && wanted) {
            return item;
        }
    }
    item.size = 0;
    return item;
}

/// A non-negative integer, or the number in a name such as "n3". Anything else is 0.
static inline uint64_t squall_number(squall_json value) {
    uint64_t number = 0;
    size_t at = value.size > 2 && *value.data == '"' ? 2 : 0;
    for (; at < value.size && value.data[at] >= '0' && value.data[at] <= '9'; ++at) {
        number = number * 10 + (uint64_t)(value.data[at] - '0');
    }
    return number;
}

static inline uint64_t squall_number_at(squall_json object, const char* name) {
    return squall_number(squall_field(object, name));
}

static inline bool squall_true_at(squall_json object, const char* name) {
    const squall_json value = squall_field(object, name);
    return value.size > 0 && *value.data == 't';
}

/// Appends the bytes as a JSON string in base64.
static inline void squall_encode(squall_buffer* buffer, const void* data, size_t size) {
    const char* digits = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/";
    const unsigned char* in = (const unsigned char*)data;
    char* out = squall_reserve(buffer, (size + 2) / 3 * 4 + 2);
    *out++ = '"';
    for (size_t i = 0; i < size; i += 3) {
        const bool second = i + 1 < size, third = i + 2 < size;
        const int bits = in[i] << 16 | (second ? in[i + 1] << 8 : 0) | (third ? in[i + 2] : 0);
        *out++ = digits[bits >> 18];
        *out++ = digits[bits >> 12 & 63];
        *out++ = second ? digits[bits >> 6 & 63] : '=';
        *out++ = third ? digits[bits & 63] : '=';
    }
    *out++ = '"';
    buffer->size = (size_t)(out - buffer->data);
}

/// Decodes a string in base64 into `out`, which needs value.size bytes. Returns the size.
static inline size_t squall_decode(squall_json value, void* out) {
    // For the characters from '+' to 'z': the digit plus '0', or a space for none.
    const char* digits =
        "n   odefghijklm       0123456789:;<=>?@ABCDEFGHI      JKLMNOPQRSTUVWXYZ[\\]^_`abc";
    size_t size = 0;
    unsigned bits = 0, count = 0;
    for (size_t i = 0; i < value.size; ++i) {
        const char c = value.data[i];
        if (c < '+' || c > 'z' || digits[c - '+'] == ' ') {
            continue;
        }
        bits = bits << 6 | (unsigned)(digits[c - '+'] - '0');
        count += 6;
        if (count >= 8) {
            count -= 8;
            ((unsigned char*)out)[size++] = (unsigned char)(bits >> count);
        }
    }
    return size;
}

/// One life of a node, from `start` to `stop`.
typedef struct squall_node {
    void* user;          ///< Yours.
    char name[24];       ///< Such as "n3".
    uint64_t id;         ///< The number in its name.
    uint64_t now;        ///< Nanoseconds on its clock.
    squall_buffer* out;  ///< The effects of this step.
    uint64_t random_;
    squall_buffer inbox_;
    struct squall_node* next_;
    bool storage_stalled, apply_stalled;  ///< That part must make no progress.
    unsigned long long life_, dialed_;
} squall_node;

/// The next number of this life's own generator (SplitMix64).
static inline uint64_t squall_random(squall_node* node) {
    uint64_t bits = node->random_ += 0x9e3779b97f4a7c15u;
    bits = (bits ^ bits >> 30) * 0xbf58476d1ce4e5b9u;
    bits = (bits ^ bits >> 27) * 0x94d049bb133111ebu;
    return bits ^ bits >> 31;
}

/// Like squall_begin, on the connection of that name, or on none if it is NULL.
static inline squall_buffer* squall_begin_on(squall_node* node,
                                             const char* conn,
                                             const char* dest,
                                             const char* type) {
    squall_puts(node->out, "{\"src\":\"");
    squall_puts(node->out, node->name);
    squall_puts(node->out, "\",\"dest\":\"");
    squall_puts(node->out, dest);
    if (conn) {
        squall_puts(node->out, "\",\"conn\":\"");
        squall_puts(node->out, conn);
    }
    squall_puts(node->out, "\",\"body\":{\"type\":\"");
    squall_puts(node->out, type);
    squall_puts(node->out, "\"");
    return node->out;
}

/// Opens a line. Append further fields to the result, each after a comma, then call squall_end.
static inline squall_buffer* squall_begin(squall_node* node, const char* dest, const char* type) {
    return squall_begin_on(node, NULL, dest, type);
}

static inline void squall_end(squall_node* node) {
    squall_puts(node->out, "}}\n");
}

/// A whole line to Squall, such as a trace event. `fields` formats `"name":value,...`.
SQUALL_PRINTF(3)

static inline void squall_tell(squall_node* node, const char* type, const char* fields, ...) {
    squall_puts(squall_begin(node, "squall", type), ",");
    va_list arguments;
    va_start(arguments, fields);
    squall_vprintf(node->out, fields, arguments);
    va_end(arguments);
    squall_end(node);
}

/// Valid during the callback that receives it.
typedef struct squall_message {
    squall_json src, type, body;
    squall_json conn;  ///< The name of its connection, if it has one.
} squall_message;

/// One end of a connection, for squall_begin_on. It may be kept.
typedef struct squall_connection {
    char name[72], peer[24];
} squall_connection;

/// Dials the peer. Data may follow at once, and `connected` or `reset` reports the outcome.
static inline squall_connection squall_connect(squall_node* node, const char* peer) {
    squall_connection conn;
    snprintf(conn.name, sizeof conn.name, "%s.%llu.%llu", node->name, node->life_, ++node->dialed_);
    snprintf(conn.peer, sizeof conn.peer, "%s", peer);
    squall_begin_on(node, conn.name, peer, "connect");
    squall_end(node);
    return conn;
}

/// The message must have a connection.
static inline squall_connection squall_connection_of(const squall_message* message) {
    squall_connection conn;
    snprintf(
        conn.name, sizeof conn.name, "%.*s", (int)message->conn.size - 2, message->conn.data + 1);
    snprintf(
        conn.peer, sizeof conn.peer, "%.*s", (int)message->src.size - 2, message->src.data + 1);
    return conn;
}

/// What a response needs of its request. It may be kept.
typedef struct squall_client {
    char name[24];
    unsigned long long msg_id;
} squall_client;

static inline squall_client squall_client_of(const squall_message* request) {
    squall_client client = {{0}, squall_number_at(request->body, "msg_id")};
    const int size = (int)request->src.size - 2;
    snprintf(client.name, sizeof client.name, "%.*s", size, request->src.data + 1);
    return client;
}

/// Opens a response, like squall_begin.
static inline squall_buffer* squall_begin_reply(squall_node* node,
                                                const squall_client* client,
                                                const char* type) {
    squall_printf(squall_begin(node, client->name, type), ",\"in_reply_to\":%llu", client->msg_id);
    return node->out;
}

static inline void squall_reply_error(squall_node* node, const squall_client* client, int code) {
    squall_printf(squall_begin_reply(node, client, "error"), ",\"code\":%d", code);
    squall_end(node);
}

/// Appends to the file. Its name must need no escapes.
static inline void squall_write(squall_node* node,
                                const char* file,
                                const void* data,
                                size_t size) {
    squall_printf(squall_begin(node, "squall", "write"), ",\"file\":\"%s\",\"base64\":", file);
    squall_encode(node->out, data, size);
    squall_end(node);
}

/// Syncs the file, or the directory if `file` is NULL. With `id` 0, later effects wait for it.
/// With any other they do not, and a message `synced` brings that id back.
static inline void squall_sync(squall_node* node, const char* file, unsigned long long id) {
    squall_buffer* out = squall_begin(node, "squall", file ? "sync" : "sync_directory");
    if (file) {
        squall_printf(out, ",\"file\":\"%s\"", file);
    }
    if (id != 0) {
        squall_printf(out, ",\"id\":%llu", id);
    }
    squall_end(node);
}

typedef struct squall_host {
    /// The fields of `hello_ok` after `version`, as `"name":value,...`; or NULL.
    const char* hello;
    /// Gets the body of `start`.
    void (*start)(squall_node* node, squall_json body);
    /// Gets each message of a step, also those from Squall, such as `synced` and `action`.
    /// node->now is already that of the step.
    void (*receive)(squall_node* node, const squall_message* message);
    /// Follows the messages. Returns the next deadline, or SQUALL_NEVER.
    uint64_t (*step)(squall_node* node);
    /// Frees node->user. Its effects are discarded.
    void (*stop)(squall_node* node);
} squall_host;

static inline squall_message squall_parse_(squall_json line) {
    squall_message message;
    memset(&message, 0, sizeof message);
    for (squall_json item = {NULL, 0}; squall_next(line, &item);) {
        const squall_json name = item;
        squall_next(line, &item);
        if (squall_is(name, "src")) {
            message.src = item;
        } else if (squall_is(name, "conn")) {
            message.conn = item;
        } else if (squall_is(name, "body")) {
            message.body = item;
        }
    }
    message.type = squall_field(message.body, "type");
    return message;
}

static inline void squall_stop_(const squall_host* host, squall_node** link) {
    squall_node* node = *link;
    if (node) {
        const size_t before = node->out->size;
        host->stop(node);
        node->out->size = before;
        *link = node->next_;
        free(node->inbox_.data);
        free(node);
    }
}

static inline void squall_note_stall_(squall_node* node, squall_json stall) {
    const squall_json part = squall_field(stall, "part");
    if (squall_is(part, "storage")) {
        node->storage_stalled = squall_true_at(stall, "on");
    } else if (squall_is(part, "apply")) {
        node->apply_stalled = squall_true_at(stall, "on");
    }
}

static inline void squall_step_(const squall_host* host, squall_node* node) {
    for (size_t at = 0; at < node->inbox_.size;) {
        const squall_json line = {node->inbox_.data + at, strlen(node->inbox_.data + at)};
        const squall_message message = squall_parse_(line);
        if (squall_is(message.type, "stall") && squall_is(message.src, "squall")) {
            squall_note_stall_(node, message.body);
        }
        host->receive(node, &message);
        at += line.size + 1;
    }
    node->inbox_.size = 0;
    const unsigned long long wake = host->step(node);
    if (wake == SQUALL_NEVER) {
        squall_tell(node, "step_ok", "\"wake\":null");
    } else {
        squall_tell(node, "step_ok", "\"wake\":%llu", wake);
    }
}

static inline void squall_handle_(const squall_host* host,
                                  squall_node** link,
                                  squall_buffer* out,
                                  squall_json line) {
    const uint64_t id = squall_number_at(line, "dest");
    while (*link && (*link)->id != id) {
        link = &(*link)->next_;
    }
    squall_message message = {{NULL, 0}, {NULL, 0}, {NULL, 0}, {NULL, 0}};
    if (squall_is(squall_field(line, "src"), "squall")) {
        message = squall_parse_(line);
    }
    if (squall_is(message.type, "hello")) {
        squall_puts(out, "{\"src\":\"host\",\"dest\":\"squall\",\"body\":{\"type\":\"hello_ok\",");
        squall_printf(
            out, "\"version\":1%s%s}}\n", host->hello ? "," : "", host->hello ? host->hello : "");
    } else if (squall_is(message.type, "start")) {
        squall_stop_(host, link);
        squall_node* node = (squall_node*)calloc(1, sizeof *node);
        if (!node) {
            abort();
        }
        node->id = id;
        snprintf(node->name, sizeof node->name, "n%llu", (unsigned long long)id);
        node->now = squall_number_at(message.body, "now");
        node->out = out;
        node->random_ = squall_number_at(message.body, "seed");
        node->life_ = squall_number_at(message.body, "life");
        node->next_ = *link;
        *link = node;
        host->start(node, message.body);
    } else if (squall_is(message.type, "stop")) {
        squall_stop_(host, link);
    } else if (*link && squall_is(message.type, "step")) {
        (*link)->now = squall_number_at(message.body, "now");
        squall_step_(host, *link);
    } else if (*link) {
        // Messages wait for `step`, because only that tells the time.
        squall_put(&(*link)->inbox_, line.data, line.size);
        squall_put(&(*link)->inbox_, "", 1);
    }
}

static inline bool squall_flush_(squall_buffer* out) {
    for (size_t at = 0; at < out->size;) {
        const ssize_t written = write(STDOUT_FILENO, out->data + at, out->size - at);
        if (written < 0 && errno != EINTR) {
            return false;
        }
        at += written < 0 ? 0 : (size_t)written;
    }
    out->size = 0;
    return true;
}

/// Serves until the input ends, and returns the exit status.
static inline int squall_serve(const squall_host* host) {
    const size_t chunk = 1 << 16;
    squall_buffer in = {NULL, 0, 0}, out = {NULL, 0, 0};
    squall_node* nodes = NULL;
    bool works = true;
    for (ssize_t got; works && (got = read(STDIN_FILENO, squall_reserve(&in, chunk), chunk));) {
        if (got < 0) {
            works = errno == EINTR;
            continue;
        }
        const char* begin = in.data;
        const char* at = in.data + in.size;
        const char* end = at + got;
        for (; works && (at = (const char*)memchr(at, '\n', (size_t)(end - at))); begin = ++at) {
            const squall_json line = {begin, (size_t)(at - begin)};
            squall_handle_(host, &nodes, &out, line);
            // At once, so that an abort in a later step cannot lose this one's effects.
            works = squall_flush_(&out);
        }
        in.size = (size_t)(end - begin);
        memmove(in.data, begin, in.size);
    }
    while (nodes) {
        squall_stop_(host, &nodes);
    }
    free(in.data);
    free(out.data);
    return works ? EXIT_SUCCESS : EXIT_FAILURE;
}

#endif
