//! The counterpart of current.rs for openraft 0.10.0-alpha.37.

use openraft::raft::{AppendEntriesResponse, StreamAppendError, VoteRequest};
use openraft::{RaftTypeConfig, ReadPolicy};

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

pub async fn confirm<A: Application>(raft: &Raft<A>, policy: ReadPolicy) -> bool {
    raft.ensure_linearizable(policy).await.is_ok()
}
