// A lock-step host for libraft 0.15 and 0.22: the life, clock and event loop of each node.
#include "node.h"

enum { ns_per_ms = 1000000 };

/// The feature pre_vote is not declared: a candidate repeats a failed election without one.
static void describe(squall_buffer* hello, bool members) {
    squall_printf(
        hello,
        SQUALL_STORE_WORKLOADS
        ",\"traces\":[\"init\",\"hard_state\",\"role\",\"append\",\"durable\",\"commit\",\"apply\","
        "\"snapshot\"],"
        "\"faults\":[\"partition\",\"packet\",\"ramp\",\"pause\",\"clock\",\"kill\",\"power\","
        "\"disk\",\"transfer\",\"duplicate\",\"heal-quorum\"%s],"
        "\"features\":[\"check_quorum\",\"responses\"],"
        "\"stalls\":[\"storage\"],\"connections\":true,\"actions\":[\"barrier\",\"snapshot\"],"
        "\"setting_scopes\":{\"trailing\":\"start\",\"late_callbacks\":\"start\"},"
        "\"settings\":{\"pre_vote\":[false,true],\"trailing\":[128,1,16],"
        "\"tcp\":[false,true],\"late_callbacks\":[false,true],"
        "\"install_timeouts\":[1,2],\"catch_up_timeouts\":[1,2],\"catch_up_rounds\":[10,1],"
        "\"fix_barrier\":[true],\"fix_change\":[true],\"fix_own_term\":[true],"
        "\"fix_acks\":[true],\"fix_stored\":[true],\"fix_no_leader\":[true],"
        "\"fix_backtrack\":[true],\"fix_ahead\":[true],\"fix_first\":[true]%s},"
        "\"settings_if_absent\":{\"fix_ahead\":false,\"fix_first\":false%s},"
        "\"library\":\"libraft 0.%d\"",
        members ? ",\"member\"" : "",
        workarounds_more_settings,
        LIBRAFT_MINOR == 15 ? ",\"fix_pre_vote\":false,\"fix_timeout\":false" : "",
        LIBRAFT_MINOR);
    squall_put(hello, "", 1);
}

static raft_time time_ms(struct raft_io* io) {
    return ((struct node*)io->impl)->host->now / ns_per_ms;
}

/// libraft draws only election timeouts, of up to twice the shortest. Squall's may end earlier.
static int random_between(struct raft_io* io, int min, int max) {
    struct node* node = io->impl;
    const int span = max - min;
    return span > 0 ? min + (int)(squall_random(node->host) % (uint64_t)span) : min;
}

static int init_io(struct raft_io* io, raft_id id, const char* address) {
    (void)io;
    (void)id;
    (void)address;
    return 0;
}

static int start_io(struct raft_io* io,
                    unsigned ms,
                    raft_io_tick_cb tick,
                    raft_io_recv_cb receive) {
    struct node* node = io->impl;
    node->tick = tick;
    node->receive = receive;
    node->next_tick = time_ms(io) + ms;
    return 0;
}

static void forget_barrier(struct raft_barrier* barrier, int status) {
    (void)status;
    raft_free(barrier);
}

/// Returns whether libraft has accepted it.
static bool append_barrier(struct node* node) {
    struct raft_barrier* barrier = raft_malloc(sizeof *barrier);
    const bool accepted = raft_barrier(&node->raft, barrier, forget_barrier) == 0;
    if (!accepted) {
        raft_free(barrier);
    }
    return accepted;
}

static void begin_term(struct node* node) {
    const struct raft* raft = &node->raft;
    const bool due = raft->state == RAFT_LEADER && node->barrier_term != raft->current_term;
    if (due && node->workarounds.barrier && append_barrier(node)) {
        node->barrier_term = raft->current_term;
    }
}

/// Completes sends and reads. With late_callbacks, a step's messages and its tick come first.
static void call_back(struct node* node) {
    while (network_call_back(node) || disk_call_back(node)) {
    }
}

/// Follows every call into libraft, which expects no callback before the call has returned.
static void settle(struct node* node) {
    complete_requests(&node->raft);
    trace_changes(node);
    begin_term(node);
    if (!node->late_callbacks) {
        call_back(node);
    }
    if (node->raft.state == RAFT_UNAVAILABLE && !node->failed) {
        node->failed = true;
        squall_tell(node->host, "crashed", "\"message\":\"libraft shut itself down\"");
    }
}

static void require(int status, const char* call) {
    if (status != 0) {
        fprintf(stderr, "%s: %s\n", call, raft_strerror(status));
        abort();
    }
}

/// Returns the fallback for 0, and for a setting that a recorded input lacks.
static unsigned number_or(squall_json object, const char* name, unsigned fallback) {
    const unsigned number = (unsigned)squall_number_at(object, name);
    return number > 0 ? number : fallback;
}

static void configure(struct node* node, squall_json start) {
    struct raft* raft = &node->raft;
    const squall_json settings = squall_field(start, "settings");
    const unsigned timeout = (unsigned)squall_number_at(start, "election_max_ms");
    raft_set_heartbeat_timeout(raft, (unsigned)squall_number_at(start, "heartbeat_ms"));
    raft_set_election_timeout(raft, (unsigned)squall_number_at(start, "election_min_ms"));
    // These count election timeouts. The defaults of 30 s and 5 s would outlast the recovery bound.
    raft_set_install_snapshot_timeout(raft, timeout * number_or(settings, "install_timeouts", 1));
    raft_set_max_catch_up_round_duration(raft,
                                         timeout * number_or(settings, "catch_up_timeouts", 1));
    raft_set_max_catch_up_rounds(raft, number_or(settings, "catch_up_rounds", 10));
    node->snapshot_interval = number_or(start, "snapshot_interval", 1024);
    raft_set_snapshot_threshold(raft, node->snapshot_interval);
    // To raft_io, 0 trailing entries mean a snapshot from the leader.
    raft_set_snapshot_trailing(raft, number_or(settings, "trailing", 1));
    node->tcp = squall_true_at(settings, "tcp");
    node->late_callbacks = squall_true_at(settings, "late_callbacks");
    raft_set_pre_vote(raft, squall_true_at(settings, "pre_vote"));
#if LIBRAFT_MINOR == 22
    // The simulated disk does not report its free space.
    raft_set_capacity_threshold(raft, 0);
#endif
    workarounds_open(node, settings);
}

static void found_cluster(struct node* node, squall_json founders) {
    struct raft_configuration members;
    raft_configuration_init(&members);
    for (squall_json name = {0}; squall_next(founders, &name);) {
        const raft_id id = squall_number(name);
        require(raft_configuration_add(&members, id, address_of(id).text, RAFT_VOTER),
                "raft_configuration_add");
    }
    const int status = raft_bootstrap(&node->raft, &members);
    require(status == RAFT_CANTBOOTSTRAP ? 0 : status, "raft_bootstrap");
    raft_configuration_close(&members);
}

static void start(squall_node* host, squall_json body) {
    struct node* node = host->user = calloc(1, sizeof *node);
    require(node ? 0 : RAFT_NOMEM, "calloc");
    require(host->id > 0 ? 0 : RAFT_BADID, "a node named n0");
    node->host = node->tracer.node = host;
    heap_use(node);
    node->io = (struct raft_io){.version = 1,
                                .impl = node,
                                .init = init_io,
                                .start = start_io,
                                .time = time_ms,
                                .random = random_between};
    disk_open(node, squall_field(body, "files"));
    network_open(node);
    store_open(node, squall_field(body, "settings"));
    require(raft_init(&node->raft, &node->io, &node->fsm, host->id, address_of(host->id).text),
            "raft_init");
    configure(node, body);
    if (!squall_true_at(body, "join")) {
        found_cluster(node, squall_field(body, "node_ids"));
    }
    require(raft_start(&node->raft), "raft_start");
    settle(node);
}

/// libraft has no call for a snapshot, so its threshold is lowered until it takes one.
static void act(struct node* node, squall_json action) {
    if (squall_is(action, "snapshot")) {
        raft_set_snapshot_threshold(&node->raft, 1);
    } else {
        append_barrier(node);
    }
}

static void receive(squall_node* host, const squall_message* message) {
    struct node* node = host->user;
    if (node->failed) {
        return;
    }
    heap_use(node);
    // By sender, because a client's `append` has the name of a peer's.
    const bool from_peer = message->src.data[1] == 'n';
    if (from_peer) {
        network_receive(node, message);
    } else if (!squall_is(message->src, "squall")) {
        store_request(node, message);
    } else if (squall_is(message->type, "synced")) {
        disk_synced(node);
    } else if (squall_is(message->type, "change_members")) {
        members_change(node, squall_field(message->body, "changes"));
    } else if (squall_is(message->type, "transfer")) {
        members_transfer(node, squall_number_at(message->body, "to"));
    } else if (squall_is(message->type, "action")) {
        act(node, squall_field(message->body, "name"));
    }
    settle(node);
}

/// The first tick that can do anything. Those before it would only cost steps.
static raft_time next_useful_tick(const struct node* node) {
    const struct raft* raft = &node->raft;
    if (raft->state != RAFT_FOLLOWER || raft->transfer || node->work) {
        return node->next_tick;
    }
    const raft_time due =
        raft->election_timer_start + raft->follower_state.randomized_election_timeout;
    const raft_time period = raft->heartbeat_timeout;
    const raft_time wait = due > node->next_tick ? due - node->next_tick : 0;
    return node->next_tick + (wait + period - 1) / period * period;
}

static uint64_t step(squall_node* host) {
    struct node* node = host->user;
    heap_use(node);
    const raft_time now = time_ms(&node->io);
    if (now >= node->next_tick && !node->failed) {
        const raft_time period = node->raft.heartbeat_timeout;
        node->next_tick += ((now - node->next_tick) / period + 1) * period;
        store_finish_work(node);
        if (workarounds_allow_tick(node)) {
            node->tick(&node->io);
            settle(node);
        }
    }
    if (node->failed) {
        return SQUALL_NEVER;
    }
    call_back(node);
    members_report(node);
    disk_flush(node);
    return next_useful_tick(node) * ns_per_ms;
}

static void stop(squall_node* host) {
    struct node* node = host->user;
    heap_release(node);
    disk_close(node);
    squall_store_clear(&node->store);
    squall_tracer_free(&node->tracer);
    free(node->scratch.data);
    free(node);
}

int main(int count, char** arguments) {
    const bool members = count == 2 && strcmp(arguments[1], "--members") == 0;
    if (count > 1 && !members) {
        fprintf(stderr, "usage: %s [--members]\n", arguments[0]);
        return EXIT_FAILURE;
    }
    squall_buffer hello = {0};
    describe(&hello, members);
    const squall_host host = {hello.data, start, receive, step, stop};
    const int status = squall_serve(&host);
    free(hello.data);
    return status;
}
