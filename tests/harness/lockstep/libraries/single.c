// single.py with the C host library.
#include "squall_store.h"
#include "squall_trace.h"

struct single {
    squall_store store;
    squall_tracer tracer;
    squall_buffer unapplied;
    squall_position base, last;
    unsigned long long term;
    bool syncs;
};

static void count_term(void* user, squall_reader record) {
    (void)record;
    ++((struct single*)user)->term;
}

static void add_unapplied(struct single* self, squall_json command) {
    squall_put_number(&self->unapplied, self->last.term);
    squall_put_bytes(&self->unapplied, command.data, command.size);
}

static void replay(void* user, squall_reader record) {
    struct single* self = user;
    self->last.term = squall_get_number(&record);
    self->last.index = squall_get_number(&record);
    if (squall_get_number(&record)) {
        self->base = self->last;
        squall_store_decode(&self->store, record);
    } else {
        add_unapplied(self, record);
    }
}

/// Appends the command, or replaces the log by a snapshot if it is null.
static void save(squall_node* node, const char* file, const squall_json* command) {
    struct single* self = node->user;
    squall_buffer out = {0};
    const size_t begin = squall_begin_record(&out);
    squall_put_number(&out, self->term);
    squall_put_number(&out, self->last.index);
    squall_put_number(&out, !command);
    if (command) {
        squall_put(&out, command->data, command->size);
        squall_end_record(&out, begin);
        squall_write(node, file, out.data, out.size);
    } else {
        squall_store_encode(&self->store, &out);
        squall_end_record(&out, begin);
        squall_log_replace(node, file, squall_reader_of(&out));
    }
    free(out.data);
}

static squall_response execute(squall_node* node, squall_json command) {
    struct single* self = node->user;
    const squall_position last = self->last = (squall_position){self->term, self->last.index + 1};
    squall_trace_append(&self->tracer, last.index, (squall_numbers){&last.term, 1});
    save(node, "log", &command);
    if (self->syncs) {
        squall_sync(node, "log", 0);
    }
    squall_trace_durable(&self->tracer, last);
    squall_trace_commit(&self->tracer, last.index, last.term, &(squall_match){1, last.index}, 1);
    add_unapplied(self, command);
    squall_response response = {0};
    for (squall_reader in = squall_reader_of(&self->unapplied); in.size > 0;) {
        const squall_position entry = {squall_get_number(&in), self->tracer.applied + 1};
        response = squall_store_apply(&self->store, squall_get_bytes(&in));
        squall_trace_apply(&self->tracer, entry, self->store.hash);
    }
    self->unapplied.size = 0;
    squall_trace_flush(&self->tracer);
    if (last.index % 10 == 0) {
        save(node, "log", NULL);
        squall_trace_snapshot(&self->tracer, false, last, self->store.hash);
    }
    return response;
}

static uint64_t step(squall_node* node) {
    struct single* self = node->user;
    const squall_numbers voters = {&(unsigned long long){1}, 1}, none = {0};
    squall_trace_configuration(&self->tracer, 0, voters, none, none);
    squall_trace_members(&self->tracer, voters, none, false);
    squall_trace_hard_state(&self->tracer, self->term, 1);
    squall_trace_role(&self->tracer, "leader", self->term, 1);
    return SQUALL_NEVER;
}

static void start(squall_node* node, squall_json body) {
    struct single* self = node->user = calloc(1, sizeof *self);
    const squall_json no_op = {"{}", 2};
    self->tracer.node = node;
    self->syncs = squall_true_at(squall_field(body, "settings"), "syncs");
    squall_log_open(node, squall_field(body, "files"), "terms", count_term);
    squall_log_open(node, squall_field(body, "files"), "log", replay);
    squall_sync(node, NULL, 0);
    squall_trace_init(
        &self->tracer, self->term, self->term > 0, self->base, self->last, self->store.hash);
    ++self->term;
    save(node, "terms", &no_op);
    squall_sync(node, "terms", 0);
    step(node);
    execute(node, no_op);
}

static void receive(squall_node* node, const squall_message* message) {
    if (!squall_is(message->src, "squall")) {
        const squall_client client = squall_client_of(message);
        const squall_response refusal = {.error = squall_unavailable};
        squall_respond(node, &client, node->apply_stalled ? refusal : execute(node, message->body));
    }
}

static void stop(squall_node* node) {
    struct single* self = node->user;
    squall_store_clear(&self->store);
    squall_tracer_free(&self->tracer);
    free(self->unapplied.data);
    free(self);
}

int main(int count, char** arguments) {
    char hello[1024];
    snprintf(hello, sizeof hello, SQUALL_STORE_WORKLOADS ",%s", arguments[count - 1]);
    return squall_serve(&(squall_host){hello, start, receive, step, stop});
}
