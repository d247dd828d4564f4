//! The application's log store: a file with one change in each line of JSON.

use std::collections::BTreeMap;
use std::fmt::Debug;
use std::io;
use std::ops::RangeBounds;
use std::sync::{Arc, Mutex};

use openraft::storage::{IOFlushed, LogState, RaftLogReader, RaftLogStorage};
use openraft::type_config::alias::{EntryOf, LogIdOf, VoteOf};
use openraft::LogIdOptionExt;
use serde::{Deserialize, Serialize};

use crate::{disk, C};

#[derive(Serialize, Deserialize)]
enum Change {
    Vote(VoteOf<C>),
    Append(Vec<EntryOf<C>>),
    Truncate(u64),
    Purge(LogIdOf<C>),
}

#[derive(Default)]
struct State {
    vote: Option<VoteOf<C>>,
    entries: BTreeMap<u64, EntryOf<C>>,
    purged: Option<LogIdOf<C>>,
}

#[derive(Clone)]
pub struct Store {
    state: Arc<Mutex<State>>,
    confirms_early: bool,
}

impl Store {
    /// `confirms_early` plants a defect: an append is confirmed before it is synced.
    pub fn open(confirms_early: bool) -> Store {
        let store = Store {
            state: Arc::default(),
            confirms_early,
        };
        let (content, mut size) = (disk::read("log").unwrap_or_default(), 0);
        for line in content.split_inclusive(|byte| *byte == b'\n') {
            match serde_json::from_slice(line) {
                Ok(change) if line.ends_with(b"\n") => store.replay(change),
                _ => break,
            }
            size += line.len();
        }
        disk::write("log", &[]);
        disk::truncate("log", size);
        store
    }

    fn replay(&self, change: Change) {
        let state = &mut *self.state.lock().unwrap();
        match change {
            Change::Vote(vote) => state.vote = Some(vote),
            Change::Append(new) => {
                let new = new.into_iter().map(|entry| (entry.log_id.index, entry));
                state.entries.extend(new);
            }
            Change::Truncate(from) => drop(state.entries.split_off(&from)),
            Change::Purge(last) => {
                state.entries = state.entries.split_off(&(last.index + 1));
                state.purged = Some(last);
            }
        }
    }

    fn write(&self, change: Change) -> io::Result<()> {
        disk::write("log", (serde_json::to_string(&change)? + "\n").as_bytes());
        self.replay(change);
        Ok(())
    }

    async fn save(&self, change: Change) -> io::Result<()> {
        self.write(change)?;
        disk::sync("log").await;
        Ok(())
    }
}

impl RaftLogReader<C> for Store {
    async fn try_get_log_entries<R>(&mut self, range: R) -> io::Result<Vec<EntryOf<C>>>
    where
        R: RangeBounds<u64> + Clone + Debug + Send,
    {
        let state = self.state.lock().unwrap();
        Ok(state.entries.range(range).map(|at| at.1.clone()).collect())
    }

    async fn read_vote(&mut self) -> io::Result<Option<VoteOf<C>>> {
        Ok(self.state.lock().unwrap().vote)
    }
}

impl RaftLogStorage<C> for Store {
    type LogReader = Store;

    /// openraft calls this at its start, and takes the result to be durable.
    async fn get_log_state(&mut self) -> io::Result<LogState<C>> {
        disk::sync("log").await;
        disk::sync_directory().await;
        let state = self.state.lock().unwrap();
        let last = state.entries.values().next_back().map(|last| last.log_id);
        Ok(LogState {
            last_purged_log_id: state.purged,
            last_log_id: last.or(state.purged),
        })
    }

    async fn get_log_reader(&mut self) -> Store {
        self.clone()
    }

    async fn save_vote(&mut self, vote: &VoteOf<C>) -> io::Result<()> {
        self.save(Change::Vote(*vote)).await
    }

    async fn append<I>(&mut self, entries: I, callback: IOFlushed<C>) -> io::Result<()>
    where
        I: IntoIterator<Item = EntryOf<C>> + Send,
    {
        let change = Change::Append(entries.into_iter().collect());
        if self.confirms_early {
            callback.io_completed(Ok(()));
            return self.write(change);
        }
        callback.io_completed(self.save(change).await);
        Ok(())
    }

    async fn truncate_after(&mut self, last: Option<LogIdOf<C>>) -> io::Result<()> {
        self.save(Change::Truncate(last.next_index())).await
    }

    async fn purge(&mut self, last: LogIdOf<C>) -> io::Result<()> {
        self.write(Change::Purge(last))
    }
}
