//! Traces the calls to an application's log store.

use std::io;

use futures_util::FutureExt;
use openraft::entry::RaftEntry;
use openraft::storage::{IOFlushed, LogState, RaftLogReader, RaftLogStorage};
use openraft::type_config::alias::{LogIdOf, StoredMembershipOf, VoteOf};
use openraft::type_config::TypeConfigExt;
use squall_host::trace;
use tokio::sync::OwnedMutexGuard;

use crate::restarts::linger;
use crate::tracer::{self, Members};
use crate::types::{members, position, vote};
use crate::{store_error, Types};

pub struct Traced<L>(pub OwnedMutexGuard<L>);

/// openraft takes all that it finds at its start for durable. Saving the vote makes it so, because
/// a store must complete its writes in order.
pub async fn settle<C: Types>(log: &mut impl RaftLogStorage<C>) {
    tracer::with(|tracer| trace::role("follower", tracer.vote.term, 0));
    let vote = log.get_log_reader().await.read_vote().await;
    if let Some(vote) = vote.expect("the vote cannot be read") {
        let saved = log.save_vote(&vote).await;
        saved.expect("the vote cannot be saved");
        tracer::with(tracer::Tracer::flushed);
    }
    // The next instance never hears of the earlier appends.
    tracer::with(|tracer| (tracer.truncations, tracer.reported) = (tracer.truncations + 1, 0));
}

pub fn memberships<C: Types>(entries: &[C::Entry]) -> Vec<Members> {
    let stored = entries.iter().filter_map(|entry| {
        let id = Some(entry.log_id());
        Some(StoredMembershipOf::<C>::new(id, entry.get_membership()?))
    });
    stored.map(|stored| members::<C>(&stored)).collect()
}

impl<C: Types, L: RaftLogStorage<C>> RaftLogStorage<C> for Traced<L> {
    type LogReader = L::LogReader;

    async fn get_log_state(&mut self) -> io::Result<LogState<C>> {
        self.0.get_log_state().await
    }

    async fn get_log_reader(&mut self) -> L::LogReader {
        linger().await;
        self.0.get_log_reader().await
    }

    async fn save_vote(&mut self, new: &VoteOf<C>) -> io::Result<()> {
        store_error()?;
        tracer::with(|tracer| tracer.saving(vote::<C>(new)));
        self.0.save_vote(new).await?;
        tracer::with(|tracer| tracer.saved(vote::<C>(new)));
        Ok(())
    }

    async fn save_committed(&mut self, last: Option<LogIdOf<C>>) -> io::Result<()> {
        tracer::with(|tracer| tracer.committed(position::<C>(last.as_ref()).index));
        linger().await;
        store_error()?;
        self.0.save_committed(last).await
    }

    async fn read_committed(&mut self) -> io::Result<Option<LogIdOf<C>>> {
        self.0.read_committed().await
    }

    async fn append<I>(&mut self, entries: I, callback: IOFlushed<C>) -> io::Result<()>
    where
        I: IntoIterator<Item = C::Entry, IntoIter: Send> + Send,
    {
        store_error()?;
        let entries = Vec::from_iter(entries);
        let added = entries.iter().map(|new| position::<C>(Some(&new.log_id())));
        let added = Vec::from_iter(added.filter(|new| new.index > 0));
        tracer::with(|tracer| tracer.appended(&added, memberships::<C>(&entries)));

        let (truncations, vote) = tracer::with(|tracer| (tracer.truncations, tracer.vote));
        let (signal, flushed) = C::oneshot();
        let mut forward = Box::pin(async move {
            // If the store drops the callback, openraft never hears of it either.
            let Ok(result): Result<io::Result<()>, _> = flushed.await else {
                return;
            };
            linger().await; // Callbacks may overtake each other.
            let result = result.and_then(|()| store_error());
            let current = tracer::with(|tracer| tracer.truncations == truncations);
            if let Some(last) = added.last().filter(|_| current && result.is_ok()) {
                tracer::with(|tracer| {
                    tracer.confirmed(*last);
                    if tracer.vote == vote {
                        tracer.reported = tracer.reported.max(last.index);
                    }
                });
            }
            callback.io_completed(result);
        });
        self.0.append(entries, IOFlushed::signal(signal)).await?;
        if (&mut forward).now_or_never().is_none() {
            tokio::spawn(forward);
        }
        linger().await;
        Ok(())
    }

    async fn truncate_after(&mut self, last: Option<LogIdOf<C>>) -> io::Result<()> {
        store_error()?;
        tracer::with(|tracer| tracer.truncated(position::<C>(last.as_ref())));
        self.0.truncate_after(last).await
    }

    async fn purge(&mut self, last: LogIdOf<C>) -> io::Result<()> {
        linger().await;
        store_error()?;
        self.0.purge(last).await
    }
}
