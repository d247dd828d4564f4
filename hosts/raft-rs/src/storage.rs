//! The library's `Storage`. The journal holds its entries and snapshots as protocol buffers.

use std::cell::{Cell, RefCell};

use protobuf::Message as Proto;
use raft::prelude::*;
use raft::{GetEntriesContext, Result, StorageError::*};
use squall_host::{journal, random, trace::Position, Journal, Store};

pub struct Disk {
    pub journal: Journal,
    /// The reads that the library awaits, if the setting `async_fetch` is on.
    pub fetches: Option<RefCell<Vec<GetEntriesContext>>>,
    pub snapshot_wanted: Cell<bool>,
}

pub fn encode(message: &impl Proto) -> Vec<u8> {
    message.write_to_bytes().unwrap()
}

pub fn decode<M: Proto>(bytes: &[u8]) -> M {
    M::parse_from_bytes(bytes).unwrap()
}

pub fn image(last: Position, members: &ConfState, store: &Store) -> journal::Snapshot {
    let mut snapshot = Snapshot::default();
    snapshot.set_data(store.encode().into());
    let metadata = snapshot.mut_metadata();
    (metadata.term, metadata.index) = (last.term, last.index);
    metadata.set_conf_state(members.clone());
    let (hash, data) = (store.hash, encode(&snapshot));
    journal::Snapshot { last, hash, data }
}

pub fn content(snapshot: &Snapshot) -> (Position, ConfState, Store) {
    let SnapshotMetadata { term, index, .. } = *snapshot.get_metadata();
    let members = snapshot.get_metadata().get_conf_state().clone();
    let store = Store::decode(&snapshot.data).unwrap_or_default();
    (Position { term, index }, members, store)
}

impl Disk {
    /// After a crash, any prefix of these writes is a legal state. With `ordered`, an entry never
    /// survives without the commit index before it, which may have allowed a change of members.
    pub fn write(&mut self, ready: &Ready, new: HardState, ordered: bool) {
        self.journal.set_vote(new.term, new.vote);
        if !ready.snapshot().is_empty() {
            let (last, members, store) = content(ready.snapshot());
            self.journal.install(image(last, &members, &store));
        }
        let early = (ready.entries()).partition_point(|e| e.index <= new.commit || !ordered);
        let mut entries = ready.entries().iter().map(|e| (e.index, e.term, encode(e)));
        self.journal.extend(entries.by_ref().take(early));
        self.journal.set_commit(new.commit);
        self.journal.extend(entries);
    }
}

impl Storage for Disk {
    fn initial_state(&self) -> Result<RaftState> {
        let (last, members, _) = content(&decode(&self.journal.snapshot().data));
        let (stored, mut state) = (self.journal.hard_state(), HardState::default());
        (state.term, state.vote) = (stored.term.max(last.term), stored.vote);
        state.commit = stored.commit.max(last.index);
        Ok(RaftState::new(state, members))
    }

    fn entries(
        &self,
        low: u64,
        high: u64,
        max_size: impl Into<Option<u64>>,
        context: GetEntriesContext,
    ) -> Result<Vec<Entry>> {
        assert!(low <= high, "the library reads a reversed range");
        self.journal.entry(low).ok_or(Compacted)?;
        if let (Some(fetches), true) = (&self.fetches, context.can_async() && random() % 4 == 0) {
            fetches.borrow_mut().push(context);
            return Err(LogTemporarilyUnavailable.into());
        }
        let stored = (low..high).map(|index| &self.journal.entry(index).unwrap().data);
        let mut entries = stored.map(|data| decode(data)).collect();
        raft::util::limit_size(&mut entries, max_size.into());
        Ok(entries)
    }

    fn term(&self, index: u64) -> Result<u64> {
        let compacted = index < self.journal.base().index;
        let missing = if compacted { Compacted } else { Unavailable };
        Ok(self.journal.position(index).ok_or(missing)?.term)
    }

    fn first_index(&self) -> Result<u64> {
        Ok(self.journal.base().index + 1)
    }

    fn last_index(&self) -> Result<u64> {
        Ok(self.journal.last().index)
    }

    /// A node rejects a snapshot from before it was added.
    fn snapshot(&self, request_index: u64, to: u64) -> Result<Snapshot> {
        let snapshot: Snapshot = decode(&self.journal.snapshot().data);
        let last = snapshot.get_metadata();
        let c = last.get_conf_state();
        let members = [&c.voters[..], &c.voters_outgoing, &c.learners].concat();
        if last.index < request_index || !members.contains(&to) {
            self.snapshot_wanted.set(true);
            return Err(SnapshotTemporarilyUnavailable.into());
        }
        Ok(snapshot)
    }
}
