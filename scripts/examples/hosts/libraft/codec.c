#include "codec.h"

enum { word_size = 4, header_size = 2 * word_size };

struct address address_of(raft_id id) {
    struct address address;
    snprintf(address.text, sizeof address.text, "n%llu", id);
    return address;
}

// FNV-1a. The inversions keep a run of zeros from hashing to zero.
uint64_t hash_bytes(uint64_t hash, const void* data, size_t size) {
    const unsigned char* bytes = data;
    hash = ~hash;
    for (size_t i = 0; i < size; ++i) {
        hash = (hash ^ bytes[i]) * 0x100000001b3u;
    }
    return ~hash;
}

void put_number(squall_buffer* out, uint64_t number) {
    do {
        const unsigned char byte = (number & 127) | (number > 127 ? 128 : 0);
        squall_put(out, &byte, 1);
        number >>= 7;
    } while (number != 0);
}

uint64_t get_number(struct reader* in) {
    uint64_t number = 0;
    for (unsigned shift = 0; shift < 64 && in->size > 0; shift += 7) {
        const unsigned char byte = (unsigned char)*in->data++;
        --in->size;
        number |= (uint64_t)(byte & 127) << shift;
        if (byte < 128) {
            break;
        }
    }
    return number;
}

static struct reader take(struct reader* in, size_t size) {
    const struct reader taken = {in->data, size <= in->size ? size : 0};
    in->data += taken.size;
    in->size -= taken.size;
    return taken;
}

void put_bytes(squall_buffer* out, const void* data, size_t size) {
    put_number(out, size);
    squall_put(out, data, size);
}

struct reader get_bytes(struct reader* in) {
    return take(in, get_number(in));
}

struct raft_buffer copy_bytes(struct reader bytes) {
    const struct raft_buffer copy = {raft_malloc(bytes.size), bytes.size};
    if (bytes.size > 0) {
        memcpy(copy.base, bytes.data, bytes.size);
    }
    return copy;
}

void put_entry(squall_buffer* out, const struct raft_entry* entry) {
    put_number(out, entry->term);
    put_number(out, entry->type);
    put_bytes(out, entry->buf.base, entry->buf.len);
}

struct raft_entry get_entry(struct reader* in, void* batch) {
    struct raft_entry entry = {.batch = batch};
    entry.term = get_number(in);
    entry.type = (unsigned short)get_number(in);
    const struct reader bytes = get_bytes(in);
    entry.buf = (struct raft_buffer){(void*)bytes.data, bytes.size};
    return entry;
}

void put_snapshot(squall_buffer* out, const struct raft_snapshot* snapshot) {
    put_number(out, snapshot->index);
    put_number(out, snapshot->term);
    put_number(out, snapshot->configuration_index);
    put_number(out, snapshot->configuration.n);
    for (unsigned i = 0; i < snapshot->configuration.n; ++i) {
        put_number(out, snapshot->configuration.servers[i].id);
        put_number(out, (uint64_t)snapshot->configuration.servers[i].role);
    }
    put_bytes(out, snapshot->bufs[0].base, snapshot->bufs[0].len);
}

struct raft_snapshot get_snapshot(struct reader* in) {
    struct raft_snapshot snapshot = {.bufs = raft_malloc(sizeof *snapshot.bufs), .n_bufs = 1};
    snapshot.index = get_number(in);
    snapshot.term = get_number(in);
    snapshot.configuration_index = get_number(in);
    raft_configuration_init(&snapshot.configuration);
    for (uint64_t left = get_number(in); left > 0; --left) {
        const raft_id id = get_number(in);
        const int role = (int)get_number(in);
        raft_configuration_add(&snapshot.configuration, id, address_of(id).text, role);
    }
    snapshot.bufs[0] = copy_bytes(get_bytes(in));
    return snapshot;
}

static void store_word(char* at, uint32_t word) {
    for (int i = 0; i < word_size; ++i) {
        at[i] = (char)(word >> 8 * i);
    }
}

static uint32_t load_word(const char* at) {
    uint32_t word = 0;
    for (int i = 0; i < word_size; ++i) {
        word |= (uint32_t)(unsigned char)at[i] << 8 * i;
    }
    return word;
}

static uint32_t checksum(const char* data, size_t size) {
    const uint64_t hash = hash_bytes(0, data, size);
    return (uint32_t)(hash ^ hash >> 32);
}

size_t begin_record(squall_buffer* out) {
    squall_reserve(out, header_size);
    return out->size += header_size;
}

void end_record(squall_buffer* out, size_t begin) {
    char* content = out->data + begin;
    store_word(content - header_size, (uint32_t)(out->size - begin));
    store_word(content - word_size, checksum(content, out->size - begin));
}

bool get_record(struct reader* in, struct reader* content) {
    if (in->size < header_size) {
        return false;
    }
    struct reader rest = *in;
    const char* header = take(&rest, header_size).data;
    *content = take(&rest, load_word(header));
    if (content->size == 0 ||
        checksum(content->data, content->size) != load_word(header + word_size)) {
        return false;
    }
    *in = rest;
    return true;
}
