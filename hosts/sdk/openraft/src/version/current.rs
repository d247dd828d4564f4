//! The parts of openraft's API that changed in 0.10.2.

use futures_util::stream::BoxStream;
use openraft::errors::Fatal;
use openraft::impls::{ChangeMembers, Membership};
use openraft::raft::linearizable_read::LinearizerOption;
use openraft::raft::{
    AppendEntriesRequest, AppendError, ConflictHint, VoteRequest, WriteOption, WriteResult,
};
use openraft::type_config::alias::{NodeOf, WriteResponderOf};
use openraft::RaftTypeConfig;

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

pub async fn append<C: Types, A: Application<Types = C>>(
    raft: &Raft<A>,
    request: AppendEntriesRequest<C>,
) -> Option<AppendResult<C>> {
    raft.append_entries(request).await.ok()
}

/// A leader makes the writes conditional on its current leadership.
pub async fn write_many<C: Types, A: Application<Types = C>>(
    raft: &Raft<A>,
    commands: Vec<C::D>,
) -> Result<BoxStream<'static, Result<WriteResult<C>, Fatal<C>>>, Fatal<C>> {
    let leader = raft.as_leader().map(|own| own.to_committed_leader_id());
    let option = leader.map_or_else(|_| WriteOption::default(), WriteOption::expect_leader);
    raft.client_write_many(commands, option).await
}

/// If openraft has stopped, it drops the responders.
pub async fn submit_many<C: Types, A: Application<Types = C>>(
    raft: &Raft<A>,
    writes: Vec<(C::D, Option<WriteResponderOf<C>>)>,
) {
    let _ = raft.write_many(writes).await;
}

/// Returns whether a local read is now linearizable.
pub async fn confirm<A: Application>(raft: &Raft<A>, option: LinearizerOption) -> bool {
    let relaxed = raft.config().enable_relaxed_read == Some(true);
    let option = option.with_relaxed(relaxed);
    if raft.config().enable_local_lease_read != Some(true) {
        return raft.ensure_linearizable(option).await.is_ok();
    }
    match raft.get_local_read_linearizer(option).await {
        Ok(linearizer) => linearizer.await_ready(raft).await.is_ok(),
        Err(_) => false,
    }
}
