//! The application's state machine: numbered registers, of which recent changes are kept apart.

use std::collections::BTreeMap;
use std::hash::{DefaultHasher, Hash, Hasher};
use std::sync::{Arc, Mutex};
use std::{fmt, io};

use futures_util::{lock, Stream, TryStreamExt};
use openraft::storage::{EntryResponder, RaftSnapshotBuilder, RaftStateMachine};
use openraft::type_config::alias::{LogIdOf, SnapshotMetaOf, SnapshotOf, StoredMembershipOf};
use openraft::EntryPayload;
use serde::{Deserialize, Serialize};

use crate::{disk, C};

type Snapshot = SnapshotOf<C, Vec<u8>>;

#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum Command {
    Get(u64),
    Set(u64, u64),
    Swap(u64, u64, u64),
}

impl fmt::Display for Command {
    fn fmt(&self, out: &mut fmt::Formatter) -> fmt::Result {
        write!(out, "{self:?}")
    }
}

#[derive(Debug, Serialize, Deserialize)]
pub enum Outcome {
    Done,
    Found(u64),
    Absent,
    Differs,
}

#[derive(Clone, Default, Serialize, Deserialize)]
struct State {
    applied: SnapshotMetaOf<C>,
    registers: BTreeMap<u64, u64>,
    recent: BTreeMap<u64, u64>,
}

#[derive(Clone)]
pub struct Machine {
    state: Arc<Mutex<State>>,
    saved: Arc<lock::Mutex<Option<Snapshot>>>,
    omits_field: bool,
}

impl Machine {
    /// `omits_field` plants a defect: snapshots lack the recent changes.
    pub fn open(omits_field: bool) -> Machine {
        let saved = disk::read("snapshot").map(|snapshot| {
            let meta = serde_json::from_slice::<State>(&snapshot).unwrap().applied;
            Snapshot { meta, snapshot }
        });
        Machine {
            state: Arc::default(),
            saved: Arc::new(saved.into()),
            omits_field,
        }
    }

    pub fn get(&self, key: u64) -> Outcome {
        let state = self.state.lock().unwrap();
        let value = state.recent.get(&key).or(state.registers.get(&key));
        value.map_or(Outcome::Absent, |value| Outcome::Found(*value))
    }

    pub fn checksum(&self) -> u64 {
        let (state, mut hasher) = (self.state.lock().unwrap(), DefaultHasher::new());
        (&state.registers, &state.recent).hash(&mut hasher);
        hasher.finish()
    }

    fn set(&self, key: u64, value: u64) -> Outcome {
        let state = &mut *self.state.lock().unwrap();
        if state.recent.len() == 4 {
            state.registers.append(&mut state.recent);
        }
        state.recent.insert(key, value);
        Outcome::Done
    }

    fn execute(&self, command: Command) -> Outcome {
        match command {
            Command::Get(key) => self.get(key),
            Command::Set(key, value) => self.set(key, value),
            Command::Swap(key, from, to) => match self.get(key) {
                Outcome::Found(value) if value == from => self.set(key, to),
                Outcome::Found(_) => Outcome::Differs,
                absent => absent,
            },
        }
    }

    async fn save(&self, new: Snapshot) {
        let mut saved = self.saved.lock().await;
        if saved.as_ref().map(|old| old.meta.last_log_id) < Some(new.meta.last_log_id) {
            disk::write_at("snapshot.new", 0, &new.snapshot);
            disk::truncate("snapshot.new", new.snapshot.len());
            disk::sync("snapshot.new").await;
            disk::rename("snapshot.new", "snapshot");
            disk::sync_directory().await;
            *saved = Some(new);
        }
    }
}

impl RaftSnapshotBuilder<C> for Machine {
    type SnapshotData = Vec<u8>;

    async fn build_snapshot(&mut self) -> io::Result<Snapshot> {
        let mut state = self.state.lock().unwrap().clone();
        if self.omits_field {
            state.recent.clear();
        }
        let (snapshot, meta) = (serde_json::to_vec(&state)?, state.applied);
        let snapshot = Snapshot { meta, snapshot };
        self.save(snapshot.clone()).await;
        Ok(snapshot)
    }
}

impl RaftStateMachine<C> for Machine {
    type SnapshotData = Vec<u8>;
    type SnapshotBuilder = Machine;

    async fn applied_state(&mut self) -> io::Result<(Option<LogIdOf<C>>, StoredMembershipOf<C>)> {
        let applied = self.state.lock().unwrap().applied.clone();
        Ok((applied.last_log_id, applied.last_membership))
    }

    async fn apply<S>(&mut self, mut entries: S) -> io::Result<()>
    where
        S: Stream<Item = io::Result<EntryResponder<C>>> + Unpin + Send,
    {
        while let Some((entry, responder)) = entries.try_next().await? {
            let (id, mut outcome) = (Some(entry.log_id), Outcome::Done);
            self.state.lock().unwrap().applied.last_log_id = id;
            match entry.payload {
                EntryPayload::Normal(command) => outcome = self.execute(command),
                EntryPayload::Membership(new) => {
                    let stored = StoredMembershipOf::<C>::new(id, new);
                    self.state.lock().unwrap().applied.last_membership = stored;
                }
                EntryPayload::Blank => {}
            }
            if let Some(responder) = responder {
                responder.send(outcome);
            }
        }
        Ok(())
    }

    async fn get_snapshot_builder(&mut self) -> Machine {
        let view = self.state.lock().unwrap().clone();
        Machine {
            state: Arc::new(view.into()),
            ..self.clone()
        }
    }

    async fn install_snapshot(&mut self, _: &SnapshotMetaOf<C>, data: Vec<u8>) -> io::Result<()> {
        let state: State = serde_json::from_slice(&data)?;
        let (meta, snapshot) = (state.applied.clone(), data);
        self.save(Snapshot { meta, snapshot }).await;
        *self.state.lock().unwrap() = state;
        Ok(())
    }

    async fn get_current_snapshot(&mut self) -> io::Result<Option<Snapshot>> {
        Ok(self.saved.lock().await.clone())
    }
}
