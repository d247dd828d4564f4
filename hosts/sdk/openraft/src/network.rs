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
use openraft::vote::{RaftLeaderId, RaftVote};
use openraft::{Config, LogIdOptionExt, RaftNetworkFactory, RaftNetworkV2};
use serde::de::DeserializeOwned;
use squall_host::tokio::{call, sleep_until, spawn, timeout, Connection};
use squall_host::{base64, fields, json, random, Start, Value};
use tokio::time::Instant;

use crate::peers::{body, parse, Appended};
use crate::tracer::{self, Refusal};
use crate::types::{position, term, vote};
use crate::version::{self, AppendResult, UnaryResult};
use crate::{restarts, Application, SnapshotData, Types};

/// This many appends of a stream may await their responses.
const WINDOW: usize = 16;

type Outcome<C, T> = Result<T, RPCError<C>>;
type Responses<'s, C> = BoxStream<'s, Outcome<C, AppendResult<C>>>;

pub struct Network<A> {
    peer: u64,
    /// The peer's details when the client was created, as JSON.
    address: String,
    created: Instant,
    max_entries: u64,
    eager: bool,
    empty: bool,
    pipeline: bool,
    partial: bool,
    back_off: bool,
    hints: bool,
    cancel_snapshots: bool,
    timeout_factor: u32,
    application: PhantomData<A>,
}

fn check_append<C: Types>(request: &AppendEntriesRequest<C>, limit: u64) {
    let mut entries = (request.prev_log_id.next_index()..).zip(&request.entries);
    let consecutive = entries.all(|(index, entry)| entry.index() == index);
    assert!(
        consecutive,
        "openraft sends entries that do not follow prev_log_id"
    );
    assert!(
        request.entries.len() as u64 <= limit,
        "openraft exceeds max_payload_entries"
    );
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
    pub fn new(start: &Start, config: &Config) -> Self {
        Network {
            peer: 0,
            address: String::new(),
            created: Instant::now(),
            max_entries: config.max_payload_entries,
            eager: start.flag("eager_streams"),
            empty: start.flag("empty_appends"),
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

    fn check_address(&self) -> Outcome<C, ()> {
        match tracer::with(|tracer| tracer.moved.contains(&self.address)) {
            true => Err(Unreachable::new(&io::Error::other("the peer has moved")).into()),
            false => Ok(()),
        }
    }

    async fn call<T: DeserializeOwned>(&self, request: Value, option: RPCOption) -> Outcome<C, T> {
        self.check_address()?;
        // A longer wait for a lost snapshot would exceed the time that a node has to catch up.
        let snapshot = request["type"] == "snapshot";
        let limit = option.soft_ttl() * if snapshot { 1 } else { self.timeout_factor };
        match call(&format!("n{}", self.peer), request, limit).await {
            Ok(response) => Ok(parse(&response)),
            Err(error) => Err(self.failure(error)),
        }
    }

    async fn ask(
        &self,
        request: VoteRequest<C>,
        option: RPCOption,
        pre_vote: bool,
    ) -> Outcome<C, VoteResponse<C>> {
        let last = position::<C>(request.last_log_id.as_ref());
        let transfer = version::follows_transfer(&request);
        let raft = fields::vote_request(term::<C>(&request.vote), last, pre_vote, transfer);
        let message = body(if pre_vote { "pre_vote" } else { "vote" }, &request, raft);
        let response: VoteResponse<C> = self.call(message, option).await?;
        let refusal = (!response.vote_granted).then(|| Refusal {
            term: response.vote.leader_id().term(),
            candidacy: (!pre_vote).then(|| vote::<C>(&request.vote)),
            asked: self.created,
        });
        tracer::with(|tracer| tracer.refusal = refusal.or(tracer.refusal));
        Ok(response)
    }

    async fn pipeline<S>(&self, input: S, ttl: Duration) -> Outcome<C, Responses<'_, C>>
    where
        S: Stream<Item = AppendEntriesRequest<C>> + Send + Unpin + 'static,
    {
        self.check_address()?;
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

    async fn new_client(&mut self, peer: u64, node: &C::Node) -> Self {
        let (address, created) = (json!(node).to_string(), Instant::now());
        restarts::linger().await;
        Network {
            peer,
            address,
            created,
            ..*self
        }
    }
}

impl<C: Types, A: Application<Types = C>> RaftNetworkV2<C> for Network<A> {
    type SnapshotData = SnapshotData<A>;

    async fn append_entries(
        &mut self,
        mut request: AppendEntriesRequest<C>,
        option: RPCOption,
    ) -> Outcome<C, UnaryResult<C>> {
        if self.empty && random() % 8 == 0 {
            request.entries.clear();
        } else if self.partial {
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
        let limit = self.max_entries;
        let mut input = input
            .inspect(move |request| check_append(request, limit))
            .boxed();
        if self.eager {
            // This task reads ahead, and may outlive the stream of responses.
            let (sender, mut queue) = tokio::sync::mpsc::channel(2);
            spawn(async move {
                while let Some(request) = input.next().await {
                    sender.send(request).await.ok()?;
                }
                Some(())
            });
            input = stream::poll_fn(move |context| queue.poll_recv(context)).boxed();
        }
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
        self.ask(request, option, false).await
    }

    async fn pre_vote(
        &mut self,
        request: VoteRequest<C>,
        option: RPCOption,
    ) -> Outcome<C, VoteResponse<C>> {
        self.ask(request, option, true).await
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
