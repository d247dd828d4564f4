//! The receiving side of openraft's calls, and their wire format.

use std::collections::VecDeque;

use futures_util::stream::{self, StreamExt};
use openraft::raft::{AppendEntriesRequest, VoteRequest};
use openraft::type_config::alias::{LogIdOf, SnapshotOf, VoteOf};
use openraft::ReadPolicy;
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use squall_host::tokio::Connection;
use squall_host::{base64, fields, json, reply, Message, Value};

use crate::types::{position, term};
use crate::version::{self, AppendResult};
use crate::{tracer, Application, Raft, Types};

/// `raft` has the standard fields, from which Squall checks its rules.
pub fn body(kind: &str, data: &impl Serialize, raft: Value) -> Value {
    json!({"type": kind, "data": data, "raft": raft})
}

pub fn parse<T: DeserializeOwned>(body: &Value) -> T {
    T::deserialize(&body["data"]).expect("peers send valid messages")
}

/// openraft leaves the format of an append's result to the transport.
#[derive(Serialize, Deserialize)]
#[serde(bound = "")]
pub enum Appended<C: Types> {
    Success(Option<LogIdOf<C>>),
    Conflict(LogIdOf<C>, Option<Vec<LogIdOf<C>>>),
    HigherVote(VoteOf<C>),
}

/// Only a rejection for a higher vote has a term. Other results imply that of their request.
fn append_response<C: Types>(request: &Value, result: AppendResult<C>) -> Value {
    let (result, implied) = (version::encode(result), request["term"].as_u64().unwrap());
    let mut raft = match &result {
        Appended::Success(last) => {
            fields::append_response(implied, Some(position::<C>(last.as_ref()).index))
        }
        Appended::Conflict(..) => fields::append_response(implied, None),
        Appended::HigherVote(vote) => fields::append_response(term::<C>(vote), None),
    };
    raft["token"] = request["token"].clone();
    body("append_ok", &result, raft)
}

/// Responds unless openraft has stopped, which `operator::observe` reports.
pub async fn serve_call<C: Types, A: Application<Types = C>>(
    raft: Raft<A>,
    request: Message,
    unary: bool,
) -> Option<()> {
    let mut response = match request.kind() {
        "append" if unary => {
            let result = version::append(&raft, parse(&request.body)).await?;
            append_response::<C>(&request.body["raft"], result)
        }
        "append" => {
            let mut results = Box::pin(raft.stream_append(stream::iter([parse(&request.body)])));
            append_response::<C>(&request.body["raft"], results.next().await?.ok()?)
        }
        kind @ ("vote" | "pre_vote") => {
            let call: VoteRequest<C> = parse(&request.body);
            let (proposed, pre_vote) = (term::<C>(&call.vote), kind == "pre_vote");
            let result = match pre_vote {
                true => raft.pre_vote(call).await.ok()?,
                false => raft.vote(call).await.ok()?,
            };
            let term = match pre_vote && result.vote_granted {
                true => proposed,
                false => term::<C>(&result.vote),
            };
            let raft = fields::vote_response(term, result.vote_granted, pre_vote);
            body(&format!("{kind}_ok"), &result, raft)
        }
        "snapshot" => {
            let (vote, meta, data): (VoteOf<C>, _, String) = parse(&request.body);
            let snapshot = A::snapshot_from_bytes(base64::decode(&data));
            let snapshot = SnapshotOf::<C, _> { meta, snapshot };
            let index = position::<C>(snapshot.meta.last_log_id.as_ref()).index;
            let result = raft
                .install_full_snapshot(vote.clone(), snapshot)
                .await
                .ok()?;
            let matched = (result.vote == vote).then_some(index);
            let raft = fields::snapshot_response(term::<C>(&result.vote), matched);
            body("snapshot_ok", &result, raft)
        }
        "read_index" => {
            let confirmed = raft.get_read_linearizer(ReadPolicy::ReadIndex).await;
            let index = confirmed.ok().map(|read| read.read_log_id().index());
            let term = tracer::with(|tracer| tracer.vote.term);
            let raft = index.map_or_else(fields::other, |at| fields::read_response(term, at, 0));
            body("read_index_ok", &index, raft)
        }
        "transfer" => {
            let result = raft.handle_transfer_leader(parse(&request.body)).await;
            body("transfer_ok", &result.ok()?, fields::other())
        }
        kind => unreachable!("no peer sends {kind}"),
    };
    response["raft"]["token"] = request.body["msg_id"].clone();
    reply(&request, response);
    Some(())
}

pub async fn serve_stream<C: Types, A: Application<Types = C>>(
    raft: Raft<A>,
    mut connection: Connection,
) -> Option<()> {
    let (requests, mut queue) = tokio::sync::mpsc::unbounded_channel::<AppendEntriesRequest<C>>();
    let queue = stream::poll_fn(move |context| queue.poll_recv(context));
    let (mut results, mut received) = (Box::pin(raft.stream_append(queue)), VecDeque::new());
    loop {
        tokio::select! {
            request = connection.receive() => {
                let mut request = request.ok()?;
                requests.send(parse(&request)).ok()?;
                received.push_back(request["raft"].take());
            }
            result = results.next() => {
                let (result, request) = (result?.ok()?, received.pop_front()?);
                connection.send(append_response::<C>(&request, result)).ok()?;
            }
        }
    }
}
