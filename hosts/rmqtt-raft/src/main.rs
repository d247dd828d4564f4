//! A key-value server around the crate rmqtt-raft, for harness/systems/rmqtt-raft.toml.

use std::sync::{Arc, Mutex};
use std::time::Duration;

use rmqtt_raft::{Config, Error, Mailbox, Raft, Result};
use squall_front::{error, json, setting, Node, Value, Values};

#[derive(Clone, Default)]
struct Machine(Arc<Mutex<Values>>);

impl Machine {
    fn execute(&self, command: &[u8]) -> Result<Vec<u8>> {
        let response = self.0.lock().unwrap().execute(command);
        Ok(response.to_string().into_bytes())
    }
}

#[async_trait::async_trait]
impl rmqtt_raft::Store for Machine {
    async fn apply(&mut self, command: &[u8]) -> Result<Vec<u8>> {
        self.execute(command)
    }

    async fn query(&self, query: &[u8]) -> Result<Vec<u8>> {
        self.execute(query)
    }

    async fn snapshot(&self) -> Result<Vec<u8>> {
        Ok(self.0.lock().unwrap().encode())
    }

    async fn restore(&mut self, snapshot: &[u8]) -> Result<()> {
        *self.0.lock().unwrap() = Values::decode(snapshot).expect("a snapshot is intact");
        Ok(())
    }
}

/// The running instance of the library, if there is one.
type Current = Arc<Mutex<Option<(Mailbox, Machine)>>>;

/// Runs one instance of the library until it gives up.
async fn take_part(node: &Node, current: &Current) -> Result<()> {
    let config = Config {
        heartbeat: Duration::from_millis(setting("TICK_MS")),
        proposal_batch_timeout: Duration::from_millis(setting("BATCH_MS")),
        snapshot_interval: Duration::from_millis(setting("SNAPSHOT_MS")),
        ..Default::default()
    };
    let logger = slog::Logger::root(slog::Discard, slog::o!());
    let (machine, address) = (Machine::default(), node.address.clone());
    let raft = Raft::new(&address, machine.clone(), logger, config)?;
    let instance = Some((raft.mailbox(), machine));
    // The library keeps nothing on disk, so every start joins anew. Only node 1 founds, and only
    // once, because a second cluster would be the application's fault.
    let founded = node.data.join("founded");
    if node.id == 1 && (node.others.is_empty() || !founded.exists()) {
        std::fs::File::create(founded)?.sync_all()?;
        std::fs::File::open(&node.data)?.sync_all()?;
        *current.lock().unwrap() = instance;
        return raft.lead(node.id, address).await;
    }
    let found = raft.find_leader_info(node.others.clone()).await?;
    let (leader, leader_address) = found.ok_or(Error::LeaderNotExist)?;
    *current.lock().unwrap() = instance;
    let joined = raft.join(node.id, address, Some(leader), leader_address);
    joined.await
}

/// Each instance has its own runtime. Otherwise the tasks of its gRPC connections would outlive it,
/// and refuse all later requests of those peers.
fn run(node: Node, current: Current) {
    loop {
        let runtime = tokio::runtime::Runtime::new().expect("a runtime can be created");
        let outcome = runtime.block_on(take_part(&node, &current));
        *current.lock().unwrap() = None;
        drop(runtime);
        eprintln!("joining again after {outcome:?}");
        std::thread::sleep(Duration::from_millis(200));
    }
}

async fn handle(current: Current, body: Value) -> Value {
    let Some((mailbox, machine)) = current.lock().unwrap().clone() else {
        return error(11, "not a member yet");
    };
    let command = body.to_string().into_bytes();
    let result = if body["type"] == "status" {
        match mailbox.status().await {
            Ok(status) => return json!({"self": status.id, "leader": status.leader_id}),
            Err(problem) => Err(problem),
        }
    } else if body["local"] == true {
        machine.execute(&command)
    } else if body["type"] == "read" && setting::<String>("READS") == "query" {
        mailbox.query(command).await
    } else {
        mailbox.send_proposal(command).await
    };
    match result.map(|bytes| String::from_utf8_lossy(&bytes).parse()) {
        Ok(response) => response.expect("the library returns a result of the state machine"),
        Err(refusal @ (Error::Busy | Error::NotLeader | Error::LeaderNotExist)) => {
            error(11, refusal)
        }
        Err(other) => error(13, other),
    }
}

fn main() {
    squall_front::serve(env!("SQUALL_COMPILED_LIBRARY"), |node| {
        let reads: String = setting("READS");
        assert!(reads == "log" || reads == "query", "reads is log or query");
        let current = Current::default();
        let shared = current.clone();
        std::thread::spawn(move || run(node, shared));
        move |body| handle(current.clone(), body)
    })
}
