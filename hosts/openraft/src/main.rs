//! The host for openraft: an application of the crate `squall-openraft` (docs/reference/rust.md).

mod machine;
mod store;

use std::sync::{Arc, Mutex};

use squall_host::{json, Start, Store, Value};
use squall_openraft::{Application, Runtime};

openraft::declare_raft_types!(
    pub C: D = Value, R = Value, Node = openraft::EmptyNode, AsyncRuntime = Runtime
);

struct Host(Arc<Mutex<Store>>);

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

fn main() {
    let mut hello = squall_openraft::hello::<C>();
    hello["library"] = json!(option_env!("SQUALL_COMPILED_LIBRARY").unwrap_or("openraft"));
    hello["workloads"] = json!(Store::WORKLOADS);
    let settings = &mut hello["settings"];
    settings["background_flush"] = json!([true, false]);
    settings["save_committed"] = json!([true, false]);
    settings["short_reads"] = json!([false, true]);
    settings["durable_machine"] = json!([false, true]);
    squall_openraft::serve::<Host>(hello);
}
