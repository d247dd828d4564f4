//! Derives a node's traces from the calls that openraft makes to its log store and state machine.

use std::cell::RefCell;

use squall_host::trace::{self, Position};
use squall_host::{number, Log, Start};

#[derive(Clone, Copy, Default, PartialEq)]
pub struct Vote {
    pub term: u64,
    pub node: u64,
    pub elected: bool,
}

#[derive(Clone, Default, PartialEq)]
pub struct Members {
    pub index: u64,
    pub voters: Vec<u64>,
    pub outgoing: Vec<u64>,
    pub learners: Vec<u64>,
}

/// A response that refused a vote, or else a pre-vote.
#[derive(Clone, Copy)]
pub struct Refusal {
    pub term: u64,
    pub candidacy: Option<Vote>,
    pub asked: tokio::time::Instant,
}

pub struct Tracer {
    me: u64,
    pub vote: Vote,
    /// The node's own vote in this term. openraft overwrites it with the leader that others elect,
    /// and only then is it recorded in `overwritten`.
    ballot: u64,
    overwritten: Log,
    pub last: Position,
    pub durable: u64,
    /// The last entry that was appended and confirmed since the last vote or truncation.
    pub reported: u64,
    pub refusal: Option<Refusal>,
    /// Whether `refresh_server_state` may have ended a campaign.
    pub refreshed: bool,
    /// The peers' former addresses, as JSON.
    pub moved: Vec<String>,
    committed: u64,
    /// A confirmation is outdated if the log was truncated after its append.
    pub truncations: u64,
    /// The calls that may still change the membership.
    pub changes: i64,
    /// That of the state machine, and then those of the log.
    members: Vec<Members>,
    initialized: bool,
}

thread_local!(static TRACER: RefCell<Option<Tracer>> = const { RefCell::new(None) });

pub fn with<T>(action: impl FnOnce(&mut Tracer) -> T) -> T {
    TRACER.with_borrow_mut(|tracer| action(tracer.as_mut().expect("the node has recovered")))
}

/// Takes the recovered state. The traces begin with [`Tracer::restored`].
pub fn begin(start: &Start, vote: Vote, last: Position, members: Vec<Members>) {
    let (overwritten, records) = Log::open(start, "squall.votes");
    let parse = |record: &Vec<u8>| serde_json::from_slice::<(u64, u64)>(record).unwrap();
    let ballot = records.iter().map(parse).find(|old| old.0 == vote.term);
    TRACER.set(Some(Tracer {
        me: number(&start.name),
        vote,
        ballot: ballot.map_or(vote.node, |old| old.1),
        overwritten,
        last,
        durable: last.index,
        reported: 0,
        refusal: None,
        refreshed: false,
        moved: Vec::new(),
        committed: 0,
        truncations: 0,
        changes: 0,
        members,
        initialized: false,
    }));
}

impl Tracer {
    /// The state machine was recovered at the start, or else replaced by a leader's snapshot.
    pub fn restored(&mut self, applied: Position, members: Members, hash: u64) {
        if applied.index > self.last.index {
            self.last = applied;
        }
        self.durable = self.durable.max(applied.index);
        // Index 0 is both that of the first entry, and that of a state without members.
        let founds = |later: &Members| applied.index == 0 && !later.voters.is_empty();
        self.members
            .retain(|later| later.index > applied.index || founds(later));
        self.members.insert(0, members);
        if std::mem::replace(&mut self.initialized, true) {
            trace::snapshot(true, applied, hash);
        } else {
            trace::init(self.vote.term, self.ballot, applied, self.last, hash);
        }
        self.trace_members();
    }

    pub fn saving(&self, vote: Vote) {
        if vote.term == self.vote.term && vote.node != self.vote.node {
            let record = serde_json::to_vec(&(vote.term, self.ballot)).unwrap();
            self.overwritten.append(&record);
            squall_host::sync(&self.overwritten.file);
        }
    }

    pub fn saved(&mut self, vote: Vote) {
        if vote.term != self.vote.term {
            self.ballot = vote.node;
        }
        (self.vote, self.reported) = (vote, 0);
        // A store must complete its writes in order.
        self.flushed();
        trace::hard_state(vote.term, self.ballot);
        match (vote.node == self.me, vote.elected) {
            (true, true) => trace::role("leader", vote.term, vote.node),
            (true, false) => trace::role("candidate", vote.term, 0),
            (false, true) => trace::role("follower", vote.term, vote.node),
            (false, false) => trace::role("follower", vote.term, 0),
        }
    }

    pub fn appended(&mut self, entries: &[Position], members: Vec<Members>) {
        if let (Some(first), Some(last)) = (entries.first(), entries.last()) {
            trace::append(first.index, entries.iter().map(|entry| entry.term));
            self.last = *last;
        }
        self.members.extend(members);
        self.trace_members();
    }

    pub fn confirmed(&mut self, last: Position) {
        if last.index > self.durable {
            self.durable = last.index;
            trace::durable(last);
        }
    }

    pub fn flushed(&mut self) {
        self.confirmed(self.last);
    }

    /// After a shutdown, openraft may learn an earlier commit index again.
    pub fn committed(&mut self, index: u64) {
        if index > self.committed {
            self.committed = index;
            trace::commit_index(index, self.vote.term);
        }
    }

    pub fn truncated(&mut self, last: Position) {
        self.truncations += 1;
        (self.last, self.reported) = (last, 0);
        self.durable = self.durable.min(last.index);
        self.members.retain(|members| members.index <= last.index);
        trace::append(last.index + 1, []);
        self.trace_members();
    }

    /// Returns the membership that the stores imply, if they end at this entry.
    pub fn members_at(&self, last: Position) -> Option<&Members> {
        self.members.last().filter(|_| self.last == last)
    }

    fn trace_members(&self) {
        if let Some(now) = self.members.last() {
            trace::configuration(now.index, &now.voters, &now.outgoing, &now.learners);
        }
    }
}
