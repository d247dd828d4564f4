//! The sending side of openraft's calls. They are messages that may be lost, duplicated or
//! overtaken; with the setting `pipeline`, each stream of appends has a connection.

use std::collections::VecDeque;
use std::future::Future;
use std::io;
use std::marker::PhantomData;
use std::time::Duration;

use futures_util::future::BoxFuture;
use futures_util::stream::{self, BoxStream, Stream, StreamExt};
use openraft::entry::RaftEntry;
use openraft::errors::{NetworkError, RPCError, ReplicationClosed, StreamingError, Unreachable};
use openraft::network::{stream_append_sequential, RPCOption};
use openraft::raft::{
    AppendEntriesRequest, SnapshotResponse, TransferLeaderRequest, TransferLeaderResponse,
    VoteRequest, VoteResponse,
};
use openraft::type_config::alias::{SnapshotOf, VoteOf};
use openraft::{RaftNetworkFactory, RaftNetworkV2};
use serde::de::DeserializeOwned;
use squall_host::tokio::{call, sleep_until, timeout, Connection};
use squall_host::{base64, fields, random, Start, Value};
use tokio::time::Instant;

use crate::peers::{body, parse, Appended};
use crate::types::{position, term};
use crate::version::{self, AppendResult, UnaryResult};
use crate::{Application, SnapshotData, Types};

/// This many appends of a stream may await their responses.
const WINDOW: usize = 16;

type Outcome<C, T> = Result<T, RPCError<C>>;
type Responses<'s, C> = BoxStream<'s, Outcome<C, AppendResult<C>>>;

pub struct Network<A> {
    peer: u64,
    pipeline: bool,
    partial: bool,
    back_off: bool,
    hints: bool,
    cancel_snapshots: bool,
    timeout_factor: u32,
    application: PhantomData<A>,
}

fn append_request<C: Types>(request: &AppendEntriesRequest<C>) -> Value {
    let entries = request.entries.iter().filter(|entry| entry.index() > 0);
    let entries = entries.map(|entry| {
        let term = position::<C>(Some(&entry.log_id())).term;
        fields::entry(term, &serde_json::to_vec(entry).unwrap())
    });
    let before = position::<C>(request.prev_log_id.as_ref());
    let commit = position::<C>(request.leader_commit.as_ref()).index;
    let raft = fields::append_request(term::<C>(&request.vote), before, commit, entries.collect());
    body("append", request, raft)
}

impl<C: Types, A: Application<Types = C>> Network<A> {
    pub fn new(start: &Start) -> Self {
        Network {
            peer: 0,
            pipeline: start.flag("pipeline"),
            partial: start.flag("partial_appends"),
            back_off: start.flag("back_off"),
            hints: start.flag("conflict_hints"),
            cancel_snapshots: start.flag("cancel_snapshots"),
            timeout_factor: start.count("rpc_timeout_factor").min(1000) as u32,
            application: PhantomData,
        }
    }

    fn failure(&self, error: io::Error) -> RPCError<C> {
        match self.back_off {
            true => Unreachable::new(&error).into(),
            false => NetworkError::new(&error).into(),
        }
    }

    /// openraft's serializable form of a conflict has no hint.
    fn received(&self, result: Appended<C>) -> Appended<C> {
        match result {
            Appended::Conflict(log_id, _) if !self.hints => Appended::Conflict(log_id, None),
            result => result,
        }
    }

    async fn call<T: DeserializeOwned>(&self, request: Value, option: RPCOption) -> Outcome<C, T> {
        let limit = option.soft_ttl() * self.timeout_factor;
        match call(&format!("n{}", self.peer), request, limit).await {
            Ok(response) => Ok(parse(&response)),
            Err(error) => Err(self.failure(error)),
        }
    }

    fn vote_request(request: &VoteRequest<C>, pre_vote: bool) -> Value {
        let last = position::<C>(request.last_log_id.as_ref());
        let transfer = version::follows_transfer(request);
        let raft = fields::vote_request(term::<C>(&request.vote), last, pre_vote, transfer);
        body(if pre_vote { "pre_vote" } else { "vote" }, request, raft)
    }

    async fn pipeline<S>(&self, input: S, ttl: Duration) -> Outcome<C, Responses<'_, C>>
    where
        S: Stream<Item = AppendEntriesRequest<C>> + Send + Unpin + 'static,
    {
        let limit = ttl * self.timeout_factor;
        let connection = timeout(limit * 2, Connection::connect(&format!("n{}", self.peer))).await;
        let connection = connection.unwrap_or_else(|late| Err(late.into()));
        let connection = connection.map_err(|error| self.failure(error))?;
        let state = (connection, input.fuse(), VecDeque::new());
        let next = move |mut state: (Connection, stream::Fuse<S>, VecDeque<Instant>)| async move {
            let (connection, input, deadlines) = &mut state;
            let response = loop {
                let oldest = deadlines.front().copied();
                tokio::select! {
                    Some(request) = input.next(), if deadlines.len() < WINDOW => {
                        let mut request = append_request(&request);
                        request["raft"]["token"] = (random() >> 11).into();
                        connection.send(request)?;
                        // The follower may sync each earlier append before it responds.
                        deadlines.push_back(Instant::now() + limit + ttl * deadlines.len() as u32);
                    }
                    response = connection.receive(), if oldest.is_some() => break response?,
                    Some(()) = async { Some(sleep_until(oldest?).await) } => {
                        return Err(io::ErrorKind::TimedOut.into());
                    }
                    else => return Ok(None),
                }
            };
            deadlines.pop_front();
            let result = self.received(parse(&response));
            Ok(Some((version::decode(result), state)))
        };
        let responses = stream::try_unfold(state, next);
        Ok(Box::pin(responses.map(|response| {
            response.map_err(|error| self.failure(error))
        })))
    }
}

impl<C: Types, A: Application<Types = C>> RaftNetworkFactory<C> for Network<A> {
    type Network = Self;

    async fn new_client(&mut self, peer: u64, _: &C::Node) -> Self {
        Network { peer, ..*self }
    }
}

impl<C: Types, A: Application<Types = C>> RaftNetworkV2<C> for Network<A> {
    type SnapshotData = SnapshotData<A>;

    async fn append_entries(
        &mut self,
        mut request: AppendEntriesRequest<C>,
        option: RPCOption,
    ) -> Outcome<C, UnaryResult<C>> {
        if self.partial {
            // A transport may send a prefix, for example to limit the size of its messages.
            request.entries.truncate(request.entries.len().div_ceil(2));
        }
        let result = self.call(append_request(&request), option).await?;
        Ok(version::decode_unary(self.received(result)))
    }

    fn stream_append<'s, S>(
        &'s mut self,
        input: S,
        option: RPCOption,
    ) -> BoxFuture<'s, Outcome<C, Responses<'s, C>>>
    where
        S: Stream<Item = AppendEntriesRequest<C>> + Send + Unpin + 'static,
    {
        match self.pipeline {
            true => Box::pin(self.pipeline(input, option.soft_ttl())),
            false => stream_append_sequential(self, input, option),
        }
    }

    async fn vote(
        &mut self,
        request: VoteRequest<C>,
        option: RPCOption,
    ) -> Outcome<C, VoteResponse<C>> {
        self.call(Self::vote_request(&request, false), option).await
    }

    async fn pre_vote(
        &mut self,
        request: VoteRequest<C>,
        option: RPCOption,
    ) -> Outcome<C, VoteResponse<C>> {
        self.call(Self::vote_request(&request, true), option).await
    }

    async fn full_snapshot(
        &mut self,
        vote: VoteOf<C>,
        snapshot: SnapshotOf<C, SnapshotData<A>>,
        cancel: impl Future<Output = ReplicationClosed> + Send + 'static,
        option: RPCOption,
    ) -> Result<SnapshotResponse<C>, StreamingError<C>> {
        let last = position::<C>(snapshot.meta.last_log_id.as_ref());
        let raft = fields::snapshot(term::<C>(&vote), last);
        let data = base64::encode(&A::snapshot_to_bytes(snapshot.snapshot));
        let request = body("snapshot", &(vote, snapshot.meta, data), raft);
        tokio::select! {
            response = self.call(request, option) => Ok(response?),
            closed = cancel, if self.cancel_snapshots => Err(closed.into()),
        }
    }

    async fn transfer_leader(
        &mut self,
        request: TransferLeaderRequest<C>,
        option: RPCOption,
    ) -> Outcome<C, TransferLeaderResponse<C>> {
        // Only the target campaigns, but this releases every voter from the leader's lease.
        let raft = fields::transfer(term::<C>(request.from_leader()));
        self.call(body("transfer", &request, raft), option).await
    }
}
