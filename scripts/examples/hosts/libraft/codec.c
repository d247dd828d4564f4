#include "codec.h"

struct address address_of(raft_id id) {
    struct address address;
    snprintf(address.text, sizeof address.text, "n%llu", id);
    return address;
}

struct raft_buffer copy_bytes(squall_reader bytes) {
    const struct raft_buffer copy = {raft_malloc(bytes.size), bytes.size};
    if (bytes.size > 0) {
        memcpy(copy.base, bytes.data, bytes.size);
    }
    return copy;
}

void put_entry(squall_buffer* out, const struct raft_entry* entry) {
    squall_put_number(out, entry->term);
    squall_put_number(out, entry->type);
    squall_put_bytes(out, entry->buf.base, entry->buf.len);
}

struct raft_entry get_entry(squall_reader* in, void* batch) {
    struct raft_entry entry = {.batch = batch};
    entry.term = squall_get_number(in);
    entry.type = (unsigned short)squall_get_number(in);
    const squall_reader bytes = squall_get_bytes(in);
    entry.buf = (struct raft_buffer){(void*)bytes.data, bytes.size};
    return entry;
}

void put_snapshot(squall_buffer* out, const struct raft_snapshot* snapshot) {
    squall_put_number(out, snapshot->index);
    squall_put_number(out, snapshot->term);
    squall_put_number(out, snapshot->configuration_index);
    squall_put_number(out, snapshot->configuration.n);
    for (unsigned i = 0; i < snapshot->configuration.n; ++i) {
        squall_put_number(out, snapshot->configuration.servers[i].id);
        squall_put_number(out, (uint64_t)snapshot->configuration.servers[i].role);
    }
    squall_put_bytes(out, snapshot->bufs[0].base, snapshot->bufs[0].len);
}

struct raft_snapshot get_snapshot(squall_reader* in) {
    struct raft_snapshot snapshot = {.bufs = raft_malloc(sizeof *snapshot.bufs), .n_bufs = 1};
    snapshot.index = squall_get_number(in);
    snapshot.term = squall_get_number(in);
    snapshot.configuration_index = squall_get_number(in);
    raft_configuration_init(&snapshot.configuration);
    for (uint64_t left = squall_get_number(in); left > 0; --left) {
        const raft_id id = squall_get_number(in);
        const int role = (int)squall_get_number(in);
        raft_configuration_add(&snapshot.configuration, id, address_of(id).text, role);
    }
    snapshot.bufs[0] = copy_bytes(squall_get_bytes(in));
    return snapshot;
}
