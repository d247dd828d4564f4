//! The counterpart of current.rs for openraft 0.10.0-alpha.37.

use futures_util::stream::BoxStream;
use openraft::entry::RaftEntry;
use openraft::errors::Fatal;
use openraft::raft::linearizable_read::LinearizerOption;
use openraft::raft::{
    AppendEntriesRequest, AppendEntriesResponse, StreamAppendError, VoteRequest, WriteResult,
};
use openraft::type_config::alias::WriteResponderOf;
use openraft::RaftTypeConfig;

pub use openraft::raft::{
    AppendEntriesResponse as UnaryResult, StreamAppendResult as AppendResult,
};

use crate::peers::Appended;
use crate::types::Leader;
use crate::{Application, Raft};

pub trait Types: RaftTypeConfig<NodeId = u64, Term = u64, Node: Default, LeaderId: Leader> {}

impl<C: RaftTypeConfig<NodeId = u64, Term = u64, Node: Default, LeaderId: Leader>> Types for C {}

pub fn encode<C: Types>(result: AppendResult<C>) -> Appended<C> {
    match result {
        Ok(last) => Appended::Success(last),
        Err(StreamAppendError::HigherVote(vote)) => Appended::HigherVote(vote),
        Err(StreamAppendError::Conflict(log_id)) => Appended::Conflict(log_id, None),
    }
}

pub fn decode<C: Types>(result: Appended<C>) -> AppendResult<C> {
    match result {
        Appended::Success(last) => Ok(last),
        Appended::HigherVote(vote) => Err(StreamAppendError::HigherVote(vote)),
        Appended::Conflict(log_id, _) => Err(StreamAppendError::Conflict(log_id)),
    }
}

pub fn decode_unary<C: Types>(result: Appended<C>) -> UnaryResult<C> {
    match decode(result) {
        Ok(last) => AppendEntriesResponse::PartialSuccess(last),
        rejected => rejected.into(),
    }
}

pub fn follows_transfer<C: Types>(request: &VoteRequest<C>) -> bool {
    request.leadership_transfer
}

pub async fn append<C: Types, A: Application<Types = C>>(
    raft: &Raft<A>,
    request: AppendEntriesRequest<C>,
) -> Option<AppendResult<C>> {
    let before = request.prev_log_id.clone();
    let last = request.entries.last().map(RaftEntry::log_id);
    let response = raft.append_entries(request).await.ok()?;
    Some(response.into_stream_result(before.clone(), last.or(before)))
}

pub async fn write_many<C: Types, A: Application<Types = C>>(
    raft: &Raft<A>,
    commands: Vec<C::D>,
) -> Result<BoxStream<'static, Result<WriteResult<C>, Fatal<C>>>, Fatal<C>> {
    raft.client_write_many(commands).await
}

pub async fn submit_many<C: Types, A: Application<Types = C>>(
    raft: &Raft<A>,
    writes: Vec<(C::D, Option<WriteResponderOf<C>>)>,
) {
    for (command, responder) in writes {
        let _ = raft.client_write_ff(command, responder).await;
    }
}

pub async fn confirm<A: Application>(raft: &Raft<A>, option: LinearizerOption) -> bool {
    raft.ensure_linearizable(option).await.is_ok()
}
