//! A host that runs the crate `raft` (tikv/raft-rs) in Squall's simulator.

mod limits;
mod members;
mod node;
mod peers;
mod ready;
mod storage;

use raft::{Config, ReadOnlyOption::*};
use squall_host::{json, number, Start, Store, Value};

/// The library's options and the legal ways to call it. The first value is the default, and a
/// repeated one is sampled more often. Each `fix_` avoids a defect (docs/found.md).
fn settings() -> Value {
    let fix = [true, true, true, false];
    let rarely = Vec::from_iter((0..16).map(|sample| sample == 15));
    json!({
        "pre_vote": [true, true, false], "check_quorum": [true, true, true, false],
        "leases": rarely, "priority": [0, 0, 0, 1], "heartbeat_ticks": [1, 1, 2],
        "batch_append": [false, true], "skip_bcast_commit": [false, false, true],
        "max_inflight": [256, 1, 2, 8], "empty_log": [false, true], "max_size_per_msg": [1 << 20, 0, 300],
        "max_committed_size": [1 << 20, 1, 200], "max_uncommitted_size": [1 << 20, 1000, 300],
        // A Ready ends with `advance`, `advance_append` or `advance_append_async`.
        "advance": ["all", "append", "async", "async"],
        // One Ready has the results of several inputs.
        "batch_inputs": [false, true],
        "async_fetch": [false, false, true], "compaction_margin": [20, 0, 3],
        // Enables the action `request_snapshot`.
        "ask_snapshots": [false, true],
        // Actions that disturb no leader also happen at any time, and a fetch takes several steps.
        "stray_calls": [false, true], "slow_fetch": [false, true],
        "forwarding": [false, false, true], "follower_reads": [false, true],
        "joint": ["off", "auto", "implicit", "explicit"], "direct_voters": [false, false, true],
        // The library has to refuse overlapping changes.
        "eager_changes": [false, true],
        "fix_removed_leader": fix, "fix_nonvoter_campaign": fix, "fix_unsaved_snapshot": fix,
        "fix_overtaken_change": fix, "fix_repeated_read": fix, "fix_forwarded_twice": fix,
        "fix_empty_batch": fix, "fix_lost_commit": fix, "fix_unsaved_term": fix,
        "fix_snapshot_request": fix, "fix_priority": fix, "fix_silent_learner": fix,
        "fix_unsaved_entries": fix,
    })
}

fn config(start: &Start, applied: u64) -> Config {
    let heartbeat_tick = start.count("heartbeat_ticks") as usize;
    let tick = start.timing("heartbeat_ms").as_micros() as usize / heartbeat_tick;
    let ticks = |field| (start.timing(field).as_micros() as usize).div_ceil(tick);
    let (election_tick, max_size) = (ticks("election_min_ms"), start.count("max_size_per_msg"));
    Config {
        id: number(&start.name),
        applied,
        heartbeat_tick,
        election_tick,
        max_election_tick: ticks("election_max_ms").max(election_tick + 1) + 1,
        pre_vote: start.flag("pre_vote"),
        check_quorum: start.flag("check_quorum") || start.flag("leases"),
        read_only_option: [Safe, LeaseBased][usize::from(start.flag("leases"))],
        priority: start.count("priority") as i64,
        skip_bcast_commit: start.flag("skip_bcast_commit"),
        max_inflight_msgs: start.count("max_inflight") as usize,
        max_size_per_msg: max_size,
        max_committed_size_per_ready: start.count("max_committed_size"),
        max_uncommitted_size: start.count("max_uncommitted_size").max(max_size),
        ..Default::default()
    }
}

fn main() {
    let hello = json!({
        "library": env!("SQUALL_COMPILED_LIBRARY"),
        "workloads": Store::WORKLOADS,
        "traces": ["init", "hard_state", "role", "append", "durable", "commit", "apply", "snapshot",
            "configuration"],
        "faults": ["partition", "packet", "ramp", "pause", "clock", "kill", "power", "disk",
            "member", "transfer", "duplicate", "heal-quorum"],
        "stalls": ["storage", "apply"], "procedures": true,
        "actions": ["snapshot", "request_snapshot", "campaign", "hand_over", "unreachable", "ping",
            "resize_window", "resize_ready", "skip_commits", "free_buffers", "group_commit",
            "clear_groups", "close_window", "check_quorum", "set_priority", "abort_transfer"],
        "features": {"pre_vote": {"pre_vote": true}, "check_quorum": {"check_quorum": true},
            "stickiness": {"check_quorum": true}, "leases": {"leases": true}, "read_index": true,
            "responses": true},
        "settings": settings(),
        "settings_if_absent": {"fix_unsaved_term": false, "fix_snapshot_request": false,
            "fix_priority": false, "fix_silent_learner": false, "fix_unsaved_entries": false,
            "stray_calls": false, "slow_fetch": false},
        "setting_scopes": {"priority": "node", "advance": "start", "batch_inputs": "node",
            "max_inflight": "node", "max_size_per_msg": "start", "max_committed_size": "start"},
        "setting_excludes": [
            // A leader that hears nobody keeps the others from electing a new one.
            {"settings": {"check_quorum": false}, "faults": ["heal-quorum"]},
            // The new voter may be one that stays broken.
            {"settings": {"direct_voters": true}, "faults": ["heal-quorum"]},
            // A lease is counted in ticks, which these faults delay.
            {"settings": {"leases": true}, "faults": ["pause", "clock", "disk", "stall"]},
        ],
    });
    squall_host::serve(hello, node::Node::new);
}
