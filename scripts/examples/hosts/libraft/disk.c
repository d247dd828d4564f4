// The storage half of raft_io, on two files of checksummed records.
//
// "state" has a record for each change of term or vote. As in the libuv backend, these block.
// "log" has at most one snapshot and then entries; an entry replaces all from its index on. A new
// snapshot replaces the whole file. Writes to the log run in the background, one at a time and in
// order, and appends that have waited share one sync.
#include "node.h"

static const char state_file[] = "state";
static const char log_file[] = "log";
static const char new_log_file[] = "log.new";

/// A record of the log begins with the entry's index, or with this.
enum { snapshot_mark = 0 };

enum { background = 1 };  ///< The id of the only sync under way.

/// Exactly one of the three requests is set.
struct job {
    struct job* next;
    struct raft_io_append* append;
    const struct raft_entry* entries;
    raft_index first;
    unsigned count;
    struct raft_io_snapshot_put* put;
    const struct raft_snapshot* snapshot;
    unsigned trailing;  ///< 0 for a snapshot from the leader, which replaces all entries.
    bool renamed;
    struct raft_io_snapshot_get* get;
};

/// Where that entry's record begins in disk->entries.
static size_t offset_of(const struct disk* disk, raft_index index) {
    if (index >= disk->end) {
        return disk->entries.size;
    }
    squall_reader in = squall_reader_of(&disk->entries), record;
    for (raft_index at = disk->first; at < index; ++at) {
        squall_get_record(&in, &record);
    }
    return disk->entries.size - in.size;
}

/// Returns the offset of the new record in disk->entries.
static size_t add_entry(struct disk* disk, raft_index index, const struct raft_entry* entry) {
    const size_t offset = disk->entries.size = offset_of(disk, index);
    if (offset == 0) {
        disk->first = index;
    }
    disk->end = index + 1;
    const size_t begin = squall_begin_record(&disk->entries);
    squall_put_number(&disk->entries, index);
    put_entry(&disk->entries, entry);
    squall_end_record(&disk->entries, begin);
    return offset;
}

static void recover_state(void* node, squall_reader record) {
    struct disk* disk = &((struct node*)node)->disk;
    disk->term = squall_get_number(&record);
    disk->vote = squall_get_number(&record);
}

static void recover_log(void* node, squall_reader record) {
    struct disk* disk = &((struct node*)node)->disk;
    const squall_reader whole = record;
    const raft_index index = squall_get_number(&record);
    if (index == snapshot_mark) {
        const size_t begin = squall_begin_record(&disk->snapshot);
        squall_put(&disk->snapshot, whole.data, whole.size);
        squall_end_record(&disk->snapshot, begin);
        disk->first = disk->end = squall_get_number(&record) + 1;
    } else {
        const struct raft_entry entry = get_entry(&record, NULL);
        add_entry(disk, index, &entry);
    }
}

static struct raft_snapshot* load_snapshot(const struct disk* disk) {
    squall_reader in = squall_reader_of(&disk->snapshot), record;
    if (!squall_get_record(&in, &record)) {
        return NULL;
    }
    squall_get_number(&record);
    struct raft_snapshot* snapshot = raft_malloc(sizeof *snapshot);
    *snapshot = get_snapshot(&record);
    return snapshot;
}

static int load(struct raft_io* io,
                raft_term* term,
                raft_id* vote,
                struct raft_snapshot** snapshot,
                raft_index* first,
                struct raft_entry** entries,
                size_t* count) {
    struct disk* disk = &((struct node*)io->impl)->disk;
    *term = disk->term;
    *vote = disk->vote;
    *snapshot = load_snapshot(disk);
    *first = disk->first;
    *count = disk->end - disk->first;
    *entries = NULL;
    disk->next = disk->end;
    if (*count > 0) {
        *entries = raft_calloc(*count, sizeof **entries);
        const struct raft_buffer batch = copy_bytes(squall_reader_of(&disk->entries));
        squall_reader in = {batch.base, batch.len}, record;
        for (size_t i = 0; squall_get_record(&in, &record); ++i) {
            squall_get_number(&record);
            (*entries)[i] = get_entry(&record, batch.base);
        }
    }
    trace_init(io->impl, *snapshot, *count > 0 ? &(*entries)[*count - 1] : NULL);
    return 0;
}

static void write_state(struct node* node, raft_term term, raft_id vote) {
    node->disk.term = term;
    node->disk.vote = vote;
    node->scratch.size = 0;
    const size_t begin = squall_begin_record(&node->scratch);
    squall_put_number(&node->scratch, term);
    squall_put_number(&node->scratch, vote);
    squall_end_record(&node->scratch, begin);
    squall_write(node->host, state_file, node->scratch.data, node->scratch.size);
    squall_sync(node->host, state_file, 0);
}

static int set_state(struct node* node, raft_term term, raft_id vote) {
    write_state(node, term, vote);
    squall_trace_hard_state(&node->tracer, term, vote);
    return 0;
}

static int set_term(struct raft_io* io, raft_term term) {
    struct node* node = io->impl;
    return node->workarounds.vote && term == node->disk.term ? 0 : set_state(node, term, 0);
}

static int set_vote(struct raft_io* io, raft_id vote) {
    struct node* node = io->impl;
    return set_state(node, node->disk.term, vote);
}

/// The entry is written last, so that an interrupted bootstrap is repeated.
static int bootstrap(struct raft_io* io, const struct raft_configuration* configuration) {
    struct node* node = io->impl;
    struct disk* disk = &node->disk;
    if (disk->end > 1) {
        return RAFT_CANTBOOTSTRAP;
    }
    struct raft_entry entry = {.term = 1, .type = RAFT_CHANGE};
    const int status = raft_configuration_encode(configuration, &entry.buf);
    if (status != 0) {
        return status;
    }
    write_state(node, 1, 0);
    add_entry(disk, 1, &entry);
    raft_free(entry.buf.base);
    squall_write(node->host, log_file, disk->entries.data, disk->entries.size);
    squall_sync(node->host, log_file, 0);
    return 0;
}

static void enqueue(struct disk* disk, struct job job) {
    struct job* queued = raft_malloc(sizeof *queued);
    *queued = job;
    *(disk->jobs ? &disk->last_job->next : &disk->jobs) = queued;
    disk->last_job = queued;
}

static int append(struct raft_io* io,
                  struct raft_io_append* request,
                  const struct raft_entry entries[],
                  unsigned count,
                  raft_io_append_cb callback) {
    struct node* node = io->impl;
    struct disk* disk = &node->disk;
    request->cb = callback;
    trace_append(node, disk->next, entries, count);
    enqueue(
        disk,
        (struct job){.append = request, .entries = entries, .first = disk->next, .count = count});
    disk->next += count;
    return 0;
}

/// libraft truncates only to append, and the first new record implies the truncation.
static int truncate_log(struct raft_io* io, raft_index index) {
    ((struct node*)io->impl)->disk.next = index;
    return 0;
}

static int snapshot_put(struct raft_io* io,
                        unsigned trailing,
                        struct raft_io_snapshot_put* request,
                        const struct raft_snapshot* snapshot,
                        raft_io_snapshot_put_cb callback) {
    struct disk* disk = &((struct node*)io->impl)->disk;
    request->cb = callback;
    enqueue(disk, (struct job){.put = request, .snapshot = snapshot, .trailing = trailing});
    if (trailing == 0) {
        disk->next = snapshot->index + 1;
    }
    return 0;
}

static int snapshot_get(struct raft_io* io,
                        struct raft_io_snapshot_get* request,
                        raft_io_snapshot_get_cb callback) {
    struct disk* disk = &((struct node*)io->impl)->disk;
    request->cb = callback;
    struct job* job = raft_malloc(sizeof *job);
    *job = (struct job){.next = disk->reads, .get = request};
    disk->reads = job;
    return 0;
}

bool disk_call_back(struct node* node) {
    struct job* job = node->disk.reads;
    if (!job || node->host->storage_stalled) {
        return false;
    }
    node->disk.reads = job->next;
    struct raft_snapshot* snapshot = load_snapshot(&node->disk);
    job->get->cb(job->get, snapshot, snapshot ? 0 : RAFT_NOTFOUND);
    raft_free(job);
    return true;
}

static void write_entries(struct node* node) {
    struct disk* disk = &node->disk;
    squall_buffer* out = &node->scratch;
    out->size = 0;
    for (const struct job* job = disk->jobs; job && job->append; job = job->next) {
        for (unsigned i = 0; i < job->count; ++i) {
            const size_t offset = add_entry(disk, job->first + i, &job->entries[i]);
            squall_put(out, disk->entries.data + offset, disk->entries.size - offset);
        }
        ++disk->running;
    }
    squall_write(node->host, log_file, out->data, out->size);
    squall_sync(node->host, log_file, background);
}

/// Replaces the content of `out`.
static void record_snapshot(squall_buffer* out, const struct raft_snapshot* snapshot) {
    out->size = 0;
    const size_t begin = squall_begin_record(out);
    squall_put_number(out, snapshot_mark);
    put_snapshot(out, snapshot);
    squall_end_record(out, begin);
}

static void write_new_log(struct node* node, const struct job* job) {
    struct disk* disk = &node->disk;
    const raft_index after = job->snapshot->index + 1;
    if (job->trailing == 0) {
        disk->entries.size = 0;
        disk->first = disk->end = after;
    } else if (after > disk->first + job->trailing) {
        const size_t dropped = offset_of(disk, after - job->trailing);
        disk->entries.size -= dropped;
        memmove(disk->entries.data, disk->entries.data + dropped, disk->entries.size);
        disk->first = after - job->trailing;
    }
    squall_buffer* out = &node->scratch;
    record_snapshot(out, job->snapshot);
    squall_put(out, disk->entries.data, disk->entries.size);
    squall_write(node->host, new_log_file, out->data, out->size);
    squall_sync(node->host, new_log_file, background);
    disk->running = 1;
}

void disk_flush(struct node* node) {
    const struct job* job = node->disk.jobs;
    if (!job || node->disk.running > 0 || node->host->storage_stalled) {
        return;
    }
    if (job->append) {
        write_entries(node);
    } else {
        write_new_log(node, job);
    }
}

static void finish(struct node* node, const struct job* job) {
    if (job->append) {
        job->append->cb(job->append, 0);
        return;
    }
    record_snapshot(&node->disk.snapshot, job->snapshot);
    trace_snapshot(node, job->snapshot, job->trailing == 0);
    job->put->cb(job->put, 0);
}

void disk_synced(struct node* node) {
    struct disk* disk = &node->disk;
    if (disk->jobs->put && !disk->jobs->renamed) {
        disk->jobs->renamed = true;
        squall_tell(node->host, "rename", "\"file\":\"%s\",\"to\":\"%s\"", new_log_file, log_file);
        squall_sync(node->host, NULL, background);
        return;
    }
    if (disk->jobs->append) {
        const struct job* last = disk->jobs;
        for (unsigned i = 1; i < disk->running; ++i) {
            last = last->next;
        }
        const raft_term term = last->entries[last->count - 1].term;
        squall_trace_durable(&node->tracer, (squall_position){term, disk->end - 1});
    }
    for (; disk->running > 0; --disk->running) {
        struct job* job = disk->jobs;
        disk->jobs = job->next;
        finish(node, job);
        raft_free(job);
        trace_changes(node);
    }
}

void disk_open(struct node* node, squall_json files) {
    node->disk.first = node->disk.end = 1;
    if (squall_field(files, new_log_file).size > 0) {
        squall_tell(node->host, "remove", "\"file\":\"%s\"", new_log_file);
    }
    squall_log_open(node->host, files, state_file, recover_state);
    squall_log_open(node->host, files, log_file, recover_log);
    squall_sync(node->host, NULL, 0);
    node->io.load = load;
    node->io.bootstrap = bootstrap;
    node->io.set_term = set_term;
    node->io.set_vote = set_vote;
    node->io.append = append;
    node->io.truncate = truncate_log;
    node->io.snapshot_put = snapshot_put;
    node->io.snapshot_get = snapshot_get;
}

void disk_close(struct node* node) {
    free(node->disk.snapshot.data);
    free(node->disk.entries.data);
}
