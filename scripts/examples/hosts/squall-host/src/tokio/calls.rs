//! Requests to peers with responses, as messages that may be lost, duplicated or overtaken.

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::io;
use std::time::Duration;

use ::tokio::sync::oneshot;

use super::timeout;
use crate::{random, send, Message, Value};

type Calls = BTreeMap<u64, oneshot::Sender<Value>>;

thread_local!(static CALLS: RefCell<Calls> = RefCell::default());

/// Sends the body with a new `msg_id`, which is also the `token` of any standard fields, and
/// returns the body with which the peer [replies](crate::reply). Fails with `TimedOut`.
///
/// A response that comes too late goes to the inbox. Ignore it by its `in_reply_to`.
pub async fn call(peer: &str, mut body: Value, limit: Duration) -> io::Result<Value> {
    // A counter would accept a response to an earlier incarnation. JSON readers keep 53 bits.
    let (id, (done, response)) = (random() >> 11, oneshot::channel());
    body["msg_id"] = id.into();
    if body["raft"].is_object() {
        body["raft"]["token"] = id.into();
    }
    CALLS.with(|calls| {
        let mut calls = calls.borrow_mut();
        calls.retain(|_, caller| !caller.is_closed());
        calls.insert(id, done);
    });
    send(peer, body);
    let response = timeout(limit, response).await?;
    Ok(response.expect("the sender waits for the response"))
}

/// Returns the message unless a call awaited it.
pub fn deliver(message: Message) -> Option<Message> {
    let id = message.body["in_reply_to"].as_u64();
    match id.and_then(|id| CALLS.with(|calls| calls.borrow_mut().remove(&id))) {
        Some(caller) => (caller.send(message.body).err()).map(|body| Message { body, ..message }),
        None => Some(message),
    }
}
