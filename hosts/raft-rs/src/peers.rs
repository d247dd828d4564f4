//! Each body has the library's message in `pb`, and a description for Squall's rules in `raft`.

use raft::prelude::{Message, MessageType::*};
use squall_host::{base64, fields, json, trace::Position, Pending, Value};

use crate::storage::{content, encode};

/// Forwarded requests have no term, and get that of the sender.
fn describe(m: &Message, own_term: u64) -> Value {
    let (term, index) = (m.log_term, m.index);
    let log = Position { term, index };
    let term = if m.term == 0 { own_term } else { m.term };
    let token = Pending::id(m.entries.first().map_or(&m.context, |entry| &entry.data));
    let entries = m.entries.iter().map(|e| fields::entry(e.term, &e.data));
    match m.msg_type {
        MsgRequestPreVote => fields::vote_request(term, log, true, false),
        MsgRequestVote => fields::vote_request(term, log, false, !m.context.is_empty()),
        MsgRequestPreVoteResponse => fields::vote_response(term, !m.reject, true),
        MsgRequestVoteResponse => fields::vote_response(term, !m.reject, false),
        MsgAppend => fields::append_request(term, log, m.commit, entries.collect()),
        // A request for a snapshot looks like a rejection, but says nothing about the log.
        MsgAppendResponse if m.request_snapshot != raft::INVALID_INDEX => fields::other(),
        // A response without an index only tells a deposed leader the new term.
        MsgAppendResponse if m.reject || index == 0 => fields::append_response(term, None),
        MsgAppendResponse => fields::append_response(term, Some(index)),
        MsgHeartbeat => fields::heartbeat(term, m.commit, token),
        MsgHeartbeatResponse => fields::heartbeat_response(term, token),
        MsgReadIndex => fields::read_request(term, token),
        MsgReadIndexResp => fields::read_response(term, index, token),
        MsgSnapshot => fields::snapshot(term, content(m.get_snapshot()).0),
        MsgTimeoutNow => fields::transfer(term),
        _ => fields::other(),
    }
}

pub fn send(own_term: u64, messages: Vec<Message>) {
    for m in &messages {
        let (kind, bytes) = (format!("{:?}", m.msg_type), base64::encode(&encode(m)));
        let body = json!({"type": kind, "raft": describe(m, own_term), "pb": bytes});
        squall_host::send(&format!("n{}", m.to), body);
    }
}
