//! A small Raft of tokio tasks around one mutex, without snapshots or membership changes.
//! It does not depend on Squall: a `Platform` supplies the network, disk and state machine.

use std::collections::BTreeMap;
use std::future::Future;
use std::pin::Pin;
use std::sync::Arc;

use serde_json::{json, Value};
use tokio::sync::{mpsc, oneshot, watch, Mutex};
use tokio::time::{sleep, sleep_until, timeout, Duration, Instant};

const BATCH_MAX: usize = 512;

pub type Task<'a, T> = Pin<Box<dyn Future<Output = T> + Send + 'a>>;
/// A term and a command, which is null for a no-op.
pub type Entry = (u64, Value);
type Responder = oneshot::Sender<Result<Value, Failure>>;

pub trait Platform: Send + Sync {
    fn spawn(&self, task: Task<'static, ()>);
    fn random(&self) -> u64;
    /// Returns the result of the peer's `Raft::handle`. The call may be cancelled.
    fn call(&self, peer: u64, request: Value) -> Task<'_, Option<Value>>;
    /// Returns when the record is durable. `Durable::replay` needs all records, in order.
    fn save(&self, record: String) -> Task<'_, ()>;
    fn apply(&self, index: u64, entry: Entry) -> Task<'_, Value>;
    fn observe(&self, event: Event);
}

/// Nodes are numbered from 1, and 0 means none.
pub enum Event<'a> {
    Role {
        role: Role,
        term: u64,
        leader: u64,
    },
    VoteSaved {
        term: u64,
        vote: u64,
    },
    Appended {
        first: u64,
        entries: &'a [Entry],
    },
    LogSaved {
        term: u64,
        index: u64,
    },
    Committed {
        index: u64,
        term: u64,
        matched: &'a BTreeMap<u64, u64>,
    },
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Role {
    Follower,
    Candidate,
    Leader,
}

pub enum Failure {
    /// The command never takes effect.
    Refused,
    /// The leader stepped down, and its successor may still commit the command.
    Unknown,
}

pub struct Config {
    pub id: u64,
    pub nodes: Vec<u64>,
    pub heartbeat: Duration,
    pub election_min: Duration,
    pub election_max: Duration,
    /// Plants the bug in `Raft::vote`.
    pub vote_race: bool,
}

#[derive(Default)]
pub struct Durable {
    pub term: u64,
    pub vote: u64,
    log: Vec<Entry>,
}

impl Durable {
    pub fn replay(&mut self, record: &[u8]) {
        let record: Value = String::from_utf8_lossy(record).parse().unwrap();
        if let Some(first) = record["first"].as_u64() {
            self.log.truncate(first as usize - 1);
            self.log.extend(entries_of(&record));
        } else {
            (self.term, self.vote) = (field(&record, "term"), field(&record, "vote"));
        }
    }

    /// Returns the term and index of the last entry.
    pub fn last(&self) -> (u64, u64) {
        let term = self.log.last().map_or(0, |entry| entry.0);
        (term, self.log.len() as u64)
    }

    fn term_at(&self, index: u64) -> Option<u64> {
        match index {
            0 => Some(0),
            _ => self.log.get(index as usize - 1).map(|entry| entry.0),
        }
    }
}

struct State {
    durable: Durable,
    role: Role,
    election_due: Instant,
    votes: usize,
    commit: u64,
    /// Only a leader has match indices, including its own, and waiting clients.
    matched: BTreeMap<u64, u64>,
    waiting: BTreeMap<u64, Responder>,
}

pub struct Raft {
    config: Config,
    platform: Box<dyn Platform>,
    /// It stays locked during `save`, so no task sees state that is not durable.
    state: Mutex<State>,
    proposals: mpsc::Sender<(Value, Responder)>,
    committed: mpsc::UnboundedSender<(u64, Entry, Option<Responder>)>,
    log_grew: watch::Sender<()>,
}

impl Raft {
    pub fn start(config: Config, durable: Durable, platform: Box<dyn Platform>) -> Arc<Raft> {
        let (proposals, to_append) = mpsc::channel(BATCH_MAX);
        let (committed, mut to_apply) = mpsc::unbounded_channel();
        let state = Mutex::new(State {
            durable,
            role: Role::Follower,
            election_due: Instant::now(),
            votes: 0,
            commit: 0,
            matched: BTreeMap::new(),
            waiting: BTreeMap::new(),
        });
        let log_grew = watch::channel(()).0;
        let raft = Arc::new(Raft {
            config,
            platform,
            state,
            proposals,
            committed,
            log_grew,
        });
        raft.spawn(Raft::run_elections);
        raft.spawn(|raft| raft.run_proposals(to_append));
        raft.spawn(|raft| async move {
            while let Some((index, entry, client)) = to_apply.recv().await {
                let result = raft.platform.apply(index, entry).await;
                if let Some(client) = client {
                    let _ = client.send(Ok(result));
                }
            }
        });
        raft
    }

    /// Replicates a command, and returns the result of applying it.
    pub async fn propose(&self, command: Value) -> Result<Value, Failure> {
        let (client, result) = oneshot::channel();
        let queued = self.proposals.try_send((command, client));
        queued.or(Err(Failure::Refused))?;
        result.await.unwrap_or(Err(Failure::Unknown))
    }

    /// Responds to a peer's request.
    pub async fn handle(&self, peer: u64, request: Value) -> Value {
        if request["type"] == "request_vote" {
            self.vote(peer, request).await
        } else {
            self.follow(peer, request).await
        }
    }

    async fn vote(&self, candidate: u64, request: Value) -> Value {
        let mut state = self.state.lock().await;
        let current = self.learn_term(&mut state, &request).await;
        let term = state.durable.term;
        let last = (
            field(&request, "last_log_term"),
            field(&request, "last_log_index"),
        );
        let free = [0, candidate].contains(&state.durable.vote);
        let mut granted = current && free && last >= state.durable.last(); // §5.4.1
        if self.config.vote_race {
            // The planted bug: another task can vote between the check and the update.
            drop(state);
            state = self.state.lock().await;
            granted &= state.durable.term == term;
        }
        if granted {
            self.save_vote(&mut state, term, candidate).await;
            self.postpone_election(&mut state);
        }
        json!({"type": "request_vote_ok", "term": state.durable.term, "vote_granted": granted})
    }

    async fn follow(&self, leader: u64, request: Value) -> Value {
        let state = &mut *self.state.lock().await;
        let mut index = field(&request, "prev_log_index");
        let mut success = false;
        if self.learn_term(state, &request).await {
            self.set_role(state, Role::Follower, leader);
            success = state.durable.term_at(index) == Some(field(&request, "prev_log_term"));
            if success {
                let (first, entries) = (index + 1, entries_of(&request));
                index += entries.len() as u64;
                // §5.3: Only a conflict truncates the log, because requests can arrive late.
                let is_new =
                    |(at, entry): (u64, &Entry)| state.durable.term_at(at) != Some(entry.0);
                if let Some(known) = (first..).zip(&entries).position(is_new) {
                    self.append(state, first + known as u64, &entries[known..])
                        .await;
                }
                self.commit(state, index.min(field(&request, "leader_commit")));
            }
            self.postpone_election(state);
        }
        // After a mismatch, the leader skips the follower's entries of the conflicting term.
        let conflict = state.durable.term_at(index).unwrap_or(u64::MAX);
        let hint = state
            .durable
            .log
            .partition_point(|entry| entry.0 < conflict);
        json!({
            "type": "append_entries_ok", "term": state.durable.term, "success": success,
            "match_index": if success { index } else { 0 },
            "hint": state.commit.max(hint as u64),
        })
    }

    async fn run_elections(self: Arc<Self>) {
        self.postpone_election(&mut *self.state.lock().await);
        loop {
            let due = self.state.lock().await.election_due;
            sleep_until(due).await;
            let state = &mut *self.state.lock().await;
            if Instant::now() >= state.election_due {
                if state.role != Role::Leader {
                    self.campaign(state).await;
                }
                self.postpone_election(state);
            }
        }
    }

    async fn campaign(self: &Arc<Self>, state: &mut State) {
        let term = state.durable.term + 1;
        self.save_vote(state, term, self.config.id).await;
        self.set_role(state, Role::Candidate, 0);
        state.votes = 0;
        self.count_vote(state).await;
        let (last_term, last_index) = state.durable.last();
        for peer in self.peers() {
            let request = json!({
                "type": "request_vote", "term": term,
                "last_log_term": last_term, "last_log_index": last_index,
            });
            self.spawn(|raft| async move {
                if let Some(response) = raft.call(peer, request).await {
                    let state = &mut *raft.state.lock().await;
                    let current = raft.learn_term(state, &response).await;
                    if current && response["vote_granted"] == true {
                        raft.count_vote(state).await;
                    }
                }
            });
        }
    }

    async fn count_vote(self: &Arc<Self>, state: &mut State) {
        state.votes += 1;
        if state.role != Role::Candidate || state.votes <= self.config.nodes.len() / 2 {
            return;
        }
        self.set_role(state, Role::Leader, self.config.id);
        state.matched = self.config.nodes.iter().map(|node| (*node, 0)).collect();
        let (term, last) = (state.durable.term, state.durable.last().1);
        self.append(state, last + 1, &[(term, Value::Null)]).await;
        for peer in self.peers() {
            self.spawn(|raft| raft.replicate(peer, term, last));
        }
    }

    /// Proposals that arrive during one sync share the next.
    async fn run_proposals(self: Arc<Self>, mut queue: mpsc::Receiver<(Value, Responder)>) {
        while let Some(proposal) = queue.recv().await {
            let state = &mut *self.state.lock().await;
            if state.role != Role::Leader {
                let _ = proposal.1.send(Err(Failure::Refused));
                continue;
            }
            let first = state.durable.last().1 + 1;
            let (mut entries, mut next) = (Vec::new(), Some(proposal));
            while let Some((command, client)) = next {
                state.waiting.insert(first + entries.len() as u64, client);
                entries.push((state.durable.term, command));
                next = queue.try_recv().ok();
            }
            self.append(state, first, &entries).await;
        }
    }

    /// Sends the entries after `previous`, with one request in flight, until the term ends.
    async fn replicate(self: Arc<Self>, peer: u64, term: u64, mut previous: u64) {
        let mut log_grew = self.log_grew.subscribe();
        loop {
            let state = self.state.lock().await;
            if state.durable.term != term {
                return;
            }
            log_grew.borrow_and_update();
            let unsent = &state.durable.log[previous as usize..];
            let complete = unsent.len() <= BATCH_MAX;
            let request = json!({
                "type": "append_entries", "term": term, "leader_commit": state.commit,
                "prev_log_index": previous, "prev_log_term": state.durable.term_at(previous),
                "entries": to_json(&unsent[..unsent.len().min(BATCH_MAX)]),
            });
            drop(state);
            let response = match self.call(peer, request).await {
                Some(response) => response,
                None => {
                    sleep(self.config.heartbeat).await;
                    continue;
                }
            };
            let mut state = self.state.lock().await;
            self.learn_term(&mut state, &response).await;
            if state.durable.term != term {
                return;
            }
            if response["success"] != true {
                previous = field(&response, "hint").min(previous - 1);
                continue;
            }
            previous = field(&response, "match_index");
            self.acknowledge(&mut state, peer, previous);
            drop(state);
            if complete {
                let _ = timeout(self.config.heartbeat, log_grew.changed()).await;
            }
        }
    }

    fn acknowledge(&self, state: &mut State, node: u64, index: u64) {
        state.matched.insert(node, index);
        let mut indices: Vec<u64> = state.matched.values().copied().collect();
        indices.sort_unstable();
        let majority = indices[(indices.len() - 1) / 2];
        // §5.4.2: Counting replicas commits only entries of the current term.
        if state.durable.term_at(majority) == Some(state.durable.term) {
            self.commit(state, majority);
        }
    }

    fn commit(&self, state: &mut State, index: u64) {
        if index <= state.commit {
            return;
        }
        let (term, matched) = (state.durable.term, &state.matched);
        self.platform.observe(Event::Committed {
            index,
            term,
            matched,
        });
        for at in state.commit + 1..=index {
            let entry = state.durable.log[at as usize - 1].clone();
            let _ = self.committed.send((at, entry, state.waiting.remove(&at)));
        }
        state.commit = index;
    }

    async fn append(&self, state: &mut State, first: u64, entries: &[Entry]) {
        assert!(first > state.commit, "a committed entry is overwritten");
        state.durable.log.truncate(first as usize - 1);
        state.durable.log.extend_from_slice(entries);
        self.platform.observe(Event::Appended { first, entries });
        let record = json!({"first": first, "entries": to_json(entries)});
        self.platform.save(record.to_string()).await;
        let (term, index) = state.durable.last();
        self.platform.observe(Event::LogSaved { term, index });
        if state.role == Role::Leader {
            self.acknowledge(state, self.config.id, index);
            self.log_grew.send_replace(());
        }
    }

    /// §5.1: Adopts a higher term. Returns whether the message is then of the current term.
    async fn learn_term(&self, state: &mut State, message: &Value) -> bool {
        let term = field(message, "term");
        if term > state.durable.term {
            self.save_vote(state, term, 0).await;
            self.set_role(state, Role::Follower, 0);
        }
        term == state.durable.term
    }

    async fn save_vote(&self, state: &mut State, term: u64, vote: u64) {
        (state.durable.term, state.durable.vote) = (term, vote);
        let record = json!({"term": term, "vote": vote});
        self.platform.save(record.to_string()).await;
        self.platform.observe(Event::VoteSaved { term, vote });
    }

    fn set_role(&self, state: &mut State, role: Role, leader: u64) {
        state.role = role;
        state.matched.clear();
        state.waiting.clear();
        let term = state.durable.term;
        self.platform.observe(Event::Role { role, term, leader });
    }

    fn postpone_election(&self, state: &mut State) {
        let (min, max) = (self.config.election_min, self.config.election_max);
        let share = (self.platform.random() % 1000) as u32;
        state.election_due = Instant::now() + min + (max - min) * share / 1000;
    }

    async fn call(&self, peer: u64, request: Value) -> Option<Value> {
        let response = self.platform.call(peer, request);
        timeout(self.config.election_max, response).await.ok()?
    }

    fn peers(&self) -> impl Iterator<Item = u64> + '_ {
        let nodes = self.config.nodes.iter().copied();
        nodes.filter(|node| *node != self.config.id)
    }

    fn spawn<F>(self: &Arc<Self>, task: impl FnOnce(Arc<Self>) -> F)
    where
        F: Future<Output = ()> + Send + 'static,
    {
        self.platform.spawn(Box::pin(task(self.clone())));
    }
}

fn field(object: &Value, name: &str) -> u64 {
    object[name].as_u64().expect(name)
}

fn to_json(entries: &[Entry]) -> Value {
    let encode = |(term, command): &Entry| json!({"term": term, "command": command});
    entries.iter().map(encode).collect()
}

fn entries_of(object: &Value) -> Vec<Entry> {
    let entries = object["entries"].as_array().expect("entries");
    let decode = |entry: &Value| (field(entry, "term"), entry["command"].clone());
    entries.iter().map(decode).collect()
}
