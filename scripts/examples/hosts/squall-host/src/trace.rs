//! Trace events (docs/reference/trace-format.md); declare those that you write under `traces`.
//!
//! Nodes are [numbers](crate::number), and 0 means none. [`role`], [`hard_state`], [`commit`],
//! [`configuration`] and [`members`] write only changes, so a host may call them in every step.

use std::cell::RefCell;
use std::collections::BTreeMap;

use crate::{effect, json, Value};

/// Identifies a log entry. The default is the position before the first one.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Position {
    pub term: u64,
    pub index: u64,
}

thread_local!(static LATEST: RefCell<BTreeMap<&'static str, Value>> = RefCell::default());

/// Returns whether the state differs from the previous one of its kind.
fn update(kind: &'static str, state: &Value) -> bool {
    let previous = LATEST.with(|latest| latest.borrow_mut().insert(kind, state.clone()));
    previous.as_ref() != Some(state)
}

fn if_changed(kind: &'static str, fields: Value) {
    if update(kind, &fields) {
        effect(kind, fields);
    }
}

fn hex(hash: u64) -> String {
    format!("{hash:016x}")
}

/// Reports the recovered state, with the hash of the snapshot. It must be the first event.
pub fn init(term: u64, vote: u64, snapshot: Position, last: Position, hash: u64) {
    update("hard_state", &json!({"term": term, "vote": vote}));
    update("commit", &json!(snapshot.index));
    let fields = json!({
        "term": term, "vote": vote, "hash": hex(hash),
        "snapshot_term": snapshot.term, "snapshot_index": snapshot.index,
        "last_term": last.term, "last_index": last.index,
    });
    effect("init", fields);
}

/// The term and vote must be durable.
pub fn hard_state(term: u64, vote: u64) {
    if_changed("hard_state", json!({"term": term, "vote": vote}));
}

/// The role is `follower`, `pre_candidate`, `candidate` or `leader`.
pub fn role(role: &str, term: u64, leader: u64) {
    let fields = json!({"role": role, "term": term, "leader": leader});
    if_changed("role", fields);
}

/// Entries of these terms replaced the log in memory from `first` on.
pub fn append(first: u64, terms: impl IntoIterator<Item = u64>) {
    let terms = Value::from_iter(terms);
    effect("append", json!({"first": first, "terms": terms}));
}

pub fn durable(last: Position) {
    effect("durable", json!({"term": last.term, "index": last.index}));
}

/// `matched` has the durable index of each voter on a leader, and is empty elsewhere.
pub fn commit(index: u64, term: u64, matched: &BTreeMap<u64, u64>) {
    if update("commit", &json!(index)) && index > 0 {
        let fields = json!({"index": index, "term": term, "match": matched});
        effect("commit", fields);
    }
}

/// Like [`commit`], for a library that hides its match indices. Squall derives them from messages.
pub fn commit_index(index: u64, term: u64) {
    if update("commit", &json!(index)) && index > 0 {
        effect("commit", json!({"index": index, "term": term}));
    }
}

/// The hash is that of the state after the entry.
pub fn apply(entry: Position, hash: u64) {
    let fields = json!({"first": entry.index, "terms": [entry.term], "hashes": [hex(hash)]});
    effect("apply", fields);
}

/// Reports a snapshot that the node installed from a leader, or else took itself.
pub fn snapshot(installed: bool, last: Position, hash: u64) {
    if installed {
        // A configuration must follow, even an unchanged one.
        update("configuration", &Value::Null);
    }
    let Position { term, index } = last;
    let fields = json!({"installed": installed, "term": term, "index": index, "hash": hex(hash)});
    effect("snapshot", fields);
}

pub fn configuration(index: u64, voters: &[u64], outgoing: &[u64], learners: &[u64]) {
    let fields =
        json!({"index": index, "voters": voters, "outgoing": outgoing, "learners": learners});
    if_changed("configuration", fields);
}

/// Reports the membership for the faults `member` and `transfer`.
pub fn members(voters: &[u64], learners: &[u64], pending: bool) {
    let names = |nodes: &[u64]| Value::from_iter(nodes.iter().map(|node| format!("n{node}")));
    let fields = json!({"voters": names(voters), "learners": names(learners), "pending": pending});
    if_changed("members", fields);
}
