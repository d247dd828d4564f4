//! The host, which runs raft.rs on Squall's network, disk and clock (docs/reference/rust.md).

mod raft;

use std::collections::HashMap;
use std::sync::{Arc, Mutex};

use raft::{Config, Durable, Entry, Event, Failure, Platform, Raft, Task};
use squall_host::tokio::{gate, listen, serve, spawn, sync, Connection, Inbox};
use squall_host::trace::{self, Position};
use squall_host::{error, json, number, reply, Log, Message, Start, Store, Value};

fn main() {
    let hello = json!({
        "workloads": Store::WORKLOADS,
        "traces": ["init", "hard_state", "role", "append", "durable", "commit", "apply"],
        "faults": ["partition", "packet", "ramp", "pause", "clock", "kill", "power", "disk"],
        "stalls": ["threads", "storage", "apply"],
        "settings": {"vote_race": [false]},
    });
    serve(hello, run);
}

async fn run(start: Start, mut inbox: Inbox) {
    let (log, records) = Log::open(&start, "log");
    let mut durable = Durable::default();
    records.iter().for_each(|record| durable.replay(record));
    let (term, index) = durable.last();
    let last = Position { term, index };
    trace::init(durable.term, durable.vote, Position::default(), last, 0);

    let config = Config {
        id: number(&start.name),
        nodes: start.nodes.iter().map(|name| number(name)).collect(),
        heartbeat: start.timing("heartbeat_ms"),
        election_min: start.timing("election_min_ms"),
        election_max: start.timing("election_max_ms"),
        vote_race: start.settings["vote_race"] == true,
    };
    let (store, idle) = Default::default();
    let raft = Raft::start(config, durable, Box::new(Simulated { log, store, idle }));
    spawn(accept_peers(raft.clone()));
    while let Some(request) = inbox.recv().await {
        spawn(serve_client(raft.clone(), request));
    }
}

async fn accept_peers(raft: Arc<Raft>) {
    let mut listener = listen();
    while let Some(connection) = listener.recv().await {
        spawn(serve_peer(raft.clone(), connection));
    }
}

async fn serve_peer(raft: Arc<Raft>, mut connection: Connection) -> std::io::Result<()> {
    loop {
        let request = connection.receive().await?;
        let response = raft.handle(number(connection.peer()), request).await;
        connection.send(response)?;
    }
}

async fn serve_client(raft: Arc<Raft>, request: Message) {
    let response = match raft.propose(request.body.clone()).await {
        Ok(response) => response,
        Err(Failure::Refused) => error(11, "not the leader, or overloaded"),
        Err(Failure::Unknown) => error(13, "leadership was lost"),
    };
    reply(&request, response);
}

struct Simulated {
    log: Log,
    store: Mutex<Store>,
    /// A connection returns here only after a complete call, so no response is ever misread.
    idle: Mutex<HashMap<u64, Connection>>,
}

impl Platform for Simulated {
    fn spawn(&self, task: Task<'static, ()>) {
        spawn(task);
    }

    fn random(&self) -> u64 {
        squall_host::random()
    }

    fn call(&self, peer: u64, request: Value) -> Task<'_, Option<Value>> {
        let idle = self.idle.lock().unwrap().remove(&peer);
        Box::pin(async move {
            let mut connection = match idle {
                Some(connection) => connection,
                None => Connection::connect(&format!("n{peer}")).await.ok()?,
            };
            connection.send(request).ok()?;
            let response = connection.receive().await.ok()?;
            self.idle.lock().unwrap().insert(peer, connection);
            Some(response)
        })
    }

    fn save(&self, record: String) -> Task<'_, ()> {
        self.log.append(record.as_bytes());
        Box::pin(sync(&self.log.file))
    }

    fn apply(&self, index: u64, (term, command): Entry) -> Task<'_, Value> {
        Box::pin(async move {
            gate("apply").await;
            let mut store = self.store.lock().unwrap();
            let response = store.apply(&command);
            trace::apply(Position { term, index }, store.hash);
            response
        })
    }

    fn observe(&self, event: Event) {
        match event {
            Event::Role { role, term, leader } => {
                trace::role(&format!("{role:?}").to_lowercase(), term, leader)
            }
            Event::VoteSaved { term, vote } => trace::hard_state(term, vote),
            Event::Appended { first, entries } => {
                trace::append(first, entries.iter().map(|entry| entry.0))
            }
            Event::LogSaved { term, index } => trace::durable(Position { term, index }),
            Event::Committed {
                index,
                term,
                matched,
            } => trace::commit(index, term, matched),
        }
    }
}
