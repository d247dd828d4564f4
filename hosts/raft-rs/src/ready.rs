//! The way of a Ready to the disk, the network and the state machine.

use raft::prelude::*;
use squall_host::{json, stalled, trace, trace::Position, Pending};

use crate::node::Node;
use crate::peers;
use crate::storage::{content, image};

impl Node {
    /// Alternates between the library, the disk and the state machine until all are idle.
    pub fn drain(&mut self) {
        self.finish_syncs();
        self.apply();
        while self.raw.has_ready() && (self.advance == "async" || !stalled("storage")) {
            self.handle_ready();
            self.finish_syncs();
            self.apply();
        }
        // One sync runs at a time, and serves all Readies before it.
        let due = self.unsaved.iter().any(|ready| ready.0 > self.syncing);
        if due && self.syncing == self.synced && !stalled("storage") {
            self.syncing = self.raw.mut_store().journal.begin_sync();
        }
    }

    fn handle_ready(&mut self) {
        let (mut ready, state) = (self.raw.ready(), self.raw.raft.hard_state());
        let ordered = self.start.flag("fix_lost_commit");
        self.raw.mut_store().write(&ready, state, ordered);
        if !ready.snapshot().is_empty() {
            (self.applied, self.members, self.store) = content(ready.snapshot());
            self.committed.clear();
            crate::members::trace_configuration(self.applied.index, &self.members);
        }
        self.observe(true);
        self.limits
            .check_ready(ready.committed_entries(), ready.messages());
        // A single voter leads at once, and its term is durable only when it has committed.
        let early = self.members.voters.len() == 1 && !self.raw.raft.commit_to_current_term();
        if !(early && self.start.flag("fix_unsaved_term")) {
            peers::send(self.raw.raft.term, ready.take_messages());
        }
        for read in ready.take_read_states() {
            (self.pending).confirm_read(Pending::id(&read.request_ctx), read.index);
        }
        self.committed.extend(ready.take_committed_entries());
        let messages = [ready.take_messages(), ready.take_persisted_messages()].concat();
        if self.advance == "async" {
            let sync = self.syncing + u64::from(ready.must_sync());
            self.unsaved.push((sync, ready.number(), messages));
            return self.raw.advance_append_async(ready);
        }
        if ready.must_sync() {
            self.raw.mut_store().journal.sync();
        }
        peers::send(self.raw.raft.term, messages);
        let mut light = if self.advance == "all" {
            self.apply_entries();
            self.raw.advance(ready)
        } else {
            self.raw.advance_append(ready)
        };
        self.limits
            .check_ready(light.committed_entries(), light.messages());
        if let Some(commit) = light.commit_index() {
            self.raw.mut_store().journal.set_commit(commit);
        }
        self.observe(false);
        peers::send(self.raw.raft.term, light.take_messages());
        self.committed.extend(light.take_committed_entries());
    }

    pub fn finish_syncs(&mut self) {
        while (self.unsaved.first()).is_some_and(|ready| ready.0 <= self.synced) {
            let (_, number, messages) = self.unsaved.remove(0);
            peers::send(self.raw.raft.term, messages);
            self.raw.on_persist_ready(number);
            self.observe(false);
        }
    }

    pub fn apply(&mut self) {
        if self.advance == "all" || !stalled("apply") {
            self.apply_entries();
        }
        // The library refuses the index of a snapshot until that is persisted.
        let log = &self.raw.raft.raft_log;
        if (log.applied + 1..=log.persisted).contains(&self.applied.index) {
            self.raw.advance_apply_to(self.applied.index);
        }
    }

    fn apply_entries(&mut self) {
        if self.start.flag("fix_overtaken_change") && self.raw.snap().is_some() {
            return;
        }
        for entry in std::mem::take(&mut self.committed) {
            let Entry { term, index, .. } = entry;
            assert_eq!(index, self.applied.index + 1, "a gap in committed entries");
            self.applied = Position { term, index };
            self.execute(Pending::id(&entry.context), &entry.data);
            trace::apply(self.applied, self.store.hash);
            if entry.entry_type != EntryType::EntryNormal {
                self.apply_change(&entry);
            }
        }
    }

    /// Skips a forwarded command that the network has duplicated, or delayed past a later one.
    fn execute(&mut self, id: u64, command: &[u8]) {
        if self.start.flag("forwarding") {
            let record = json!({"type": "write", "key": format!("n{}", id >> 48), "value": id});
            if self.store.read(&record)["value"].as_u64() >= Some(id) {
                return;
            }
            self.store.apply(&record);
        }
        let command = serde_json::from_slice(command).unwrap_or_default();
        self.pending.respond(id, self.store.apply(&command));
    }

    pub fn snapshot_if_due(&mut self) {
        let (disk, index) = (self.raw.mut_store(), self.applied.index);
        let behind = index - disk.journal.snapshot().last.index;
        let interval = self.start.body["snapshot_interval"].as_u64().unwrap();
        if behind > 0 && !stalled("storage") && (disk.snapshot_wanted.take() || behind >= interval)
        {
            let snapshot = image(self.applied, &self.members, &self.store);
            disk.journal.save_snapshot(snapshot);
            let margin = self.start.count("compaction_margin");
            disk.journal.compact(index.saturating_sub(margin));
        }
    }
}
