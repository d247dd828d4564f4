//! A host for Squall's simulator (docs/reference/rust.md, docs/reference/lockstep.md).
//!
//! Implement [`Node`] and call [`serve()`], or enable the feature `tokio` and use that module.
//! Each incarnation of a node has its own stack and thread-local state, and only one runs at a
//! time. The functions of this crate act for the calling node, and end the host on other threads.
#![allow(unknown_lints, unexpected_cfgs)] // Cargo 1.63 cannot declare `tokio_unstable`.

pub mod base64;
#[cfg(feature = "coverage")]
mod coverage;
mod entropy;
pub mod fields;
pub mod fs;
pub mod journal;
mod lane;
mod life;
mod log;
mod pending;
mod serve;
mod stack;
mod store;
#[cfg(feature = "tokio")]
pub mod tokio;
pub mod trace;

use std::collections::BTreeMap;
use std::time::Duration;

pub use fs::write;
pub use journal::Journal;
pub use life::{effect, now, random, reply, send, send_on, stalled, sync, sync_directory};
pub use log::Log;
pub use pending::Pending;
pub use serde_json::{json, Value};
pub use serve::serve;
pub use store::{error, Store};

/// One incarnation of a node. It is dropped when Squall kills it, and its effects are then ignored.
pub trait Node {
    /// Handles messages from peers, clients and Squall, and then the timers that are due.
    /// Returns the time, by [`now`], at which it needs another step.
    fn step(&mut self, inbox: Vec<Message>) -> Option<Duration>;
}

#[derive(Clone, Debug)]
pub struct Start {
    pub name: String,
    /// The founders of the cluster.
    pub nodes: Vec<String>,
    /// The files that earlier incarnations left.
    pub files: BTreeMap<String, Vec<u8>>,
    pub settings: Value,
    /// The other fields of `start`, such as `life` and `join`.
    pub body: Value,
}

impl Start {
    /// Returns `heartbeat_ms`, `election_min_ms` or `election_max_ms`.
    pub fn timing(&self, field: &str) -> Duration {
        Duration::from_millis(integer(&self.body, field))
    }

    /// Returns a Boolean setting. Like `count` and `choice`, it ends the host if `--set` gave the
    /// setting an unusable value, which is no defect of the node.
    pub fn flag(&self, name: &str) -> bool {
        self.setting(name, "true or false", Value::as_bool)
    }

    pub fn count(&self, name: &str) -> u64 {
        self.setting(name, "a whole number", Value::as_u64)
    }

    pub fn choice(&self, name: &str, choices: &[&'static str]) -> &'static str {
        let find = |value: &Value| choices.iter().copied().find(|choice| value == choice);
        self.setting(name, &choices.join(" or "), find)
    }

    fn setting<T>(&self, name: &str, expected: &str, read: impl Fn(&Value) -> Option<T>) -> T {
        let value = &self.settings[name];
        read(value).unwrap_or_else(|| {
            eprintln!("fatal error: squall: the setting {name} must be {expected}, not {value}");
            std::process::exit(1)
        })
    }
}

#[derive(Clone, Debug)]
pub struct Message {
    pub src: String,
    /// The connection that the message belongs to.
    pub conn: Option<String>,
    pub body: Value,
}

impl Message {
    /// Returns the body's `type`, or an empty string.
    pub fn kind(&self) -> &str {
        self.body["type"].as_str().unwrap_or_default()
    }

    /// Returns a field of the body, which must be a string.
    pub fn text(&self, field: &str) -> &str {
        let text = self.body[field].as_str();
        text.unwrap_or_else(|| panic!("{field} must be a string in {}", self.body))
    }

    /// Returns the [`number`] of the node that a field names.
    pub fn node(&self, field: &str) -> u64 {
        number(self.text(field))
    }

    fn is_control(&self, kind: &str) -> bool {
        self.src == "squall" && self.kind() == kind
    }
}

/// Returns the number by which traces name a node: 3 for "n3".
pub fn number(name: &str) -> u64 {
    let number = name.strip_prefix('n').and_then(|rest| rest.parse().ok());
    number.unwrap_or_else(|| panic!("{name:?} is not the name of a node"))
}

fn integer(object: &Value, field: &str) -> u64 {
    let value = object[field].as_u64();
    value.unwrap_or_else(|| panic!("{field} must be a whole number in {object}"))
}

/// Continues an FNV-1a hash. The inversions keep a run of zeros from hashing to zero.
fn hash(previous: u64, bytes: &[u8]) -> u64 {
    let mix = |hash: u64, byte: &u8| (hash ^ u64::from(*byte)).wrapping_mul(0x100_0000_01b3);
    !bytes.iter().fold(!previous, mix)
}
