//! Traces the calls to an application's state machine, and stalls them.

use std::io;
use std::sync::Arc;

use futures_util::{Stream, StreamExt};
use openraft::entry::RaftEntry;
use openraft::storage::{EntryResponder, RaftLogReader, RaftLogStorage, RaftStateMachine};
use openraft::type_config::alias::{LogIdOf, SnapshotMetaOf, SnapshotOf, StoredMembershipOf};
use squall_host::tokio::gate;
use squall_host::{trace, Start};
use tokio::sync::OwnedMutexGuard;

use crate::types::{members, position, vote};
use crate::{log, store_error, tracer, Application, SnapshotData, Types};

pub struct Traced<A: Application> {
    pub application: Arc<A>,
    pub inner: OwnedMutexGuard<A::Machine>,
}

/// Reads the recovered state for the first traces.
pub async fn recover<C: Types, A: Application<Types = C>>(
    start: &Start,
    application: &A,
    log: &mut A::Log,
    inner: &mut A::Machine,
) {
    let read = async {
        let (state, mut reader) = (log.get_log_state().await?, log.get_log_reader().await);
        let first = state.last_purged_log_id.map_or(0, |id| id.index + 1);
        let memberships = log::memberships::<C>(&reader.try_get_log_entries(first..).await?);
        let saved = reader.read_vote().await?.as_ref().map(vote::<C>);
        let last = position::<C>(state.last_log_id.as_ref());
        tracer::begin(start, saved.unwrap_or_default(), last, memberships);

        let (applied, stored) = inner.applied_state().await?;
        let snapshot = inner.get_current_snapshot().await?;
        // Otherwise openraft installs the snapshot first.
        if snapshot.is_none_or(|snapshot| snapshot.meta.last_log_id <= applied) {
            restored(application, applied.as_ref(), &stored);
        }
        io::Result::Ok(())
    };
    read.await.expect("the stores cannot be read");
}

fn restored<C: Types>(
    application: &impl Application<Types = C>,
    last: Option<&LogIdOf<C>>,
    stored: &StoredMembershipOf<C>,
) {
    let (last, hash) = (position::<C>(last), application.digest());
    tracer::with(|tracer| tracer.restored(last, members::<C>(stored), hash));
}

impl<C: Types, A: Application<Types = C>> RaftStateMachine<C> for Traced<A> {
    type SnapshotData = SnapshotData<A>;
    type SnapshotBuilder = <A::Machine as RaftStateMachine<C>>::SnapshotBuilder;

    async fn applied_state(&mut self) -> io::Result<(Option<LogIdOf<C>>, StoredMembershipOf<C>)> {
        self.inner.applied_state().await
    }

    /// Only the end of a batch is traced, because a machine may publish it as a whole.
    async fn apply<S>(&mut self, entries: S) -> io::Result<()>
    where
        S: Stream<Item = io::Result<EntryResponder<C>>> + Unpin + Send,
    {
        store_error()?;
        let mut last = None;
        let gated = entries.then(|item| async {
            gate("apply").await;
            item
        });
        let watched = gated.inspect(|item| last = item.as_ref().ok().map(|item| item.0.log_id()));
        self.inner.apply(Box::pin(watched)).await?;
        if last.as_ref().is_some_and(|last| last.index > 0) {
            trace::apply(position::<C>(last.as_ref()), self.application.digest());
        }
        Ok(())
    }

    async fn try_create_snapshot_builder(&mut self, force: bool) -> Option<Self::SnapshotBuilder> {
        self.inner.try_create_snapshot_builder(force).await
    }

    async fn get_snapshot_builder(&mut self) -> Self::SnapshotBuilder {
        self.inner.get_snapshot_builder().await
    }

    async fn install_snapshot(
        &mut self,
        meta: &SnapshotMetaOf<C>,
        data: SnapshotData<A>,
    ) -> io::Result<()> {
        gate("apply").await;
        store_error()?;
        self.inner.install_snapshot(meta, data).await?;
        restored(
            &*self.application,
            meta.last_log_id.as_ref(),
            &meta.last_membership,
        );
        Ok(())
    }

    async fn get_current_snapshot(&mut self) -> io::Result<Option<SnapshotOf<C, SnapshotData<A>>>> {
        store_error()?;
        self.inner.get_current_snapshot().await
    }
}
