// Files of checksummed records, and an encoding for their content.
//
// A log survives torn and zeroed writes. It takes any damage for the end of the file, so a host
// that uses it must not declare `bit-flip`.
#ifndef SQUALL_LOG_H
#define SQUALL_LOG_H

#include <assert.h>

#include "squall_host.h"

/// Unread bytes. Reading beyond them yields zeros and empty byte strings.
typedef squall_json squall_reader;

static inline squall_reader squall_reader_of(const squall_buffer* buffer) {
    const squall_reader reader = {buffer->data, buffer->size};
    return reader;
}

static inline squall_reader squall_take_(squall_reader* in, size_t size) {
    const squall_reader taken = {in->data, size <= in->size ? size : 0};
    if (taken.size > 0) {
        in->data += taken.size;
        in->size -= taken.size;
    }
    return taken;
}

static inline void squall_put_number(squall_buffer* out, uint64_t number) {
    do {
        const unsigned char byte = (unsigned char)((number & 127) | (number > 127 ? 128 : 0));
        squall_put(out, &byte, 1);
        number >>= 7;
    } while (number != 0);
}

static inline uint64_t squall_get_number(squall_reader* in) {
    uint64_t number = 0;
    for (unsigned shift = 0; shift < 64 && in->size > 0; shift += 7) {
        const uint64_t byte = (unsigned char)*squall_take_(in, 1).data;
        number |= (byte & 127) << shift;
        if (byte < 128) {
            break;
        }
    }
    return number;
}

static inline void squall_put_bytes(squall_buffer* out, const void* data, size_t size) {
    squall_put_number(out, size);
    squall_put(out, data, size);
}

static inline squall_reader squall_get_bytes(squall_reader* in) {
    return squall_take_(in, squall_get_number(in));
}

/// Continues an FNV-1a hash. The inversions keep a run of zeros from hashing to zero.
static inline uint64_t squall_hash(uint64_t hash, const void* data, size_t size) {
    hash = ~hash;
    for (size_t i = 0; i < size; ++i) {
        hash = (hash ^ ((const unsigned char*)data)[i]) * 0x100000001b3u;
    }
    return ~hash;
}

/// The low half is the length, and the high half is the checksum.
static inline uint64_t squall_record_header_(const char* content, size_t size) {
    const uint64_t hash = squall_hash(0, content, size);
    return (hash ^ hash >> 32) << 32 | size;
}

/// The bytes put between this call and squall_end_record, at least one, become a record. Pass the
/// result to that function, and append the buffer to the file with squall_write.
static inline size_t squall_begin_record(squall_buffer* out) {
    squall_reserve(out, sizeof(uint64_t));
    return out->size += sizeof(uint64_t);
}

static inline void squall_end_record(squall_buffer* out, size_t begin) {
    assert(out->size > begin);
    const uint64_t header = squall_record_header_(out->data + begin, out->size - begin);
    memcpy(out->data + begin - sizeof header, &header, sizeof header);
}

/// Returns false, and consumes nothing, unless an intact record follows.
static inline bool squall_get_record(squall_reader* in, squall_reader* content) {
    uint64_t header = 0;
    if (in->size < sizeof header) {
        return false;
    }
    squall_reader rest = *in;
    memcpy(&header, squall_take_(&rest, sizeof header).data, sizeof header);
    *content = squall_take_(&rest, header & UINT32_MAX);
    if (content->size == 0 || squall_record_header_(content->data, content->size) != header) {
        return false;
    }
    *in = rest;
    return true;
}

/// Passes each record of the file to `replay`; `files` is that field of `start`. Creates the file
/// or cuts off its damaged tail, and syncs it, because a kill may have left records unsynced.
/// After opening all logs, make their names durable with squall_sync(node, NULL, 0).
static inline void squall_log_open(squall_node* node,
                                   squall_json files,
                                   const char* file,
                                   void (*replay)(void* user, squall_reader record)) {
    const squall_json encoded = squall_field(files, file);
    squall_buffer bytes = {NULL, 0, 0};
    bytes.size = squall_decode(encoded, squall_reserve(&bytes, encoded.size));
    squall_reader in = squall_reader_of(&bytes), record;
    while (squall_get_record(&in, &record)) {
        replay(node->user, record);
    }
    if (encoded.size == 0) {
        squall_write(node, file, "", 0);
    } else if (in.size > 0) {
        squall_tell(node, "truncate", "\"file\":\"%s\",\"size\":%zu", file, bytes.size - in.size);
    }
    squall_sync(node, file, 0);
    free(bytes.data);
}

/// Replaces all records atomically and durably, which blocks the node.
static inline void squall_log_replace(squall_node* node, const char* file, squall_reader records) {
    squall_buffer name = {NULL, 0, 0};
    squall_printf(&name, "%s.new", file);
    // An interrupted replacement may have left this file.
    squall_write(node, name.data, "", 0);
    squall_tell(node, "truncate", "\"file\":\"%s\",\"size\":0", name.data);
    squall_write(node, name.data, records.data, records.size);
    squall_sync(node, name.data, 0);
    squall_tell(node, "rename", "\"file\":\"%s\",\"to\":\"%s\"", name.data, file);
    squall_sync(node, NULL, 0);
    free(name.data);
}

#endif
