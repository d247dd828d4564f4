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
    /// Squall repeats this life in order to inspect its last step.
    replay: bool,
    inspected: bool,
}

impl Life {
    fn emit(&mut self, dest: &str, conn: Option<&str>, body: impl FnOnce(&mut Vec<u8>)) {
        let out = &mut self.output;
        for part in [r#"{"src":""#, &self.name, r#"","dest":""#, dest, "\","] {
            out.extend(part.as_bytes());
        }
        if let Some(id) = conn {
            write!(out, r#""conn":{},"#, json!(id)).unwrap();
        }
        out.extend(br#""body":"#);
        body(out);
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
        replay: std::env::var_os("SQUALL_INSPECT").is_some(),
        inspected: false,
    };
    LIFE.with(|current| current.replace(Some(life)));
}

#[cfg(feature = "tokio")]
pub fn is_replay() -> bool {
    with(|life| life.replay)
}

#[cfg(feature = "tokio")]
pub fn is_inspected() -> bool {
    with(|life| life.inspected)
}

pub fn inspect() {
    with(|life| life.inspected = life.replay)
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
        life.emit("squall", None, |out| {
            out.extend(br#"{"type":"step_ok","wake":"#);
            serde_json::to_writer(&mut *out, &wake).unwrap();
            out.push(b'}');
        });
        std::mem::replace(&mut life.output, Vec::with_capacity(1000))
    })
}

/// Reports the first panic of this thread's node, if it has one, and discards its later effects.
pub fn crash(message: &str) {
    let _ = LIFE.try_with(|life| {
        if let Ok(Some(life)) = life.try_borrow_mut().as_deref_mut() {
            if !std::mem::replace(&mut life.crashed, true) {
                let mut body = json!({"type": "crashed", "message": message});
                if life.inspected {
                    body["stack"] = crate::stack::capture().into();
                }
                life.emit("squall", None, |out| write!(out, "{body}").unwrap());
            }
        }
    });
}

fn emit(dest: &str, conn: Option<&str>, body: impl FnOnce(&mut Vec<u8>)) {
    with(|life| {
        if life.inspected && !life.crashed && dest.starts_with('n') {
            let sender = json!({"type": "sender", "to": dest, "stack": crate::stack::capture()});
            life.emit("squall", None, |out| write!(out, "{sender}").unwrap());
        }
        if !life.crashed {
            life.emit(dest, conn, body);
        }
    })
}

/// Sends Squall a body that is already JSON, which is faster for frequent effects.
pub fn formatted(body: std::fmt::Arguments) {
    emit("squall", None, |out| out.write_fmt(body).unwrap());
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
    emit(dest, None, |out| serde_json::to_writer(out, &body).unwrap());
}

/// Sends data, `connect`, `close` or `reset` on a connection.
pub fn send_on(conn: &str, dest: &str, body: Value) {
    let write = |out: &mut Vec<u8>| serde_json::to_writer(out, &body).unwrap();
    emit(dest, Some(conn), write);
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
