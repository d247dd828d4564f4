//! Changes of the membership, which in this library take effect when they are applied.

use raft::prelude::{ConfChangeTransition::*, ConfChangeType::*, *};
use squall_host::{number, trace, Value};

use crate::node::Node;
use crate::storage::decode;

impl Node {
    /// Returns the step that brings a node closer to its goal.
    fn next_step(&self, goal: &Value) -> Option<ConfChangeSingle> {
        let id = number(goal["node"].as_str()?);
        let (known, learns) = (
            self.raw.raft.prs().get(id),
            self.members.learners.contains(&id),
        );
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
        let (raft, leaves) = (&self.raw.raft, !steps.is_empty());
        steps.retain(|step| step.node_id != raft.id || !self.start.flag("fix_removed_leader"));
        let Some(first) = steps.first() else {
            let others = self
                .members
                .voters
                .iter()
                .filter(|id| leaves && **id != raft.id);
            let successor = others.max_by_key(|id| raft.prs().get(**id).map(|it| it.matched));
            return successor
                .into_iter()
                .for_each(|id| self.raw.transfer_leader(*id));
        };
        let (mut single, mut joint) = (ConfChange::default(), ConfChangeV2::default());
        (single.change_type, single.node_id) = (first.change_type, first.node_id);
        joint.transition = match self
            .start
            .choice("joint", &["off", "auto", "implicit", "explicit"])
        {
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
            let leave = ConfChangeV2::default();
            let _ = self.raw.propose_conf_change(vec![], leave);
        }
    }

    pub fn apply_change(&mut self, entry: &Entry) {
        // The library does not ask to sync a commit index. But a restart must not undo a change,
        // since the operator may dispose of a removed node at once.
        self.raw.mut_store().journal.sync();
        let outcome = if entry.entry_type == EntryType::EntryConfChange {
            (self.raw).apply_conf_change(&decode::<ConfChange>(&entry.data))
        } else {
            (self.raw).apply_conf_change(&decode::<ConfChangeV2>(&entry.data))
        };
        // All nodes reject a change that would leave no voter.
        if let Ok(members) = outcome {
            self.members = members;
            self.trace_configuration();
        }
        if self.start.flag("fix_removed_leader") && self.leads() && !self.raw.raft.promotable() {
            let term = self.raw.raft.term;
            self.raw.raft.become_follower(term, raft::INVALID_ID);
        }
        self.observe();
    }

    pub fn trace_configuration(&mut self) {
        let c = &mut self.members;
        for ids in [&mut c.voters, &mut c.voters_outgoing, &mut c.learners] {
            ids.sort();
        }
        let index = self.applied.index;
        trace::configuration(index, &c.voters, &c.voters_outgoing, &c.learners);
    }
}
