//! The parts of openraft's API that changed in 0.10.2.

use openraft::impls::{ChangeMembers, Membership};
use openraft::raft::linearizable_read::LinearizerOption;
use openraft::raft::{AppendError, ConflictHint, VoteRequest};
use openraft::type_config::alias::NodeOf;
use openraft::{RaftTypeConfig, ReadPolicy};

pub use openraft::raft::{AppendResult, AppendResult as UnaryResult};

use crate::peers::Appended;
use crate::types::Leader;
use crate::{Application, Raft};

/// Type configurations with openraft's default ids, terms and memberships.
pub trait Types:
    RaftTypeConfig<
    NodeId = u64,
    Term = u64,
    Node: Default,
    LeaderId: Leader,
    Membership = Membership<u64, NodeOf<Self>>,
    MembershipEdit = ChangeMembers<u64, NodeOf<Self>>,
>
{
}

impl<C, N: openraft::Node + Default> Types for C where
    C: RaftTypeConfig<
        NodeId = u64,
        Term = u64,
        Node = N,
        LeaderId: Leader,
        Membership = Membership<u64, N>,
        MembershipEdit = ChangeMembers<u64, N>,
    >
{
}

pub fn encode<C: Types>(result: AppendResult<C>) -> Appended<C> {
    match result {
        Ok(last) => Appended::Success(last),
        Err(AppendError::HigherVote(vote)) => Appended::HigherVote(vote),
        Err(AppendError::Conflict { log_id, hint }) => {
            Appended::Conflict(log_id, hint.map(|hint| hint.log_ids))
        }
    }
}

pub fn decode<C: Types>(result: Appended<C>) -> AppendResult<C> {
    match result {
        Appended::Success(last) => Ok(last),
        Appended::HigherVote(vote) => Err(AppendError::HigherVote(vote)),
        Appended::Conflict(log_id, hint) => {
            let hint = hint.map(ConflictHint::new);
            Err(AppendError::Conflict { log_id, hint })
        }
    }
}

pub use decode as decode_unary;

pub fn follows_transfer<C: Types>(request: &VoteRequest<C>) -> bool {
    request.leadership_transfer_from.is_some()
}

/// Returns whether a local read is now linearizable.
pub async fn confirm<A: Application>(raft: &Raft<A>, policy: ReadPolicy) -> bool {
    let relaxed = raft.config().enable_relaxed_read == Some(true);
    let option = LinearizerOption::from(policy).with_relaxed(relaxed);
    if raft.config().enable_local_lease_read != Some(true) {
        return raft.ensure_linearizable(option).await.is_ok();
    }
    match raft.get_local_read_linearizer(option).await {
        Ok(linearizer) => linearizer.await_ready(raft).await.is_ok(),
        Err(_) => false,
    }
}
