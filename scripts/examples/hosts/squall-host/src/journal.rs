//! A Raft log with its hard state and snapshot, in the files `journal` and `snapshot`.

use std::collections::VecDeque;

use crate::trace::{self, Position};
use crate::{effect, json, sync, Log, Message, Start};

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Entry {
    pub term: u64,
    pub data: Vec<u8>,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct HardState {
    pub term: u64,
    pub vote: u64,
    /// For libraries that store their commit index. It is not traced.
    pub commit: u64,
}

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Snapshot {
    pub last: Position,
    /// The hash of the applied entries, as in [`trace::apply`].
    pub hash: u64,
    pub data: Vec<u8>,
}

const HARD_STATE: u64 = 1;
const ENTRY: u64 = 2;
const BASE: u64 = 3;

/// Writes the traces `init`, `hard_state`, `append`, `durable` and `snapshot`. The host adds
/// `configuration` after [`Journal::open`] and [`Journal::install`].
///
/// Like a [`Log`], it does not survive `bit-flip`.
pub struct Journal {
    file: Log,
    snapshot_file: Log,
    hard_state: HardState,
    snapshot: Snapshot,
    base: Position,
    entries: VecDeque<Entry>,
    /// The id of each unfinished sync, with the state and last entry that it makes durable. That
    /// entry counts even if it is replaced meanwhile, because its acknowledgement may still be sent.
    syncs: VecDeque<(u64, HardState, Position)>,
    last_sync: u64,
    saved_term: u64,
}

impl Journal {
    /// Recovers the state of earlier incarnations. It must precede all other traces.
    pub fn open(start: &Start) -> Journal {
        let (file, records) = Log::open(start, "journal");
        let (snapshot_file, snapshots) = Log::open(start, "snapshot");
        let snapshot = snapshots.last().map(|record| {
            let ([term, index, hash], data) = decode(record);
            let last = Position { term, index };
            Snapshot { last, hash, data }
        });
        let mut journal = Journal {
            file,
            snapshot_file,
            hard_state: HardState::default(),
            snapshot: snapshot.unwrap_or_default(),
            base: Position::default(),
            entries: VecDeque::new(),
            syncs: VecDeque::new(),
            last_sync: 0,
            saved_term: 0,
        };
        records.iter().for_each(|record| journal.replay(record));
        let Snapshot { last, hash, .. } = journal.snapshot;
        if journal.position(last.index) != Some(last) {
            // An installation was interrupted between the two files.
            journal.restart_at(last);
        }
        let HardState { term, vote, .. } = journal.hard_state;
        trace::init(term, vote, last, journal.last(), hash);
        journal
    }

    pub fn hard_state(&self) -> HardState {
        self.hard_state
    }

    /// Returns the latest snapshot, which is empty and at index 0 if there is none.
    pub fn snapshot(&self) -> &Snapshot {
        &self.snapshot
    }

    /// Returns the position before the first entry that has not been compacted.
    pub fn base(&self) -> Position {
        self.base
    }

    pub fn last(&self) -> Position {
        Position {
            term: self.entries.back().map_or(self.base.term, |last| last.term),
            index: self.base.index + self.entries.len() as u64,
        }
    }

    pub fn entry(&self, index: u64) -> Option<&Entry> {
        let offset = index.checked_sub(self.base.index + 1)?;
        self.entries.get(offset as usize)
    }

    /// Returns the position of an entry, or of the base.
    pub fn position(&self, index: u64) -> Option<Position> {
        let term = self.entry(index).map(|entry| entry.term);
        let term = term.or((index == self.base.index).then_some(self.base.term))?;
        Some(Position { term, index })
    }

    /// The state is durable after the next sync.
    pub fn set_hard_state(&mut self, state: HardState) {
        self.hard_state = state;
        self.file.append(&hard_state_record(state));
    }

    /// Like [`Self::set_hard_state`], but writes only a change.
    pub fn set_vote(&mut self, term: u64, vote: u64) {
        let HardState { commit, .. } = self.hard_state;
        self.update(HardState { term, vote, commit });
    }

    /// Like [`Self::set_hard_state`], but writes only a change.
    pub fn set_commit(&mut self, commit: u64) {
        let HardState { term, vote, .. } = self.hard_state;
        self.update(HardState { term, vote, commit });
    }

    /// Replaces the log from `first` on, unless `entries` is empty. They are durable after the
    /// next sync.
    pub fn append(&mut self, first: u64, entries: Vec<Entry>) {
        if entries.is_empty() {
            return;
        }
        trace::append(first, entries.iter().map(|entry| entry.term));
        for (index, entry) in (first..).zip(entries) {
            self.file.append(&entry_record(index, &entry));
            self.put(index, entry);
        }
    }

    /// Like [`Self::append`], for consecutive entries that are given as index, term and data.
    pub fn extend(&mut self, entries: impl Iterator<Item = (u64, u64, Vec<u8>)>) {
        let mut entries = entries.peekable();
        let first = entries.peek().map_or(0, |entry| entry.0);
        let stored = entries.map(|(_, term, data)| Entry { term, data });
        self.append(first, stored.collect());
    }

    /// Returns whether a sync of this incarnation has saved `term` or a later one.
    pub fn has_saved(&self, term: u64) -> bool {
        self.saved_term >= term
    }

    /// Makes everything durable, and blocks the whole node meanwhile.
    pub fn sync(&mut self) {
        sync(&self.file.file);
        self.syncs.clear();
        self.trace_durable(self.hard_state, self.last());
    }

    /// Begins a sync that blocks nothing, and returns its id. The ids increase from 1.
    pub fn begin_sync(&mut self) -> u64 {
        self.last_sync += 1;
        let (id, last) = (self.last_sync, self.last());
        effect("sync", json!({"file": self.file.file, "id": id}));
        self.syncs.push_back((id, self.hard_state, last));
        id
    }

    /// Handles Squall's `synced`, and returns its id: that sync and all earlier ones are complete.
    /// Returns `None` for any other message.
    pub fn synced(&mut self, message: &Message) -> Option<u64> {
        let id = message.body["id"].as_u64()?;
        message.is_control("synced").then_some(())?;
        let complete = self.syncs.partition_point(|sync| sync.0 <= id);
        let newest = self.syncs.drain(..complete).next_back();
        if let Some((_, state, last)) = newest {
            self.trace_durable(state, last);
        }
        Some(id)
    }

    /// Saves a snapshot that this node took, and keeps the entries. It includes a [`Self::sync`].
    pub fn save_snapshot(&mut self, snapshot: Snapshot) {
        assert_eq!(self.position(snapshot.last.index), Some(snapshot.last));
        self.write_snapshot(snapshot);
        trace::snapshot(false, self.snapshot.last, self.snapshot.hash);
    }

    /// Replaces the whole log with a leader's snapshot. It includes a [`Self::sync`].
    pub fn install(&mut self, snapshot: Snapshot) {
        self.write_snapshot(snapshot);
        self.restart_at(self.snapshot.last);
        trace::snapshot(true, self.snapshot.last, self.snapshot.hash);
    }

    /// Discards the entries up to this index, which the snapshot must include. If there are any,
    /// it includes a [`Self::sync`].
    pub fn compact(&mut self, index: u64) {
        assert!(index <= self.snapshot.last.index, "no snapshot has {index}");
        if index > self.base.index {
            self.sync();
            let base = self.position(index).expect("the log reaches its snapshot");
            self.entries.drain(..(index - self.base.index) as usize);
            self.base = base;
            self.rewrite();
        }
    }

    fn update(&mut self, state: HardState) {
        if state != self.hard_state {
            self.set_hard_state(state);
        }
    }

    fn write_snapshot(&mut self, snapshot: Snapshot) {
        let Position { term, index } = snapshot.last;
        assert!(index >= self.snapshot.last.index, "the snapshot is older");
        // The stored term must never be below that of the snapshot.
        self.sync();
        let record = encode([term, index, snapshot.hash], &snapshot.data);
        self.snapshot_file.replace(&[&record]);
        self.snapshot = snapshot;
    }

    fn restart_at(&mut self, base: Position) {
        self.entries.clear();
        self.base = base;
        self.rewrite();
    }

    fn rewrite(&self) {
        let base = encode([BASE, self.base.term, self.base.index, 0], &[]);
        let mut records = vec![base, hard_state_record(self.hard_state)];
        let entries = (self.base.index + 1..).zip(&self.entries);
        records.extend(entries.map(|(index, entry)| entry_record(index, entry)));
        let records = Vec::from_iter(records.iter().map(Vec::as_slice));
        self.file.replace(&records);
    }

    fn replay(&mut self, record: &[u8]) {
        match decode(record) {
            ([HARD_STATE, term, vote, commit], _) => {
                self.hard_state = HardState { term, vote, commit }
            }
            ([ENTRY, term, index, _], data) => self.put(index, Entry { term, data }),
            ([BASE, term, index, _], _) => self.base = Position { term, index },
            ([kind, ..], _) => panic!("the journal has a record of the unknown kind {kind}"),
        }
    }

    fn put(&mut self, index: u64, entry: Entry) {
        let (base, last) = (self.base.index, self.last().index);
        let fits = base < index && index <= last + 1;
        assert!(fits, "entry {index} does not fit the log ({base}, {last}]");
        self.entries.truncate((index - base - 1) as usize);
        self.entries.push_back(entry);
    }

    fn trace_durable(&mut self, state: HardState, last: Position) {
        self.saved_term = state.term;
        trace::hard_state(state.term, state.vote);
        if last.index > 0 {
            trace::durable(last);
        }
    }
}

fn hard_state_record(state: HardState) -> Vec<u8> {
    encode([HARD_STATE, state.term, state.vote, state.commit], &[])
}

fn entry_record(index: u64, entry: &Entry) -> Vec<u8> {
    encode([ENTRY, entry.term, index, 0], &entry.data)
}

fn encode<const N: usize>(numbers: [u64; N], data: &[u8]) -> Vec<u8> {
    [&numbers.map(u64::to_le_bytes).concat(), data].concat()
}

fn decode<const N: usize>(record: &[u8]) -> ([u64; N], Vec<u8>) {
    let number = |at: usize| u64::from_le_bytes(record[8 * at..][..8].try_into().unwrap());
    (std::array::from_fn(number), record[8 * N..].to_vec())
}
