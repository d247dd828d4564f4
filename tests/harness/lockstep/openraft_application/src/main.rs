//! Everything that the application in machine.rs and store.rs adds to run in Squall.

mod machine;
mod store;

use machine::{Command, Machine, Outcome};
use squall_host::{error, json, Start, Value};
use squall_openraft::Application;

/// The application does its I/O through this module, which would otherwise use `std::fs`.
mod disk {
    pub use squall_host::fs::{read, rename, truncate, write, write_at};
    pub use squall_host::tokio::{sync, sync_directory};
}

openraft::declare_raft_types!(
    pub C: D = Command, R = Outcome, AsyncRuntime = squall_openraft::Runtime,
    LeaderId = openraft::impls::leader_id_std::LeaderId<u64, u64>
);

impl Application for Machine {
    type Types = C;
    type Log = store::Store;
    type Machine = Machine;

    fn open(start: &Start) -> (Machine, store::Store, Machine) {
        let machine = Machine::open(start.flag("snapshot_omits_field"));
        let store = store::Store::open(start.flag("confirms_early"));
        (machine.clone(), store, machine)
    }

    fn command(request: &Value) -> Command {
        let number = |field| request[field].as_u64().expect("lin-kv has numbers");
        match request["type"].as_str() {
            Some("write") => Command::Set(number("key"), number("value")),
            Some("cas") => Command::Swap(number("key"), number("from"), number("to")),
            _ => Command::Get(number("key")),
        }
    }

    fn response(request: &Value, outcome: Outcome) -> Value {
        let kind = format!("{}_ok", request["type"].as_str().unwrap());
        match outcome {
            Outcome::Done => json!({ "type": kind }),
            Outcome::Found(value) => json!({"type": kind, "value": value}),
            Outcome::Absent => error(20, "no such key"),
            Outcome::Differs => error(22, "the value differs"),
        }
    }

    fn read(&self, request: &Value) -> Value {
        Self::response(request, self.get(request["key"].as_u64().unwrap()))
    }

    fn digest(&self) -> u64 {
        self.checksum()
    }

    fn snapshot_to_bytes(snapshot: Vec<u8>) -> Vec<u8> {
        snapshot
    }

    fn snapshot_from_bytes(bytes: Vec<u8>) -> Vec<u8> {
        bytes
    }
}

fn main() {
    let mut hello = squall_openraft::hello::<C>();
    hello["settings"]["snapshot_omits_field"] = json!([false]);
    hello["settings"]["confirms_early"] = json!([false]);
    squall_openraft::serve::<Machine>(hello);
}
