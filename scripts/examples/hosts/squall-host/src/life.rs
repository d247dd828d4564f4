//! The clock, random numbers and effects of the node that owns the current thread.

use std::cell::RefCell;
use std::collections::BTreeSet;
use std::io::Write;
use std::time::Duration;

use crate::entropy::{self, Generator};
use crate::{integer, json, Message, Value};

struct Life {
    name: String,
    now: Duration,
    generator: Generator,
    stalled: BTreeSet<String>,
    output: Vec<u8>,
    crashed: bool,
}

impl Life {
    fn emit(&mut self, dest: &str, conn: Option<&str>, body: &Value) {
        let (out, src) = (&mut self.output, &self.name);
        let conn = conn.map_or(String::new(), |id| format!(r#""conn":{},"#, json!(id)));
        write!(out, r#"{{"src":"{src}","dest":"{dest}",{conn}"body":"#).unwrap();
        serde_json::to_writer(&mut *out, body).unwrap();
        out.extend(b"}\n");
    }
}

thread_local!(static LIFE: RefCell<Option<Life>> = const { RefCell::new(None) });

fn with<T>(action: impl FnOnce(&mut Life) -> T) -> T {
    let result = LIFE.with(|life| life.borrow_mut().as_mut().map(action));
    result.unwrap_or_else(|| {
        // A panic would end only this thread, and the lost effect would look like the node's bug.
        eprintln!("fatal error: squall: this thread belongs to no node; start no threads");
        std::process::exit(1)
    })
}

pub fn begin(name: &str, start: &Value) {
    let mut generator = Generator(integer(start, "seed"));
    entropy::seed_thread(generator.draw());
    let life = Life {
        name: name.to_owned(),
        now: Duration::from_nanos(integer(start, "now")),
        generator,
        stalled: BTreeSet::new(),
        output: Vec::new(),
        crashed: false,
    };
    LIFE.with(|current| current.replace(Some(life)));
}

pub fn begin_step(now: Duration, inbox: &[Message]) {
    with(|life| {
        life.now = now;
        for stall in inbox.iter().filter(|message| message.is_control("stall")) {
            let part = stall.body["part"].as_str().unwrap_or_default();
            if stall.body["on"] == true {
                life.stalled.insert(part.to_owned());
            } else {
                life.stalled.remove(part);
            }
        }
    })
}

/// Returns the lines of the step.
pub fn end_step(wake: Option<Duration>) -> Vec<u8> {
    let wake = wake.and_then(|time| i64::try_from(time.as_nanos()).ok());
    with(|life| {
        life.emit("squall", None, &json!({"type": "step_ok", "wake": wake}));
        std::mem::take(&mut life.output)
    })
}

/// Reports the first panic of this thread's node, if it has one, and discards its later effects.
pub fn crash(message: &str) {
    let _ = LIFE.try_with(|life| {
        if let Ok(Some(life)) = life.try_borrow_mut().as_deref_mut() {
            if !std::mem::replace(&mut life.crashed, true) {
                let body = json!({"type": "crashed", "message": message});
                life.emit("squall", None, &body);
            }
        }
    });
}

fn emit(dest: &str, conn: Option<&str>, body: Value) {
    with(|life| {
        if !life.crashed {
            life.emit(dest, conn, &body);
        }
    })
}

/// Returns the time on the node's monotonic clock, which stands still during a step.
pub fn now() -> Duration {
    with(|life| life.now)
}

/// Returns the next number of the node's own generator.
pub fn random() -> u64 {
    with(|life| life.generator.draw())
}

/// Returns whether a fault stalls this part of the node: `threads`, `storage` or `apply`.
pub fn stalled(part: &str) -> bool {
    with(|life| life.stalled.contains(part))
}

/// Sends a message that may be lost or overtaken.
pub fn send(dest: &str, body: Value) {
    emit(dest, None, body);
}

/// Sends data, `connect`, `close` or `reset` on a connection.
pub fn send_on(conn: &str, dest: &str, body: Value) {
    emit(dest, Some(conn), body);
}

pub fn reply(request: &Message, mut body: Value) {
    body["in_reply_to"] = request.body["msg_id"].clone();
    send(&request.src, body);
}

/// Sends Squall any other effect, such as `effect("remove", json!({"file": "old"}))`.
pub fn effect(kind: &str, mut fields: Value) {
    fields["type"] = kind.into();
    send("squall", fields);
}

/// Blocks the whole node: its later effects happen only when the file is durable.
pub fn sync(file: &str) {
    effect("sync", json!({ "file": file }));
}

/// Like [`sync`], for the names of all files.
pub fn sync_directory() {
    effect("sync_directory", json!({}));
}
