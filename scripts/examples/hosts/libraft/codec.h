// The binary form of libraft's values, for files and messages.
#ifndef CODEC_H
#define CODEC_H

#include <raft.h>

#include "squall_host.h"

/// Unread bytes. Reading beyond them yields zeros and empty byte strings.
struct reader {
    const char* data;
    size_t size;
};

/// A server's address is its name.
struct address {
    char text[24];
};

struct address address_of(raft_id id);

/// Continues a hash, which may start from 0.
uint64_t hash_bytes(uint64_t hash, const void* data, size_t size);

void put_number(squall_buffer* out, uint64_t number);
uint64_t get_number(struct reader* in);

void put_bytes(squall_buffer* out, const void* data, size_t size);
struct reader get_bytes(struct reader* in);
/// A copy from raft_malloc.
struct raft_buffer copy_bytes(struct reader bytes);

void put_entry(squall_buffer* out, const struct raft_entry* entry);
/// The entry points into the input, which must lie within `batch`.
struct raft_entry get_entry(struct reader* in, void* batch);

/// The snapshot must have one buffer.
void put_snapshot(squall_buffer* out, const struct raft_snapshot* snapshot);
/// All parts of the result come from raft_malloc.
struct raft_snapshot get_snapshot(struct reader* in);

/// A record is what is put between these calls, with its length and checksum. Pass the result of
/// the first to the second.
size_t begin_record(squall_buffer* out);
void end_record(squall_buffer* out, size_t begin);
/// Returns false, and consumes nothing, unless an intact record follows.
bool get_record(struct reader* in, struct reader* content);

#endif
