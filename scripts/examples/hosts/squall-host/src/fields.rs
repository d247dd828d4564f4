//! The standard fields of peer messages (docs/reference/messages.md), for a body's field `raft`.
//!
//! Add the optional ones by name: `fields["token"] = 7.into()`.

use crate::trace::Position;
use crate::{hash, json, Value};

/// For a pre-vote, `term` is the proposed one. `transfer` says that a leader requested the vote.
pub fn vote_request(term: u64, last: Position, pre_vote: bool, transfer: bool) -> Value {
    json!({"kind": "vote_request", "term": term, "log_index": last.index, "log_term": last.term,
        "pre_vote": pre_vote, "transfer": transfer})
}

pub fn vote_response(term: u64, granted: bool, pre_vote: bool) -> Value {
    json!({"kind": "vote_response", "term": term, "granted": granted, "pre_vote": pre_vote})
}

/// Describes an entry of an [`append_request`]. Its data must be equal on all nodes.
pub fn entry(term: u64, data: &[u8]) -> Value {
    json!({"term": term, "data": hash(1, data) >> 32})
}

pub fn append_request(term: u64, before: Position, commit: u64, entries: Vec<Value>) -> Value {
    json!({"kind": "append_request", "term": term, "log_index": before.index,
        "log_term": before.term, "commit": commit, "entries": entries})
}

/// `matched` is the last acknowledged index, or `None` for a rejection.
pub fn append_response(term: u64, matched: Option<u64>) -> Value {
    response("append_response", term, matched)
}

pub fn heartbeat(term: u64, commit: u64, token: u64) -> Value {
    json!({"kind": "heartbeat", "term": term, "commit": commit, "token": token})
}

pub fn heartbeat_response(term: u64, token: u64) -> Value {
    json!({"kind": "heartbeat_response", "term": term, "granted": true, "token": token})
}

pub fn snapshot(term: u64, last: Position) -> Value {
    json!({"kind": "snapshot", "term": term, "log_index": last.index, "log_term": last.term})
}

/// `matched` is the snapshot's last index, or `None` for a rejection.
pub fn snapshot_response(term: u64, matched: Option<u64>) -> Value {
    response("snapshot_response", term, matched)
}

/// A leader tells the receiver to campaign.
pub fn transfer(term: u64) -> Value {
    json!({"kind": "transfer", "term": term})
}

pub fn read_request(term: u64, token: u64) -> Value {
    json!({"kind": "read_request", "term": term, "token": token})
}

pub fn read_response(term: u64, index: u64, token: u64) -> Value {
    json!({"kind": "read_response", "term": term, "granted": true, "index": index, "token": token})
}

/// A message that no rule concerns, such as a forwarded proposal.
pub fn other() -> Value {
    json!({"kind": "other"})
}

fn response(kind: &str, term: u64, matched: Option<u64>) -> Value {
    json!({"kind": kind, "term": term, "granted": matched.is_some(), "index": matched})
}
