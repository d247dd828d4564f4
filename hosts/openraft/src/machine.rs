//! The state machine. Only its snapshot is durable, unless `durable_machine` also saves each entry.

use std::io;
use std::sync::{Arc, Mutex};

use futures_util::{Stream, TryStreamExt};
use openraft::storage::{EntryResponder, RaftSnapshotBuilder, RaftStateMachine};
use openraft::type_config::alias::{self, EntryOf, LogIdOf, StoredMembershipOf};
use openraft::{EntryPayload, LogIdOptionExt};
use serde::de::IgnoredAny;
use squall_host::tokio::{preempt, sync, sync_directory};
use squall_host::{fs, random, Log, Start, Store, Value};

use super::C;

type Meta = alias::SnapshotMetaOf<C>;
type Snapshot = alias::SnapshotOf<C, String>;
type Saved = Arc<tokio::sync::Mutex<Option<Snapshot>>>;

pub struct Machine {
    pub values: Arc<Mutex<Store>>,
    applied: Meta,
    saved: Saved,
    /// The applied entries, if the machine is durable.
    journal: Option<Log>,
    defer_snapshots: bool,
}

impl Machine {
    pub fn open(start: &Start) -> Self {
        let (journal, records) = Log::open(start, "applied");
        let saved = fs::read("snapshot").map(|bytes| {
            let (meta, snapshot) = serde_json::from_slice(&bytes).unwrap();
            Snapshot { meta, snapshot }
        });
        // A durable machine need not offer its snapshot after a restart.
        let forgets = start.flag("durable_machine") && start.flag("forget_snapshots");
        let mut machine = Machine {
            values: Arc::default(),
            applied: Meta::default(),
            saved: Arc::new(saved.clone().filter(|_| !forgets).into()),
            journal: start.flag("durable_machine").then_some(journal),
            defer_snapshots: start.flag("defer_snapshots"),
        };
        if let Some(saved) = saved.filter(|_| machine.journal.is_some()) {
            machine.load(saved);
        }
        for record in records {
            let entry: EntryOf<C> = serde_json::from_slice(&record).unwrap();
            if entry.log_id.index == machine.applied.last_log_id.next_index() {
                machine.execute(entry);
            }
        }
        machine
    }

    fn load(&mut self, Snapshot { meta, snapshot }: Snapshot) {
        *self.values.lock().unwrap() = Store::decode(snapshot.as_bytes()).unwrap();
        self.applied = meta;
    }

    fn execute(&mut self, entry: EntryOf<C>) -> Value {
        let id = Some(entry.log_id);
        assert_eq!(entry.log_id.index, self.applied.last_log_id.next_index());
        self.applied.last_log_id = id;
        match entry.payload {
            EntryPayload::Normal(command) => return self.values.lock().unwrap().apply(&command),
            EntryPayload::Membership(new) => {
                self.applied.last_membership = StoredMembershipOf::<C>::new(id, new);
            }
            EntryPayload::Blank => {}
        }
        Value::Null
    }
}

/// Returns the last entry of the saved snapshot.
pub fn covered() -> Option<LogIdOf<C>> {
    let (meta, _): (Meta, IgnoredAny) = serde_json::from_slice(&fs::read("snapshot")?).unwrap();
    meta.last_log_id
}

/// A build may finish after a newer snapshot was installed, and must not replace it.
async fn save(saved: &Saved, new: &Snapshot) -> io::Result<()> {
    let mut saved = saved.lock().await;
    if saved.as_ref().map(|old| old.meta.last_log_id) < Some(new.meta.last_log_id) {
        let bytes = serde_json::to_vec(&(&new.meta, &new.snapshot))?;
        fs::write_at("snapshot.new", 0, &bytes);
        fs::truncate("snapshot.new", bytes.len());
        sync("snapshot.new").await;
        fs::rename("snapshot.new", "snapshot");
        sync_directory().await;
        *saved = Some(new.clone());
    }
    Ok(())
}

pub struct Builder(Saved, Snapshot);

impl RaftSnapshotBuilder<C> for Builder {
    type SnapshotData = String;

    async fn build_snapshot(&mut self) -> io::Result<Snapshot> {
        squall_openraft::store_error()?;
        save(&self.0, &self.1).await?;
        Ok(self.1.clone())
    }
}

impl RaftStateMachine<C> for Machine {
    type SnapshotData = String;
    type SnapshotBuilder = Builder;

    async fn applied_state(&mut self) -> io::Result<(Option<LogIdOf<C>>, StoredMembershipOf<C>)> {
        let applied = self.applied.clone();
        Ok((applied.last_log_id, applied.last_membership))
    }

    async fn apply<S>(&mut self, mut entries: S) -> io::Result<()>
    where
        S: Stream<Item = io::Result<EntryResponder<C>>> + Unpin + Send,
    {
        while let Some((entry, responder)) = entries.try_next().await? {
            if let Some(journal) = &self.journal {
                journal.append(&serde_json::to_vec(&entry)?);
                sync(&journal.file).await;
            }
            let response = self.execute(entry);
            if let Some(responder) = responder {
                responder.send(response);
            }
        }
        Ok(())
    }

    async fn try_create_snapshot_builder(&mut self, force: bool) -> Option<Builder> {
        match self.defer_snapshots && !force && random() % 2 == 0 {
            true => None,
            false => Some(self.get_snapshot_builder().await),
        }
    }

    async fn get_snapshot_builder(&mut self) -> Builder {
        let snapshot = String::from_utf8(self.values.lock().unwrap().encode()).unwrap();
        let meta = self.applied.clone();
        Builder(self.saved.clone(), Snapshot { meta, snapshot })
    }

    async fn install_snapshot(&mut self, meta: &Meta, snapshot: String) -> io::Result<()> {
        let meta = meta.clone();
        let snapshot = Snapshot { meta, snapshot };
        save(&self.saved, &snapshot).await?;
        self.load(snapshot);
        Ok(())
    }

    async fn get_current_snapshot(&mut self) -> io::Result<Option<Snapshot>> {
        preempt().await;
        Ok(self.saved.lock().await.clone())
    }
}
