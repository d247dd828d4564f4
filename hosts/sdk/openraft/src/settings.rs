//! What the host declares, and openraft's configuration for one node.

use openraft::Config;
use squall_host::{json, Start, Value};

use crate::types::Leader;
use crate::{clients, operator, Types};

/// A leader accepts a follower's lost entries never, by `allow_log_reversion`, or by
/// `allow_next_revert`.
pub const REVERSIONS: [&str; 3] = ["never", "always", "next"];

fn settings() -> Value {
    let rarely = [false, false, false, true];
    let mut settings = json!({
        "reads": clients::READS,
        "pipeline": [false, true],
        "partial_appends": [false, true],
        "rpc_timeout_factor": [1, 10],
        "back_off": [false, true],
        "direct_changes": [false, true],
        "probe": [true, false],
        "suppress_heartbeats": [false, true],
        "batch_writes": [false, true],
        // With `batch_writes` and the application's responders, this selects `write_many`.
        "batch_responders": [false, true],
        "late_run": [false, true],
        "batch_changes": [false, false, true],
        "unary_handler": [false, true],
        "conflict_hints": [true, false],
        "cancel_snapshots": [false, true],
        "renew_lease": [false, true],
        "one_initializer": [false, true],
        "step_down_ms": [150, 0, 600],
        "manual_step_down": rarely,
        "blocking_learners": [false, true],
        "guarded_changes": [false, true],
        "log_reversion": REVERSIONS,
        // These enable the actions `shutdown` and `store_error`.
        "shutdowns": [false, true],
        "store_errors": [false, true],
        // With `store_errors`, calls also fail outside that action.
        "flaky_store": [false, true],
        "slow_calls": [false, true],
        "stray_calls": [false, true],
        "late_initialize": rarely,
        "relative_changes": [false, true],
        "impatient": rarely,
        "eager_streams": [false, true],
        "empty_appends": rarely,
        "audit": [false, true, true, true],
        "tick_ms": ["off"],
    });
    let defaults = json!(Config::default());
    for (name, values) in config_fields().as_object().unwrap() {
        // The alpha releases lack `Trigger::tick`.
        if defaults.get(name).is_some() && !(cfg!(feature = "alpha") && name == "enable_tick") {
            settings[name] = values.clone();
        }
    }
    settings
}

/// These are omitted if this version of `Config` lacks them.
fn config_fields() -> Value {
    let mostly = [true, true, true, false];
    json!({
        // duties.rs replaces a disabled timer.
        "enable_tick": mostly,
        "enable_heartbeat": mostly,
        "enable_elect": mostly,
        "replication_lag_threshold": [5000, 0],
        "enable_pre_vote": [false, true],
        "enable_local_lease_read": [false, true],
        "enable_relaxed_read": [false, true],
        "enable_leader_restore": [true, false],
        "enable_unbounded_state_machine_buffer": [false, true],
        "broadcast_submitted_on_append": [false, true],
        "reset_backoff_on_transfer_leader": [true, false],
        "max_in_snapshot_log_to_keep": [1000, 0, 3],
        "backoff": ["200ms", "5ms ...100ms"],
        "purge_batch_size": [1, 8],
        "max_payload_entries": [300, 1, 4],
        "max_append_entries": [4096, 1],
        "api_batch_capacity": [4096, 1],
        "api_batch_linger_ms": [0, 2],
        "api_channel_size": [65536, 1],
        "notification_channel_size": [65536, 1],
        "state_machine_channel_size": [1024, 1],
    })
}

/// Returns the fields of `hello_ok` (docs/reference/lockstep.md) for the workload `lin-kv`.
pub fn hello<C: Types>() -> Value {
    let settings = settings();
    // In plans that precede these settings, they have their defaults.
    let later = "manual_step_down blocking_learners guarded_changes log_reversion shutdowns \
        store_errors enable_tick enable_heartbeat enable_elect replication_lag_threshold \
        batch_responders late_run flaky_store slow_calls stray_calls late_initialize \
        relative_changes impatient eager_streams empty_appends audit";
    let default = |name| Some((name, settings.get(name)?[0].clone()));
    let if_absent = Value::from_iter(later.split(' ').filter_map(default));
    json!({
        "traces": ["init", "hard_state", "role", "append", "durable", "commit", "apply", "snapshot",
            "configuration"],
        "faults": ["partition", "packet", "ramp", "pause", "clock", "kill", "power", "disk",
            "member", "transfer", "duplicate", "heal-quorum"],
        "stalls": ["threads", "storage", "apply"],
        "actions": operator::ACTIONS,
        "procedures": true,
        "reuses_ids": true,
        "restores": true,
        "wipes": true,
        "lease": {"length": "election_max_ms"},
        "features": {
            "pre_vote": {"enable_pre_vote": true},
            "stickiness": true,
            "read_index": true,
            "leases": {"reads": "lease"},
            "responses": true,
        },
        "variants": {
            "removed_leader_commits": true,
            "several_leaders_per_term": C::LeaderId::SHARES_TERMS,
            "pre_vote_exceptions": true,
            "reads_through_log": {"reads": "log"},
        },
        "settings": settings,
        "settings_if_absent": if_absent,
        "setting_excludes": [
            {"settings": {"log_reversion": "never"}, "faults": ["restore"]},
            // A leader that hears nobody would keep its followers from campaigning, for ever.
            {"settings": {"probe": false}, "faults": ["heal-quorum"]},
            // A candidate that hears nobody can take every vote, in any Raft without pre-votes.
            {"settings": {"enable_pre_vote": false}, "faults": ["heal-quorum"]},
            // The only node that knows the founders may be one that stays broken.
            {"settings": {"one_initializer": true}, "faults": ["heal-quorum"]},
            {"settings": {"late_initialize": true}, "faults": ["heal-quorum"]},
            // A restarted leader skips the pre-vote, which Squall allows only after a fault.
            {"settings": {"flaky_store": true, "enable_pre_vote": true, "enable_leader_restore": true}},
        ],
    })
}

/// It is built as JSON, because the fields of `Config` differ between versions.
pub fn config(start: &Start) -> Config {
    let timing = |name| start.timing(name).as_millis() as u64;
    let (heartbeat, election) = (timing("heartbeat_ms"), timing("election_max_ms"));
    let derived = json!({
        "heartbeat_interval": heartbeat,
        "heartbeat_min_interval": start.flag("suppress_heartbeats").then_some(heartbeat / 2),
        "election_timeout_min": timing("election_min_ms"),
        "election_timeout_max": election,
        "install_snapshot_timeout": 2 * election,
        "quorum_loss_probe_interval": start.flag("probe").then_some(3 * election),
        "removed_leader_step_down": match start.flag("manual_step_down") {
            true => json!("Never"),
            false => json!({"After": start.count("step_down_ms")}),
        },
        "allow_log_reversion": start.choice("log_reversion", &REVERSIONS) == "always",
        "snapshot_policy": match start.body["snapshot_interval"].as_u64() {
            Some(0) | None => json!("Never"),
            Some(interval) => json!({ "LogsSinceLast": interval }),
        },
    });
    let mut fields = json!(Config::default());
    for (name, value) in fields.as_object_mut().unwrap() {
        if let Some(chosen) = start.settings.get(name).or(derived.get(name)) {
            *value = chosen.clone();
        }
    }
    let config = serde_json::from_value::<Config>(fields).map_err(|error| error.to_string());
    let config = config.and_then(|config| config.validate().map_err(|error| error.to_string()));
    config.unwrap_or_else(|error| panic!("fatal error: squall: invalid settings: {error}"))
}
