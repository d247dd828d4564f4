//! Runs an openraft application in Squall's simulator (docs/reference/rust.md).
//!
//! Implement [`Application`] and call [`serve`]. This crate supplies the network, the clients'
//! front end, an operator and the traces, and samples openraft's configuration.

mod audit;
mod clients;
mod duties;
mod log;
mod machine;
mod network;
mod operator;
mod peers;
mod restarts;
mod runtime;
mod settings;
mod tracer;
mod types;
#[cfg_attr(feature = "alpha", path = "version/alpha.rs")]
#[cfg_attr(not(feature = "alpha"), path = "version/current.rs")]
mod version;

use std::sync::Arc;
use std::time::Duration;

use futures_util::future::{BoxFuture, FutureExt};
use openraft::raft::ClientWriteResult;
use openraft::storage::{RaftLogStorage, RaftStateMachine};
use openraft::type_config::alias::{DOf, NodeOf, ROf, WriteResponderOf};
use squall_host::tokio::{listen, sleep, spawn, Inbox};
use squall_host::{number, random, Log, Start, Value};
use tokio::sync::Mutex;

pub use restarts::store_error;
pub use runtime::Runtime;
pub use settings::hello;
pub use version::Types;

/// One node's handle to its state machine, which serves local reads.
pub trait Application: Sized + Send + Sync + 'static {
    /// Declare them with `AsyncRuntime = squall_openraft::Runtime`.
    type Types: Types;
    type Log: RaftLogStorage<Self::Types>;
    type Machine: RaftStateMachine<Self::Types>;

    /// Recovers the node from the files of [`squall_host::fs`].
    fn open(start: &Start) -> (Self, Self::Log, Self::Machine);

    /// Converts the body of a client's request (docs/reference/workloads.md), which may be a read.
    fn command(request: &Value) -> DOf<Self::Types>;

    fn response(request: &Value, result: ROf<Self::Types>) -> Value;

    /// Returns a responder for the next write, which then uses `client_write_ff` or `write`.
    fn responder(&self) -> Option<Responder<Self::Types>> {
        None
    }

    /// Responds to a `read` from the state machine, once openraft has confirmed it.
    fn read(&self, request: &Value) -> Value;

    /// Returns a hash of the state machine, which must be equal on all nodes at the same index.
    /// Without one, only clients reveal that replicas differ.
    fn digest(&self) -> u64 {
        0
    }

    /// Returns a node's details with a new address for each number. The default never moves a node.
    fn address(_number: u64) -> NodeOf<Self::Types> {
        Default::default()
    }

    fn snapshot_to_bytes(snapshot: SnapshotData<Self>) -> Vec<u8>;

    fn snapshot_from_bytes(bytes: Vec<u8>) -> SnapshotData<Self>;
}

pub type SnapshotData<A> =
    <<A as Application>::Machine as RaftStateMachine<<A as Application>::Types>>::SnapshotData;

/// A responder, and a future of its result, which is `None` if openraft drops the responder.
pub type Responder<C> = (
    WriteResponderOf<C>,
    BoxFuture<'static, Option<ClientWriteResult<C>>>,
);

type Raft<A> = openraft::Raft<<A as Application>::Types, machine::Traced<A>>;

/// Runs until the input ends. Pass [`hello()`], with any changes, such as more `workloads`.
pub fn serve<A: Application>(hello: Value) {
    squall_host::tokio::serve(hello, run::<A>);
}

/// Runs one incarnation of a node, for a host that chooses among applications.
pub async fn run<A: Application>(start: Start, mut inbox: Inbox) {
    let (id, config) = (number(&start.name), Arc::new(settings::config(&start)));
    let (application, mut log, mut machine) = A::open(&start);
    machine::recover(&start, &application, &mut log, &mut machine).await;
    restarts::begin(&start);
    let marks = start.flag("audit").then(|| {
        let (marks, records) = Log::open(&start, "squall.applied");
        (
            marks,
            records
                .last()
                .map_or(0, |mark| u64::from_le_bytes(mark[..].try_into().unwrap())),
        )
    });
    let (start, application) = (Arc::new(start), Arc::new(application));
    // Each instance of openraft holds these locks until it drops its stores.
    let (log, machine) = (Arc::new(Mutex::new(log)), Arc::new(Mutex::new(machine)));
    loop {
        let machine = machine::Traced {
            application: application.clone(),
            inner: machine.clone().lock_owned().await,
        };
        let traced = log::Traced(log.clone().lock_owned().await);
        let network = network::Network::<A>::new(&start, &config);
        restarts::allow_stop(false);
        match Raft::<A>::build(id, config.clone(), network, traced, machine).await {
            Ok(raft) => {
                launch(raft.clone(), &start);
                if let Some(marks) = marks.clone() {
                    spawn(audit::run(raft.clone(), marks));
                }
                // A restarted leader skips the pre-vote, which Squall allows once for each action.
                restarts::fail_stores_for(Duration::ZERO);
                tokio::select! {
                    biased;
                    _ = tokio::spawn(operator::observe(raft.clone())) => {}
                    _ = dispatch(&raft, &start, application.clone(), &mut inbox) => {}
                }
                raft.shutdown().await.expect("openraft does not panic");
            }
            Err(error) => restarts::check_stop("did not start", error),
        }
        log::settle(&mut *log.lock().await).await;
        sleep(start.timing("heartbeat_ms")).await;
    }
}

/// `Raft::new` is `build` and `run`. With `late_run`, requests can arrive between the two.
fn launch<A: Application>(raft: Raft<A>, start: &Start) {
    if !start.flag("late_run") {
        return raft.run();
    }
    let delay = Duration::from_millis(random() % raft.config().election_timeout_min);
    spawn(sleep(delay).map(move |()| raft.run()));
}

/// Passes all input to one instance of openraft. It never returns.
async fn dispatch<A: Application>(
    raft: &Raft<A>,
    start: &Arc<Start>,
    application: Arc<A>,
    inbox: &mut Inbox,
) {
    duties::begin(raft, start);
    let (strays, impatient) = (start.flag("stray_calls"), start.flag("impatient"));
    let stray = |name| spawn(operator::act(raft.clone(), name, start.clone()));
    if strays {
        let _ = operator::HARMLESS.map(stray);
    }
    let initializes = !start.flag("one_initializer") || start.nodes.first() == Some(&start.name);
    if start.body["join"] != true && initializes {
        let (raft, founders) = (raft.clone(), operator::founders::<A>(start));
        let delay = 3 * raft.config().election_timeout_max;
        // openraft refuses this if the node has any state.
        let initialize = async move { drop(raft.initialize(founders).await) };
        match start.flag("late_initialize") {
            true => drop(spawn(
                sleep(Duration::from_millis(random() % delay)).then(|()| initialize),
            )),
            false => initialize.await,
        }
    }
    let clients = Arc::new(clients::Clients::new(start, raft.clone(), application));
    let (unary, mut listener) = (start.flag("unary_handler"), listen());
    loop {
        let raft = raft.clone();
        tokio::select! {
            Some(connection) = listener.recv() => drop(spawn(peers::serve_stream(raft, connection))),
            Some(message) = inbox.recv() => match &message.src[..1] {
                _ if !message.body["in_reply_to"].is_null() => {}
                "n" => {
                    let call = audit::returns(start.clone(), peers::serve_call(raft, message, unary));
                    spawn(clients::abandon(call, impatient));
                }
                "c" => {
                    if strays && random() % 8 == 0 {
                        stray(operator::HARMLESS[random() as usize % operator::HARMLESS.len()]);
                    }
                    spawn(clients.clone().serve(message));
                }
                _ => drop(spawn(operator::operate(raft, message, start.clone()))),
            },
        }
    }
}
