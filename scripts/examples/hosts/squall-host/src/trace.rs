//! Trace events (docs/reference/trace-format.md); declare those that you write under `traces`.
//!
//! Nodes are [numbers](crate::number), and 0 means none. [`role`], [`hard_state`], [`commit`],
//! [`configuration`] and [`members`] write only changes, so a host may call them in every step.

use std::cell::RefCell;
use std::collections::BTreeMap;

use crate::{effect, hash, json, life::formatted, Value};

/// Identifies a log entry. The default is the position before the first one.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Position {
    pub term: u64,
    pub index: u64,
}

type States = BTreeMap<&'static str, Vec<u64>>;

thread_local!(static LATEST: RefCell<States> = RefCell::default());

/// Returns whether the state differs from the previous one of its kind.
fn update(kind: &'static str, lists: &[&[u64]]) -> bool {
    let state = || lists.iter().flat_map(|list| list.iter().chain(&[u64::MAX]));
    LATEST.with(|latest| {
        let mut latest = latest.borrow_mut();
        let previous = latest.entry(kind).or_default();
        let changed = !previous.iter().eq(state());
        if changed {
            previous.clear();
            previous.extend(state());
        }
        changed
    })
}

fn hex(hash: u64) -> String {
    format!("{hash:016x}")
}

/// Reports the recovered state, with the hash of the snapshot. It must be the first event.
pub fn init(term: u64, vote: u64, snapshot: Position, last: Position, hash: u64) {
    update("hard_state", &[&[term, vote]]);
    update("commit", &[&[snapshot.index]]);
    let fields = json!({
        "term": term, "vote": vote, "hash": hex(hash),
        "snapshot_term": snapshot.term, "snapshot_index": snapshot.index,
        "last_term": last.term, "last_index": last.index,
    });
    effect("init", fields);
}

/// The term and vote must be durable.
pub fn hard_state(term: u64, vote: u64) {
    if update("hard_state", &[&[term, vote]]) {
        effect("hard_state", json!({"term": term, "vote": vote}));
    }
}

/// The role is `follower`, `pre_candidate`, `candidate` or `leader`.
pub fn role(role: &str, term: u64, leader: u64) {
    if update("role", &[&[hash(1, role.as_bytes()), term, leader]]) {
        effect(
            "role",
            json!({"role": role, "term": term, "leader": leader}),
        );
    }
}

/// Entries of these terms replaced the log in memory from `first` on.
pub fn append(first: u64, terms: impl IntoIterator<Item = u64>) {
    let terms = Value::from_iter(terms);
    formatted(format_args!(
        r#"{{"first":{first},"terms":{terms},"type":"append"}}"#
    ));
}

pub fn durable(last: Position) {
    let Position { term, index } = last;
    formatted(format_args!(
        r#"{{"index":{index},"term":{term},"type":"durable"}}"#
    ));
}

/// `matched` has the durable index of each voter on a leader, and is empty elsewhere.
pub fn commit(index: u64, term: u64, matched: &BTreeMap<u64, u64>) {
    if update("commit", &[&[index]]) && index > 0 {
        let fields = json!({"index": index, "term": term, "match": matched});
        effect("commit", fields);
    }
}

/// Like [`commit`], for a library that hides its match indices. Squall derives them from messages.
pub fn commit_index(index: u64, term: u64) {
    if update("commit", &[&[index]]) && index > 0 {
        formatted(format_args!(
            r#"{{"index":{index},"term":{term},"type":"commit"}}"#
        ));
    }
}

/// The hash is that of the state after the entry.
pub fn apply(entry: Position, hash: u64) {
    let Position { term, index } = entry;
    formatted(format_args!(
        r#"{{"first":{index},"hashes":["{hash:016x}"],"terms":[{term}],"type":"apply"}}"#
    ));
}

/// Reports a snapshot that the node installed from a leader, or else took itself.
pub fn snapshot(installed: bool, last: Position, hash: u64) {
    if installed {
        // A configuration must follow, even an unchanged one.
        update("configuration", &[]);
    }
    let Position { term, index } = last;
    let fields = json!({"installed": installed, "term": term, "index": index, "hash": hex(hash)});
    effect("snapshot", fields);
}

pub fn configuration(index: u64, voters: &[u64], outgoing: &[u64], learners: &[u64]) {
    if update("configuration", &[&[index], voters, outgoing, learners]) {
        let fields =
            json!({"index": index, "voters": voters, "outgoing": outgoing, "learners": learners});
        effect("configuration", fields);
    }
}

/// Reports the membership for the faults `member` and `transfer`.
pub fn members(voters: &[u64], learners: &[u64], pending: bool) {
    let names = |nodes: &[u64]| Value::from_iter(nodes.iter().map(|node| format!("n{node}")));
    if update("members", &[voters, learners, &[pending.into()]]) {
        let fields =
            json!({"voters": names(voters), "learners": names(learners), "pending": pending});
        effect("members", fields);
    }
}
