//! Connects the state machine and the log store to Squall's clients.

use std::sync::{Arc, Mutex};

use squall_host::{Start, Store, Value};
use squall_openraft::Application;

use super::{machine, store, C};

pub struct Host(Arc<Mutex<Store>>);

impl Application for Host {
    type Types = C;
    type Log = store::LogStore;
    type Machine = machine::Machine;

    fn open(start: &Start) -> (Self, Self::Log, Self::Machine) {
        let machine = machine::Machine::open(start);
        let host = Host(machine.values.clone());
        (host, store::LogStore::open(start), machine)
    }

    fn command(request: &Value) -> Value {
        request.clone()
    }

    fn response(_: &Value, result: Value) -> Value {
        result
    }

    fn read(&self, request: &Value) -> Value {
        self.0.lock().unwrap().read(request)
    }

    fn digest(&self) -> u64 {
        self.0.lock().unwrap().hash
    }

    fn snapshot_to_bytes(snapshot: String) -> Vec<u8> {
        snapshot.into()
    }

    fn snapshot_from_bytes(bytes: Vec<u8>) -> String {
        String::from_utf8(bytes).expect("a snapshot is JSON")
    }
}
