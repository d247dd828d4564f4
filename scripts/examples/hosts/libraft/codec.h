// The binary form of libraft's values, for files and messages.
#ifndef CODEC_H
#define CODEC_H

#include <raft.h>

#include "squall_log.h"

/// A server's address is its name.
struct address {
    char text[24];
};

struct address address_of(raft_id id);

/// A copy from raft_malloc.
struct raft_buffer copy_bytes(squall_reader bytes);

void put_entry(squall_buffer* out, const struct raft_entry* entry);
/// The entry points into the input, which must lie within `batch`.
struct raft_entry get_entry(squall_reader* in, void* batch);

/// The snapshot must have one buffer.
void put_snapshot(squall_buffer* out, const struct raft_snapshot* snapshot);
/// All parts of the result come from raft_malloc.
struct raft_snapshot get_snapshot(squall_reader* in);

#endif
