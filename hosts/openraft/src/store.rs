//! The log store: one file of records, with group syncs. It syncs only what openraft requires.

use std::collections::BTreeMap;
use std::fmt::Debug;
use std::io;
use std::ops::RangeBounds;
use std::sync::{Arc, Mutex, MutexGuard};

use openraft::storage::{IOFlushed, LogState, RaftLogReader, RaftLogStorage};
use openraft::type_config::alias::{EntryOf, LogIdOf, VoteOf};
use openraft::type_config::TypeConfigExt;
use openraft::LogIdOptionExt;
use serde::{Deserialize, Serialize};
use squall_host::tokio::{preempt, spawn, sync};
use squall_host::{Log, Start};
use tokio::sync::mpsc::{unbounded_channel, UnboundedSender};

use super::{machine::covered, C};

#[derive(Serialize, Deserialize)]
enum Record {
    Vote(VoteOf<C>),
    Entry(EntryOf<C>),
    Truncate(Option<LogIdOf<C>>),
    Purge(LogIdOf<C>),
    Committed(Option<LogIdOf<C>>),
}

#[derive(Default)]
struct State {
    vote: Option<VoteOf<C>>,
    entries: BTreeMap<u64, EntryOf<C>>,
    purged: Option<LogIdOf<C>>,
    committed: Option<LogIdOf<C>>,
}

impl State {
    fn last(&self) -> Option<LogIdOf<C>> {
        self.entries
            .values()
            .next_back()
            .map(|last| last.log_id)
            .or(self.purged)
    }

    /// Returns whether openraft's contract allows this write.
    fn allows(&self, record: &Record) -> bool {
        match record {
            Record::Vote(vote) => self.vote.is_none_or(|old| old <= *vote),
            Record::Entry(new) => {
                new.log_id.index == self.last().next_index() && Some(new.log_id) > self.last()
            }
            Record::Truncate(last) => *last >= self.purged,
            // A durable machine may be ahead of the whole log.
            Record::Purge(last) => {
                Some(*last) >= self.purged
                    && (Some(*last) <= covered() || Some(*last) > self.last())
            }
            Record::Committed(last) => *last <= self.last(),
        }
    }

    fn replay(&mut self, record: Record) {
        match record {
            Record::Vote(vote) => self.vote = Some(vote),
            Record::Entry(entry) => drop(self.entries.insert(entry.log_id.index, entry)),
            Record::Truncate(last) => {
                self.entries.split_off(&last.map_or(0, |id| id.index + 1));
            }
            Record::Purge(last) => {
                self.entries = self.entries.split_off(&(last.index + 1));
                self.purged = Some(last);
            }
            Record::Committed(last) => self.committed = last,
        }
    }
}

#[derive(Clone)]
pub struct LogStore {
    state: Arc<Mutex<State>>,
    file: Log,
    /// Each is called after the next sync.
    callbacks: UnboundedSender<IOFlushed<C>>,
    background_flush: bool,
    save_committed: bool,
    short_reads: bool,
    sync_truncations: bool,
}

impl LogStore {
    pub fn open(start: &Start) -> Self {
        let (file, records) = Log::open(start, "log");
        let mut state = State::default();
        for record in records {
            state.replay(serde_json::from_slice(&record).unwrap());
        }
        let (callbacks, mut waiting) = unbounded_channel::<IOFlushed<C>>();
        spawn(async move {
            let mut batch = Vec::new();
            while waiting.recv_many(&mut batch, usize::MAX).await > 0 {
                sync("log").await;
                batch.drain(..).for_each(|done| done.io_completed(Ok(())));
            }
        });
        LogStore {
            state: Arc::new(state.into()),
            file,
            callbacks,
            background_flush: start.flag("background_flush"),
            save_committed: start.flag("save_committed"),
            short_reads: start.flag("short_reads"),
            sync_truncations: start.flag("sync_truncations"),
        }
    }

    fn state(&self) -> MutexGuard<'_, State> {
        self.state.lock().unwrap()
    }

    fn write(&self, record: Record) -> io::Result<()> {
        let text = serde_json::to_string(&record)?;
        let kind = text.split('"').nth(1).unwrap_or_default();
        assert!(
            self.state().allows(&record),
            "openraft breaks its store's contract: {kind}"
        );
        self.file.append(text.as_bytes());
        self.state().replay(record);
        Ok(())
    }

    fn after_sync(&self, callback: IOFlushed<C>) {
        let sent = self.callbacks.send(callback);
        assert!(sent.is_ok(), "the syncing task outlives the store");
    }

    async fn flush(&self) -> io::Result<()> {
        let (done, synced) = C::oneshot();
        self.after_sync(IOFlushed::signal(done));
        synced.await.map_err(io::Error::other)?
    }
}

impl RaftLogReader<C> for LogStore {
    async fn try_get_log_entries<R>(&mut self, range: R) -> io::Result<Vec<EntryOf<C>>>
    where
        R: RangeBounds<u64> + Clone + Debug + Send,
    {
        preempt().await;
        squall_openraft::store_error()?;
        let state = self.state();
        Ok(state.entries.range(range).map(|at| at.1.clone()).collect())
    }

    async fn limited_get_log_entries(&mut self, from: u64, to: u64) -> io::Result<Vec<EntryOf<C>>> {
        assert!(from <= to, "openraft reads a reversed range");
        let limit = if self.short_reads { from + 2 } else { to };
        self.try_get_log_entries(from..to.min(limit)).await
    }

    async fn read_vote(&mut self) -> io::Result<Option<VoteOf<C>>> {
        Ok(self.state().vote)
    }
}

impl RaftLogStorage<C> for LogStore {
    type LogReader = Self;

    async fn get_log_state(&mut self) -> io::Result<LogState<C>> {
        let state = self.state();
        Ok(LogState {
            last_purged_log_id: state.purged,
            last_log_id: state.last(),
        })
    }

    async fn get_log_reader(&mut self) -> Self {
        self.clone()
    }

    async fn save_vote(&mut self, vote: &VoteOf<C>) -> io::Result<()> {
        self.write(Record::Vote(*vote))?;
        self.flush().await
    }

    async fn save_committed(&mut self, last: Option<LogIdOf<C>>) -> io::Result<()> {
        match self.save_committed {
            true => self.write(Record::Committed(last)),
            false => Ok(()),
        }
    }

    async fn read_committed(&mut self) -> io::Result<Option<LogIdOf<C>>> {
        Ok(self.state().committed)
    }

    async fn append<I>(&mut self, entries: I, callback: IOFlushed<C>) -> io::Result<()>
    where
        I: IntoIterator<Item = EntryOf<C>> + Send,
    {
        for entry in entries {
            self.write(Record::Entry(entry))?;
        }
        self.after_sync(callback);
        match self.background_flush {
            true => Ok(()),
            false => self.flush().await,
        }
    }

    async fn truncate_after(&mut self, last: Option<LogIdOf<C>>) -> io::Result<()> {
        self.write(Record::Truncate(last))?;
        // The trait does not say that a truncation must be durable.
        match self.sync_truncations {
            true => self.flush().await,
            false => Ok(()),
        }
    }

    async fn purge(&mut self, last: LogIdOf<C>) -> io::Result<()> {
        self.write(Record::Purge(last))
    }
}
