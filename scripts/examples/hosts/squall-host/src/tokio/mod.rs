//! Runs each node in a seeded tokio runtime with one thread, whose paused clock Squall advances.
//!
//! `tokio::spawn`, `tokio::time`, `tokio::sync` and `select!` work unchanged. Real threads,
//! `spawn_blocking`, `tokio::net`, `tokio::fs` and the clocks of `std::time` do not repeat.

#[cfg(not(any(tokio_unstable, doc)))]
compile_error!(
    "seeding tokio needs RUSTFLAGS=\"--cfg tokio_unstable\"; see docs/reference/rust.md"
);

mod calls;
mod connection;
mod schedule;
mod tasks;
mod timers;

use std::cell::{Cell, RefCell};
use std::collections::BTreeMap;
use std::future::Future;
use std::time::Duration;

use ::tokio::runtime::{Builder, Runtime};
use ::tokio::sync::{mpsc, oneshot};
use ::tokio::time::{self, Instant};

pub use calls::call;
pub use connection::{listen, Connection};
pub use schedule::{gate, preempt, spawn};
pub use timers::{sleep, sleep_until, timeout, Timed};

use crate::{effect, integer, json, now, Message, Node, Start, Value};

/// Requests of clients and of Squall, and peers' messages that belong to no connection.
pub type Inbox = mpsc::UnboundedReceiver<Message>;

thread_local! {
    static SYNCS: RefCell<BTreeMap<u64, oneshot::Sender<()>>> = RefCell::default();
    static NEXT_SYNC: Cell<u64> = const { Cell::new(1) };
    static ON_IDLE: Cell<Option<oneshot::Sender<()>>> = const { Cell::new(None) };
}

/// Like [`crate::serve()`], but each start of a node spawns `run` as a task.
///
/// Unless `hello` says otherwise, it declares connections, independent syncs, the stalls `threads`
/// and `storage`, and the setting `tick_ms`. The timers of `tokio::time` fire up to a tick late.
/// Those of this module are exact, so a host that uses no others should declare `["off"]`.
pub fn serve<F>(mut hello: Value, run: impl Fn(Start, Inbox) -> F + Send + Sync + 'static)
where
    F: Future<Output = ()> + Send + 'static,
{
    let default = |field: &mut Value, value| {
        if field.is_null() {
            *field = value;
        }
    };
    default(&mut hello["connections"], json!(true));
    default(&mut hello["independent_syncs"], json!(true));
    default(&mut hello["stalls"], json!(["threads", "storage"]));
    default(&mut hello["settings"]["tick_ms"], json!([5]));
    crate::serve(hello, move |start| {
        let (node, inbox) = Tasks::new(&start);
        let context = node.runtime.enter();
        spawn(run(start, inbox));
        drop(context);
        node
    })
}

/// Returns when the file is durable. Other tasks continue meanwhile.
pub async fn sync(file: &str) {
    await_disk("sync", json!({ "file": file })).await
}

/// Like [`sync`], for the names of all files.
pub async fn sync_directory() {
    await_disk("sync_directory", json!({})).await
}

/// Returns whether a sync of this module is unfinished.
pub fn syncing() -> bool {
    SYNCS.with(|syncs| !syncs.borrow().is_empty())
}

async fn await_disk(kind: &str, mut fields: Value) {
    gate("storage").await;
    let (done, synced) = oneshot::channel();
    let id = NEXT_SYNC.with(|next| next.replace(next.get() + 1));
    SYNCS.with(|syncs| syncs.borrow_mut().insert(id, done));
    fields["id"] = id.into();
    effect(kind, fields);
    synced.await.expect("the sender outlives the runtime");
    preempt().await
}

struct Tasks {
    runtime: Runtime,
    inbox: mpsc::UnboundedSender<Message>,
    tick: Option<Duration>,
    /// The time on the node's clock that the runtime has reached.
    reached: Duration,
}

impl Tasks {
    fn new(start: &Start) -> (Self, Inbox) {
        let mut builder = Builder::new_current_thread();
        builder.enable_time().start_paused(true).on_thread_park(|| {
            if let Some(idle) = ON_IDLE.with(Cell::take) {
                let _ = idle.send(());
            }
        });
        #[cfg(tokio_unstable)]
        builder.rng_seed(::tokio::runtime::RngSeed::from_bytes(
            &crate::random().to_le_bytes(),
        ));
        connection::begin(start);
        timers::begin();
        let polls = start.settings["tick_ms"] != "off";
        let (sender, inbox) = mpsc::unbounded_channel();
        let tasks = Self {
            runtime: builder.build().expect("a runtime without I/O starts"),
            inbox: sender,
            tick: polls.then(|| Duration::from_millis(start.count("tick_ms").max(1))),
            reached: now(),
        };
        (tasks, inbox)
    }

    fn deliver(&self, message: Message) {
        if message.conn.is_some() {
            connection::deliver(message);
        } else if message.is_control("stall") {
            schedule::stall(&message.body);
        } else if message.is_control("synced") {
            let id = integer(&message.body, "id");
            if let Some(done) = SYNCS.with(|syncs| syncs.borrow_mut().remove(&id)) {
                let _ = done.send(()); // The task may have been cancelled.
            }
        } else if let Some(message) = calls::deliver(message) {
            let _ = self.inbox.send(message); // The node may have dropped its inbox.
        }
    }
}

impl Node for Tasks {
    fn step(&mut self, inbox: Vec<Message>) -> Option<Duration> {
        let elapsed = now().saturating_sub(self.reached);
        self.reached += elapsed;
        self.runtime.block_on(async {
            let expected = Instant::now() + elapsed;
            let (idle, parked) = oneshot::channel();
            ON_IDLE.with(|slot| slot.set(Some(idle)));
            // An idle runtime skips to its next timer, unless the hook wakes a spawned task.
            let parked = ::tokio::spawn(parked);
            inbox.into_iter().for_each(|message| self.deliver(message));
            schedule::wake_due();
            time::advance(elapsed).await;
            let _ = parked.await;
            assert!(Instant::now() == expected, "only Squall may move the clock");
        });
        if crate::life::is_inspected() {
            self.runtime.block_on(async {
                let (idle, parked) = oneshot::channel();
                ON_IDLE.with(|slot| slot.set(Some(idle)));
                tasks::begin_report();
                let _ = ::tokio::spawn(parked).await;
            });
        }
        let tick = self.tick.map(|tick| self.reached + tick);
        let deadlines = [tick.or_else(schedule::next), timers::next()];
        deadlines.into_iter().flatten().min()
    }
}
