//! Changes of the membership, which in this library take effect when they are applied.

use raft::prelude::{ConfChangeTransition::*, ConfChangeType::*, *};
use squall_host::{number, trace, Value};

use crate::node::Node;
use crate::storage::decode;

impl Node {
    /// Returns the step that brings a node closer to its goal.
    fn next_step(&self, goal: &Value) -> Option<ConfChangeSingle> {
        let id = number(goal["node"].as_str()?);
        let known = self.raw.raft.prs().get(id);
        let learns = self.members.learners.contains(&id);
        let (kind, possible) = match (goal["to"].as_str()?, known) {
            ("none", _) => (RemoveNode, known.is_some()),
            ("voter", Some(it)) => (AddNode, learns && it.matched >= self.applied.index),
            ("voter", None) if self.start.flag("direct_voters") => (AddNode, true),
            _ => (AddLearnerNode, !learns),
        };
        let mut step = ConfChangeSingle::default();
        (step.change_type, step.node_id) = (kind, id);
        possible.then_some(step)
    }

    /// A change that is impossible now is requested again.
    pub fn change_members(&mut self, goals: &[Value]) {
        if !self.leads() || self.is_changing() && !self.start.flag("eager_changes") {
            return;
        }
        let mut steps = Vec::from_iter(goals.iter().filter_map(|goal| self.next_step(goal)));
        let (own, leaves) = (self.raw.raft.id, !steps.is_empty());
        steps.retain(|step| step.node_id != own || !self.start.flag("fix_removed_leader"));
        let Some(first) = steps.first() else {
            let matched = |id: &&u64| self.raw.raft.prs().get(**id).map(|it| it.matched);
            let others = self.members.voters.iter().filter(|id| **id != own);
            if let (true, Some(successor)) = (leaves, others.max_by_key(matched)) {
                self.raw.transfer_leader(*successor);
            }
            return;
        };
        let (mut single, mut joint) = (ConfChange::default(), ConfChangeV2::default());
        (single.change_type, single.node_id) = (first.change_type, first.node_id);
        let transitions = ["off", "auto", "implicit", "explicit"];
        joint.transition = match self.start.choice("joint", &transitions) {
            "off" => return drop(self.raw.propose_conf_change(vec![], single)),
            "auto" => Auto,
            "implicit" => Implicit,
            _ => Explicit,
        };
        joint.changes = steps.into();
        let _ = self.raw.propose_conf_change(vec![], joint);
    }

    /// A new leader counts as changing, because it may have a predecessor's entry.
    pub fn is_changing(&self) -> bool {
        let raft = &self.raw.raft;
        let unapplied = raft.has_pending_conf() || !raft.apply_to_current_term();
        self.leads() && unapplied || !self.members.voters_outgoing.is_empty()
    }

    pub fn leave_explicitly(&mut self) {
        let explicit = !self.members.voters_outgoing.is_empty() && !self.members.auto_leave;
        if explicit && self.leads() && !self.raw.raft.has_pending_conf() {
            _ = (self.raw).propose_conf_change(vec![], ConfChangeV2::default());
        }
    }

    pub fn apply_change(&mut self, entry: &Entry) {
        // The library does not ask to sync a commit index, so a restart may undo this change.
        if self.start.flag("fix_lost_commit") {
            self.raw.mut_store().journal.sync();
        }
        let outcome = if entry.entry_type == EntryType::EntryConfChange {
            (self.raw).apply_conf_change(&decode::<ConfChange>(&entry.data))
        } else {
            (self.raw).apply_conf_change(&decode::<ConfChangeV2>(&entry.data))
        };
        // A peer that returns has the usual window.
        self.limits.windows.clear();
        // All nodes reject a change that would leave no voter.
        if let Ok(members) = outcome {
            trace_configuration(entry.index, &members);
            self.members = members;
        }
        if self.start.flag("fix_removed_leader") && self.leads() && !self.raw.raft.promotable() {
            let term = self.raw.raft.term;
            self.raw.raft.become_follower(term, raft::INVALID_ID);
        }
        self.observe(false);
    }
}

pub fn trace_configuration(index: u64, c: &ConfState) {
    trace::configuration(index, &c.voters, &c.voters_outgoing, &c.learners);
}
