//! openraft's votes, log ids and memberships in Squall's terms.
//!
//! openraft's entry 0 holds the first membership and has term 0. Squall knows it as the initial
//! configuration, so all indices are equal and that entry is never reported.

use openraft::impls::{leader_id_adv, leader_id_std};
use openraft::type_config::alias::{LogIdOf, StoredMembershipOf, VoteOf};
use openraft::vote::{RaftLeaderId, RaftVote};
use squall_host::trace::Position;

use crate::tracer::{Members, Vote};
use crate::Types;

pub trait Leader: RaftLeaderId<Term = u64, NodeId = u64> {
    const SHARES_TERMS: bool;

    /// Returns a term that has no other leader.
    fn own_term(leader: &Self::Committed) -> u64;
}

impl Leader for leader_id_std::LeaderId<u64, u64> {
    const SHARES_TERMS: bool = false;

    fn own_term(leader: &Self::Committed) -> u64 {
        leader.term
    }
}

/// A term may have several leaders, ordered by node. Term 3 of n2 is reported as 3000002.
impl Leader for leader_id_adv::LeaderId<u64, u64> {
    const SHARES_TERMS: bool = true;

    fn own_term(leader: &Self::Committed) -> u64 {
        assert!(leader.node_id < 1_000_000);
        match leader.term {
            0 => 0,
            term => term * 1_000_000 + leader.node_id,
        }
    }
}

pub fn term<C: Types>(vote: &VoteOf<C>) -> u64 {
    C::LeaderId::own_term(&vote.leader_id().to_committed())
}

pub fn vote<C: Types>(vote: &VoteOf<C>) -> Vote {
    let (term, node) = (term::<C>(vote), *vote.leader_id().node_id());
    Vote {
        term,
        node: if term == 0 { 0 } else { node },
        elected: vote.is_committed(),
    }
}

pub fn position<C: Types>(id: Option<&LogIdOf<C>>) -> Position {
    id.map_or(Position::default(), |id| Position {
        term: C::LeaderId::own_term(&id.leader_id),
        index: id.index,
    })
}

pub fn members<C: Types>(stored: &StoredMembershipOf<C>) -> Members {
    let sets = stored.membership().get_joint_config().iter();
    assert!(sets.len() <= 2, "fatal error: squall: too many voter sets");
    let mut sets = sets.rev().map(|set| Vec::from_iter(set.clone()));
    let votes = |node: &u64| stored.voter_ids().any(|voter| voter == *node);
    let nodes = stored.membership().nodes().map(|node| *node.0);
    Members {
        index: position::<C>(stored.log_id().as_ref()).index,
        voters: sets.next().unwrap_or_default(),
        outgoing: sets.next().unwrap_or_default(),
        learners: nodes.filter(|node| !votes(node)).collect(),
    }
}
